//! Public documents: the API description, and the keys that verify our tokens.

use std::sync::Arc;

use axum::{
    Extension, Json,
    body::Bytes,
    extract::State,
    http::header,
    response::{IntoResponse, Response},
};
use hubbub_app::state::App;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::error::{ApiError, ApiResult};

/// The API description, serialised once.
#[derive(Debug, Clone)]
pub struct Description(pub(crate) Arc<[u8]>);

impl Description {
    /// Serialises `api`.
    #[must_use]
    pub fn of(api: &utoipa::openapi::OpenApi) -> Self {
        Self(serde_json::to_vec(api).unwrap_or_default().into())
    }
}

pub(super) fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(openapi)).routes(routes!(jwks))
}

/// This API description.
#[utoipa::path(
    get, path = "/v1/openapi.json", tag = "published", security(()),
    responses((status = 200, description = "OpenAPI 3.1", body = Object))
)]
async fn openapi(Extension(Description(json)): Extension<Description>) -> Response {
    let kind = [(header::CONTENT_TYPE, "application/json")];
    (kind, Bytes::from_owner(json)).into_response()
}

/// The public keys for access tokens (RFC 7517): last month's, this month's and next month's, plus those for
/// long-lived tokens.
#[utoipa::path(
    get, path = "/v1/.well-known/jwks.json", tag = "published", security(()),
    responses((status = 200, description = "A JWK set", body = Object))
)]
async fn jwks(State(app): State<App>) -> ApiResult<Response> {
    let keys = app.auth.jwks().await.map_err(ApiError::from)?;
    let cache = [(header::CACHE_CONTROL, "public, max-age=3600")];
    Ok((cache, Json(keys)).into_response())
}
