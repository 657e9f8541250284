//! Reports, and the audit log.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    audit::AuditEntry,
    ids::{CommunityId, EntryId, UserId},
    rest::{self, Page},
};
use hubbub_storage::AuditFilter;
use serde::Deserialize;

use crate::{
    communities::ReasonQuery,
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![create_report, list_reports, resolve_report, audit_log]
}

/// The query of the audit log.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct AuditQuery {
    /// Only what this user did.
    by: Option<UserId>,
    /// Only this action, such as `member.banned`.
    action: Option<String>,
    /// Only what was done to the user, role or room with this id.
    target: Option<String>,
    /// How many items, 1 to 100; 50 when absent.
    limit: Option<i64>,
    /// Where to continue: `next` from the previous page.
    cursor: Option<String>,
}

/// Reports a message or a member to the moderators.
#[route(
    post, path = "/v1/communities/{c}/reports", tag = "moderation",
    params(("c" = CommunityId, Path)),
    request_body = rest::CreateReport,
    responses(
        (status = 204, description = "The report is in the queue"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn create_report(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(request): ApiJson<rest::CreateReport>,
) -> ApiResult<StatusCode> {
    app.communities.moderation().report(caller, id, request).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The reports that wait for a moderator, oldest first.
#[route(
    get, path = "/v1/communities/{c}/reports", tag = "moderation",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of reports", body = Page<rest::ModerationReport>))
)]
async fn list_reports(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::ModerationReport>>> {
    let limit = query.limit()?;
    Ok(Json(page(
        app.communities.moderation().reports(caller, id, query.after()?, limit + 1).await?,
        limit,
        |report| report.id,
    )))
}

/// Takes a report off the queue and records the verdict.
#[route(
    post, path = "/v1/communities/{c}/reports/{id}/resolve", tag = "moderation",
    params(("c" = CommunityId, Path), ("id" = EntryId, Path)),
    request_body = rest::ResolveReport,
    responses((status = 204, description = "Resolved"))
)]
async fn resolve_report(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, entry)): ApiPath<(CommunityId, EntryId)>,
    ApiJson(verdict): ApiJson<rest::ResolveReport>,
) -> ApiResult<StatusCode> {
    let action = ReasonQuery { reason: verdict.reason }.action(caller, id)?;
    app.communities.moderation().resolve_report(&action, entry, &verdict.also, verdict.outcome).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The audit log, newest first.
#[route(
    get, path = "/v1/communities/{c}/audit-log", tag = "moderation",
    params(("c" = CommunityId, Path), AuditQuery),
    responses((status = 200, description = "A page of entries", body = Page<AuditEntry>))
)]
async fn audit_log(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(AuditQuery { by, action, target, limit, cursor }): ApiQuery<AuditQuery>,
) -> ApiResult<Json<Page<AuditEntry>>> {
    let paging = PageQuery { limit, cursor };
    let given = |text: Option<String>| text.filter(|text| !text.is_empty());
    let (filter, limit) = (AuditFilter { by, action: given(action), target: given(target) }, paging.limit()?);
    Ok(Json(page(
        app.communities.moderation().audit_log(caller, id, &filter, paging.after()?, limit + 1).await?,
        limit,
        |entry| entry.id,
    )))
}
