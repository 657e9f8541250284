//! The people who can see a room: windows of their list, and suggestions for a mention.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_protocol::{ids::RoomId, limits::NAME_CHARS_MAX, rest, text::optional_line};
use serde::Deserialize;

use crate::{
    error::ApiResult,
    extract::{path::ApiPath, query::ApiQuery, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![member_window, suggest_mentions]
}

/// A window of a list.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct WindowQuery {
    /// The position of its first member, from 0.
    pub from: Option<u64>,
    /// How many members, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
}

/// What has been typed after `@`.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct PrefixQuery {
    /// The beginning of any word of a name, ignoring case and accents.
    pub q: Option<String>,
}

/// A window of the members who can see a room, grouped by role, with the size of every group.
#[route(
    get, path = "/v1/rooms/{r}/member-list", tag = "rooms",
    params(("r" = RoomId, Path), WindowQuery),
    responses(
        (status = 200, description = "The window", body = rest::MemberWindow),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn member_window(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<WindowQuery>,
) -> ApiResult<Json<rest::MemberWindow>> {
    let from = query.from.unwrap_or_default();
    let range = from..from.saturating_add(rest::limit_of(query.limit)? as u64);
    Ok(Json(app.communities.members().member_window(caller, room, range).await?))
}

/// Up to 10 people and 10 roles whose name begins with `q`, and whom the caller can mention in a room.
#[route(
    get, path = "/v1/rooms/{r}/mention-suggestions", tag = "rooms",
    params(("r" = RoomId, Path), PrefixQuery),
    responses(
        (status = 200, description = "The suggestions", body = rest::MentionSuggestions),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn suggest_mentions(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<PrefixQuery>,
) -> ApiResult<Json<rest::MentionSuggestions>> {
    let prefix = optional_line("q", query.q.unwrap_or_default(), NAME_CHARS_MAX)?;
    Ok(Json(app.communities.members().suggest_mentions(caller, room, &prefix).await?))
}
