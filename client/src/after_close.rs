//! What a client does after its connection was closed, by the close code.

use hubbub_protocol::error::CloseCode;

use crate::socket::SocketError;

/// What to do next.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AfterClose {
    /// Reconnect and resume the session.
    Resume,
    /// Get a new token, then reconnect and resume the session.
    RenewToken,
    /// Reconnect and start a new session.
    Identify,
    /// Stop with this close code: a retry would be refused too.
    End(u16),
}

/// Chooses the action for a closed connection. Unknown codes count as transient.
pub(crate) fn after_close(error: &SocketError) -> AfterClose {
    let SocketError::Closed(code) = error else { return AfterClose::Resume };
    let is = |known: CloseCode| *code == known.code();
    if is(CloseCode::TokenRefused) || is(CloseCode::SignedOut) || is(CloseCode::TakenUp) {
        AfterClose::End(*code)
    } else if is(CloseCode::TokenExpired) {
        AfterClose::RenewToken
    } else if is(CloseCode::SessionUnknown) {
        AfterClose::Identify
    } else {
        AfterClose::Resume
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn close_codes_map_to_recovery_actions() {
        let of = |code| after_close(&SocketError::Closed(code));
        for code in [1000, 1001, 1006, 1009, 1012, 4001, 4002, 4003, 4008, 4009, 4012, 4999] {
            assert_eq!(of(code), AfterClose::Resume, "{code}");
        }
        for code in [4004, 4010, 4011] {
            assert_eq!(of(code), AfterClose::End(code));
        }
        assert_eq!(of(4005), AfterClose::RenewToken);
        assert_eq!(of(4007), AfterClose::Identify);
        assert_eq!(after_close(&SocketError::Silent), AfterClose::Resume);
    }
}
