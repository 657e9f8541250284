//! Creating, listing, revoking, previewing and accepting invites.

use std::{fmt, str::FromStr};

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_identity::auth::codes::{generate_invite, read_invite};
use hubbub_protocol::{ids::CommunityId, rest, time::Timestamp};

use crate::{
    error::ApiResult,
    extract::{
        body::MaybeJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![create, list, revoke, preview, accept]
}

/// Creates an invite.
#[route(
    post, path = "/v1/communities/{c}/invites", tag = "invites", params(("c" = CommunityId, Path)),
    operation_id = "create_invite",
    request_body = rest::CreateInvite,
    responses((status = 201, description = "The invite", body = rest::Invite))
)]
async fn create(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    MaybeJson(request): MaybeJson<rest::CreateInvite>,
) -> ApiResult<(StatusCode, Json<rest::Invite>)> {
    let invite = app.communities.members().create_invite(caller, id, request, generate_invite()).await?;
    Ok((StatusCode::CREATED, Json(invite)))
}

/// The caller's invites to a community, or all of them if the caller manages invites.
#[route(
    get, path = "/v1/communities/{c}/invites", tag = "invites", params(("c" = CommunityId, Path), PageQuery),
    operation_id = "list_invites",
    responses((status = 200, description = "A page of invites, newest first", body = rest::Page<rest::Invite>))
)]
async fn list(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<rest::Invite>>> {
    let (limit, after) = (query.limit()?, query.after::<Cursor>()?);
    let after = after.as_ref().map(|place| (place.0, place.1.as_str()));
    let invites = app.communities.members().invites(caller, id, after, limit + 1).await?;
    Ok(Json(page(invites, limit, |invite| Cursor(invite.created_at, invite.code.clone()))))
}

/// An invite's position in the list: its creation time and code.
struct Cursor(Timestamp, String);

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.0.0, self.1)
    }
}

impl FromStr for Cursor {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (made_at, code) = text.split_once('.').ok_or(())?;
        Ok(Self(Timestamp(made_at.parse().map_err(|_| ())?), code.to_owned()))
    }
}

/// Revokes an invite.
#[route(
    delete, path = "/v1/communities/{c}/invites/{code}", tag = "invites",
    operation_id = "revoke_invite",
    params(("c" = CommunityId, Path), ("code" = String, Path)),
    responses((status = 204, description = "Revoked"))
)]
async fn revoke(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, code)): ApiPath<(CommunityId, String)>,
) -> ApiResult<StatusCode> {
    app.communities.members().revoke_invite(caller, id, &read_invite(&code)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Previews an invite.
#[route(
    get, path = "/v1/invites/{code}", tag = "invites", params(("code" = String, Path)),
    responses(
        (status = 200, description = "The community", body = rest::InvitePreview),
        (status = 404, description = "`not_found`: unknown, used up or over"),
    )
)]
async fn preview(State(app): State<App>, ApiPath(code): ApiPath<String>) -> ApiResult<Json<rest::InvitePreview>> {
    Ok(Json(app.communities.members().preview_invite(&read_invite(&code)).await?))
}

/// Accepts an invite.
#[route(
    post, path = "/v1/invites/{code}", tag = "invites", params(("code" = String, Path)),
    responses(
        (status = 200, description = "What was joined", body = rest::Joined),
        (status = 404, description = "`not_found`: unknown, used up or over"),
    )
)]
async fn accept(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(code): ApiPath<String>,
) -> ApiResult<Json<rest::Joined>> {
    Ok(Json(app.communities.members().accept_invite(caller, &read_invite(&code)).await?))
}
