//! Identifies the caller of a request from the bearer token or the web client's cookie.
//!
//! # Invariants
//!
//! * A cookie alone cannot change anything: requests that may modify state must also carry `X-CSRF`.
//! * An operator is anyone connected to the node's own socket, or an account that owns the installation.

use axum::{
    extract::FromRequestParts,
    http::{HeaderMap, Method, header, request::Parts},
};
use hubbub_actors::caller::Caller;
use hubbub_app::state::App;
use hubbub_communities::Action;
use hubbub_identity::auth::VerifyError;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::CommunityId,
};
use hubbub_storage::{
    BatchLoadError,
    refusal::{store_refusal, store_unavailable},
};

use super::cookies::{ACCESS_COOKIE, CSRF_HEADER, cookie, from_our_page};
use crate::{
    error::ApiError,
    guard::{audited::note, record_limit},
};

/// The signed-in user and device of a request.
#[derive(Debug, Clone, Copy)]
pub struct SignedIn(pub Caller);

/// Someone who may run the installation.
#[derive(Debug, Clone, Copy)]
pub enum Operator {
    /// Over the node's own socket, which only the data directory's owner can open.
    Socket,
    /// An owner account.
    Owner(Caller),
}

/// Marks requests received on the node's own socket.
#[derive(Debug, Clone, Copy)]
pub struct OverSocket;

impl SignedIn {
    /// This user acting in a community, without a reason.
    #[must_use]
    pub const fn in_community(self, community: CommunityId) -> Action {
        Action { by: self.0.user, community, reason: None }
    }
}

/// The error for a token that cannot be verified.
#[must_use]
pub fn token_refusal(error: &VerifyError) -> Refusal {
    match error {
        VerifyError::Token(refused) => Refusal::new(ErrorCode::Unauthorized, refused.to_string()),
        VerifyError::Store(BatchLoadError::Store(error)) => store_refusal(error),
        VerifyError::Refused(refusal) if refusal.retryable => refusal.clone(),
        VerifyError::Refused(refusal) => Refusal::new(ErrorCode::Unauthorized, &refusal.message),
        VerifyError::Store(BatchLoadError::Aborted) => store_unavailable(),
    }
}

pub(crate) fn bearer(headers: &HeaderMap) -> Option<&str> {
    let value = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    let (scheme, token) = value.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}

/// The access token of a request.
fn token(parts: &Parts) -> Result<&str, Refusal> {
    let missing = || Refusal::new(ErrorCode::Unauthorized, "this needs an access token");
    if parts.headers.contains_key(header::AUTHORIZATION) {
        return bearer(&parts.headers).ok_or_else(missing);
    }
    let token = cookie(&parts.headers, ACCESS_COOKIE).ok_or_else(missing)?;
    let reads = matches!(parts.method, Method::GET | Method::HEAD);
    if reads || from_our_page(&parts.headers) {
        return Ok(token);
    }
    let message = format!("with a cookie this needs the header `{CSRF_HEADER}`");
    Err(Refusal::new(ErrorCode::Forbidden, message))
}

impl FromRequestParts<App> for SignedIn {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        let verified = app.oidc.verify(token(parts)?).await;
        let caller = verified.map_err(|error| token_refusal(&error))?.caller;
        note(parts, |notes| (notes.user, notes.is_signed_in) = (Some(caller.user), true));
        record_limit(parts, app.limits.user(caller.user, app.now()))?;
        Ok(Self(caller))
    }
}

impl FromRequestParts<App> for Operator {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        if parts.extensions.get::<OverSocket>().is_some() {
            return Ok(Self::Socket);
        }
        let SignedIn(caller) = SignedIn::from_request_parts(parts, app).await?;
        let user = app.store().user(caller.user).await?;
        if user.is_some_and(|user| user.owner) {
            return Ok(Self::Owner(caller));
        }
        Err(Refusal::forbidden("run this installation").into())
    }
}
