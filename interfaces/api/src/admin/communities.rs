//! Operator routes for communities and their owners.

use axum::{Json, extract::State};
use hubbub_actors::briefs::user_brief;
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    rest::{self, Page},
};
use hubbub_storage::metadata::Community;
use serde::{Deserialize, Serialize};

use super::users::account;
use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::Operator,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![list, hand_over, admin_explain]
}

/// A community and its owner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct OwnedCommunity {
    /// Its id.
    pub id: CommunityId,
    /// Its name.
    pub name: String,
    /// Who owns it.
    pub owner: rest::User,
}

/// The query of the list of communities.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct CommunitiesQuery {
    /// Only communities with exactly this name.
    name: Option<String>,
    /// How many items, 1 to 100; 50 when absent.
    limit: Option<i64>,
    /// Where to continue: `next` from the previous page.
    cursor: Option<String>,
}

async fn owned(app: &App, communities: Vec<Community>) -> ApiResult<Vec<OwnedCommunity>> {
    let owners: Vec<UserId> = communities.iter().map(|community| community.owner).collect();
    let owners = app.store().users(&owners).await?;
    let named = communities.into_iter().filter_map(|community| {
        let owner = owners.iter().find(|user| user.id == community.owner)?;
        Some(OwnedCommunity { id: community.id, name: community.name, owner: user_brief(owner) })
    });
    Ok(named.collect())
}

/// Lists every community with its owner, sorted by id.
#[route(
    get, path = "/v1/admin/communities", tag = "admin", params(CommunitiesQuery),
    operation_id = "admin_list_communities",
    responses((status = 200, description = "Communities", body = Page<OwnedCommunity>))
)]
async fn list(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<CommunitiesQuery>,
) -> ApiResult<Json<Page<OwnedCommunity>>> {
    let paging = PageQuery { limit: query.limit, cursor: query.cursor };
    let (limit, after) = (paging.limit()?, paging.after()?);
    let found = app.store().list_communities(query.name.as_deref(), after, limit + 1).await?;
    Ok(Json(page(owned(&app, found).await?, limit, |community: &OwnedCommunity| community.id)))
}

/// `PUT /v1/admin/communities/{c}/owner`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NextOwner {
    /// The new owner, by id or name. Added as a member if necessary.
    pub user: String,
}

/// Hands a community over to anyone who can sign in.
#[route(
    put, path = "/v1/admin/communities/{c}/owner", tag = "admin", params(("c" = CommunityId, Path)),
    operation_id = "admin_hand_over_community",
    request_body = NextOwner,
    responses(
        (status = 200, description = "The community", body = OwnedCommunity),
        (status = 409, description = "`conflict`: nobody signs in to that account"),
    )
)]
async fn hand_over(
    State(app): State<App>,
    operator: Operator,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(body): ApiJson<NextOwner>,
) -> ApiResult<Json<OwnedCommunity>> {
    let next = account(&app, &body.user).await?;
    let by = match operator {
        Operator::Owner(caller) => Some(caller.user),
        Operator::Socket => None,
    };
    let community = app.communities.hand_over_for(by, id, next.id).await?;
    Ok(Json(OwnedCommunity { id, name: community.name, owner: user_brief(&next) }))
}

/// What a user may do in a room, and why; the operator need not be a member.
#[route(
    get, path = "/v1/admin/rooms/{r}/permissions/{user}", tag = "admin",
    params(("r" = RoomId, Path), ("user" = String, Path, description = "A user's id or name")),
    responses((status = 200, description = "The permissions and where they come from", body = rest::Explained))
)]
async fn admin_explain(
    State(app): State<App>,
    _: Operator,
    ApiPath((room, user)): ApiPath<(RoomId, String)>,
) -> ApiResult<Json<rest::Explained>> {
    Ok(Json(app.communities.roles().explain_for_operator(room, account(&app, &user).await?.id).await?))
}
