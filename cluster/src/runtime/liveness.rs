//! Who is healthy, as the leader sees it: heartbeats and peers' reports in, changes of state out. No I/O and no clock; its
//! memory is lost with the leader.
//!
//! # When a node is down
//!
//! * *Early*: the leader has heard nothing from it for 1.5 s, and two peers report it unreachable (in a cluster of three
//!   the one other peer). Peers that the leader cannot hear do not count: in a cluster of two, or for a leader that is cut
//!   off, there is no early detection.
//! * *Late*: it has sent no heartbeat for 6 s, counted at the earliest from the election and from its own start.
//!
//! A new leader can detect early at once: it has tracked the silence of its peers all along, and the reports are sent to
//! it after its election. A wrong decision costs a move: the fence refuses the appends of the old owner.

use std::{collections::BTreeMap, time::Duration};

use hubbub_protocol::ids::NodeId;
use tokio::time::Instant;

use super::{RuntimeTiming, map::Map, wire::Heartbeat};
use crate::control::{Member, MemberState};

/// The last heartbeat of a node, and since when it has been healthy or not.
#[derive(Debug, Clone)]
struct NodeHealth {
    at: Instant,
    heartbeat: Heartbeat,
    healthy_since: Option<Instant>,
    unhealthy_since: Option<Instant>,
    /// Whether no member was up at some time during its drain, as in an outage of the database. Somebody must accept
    /// shards then, so it returns as quickly as a node that joins.
    is_needed: bool,
}

#[derive(Debug)]
pub(super) struct Liveness {
    /// When this node began to lead, or resumed after it was suspended.
    since: Instant,
    nodes: BTreeMap<NodeId, NodeHealth>,
    /// The incarnation of each member, and since when it has been known.
    first_seen: BTreeMap<NodeId, (u64, Instant)>,
}

/// What the leader knows beside the heartbeats.
pub(super) struct View<'a> {
    pub(super) me: NodeId,
    pub(super) now: Instant,
    pub(super) map: &'a Map,
    pub(super) timing: &'a RuntimeTiming,
    /// How long the leader itself has not heard from a node.
    pub(super) silence: &'a dyn Fn(NodeId) -> Duration,
}

/// A member that should get another state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct StateChange {
    pub(super) node: NodeId,
    pub(super) incarnation: u64,
    pub(super) state: MemberState,
    pub(super) why: &'static str,
}

impl Liveness {
    pub(super) const fn new(now: Instant) -> Self {
        Self { since: now, nodes: BTreeMap::new(), first_seen: BTreeMap::new() }
    }

    /// A heartbeat of `node` arrived.
    pub(super) fn record_heartbeat(&mut self, node: NodeId, heartbeat: Heartbeat, now: Instant) {
        let old = self.nodes.remove(&node).filter(|old| old.heartbeat.incarnation == heartbeat.incarnation);
        let (healthy_since, unhealthy_since, is_needed) =
            old.map_or((None, None, false), |old| (old.healthy_since, old.unhealthy_since, old.is_needed));
        self.nodes.insert(node, NodeHealth { at: now, heartbeat, healthy_since, unhealthy_since, is_needed });
    }

    /// This process was suspended: silence until now does not count.
    pub(super) fn reset_silence(&mut self, now: Instant) {
        self.since = now;
        self.nodes.values_mut().for_each(|health| health.at = now);
    }

    /// The last heartbeat of each node.
    pub(super) fn heartbeats(&self) -> impl Iterator<Item = (NodeId, &Heartbeat, Instant)> {
        self.nodes.iter().map(|(node, health)| (*node, &health.heartbeat, health.at))
    }

    /// How long `node` has been healthy.
    pub(super) fn healthy_for(&self, node: NodeId, now: Instant) -> Option<Duration> {
        Some(now.saturating_duration_since(self.nodes.get(&node)?.healthy_since?))
    }

    fn fresh<'a>(&'a self, node: NodeId, member: &Member, view: &View<'_>) -> Option<&'a NodeHealth> {
        let health = self.nodes.get(&node)?;
        let fresh = view.now.saturating_duration_since(health.at) < view.timing.silent_early;
        (fresh && health.heartbeat.incarnation == member.incarnation).then_some(health)
    }

    /// How many peers can be heard from, and how many of those report `node` as unreachable.
    fn reports(&self, node: NodeId, view: &View<'_>) -> (usize, usize) {
        let others = view
            .map
            .members
            .iter()
            .filter(|(peer, member)| **peer != node && **peer != view.me && member.state != MemberState::Down);
        let reachable = others.filter(|(peer, _)| (view.silence)(**peer) < view.timing.silent_early);
        let reports = |(peer, member): &(&NodeId, &Member)| {
            self.fresh(**peer, member, view).is_some_and(|health| health.heartbeat.unreachable.contains(&node))
        };
        reachable.fold((0, 0), |(peers, reported), peer| (peers + 1, reported + usize::from(reports(&peer))))
    }

    fn is_down(&self, node: NodeId, view: &View<'_>) -> Option<&'static str> {
        let reachable = self.nodes.get(&node).map(|health| health.at);
        let last = reachable
            .max(self.first_seen.get(&node).map(|(_, at)| *at))
            .map_or(self.since, |at| at.max(self.since));
        if view.now.saturating_duration_since(last) >= view.timing.silent {
            return Some("its heartbeats timed out");
        }
        let (peers, reported) = self.reports(node, view);
        let early = peers > 0 && reported >= peers.min(2) && (view.silence)(node) >= view.timing.silent_early;
        early.then_some("neither the leader nor its peers can reach it")
    }

    /// Whether it can serve: its storage works, and it and most of its peers hear each other.
    fn is_healthy(&self, node: NodeId, member: &Member, view: &View<'_>) -> bool {
        let Some(health) = self.fresh(node, member, view) else { return false };
        let (mut peers, mut reported) = self.reports(node, view);
        if node != view.me {
            peers += 1;
            reported += usize::from((view.silence)(node) >= view.timing.peer_silent);
        }
        let missed = health.heartbeat.unreachable.iter().filter(|peer| {
            view.map.members.get(peer).is_some_and(|peer| peer.state != MemberState::Down)
                && (**peer == view.me || (view.silence)(**peer) < view.timing.silent_early)
        });
        health.heartbeat.storage_ok && reported * 2 <= peers && missed.count() * 2 <= peers
    }

    /// The changes of state that are due, over all members.
    pub(super) fn state_changes(&mut self, view: &View<'_>) -> Vec<StateChange> {
        self.nodes.retain(|node, _| view.map.members.contains_key(node));
        self.record_members(view);
        let none_is_up = !view.map.members.values().any(Member::accepts_shards);
        let mut state_changes = Vec::new();
        for (node, member) in &view.map.members {
            let healthy = self.is_healthy(*node, member, view);
            if let Some(health) = self.nodes.get_mut(node) {
                health.healthy_since = healthy.then(|| health.healthy_since.unwrap_or(view.now));
                health.unhealthy_since = (!healthy).then(|| health.unhealthy_since.unwrap_or(view.now));
                health.is_needed = member.state == MemberState::Draining && (health.is_needed || none_is_up);
            }
            let change = |state, why| StateChange { node: *node, incarnation: member.incarnation, state, why };
            state_changes.extend(self.state_of(*node, member, view).map(|(state, why)| change(state, why)));
        }
        state_changes
    }

    /// Notes members that are new or were restarted. Those of the first call were there before.
    fn record_members(&mut self, view: &View<'_>) {
        let at = if self.first_seen.is_empty() { self.since } else { view.now };
        let first_seen = std::mem::take(&mut self.first_seen);
        let known = |node: &NodeId, member: &Member| {
            let before = first_seen.get(node).filter(|(incarnation, _)| *incarnation == member.incarnation);
            (*node, before.copied().unwrap_or((member.incarnation, at)))
        };
        self.first_seen = view.map.members.iter().map(|(node, member)| known(node, member)).collect();
    }

    /// The next state of `node`, if it should change.
    fn state_of(&self, node: NodeId, member: &Member, view: &View<'_>) -> Option<(MemberState, &'static str)> {
        let since = |at: Option<Instant>| at.map(|at| view.now.saturating_duration_since(at));
        let health = self.nodes.get(&node);
        let healthy =
            |limit| since(health.and_then(|health| health.healthy_since)).is_some_and(|healthy| healthy >= limit);
        let unhealthy = since(health.and_then(|health| health.unhealthy_since))
            .is_some_and(|unhealthy| unhealthy >= view.timing.unhealthy);
        if member.state == MemberState::Down {
            return self.fresh(node, member, view).map(|_| (MemberState::Joining, "its heartbeats have resumed"));
        }
        if node != view.me
            && let Some(why) = self.is_down(node, view)
        {
            return Some((MemberState::Down, why));
        }
        let is_needed = health.is_some_and(|health| health.is_needed);
        let probation = if is_needed { view.timing.settle } else { view.timing.stable };
        match member.state {
            MemberState::Joining if member.leaving => Some((MemberState::Draining, "it was asked to leave")),
            MemberState::Joining if healthy(view.timing.settle) => Some((MemberState::Up, "it serves")),
            MemberState::Up if unhealthy => Some((MemberState::Draining, "its storage or its links fail")),
            MemberState::Draining if !member.leaving && healthy(probation) => {
                Some((MemberState::Up, "it is healthy again"))
            }
            MemberState::Joining | MemberState::Up | MemberState::Draining | MemberState::Down => None,
        }
    }
}

#[cfg(test)]
#[path = "liveness_tests.rs"]
mod tests;
