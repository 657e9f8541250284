//! Roles, who holds them, and personal permissions.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, RoleId},
    rest::{self, Page},
    roles::Role,
};

use super::{ReasonQuery, user_of};
use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, paginate},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        list_roles,
        create_role,
        update_role,
        delete_role,
        add_member_role,
        remove_member_role,
        set_personal_permissions,
        explain_community,
        role_counts
    ]
}

/// The roles of a community by id, including the role of everyone.
#[route(
    get, path = "/v1/communities/{c}/roles", tag = "roles",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of roles", body = Page<Role>))
)]
async fn list_roles(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<Role>>> {
    Ok(Json(paginate(app.communities.roles().roles(caller, id).await?, &query, |role| role.id)?))
}

/// Creates a role.
#[route(
    post, path = "/v1/communities/{c}/roles", tag = "roles",
    params(("c" = CommunityId, Path), ReasonQuery),
    request_body = rest::CreateRole,
    responses(
        (status = 201, description = "The role", body = Role),
        (status = 409, description = "`conflict`"),
    )
)]
async fn create_role(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::CreateRole>,
) -> ApiResult<(StatusCode, Json<Role>)> {
    Ok((StatusCode::CREATED, Json(app.communities.roles().create_role(&query.action(caller, id)?, request).await?)))
}

/// Changes a role.
#[route(
    patch, path = "/v1/communities/{c}/roles/{role}", tag = "roles",
    params(("c" = CommunityId, Path), ("role" = RoleId, Path), ReasonQuery),
    request_body = rest::UpdateRole,
    responses(
        (status = 200, description = "The role", body = Role),
        (status = 409, description = "`conflict`"),
    )
)]
async fn update_role(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, role)): ApiPath<(CommunityId, RoleId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(change): ApiJson<rest::UpdateRole>,
) -> ApiResult<Json<Role>> {
    Ok(Json(app.communities.roles().update_role(&query.action(caller, id)?, role, change).await?))
}

/// Deletes a role.
#[route(
    delete, path = "/v1/communities/{c}/roles/{role}", tag = "roles",
    params(("c" = CommunityId, Path), ("role" = RoleId, Path), ReasonQuery),
    responses((status = 204, description = "Deleted"))
)]
async fn delete_role(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, role)): ApiPath<(CommunityId, RoleId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities.roles().delete_role(&query.action(caller, id)?, role).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Gives a role to a member. Any member may take a self-assignable one.
#[route(
    put, path = "/v1/communities/{c}/members/{user}/roles/{role}", tag = "roles",
    params(
        ("c" = CommunityId, Path),
        ("user" = String, Path, description = "A user's id, or `@me`"),
        ("role" = RoleId, Path),
        ReasonQuery,
    ),
    responses((status = 204, description = "The member has the role"))
)]
async fn add_member_role(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user, role)): ApiPath<(CommunityId, String, RoleId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities
        .roles()
        .set_member_role(&query.action(caller, id)?, user_of(&user, caller.user)?, role, true)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Takes a role from a member. Any member may drop a self-assignable one.
#[route(
    delete, path = "/v1/communities/{c}/members/{user}/roles/{role}", tag = "roles",
    params(
        ("c" = CommunityId, Path),
        ("user" = String, Path, description = "A user's id, or `@me`"),
        ("role" = RoleId, Path),
        ReasonQuery,
    ),
    responses((status = 204, description = "The member does not have the role"))
)]
async fn remove_member_role(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user, role)): ApiPath<(CommunityId, String, RoleId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities
        .roles()
        .set_member_role(&query.action(caller, id)?, user_of(&user, caller.user)?, role, false)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Replaces a member's personal permissions.
#[route(
    put, path = "/v1/communities/{c}/members/{user}/permissions", tag = "roles",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`"), ReasonQuery),
    request_body = rest::SetPersonalPermissions,
    responses((status = 204, description = "Stored"))
)]
async fn set_personal_permissions(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::SetPersonalPermissions>,
) -> ApiResult<StatusCode> {
    app.communities
        .roles()
        .set_personal_permissions(&query.action(caller, id)?, user_of(&user, caller.user)?, request.permissions)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// What a user may do in a community as a whole, and why.
#[route(
    get, path = "/v1/communities/{c}/permissions/{user}/explain", tag = "roles",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    responses((status = 200, description = "The permissions and where they come from", body = rest::Explained))
)]
async fn explain_community(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
) -> ApiResult<Json<rest::Explained>> {
    Ok(Json(app.communities.roles().explain_community(caller, id, user_of(&user, caller.user)?).await?))
}

/// How many members each role has, by role id.
#[route(
    get, path = "/v1/communities/{c}/role-counts", tag = "roles",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of counts", body = Page<rest::RoleCount>))
)]
async fn role_counts(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::RoleCount>>> {
    Ok(Json(paginate(app.communities.roles().role_counts(caller, id).await?, &query, |count| count.role)?))
}
