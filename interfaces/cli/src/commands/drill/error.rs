//! Errors and retries of calls to a node.

use std::{error::Error, fmt, time::Duration};

use hubbub_protocol::error::{ErrorCode, Refusal};
use tokio::time::{Instant, sleep};

/// The timeout for any expected outcome: several times as long as a failover takes.
pub(super) const TIMEOUT: Duration = Duration::from_secs(30);
/// The pause between two attempts. It keeps them within every rate limit.
pub(super) const RETRY_AFTER: Duration = Duration::from_millis(200);

#[derive(Debug)]
pub(super) enum CallError {
    Refused(Box<Refusal>),
    /// The node closed the WebSocket with this code.
    Closed(u16),
    /// There is no usable response yet.
    Pending(String),
}

impl CallError {
    /// Keeps only the deepest cause, since the others may hold a signed URL.
    pub(super) fn broken(error: impl Error) -> Self {
        let mut cause: &dyn Error = &error;
        while let Some(deeper) = cause.source() {
            cause = deeper;
        }
        Self::Pending(cause.to_string())
    }

    pub(super) fn pending(what: &str) -> Self {
        Self::Pending(what.to_owned())
    }

    pub(super) fn is_final(&self) -> bool {
        matches!(self, Self::Refused(refusal) if !refusal.retryable)
    }

    pub(super) fn has_code(&self, codes: &[ErrorCode]) -> bool {
        matches!(self, Self::Refused(refusal) if codes.contains(&refusal.code))
    }

    /// Whether the node has decided that the caller may not do this.
    pub(super) fn is_denial(&self) -> bool {
        self.has_code(&[ErrorCode::Unauthorized, ErrorCode::Forbidden, ErrorCode::NotMember, ErrorCode::NotFound])
    }
}

impl fmt::Display for CallError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refused(refusal) => write!(f, "{} (`{}`)", refusal.message, refusal.code.as_str()),
            Self::Closed(code) => write!(f, "the connection was closed with {code}"),
            Self::Pending(what) => f.write_str(what),
        }
    }
}

/// Repeats `attempt` until it succeeds, is refused for good, or [`TIMEOUT`] has passed.
pub(super) async fn with_retries<T, F>(attempt: impl Fn() -> F) -> Result<T, CallError>
where
    F: Future<Output = Result<T, CallError>>,
{
    retry_for(TIMEOUT, attempt).await
}

/// Retries with a custom timeout.
pub(super) async fn retry_for<T, F>(time: Duration, attempt: impl Fn() -> F) -> Result<T, CallError>
where
    F: Future<Output = Result<T, CallError>>,
{
    let deadline = Instant::now() + time;
    loop {
        match attempt().await {
            Err(error) if !error.is_final() && Instant::now() < deadline => sleep(RETRY_AFTER).await,
            outcome => return outcome,
        }
    }
}
