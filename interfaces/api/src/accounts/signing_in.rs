//! Helpers shared by all sign-in methods.

use axum::{
    Json,
    http::{HeaderMap, StatusCode, header, request::Parts},
    response::{IntoResponse, Response},
};
use hubbub_actors::Caller;
use hubbub_app::state::App;
use hubbub_base::net::proxies::OverHttps;
use hubbub_identity::{auth::sessions::Device, mail::Language};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    rest,
};

use crate::{
    error::{ApiError, ApiResult},
    extract::{cookies, cookies::from_our_page, peer::Peer},
    guard::{audited::note, record_limit},
};

/// The device that sent a request, under its self-reported name.
pub(crate) fn device(headers: &HeaderMap, peer: Peer) -> Device<'_> {
    let agent = headers.get(header::USER_AGENT);
    Device { name: agent.and_then(|agent| agent.to_str().ok()).unwrap_or(""), address: peer.0 }
}

/// The response to a sign-in. Our own web client gets cookies, and no refresh token in the body.
pub(crate) fn signed_in(app: &App, parts: &Parts, status: StatusCode, mut signed: rest::SignedIn) -> Response {
    note(parts, |notes| notes.user = Some(signed.user.id));
    let config = app.auth.config();
    let mut response_headers = HeaderMap::new();
    if from_our_page(&parts.headers) {
        let refresh = std::mem::take(&mut signed.refresh_token);
        cookies::write(
            &mut response_headers,
            (&signed.access_token, signed.expires_in),
            (&refresh, config.refresh_ttl.as_secs()),
            config.cookies_secure || OverHttps::of(parts),
        );
    }
    (status, response_headers, Json(signed)).into_response()
}

/// Counts an unauthenticated request.
pub(crate) fn count(app: &App, parts: &Parts, peer: Peer, name: Option<&str>) -> Result<(), ApiError> {
    record_limit(parts, app.limits.anonymous(peer.0, name, app.now()))
}

/// Records the targeted account for the security log. The name itself is not logged: it may be a mistyped password.
pub(crate) async fn note_account(app: &App, parts: &Parts, name: &str) -> ApiResult<()> {
    let user = app.store().user_by_name(name).await?;
    note(parts, |notes| notes.user = user.map(|user| user.id));
    Ok(())
}

/// The language for a mail: the one asked for, or else the client's.
pub(crate) fn language(headers: &HeaderMap, requested: Option<&str>) -> Language {
    Language::of(requested.or_else(|| headers.get(header::ACCEPT_LANGUAGE)?.to_str().ok()).unwrap_or_default())
}

/// The node's public origin.
pub(crate) fn own_origin(app: &App, parts: &Parts) -> Result<String, Refusal> {
    let origin = app.origin(parts).and_then(|origin| origin.parse::<reqwest::Url>().ok());
    let unknown = || Refusal::new(ErrorCode::BadRequest, "this needs the header `Host`");
    origin.map(|url| url.origin().ascii_serialization()).ok_or_else(unknown)
}

/// Requires a recent sign-in, or the password.
pub(crate) async fn require_proof(
    app: &App,
    parts: &Parts,
    peer: Peer,
    caller: Caller,
    password: Option<&str>,
) -> ApiResult<()> {
    if let Some(password) = password {
        count(app, parts, peer, Some(&caller.user.to_string()))?;
        app.auth.confirm_password(caller, password).await?;
    }
    Ok(app.auth.require_recent(caller).await?)
}
