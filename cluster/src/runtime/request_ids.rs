//! The ids under which this node proposes commands.

use std::sync::atomic::AtomicU64;

use parking_lot::Mutex;

use crate::control::RequestId;

/// Reusable request ids. Each has one request in flight at a time, so their number is the peak of concurrent
/// requests.
#[derive(Debug, Default)]
pub(super) struct RequestIds {
    free: Mutex<Vec<RequestId>>,
    /// Proposals since the start.
    pub(super) proposals: AtomicU64,
    /// Proposals that timed out.
    pub(super) failed: AtomicU64,
}

impl RequestIds {
    pub(super) fn take(&self) -> RequestId {
        let id = self.free.lock().pop().unwrap_or_else(|| RequestId { proposer: rand::random(), n: 0 });
        RequestId { n: id.n + 1, ..id }
    }

    pub(super) fn give_back(&self, id: RequestId) {
        self.free.lock().push(id);
    }
}
