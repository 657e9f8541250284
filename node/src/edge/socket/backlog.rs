//! A socket's backlog, which the connection's task checks before it sleeps.

use tokio::time::Instant;

use super::Socket;

/// What the connection's task has to wait for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Backlog {
    /// Data is queued for writing.
    pub has_more: bool,
    /// Too many replies are queued: stop reading requests.
    pub replies_full: bool,
    /// When the client counts as too slow, if it reads nothing.
    pub stuck_at: Option<Instant>,
}

impl Socket {
    /// Frees memory that an idle connection does not need; called at each heartbeat.
    pub fn free_memory(&self) {
        self.writing.lock().outbox.free_memory();
    }

    #[must_use]
    pub fn backlog(&self) -> Backlog {
        let writing = self.writing.lock();
        let has_more = writing.outbox.has_more() || self.stream.has_more();
        let replies_full = writing.outbox.replies_full();
        Backlog { has_more, replies_full, stuck_at: writing.stuck_at() }
    }
}
