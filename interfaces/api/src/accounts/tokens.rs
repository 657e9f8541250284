//! Tokens for programs: the caller's own, and everyone's for operators.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_actors::briefs::user_brief;
use hubbub_app::state::App;
use hubbub_identity::auth::{
    sessions::Device,
    tokens::{DEFAULT_LIFE, life_until},
};
use hubbub_protocol::{
    error::Refusal,
    ids::{DeviceId, UserId},
    rest::{self, Page},
};
use hubbub_storage::metadata::{Session, User};
use serde::Deserialize;

use crate::{
    admin::users::account,
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        peer::Peer,
        query::{ApiQuery, PageQuery, page},
        signed_in::{Operator, SignedIn},
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![mine, make, revoke_mine, all, revoke]
}

fn token_of(session: Session, user: &User) -> rest::Token {
    rest::Token {
        id: session.id,
        name: session.device,
        user: user_brief(user),
        created_at: session.created_at,
        used_at: session.used_at,
        expires_at: session.expires_at,
    }
}

/// A page of tokens, with their owners.
async fn token_page(app: &App, user: Option<UserId>, query: &PageQuery) -> ApiResult<Json<Page<rest::Token>>> {
    let (limit, after) = (query.limit()?, query.after()?);
    let tokens = app.auth.tokens(user, after, limit + 1).await?;
    let users: Vec<UserId> = tokens.iter().map(|token| token.user).collect();
    let users = app.store().users(&users).await?;
    let named = tokens.into_iter().filter_map(|token| {
        let user = users.iter().find(|user| user.id == token.user)?;
        Some(token_of(token, user))
    });
    Ok(Json(page(named.collect(), limit, |token: &rest::Token| token.id)))
}

/// Lists the caller's tokens for programs, oldest first.
#[route(
    get, path = "/v1/auth/tokens", tag = "auth", params(PageQuery),
    operation_id = "list_tokens",
    responses((status = 200, description = "One's tokens, without what opens anything", body = Page<rest::Token>))
)]
async fn mine(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::Token>>> {
    token_page(&app, Some(caller.user), &query).await
}

/// Creates a token for a program. It has the caller's permissions until it expires or is revoked.
#[route(
    post, path = "/v1/auth/tokens", tag = "auth", request_body = rest::NewToken,
    responses(
        (status = 201, description = "The token, told once", body = rest::MadeToken),
        (status = 400, description = "`bad_request`: no name, or an end that has passed"),
        (status = 403, description = "`forbidden`: a token makes no other"),
        (status = 409, description = "`conflict`: there are very many"),
    )
)]
async fn make(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    peer: Peer,
    ApiJson(request): ApiJson<rest::NewToken>,
) -> ApiResult<(StatusCode, Json<rest::MadeToken>)> {
    let life = request.expires_at.map_or(Ok(DEFAULT_LIFE), |end| life_until(end, app.now()))?;
    let device = Device { name: "", address: peer.0 };
    let made = app.auth.make_own_token((caller.user, caller.device), request.name, life, device);
    let (session, signed) = made.await?;
    let token = rest::Token {
        id: session.id,
        name: session.device,
        user: signed.user,
        created_at: session.created_at,
        used_at: session.used_at,
        expires_at: session.expires_at,
    };
    Ok((StatusCode::CREATED, Json(rest::MadeToken { token, access_token: signed.access_token })))
}

/// Revokes one of the caller's tokens. Every node refuses it from the next request on.
#[route(
    delete, path = "/v1/auth/tokens/{id}", tag = "auth", params(("id" = DeviceId, Path)),
    responses(
        (status = 204, description = "Revoked"),
        (status = 404, description = "`not_found`: none, or revoked already"),
    )
)]
async fn revoke_mine(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<DeviceId>,
) -> ApiResult<StatusCode> {
    app.auth.revoke_token(id, Some(caller.user)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The query parameters for listing all tokens.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct TokensQuery {
    /// Only this account's tokens, by id or name.
    user: Option<String>,
    /// How many items, 1 to 100; 50 when absent.
    limit: Option<i64>,
    /// Where to continue: `next` from the previous page.
    cursor: Option<String>,
}

/// Lists the tokens for programs of all accounts or of one, oldest first.
#[route(
    get, path = "/v1/admin/tokens", tag = "admin", params(TokensQuery),
    responses(
        (status = 200, description = "Tokens, without what opens anything", body = Page<rest::Token>),
        (status = 404, description = "`not_found`: no such account"),
    )
)]
async fn all(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<TokensQuery>,
) -> ApiResult<Json<Page<rest::Token>>> {
    let user = match &query.user {
        Some(named) => Some(account(&app, named).await?.id),
        None => None,
    };
    token_page(&app, user, &PageQuery { limit: query.limit, cursor: query.cursor }).await
}

/// Revokes any account's token. Every node refuses it from the next request on.
#[route(
    post, path = "/v1/admin/tokens/{id}/revoke", tag = "admin", params(("id" = DeviceId, Path)),
    operation_id = "admin_revoke_token",
    responses(
        (status = 200, description = "The token as it was", body = rest::Token),
        (status = 404, description = "`not_found`: none, or revoked already"),
    )
)]
async fn revoke(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<DeviceId>,
) -> ApiResult<Json<rest::Token>> {
    let token = app.auth.revoke_token(id, None).await?;
    let user = app.store().user(token.user).await?;
    let user = user.ok_or_else(|| Refusal::not_found("user"))?;
    Ok(Json(token_of(token, &user)))
}
