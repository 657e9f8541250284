//! Previews of the links in a message.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{RoomId, Seq},
    rest,
};

use crate::{
    error::ApiResult,
    extract::{path::ApiPath, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![link_previews]
}

/// Previews of a message's first three links; none unless its room has `link_previews` and its author may embed.
#[route(
    get, path = "/v1/rooms/{r}/messages/{seq}/previews", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = Seq, Path)),
    responses((status = 200, description = "The previews, on one page", body = rest::Page<rest::LinkPreview>))
)]
async fn link_previews(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, Seq)>,
) -> ApiResult<Json<rest::Page<rest::LinkPreview>>> {
    Ok(Json(rest::Page { items: app.link_previews.of_message(caller, room, seq).await?, next: None }))
}
