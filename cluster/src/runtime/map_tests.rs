//! Tests that deltas bring any older map up to date.

use hubbub_protocol::{
    ids::Epoch,
    peer::{BoxFuture, Envelope},
    ports::ShardHost,
};
use parking_lot::Mutex;
use proptest::prelude::*;

use super::*;
use crate::{
    control::{
        Command,
        samples::{self, apply},
    },
    runtime::{shared_map::DeltaResult, shared_map::SharedMap},
};

fn deltas(shared_map: &SharedMap, from: u64) -> Vec<MapDelta> {
    let (mut at, mut deltas) = (Cursor::default(), Vec::new());
    loop {
        let delta = shared_map.delta(from, at);
        let next = delta.next;
        deltas.push(delta);
        match next {
            Some(next) => at = next,
            None => return deltas,
        }
    }
}

fn any_change() -> impl Strategy<Value = Command> {
    let node = || prop::sample::select(vec![1_u64, 22, 23, 24]);
    prop_oneof![
        3 => (0_u32..8, 1_u64..5, node()).prop_map(|(shard, epoch, to)| Command::Assign { moves: vec![samples::to(shard, epoch, to)] }),
        2 => (0_u32..8, 1_u64..5, node()).prop_map(|(shard, epoch, to)| Command::BeginMoves { moves: vec![samples::to(shard, epoch, to)] }),
        1 => node().prop_map(|node| Command::Remove { node: NodeId(node) }),
        1 => (node(), any::<bool>()).prop_map(|(node, leaving)| Command::Leave { node: NodeId(node), leaving }),
        1 => node().prop_map(samples::up),
    ]
}

proptest! {
    #[test]
    fn follower_missing_deltas_converges_to_leaders_map(
        changes in prop::collection::vec((any_change(), 0_u8..4), 1..40),
    ) {
        let mut control = Control::default();
        apply(&mut control, 10, samples::bootstrap());
        apply(&mut control, 11, samples::create_token(5, 9));
        for number in 2..=4 {
            apply(&mut control, 20 + number, samples::join(5, u8::try_from(number).expect("small")));
        }
        let (leader, follower) = (SharedMap::new(NodeId(1)), SharedMap::new(NodeId(22)));
        for (index, (change, hears)) in (30..).zip(changes) {
            let before = leader.version();
            apply(&mut control, index, change);
            leader.replace_if_newer(Map::of(&control));
            let pushed = leader.delta(before, Cursor::default());
            let received = match hears {
                0 => false,
                1 => true,
                _ => before < leader.version() && follower.apply_delta(pushed) != DeltaResult::Gap,
            };
            if hears == 1 || (hears > 1 && !received) {
                follower.apply_deltas(deltas(&leader, follower.version()));
            }
            if hears > 0 {
                prop_assert_eq!(&*leader.current(), &*follower.current());
            }
        }
    }
}

#[test]
fn large_map_is_split_and_partial_push_is_gap() {
    let mut control = Control::default();
    apply(&mut control, 10, samples::bootstrap());
    let member = control.members[&NodeId(1)].clone();
    let about = crate::control::NewMember {
        name: "n".repeat(64),
        zone: "z".repeat(64),
        region: "r".repeat(64),
        addresses: vec!["a".repeat(260); 8],
        ..member.about.clone()
    };
    let widest = Member { about, ..member };
    control.members = (1..=1_000).map(|node| (NodeId(node), widest.clone())).collect();
    control.revoked = (2_000..40_000).map(NodeId).collect();
    control.shard_bits = 16;
    let place = ShardPlacement { state: ShardState::Moving { to: NodeId(2) }, ..control.shards[0] };
    control.shards = vec![place; 65_536];
    control.ca.roots = vec![vec![7; 4_096]; 2];
    let (leader, follower) = (SharedMap::new(NodeId(1)), SharedMap::new(NodeId(2)));
    leader.replace_if_newer(Map::of(&control));
    let deltas = deltas(&leader, 0);
    assert_eq!(deltas.len(), 8);
    for delta in &deltas {
        Envelope::pack(1, delta).expect("it fits");
    }
    assert_eq!(follower.apply_delta(deltas[0].clone()), DeltaResult::Gap);
    follower.apply_deltas(deltas);
    assert_eq!(*follower.current(), *leader.current());
}

#[test]
fn newer_delta_part_is_not_rolled_back() {
    let mut control = Control::default();
    apply(&mut control, 10, samples::bootstrap());
    let (leader, follower) = (SharedMap::new(NodeId(1)), SharedMap::new(NodeId(2)));
    leader.replace_if_newer(Map::of(&control));
    let mut delta = leader.delta(0, Cursor::default());
    delta.shards[0].1.epoch = Epoch(9);
    follower.apply_deltas(vec![delta]);
    apply(&mut control, 11, Command::Renew { node: NodeId(1), shards: vec![samples::renewal(0, 1, 3)] });
    follower.replace_if_newer(Map::of(&control));
    assert_eq!(follower.current().shards[0].epoch, Epoch(9));
}

#[derive(Debug, Default)]
struct Host(Mutex<Vec<ShardId>>);

impl ShardHost for Host {
    fn map_changed(&self, shards: &[ShardId]) {
        self.0.lock().extend(shards);
    }

    fn release(&self, _: Vec<ShardId>) -> BoxFuture<()> {
        Box::pin(async {})
    }
}

/// A node never took over the users of shards that it got while it was starting, so they stayed online for ever.
#[test]
fn shard_host_is_notified_of_earlier_changes() {
    let mut control = Control::default();
    apply(&mut control, 10, samples::bootstrap());
    let (shared_map, host) = (SharedMap::new(NodeId(1)), Arc::new(Host::default()));
    shared_map.replace_if_newer(Map::of(&control));
    shared_map.set_shard_host(host.clone());
    assert_eq!(*host.0.lock(), (0..8).map(ShardId).collect::<Vec<_>>());
}
