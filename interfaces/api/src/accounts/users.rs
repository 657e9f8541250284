//! Accounts: the caller's own, and the public part of others.
//!
//! Any signed-in user may read the public part of any account by id: names appear beside old messages whose authors
//! left long ago, and an id reveals no more than such a message does. Accounts cannot be enumerated; members are
//! listed per community. Nicknames and the profile are only for those who know the person.

use axum::{Json, extract::State, http::request::Parts};
use hubbub_actors::{
    briefs::{own_account, with_profile},
    peers::MetadataChange,
};
use hubbub_app::state::App;
use hubbub_protocol::{error::Refusal, ids::UserId, push::Push, rest};
use hubbub_storage::metadata::{Profile, User};
use serde::Deserialize;
use serde_json::Value;

use super::signing_in::language;
use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, user_ids},
        signed_in::SignedIn,
    },
    guard::audited::note,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![me, user, users, update_me]
}

async fn find_user(app: &App, id: UserId) -> ApiResult<User> {
    let user = app.store().user(id).await?;
    Ok(user.ok_or_else(|| Refusal::not_found("user"))?)
}

async fn own(app: &App, id: UserId) -> ApiResult<rest::Me> {
    let mut me = own_account(&find_user(app, id).await?);
    me.user.nicknames = app.hub.metadata_cache().nicknames(id).await?;
    Ok(me)
}

/// The caller's account.
#[route(
    get, path = "/v1/users/@me", tag = "users",
    responses((status = 200, description = "One's own account", body = rest::Me))
)]
async fn me(State(app): State<App>, SignedIn(caller): SignedIn) -> ApiResult<Json<rest::Me>> {
    Ok(Json(own(&app, caller.user).await?))
}

/// Updates the caller's account and notifies their devices. Changing the password requires the current one and
/// signs out their other devices.
#[route(
    patch, path = "/v1/users/@me", tag = "users", request_body = rest::UpdateMe,
    responses(
        (status = 200, description = "One's own account", body = rest::Me),
        (status = 403, description = "`forbidden`: the password so far is another"),
        (status = 404, description = "`not_found`: there is no such picture"),
        (status = 409, description = "`conflict`, `file_not_ready`"),
        (status = 422, description = "`blocked_by_automod`"),
    )
)]
async fn update_me(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    parts: Parts,
    ApiJson(mut change): ApiJson<rest::UpdateMe>,
) -> ApiResult<Json<rest::Me>> {
    let is_new_address = change.email.is_some()
        && change.email != find_user(&app, caller.user).await?.email.or_else(|| Some(String::new()));
    let action = if change.password.is_some() {
        Some("password.changed")
    } else {
        is_new_address.then_some("address.changed")
    };
    note(&parts, |notes| notes.action = action);
    let profile =
        Profile { bio: change.bio.take(), pronouns: change.pronouns.take(), time_zone: change.time_zone.take() };
    let profile = app.communities.members().check_profile(caller.user, change.display.as_deref(), profile).await?;
    app.files.reference(caller.user, "avatar", &mut change.avatar, caller.user.raw()).await?;
    let user = app.auth.update(caller.user, caller.device, change).await?;
    let stored = match profile {
        Some(effect) => app.store().apply(&[effect]).await,
        None => Ok(()),
    };
    app.hub.changed(vec![MetadataChange::User(user.id)]).await;
    stored?;
    let me = own(&app, user.id).await?;
    if let Ok(Value::Object(changed)) = serde_json::to_value(&me) {
        app.hub.push(user.id, &Push::User { changed });
    }
    if is_new_address && app.mail.is_on() && app.auth.require_recent(caller).await.is_ok() {
        app.mail.offer_confirmation(user.id, language(&parts.headers, None)).await?;
    }
    Ok(Json(me))
}

/// The public part of an account, with its profile if the caller shares a community or conversation with it.
#[route(
    get, path = "/v1/users/{id}", tag = "users", params(("id" = UserId, Path)),
    responses((status = 200, description = "The account", body = rest::User))
)]
async fn user(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<UserId>,
) -> ApiResult<Json<rest::User>> {
    let mut user = find_user(&app, id).await?;
    let brief = app.hub.metadata_cache().user_brief(caller.user, &user).await?;
    let shows_profile = user.profile != Profile::default()
        && (id == caller.user || app.store().acquainted(caller.user, id).await?);
    if shows_profile && id != caller.user {
        user.profile = app.communities.members().screened_profile(caller.user, &user).await?;
    }
    Ok(Json(if shows_profile { with_profile(brief, &user) } else { brief }))
}

/// The accounts to look up.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct UsersQuery {
    /// Their ids, comma-separated; at most 100.
    pub ids: String,
}

/// The public parts of several accounts, in any order. Unknown ids are omitted.
#[route(
    get, path = "/v1/users", tag = "users", params(UsersQuery),
    responses((status = 200, description = "The accounts, on one page", body = rest::Page<rest::User>))
)]
async fn users(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<UsersQuery>,
) -> ApiResult<Json<rest::Page<rest::User>>> {
    let ids = Vec::from_iter(user_ids(&query.ids)?);
    Ok(Json(rest::Page { items: app.hub.metadata_cache().user_briefs(caller.user, &ids).await?, next: None }))
}
