//! Starts an election as soon as a leader has fallen silent altogether.
//!
//! openraft waits for a follower's lease and then for its election timeout, which is twice as long as the votes need.
//! Its timers remain for a leader that still pings, and for a candidate whose log is too short.

use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use hubbub_protocol::ids::NodeId;

use super::core::Core;
use crate::raft::Timing;

impl Core {
    pub(super) async fn succeed_silent_leaders(self: Arc<Self>, raft: Timing) {
        let mut deposed_term = None;
        loop {
            let known = self.raft.leader_info();
            let silence = known.leader.and_then(|leader| self.reachability.silence(leader)).unwrap_or_default();
            let left = self.timing.silent_early.saturating_sub(silence);
            if left.is_zero() && deposed_term != Some(known.term) && self.may_stand(silence, raft) {
                deposed_term = Some(known.term);
                self.raft.stand_for_election().await;
            }
            tokio::time::sleep(if left.is_zero() { self.timing.tick } else { left }).await;
        }
    }

    fn may_stand(&self, silence: Duration, raft: Timing) -> bool {
        let (voters, silent) = (self.raft.status().voters, self.reachability.unreachable(self.timing.peer_silent));
        let with_slot =
            |node: &NodeId| self.shared_map.read(|map| Some((map.members.get(node)?.election_slot, *node)));
        let reachable = voters.iter().filter(|voter| !silent.contains(voter)).filter_map(with_slot).collect();
        !self.stepped_down.load(Ordering::Relaxed)
            && successor(reachable, voters.len(), raft)
                .is_some_and(|(node, after)| node == self.me && silence >= after)
    }
}

/// Which voter in `reachable` (election slot and node) should stand for election, and after how much silence.
///
/// A voter refuses until its lease is over, so the one with the longest lease stands, once enough others may vote.
fn successor(mut reachable: Vec<(u8, NodeId)>, voters: usize, raft: Timing) -> Option<(NodeId, Duration)> {
    reachable.sort_unstable();
    let (_, candidate) = reachable.pop()?;
    let (slot, _) = reachable.get((voters / 2).checked_sub(1)?)?;
    // That voter may have heard the leader a heartbeat later.
    Some((candidate, Duration::from_millis(raft.window(*slot).1 + raft.heartbeat_ms)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(slots: &[u8], voters: usize) -> Option<(u64, u128)> {
        let reachable = slots.iter().map(|slot| (*slot, NodeId((*slot).into()))).collect();
        successor(reachable, voters, Timing::default()).map(|(node, after)| (node.0, after.as_millis()))
    }

    #[test]
    fn highest_slot_campaigns_once_majority_can_vote() {
        assert_eq!(of(&[2, 1], 3), Some((2, 1_410)));
        assert_eq!(of(&[4, 1, 2, 3], 5), Some((4, 1_650)));
    }

    #[test]
    fn minority_does_not_campaign() {
        assert_eq!((of(&[2], 3), of(&[0, 4], 5), of(&[], 1)), (None, None, None));
    }
}
