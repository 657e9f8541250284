//! Second factors: an authenticator app, passkeys and recovery codes.

use axum::{
    Json,
    extract::State,
    http::{StatusCode, request::Parts},
    response::Response,
};
use hubbub_app::state::App;
use hubbub_identity::auth::webauthn::rp_id;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    rest,
};

use super::signing_in::{count, device, own_origin, require_proof, signed_in};
use crate::{
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        path::ApiPath,
        peer::Peer,
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        sign_in_methods,
        confirm_password,
        enroll_totp,
        confirm_totp,
        disable_totp,
        renew_recovery_codes,
        new_passkey_challenge,
        add_passkey,
        remove_passkey,
        passkey_challenge,
        sign_in_with_passkey
    ]
}

/// Enforces a new factor. Returns recovery codes if it is the account's first.
async fn added(app: &App, user: UserId, recovery_codes: Vec<rest::Secret>) -> Json<rest::RecoveryCodes> {
    let enforcing = async {
        app.communities.roles().second_factor_changed(user).await?;
        app.oidc.end_token_sessions(user).await
    };
    // The factor is already enabled, so the recovery codes must be returned even if this fails.
    if let Err(refusal) = enforcing.await {
        tracing::warn!(user.id = %user, %refusal, "new second factor is not enforced until caches expire");
    }
    Json(rest::RecoveryCodes { recovery_codes })
}

/// How the caller can sign in.
#[route(
    get, path = "/v1/auth/methods", tag = "auth",
    responses((status = 200, description = "The methods", body = rest::SignInMethods))
)]
async fn sign_in_methods(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
) -> ApiResult<Json<rest::SignInMethods>> {
    let user = caller.user;
    Ok(Json(rest::SignInMethods {
        password: app.auth.has_password(user).await?,
        totp: app.auth.has_totp(user).await?,
        passkeys: app.auth.passkeys(user).await?,
        recovery_codes: app.auth.recovery_codes_left(user).await?.unwrap_or(0),
        identities: app.oidc.identities(user).await?,
        required_by: app
            .communities
            .roles()
            .requiring_roles(user)
            .await?
            .into_iter()
            .map(|(_, role)| role)
            .collect(),
    }))
}

/// Confirms the password, which allows changes to sign-in methods for ten minutes.
#[route(
    post, path = "/v1/auth/confirm", tag = "auth",
    request_body = rest::ConfirmPassword,
    responses((status = 204, description = "It is confirmed"))
)]
async fn confirm_password(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::ConfirmPassword>,
) -> ApiResult<StatusCode> {
    require_proof(&app, &parts, peer, caller, Some(body.password.as_deref().unwrap_or_default())).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Generates a key for an authenticator app. It takes effect once confirmed.
#[route(
    post, path = "/v1/auth/totp/enroll", tag = "auth",
    request_body = rest::ConfirmPassword,
    responses(
        (status = 200, description = "The key", body = rest::TotpEnrollment),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn enroll_totp(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    peer: Peer,
    parts: Parts,
    MaybeJson(body): MaybeJson<rest::ConfirmPassword>,
) -> ApiResult<Json<rest::TotpEnrollment>> {
    require_proof(&app, &parts, peer, caller, body.password.as_deref()).await?;
    let site = app.origin(&parts).map_or_else(|| "Hubbub".to_owned(), |origin| rp_id(&origin));
    Ok(Json(app.auth.enroll_totp(caller.user, &site).await?))
}

/// Enables the authenticator app, given a valid code. An account's first factor signs its other devices out.
#[route(
    post, path = "/v1/auth/totp/confirm", tag = "auth",
    request_body = rest::TotpCode,
    responses(
        (status = 200, description = "It is on", body = rest::RecoveryCodes),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn confirm_totp(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiJson(body): ApiJson<rest::TotpCode>,
) -> ApiResult<Json<rest::RecoveryCodes>> {
    app.auth.require_recent(caller).await?;
    let codes = app.auth.confirm_totp(caller, &body.code).await?;
    Ok(added(&app, caller.user, codes).await)
}

/// Disables the authenticator app.
#[route(
    post, path = "/v1/auth/totp/disable", tag = "auth",
    request_body = rest::DisableTotp,
    responses(
        (status = 204, description = "It is off"),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
    )
)]
async fn disable_totp(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    peer: Peer,
    parts: Parts,
    MaybeJson(body): MaybeJson<rest::DisableTotp>,
) -> ApiResult<StatusCode> {
    let wrong = |refusal: Refusal| {
        if refusal.code == ErrorCode::Unauthorized { Refusal::field("code", refusal.message) } else { refusal }
    };
    match &body.code {
        Some(code) => app.auth.check_second_factor(caller.user, Some(code)).await.map_err(wrong)?,
        None => require_proof(&app, &parts, peer, caller, body.password.as_deref()).await?,
    }
    app.auth.disable_totp(caller.user).await?;
    app.communities.roles().second_factor_changed(caller.user).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Replaces the recovery codes.
#[route(
    post, path = "/v1/auth/recovery-codes", tag = "auth",
    responses(
        (status = 200, description = "The new codes", body = rest::RecoveryCodes),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn renew_recovery_codes(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
) -> ApiResult<Json<rest::RecoveryCodes>> {
    app.auth.require_recent(caller).await?;
    Ok(Json(rest::RecoveryCodes { recovery_codes: app.auth.renew_recovery_codes(caller.user).await? }))
}

/// A challenge for adding a passkey.
#[route(
    post, path = "/v1/auth/passkeys/options", tag = "auth",
    responses(
        (status = 200, description = "The challenge", body = rest::PasskeyChallenge),
        (status = 400, description = "`bad_request`"),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
    )
)]
async fn new_passkey_challenge(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    parts: Parts,
) -> ApiResult<Json<rest::PasskeyChallenge>> {
    app.auth.require_recent(caller).await?;
    Ok(Json(app.auth.passkey_challenge(Some(caller.user), &own_origin(&app, &parts)?).await?))
}

/// Adds a passkey. An account's first factor signs its other devices out.
#[route(
    post, path = "/v1/auth/passkeys", tag = "auth",
    request_body = rest::NewPasskey,
    responses(
        (status = 200, description = "It is added", body = rest::RecoveryCodes),
        (status = 409, description = "`conflict`"),
    )
)]
async fn add_passkey(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    parts: Parts,
    ApiJson(body): ApiJson<rest::NewPasskey>,
) -> ApiResult<Json<rest::RecoveryCodes>> {
    let codes = app.auth.add_passkey(caller, body, &own_origin(&app, &parts)?).await?;
    Ok(added(&app, caller.user, codes).await)
}

/// Removes a passkey.
#[route(
    delete, path = "/v1/auth/passkeys/{id}", tag = "auth",
    params(("id" = String, Path)),
    responses(
        (status = 204, description = "It is removed"),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn remove_passkey(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<String>,
) -> ApiResult<StatusCode> {
    let user = caller.user;
    app.auth.require_recent(caller).await?;
    let is_last = matches!(&app.auth.passkeys(user).await?[..], [only] if only.id == id);
    if is_last && !app.auth.has_password(user).await? && app.oidc.identities(user).await?.is_empty() {
        return Err(
            Refusal::new(ErrorCode::Conflict, "this is your only way to sign in: set a password first").into()
        );
    }
    app.auth.remove_passkey(user, &id).await?;
    app.communities.roles().second_factor_changed(user).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// A challenge for signing in with a passkey.
#[route(
    post, path = "/v1/auth/passkeys/challenge", tag = "auth", security(()),
    responses(
        (status = 200, description = "The challenge", body = rest::PasskeyChallenge),
        (status = 400, description = "`bad_request`"),
    )
)]
async fn passkey_challenge(State(app): State<App>, parts: Parts) -> ApiResult<Json<rest::PasskeyChallenge>> {
    Ok(Json(app.auth.passkey_challenge(None, &own_origin(&app, &parts)?).await?))
}

/// Signs in with a passkey.
#[route(
    post, path = "/v1/auth/passkeys/sign-in", tag = "auth", security(()),
    request_body = rest::PasskeyAssertion,
    responses(
        (status = 200, description = "Signed in", body = rest::SignedIn),
        (status = 401, description = "`unauthorized`"),
    )
)]
async fn sign_in_with_passkey(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::PasskeyAssertion>,
) -> ApiResult<Response> {
    count(&app, &parts, peer, None)?;
    let user = app.auth.user_of_passkey(&body, &own_origin(&app, &parts)?).await?;
    let signed = app.auth.begin(&user, device(&parts.headers, peer)).await?;
    Ok(signed_in(&app, &parts, StatusCode::OK, signed))
}
