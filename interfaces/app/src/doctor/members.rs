//! The cluster as a member sees it, for `doctor`.

use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

use hubbub_cluster::{
    control::{MemberState, Role, ShardPlacement, ShardState},
    runtime::Map,
};
use hubbub_operations::{
    formation::roster,
    member::{Member, quorum::problem},
};
use hubbub_protocol::{
    ids::{Epoch, NodeId},
    shard::ShardId,
};
use hubbub_storage::{ErrorChain, Store};

use super::facts::{ClusterFacts, MemberFacts};

/// How long a heartbeat stays valid: ten heartbeat intervals.
const HEARTBEAT_TTL: Duration = Duration::from_secs(5);
/// How long moving shards are watched: the leader ends a move after 5 s, and checks four times a second.
const MOVES_TIMEOUT: Duration = Duration::from_secs(7);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Collects the state of the cluster, for up to [`MOVES_TIMEOUT`] while shards move.
pub(super) async fn collect_facts(member: &Member, store: &dyn Store) -> ClusterFacts {
    let hanging = hanging(member).await;
    // In this order, so that a node which is just being removed is in at least one of the lists.
    let facts = cluster_facts(member);
    let vanished = match roster::vanished(store, member).await {
        Ok(nodes) => Ok(nodes.iter().map(|entry| (entry.node, entry.to_string())).collect()),
        Err(error) => Err(ErrorChain(&error).to_string()),
    };
    ClusterFacts { hanging, vanished, ..facts }
}

fn moving(map: &Map) -> BTreeSet<(ShardId, Epoch)> {
    let moving = map.each_shard().filter(|(_, place)| place.state != ShardState::Stable);
    moving.map(|(shard, place)| (shard, place.epoch)).collect()
}

/// The number of overdue moves.
async fn hanging(member: &Member) -> usize {
    let begun = Instant::now();
    let mut still = moving(&member.cluster.map());
    while !still.is_empty() && begun.elapsed() < MOVES_TIMEOUT {
        tokio::time::sleep(POLL_INTERVAL).await;
        let now = moving(&member.cluster.map());
        still.retain(|shard| now.contains(shard));
    }
    still.len()
}

/// The current state of the cluster, without hanging moves and vanished nodes, which take longer to find.
pub(super) fn cluster_facts(member: &Member) -> ClusterFacts {
    let (status, map) = (member.cluster.status(), member.cluster.map());
    let serves = |place: &ShardPlacement| {
        let owner = map.members.get(&place.owner).map(|owner| owner.state);
        matches!(owner, Some(MemberState::Up | MemberState::Draining))
    };
    let reached =
        |node: NodeId| node == status.node || status.peers.iter().any(|peer| peer.node == node && peer.linked);
    let unreached = map.shards.iter().filter(|place| serves(place) && !reached(place.owner)).count();
    let members = status.members.iter().map(|known| {
        let peer = status.peers.iter().find(|peer| peer.node == known.node);
        MemberFacts {
            node: known.node,
            name: known.member.about.name.clone(),
            state: known.member.state,
            leaving: known.member.leaving,
            votes: status.voters.contains(&known.node),
            may_vote: known.member.about.role == Role::Voter,
            address: known.member.about.addresses.first().cloned().unwrap_or_default(),
            linked: peer.is_some_and(|peer| peer.linked),
            fault: peer.and_then(|peer| peer.fault.clone()),
            storage_ok: known
                .heartbeat
                .as_ref()
                .filter(|heartbeat| heartbeat.age < HEARTBEAT_TTL)
                .map(|heartbeat| heartbeat.storage_ok),
            versions: known.member.about.versions,
            clock: None,
        }
    });
    ClusterFacts {
        me: status.node,
        starting: false,
        removed: map.revoked.contains(&status.node),
        superseded: status.superseded,
        problem: problem(&status),
        leader: status.leader,
        coasting: status.coasting,
        confirmed: status.last_contact.is_some(),
        voters_changing: status.voters_changing || status.voting_members().count() < status.voters.len(),
        active_version: map.info.active_version,
        members: members.collect(),
        vanished: Err("this node is still starting".to_owned()),
        shards: map.shards.len(),
        orphans: map.shards.iter().filter(|place| !serves(place)).count(),
        unreached,
        hanging: 0,
    }
}
