//! Why a request failed, and what a caller may conclude from that.

use hubbub_protocol::error::{CloseCode, Refusal};

/// Why a request failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    /// The node refused it. Nothing was changed.
    #[error("{0}")]
    Refused(Refusal),
    /// The connection was lost before the answer came: the request may have been carried out.
    #[error("the connection was lost before the answer came")]
    Disconnected,
    /// No answer came in time: the request may have been, or may yet be, carried out.
    #[error("no answer came in time")]
    Late,
    /// The client has ended: the node refused it for good with this close code, or, with 1006, its task is gone.
    #[error("{}", fatal_close_reason(*.0))]
    Ended(u16),
    /// No access token is available.
    #[error("no access token could be had: {0}")]
    NoToken(String),
    /// The response does not have the documented shape.
    #[error("the node's answer cannot be read")]
    Unreadable,
}

/// Describes a fatal close code.
fn fatal_close_reason(code: u16) -> String {
    let known = [
        (CloseCode::TokenRefused, "the access token is not valid, or its session has been ended"),
        (CloseCode::TokenExpired, "the access token has expired"),
        (CloseCode::SignedOut, "the session was signed out"),
        (CloseCode::TakenUp, "another connection goes on with the session"),
    ];
    let known = known.iter().find(|(known, _)| known.code() == code);
    known
        .map_or_else(|| format!("the node ended this client with {code}"), |(_, words)| format!("{words} ({code})"))
}
