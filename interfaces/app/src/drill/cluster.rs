//! Cluster queries and operations for drills.

use std::time::Duration;

use hubbub_cluster::{
    control::{MemberState, Refusal as Rule},
    runtime::{Cluster, OperationError},
};
use hubbub_operations::formation::roster;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{NodeId, RoomId},
};
use hubbub_storage::OrUnavailable as _;

use super::{
    record::Running,
    shapes::{DrillCluster, DrillNode},
};
use crate::{node_status::Published, state::App};

/// How long one request waits for a move or a drain. After that it is refused as `unavailable`, and is repeated.
const TIMEOUT: Duration = Duration::from_secs(5);

pub(super) fn of(app: &App) -> Result<&Cluster, Refusal> {
    let alone = || Refusal::new(ErrorCode::Conflict, "this node is not part of a cluster");
    app.member.get().map(|member| &*member.cluster).ok_or_else(alone)
}

fn unavailable(error: &OperationError) -> Refusal {
    Refusal::new(ErrorCode::Unavailable, error.to_string())
}

pub(super) async fn nodes(app: &App) -> Result<Vec<DrillNode>, Refusal> {
    let (statuses, this) = (app.hub.node_statuses().await, app.placement.this_node());
    let describe = |node: NodeId, name, host| {
        let status = statuses.iter().find(|(of, _)| *of == node).and_then(|(_, status)| status.as_deref());
        let status = status.and_then(|json| serde_json::from_slice::<Published>(json).ok());
        DrillNode {
            node,
            name,
            this: node == this,
            host,
            listener: status.map(|status| status.listener),
            vanished: None,
        }
    };
    let Some(own) = app.member.get() else { return Ok(vec![describe(this, None, None)]) };
    let map = own.cluster.map();
    let vanished = roster::vanished(app.store(), own).await.or_unavailable()?;
    let vanished = vanished.into_iter().map(|entry| DrillNode {
        vanished: Some(entry.to_string()),
        node: entry.node,
        name: Some(entry.name),
        this: false,
        host: None,
        listener: None,
    });
    let members = map.members.iter().map(|(node, member)| {
        let host = member.about.addresses.first().and_then(|address| address.rsplit_once(':'));
        describe(*node, Some(member.about.name.clone()), host.map(|(host, _)| host.to_owned()))
    });
    Ok(members.chain(vanished).collect())
}

pub(super) fn view(app: &App) -> DrillCluster {
    let Ok(status) = of(app).map(Cluster::status) else { return DrillCluster::default() };
    let up = status.members.iter().filter(|known| known.member.state == MemberState::Up);
    DrillCluster {
        leader: status.leader,
        voters: status.voting_members().collect(),
        up: up.map(|known| known.node).collect(),
    }
}

/// The shard is not pinned there: the leader evens out the nodes' shares as after any move.
pub(super) async fn move_room(app: &App, room: RoomId) -> Result<(), Refusal> {
    let (cluster, shard) = (of(app)?, app.hub.shard_of(room));
    let owner = app.placement.ownership(shard).owner;
    let next = view(app).up.into_iter().filter(|node| *node != owner).min_by_key(|node| (*node < owner, *node));
    let next = next.ok_or_else(|| Refusal::new(ErrorCode::Unavailable, "no other node is up"))?;
    cluster.move_shard(shard, next, TIMEOUT).await.map_err(|error| unavailable(&error))
}

pub(super) async fn drain(app: &App, running: &Running, node: NodeId) -> Result<(), Refusal> {
    let (cluster, up) = (of(app)?, view(app).up);
    if running.drained != Some(node) {
        // Otherwise the drill would later end a drain that an operator has begun.
        if running.drained.is_some() || !up.contains(&node) || up.len() < 2 {
            let message = "a drill drains one node at a time, and only while it and another are up";
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        Running::change(app.store(), running.community, |running| running.drained = Some(node)).await?;
    }
    let drained = cluster.drain(node, TIMEOUT).await.map_err(|error| unavailable(&error));
    // After Ctrl-C, the drill's end may have overtaken this step.
    match Running::change(app.store(), running.community, |_| {}).await {
        Ok(now) if !now.is_ending => drained,
        Err(refusal) if refusal.retryable => Err(refusal),
        _ => cluster.undrain(node).await.map_err(|error| unavailable(&error)).and(Err(Refusal::not_found("drill"))),
    }
}

pub(super) async fn undrain(app: &App, running: &Running) -> Result<(), Refusal> {
    let (Some(node), Ok(cluster)) = (running.drained, of(app)) else { return Ok(()) };
    match cluster.undrain(node).await {
        Ok(()) | Err(OperationError::Refused(Rule::NoSuchNode(_))) => {}
        Err(error) => return Err(unavailable(&error)),
    }
    Running::change(app.store(), running.community, |running| running.drained = None).await.map(drop)
}
