//! For operators: the security log, the signing keys, and accounts that have lost their second factors.

use axum::{Json, extract::State, http::request::Parts};
use hubbub_app::state::App;
use hubbub_protocol::{error::Refusal, rest};
use serde::Deserialize;

use super::users::{Account, account};
use crate::{
    error::ApiResult,
    extract::{
        body::MaybeJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::Operator,
    },
    guard::audited::note,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![security_log, newest_security_entry, verify_security_log, rotate_keys, reset_factors]
}

/// An entry that the log must contain.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct HeadQuery {
    /// The `head` of an earlier check.
    head: Option<String>,
}

/// The security log, oldest first. A cursor is the number of an entry.
#[route(
    get, path = "/v1/admin/security-log", tag = "admin",
    params(PageQuery),
    responses((status = 200, description = "A page of entries", body = rest::Page<rest::SecurityLogEntry>))
)]
async fn security_log(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<rest::SecurityLogEntry>>> {
    let (after, limit) = (query.after()?.unwrap_or(0), query.limit()?);
    Ok(Json(page(app.auth.log().entries(after, limit + 1).await?, limit, |entry| entry.seq)))
}

/// The number of the security log's newest entry; 0 if there is none.
#[route(
    get, path = "/v1/admin/security-log/newest", tag = "admin",
    responses((status = 200, description = "The number", body = u64, content_type = "application/json"))
)]
async fn newest_security_entry(State(app): State<App>, _: Operator) -> ApiResult<Json<u64>> {
    Ok(Json(app.store().last_security_entry().await?.map_or(0, |entry| entry.seq)))
}

/// Checks the security log's chain of hashes.
#[route(
    get, path = "/v1/admin/security-log/verify", tag = "admin",
    params(HeadQuery),
    responses((status = 200, description = "The result", body = rest::SecurityLogCheck))
)]
async fn verify_security_log(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<HeadQuery>,
) -> ApiResult<Json<rest::SecurityLogCheck>> {
    if query
        .head
        .as_ref()
        .is_some_and(|head| head.split_once(':').is_none_or(|(seq, _)| seq.parse::<u64>().is_err()))
    {
        return Err(Refusal::field("head", "`head` is written SEQ:HASH, as an earlier check has printed it").into());
    }
    Ok(Json(app.auth.log().verify(query.head).await?))
}

/// Replaces the keys that sign access tokens. Nobody is signed out.
#[route(
    post, path = "/v1/admin/keys/rotate", tag = "admin",
    request_body = rest::RotateKeys,
    responses(
        (status = 200, description = "The new key", body = rest::RotatedKeys),
        (status = 409, description = "`conflict`"),
    )
)]
async fn rotate_keys(
    State(app): State<App>,
    _: Operator,
    parts: Parts,
    MaybeJson(body): MaybeJson<rest::RotateKeys>,
) -> ApiResult<Json<rest::RotatedKeys>> {
    let revoke = body.revoke == Some(true);
    let kid = app.auth.rotate_keys(revoke).await?;
    if revoke {
        note(&parts, |notes| notes.action = Some("keys.revoked"));
        app.oidc.end_own_tokens(app.now()).await?;
    }
    Ok(Json(rest::RotatedKeys { kid }))
}

/// Removes an account's second factors, and signs its devices out.
#[route(
    post, path = "/v1/admin/users/{id}/reset-factors", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")),
    responses((status = 200, description = "The account", body = Account))
)]
async fn reset_factors(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<String>,
) -> ApiResult<Json<Account>> {
    let user = account(&app, &id).await?;
    app.auth.reset_factors(user.id).await?;
    app.communities.roles().second_factor_changed(user.id).await?;
    Ok(Json((&user).into()))
}
