//! Which members should be Raft voters, and which standbys (learners): pure functions of the members and their health.
//!
//! One voter up to two members, since two are worse than one: both must live. Three from three members and five from
//! five, so that these survive the loss of one and of two. Seven only when configured. Up to two of the others are
//! standbys: they follow the log without a vote, so that one of them can replace a lost voter at once.
//!
//! # Invariants
//!
//! * Voters are odd in number and at most seven. The set changes in one step of joint consensus, after its new
//!   members have caught up.
//! * Voters are healthy when there are enough healthy nodes, spread over zones, and have different election slots as
//!   long as they can.
//! * A voter that is healthy keeps its vote unless the spread is better without it; the same goes for standbys.
//! * Standbys are added or removed only once the voters are as they should be.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use hubbub_protocol::ids::NodeId;

use crate::raft::Peer;

/// How long a node must have been healthy before it may vote.
pub const STABLE_FOR: Duration = Duration::from_secs(10);
/// How far behind the leader a healthy node may be, in entries.
pub const LAG_MAX: u64 = 250;
/// Cooldown after a change of the voters: rapid changes have stopped openraft 0.9 (its issue 1544).
pub const REST: Duration = Duration::from_secs(10);
/// Maximum number of voters, regardless of the configuration.
pub const VOTERS_MAX: usize = 7;

/// Maximum standbys. The leader sends the log to each of them, whatever the size of the cluster.
pub const STANDBYS_MAX: usize = 2;

/// A member that may vote, as the leader sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Candidate {
    pub node: NodeId,
    /// How Raft reaches it.
    pub peer: Peer,
    pub zone: String,
    /// See [`Member::election_slot`](crate::control::Member::election_slot).
    pub election_slot: u8,
    /// Whether it has been continuously healthy for [`STABLE_FOR`] (less in tests).
    pub stable: bool,
    /// How many entries it is behind; `None` for a node that does not follow yet.
    pub lag: Option<u64>,
}

impl Candidate {
    fn has_caught_up(&self) -> bool {
        self.lag.is_some_and(|lag| lag <= LAG_MAX)
    }
}

/// A Raft membership change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    /// Adds a node as a learner.
    AddLearner {
        node: NodeId,
        /// How Raft reaches it.
        peer: Peer,
    },
    /// Removes a learner. The node must not be a voter.
    RemoveLearner { node: NodeId },
    /// Replaces the voters, in one step of joint consensus; all must be learners or voters already.
    SetVoters { voters: BTreeSet<NodeId> },
}

/// How many of `healthy` members that may vote are given a vote, with the default limit of five.
#[must_use]
pub const fn voters_for(healthy: usize) -> usize {
    match healthy {
        0..=2 => 1,
        3 | 4 => 3,
        _ => 5,
    }
}

/// How many should vote among `candidates`, of which at most `max` may.
#[must_use]
pub fn wanted_count(candidates: &[Candidate], max: usize) -> usize {
    let healthy = candidates.iter().filter(|candidate| candidate.stable).count();
    let max = max.clamp(1, VOTERS_MAX);
    match healthy {
        7.. if max == VOTERS_MAX => VOTERS_MAX,
        _ => voters_for(healthy).min(max - 1 + max % 2),
    }
}

/// The target set of voters. Empty if no candidate is stable, in which case nothing changes.
#[must_use]
pub fn wanted(candidates: &[Candidate], voters: &BTreeSet<NodeId>, max: usize) -> BTreeSet<NodeId> {
    let mut left: Vec<&Candidate> = candidates.iter().filter(|candidate| candidate.stable).collect();
    let away = candidates.iter().filter(|candidate| voters.contains(&candidate.node) && !candidate.stable).count();
    let count = wanted_count(candidates, max);
    // A group never shrinks because members are unavailable: with one of 3 voters dead, the other two are still a
    // majority. Voters that were removed from the cluster do not count as unavailable.
    if count < voters.len() && away > 0 {
        return BTreeSet::new();
    }
    let (mut chosen, mut zones, mut slots) = (BTreeSet::new(), BTreeMap::new(), BTreeMap::new());
    while chosen.len() < count {
        let cost = |candidate: &&Candidate| {
            let in_zone = zones.get(&candidate.zone).copied().unwrap_or(0_u32);
            let in_slot = slots.get(&candidate.election_slot).copied().unwrap_or(0_u32);
            let (new, behind) = (!voters.contains(&candidate.node), !candidate.has_caught_up());
            (in_zone, in_slot, new, behind, candidate.node)
        };
        let Some(best) = left.iter().copied().min_by_key(cost) else { break };
        *zones.entry(best.zone.clone()).or_default() += 1;
        *slots.entry(best.election_slot).or_default() += 1;
        chosen.insert(best.node);
        left.retain(|candidate| candidate.node != best.node);
    }
    chosen
}

/// Which members should be standbys of `voters`: in the zones with the fewest voters and standbys.
#[must_use]
pub fn standbys(
    candidates: &[Candidate],
    voters: &BTreeSet<NodeId>,
    learners: &BTreeSet<NodeId>,
) -> BTreeSet<NodeId> {
    let (mut zones, mut chosen) = (BTreeMap::new(), BTreeSet::new());
    for voter in candidates.iter().filter(|candidate| voters.contains(&candidate.node)) {
        *zones.entry(&voter.zone).or_insert(0_u32) += 1;
    }
    let mut left: Vec<&Candidate> =
        candidates.iter().filter(|candidate| candidate.stable && !voters.contains(&candidate.node)).collect();
    while chosen.len() < STANDBYS_MAX {
        let cost = |candidate: &&Candidate| {
            let in_zone = zones.get(&candidate.zone).copied().unwrap_or(0);
            (in_zone, !learners.contains(&candidate.node), candidate.node)
        };
        let Some(best) = left.iter().copied().min_by_key(cost) else { break };
        *zones.entry(&best.zone).or_default() += 1;
        chosen.insert(best.node);
        left.retain(|candidate| candidate.node != best.node);
    }
    chosen
}

/// The next change to make, if any: add the new voters as learners, then change the voters, then remove learners that are
/// not needed any more, then add standbys. `rested`: the last change is [`REST`] ago.
#[must_use]
pub fn next_change(
    candidates: &[Candidate],
    voters: &BTreeSet<NodeId>,
    learners: &BTreeSet<NodeId>,
    max: usize,
    rested: bool,
) -> Option<Change> {
    let desired = wanted(candidates, voters, max);
    if !rested || desired.is_empty() {
        return None;
    }
    let known = |node: &NodeId| voters.contains(node) || learners.contains(node);
    let of = |node: &NodeId| candidates.iter().find(|candidate| candidate.node == *node);
    if let Some(candidate) = desired.iter().find(|node| !known(node)).and_then(of) {
        return Some(Change::AddLearner { node: candidate.node, peer: candidate.peer.clone() });
    }
    if desired != *voters {
        let ready = desired.iter().all(|node| of(node).is_some_and(Candidate::has_caught_up));
        return ready.then_some(Change::SetVoters { voters: desired });
    }
    let standbys = standbys(candidates, voters, learners);
    if let Some(node) = learners.difference(&standbys).next() {
        return Some(Change::RemoveLearner { node: *node });
    }
    let candidate = standbys.difference(learners).next().and_then(of)?;
    Some(Change::AddLearner { node: candidate.node, peer: candidate.peer.clone() })
}

#[cfg(test)]
#[path = "autopilot_tests.rs"]
mod tests;
