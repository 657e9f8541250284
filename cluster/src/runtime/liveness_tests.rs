//! Unit tests of failure detection.

use super::*;
use crate::control::{
    Command, Control,
    samples::{self, apply},
};

const LEADER: NodeId = NodeId(1);

/// A leader and `others` members that are up, with the silence that the leader itself hears.
struct Scene {
    control: Control,
    liveness: Liveness,
    timing: RuntimeTiming,
    now: Instant,
    silent: BTreeMap<NodeId, Duration>,
}

fn node(number: u64) -> NodeId {
    NodeId(18 + number)
}

fn heartbeat(unreachable: &[NodeId]) -> Heartbeat {
    let unreachable = unreachable.to_vec();
    Heartbeat { incarnation: 1, map_version: 1, storage_ok: true, unreachable, load: super::super::Load::default() }
}

impl Scene {
    fn of(others: u64) -> Self {
        let mut control = Control::default();
        apply(&mut control, 10, samples::bootstrap());
        apply(&mut control, 11, samples::create_token(5, 30));
        for number in 2..=others + 1 {
            apply(&mut control, 18 + number, samples::join(5, u8::try_from(number).expect("small")));
            apply(&mut control, 99, samples::up(18 + number));
        }
        let now = Instant::now();
        let timing = RuntimeTiming::default();
        Self { control, liveness: Liveness::new(now), timing, now, silent: BTreeMap::new() }
    }

    fn pass(&mut self, time: Duration) {
        self.now += time;
    }

    fn heartbeats(&mut self, from: NodeId, unreachable: &[NodeId]) {
        self.liveness.record_heartbeat(from, heartbeat(unreachable), self.now);
    }

    fn set(&mut self, node: NodeId, state: MemberState) {
        apply(&mut self.control, 100, Command::SetState { node, incarnation: 1, state });
    }

    fn state_changes(&mut self) -> Vec<(NodeId, MemberState)> {
        let (map, silent) = (Map::of(&self.control), &self.silent);
        let silence = |node| silent.get(&node).copied().unwrap_or_default();
        let view = View { me: LEADER, now: self.now, map: &map, timing: &self.timing, silence: &silence };
        let state_changes = self.liveness.state_changes(&view);
        state_changes.into_iter().map(|change| (change.node, change.state)).collect()
    }
}

const LONG: Duration = Duration::from_millis(1_500);

#[test]
fn early_detection_needs_one_report_with_three_nodes() {
    let mut scene = Scene::of(2);
    scene.silent.insert(node(3), LONG);
    assert_eq!(scene.state_changes(), [], "nobody else misses it");
    scene.heartbeats(node(2), &[node(3)]);
    assert_eq!(scene.state_changes(), [(node(3), MemberState::Down)], "also right after an election");
    scene.silent.insert(node(3), LONG / 2);
    assert_eq!(scene.state_changes(), [], "the leader hears it");
}

#[test]
fn early_detection_needs_two_live_reporters_in_larger_cluster() {
    let mut scene = Scene::of(4);
    scene.silent.insert(node(5), LONG);
    scene.heartbeats(node(2), &[node(5)]);
    assert_eq!(scene.state_changes(), []);
    scene.heartbeats(node(3), &[node(5)]);
    assert_eq!(scene.state_changes(), [(node(5), MemberState::Down)]);

    // Two of four others die at once: only two are left to be asked, and both are needed.
    let mut scene = Scene::of(4);
    scene.silent.insert(node(4), LONG);
    scene.silent.insert(node(5), LONG);
    scene.heartbeats(node(2), &[node(4), node(5)]);
    assert_eq!(scene.state_changes(), []);
    scene.heartbeats(node(3), &[node(4), node(5)]);
    assert_eq!(scene.state_changes(), [(node(4), MemberState::Down), (node(5), MemberState::Down)]);
}

#[test]
fn isolated_leader_skips_early_detection() {
    let mut scene = Scene::of(2);
    for number in [2, 3] {
        scene.heartbeats(node(number), &[]);
        scene.silent.insert(node(number), LONG * 2);
    }
    assert_eq!(scene.state_changes(), []);
}

#[test]
fn heartbeat_timeout_counts_from_election_or_resume() {
    let mut scene = Scene::of(1);
    scene.pass(Duration::from_millis(5_900));
    assert_eq!(scene.state_changes(), []);
    scene.liveness.reset_silence(scene.now);
    scene.pass(Duration::from_millis(5_900));
    assert_eq!(scene.state_changes(), [], "what was not heard asleep says nothing");
    scene.pass(Duration::from_millis(100));
    assert_eq!(scene.state_changes(), [(node(2), MemberState::Down)]);
    scene.set(node(2), MemberState::Down);
    assert_eq!(scene.state_changes(), []);
    scene.heartbeats(node(2), &[]);
    assert_eq!(scene.state_changes(), [(node(2), MemberState::Joining)]);
}

#[test]
fn new_member_gets_full_heartbeat_timeout() {
    let mut scene = Scene::of(1);
    scene.heartbeats(node(2), &[]);
    scene.state_changes();
    scene.pass(Duration::from_secs(60));
    scene.heartbeats(node(2), &[]);
    apply(&mut scene.control, 21, samples::join(5, 3));
    assert_eq!(scene.state_changes(), [], "its first heartbeat is on its way");
    scene.pass(Duration::from_millis(5_900));
    scene.heartbeats(node(2), &[]);
    assert_eq!(scene.state_changes(), []);
    scene.pass(Duration::from_millis(100));
    assert_eq!(scene.state_changes(), [(node(3), MemberState::Down)]);
}

#[test]
fn joining_node_is_up_after_settle_period() {
    let mut scene = Scene::of(2);
    scene.set(node(3), MemberState::Down);
    scene.set(node(3), MemberState::Joining);
    for _ in 0..2 {
        scene.heartbeats(node(2), &[]);
        scene.heartbeats(node(3), &[]);
        assert_eq!(scene.state_changes(), []);
        scene.pass(Duration::from_millis(700));
    }
    scene.heartbeats(node(3), &[]);
    assert_eq!(scene.state_changes(), [(node(3), MemberState::Up)]);
    // A node is not healthy while its links to most peers fail in either direction.
    scene.heartbeats(node(3), &[node(2), LEADER]);
    assert_eq!(scene.state_changes(), []);
}

#[test]
fn node_with_failed_storage_drains_and_recovers_unless_leaving() {
    let mut scene = Scene::of(2);
    let broken = Heartbeat { storage_ok: false, ..heartbeat(&[]) };
    for _ in 0..4 {
        scene.heartbeats(node(2), &[]);
        scene.liveness.record_heartbeat(node(3), broken.clone(), scene.now);
        assert_eq!(scene.state_changes(), []);
        scene.pass(Duration::from_millis(800));
    }
    scene.liveness.record_heartbeat(node(3), broken, scene.now);
    assert_eq!(scene.state_changes(), [(node(3), MemberState::Draining)]);
    scene.set(node(3), MemberState::Draining);
    let healed = |scene: &mut Scene| {
        for _ in 0..11 {
            scene.heartbeats(node(2), &[]);
            scene.heartbeats(node(3), &[]);
            scene.state_changes();
            scene.pass(Duration::from_secs(1));
        }
        scene.heartbeats(node(2), &[]);
        scene.heartbeats(node(3), &[]);
        scene.state_changes()
    };
    assert_eq!(healed(&mut scene), [(node(3), MemberState::Up)]);
    apply(&mut scene.control, 100, Command::Leave { node: node(3), leaving: true });
    assert_eq!(healed(&mut scene), []);
}

#[test]
fn heartbeat_of_old_incarnation_is_ignored() {
    let mut scene = Scene::of(2);
    scene.set(node(3), MemberState::Down);
    let old = Heartbeat { incarnation: 0, ..heartbeat(&[]) };
    scene.liveness.record_heartbeat(node(3), old, scene.now);
    assert_eq!(scene.state_changes(), []);
}

/// Regression test: for 10 s after an outage of the database, no node accepted shards.
#[test]
fn nodes_that_all_drained_return_after_settling() {
    let mut scene = Scene::of(2);
    for member in [LEADER, node(2), node(3)] {
        scene.control.members.get_mut(&member).expect("a member").state = MemberState::Draining;
    }
    scene.liveness.record_heartbeat(node(3), Heartbeat { storage_ok: false, ..heartbeat(&[]) }, scene.now);
    for member in [node(2), node(3)] {
        scene.heartbeats(member, &[]);
        assert_eq!(scene.state_changes(), []);
        scene.pass(scene.timing.settle);
        assert_eq!(scene.state_changes(), [(member, MemberState::Up)]);
        scene.set(member, MemberState::Up);
    }
}
