//! Requests of a link that wait for a reply.

use std::{
    collections::HashMap,
    sync::{Arc, Weak},
};

use hubbub_protocol::peer::{Envelope, Rejection};
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::limits::PENDING_REQUESTS_MAX;

type Reply = Result<Envelope, Rejection>;

#[derive(Debug, Default)]
struct Table {
    last_id: u64,
    requests: HashMap<u64, oneshot::Sender<Reply>>,
    closed: bool,
}

/// Pending requests by their id.
#[derive(Debug, Clone, Default)]
pub(super) struct PendingRequests(Arc<Mutex<Table>>);

/// One pending request. Dropping it removes it from the table; a late reply is then discarded.
#[derive(Debug)]
pub(super) struct PendingRequest {
    pub(super) id: u64,
    reply: oneshot::Receiver<Reply>,
    table: Weak<Mutex<Table>>,
}

impl PendingRequests {
    /// Adds a request; `None` when [`PENDING_REQUESTS_MAX`] are pending, or the link is closed.
    pub(super) fn add(&self) -> Option<PendingRequest> {
        let mut table = self.0.lock();
        if table.closed || table.requests.len() >= PENDING_REQUESTS_MAX {
            return None;
        }
        table.last_id += 1;
        let id = table.last_id;
        let (sender, reply) = oneshot::channel();
        table.requests.insert(id, sender);
        Some(PendingRequest { id, reply, table: Arc::downgrade(&self.0) })
    }

    /// Completes the request `id`, if it is still pending.
    pub(super) fn complete(&self, id: u64, reply: Reply) {
        if let Some(sender) = self.0.lock().requests.remove(&id) {
            drop(sender.send(reply));
        }
    }

    /// Fails all pending requests: the link is closed.
    pub(super) fn close(&self) {
        let mut table = self.0.lock();
        table.closed = true;
        table.requests.clear();
    }
}

impl PendingRequest {
    /// The reply; `None` when the link closed first.
    pub(super) async fn reply(&mut self) -> Option<Reply> {
        (&mut self.reply).await.ok()
    }
}

impl Drop for PendingRequest {
    fn drop(&mut self) {
        if let Some(table) = self.table.upgrade() {
            table.lock().requests.remove(&self.id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn reply_completes_request_and_late_reply_is_dropped() {
        let pending = PendingRequests::default();
        let mut first = pending.add().expect("there is room");
        let second = pending.add().expect("there is room");
        let late = second.id;
        drop(second);
        pending.complete(late, Err(Rejection::Late));
        pending.complete(first.id, Err(Rejection::Malformed));
        assert_eq!(first.reply().await, Some(Err(Rejection::Malformed)));
        assert!(pending.0.lock().requests.is_empty());
    }

    #[tokio::test]
    async fn requests_are_bounded_and_end_with_their_link() {
        let pending = PendingRequests::default();
        let mut requests: Vec<PendingRequest> =
            (0..PENDING_REQUESTS_MAX).map(|_| pending.add().expect("there is room")).collect();
        assert!(pending.add().is_none());
        requests.truncate(1);
        assert!(pending.add().is_some());
        pending.close();
        assert_eq!(requests[0].reply().await, None);
        assert!(pending.add().is_none());
    }
}
