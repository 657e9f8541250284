//! What the leader does: it finds out who is down, assigns shards to nodes, and chooses the voters.
//!
//! One loop on every node, idle where the node does not lead. It proposes what pure functions say ([`Liveness`],
//! [`plan`], [`autopilot`]); the proposals of a leader that was replaced meanwhile are refused by epoch or incarnation.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use hubbub_protocol::ids::NodeId;
use tokio::{task::JoinHandle, time::Instant};

use super::{
    balancer::Balancer,
    core::Core,
    liveness::{Liveness, StateChange, View},
    map::Map,
    moves::Moves,
};
use crate::{
    autopilot::{self, Candidate, Change},
    control::{Answer, Command, Control, MemberState, Role, ShardMove, ShardState, shard::MOVES_MAX},
    plan::{self, Plan},
    raft::{ChangeError, Peer},
};

/// Longest time between two plans; a change of the map is followed by one at once.
const PLAN_INTERVAL: Duration = Duration::from_secs(1);
/// A new learner changes no majority, so the pause after it is shorter by this factor.
const LEARNERS_PER_REST: u32 = 5;

/// What the leader remembers, from its election until the next one.
struct Leadership {
    moves: Moves,
    balancer: Balancer,
    planned: Option<(u64, Instant)>,
    changed_voters: Option<Instant>,
    /// The pause after the last change.
    rest: Duration,
    changing: Option<JoinHandle<Result<(), ChangeError>>>,
    ticked: Instant,
}

impl Core {
    /// Does the leader's work whenever this node leads. Returns when its Raft has stopped.
    pub(super) async fn lead(self: Arc<Self>) {
        loop {
            while !self.is_leader() {
                // A node that steps down and finds no successor leads again without a change in Raft.
                if tokio::time::timeout(PLAN_INTERVAL, self.raft.leader_changed()).await == Ok(false) {
                    return;
                }
            }
            tracing::info!(node.id = %self.me, term = self.raft.leader_info().term, "this node leads the cluster");
            let now = Instant::now();
            *self.liveness.lock() = Liveness::new(now);
            // Everyone then sends us a heartbeat at once, with the peers it cannot reach.
            self.ping_all();
            self.heartbeat_now.notify_one();
            let mut leadership = Leadership {
                moves: Moves::new(now),
                balancer: Balancer::default(),
                planned: None,
                changed_voters: None,
                rest: self.timing.rest,
                changing: None,
                ticked: now,
            };
            while self.is_leader() {
                self.tick(&mut leadership).await;
                tokio::time::sleep(self.timing.tick).await;
            }
            tracing::info!(node.id = %self.me, "this node is no longer the leader");
        }
    }

    async fn tick(&self, leadership: &mut Leadership) {
        let now = Instant::now();
        if now - leadership.ticked > self.timing.tick + self.timing.peer_silent {
            self.reachability.reset_silence();
            self.liveness.lock().reset_silence(now);
        }
        let control = self.raft.facts().read(Clone::clone);
        if control.is_bootstrapped() {
            self.update_member_states(&control, now).await;
            self.place_shards(leadership, now).await;
            self.choose_voters(leadership, now);
        }
        // Time spent on proposals must not count as a suspended process.
        leadership.ticked = Instant::now();
    }

    async fn update_member_states(&self, control: &Control, now: Instant) {
        for StateChange { node, incarnation, state, why } in self.state_changes(&Map::of(control), now) {
            match self.propose(Command::SetState { node, incarnation, state }).await {
                Ok(Answer::Done) => tracing::info!(node.id = %node, "node {node} is {state:?}: {why}"),
                outcome => tracing::debug!(node.id = %node, ?outcome, "cannot mark node {node} as {state:?}"),
            }
        }
    }

    fn state_changes(&self, map: &Map, now: Instant) -> Vec<StateChange> {
        let silence = |node| self.reachability.silence(node).unwrap_or_default();
        let view = View { me: self.me, now, map, timing: &self.timing, silence: &silence };
        self.liveness.lock().state_changes(&view)
    }

    async fn place_shards(&self, leadership: &mut Leadership, now: Instant) {
        let control = self.raft.facts().read(Clone::clone);
        let overdue = leadership.moves.overdue(&control, self.timing.move_timeout, now);
        for shards in overdue.chunks(MOVES_MAX) {
            self.try_propose("moves that took too long", Command::FinishMoves { shards: shards.to_vec() }).await;
        }
        let due = leadership.planned.is_none_or(|(version, at)| {
            version != control.map_version || now.saturating_duration_since(at) >= PLAN_INTERVAL
        });
        if !due {
            return;
        }
        leadership.planned = Some((control.map_version, now));
        let plan = plan::plan(&control);
        for moves in plan.orphans.chunks(MOVES_MAX) {
            self.try_propose("orphans", Command::Assign { moves: moves.to_vec() }).await;
        }
        let moves: Vec<ShardMove> = leadership.moves.choose(&plan, &control, &self.timing, now);
        if !moves.is_empty() {
            self.try_propose("moves", Command::BeginMoves { moves }).await;
        }
        // Cost counts only when no shard has to move for another reason.
        if plan == Plan::default() && control.shards.iter().all(|place| place.state == ShardState::Stable) {
            let costs = self.shard_costs(&control, now);
            let moves = leadership.balancer.choose(&control, &costs, &self.timing, now);
            if !moves.is_empty() {
                tracing::info!(?moves, "rebalancing shards by load");
                self.try_propose("exchanges", Command::BeginMoves { moves }).await;
            }
        }
    }

    async fn try_propose(&self, what: &str, command: Command) {
        if let Err(error) = self.propose(command).await {
            tracing::warn!(%error, "{what} could not be proposed");
        }
    }

    /// Starts the next change of the voters: one at a time, with a pause between two.
    fn choose_voters(&self, leadership: &mut Leadership, now: Instant) {
        if let Some(changing) = leadership.changing.take_if(|changing| changing.is_finished()) {
            leadership.changed_voters = Some(now);
            tokio::spawn(async move {
                if let Ok(Err(error)) = changing.await {
                    tracing::warn!(%error, "the voters were not changed");
                }
            });
        }
        if leadership.changing.is_some() {
            return;
        }
        let raft_status = self.raft.status();
        let candidates = self.candidates(&raft_status.matched, raft_status.last_index, now);
        let rested =
            leadership.changed_voters.is_none_or(|at| now.saturating_duration_since(at) >= leadership.rest);
        let (voters, learners) = (&raft_status.voters, &raft_status.learners);
        let change = match raft_status.next_voters {
            // Finishes a change that an earlier leader began, or one that timed out.
            Some(voters) => rested.then_some(Change::SetVoters { voters }),
            None => autopilot::next_change(&candidates, voters, learners, self.timing.voters_max, rested),
        };
        if let Some(change) = change {
            tracing::info!(?change, "changing Raft membership");
            let is_learner = matches!(change, Change::AddLearner { .. });
            leadership.rest = if is_learner { self.timing.rest / LEARNERS_PER_REST } else { self.timing.rest };
            let raft = self.raft.clone();
            leadership.changing = Some(tokio::spawn(async move { raft.change(change).await }));
        }
    }

    fn candidates(&self, matched: &BTreeMap<NodeId, u64>, last_index: u64, now: Instant) -> Vec<Candidate> {
        let (map, liveness) = (self.shared_map.current(), self.liveness.lock());
        let may_vote = map.members.iter().filter(|(_, member)| member.about.role == Role::Voter);
        may_vote
            .map(|(node, member)| {
                let healthy_for = liveness.healthy_for(*node, now).filter(|_| member.state == MemberState::Up);
                Candidate {
                    node: *node,
                    peer: Peer { addresses: member.about.addresses.clone() },
                    zone: member.about.zone.clone(),
                    election_slot: member.election_slot,
                    stable: healthy_for.is_some_and(|healthy| healthy >= self.timing.stable),
                    lag: matched.get(node).map(|matched| last_index.saturating_sub(*matched)),
                }
            })
            .collect()
    }
}
