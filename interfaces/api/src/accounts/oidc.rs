//! Signing in through other providers.
//!
//! A flow ends at the web client's `/signed-in`, with the session in cookies, or with a ticket or an error code in the
//! fragment.

use axum::{
    Json,
    extract::State,
    http::{HeaderMap, StatusCode, header, request::Parts},
    response::{IntoResponse, Redirect, Response},
};
use hubbub_app::state::App;
use hubbub_base::net::proxies::OverHttps;
use hubbub_identity::oidc::{
    Outcome, ProviderError, SvixHeaders,
    flow::{Callback, FLOW_LIFE, Purpose},
};
use hubbub_protocol::{error::Refusal, rest};
use serde::Deserialize;

use super::signing_in::{count, device, language, own_origin, signed_in};
use crate::{
    error::{ApiError, ApiResult},
    extract::{
        body::{ApiJson, RawBody},
        cookies,
        path::ApiPath,
        peer::Peer,
        query::ApiQuery,
        signed_in::SignedIn,
    },
    guard::audited::note,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        sign_in_options,
        start_sign_in,
        provider_callback,
        finish_sign_in,
        link_identity,
        unlink_identity,
        provider_logout,
        provider_event
    ]
}

/// The parameters of a sign-in.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct StartQuery {
    /// The web client path to open after signing in.
    next: Option<String>,
    /// An invite, for somebody who has no account yet.
    invite: Option<String>,
}

/// What the provider sends back.
#[derive(Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct CallbackQuery {
    /// The authorization code.
    code: Option<String>,
    /// The state.
    state: Option<String>,
    /// Why there is no code.
    error: Option<String>,
    /// A description of the error.
    error_description: Option<String>,
}

/// The form of a back-channel logout.
#[derive(Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
struct LogoutForm {
    logout_token: String,
}

/// Each flow has its own cookie, so that two tabs do not disturb each other.
fn cookie_name(state: &str) -> String {
    format!("hubbub_oidc_{}", state.chars().filter(char::is_ascii_alphanumeric).take(8).collect::<String>())
}

fn is_secure(app: &App, parts: &Parts) -> bool {
    app.auth.config().cookies_secure || OverHttps::of(parts)
}

async fn begin(app: &App, parts: &Parts, provider: &str, purpose: Purpose) -> Result<(HeaderMap, String), Refusal> {
    let (url, state, ticket) = app.oidc.begin(provider, &own_origin(app, parts)?, purpose).await?;
    let mut headers = HeaderMap::new();
    cookies::write_flow(&mut headers, &cookie_name(&state), (&ticket, FLOW_LIFE.as_secs()), is_secure(app, parts));
    Ok((headers, url))
}

/// A browser is sent to a page that explains the error; a program gets it as usual.
fn failed(parts: &Parts, error: ApiError) -> Response {
    let wants_page = parts
        .headers
        .get(header::ACCEPT)
        .and_then(|accept| accept.to_str().ok())
        .is_some_and(|accept| accept.contains("text/html"));
    if !wants_page {
        return error.into_response();
    }
    note(parts, |notes| notes.is_refused = true);
    let refusal = error.refusal();
    let needs_operator = refusal.field.as_deref() == Some("provider");
    let field = if needs_operator { "&field=provider" } else { "" };
    Redirect::to(&format!("/signed-in#error={}{field}", refusal.code)).into_response()
}

/// What the sign-in page offers.
#[route(
    get, path = "/v1/auth/options", tag = "auth", security(()),
    responses((status = 200, description = "The options", body = rest::SignInOptions))
)]
async fn sign_in_options(State(app): State<App>) -> Json<rest::SignInOptions> {
    Json(rest::SignInOptions { providers: app.oidc.offered(), mail: app.mail.is_on() })
}

/// Sends a browser to a provider to sign in.
#[route(
    get, path = "/v1/auth/oidc/{provider}/start", tag = "auth", security(()),
    params(("provider" = String, Path), StartQuery),
    responses(
        (status = 303, description = "To a page that explains an error"),
        (status = 302, description = "To the provider"),
    )
)]
async fn start_sign_in(
    State(app): State<App>,
    parts: Parts,
    ApiPath(provider): ApiPath<String>,
    ApiQuery(query): ApiQuery<StartQuery>,
) -> Response {
    let is_own = |next: &String| {
        next.len() < 1_000
            && next.starts_with('/')
            && !next[1..].starts_with(['/', '\\'])
            && !next.contains(char::is_control)
    };
    let invite = query
        .invite
        .filter(|code| (1..100).contains(&code.len()) && code.bytes().all(|byte| byte.is_ascii_graphic()));
    match begin(
        &app,
        &parts,
        &provider,
        Purpose { next: query.next.filter(is_own).unwrap_or_default(), invite, link: None },
    )
    .await
    {
        Ok((cookie, url)) => (StatusCode::FOUND, cookie, [(header::LOCATION, url)]).into_response(),
        Err(refusal) => failed(&parts, refusal.into()),
    }
}

/// The provider's redirect callback. The session is set in cookies, as for the web client.
#[route(
    get, path = "/v1/auth/oidc/{provider}/callback", tag = "auth", security(()),
    params(("provider" = String, Path), CallbackQuery),
    responses(
        (status = 303, description = "To `/signed-in`"),
        (status = 401, description = "`unauthorized`"),
        (status = 403, description = "`registration_closed`, `forbidden`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn provider_callback(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiPath(provider): ApiPath<String>,
    ApiQuery(query): ApiQuery<CallbackQuery>,
) -> Response {
    if let Err(limited) = count(&app, &parts, peer, None) {
        // Rate-limited requests are kept out of the security log.
        return limited.into_response();
    }
    let (state, mut headers) = (query.state.unwrap_or_default(), HeaderMap::new());
    let ticket = cookies::cookie(&parts.headers, &cookie_name(&state)).unwrap_or_default();
    let error = ProviderError::new(
        query.error.as_deref().unwrap_or("access_denied"),
        query.error_description.as_deref().unwrap_or_default(),
    );
    let code = query.code.as_deref().filter(|_| query.error.is_none()).ok_or(&error);
    let callback = Callback { state: &state, code, language: language(&parts.headers, None) };
    let ended = Box::pin(app.oidc.finish(&provider, ticket, callback, device(&parts.headers, peer))).await;
    let (user, outcome, next) = match ended {
        Ok(ended) => ended,
        Err(refusal) => return failed(&parts, refusal.into()),
    };
    let (action, fragment) = match outcome {
        Outcome::SignedIn(signed) => {
            let refresh = (&*signed.refresh_token, app.auth.config().refresh_ttl.as_secs());
            cookies::write(
                &mut headers,
                (&signed.access_token, signed.expires_in),
                refresh,
                is_secure(&app, &parts),
            );
            (None, String::new())
        }
        Outcome::NeedsCode(ticket) => (Some("sign_in.provider_awaits_code"), format!("ticket={}", ticket.0)),
        Outcome::Linked => (Some("identity.linked"), String::new()),
    };
    note(&parts, |notes| (notes.user, notes.action) = (Some(user), action));
    cookies::write_flow(&mut headers, &cookie_name(&state), ("", 0), is_secure(&app, &parts));
    let next: String = form_urlencoded::byte_serialize(next.as_bytes()).collect();
    // Always set a fragment, or the browser would keep the provider's.
    (headers, Redirect::to(&format!("/signed-in?next={next}#{fragment}"))).into_response()
}

/// Finishes a sign-in through a provider with the account's second factor.
#[route(
    post, path = "/v1/auth/second-factor", tag = "auth", security(()),
    request_body = rest::FinishSignIn,
    responses(
        (status = 200, description = "Signed in", body = rest::SignedIn),
        (status = 401, description = "`unauthorized`"),
    )
)]
async fn finish_sign_in(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::FinishSignIn>,
) -> ApiResult<Response> {
    count(&app, &parts, peer, None)?;
    let signed = app.oidc.finish_with_code(&body.ticket, &body.totp, device(&parts.headers, peer)).await?;
    Ok(signed_in(&app, &parts, StatusCode::OK, signed))
}

/// Begins a flow that links an account at a provider to the caller's. The browser must keep the response's cookie.
#[route(
    post, path = "/v1/auth/oidc/{provider}/link", tag = "auth",
    params(("provider" = String, Path)),
    responses(
        (status = 200, description = "Where to go", body = rest::ProviderLink),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
    )
)]
async fn link_identity(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    parts: Parts,
    ApiPath(provider): ApiPath<String>,
) -> ApiResult<(HeaderMap, Json<rest::ProviderLink>)> {
    app.auth.require_recent(caller).await?;
    let purpose =
        Purpose { next: "/settings/security".to_owned(), invite: None, link: Some((caller.user, caller.device)) };
    let (cookie, url) = begin(&app, &parts, &provider, purpose).await?;
    Ok((cookie, Json(rest::ProviderLink { url: rest::Secret(url) })))
}

/// Unlinks an account at a provider, and ends the sessions that began there.
#[route(
    delete, path = "/v1/auth/identities/{id}", tag = "auth",
    params(("id" = String, Path)),
    responses(
        (status = 204, description = "It is unlinked"),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn unlink_identity(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<String>,
) -> ApiResult<StatusCode> {
    app.auth.require_recent(caller).await?;
    app.oidc.unlink(caller.user, &id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// A provider's back-channel logout: ends the sessions created from the provider's session.
#[route(
    post, path = "/v1/auth/oidc/{provider}/logout", tag = "auth", security(()),
    params(("provider" = String, Path)),
    request_body(content = LogoutForm, content_type = "application/x-www-form-urlencoded"),
    responses((status = 200, description = "They have ended"))
)]
async fn provider_logout(
    State(app): State<App>,
    ApiPath(provider): ApiPath<String>,
    RawBody(body): RawBody,
) -> ApiResult<StatusCode> {
    let form: LogoutForm = serde_urlencoded::from_bytes(&body)
        .map_err(|_| Refusal::field("logout_token", "`logout_token` is missing"))?;
    Box::pin(app.oidc.logout(&provider, &form.logout_token)).await?;
    Ok(StatusCode::OK)
}

/// Ends sessions on Clerk's webhooks about sessions and deleted users.
#[route(
    post, path = "/v1/auth/oidc/{provider}/events", tag = "auth", security(()),
    params(("provider" = String, Path)),
    request_body = Object,
    responses(
        (status = 204, description = "It is carried out, or of no concern"),
        (status = 401, description = "`unauthorized`"),
    )
)]
async fn provider_event(
    State(app): State<App>,
    headers: HeaderMap,
    ApiPath(provider): ApiPath<String>,
    RawBody(body): RawBody,
) -> ApiResult<StatusCode> {
    let header = |name| headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let signed = SvixHeaders {
        id: header("svix-id"),
        timestamp: header("svix-timestamp"),
        signatures: header("svix-signature"),
    };
    Box::pin(app.oidc.clerk_event(&provider, signed, &body)).await?;
    Ok(StatusCode::NO_CONTENT)
}
