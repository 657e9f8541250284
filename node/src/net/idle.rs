//! Keeps a long `edge.idle_timeout` from letting idle connections take all places.
//!
//! A proxy reuses a connection for minutes, and loses a request if the node closes it first. But an idle connection
//! holds a permit. So only one that has made a request may stay for long, and only while permits are plentiful.

use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::{Instant, sleep, sleep_until};

use super::ConnectionLimit;

/// How often a connection that has been idle for [`HEAD_WITHIN`] looks whether its place is needed.
const LOOK_EVERY: Duration = Duration::from_secs(5);

/// When the last request on a connection began.
#[derive(Debug, Default)]
pub(super) struct Activity(Mutex<Option<Instant>>);

/// Why a connection has to end before its idle timeout.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Unwanted {
    /// No request has come on it.
    NeverUsed,
    /// It is idle, and the listener nearly full.
    PlaceNeeded,
}

impl Activity {
    /// Notes that a request begins.
    pub(super) fn note(&self) {
        *self.0.lock() = Some(Instant::now());
    }

    /// Returns when the connection, which has just been opened, has to end.
    pub(super) async fn unwanted(&self, limit: &ConnectionLimit) -> Unwanted {
        sleep(HEAD_WITHIN).await;
        loop {
            let Some(last) = *self.0.lock() else { return Unwanted::NeverUsed };
            if last.elapsed() < HEAD_WITHIN {
                sleep_until(last + HEAD_WITHIN).await;
            } else if limit.is_nearly_full() {
                return Unwanted::PlaceNeeded;
            } else {
                sleep(LOOK_EVERY).await;
            }
        }
    }
}

/// How long a client may take to send its first request, and may be idle on a listener that is nearly full. It is also
/// the idle timeout of the operators' listener, which has few places.
pub const HEAD_WITHIN: Duration = Duration::from_secs(75);
