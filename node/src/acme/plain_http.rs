//! The plain HTTP listener: serves ACME challenges, and redirects everything else to HTTPS.

use std::sync::Arc;

use axum::{
    Router,
    http::{StatusCode, Uri, uri::PathAndQuery},
    response::{IntoResponse, Redirect, Response},
};
use hubbub_communities::secrets;

use super::{Acme, Challenge};

/// Its routes, for a node that people reach at `origin`.
pub fn router(origin: String, acme: Option<Arc<Acme>>) -> Router {
    Router::new().fallback(async move |uri: Uri| answer(&origin, acme.as_deref(), &uri).await)
}

async fn answer(origin: &str, acme: Option<&Acme>, uri: &Uri) -> Response {
    if let Some(token) = uri.path().strip_prefix("/.well-known/acme-challenge/") {
        let Some(credentials) = acme.and_then(|acme| acme.credentials.get()) else {
            return StatusCode::NOT_FOUND.into_response();
        };
        let found = credentials.get::<Challenge>(&secrets::hash(token)).await.ok().flatten();
        return found.map(|challenge| challenge.value.0).ok_or(StatusCode::NOT_FOUND).into_response();
    }
    if let Some(why) = acme.and_then(Acme::blocker) {
        return (StatusCode::SERVICE_UNAVAILABLE, why + "\n").into_response();
    }
    let path = uri.path_and_query().map(PathAndQuery::as_str).filter(|path| path.starts_with('/'));
    Redirect::permanent(&format!("{origin}{}", path.unwrap_or("/"))).into_response()
}
