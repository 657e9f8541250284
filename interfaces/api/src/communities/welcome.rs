//! A community's welcome page and its rules.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{ids::CommunityId, rest};

use super::ReasonQuery;
use crate::{
    error::ApiResult,
    extract::{body::ApiJson, path::ApiPath, query::ApiQuery, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![welcome, set_welcome, accept_rules]
}

/// The welcome page; empty if the community has none.
#[route(
    get, path = "/v1/communities/{c}/welcome", tag = "communities",
    params(("c" = CommunityId, Path)),
    responses((status = 200, description = "The page", body = rest::WelcomePage))
)]
async fn welcome(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
) -> ApiResult<Json<rest::WelcomePage>> {
    Ok(Json(app.communities.welcome(caller, id).await?))
}

/// Replaces the welcome page. Members who joined while there were no rules need not accept new ones.
#[route(
    put, path = "/v1/communities/{c}/welcome", tag = "communities",
    params(("c" = CommunityId, Path), ReasonQuery),
    request_body = rest::Welcome,
    responses(
        (status = 204, description = "It is stored"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn set_welcome(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::Welcome>,
) -> ApiResult<StatusCode> {
    app.communities.set_welcome(&query.action(caller, id)?, &request).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Accepts the rules.
#[route(
    post, path = "/v1/communities/{c}/welcome/accept", tag = "communities",
    params(("c" = CommunityId, Path)),
    responses((status = 204, description = "They are accepted"))
)]
async fn accept_rules(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
) -> ApiResult<StatusCode> {
    app.communities.accept_rules(caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}
