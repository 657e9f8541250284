//! Mail: confirming an address, digests, new passwords, invites and claims.

use axum::{
    Json,
    extract::State,
    http::{HeaderMap, StatusCode, request::Parts},
    response::{Redirect, Response},
};
use hubbub_app::state::App;
use hubbub_identity::{
    auth::name::check_email,
    mail::{Language, LinkRequest, Mailer},
};
use hubbub_protocol::{ids::CommunityId, rest};

use super::signing_in::{count, device, language, signed_in};
use crate::{
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        path::ApiPath,
        peer::Peer,
        signed_in::SignedIn,
    },
    guard::audited::note,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        mail_settings,
        change_mail_settings,
        send_confirmation,
        confirm_address,
        stop_digests,
        open_stop_page,
        send_reset_link,
        reset_by_mail,
        mail_invite,
        send_claim_mail,
        open_claim_mail
    ]
}

/// Whether the caller's address is confirmed, and gets digests.
#[route(
    get, path = "/v1/users/@me/mail", tag = "mail",
    responses((status = 200, description = "The settings", body = rest::MailSettings))
)]
async fn mail_settings(State(app): State<App>, SignedIn(caller): SignedIn) -> ApiResult<Json<rest::MailSettings>> {
    Ok(Json(app.mail.settings(caller.user).await?))
}

/// Turns digests on or off, or sets the language of mails.
#[route(
    patch, path = "/v1/users/@me/mail", tag = "mail",
    request_body = rest::UpdateMailSettings,
    responses(
        (status = 200, description = "The settings", body = rest::MailSettings),
        (status = 409, description = "`conflict`"),
    )
)]
async fn change_mail_settings(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiJson(body): ApiJson<rest::UpdateMailSettings>,
) -> ApiResult<Json<rest::MailSettings>> {
    app.mail.change(caller.user, body.digests, body.language.as_deref().map(Language::of)).await?;
    Ok(Json(app.mail.settings(caller.user).await?))
}

/// Mails a link that confirms the caller's address.
#[route(
    post, path = "/v1/users/@me/mail/confirmation", tag = "mail",
    request_body = rest::MailLanguage,
    responses(
        (status = 202, description = "It will be sent"),
        (status = 403, description = "`confirmation_required`, `forbidden`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn send_confirmation(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    headers: HeaderMap,
    MaybeJson(body): MaybeJson<rest::MailLanguage>,
) -> ApiResult<StatusCode> {
    app.auth.require_recent(caller).await?;
    app.mail.send_confirmation(caller.user, language(&headers, body.language.as_deref())).await?;
    Ok(StatusCode::ACCEPTED)
}

/// Confirms the address that a link was sent to.
#[route(
    post, path = "/v1/mail/confirm", tag = "mail", security(()),
    request_body = rest::MailToken,
    responses(
        (status = 204, description = "It is confirmed"),
        (status = 404, description = "`not_found`"),
    )
)]
async fn confirm_address(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::MailToken>,
) -> ApiResult<StatusCode> {
    count(&app, &parts, peer, None)?;
    let user = app.mail.confirm(&body.token).await?;
    note(&parts, |notes| notes.user = Some(user));
    Ok(StatusCode::NO_CONTENT)
}

/// Stops an account's digests. Mail clients call this for one-click unsubscribe (RFC 8058).
#[route(
    post, path = "/v1/mail/stop/{token}", tag = "mail", security(()),
    params(("token" = String, Path)),
    responses((status = 204, description = "They are stopped"))
)]
async fn stop_digests(State(app): State<App>, ApiPath(token): ApiPath<String>) -> ApiResult<StatusCode> {
    app.mail.stop_digests(&token).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Redirects to the unsubscribe page. It changes nothing, since mail scanners open links.
#[route(
    get, path = "/v1/mail/stop/{token}", tag = "mail", security(()),
    params(("token" = String, Path)),
    responses((status = 303, description = "To the page"))
)]
async fn open_stop_page(ApiPath(token): ApiPath<String>) -> Redirect {
    Redirect::to(&format!("/mail#stop.{}", form_urlencoded::byte_serialize(token.as_bytes()).collect::<String>()))
}

/// Mails a link for a new password to each account that has confirmed this address. The response is the same if there
/// is none.
#[route(
    post, path = "/v1/auth/reset-link", tag = "mail", security(()),
    request_body = rest::SendMail,
    responses(
        (status = 202, description = "It will be sent, if there is such an account"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn send_reset_link(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::SendMail>,
) -> ApiResult<StatusCode> {
    app.mail.server(Mailer::RESET_BY_LINK)?;
    let (email, language) = (body.email.trim().to_owned(), body.language.as_deref().map(Language::of));
    count(&app, &parts, peer, None)?;
    check_email(&email)?;
    app.mail.request_links(&LinkRequest::Reset { email, language }).await?;
    Ok(StatusCode::ACCEPTED)
}

/// Sets a new password using a mailed reset link, ends the account's sessions, and signs in.
#[route(
    post, path = "/v1/auth/reset", tag = "mail", security(()),
    request_body = rest::ResetByMail,
    responses(
        (status = 200, description = "Signed in", body = rest::SignedIn),
        (status = 401, description = "`unauthorized`"),
        (status = 404, description = "`not_found`"),
    )
)]
async fn reset_by_mail(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::ResetByMail>,
) -> ApiResult<Response> {
    count(&app, &parts, peer, None)?;
    let user = app.mail.account_to_reset(&body.token).await?;
    note(&parts, |notes| notes.user = Some(user.id));
    app.mail.reset(user.id, &body).await?;
    let signed = app.auth.begin(&user, device(&parts.headers, peer)).await?;
    Ok(signed_in(&app, &parts, StatusCode::OK, signed))
}

/// Mails an invite.
#[route(
    post, path = "/v1/communities/{c}/invites/{code}/mail", tag = "mail",
    params(("c" = CommunityId, Path), ("code" = String, Path)),
    request_body = rest::SendMail,
    responses(
        (status = 202, description = "It will be sent"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn mail_invite(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    headers: HeaderMap,
    ApiPath((id, code)): ApiPath<(CommunityId, String)>,
    ApiJson(body): ApiJson<rest::SendMail>,
) -> ApiResult<StatusCode> {
    app.mail
        .send_invite(caller.user, (id, &code), body.email.trim(), language(&headers, body.language.as_deref()))
        .await?;
    Ok(StatusCode::ACCEPTED)
}

/// Mails a link to each imported person with this address. The response is the same if there is none.
#[route(
    post, path = "/v1/claims/mail", tag = "mail", security(()),
    request_body = rest::SendMail,
    responses(
        (status = 202, description = "It will be sent, if there is such a person"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn send_claim_mail(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::SendMail>,
) -> ApiResult<StatusCode> {
    app.mail.server(Mailer::CLAIM_BY_LINK)?;
    let (email, language) = (body.email.trim().to_owned(), language(&parts.headers, body.language.as_deref()));
    count(&app, &parts, peer, None)?;
    check_email(&email)?;
    app.mail.request_links(&LinkRequest::Claim { email, language }).await?;
    Ok(StatusCode::ACCEPTED)
}

/// Exchanges a link mailed to an imported person for their claim link.
#[route(
    post, path = "/v1/claims/mail/open", tag = "mail", security(()),
    request_body = rest::MailToken,
    responses(
        (status = 200, description = "The link", body = rest::ClaimPath),
        (status = 404, description = "`not_found`"),
    )
)]
async fn open_claim_mail(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::MailToken>,
) -> ApiResult<Json<rest::ClaimPath>> {
    count(&app, &parts, peer, None)?;
    Ok(Json(rest::ClaimPath { path: rest::Secret(app.mail.open_claim(&body.token).await?) }))
}
