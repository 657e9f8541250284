//! Finding the members of a community, and their nicknames.

use std::{fmt, str::FromStr};

use axum::{Json, extract::State};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_app::state::App;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoleId, UserId},
    rest::{self, MemberSort},
    time::Timestamp,
};
use hubbub_storage::members::{MemberCursor, MemberFilter};
use serde::Deserialize;

use super::params::{ReasonQuery, user_of};
use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, user_ids},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![members, member, update_member]
}

/// The query of a list of members.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct MemberQuery {
    /// The beginnings of words of the name, display name or nickname, ignoring case and accents.
    pub q: Option<String>,
    /// How many items, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
    /// Where to continue: `next` from the previous page.
    pub cursor: Option<String>,
}

impl MemberQuery {
    pub(crate) fn after(&self) -> Result<Option<UserId>, Refusal> {
        PageQuery { limit: self.limit, cursor: self.cursor.clone() }.after()
    }
}

/// The order and the filters of a community's members.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct FilterQuery {
    /// The order; by user id when absent.
    #[cfg_attr(feature = "openapi", param(inline))]
    sort: Option<MemberSort>,
    /// Only these users, comma-separated; at most 100. Without `limit` they come on one page.
    ids: Option<String>,
    /// Only those with this role.
    role: Option<RoleId>,
    /// Only those who joined after this time.
    joined_after: Option<Timestamp>,
    /// If true, only those in a timeout.
    timed_out: Option<bool>,
    /// Only imported people, or only the others.
    imported: Option<bool>,
}

/// The cursor of a sorted list.
struct SortCursor(MemberCursor);

impl fmt::Display for SortCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.0.user, self.0.joined_at.0, URL_SAFE_NO_PAD.encode(&self.0.name))
    }
}

impl FromStr for SortCursor {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let [user, ms, name] = text.split('.').collect::<Vec<_>>()[..] else { return Err(()) };
        let name = URL_SAFE_NO_PAD.decode(name).map_err(drop)?;
        let (user, joined_at) = (user.parse().map_err(drop)?, Timestamp(ms.parse().map_err(drop)?));
        Ok(Self(MemberCursor { user, joined_at, name: String::from_utf8(name).map_err(drop)? }))
    }
}

/// Members of a community.
#[route(
    get, path = "/v1/communities/{c}/members", tag = "communities",
    operation_id = "list_community_members",
    params(("c" = CommunityId, Path), MemberQuery, FilterQuery),
    responses((status = 200, description = "A page of members", body = rest::Page<rest::Member>))
)]
async fn members(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(MemberQuery { q, limit, cursor }): ApiQuery<MemberQuery>,
    ApiQuery(FilterQuery { sort, ids, role, joined_after, timed_out, imported }): ApiQuery<FilterQuery>,
) -> ApiResult<Json<rest::Page<rest::Member>>> {
    let (paging, users) = (PageQuery { limit, cursor }, ids.as_deref().map(user_ids).transpose()?);
    let limit = match &users {
        Some(users) if limit.is_none() => users.len(),
        _ => paging.limit()?,
    };
    let after = match sort {
        Some(_) => paging.after()?.map(|SortCursor(after)| after),
        None => paging.after()?.map(MemberCursor::at),
    };
    let timed_out_at = (timed_out == Some(true)).then(|| app.now());
    let filter = MemberFilter { sort, users, role, joined_after, timed_out_at, imported };
    let (items, next) =
        app.communities.members().find_members(caller, id, q.as_deref(), filter, after.as_ref(), limit).await?;
    let next = next.map(|next| if sort.is_some() { SortCursor(next).to_string() } else { next.user.to_string() });
    Ok(Json(rest::Page { items, next }))
}

/// One member.
#[route(
    get, path = "/v1/communities/{c}/members/{user}", tag = "communities",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    responses((status = 200, description = "The member", body = rest::Member))
)]
async fn member(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
) -> ApiResult<Json<rest::Member>> {
    let user = user_of(&user, caller.user)?;
    Ok(Json(app.communities.members().member(caller, id, user).await?))
}

/// Sets or removes a member's nickname.
#[route(
    patch, path = "/v1/communities/{c}/members/{user}", tag = "communities",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`"), ReasonQuery),
    request_body = rest::UpdateMember,
    responses(
        (status = 200, description = "The member", body = rest::Member),
        (status = 409, description = "`conflict`"),
        (status = 422, description = "`blocked_by_automod`"),
    )
)]
async fn update_member(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::UpdateMember>,
) -> ApiResult<Json<rest::Member>> {
    let user = user_of(&user, caller.user)?;
    if let Some(nickname) = request.nickname {
        app.communities
            .members()
            .set_nickname(&query.action(caller, id)?, user, &nickname.unwrap_or_default())
            .await?;
    }
    Ok(Json(app.communities.members().member(caller, id, user).await?))
}
