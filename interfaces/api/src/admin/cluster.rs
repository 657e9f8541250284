//! Operator routes for join tokens, which admit nodes to the cluster. A token's secret is shown only once, on
//! creation.

use std::time::Duration;

use axum::{Json, extract::State, http::StatusCode};
use clap::ValueEnum;
use hubbub_app::state::{App, AppState};
use hubbub_cluster::{
    control::{Refusal as Rule, Role, TokenId, token::USES_MAX},
    join::{JoinRefusal, TokenFacts},
};
use hubbub_operations::member::{Member, quorum::missing_voters};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    rest::Page,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::{
    error::ApiResult,
    extract::{body::ApiJson, path::ApiPath, signed_in::Operator},
    routing::{Routes, route, routes},
};

/// Maximum token lifetime: a year. After that, a new token must be created.
const TTL_MAX: Duration = Duration::from_hours(365 * 24);
/// Retry delay while the cluster has no leader: about the length of an election.
const NO_LEADER_RETRY_MS: u64 = 1_000;

pub(super) fn routes() -> Routes {
    routes![list, create, drop_token]
}

/// What a node may become.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ValueEnum)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum TokenRole {
    /// Serves clients and orders rooms.
    Worker,
    /// The same, and may vote.
    Voter,
}

impl From<TokenRole> for Role {
    fn from(role: TokenRole) -> Self {
        match role {
            TokenRole::Worker => Self::Worker,
            TokenRole::Voter => Self::Voter,
        }
    }
}

impl From<Role> for TokenRole {
    fn from(role: Role) -> Self {
        match role {
            Role::Worker => Self::Worker,
            Role::Voter => Self::Voter,
        }
    }
}

/// `POST /v1/admin/join-tokens`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateJoinToken {
    /// The role that its holders may take.
    pub role: TokenRole,
    /// How many nodes it admits, 1 to 1,000.
    pub uses: u32,
    /// Its lifetime in milliseconds, up to a year.
    pub ttl_ms: u64,
}

/// A new token, shown only once.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MadeJoinToken {
    /// The complete token, for `hubbub join --token`.
    pub token: String,
    /// Its public half.
    pub id: String,
}

impl std::fmt::Debug for MadeJoinToken {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("MadeJoinToken").field("id", &self.id).finish_non_exhaustive()
    }
}

/// A token, without its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JoinTokenFacts {
    /// Its public half.
    pub id: String,
    /// The role that its holders may take.
    pub role: TokenRole,
    /// How many nodes it may still admit.
    pub uses_left: u32,
    /// When it expires.
    pub expires_at: Timestamp,
    /// Whether it can still be used.
    pub admits: bool,
}

impl JoinTokenFacts {
    fn of(token: &TokenFacts, now: Timestamp) -> Self {
        let expires_at = Timestamp(i64::try_from(token.expires_ms).unwrap_or(i64::MAX));
        let admits = token.uses_left > 0 && now < expires_at;
        Self { id: token.id.to_string(), role: token.role.into(), uses_left: token.uses_left, expires_at, admits }
    }
}

/// This node's cluster membership.
pub(crate) fn member(app: &AppState) -> Result<&Member, Refusal> {
    let alone = "this node is not part of a cluster: `hubbub init` creates one, `hubbub join` joins one";
    app.member.get().map(|member| &**member).ok_or_else(|| Refusal::new(ErrorCode::Conflict, alone))
}

/// This node's membership, for a request that needs consensus. Fails immediately if there is no majority.
///
/// # Errors
/// `conflict` on a standalone node; `unavailable`, naming the missing nodes.
pub(crate) fn member_with_quorum(app: &AppState) -> Result<&Member, Refusal> {
    let member = member(app)?;
    match missing_voters(&member.cluster.status()) {
        Some(problem) => Err(Refusal::new(ErrorCode::Unavailable, problem).after_ms(NO_LEADER_RETRY_MS)),
        None => Ok(member),
    }
}

fn join_refusal(refusal: JoinRefusal) -> Refusal {
    let message = refusal.to_string();
    match refusal {
        JoinRefusal::NoLeader => Refusal::new(ErrorCode::Unavailable, message).after_ms(NO_LEADER_RETRY_MS),
        JoinRefusal::Token => Refusal::not_found("token"),
        JoinRefusal::Rule(Rule::Invalid(_)) => Refusal::new(ErrorCode::BadRequest, message),
        _ => Refusal::new(ErrorCode::Conflict, message),
    }
}

/// Lists the join tokens. Tokens that are no longer valid stay listed until a new one is created.
#[route(
    get, path = "/v1/admin/join-tokens", tag = "admin",
    operation_id = "list_join_tokens",
    responses(
        (status = 200, description = "Tokens", body = Page<JoinTokenFacts>),
        (status = 409, description = "`conflict`: the node is not part of a cluster"),
        (status = 503, description = "`unavailable`: the cluster has no leader"),
    )
)]
async fn list(State(app): State<App>, _: Operator) -> ApiResult<Json<Page<JoinTokenFacts>>> {
    let tokens = member_with_quorum(&app)?.join_service.tokens().await.map_err(join_refusal)?;
    let items = tokens.iter().map(|token| JoinTokenFacts::of(token, app.now())).collect();
    Ok(Json(Page { items, next: None }))
}

/// Creates a token that lets nodes join.
#[route(
    post, path = "/v1/admin/join-tokens", tag = "admin", request_body = CreateJoinToken,
    operation_id = "create_join_token",
    responses(
        (status = 201, description = "The token; it is not told again", body = MadeJoinToken),
        (status = 409, description = "`conflict`: the node is not part of a cluster"),
        (status = 503, description = "`unavailable`: the cluster has no leader"),
    )
)]
async fn create(
    State(app): State<App>,
    _: Operator,
    ApiJson(body): ApiJson<CreateJoinToken>,
) -> ApiResult<(StatusCode, Json<MadeJoinToken>)> {
    let ttl = Duration::from_millis(body.ttl_ms);
    if ttl.is_zero() || ttl > TTL_MAX {
        let message = "a token is good for more than nothing and at most a year";
        return Err(Refusal::field("ttl_ms", message).into());
    }
    if !(1..=USES_MAX).contains(&body.uses) {
        return Err(Refusal::field("uses", format!("a token admits 1 to {USES_MAX} nodes")).into());
    }
    let made = member_with_quorum(&app)?
        .join_service
        .create_token(body.role.into(), body.uses, ttl)
        .await
        .map_err(join_refusal)?;
    Ok((StatusCode::CREATED, Json(MadeJoinToken { token: made.to_string(), id: made.id().to_string() })))
}

/// Revokes a token.
#[route(
    post, path = "/v1/admin/join-tokens/{id}/drop", tag = "admin", params(("id" = String, Path)),
    responses(
        (status = 200, description = "The token as it was", body = JoinTokenFacts),
        (status = 409, description = "`conflict`: the node is not part of a cluster"),
        (status = 503, description = "`unavailable`: the cluster has no leader"),
    )
)]
async fn drop_token(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<String>,
) -> ApiResult<Json<JoinTokenFacts>> {
    let join_service = &member_with_quorum(&app)?.join_service;
    let id: TokenId = id.parse().map_err(|_| Refusal::not_found("token"))?;
    let known = join_service.tokens().await.map_err(join_refusal)?;
    let token = known.iter().find(|token| token.id == id).ok_or_else(|| Refusal::not_found("token"))?;
    join_service.drop_token(id).await.map_err(join_refusal)?;
    Ok(Json(JoinTokenFacts { admits: false, ..JoinTokenFacts::of(token, app.now()) }))
}
