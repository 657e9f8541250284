//! The users whom the caller has blocked.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::rest::{self, Page};

use crate::{
    communities::user_of,
    error::ApiResult,
    extract::{
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![list_blocks, block, unblock]
}

/// The users whom the caller has blocked, by id.
#[route(
    get, path = "/v1/users/@me/blocks", tag = "users",
    params(PageQuery),
    responses((status = 200, description = "A page of users", body = Page<rest::User>))
)]
async fn list_blocks(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::User>>> {
    let limit = query.limit()?;
    Ok(Json(page(
        app.communities.conversations().blocks(caller, query.after()?, limit + 1).await?,
        limit,
        |user| user.id,
    )))
}

/// Blocks a user.
#[route(
    put, path = "/v1/users/@me/blocks/{user}", tag = "users",
    params(("user" = String, Path, description = "A user's id, or `@me`")),
    responses(
        (status = 204, description = "Blocked"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn block(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(user): ApiPath<String>,
) -> ApiResult<StatusCode> {
    app.communities.conversations().set_block(caller, user_of(&user, caller.user)?, true).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Unblocks a user.
#[route(
    delete, path = "/v1/users/@me/blocks/{user}", tag = "users",
    params(("user" = String, Path, description = "A user's id, or `@me`")),
    responses((status = 204, description = "Not blocked"))
)]
async fn unblock(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(user): ApiPath<String>,
) -> ApiResult<StatusCode> {
    app.communities.conversations().set_block(caller, user_of(&user, caller.user)?, false).await?;
    Ok(StatusCode::NO_CONTENT)
}
