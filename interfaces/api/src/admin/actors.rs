//! Lets an operator inspect individual actors on the responding node when troubleshooting.
//!
//! `state` is `here`, `silent` if the actor did not respond in time, or `not_here` if it is not in this node's
//! memory. Details are included only for `here`.

use axum::{Json, extract::State};
use hubbub_actors::{
    observed::Observed, relay::RelayStatus, room::RoomStatus, session::SessionStatus, user::UserStatus,
};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{DeviceId, RoomId, Seq, UserId},
    push::Status,
    shard::ShardId,
};
use serde::{Deserialize, Serialize};

use super::users::account;
use crate::{
    error::ApiResult,
    extract::{path::ApiPath, signed_in::Operator},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![supervisors, of_room, of_user]
}

/// The result of querying an actor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum Asked<T> {
    /// It is not in this node's memory.
    NotHere,
    /// It did not answer in time.
    Silent,
    /// It answered.
    Here(T),
}

impl<T> Asked<T> {
    fn of<S>(observed: Observed<S>, shown: impl FnOnce(S) -> T) -> Self {
        match observed {
            Observed::NotHere => Self::NotHere,
            Observed::Silent => Self::Silent,
            Observed::Here(status) => Self::Here(shown(status)),
        }
    }
}

/// A room that is in memory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoomActor {
    /// The newest seq on disk.
    pub head: Seq,
    /// Events being written to disk.
    pub in_flight: u64,
    /// Requests waiting for a read to finish.
    pub held: u64,
}

/// A room's relay.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RelayActor {
    /// The newest seq forwarded.
    pub head: Seq,
    /// Sessions that receive events.
    pub live: u64,
    /// Sessions that receive counts.
    pub unread: u64,
}

/// The actors of a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoomActors {
    /// The room itself.
    pub room: Asked<RoomActor>,
    /// Its relay.
    pub relay: Asked<RelayActor>,
}

/// A user who is present, or whose presence is being watched.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct UserActor {
    /// The status that the user last set.
    pub status: Status,
    /// Devices that are connected.
    pub devices: u64,
    /// Sessions that watch the user's presence.
    pub watchers: u64,
    /// Whether the last device has disconnected, but too recently for that to be announced.
    pub away: bool,
}

/// A session in memory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SessionActor {
    /// The signed-in device it belongs to.
    pub device: DeviceId,
    /// Whether its client is connected; otherwise the session is waiting for it.
    pub connected: bool,
    /// Rooms it follows.
    pub rooms: u64,
    /// People whose presence it watches.
    pub watched: u64,
    /// Connections it has had.
    pub connections: u64,
}

/// The actors of a user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct UserActors {
    /// The user itself.
    pub user: Asked<UserActor>,
    /// The user's sessions.
    pub sessions: Vec<Asked<SessionActor>>,
}

/// A room that failed within the last minute.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FailingRoom {
    /// Its shard.
    #[cfg_attr(feature = "openapi", schema(value_type = u32))]
    pub shard: ShardId,
    /// The room.
    pub room: RoomId,
    /// How often it failed.
    pub failures: u64,
}

/// The faults known to the supervisors.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Supervisors {
    /// Rooms that failed within the last minute.
    pub failing: Vec<FailingRoom>,
    /// Users and sessions that have failed since startup; null if their supervisor did not respond.
    pub people_failed: Option<u64>,
    /// Shards whose supervisor did not answer.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<u32>))]
    pub silent: Vec<ShardId>,
}

fn count(count: usize) -> u64 {
    u64::try_from(count).unwrap_or(u64::MAX)
}

fn room_view(RoomStatus { head, in_flight, held }: RoomStatus) -> RoomActor {
    RoomActor { head, in_flight: count(in_flight), held: count(held) }
}

fn relay_view(RelayStatus { head, live, unread }: RelayStatus) -> RelayActor {
    RelayActor { head, live: count(live), unread: count(unread) }
}

fn user_view(UserStatus { status, devices, watchers, away }: UserStatus) -> UserActor {
    UserActor { status, devices: count(devices), watchers: count(watchers), away }
}

fn session_view(session: SessionStatus) -> SessionActor {
    let SessionStatus { device, connected, rooms, watched, connections } = session;
    SessionActor { device, connected, rooms: count(rooms), watched: count(watched), connections }
}

/// The faults known to the supervisors on the responding node.
#[route(
    get, path = "/v1/admin/supervisors", tag = "admin",
    responses((status = 200, description = "Faults", body = Supervisors))
)]
async fn supervisors(State(app): State<App>, _: Operator) -> Json<Supervisors> {
    let observed = app.hub.observe_supervisors().await;
    let (mut failing, mut silent) = (Vec::new(), Vec::new());
    for (shard, observed) in observed.shards {
        match observed {
            Observed::Here(status) => {
                failing.extend(status.failing.into_iter().map(|(room, failures)| FailingRoom {
                    shard,
                    room,
                    failures: count(failures),
                }))
            }
            Observed::Silent | Observed::NotHere => silent.push(shard),
        }
    }
    let people_failed = match observed.people {
        Observed::Here(people) => Some(people.failed),
        Observed::Silent | Observed::NotHere => None,
    };
    Json(Supervisors { failing, people_failed, silent })
}

/// The state of the actors of a room or a community's log on the responding node.
#[route(
    get, path = "/v1/admin/rooms/{r}/actors", tag = "admin", params(("r" = RoomId, Path)),
    responses(
        (status = 200, description = "The room and its relay", body = RoomActors),
        (status = 404, description = "`not_found`: no id"),
    )
)]
async fn of_room(State(app): State<App>, _: Operator, ApiPath(room): ApiPath<RoomId>) -> Json<RoomActors> {
    let observed = app.hub.observe_room(room).await;
    Json(RoomActors { room: Asked::of(observed.room, room_view), relay: Asked::of(observed.relay, relay_view) })
}

/// The state of a user's actors on the responding node.
#[route(
    get, path = "/v1/admin/users/{id}/actors", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")),
    responses(
        (status = 200, description = "The user and the user's sessions", body = UserActors),
        (status = 404, description = "`not_found`: no id, and nobody's name"),
    )
)]
async fn of_user(
    State(app): State<App>,
    _: Operator,
    ApiPath(named): ApiPath<String>,
) -> ApiResult<Json<UserActors>> {
    // A lookup by id avoids the store, which may be the part that is failing.
    let user = match named.parse::<UserId>() {
        Ok(id) => id,
        Err(_) => account(&app, &named).await?.id,
    };
    let observed = app.hub.observe_user(user).await;
    Ok(Json(UserActors {
        user: Asked::of(observed.user, user_view),
        sessions: observed.sessions.into_iter().map(|session| Asked::of(session, session_view)).collect(),
    }))
}
