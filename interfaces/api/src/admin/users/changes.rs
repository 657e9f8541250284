//! Operator changes to existing accounts: who may sign in, who runs the installation, and passwords.

use axum::{Json, extract::State};
use hubbub_actors::peers::MetadataChange;
use hubbub_app::state::App;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    push::Push,
    time::Timestamp,
};
use hubbub_storage::{metadata::User, placeholder_owner};
use serde::{Deserialize, Serialize};
use serde_json::Map;

use super::account::{Account, account};
use crate::{
    error::ApiResult,
    extract::{body::MaybeJson, path::ApiPath, signed_in::Operator},
    routing::{Routes, route, routes},
};

/// Communities handed over per batch.
const COMMUNITIES: usize = 100;

pub(super) fn routes() -> Routes {
    routes![disable, enable, promote, demote, reset_password]
}

/// `POST /v1/admin/users/{id}/disable` and `…/demote`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Leave {
    /// The successor, by id or name. Takes over the account's communities, and the installation if it has no other
    /// owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub successor: Option<String>,
}

impl Leave {
    async fn successor(&self, app: &App) -> Result<Option<User>, Refusal> {
        match &self.successor {
            Some(named) => account(app, named).await.map(Some),
            None => Ok(None),
        }
    }
}

/// `POST /v1/admin/users/{id}/reset-password`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ResetPassword {
    /// The new password, at least 10 characters. When absent, a one-time password is generated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
}

impl std::fmt::Debug for ResetPassword {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ResetPassword").field("given", &self.password.is_some()).finish()
    }
}

/// An account whose password was reset.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PasswordReset {
    /// The account.
    #[serde(flatten)]
    pub account: Account,
    /// The one-time password, unless a password was given. It is shown only once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub one_time_password: Option<String>,
    /// When it expires.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub expires_at: Option<Timestamp>,
    /// The path, on any node, of the page where the user chooses a new password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub path: Option<String>,
}

impl std::fmt::Debug for PasswordReset {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PasswordReset").field("account", &self.account).finish_non_exhaustive()
    }
}

/// Notifies every node and the user's devices of a changed account, then returns it.
async fn announce(app: &App, user: &User) -> Json<Account> {
    app.hub.changed(vec![MetadataChange::User(user.id)]).await;
    let changed = Map::from_iter([("owner".to_owned(), user.owner.into())]);
    app.hub.push(user.id, &Push::User { changed });
    Json(user.into())
}

/// Hands the communities of one account to another.
async fn hand_over_communities(app: &App, from: UserId, to: UserId) -> Result<(), Refusal> {
    let mut last: Option<CommunityId> = None;
    loop {
        let theirs = app.store().owned_by(from, COMMUNITIES).await;
        let theirs = theirs.map_err(|error| hubbub_storage::refusal::store_refusal(&error))?;
        // Stop if a community is still theirs after its handover, or this would loop forever.
        let Some(first) = theirs.first().filter(|first| Some(first.id) != last) else { return Ok(()) };
        last = Some(first.id);
        for community in &theirs {
            app.communities.hand_over_for(None, community.id, to).await?;
        }
    }
}

/// Disables an account: it can no longer sign in, and its sessions end at once. A `successor` takes over its
/// communities, and is required if the account is the installation's only owner.
#[route(
    post, path = "/v1/admin/users/{id}/disable", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")), request_body = Leave,
    responses(
        (status = 200, description = "The account", body = Account),
        (status = 409, description = "`conflict`: a successor has to be named"),
    )
)]
async fn disable(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<String>,
    MaybeJson(body): MaybeJson<Leave>,
) -> ApiResult<Json<Account>> {
    let user = account(&app, &id).await?;
    let next = body.successor(&app).await?;
    app.auth.ensure_other_owner(user.id, next.as_ref().map(|next| next.id)).await?;
    if let Some(next) = &next {
        hand_over_communities(&app, user.id, next.id).await?;
    }
    let user = app.auth.disable(user.id, next.map(|next| next.id)).await?;
    Ok(announce(&app, &user).await)
}

/// Re-enables a disabled account, with its previous password.
#[route(
    post, path = "/v1/admin/users/{id}/enable", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")),
    responses(
        (status = 200, description = "The account", body = Account),
        (status = 409, description = "`conflict`: the account was erased"),
    )
)]
async fn enable(State(app): State<App>, _: Operator, ApiPath(id): ApiPath<String>) -> ApiResult<Json<Account>> {
    let user = account(&app, &id).await?;
    let user = app.auth.enable(user.id).await?;
    Ok(announce(&app, &user).await)
}

/// Makes an account an owner of the installation, with an operator's permissions. The first owner inherits anything
/// imported while there was no owner.
#[route(
    post, path = "/v1/admin/users/{id}/promote", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")),
    responses(
        (status = 200, description = "The account", body = Account),
        (status = 409, description = "`conflict`: nobody signs in to it"),
    )
)]
async fn promote(State(app): State<App>, _: Operator, ApiPath(id): ApiPath<String>) -> ApiResult<Json<Account>> {
    let user = account(&app, &id).await?;
    let user = app.auth.promote(user.id).await?;
    if let Some(stand_in) = placeholder_owner::find(app.store()).await? {
        hand_over_communities(&app, stand_in, user.id).await?;
        placeholder_owner::forget(app.store()).await?;
    }
    Ok(announce(&app, &user).await)
}

/// Revokes an account's ownership of the installation. Demoting the only owner requires a `successor`.
#[route(
    post, path = "/v1/admin/users/{id}/demote", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")), request_body = Leave,
    responses(
        (status = 200, description = "The account", body = Account),
        (status = 409, description = "`conflict`: a successor has to be named"),
    )
)]
async fn demote(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<String>,
    MaybeJson(body): MaybeJson<Leave>,
) -> ApiResult<Json<Account>> {
    let user = account(&app, &id).await?;
    let next = body.successor(&app).await?;
    let user = app.auth.demote(user.id, next.map(|next| next.id)).await?;
    Ok(announce(&app, &user).await)
}

/// Resets an account's password and ends its sessions, including programs' tokens. If the body has no password, a
/// one-time password valid for a day is generated. The user then chooses a new password with it, or on the page at
/// `path`.
#[route(
    post, path = "/v1/admin/users/{id}/reset-password", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")), request_body = ResetPassword,
    responses(
        (status = 200, description = "The account, and the one-time password", body = PasswordReset),
        (status = 400, description = "`bad_request`: the password is too short"),
        (status = 409, description = "`conflict`: nobody signs in to it"),
    )
)]
async fn reset_password(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<String>,
    MaybeJson(body): MaybeJson<ResetPassword>,
) -> ApiResult<Json<PasswordReset>> {
    let user = account(&app, &id).await?;
    let (user, once) = app.auth.reset_password(user.id, body.password.as_deref()).await?;
    Ok(Json(PasswordReset {
        account: (&user).into(),
        // The URL fragment stays in the browser, so it never reaches a log.
        path: once.as_ref().map(|once| format!("/reset#{}:{}", user.name, once.password)),
        expires_at: once.as_ref().map(|once| once.expires_at),
        one_time_password: once.map(|once| once.password),
    }))
}
