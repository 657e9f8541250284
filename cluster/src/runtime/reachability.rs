//! When each peer was last heard from. Each sends something every few hundred milliseconds, if only a ping.
//!
//! Peers that are silent for too long are reported to the leader. A process that was suspended has heard from nobody, and
//! must not report everyone: it starts counting again.

use std::{
    collections::BTreeMap,
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};

use hubbub_protocol::ids::NodeId;
use parking_lot::RwLock;
use tokio::time::Instant;

/// Maximum peers named in one report.
pub(super) const REPORTED_MAX: usize = 128;

#[derive(Debug)]
pub(super) struct Reachability {
    started: Instant,
    /// When each peer was last heard from, in milliseconds after `started`.
    last_seen: RwLock<BTreeMap<NodeId, AtomicU64>>,
}

impl Reachability {
    pub(super) fn new() -> Self {
        Self { started: Instant::now(), last_seen: RwLock::default() }
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// Something arrived from `node`.
    pub(super) fn record_contact(&self, node: NodeId) {
        if let Some(at) = self.last_seen.read().get(&node) {
            at.fetch_max(self.now_ms(), Ordering::Relaxed);
        }
    }

    /// Tracks these peers and no others. A new one counts as heard from now.
    pub(super) fn track(&self, peers: impl Iterator<Item = NodeId>) {
        let now = self.now_ms();
        let mut last_seen = self.last_seen.write();
        let mut old = std::mem::take(&mut *last_seen);
        *last_seen = peers.map(|node| (node, old.remove(&node).unwrap_or_else(|| AtomicU64::new(now)))).collect();
    }

    /// Counts all peers as heard from now.
    pub(super) fn reset_silence(&self) {
        let now = self.now_ms();
        self.last_seen.read().values().for_each(|at| at.store(now, Ordering::Relaxed));
    }

    /// How long `node` has been silent; `None` when it is not tracked.
    pub(super) fn silence(&self, node: NodeId) -> Option<Duration> {
        let last_seen = self.last_seen.read().get(&node)?.load(Ordering::Relaxed);
        Some(Duration::from_millis(self.now_ms().saturating_sub(last_seen)))
    }

    /// The peers that have been silent for `limit`.
    pub(super) fn unreachable(&self, limit: Duration) -> Vec<NodeId> {
        let (now, limit) = (self.now_ms(), u64::try_from(limit.as_millis()).unwrap_or(u64::MAX));
        let last_seen = self.last_seen.read();
        let silent = last_seen.iter().filter(|(_, at)| now.saturating_sub(at.load(Ordering::Relaxed)) >= limit);
        silent.map(|(node, _)| *node).take(REPORTED_MAX).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn silent_peer_is_reported_until_silence_is_reset() {
        let (reachability, limit) = (Reachability::new(), Duration::from_secs(1));
        reachability.track([NodeId(2), NodeId(3)].into_iter());
        tokio::time::advance(Duration::from_millis(900)).await;
        reachability.record_contact(NodeId(3));
        reachability.record_contact(NodeId(9));
        tokio::time::advance(Duration::from_millis(200)).await;
        assert_eq!(reachability.unreachable(limit), [NodeId(2)]);
        assert_eq!(reachability.silence(NodeId(3)), Some(Duration::from_millis(200)));
        assert_eq!(reachability.silence(NodeId(9)), None);

        reachability.track([NodeId(2), NodeId(4)].into_iter());
        assert_eq!(reachability.unreachable(limit), [NodeId(2)], "a new peer is given time");
        tokio::time::advance(Duration::from_secs(100)).await;
        reachability.reset_silence();
        assert!(reachability.unreachable(limit).is_empty());
    }
}
