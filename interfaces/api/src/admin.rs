//! The installation, as an operator sees it: nodes, shards, where a room is, settings.

pub mod actors;
pub mod archive;
pub mod cluster;
pub mod communities;
pub mod doctor;
mod drills;
pub mod files;
pub mod hot;
pub mod jobs;
pub mod logs;
mod named;
pub mod nodes;
pub mod people;
pub mod search;
pub mod security;
pub mod storage;
pub mod users;

use axum::{Json, extract::State};
use hubbub_app::{
    node_status::NodeStatus,
    state::{App, Settings},
};
use hubbub_protocol::{
    error::Refusal,
    ids::{Epoch, NodeId, RoomId, ShardSeq},
    rest::Page,
    shard::ShardId,
};
use serde::{Deserialize, Serialize};

pub use self::named::NamedRoom;
use crate::{
    error::ApiResult,
    extract::{
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::Operator,
    },
    routing::{Routes, route, routes},
};

pub(crate) fn routes() -> Routes {
    routes![nodes, shards, place, named::rooms, settings]
        .merge(actors::routes())
        .merge(archive::routes())
        .merge(cluster::routes())
        .merge(communities::routes())
        .merge(doctor::routes())
        .merge(drills::routes())
        .merge(files::routes())
        .merge(hot::routes())
        .merge(jobs::routes())
        .merge(logs::routes())
        .merge(nodes::routes())
        .merge(people::routes())
        .merge(search::routes())
        .merge(security::routes())
        .merge(storage::routes())
        .merge(users::routes())
}

/// A node of the installation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Node {
    /// Its number.
    pub node: NodeId,
    /// Whether it is the responding node.
    pub this: bool,
    /// The status it reports.
    #[serde(flatten)]
    pub standing: NodeStatus,
}

/// The nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Nodes {
    /// The nodes that responded, sorted by number.
    pub items: Vec<Node>,
    /// Always null: all nodes are returned on one page.
    pub next: Option<String>,
    /// Nodes that did not respond within 1.5 s. Members that are down are not queried.
    pub silent: Vec<NodeId>,
}

/// A shard and the node that orders it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Shard {
    /// Its number.
    #[cfg_attr(feature = "openapi", schema(value_type = u32))]
    pub shard: ShardId,
    /// The node that orders it.
    pub owner: NodeId,
    /// The epoch in its fence; 0 when nothing was ever written to it.
    pub epoch: Epoch,
    /// Its newest event.
    pub head: ShardSeq,
}

/// Where a room is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Place {
    /// The room.
    pub room: RoomId,
    /// Its shard.
    #[cfg_attr(feature = "openapi", schema(value_type = u32))]
    pub shard: ShardId,
    /// The node that orders it.
    pub owner: NodeId,
}

/// Lists the nodes with the status that each reports. A node with its own store is the only node.
#[route(
    get, path = "/v1/admin/nodes", tag = "admin",
    responses((status = 200, description = "The nodes", body = Nodes))
)]
async fn nodes(State(app): State<App>, _: Operator) -> Json<Nodes> {
    let this = app.placement.this_node();
    let mut nodes = Nodes { items: Vec::new(), next: None, silent: Vec::new() };
    for (node, answer) in app.hub.node_statuses().await {
        let here = node == this;
        let standing = match answer.as_deref().and_then(NodeStatus::read) {
            // This node is not listening: its components were started for a single command.
            None if here => Some(NodeStatus::of(&app, 0)),
            answer => answer,
        };
        match standing {
            Some(standing) => nodes.items.push(Node { node, this: here, standing }),
            None => nodes.silent.push(node),
        }
    }
    Json(nodes)
}

/// The shards by number.
#[route(
    get, path = "/v1/admin/shards", tag = "admin", params(PageQuery),
    responses((status = 200, description = "Shards", body = Page<Shard>))
)]
async fn shards(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<Shard>>> {
    let limit = query.limit()?;
    let first = query.after::<u32>()?.map_or(0, |after| after.saturating_add(1));
    let numbers = first..app.placement.shard_bits().count();
    let ids: Vec<ShardId> = numbers.take(limit + 1).map(ShardId).collect();
    let fences = app.store().fences(&ids).await?;
    let shards = ids.iter().zip(fences).map(|(&shard, (epoch, head))| Shard {
        shard,
        owner: app.placement.ownership(shard).owner,
        epoch,
        head,
    });
    Ok(Json(page(shards.collect(), limit, |shard| shard.shard)))
}

/// Locates a room or a community's log.
#[route(
    get, path = "/v1/admin/rooms/{r}/where", tag = "admin", params(("r" = RoomId, Path)),
    responses((status = 200, description = "Its place", body = Place))
)]
async fn place(State(app): State<App>, _: Operator, ApiPath(room): ApiPath<RoomId>) -> ApiResult<Json<Place>> {
    let exists =
        app.store().room(room).await?.is_some() || app.store().community(room.as_community()).await?.is_some();
    if !exists {
        return Err(Refusal::not_found("room").into());
    }
    let shard = app.placement.shard_bits().shard_of(room);
    Ok(Json(Place { room, shard, owner: app.placement.ownership(shard).owner }))
}

/// The settings of the responding node.
#[route(
    get, path = "/v1/admin/settings", tag = "admin",
    responses((status = 200, description = "Settings", body = Settings))
)]
async fn settings(State(app): State<App>, _: Operator) -> Json<Settings> {
    Json(app.settings.clone())
}
