//! Operator routes to view and change the cluster: members, shard moves and versions.
//!
//! A slow operation (drain, remove, move) is started and awaited for a few seconds, and the response says whether
//! it is `done`. Repeating the request continues the same operation, so a caller can wait as long as it likes.

use std::time::Duration;

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_cluster::{
    control::{Answer, Command, MemberState, Refusal as Rule},
    runtime::{ClusterStatus, MemberStatus, OperationError},
};
use hubbub_operations::{
    formation::roster,
    member::{
        Member,
        quorum::{missing_voters, problem},
    },
    membership::FORMATS,
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::NodeId,
    shard::ShardId,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use super::cluster::{TokenRole, member, member_with_quorum};
use crate::{
    error::ApiResult,
    extract::{body::ApiJson, path::ApiPath, signed_in::Operator},
    routing::{Routes, route, routes},
};

/// How long one request waits for an operation: less than the timeout of any proxy between the caller and the node.
const TIMEOUT: Duration = Duration::from_secs(5);
/// How long the view waits for the store, since it must also work during an outage.
const STORE_TIMEOUT: Duration = Duration::from_millis(500);

pub(super) fn routes() -> Routes {
    routes![cluster, drain, undrain, remove, dismiss, move_shard, finalize]
}

/// The cluster as seen by the responding node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClusterView {
    /// The cluster's name, as in certificates.
    pub cluster: String,
    /// The responding node.
    pub node: NodeId,
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// The voters.
    pub voters: Vec<NodeId>,
    /// Why the cluster cannot make decisions, and which nodes would help; null while there is a leader.
    #[serde(default)]
    pub waits_for: Option<String>,
    /// Whether the node is running without contact with a leader.
    pub coasting: bool,
    /// Whether the node was removed, or another process runs under its number.
    pub superseded: bool,
    /// The version of the shard map.
    pub map_version: u64,
    /// How many shards there are.
    pub shards: u64,
    /// How many of them are being handed over.
    pub moving: u64,
    /// The format that every node may use.
    pub version: u32,
    /// The newest format that every member supports, which `upgrade finalize` can activate.
    pub version_possible: u32,
    /// The members by number.
    pub members: Vec<MemberView>,
    /// Former members that were not stopped, replaced or dismissed; null if the store does not say in time.
    #[serde(default)]
    pub vanished: Option<Vec<VanishedNode>>,
}

/// A node whose membership has ended because it was absent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct VanishedNode {
    /// The number that it had.
    pub node: NodeId,
    /// Its name.
    pub name: String,
    /// Where other nodes reached it.
    pub address: String,
    /// When it was first missed.
    pub since: Option<Timestamp>,
}

/// A member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MemberView {
    /// Its number.
    pub node: NodeId,
    /// Its name.
    pub name: String,
    /// The role that it may take.
    pub role: TokenRole,
    /// Whether it votes.
    pub votes: bool,
    /// Whether it is a standby: it follows the voters' decisions so that it can replace a lost voter.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub stands_by: bool,
    /// `joining`, `up`, `draining` or `down`.
    pub state: String,
    /// Its failure zone.
    pub zone: String,
    /// Where other nodes reach it.
    pub addresses: Vec<String>,
    /// How many shards it orders.
    pub shards: u64,
    /// The oldest format it supports.
    pub version_min: u32,
    /// The newest format it supports.
    pub version_max: u32,
    /// Milliseconds since the responding node last heard from it.
    pub silence_ms: Option<u64>,
    /// Whether its store accepted writes at its last report; only the leader knows.
    pub storage_ok: Option<bool>,
    /// Why there is no link to it.
    pub fault: Option<String>,
}

/// The status of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct WishView {
    /// Whether it has finished. If not, it continues, and repeating the request waits for it.
    pub done: bool,
}

/// Where to move a shard.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct MoveShard {
    /// The node.
    pub to: NodeId,
}

/// The format to activate.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Finalize {
    /// The format.
    pub version: u32,
}

const fn state(state: MemberState) -> &'static str {
    match state {
        MemberState::Joining => "joining",
        MemberState::Up => "up",
        MemberState::Draining => "draining",
        MemberState::Down => "down",
    }
}

fn count(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}

impl MemberView {
    fn of(status: &MemberStatus, whole: &ClusterStatus) -> Self {
        let about = &status.member.about;
        let fault = whole.peers.iter().find(|peer| peer.node == status.node).and_then(|peer| peer.fault.clone());
        Self {
            node: status.node,
            name: about.name.clone(),
            role: about.role.into(),
            votes: whole.voters.contains(&status.node),
            stands_by: whole.learners.contains(&status.node),
            state: state(status.member.state).to_owned(),
            zone: about.zone.clone(),
            addresses: about.addresses.clone(),
            shards: count(status.shards),
            version_min: about.versions.min,
            version_max: about.versions.max,
            silence_ms: status.silence.map(|silence| u64::try_from(silence.as_millis()).unwrap_or(u64::MAX)),
            storage_ok: status.heartbeat.as_ref().map(|heartbeat| heartbeat.storage_ok),
            fault,
        }
    }
}

impl ClusterView {
    /// The cluster as seen by `member`.
    #[must_use]
    pub fn of(member: &Member) -> Self {
        let (status, version) = (member.cluster.status(), member.cluster.map().info.active_version);
        Self::from_status(member.membership.cluster_id.to_string(), &status, version)
    }

    /// Builds the view from `status`, for the cluster named `cluster` with the active format `version`.
    pub fn from_status(cluster: String, status: &ClusterStatus, version: u32) -> Self {
        let spoken = status.members.iter().map(|member| member.member.about.versions.max);
        Self {
            cluster,
            node: status.node,
            // A leader that has lost contact with the others still reports itself as leader.
            leader: status.leader.filter(|_| missing_voters(status).is_none()),
            voters: status.voting_members().collect(),
            waits_for: problem(status),
            coasting: status.coasting,
            superseded: status.superseded,
            map_version: status.map_version,
            shards: count(status.shards),
            moving: count(status.moving),
            version,
            version_possible: spoken.min().unwrap_or(FORMATS.max),
            members: status.members.iter().map(|member| MemberView::of(member, status)).collect(),
            vanished: None,
        }
    }
}

fn rule_refusal(rule: &Rule) -> Refusal {
    let message = rule.to_string();
    match rule {
        Rule::NoSuchNode(_) => Refusal::new(ErrorCode::NotFound, message),
        _ => Refusal::new(ErrorCode::Conflict, message),
    }
}

fn wish_view(wish: Result<(), OperationError>) -> ApiResult<Json<WishView>> {
    match wish {
        Ok(()) => Ok(Json(WishView { done: true })),
        Err(OperationError::StillGoing { .. }) => Ok(Json(WishView { done: false })),
        Err(OperationError::Refused(refusal)) => Err(rule_refusal(&refusal).into()),
        Err(error @ OperationError::NoSuchShard(_)) => {
            Err(Refusal::new(ErrorCode::NotFound, error.to_string()).into())
        }
        Err(error @ OperationError::Propose(_)) => {
            Err(Refusal::new(ErrorCode::Unavailable, error.to_string()).into())
        }
    }
}

/// The cluster and its members, as seen by the responding node.
#[route(
    get, path = "/v1/admin/cluster", tag = "admin",
    responses(
        (status = 200, description = "The cluster", body = ClusterView),
        (status = 409, description = "`conflict`: the node is not part of a cluster"),
    )
)]
async fn cluster(State(app): State<App>, _: Operator) -> ApiResult<Json<ClusterView>> {
    let member = member(&app)?;
    let read = tokio::time::timeout(STORE_TIMEOUT, roster::vanished(app.store(), member)).await;
    let view = |roster::Entry { node, name, address, absent_since: since, .. }| VanishedNode {
        node,
        name,
        address,
        since,
    };
    let vanished = read.ok().and_then(Result::ok).map(|entries| entries.into_iter().map(view).collect());
    Ok(Json(ClusterView { vanished, ..ClusterView::of(member) }))
}

/// Makes a node hand over everything it orders and take on nothing new.
#[route(
    post, path = "/v1/admin/cluster/nodes/{n}/drain", tag = "admin", params(("n" = NodeId, Path)),
    responses(
        (status = 200, description = "Begun, or done", body = WishView),
        (status = 404, description = "`not_found`: no such member"),
        (status = 409, description = "`conflict`"),
        (status = 503, description = "`unavailable`: no leader"),
    )
)]
async fn drain(State(app): State<App>, _: Operator, ApiPath(node): ApiPath<NodeId>) -> ApiResult<Json<WishView>> {
    wish_view(member_with_quorum(&app)?.cluster.drain(node, TIMEOUT).await)
}

/// Cancels a drain.
#[route(
    post, path = "/v1/admin/cluster/nodes/{n}/undrain", tag = "admin", params(("n" = NodeId, Path)),
    responses(
        (status = 200, description = "Done", body = WishView),
        (status = 404, description = "`not_found`: no such member"),
        (status = 409, description = "`conflict`"),
        (status = 503, description = "`unavailable`: no leader"),
    )
)]
async fn undrain(State(app): State<App>, _: Operator, ApiPath(node): ApiPath<NodeId>) -> ApiResult<Json<WishView>> {
    wish_view(member_with_quorum(&app)?.cluster.undrain(node).await)
}

/// Drains a node and permanently ends its membership.
#[route(
    post, path = "/v1/admin/cluster/nodes/{n}/remove", tag = "admin", params(("n" = NodeId, Path)),
    responses(
        (status = 200, description = "Begun, or done", body = WishView),
        (status = 404, description = "`not_found`: no such member"),
        (status = 409, description = "`conflict`"),
        (status = 503, description = "`unavailable`: no leader"),
    )
)]
async fn remove(State(app): State<App>, _: Operator, ApiPath(node): ApiPath<NodeId>) -> ApiResult<Json<WishView>> {
    let member = member_with_quorum(&app)?;
    let removal = wish_view(member.cluster.remove(node, TIMEOUT).await)?;
    roster::forget(app.store(), member, node).await;
    Ok(removal)
}

/// Stops reporting a node that has vanished.
#[route(
    post, path = "/v1/admin/cluster/nodes/{n}/dismiss", tag = "admin", params(("n" = NodeId, Path)),
    responses(
        (status = 200, description = "Done", body = WishView),
        (status = 404, description = "`not_found`: no such node has vanished"),
        (status = 409, description = "`conflict`: the node is not part of a cluster"),
    )
)]
async fn dismiss(State(app): State<App>, _: Operator, ApiPath(node): ApiPath<NodeId>) -> ApiResult<Json<WishView>> {
    let found = roster::dismiss(app.store(), member(&app)?, node).await?;
    if found { wish_view(Ok(())) } else { Err(Refusal::not_found("vanished node").into()) }
}

/// If a member in `state` cannot take shards, the reason and the remedy.
const fn takes_no_shards(state: MemberState) -> Option<&'static str> {
    match state {
        MemberState::Up => None,
        MemberState::Joining => Some("it is joining, so try again when `hubbub node list` shows it as up"),
        MemberState::Draining => Some("it is draining, and `hubbub node undrain` ends that"),
        MemberState::Down => Some("it is down, so start it"),
    }
}

/// Moves a shard to another node.
#[route(
    post, path = "/v1/admin/cluster/shards/{s}/move", tag = "admin", params(("s" = u32, Path)),
    request_body = MoveShard,
    responses(
        (status = 200, description = "Begun, or done", body = WishView),
        (status = 404, description = "`not_found`: no such shard or member"),
        (status = 409, description = "`conflict`"),
        (status = 503, description = "`unavailable`: no leader"),
    )
)]
async fn move_shard(
    State(app): State<App>,
    _: Operator,
    ApiPath(shard): ApiPath<u32>,
    ApiJson(body): ApiJson<MoveShard>,
) -> ApiResult<Json<WishView>> {
    let member = member_with_quorum(&app)?;
    let moved = member.cluster.move_shard(ShardId(shard), body.to, TIMEOUT).await;
    if matches!(moved, Err(OperationError::Refused(Rule::NotMoving)))
        && let Some(taker) = member.cluster.map().members.get(&body.to)
        && let Some(why) = takes_no_shards(taker.state)
    {
        let sentence = format!("node {} `{}` is given no shards: {why}", body.to, taker.about.name);
        return Err(Refusal::new(ErrorCode::Conflict, sentence).into());
    }
    wish_view(moved)
}

/// Lets every node use a newer format. This is irreversible: an older release cannot rejoin afterwards.
#[route(
    post, path = "/v1/admin/cluster/finalize", tag = "admin", request_body = Finalize,
    responses(
        (status = 200, description = "Done", body = WishView),
        (status = 409, description = "`conflict`: not every member speaks it"),
        (status = 503, description = "`unavailable`: no leader"),
    )
)]
async fn finalize(
    State(app): State<App>,
    _: Operator,
    ApiJson(body): ApiJson<Finalize>,
) -> ApiResult<Json<WishView>> {
    let proposed = member_with_quorum(&app)?.cluster.propose(Command::Finalize { version: body.version }).await;
    wish_view(match proposed {
        Ok(Answer::Refused(refusal)) => Err(OperationError::Refused(refusal)),
        Ok(_) => Ok(()),
        Err(failure) => Err(OperationError::Propose(failure)),
    })
}
