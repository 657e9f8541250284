//! Account routes for operators, who connect over the node's own socket or sign in as an owner. Changes to existing
//! accounts are in [`changes`].

mod account;
pub mod changes;

use std::time::Duration;

use axum::{Json, extract::State, http::StatusCode};
use hubbub_actors::peers::MetadataChange;
use hubbub_app::state::App;
use hubbub_identity::auth::{LASTING_TTL_MAX, accounts::NewAccount, sessions::Device, tokens::life_until};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    names,
    rest::{self, Page},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

pub use self::account::{Account, account};
use crate::{
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        path::ApiPath,
        peer::Peer,
        query::{ApiQuery, PageQuery, page},
        signed_in::Operator,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![list, create, one, token].merge(changes::routes())
}

/// `POST /v1/admin/users`.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateUser {
    /// 3–32 of `a-z 0-9 _ . -`.
    pub name: String,
    /// At least 10 characters; without one nobody can sign in by password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
    /// The name that is shown; `name` when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display: Option<String>,
    /// An email address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// Whether it owns this installation.
    #[serde(default)]
    pub owner: bool,
}

impl std::fmt::Debug for CreateUser {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("CreateUser").field("name", &self.name).field("owner", &self.owner).finish_non_exhaustive()
    }
}

impl From<CreateUser> for NewAccount {
    fn from(body: CreateUser) -> Self {
        Self {
            name: body.name,
            password: body.password,
            display: body.display,
            email: body.email,
            owner: body.owner,
        }
    }
}

/// `POST /v1/admin/users/{id}/token`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateToken {
    /// The token's name in listings, 1–100 characters; `api` when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub device: Option<String>,
    /// The access token's lifetime in milliseconds, from one second to 365 days; the usual lifetime when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ttl_ms: Option<u64>,
    /// When the token expires, as an alternative to `ttl_ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
}

impl CreateToken {
    /// The token's lifetime, if specified; otherwise this is an ordinary sign-in.
    fn life(&self, now: Timestamp) -> Result<Option<Duration>, Refusal> {
        let life = match (self.ttl_ms, self.expires_at) {
            (None, None) => return Ok(None),
            (None, Some(end)) => return life_until(end, now).map(Some),
            (Some(_), Some(_)) => {
                return Err(Refusal::field("expires_at", "give `ttl_ms` or `expires_at`, not both"));
            }
            (Some(ttl_ms), None) => Duration::from_millis(ttl_ms),
        };
        if (Duration::from_secs(1)..=LASTING_TTL_MAX).contains(&life) {
            return Ok(Some(life));
        }
        let mut refusal = Refusal::new(ErrorCode::BadRequest, "a token can last from one second to 365 days");
        refusal.field = Some("ttl_ms".to_owned());
        Err(refusal)
    }
}

/// The query of the list of accounts.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct AccountsQuery {
    /// Only the account with this name or id.
    name: Option<String>,
    /// How many items, 1 to 100; 50 when absent.
    limit: Option<i64>,
    /// Where to continue: `next` from the previous page.
    cursor: Option<String>,
}

/// Lists accounts by id, including those that represent an archive's authors.
#[route(
    get, path = "/v1/admin/users", tag = "admin", params(AccountsQuery),
    operation_id = "admin_list_users",
    responses((status = 200, description = "Accounts", body = Page<Account>))
)]
async fn list(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<AccountsQuery>,
) -> ApiResult<Json<Page<Account>>> {
    if let Some(name) = &query.name {
        let user = match account(&app, name).await {
            Ok(user) => Some(user),
            Err(refusal) if refusal.code == ErrorCode::NotFound => None,
            Err(refusal) => return Err(refusal.into()),
        };
        let items = user.iter().map(Account::from).collect();
        return Ok(Json(Page { items, next: None }));
    }
    let paging = PageQuery { limit: query.limit, cursor: query.cursor };
    let (limit, after) = (paging.limit()?, paging.after()?);
    let users = app.store().list_users(after, limit + 1).await?;
    let accounts = users.iter().map(Account::from).collect();
    Ok(Json(page(accounts, limit, |account: &Account| account.user.id)))
}

/// One account.
#[route(
    get, path = "/v1/admin/users/{id}", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")),
    responses((status = 200, description = "The account", body = Account))
)]
async fn one(State(app): State<App>, _: Operator, ApiPath(id): ApiPath<String>) -> ApiResult<Json<Account>> {
    Ok(Json((&account(&app, &id).await?).into()))
}

/// Creates an account, regardless of the registration mode.
#[route(
    post, path = "/v1/admin/users", tag = "admin", request_body = CreateUser,
    operation_id = "admin_create_user",
    responses(
        (status = 201, description = "The account", body = Account),
        (status = 409, description = "`conflict`: the name is taken"),
    )
)]
async fn create(
    State(app): State<App>,
    _: Operator,
    ApiJson(body): ApiJson<CreateUser>,
) -> ApiResult<(StatusCode, Json<Account>)> {
    let user = app.auth.create(body.into()).await?;
    // It may have replaced an existing placeholder account.
    app.hub.changed(vec![MetadataChange::User(user.id)]).await;
    Ok((StatusCode::CREATED, Json((&user).into())))
}

/// Creates a token that lets a program use an account. With `ttl_ms` or `expires_at`, it appears in the token list
/// and expires at that time. Otherwise it is an ordinary sign-in, which must be refreshed.
#[route(
    post, path = "/v1/admin/users/{id}/token", tag = "admin",
    params(("id" = String, Path, description = "An id or a name")),
    request_body = CreateToken,
    responses(
        (status = 201, description = "Signed in", body = rest::SignedIn),
        (status = 403, description = "`forbidden`, also when the account is disabled"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn token(
    State(app): State<App>,
    _: Operator,
    peer: Peer,
    ApiPath(id): ApiPath<String>,
    MaybeJson(body): MaybeJson<CreateToken>,
) -> ApiResult<(StatusCode, Json<rest::SignedIn>)> {
    let user = account(&app, &id).await?;
    if user.disabled {
        return Err(Refusal::new(ErrorCode::Forbidden, "the account is disabled").into());
    }
    let life = body.life(app.now())?;
    let name = names::checked("device", body.device.unwrap_or_else(|| "api".to_owned()))?;
    let device = Device { name: &name, address: peer.0 };
    let signed = match life {
        Some(life) => app.auth.make_token(&user, &name, life, device).await?.1,
        None => app.auth.begin(&user, device).await?,
    };
    Ok((StatusCode::CREATED, Json(signed)))
}
