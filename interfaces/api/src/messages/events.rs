//! Logs, event by event: for exporters, bots and clients that fill a gap.

use axum::{
    extract::State,
    http::header,
    response::{IntoResponse, Response},
};
use hubbub_actors::Caller;
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{RoomId, Seq},
    rest::limit_of,
};
use serde::{Deserialize, Serialize};

use crate::{
    error::ApiResult,
    extract::{path::ApiPath, query::ApiQuery, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![events]
}

/// The query of a log.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct EventQuery {
    /// The seq after which to begin; 0 when absent.
    pub after: Option<u64>,
    /// How many events, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
}

/// A page of a log.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EventPage {
    /// Events, in the same form as when they are pushed.
    items: Vec<serde_json::Value>,
    /// `after` for the next page; null on the last page.
    next: Option<String>,
}

/// The events of a room, in seq order.
#[route(
    get, path = "/v1/rooms/{r}/events", tag = "messages", params(("r" = RoomId, Path), EventQuery),
    responses(
        (status = 200, description = "Events as pushes, in seq order", body = EventPage),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn events(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<EventQuery>,
) -> ApiResult<Response> {
    read_events(&app, caller, room, &query).await
}

/// Returns a page of a log; the stored pushes are passed on unchanged.
pub(crate) async fn read_events(
    app: &App,
    caller: Caller,
    room: RoomId,
    query: &EventQuery,
) -> ApiResult<Response> {
    let limit = limit_of(query.limit)?;
    let after = Seq(query.after.unwrap_or(0));
    let (pushes, next) = app.hub.rooms().events(caller, room, after, limit).await?;
    let mut json = Vec::with_capacity(32 + pushes.iter().map(|push| push.len() + 1).sum::<usize>());
    json.extend_from_slice(b"{\"items\":[");
    for (at, push) in pushes.iter().enumerate() {
        if at > 0 {
            json.push(b',');
        }
        json.extend_from_slice(push);
    }
    json.extend_from_slice(b"],\"next\":");
    json.extend_from_slice(next.map_or_else(|| "null".to_owned(), |seq| format!("\"{seq}\"")).as_bytes());
    json.push(b'}');
    Ok(([(header::CONTENT_TYPE, "application/json")], json).into_response())
}
