//! Automod rules, and trying them out.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    automod::{AutomodRule, AutomodSettings},
    ids::{CommunityId, EntryId},
    rest::{self, Page},
};

use crate::{
    communities::ReasonQuery,
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, paginate},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![list_automod_rules, create_automod_rule, replace_automod_rule, delete_automod_rule, try_automod_rule]
}

/// The automod rules of a community, by id.
#[route(
    get, path = "/v1/communities/{c}/automod", tag = "moderation",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of rules", body = Page<AutomodRule>))
)]
async fn list_automod_rules(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<AutomodRule>>> {
    Ok(Json(paginate(app.communities.moderation().automod_rules(caller, id).await?, &query, |rule| rule.id)?))
}

/// Creates a rule.
#[route(
    post, path = "/v1/communities/{c}/automod", tag = "moderation",
    params(("c" = CommunityId, Path), ReasonQuery),
    request_body = AutomodSettings,
    responses(
        (status = 201, description = "The rule", body = AutomodRule),
        (status = 409, description = "`conflict`"),
    )
)]
async fn create_automod_rule(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(settings): ApiJson<AutomodSettings>,
) -> ApiResult<(StatusCode, Json<AutomodRule>)> {
    Ok((
        StatusCode::CREATED,
        Json(app.communities.moderation().put_automod_rule(&query.action(caller, id)?, None, settings).await?),
    ))
}

/// Replaces the settings of a rule.
#[route(
    put, path = "/v1/communities/{c}/automod/{id}", tag = "moderation",
    params(("c" = CommunityId, Path), ("id" = EntryId, Path), ReasonQuery),
    request_body = AutomodSettings,
    responses(
        (status = 200, description = "The rule", body = AutomodRule),
        (status = 409, description = "`conflict`"),
    )
)]
async fn replace_automod_rule(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, entry)): ApiPath<(CommunityId, EntryId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(settings): ApiJson<AutomodSettings>,
) -> ApiResult<Json<AutomodRule>> {
    Ok(Json(
        app.communities.moderation().put_automod_rule(&query.action(caller, id)?, Some(entry), settings).await?,
    ))
}

/// Deletes a rule.
#[route(
    delete, path = "/v1/communities/{c}/automod/{id}", tag = "moderation",
    params(("c" = CommunityId, Path), ("id" = EntryId, Path), ReasonQuery),
    responses((status = 204, description = "Deleted"))
)]
async fn delete_automod_rule(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, entry)): ApiPath<(CommunityId, EntryId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities.moderation().delete_automod_rule(&query.action(caller, id)?, entry).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Checks the newest 1,000 messages against a rule, without any effect.
#[route(
    post, path = "/v1/communities/{c}/automod/trial", tag = "moderation",
    params(("c" = CommunityId, Path)),
    request_body = AutomodSettings,
    responses((status = 200, description = "What the rule would have matched", body = rest::AutomodTrial))
)]
async fn try_automod_rule(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(settings): ApiJson<AutomodSettings>,
) -> ApiResult<Json<rest::AutomodTrial>> {
    Ok(Json(app.communities.moderation().try_automod_rule(caller, id, settings).await?))
}
