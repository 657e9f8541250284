//! Detects why this member must stop: the cluster has removed it, or its Raft has stopped. The caller of
//! [`Cluster::ended`](super::Cluster::ended) gets the reason and shuts the member down.
//!
//! A removed node loses its links as soon as the others know of the removal, possibly before it does. It then finds
//! out from the first member that it dials, over a connection on which that member is authenticated: only a member
//! can stop a node.

use std::sync::{Arc, atomic::Ordering};

use super::core::{Core, StopReason};

impl Core {
    /// Waits until this member must stop, and publishes the reason.
    pub(super) async fn detect_stop(self: Arc<Self>) {
        let mut versions = self.shared_map.versions();
        let removed = versions.wait_for(|_| self.shared_map.read(|map| map.revoked.contains(&self.me)));
        let stop_reason = tokio::select! {
            why = self.raft.ended() => StopReason::RaftStopped(why),
            () = self.transport.removed() => StopReason::Removed(self.me),
            Ok(_) = removed => StopReason::Removed(self.me),
        };
        // A normal shutdown also stops Raft, and is not reported.
        if !self.stop.is_cancelled() {
            self.superseded.fetch_or(matches!(stop_reason, StopReason::Removed(_)), Ordering::Relaxed);
            self.stop_reason.send_replace(Some(stop_reason));
        }
    }
}

#[cfg(test)]
#[path = "stop_reason_tests.rs"]
mod tests;
