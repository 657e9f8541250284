//! Keeps idle connections from taking every slot when `edge.idle_timeout` is long.
//!
//! A proxy reuses a connection for minutes, and loses a request if the node closes it first. But an idle connection
//! holds a permit. So a connection may stay idle for long only if it has made a request, and only while permits are
//! plentiful.

use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::{Instant, sleep, sleep_until};

use super::ConnectionLimit;

/// How often a connection that has been idle for [`HEAD_TIMEOUT`] checks whether its slot is needed.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// When the last request on a connection began.
#[derive(Debug, Default)]
pub(super) struct Activity(Mutex<Option<Instant>>);

/// Why a connection has to end before its idle timeout.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Unwanted {
    /// It has never received a request.
    NeverUsed,
    /// It is idle, and the listener nearly full.
    PlaceNeeded,
}

impl Activity {
    /// Notes that a request begins.
    pub(super) fn note(&self) {
        *self.0.lock() = Some(Instant::now());
    }

    /// Returns when the connection must be closed. Call it right after the connection opens.
    pub(super) async fn unwanted(&self, limit: &ConnectionLimit) -> Unwanted {
        sleep(HEAD_TIMEOUT).await;
        loop {
            let Some(last) = *self.0.lock() else { return Unwanted::NeverUsed };
            if last.elapsed() < HEAD_TIMEOUT {
                sleep_until(last + HEAD_TIMEOUT).await;
            } else if limit.is_nearly_full() {
                return Unwanted::PlaceNeeded;
            } else {
                sleep(POLL_INTERVAL).await;
            }
        }
    }
}

/// How long a client may take to send its first request, and may be idle on a nearly full listener. It is also the
/// idle timeout of the operators' listener, which has few slots.
pub const HEAD_TIMEOUT: Duration = Duration::from_secs(75);
