//! Signing in and out.

use std::{cmp::Reverse, fmt, str::FromStr};

use axum::{
    Json,
    extract::State,
    http::{HeaderMap, StatusCode, request::Parts},
    response::{IntoResponse, Response},
};
use hubbub_actors::peers::MetadataChange;
use hubbub_app::state::App;
use hubbub_identity::auth::accounts::NewAccount;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::DeviceId,
    rest::{self, Page},
};
use hubbub_storage::metadata::User;

use super::signing_in::{count, device, language, note_account, signed_in};
use crate::{
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        cookies::{self, REFRESH_COOKIE, from_our_page},
        path::ApiPath,
        peer::Peer,
        query::{ApiQuery, PageQuery, paginate},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        refresh,
        has_cookie,
        register,
        login,
        logout,
        replace_password,
        sessions,
        end_others,
        end_session,
        set_up
    ]
}

/// A refused registration may be a retry after a lost response: the same name and password, soon after the account
/// was created. It counts as a sign-in, and reveals no more than a sign-in would.
async fn repeat_registration(
    app: &App,
    parts: &Parts,
    peer: Peer,
    (name, password): (&str, &str),
    refusal: Refusal,
) -> ApiResult<User> {
    let is_taken = refusal.code == ErrorCode::Conflict && refusal.field.as_deref() == Some("name");
    if !is_taken || count(app, parts, peer, Some(name)).is_err() {
        return Err(refusal.into());
    }
    Ok(app.auth.recently_registered(name, password).await.map_err(|_| refusal)?)
}

/// Creates an account and signs in. With registration by invite, it also joins the community of `invite`. A retry
/// within ten minutes with the same name and password signs in to the account already created.
#[route(
    post, path = "/v1/auth/register", tag = "auth", security(()), request_body = rest::Register,
    responses(
        (status = 201, description = "Signed in", body = rest::SignedIn),
        (status = 403, description = "`registration_closed`"),
        (status = 409, description = "`conflict`: the name is taken"),
    )
)]
async fn register(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::Register>,
) -> ApiResult<Response> {
    count(&app, &parts, peer, None)?;
    let (name, password) = (body.name.clone(), body.password.clone());
    let account = NewAccount {
        name: body.name,
        password: Some(body.password),
        display: body.display,
        email: body.email,
        owner: false,
    };
    let user = match app
        .auth
        .admit(
            app.communities.members(),
            account,
            (app.settings.registration, body.invite),
            peer.is_local(&parts.headers),
        )
        .await
    {
        Ok(user) => user,
        Err(refusal) => repeat_registration(&app, &parts, peer, (&name, &password), refusal).await?,
    };
    app.mail.offer_confirmation(user.id, language(&parts.headers, None)).await?;
    let signed = app.auth.begin(&user, device(&parts.headers, peer)).await?;
    Ok(signed_in(&app, &parts, StatusCode::CREATED, signed))
}

/// Signs in with name and password. If the account has a second factor, the refusal names the field `totp`.
#[route(
    post, path = "/v1/auth/login", tag = "auth", security(()), request_body = rest::Login,
    responses(
        (status = 200, description = "Signed in", body = rest::SignedIn),
        (status = 401, description = "`unauthorized`, whatever was wrong"),
        (status = 403, description = "`password_change_required`: the password is good once"),
    )
)]
async fn login(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::Login>,
) -> ApiResult<Response> {
    let name = body.name.to_ascii_lowercase();
    count(&app, &parts, peer, Some(&name))?;
    note_account(&app, &parts, &name).await?;
    let signed =
        app.auth.sign_in(&name, &body.password, body.totp.as_deref(), device(&parts.headers, peer)).await?;
    Ok(signed_in(&app, &parts, StatusCode::OK, signed))
}

/// Replaces a password, given the account's name and current password, then ends all sessions and signs in. This is
/// for users with a one-time password, which is valid for nothing else.
#[route(
    post, path = "/v1/auth/password", tag = "auth", security(()), request_body = rest::ReplacePassword,
    responses(
        (status = 200, description = "Signed in", body = rest::SignedIn),
        (status = 400, description = "`bad_request`: the new password will not do"),
        (status = 401, description = "`unauthorized`, whatever was wrong"),
    )
)]
async fn replace_password(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::ReplacePassword>,
) -> ApiResult<Response> {
    let name = body.name.to_ascii_lowercase();
    count(&app, &parts, peer, Some(&name))?;
    note_account(&app, &parts, &name).await?;
    let user = app.auth.replace_password(&name, &body.password, &body.new_password, body.totp.as_deref()).await?;
    let signed = app.auth.begin(&user, device(&parts.headers, peer)).await?;
    Ok(signed_in(&app, &parts, StatusCode::OK, signed))
}

/// Rotates the refresh token, taken from the body or the web client's cookie, and returns a new access token.
/// Retrying with the token just used within 30 s returns the same response; any other reuse signs the device out.
/// With the same random `Idempotency-Key` of 16 characters or more, it may be retried at any later time.
#[route(
    post, path = "/v1/auth/refresh", tag = "auth", security(()), request_body = rest::Refresh,
    responses(
        (status = 200, description = "Refreshed", body = rest::SignedIn),
        (status = 401, description = "`unauthorized`"),
        (status = 403, description = "`forbidden`: a cookie without `X-CSRF`"),
    )
)]
async fn refresh(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    MaybeJson(body): MaybeJson<Option<rest::Refresh>>,
) -> ApiResult<Response> {
    let presented = body.and_then(|body| body.refresh_token);
    let token = match &presented {
        Some(token) => token.as_str(),
        None => token_of_cookie(&parts.headers)?,
    };
    let key = parts.headers.get("idempotency-key").and_then(|key| key.to_str().ok()).filter(|key| key.len() >= 16);
    let signed = app.auth.refresh(token, peer.0, key).await?;
    Ok(signed_in(&app, &parts, StatusCode::OK, signed))
}

fn token_of_cookie(headers: &HeaderMap) -> Result<&str, Refusal> {
    let token = cookies::cookie(headers, REFRESH_COOKIE)
        .ok_or_else(|| Refusal::field("refresh_token", "this needs a refresh token"))?;
    if from_our_page(headers) {
        return Ok(token);
    }
    let message = "with a cookie this needs the header `x-csrf`";
    Err(Refusal::new(ErrorCode::Forbidden, message))
}

/// Whether the request carries the web client's refresh cookie, which scripts cannot see. The cookie is not
/// validated. A page whose storage was cleared calls this, because trying a refresh would produce an error for
/// every new visitor.
#[route(
    get, path = "/v1/auth/cookie", tag = "auth", security(()),
    responses((status = 200, description = "Whether the cookie is there", body = bool, content_type = "application/json"))
)]
async fn has_cookie(headers: HeaderMap) -> Json<bool> {
    Json(cookies::cookie(&headers, REFRESH_COOKIE).is_some_and(|token| !token.is_empty()))
}

/// Ends the caller's session.
#[route(
    post, path = "/v1/auth/logout", tag = "auth",
    responses((status = 204, description = "Signed out"))
)]
async fn logout(State(app): State<App>, SignedIn(caller): SignedIn, headers: HeaderMap) -> ApiResult<Response> {
    app.auth.end(caller.device).await?;
    let mut response_headers = HeaderMap::new();
    if from_our_page(&headers) {
        let secure = app.auth.config().cookies_secure;
        cookies::write(&mut response_headers, ("", 0), ("", 0), secure);
    }
    Ok((StatusCode::NO_CONTENT, response_headers).into_response())
}

/// A device's position in the list, newest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Cursor(Reverse<DeviceId>);

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.0.fmt(f)
    }
}

impl FromStr for Cursor {
    type Err = <DeviceId as FromStr>::Err;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        text.parse().map(|id| Self(Reverse(id)))
    }
}

/// The caller's signed-in devices and program tokens, newest first; at most 1,000. All are on one page unless a
/// `limit` is given.
#[route(
    get, path = "/v1/auth/sessions", tag = "auth", params(PageQuery),
    responses((status = 200, description = "One's sessions", body = Page<rest::Session>))
)]
async fn sessions(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::Session>>> {
    let mut sessions = app.auth.sessions(caller.user).await?;
    sessions.sort_by_key(|session| Reverse(session.id));
    let listed = sessions.into_iter().map(|session| rest::Session {
        current: session.id == caller.device,
        id: session.id,
        device: session.device,
        created_at: session.created_at,
        used_at: session.used_at,
        address: session.address,
        expires_at: session.expires_at,
        token: session.token,
    });
    if query == PageQuery::default() {
        return Ok(Json(Page { items: listed.collect(), next: None }));
    }
    Ok(Json(paginate(listed.collect(), &query, |session| Cursor(Reverse(session.id)))?))
}

/// Signs out all of the caller's other devices: every node refuses their tokens and closes their sockets. Program
/// tokens remain valid and must be revoked individually.
#[route(
    delete, path = "/v1/auth/sessions", tag = "auth",
    responses((status = 204, description = "Signed out everywhere else"))
)]
async fn end_others(State(app): State<App>, SignedIn(caller): SignedIn) -> ApiResult<StatusCode> {
    app.auth.end_all(caller.user, Some(caller.device), false).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Signs out one of the caller's devices: its tokens are refused and its sockets closed.
#[route(
    delete, path = "/v1/auth/sessions/{id}", tag = "auth", params(("id" = DeviceId, Path)),
    responses((status = 204, description = "Signed out"))
)]
async fn end_session(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<DeviceId>,
) -> ApiResult<StatusCode> {
    let session = app.store().session(id).await?;
    let own = session.filter(|session| session.user == caller.user && session.ended_at.is_none());
    own.ok_or_else(|| Refusal::not_found("session"))?;
    app.auth.end(id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Creates the owner account of a new installation, using the token from the set-up link.
#[route(
    post, path = "/v1/setup", tag = "auth", security(()), request_body = rest::Setup,
    responses(
        (status = 201, description = "Signed in", body = rest::SignedIn),
        (status = 401, description = "`unauthorized`: a wrong or used token"),
        (status = 409, description = "`conflict`: the name is taken"),
    )
)]
async fn set_up(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::Setup>,
) -> ApiResult<Response> {
    count(&app, &parts, peer, None)?;
    let (name, password) = (body.name.clone(), body.password.clone());
    let account = NewAccount {
        name: body.name,
        password: Some(body.password),
        display: body.display,
        email: None,
        owner: true,
    };
    let user = match app.auth.set_up(&body.token, account).await {
        Ok(user) => user,
        Err(refusal) => {
            let there = repeat_registration(&app, &parts, peer, (&name, &password), refusal.clone()).await?;
            // An account from an ordinary registration must not pass as the owner.
            Some(there).filter(|user| user.owner).ok_or(refusal)?
        }
    };
    app.hub.changed(vec![MetadataChange::User(user.id)]).await;
    let signed = app.auth.begin(&user, device(&parts.headers, peer)).await?;
    Ok(signed_in(&app, &parts, StatusCode::CREATED, signed))
}
