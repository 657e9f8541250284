//! `/v1/admin/jobs` and `/v1/admin/job-kinds`: background work.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_jobs::{JobInfo, KindStatus};
use hubbub_protocol::{ids::EntryId, rest::Page};
use serde::{Deserialize, Serialize};

use crate::{
    error::ApiResult,
    extract::{
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::Operator,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![job_kinds, list_jobs, retry_job, cancel_job]
}

/// All kinds of background work.
#[derive(Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct JobKinds {
    /// The kinds, by name.
    pub kinds: Vec<KindStatus>,
}

/// The backlog and failures of each kind of background work.
#[route(
    get, path = "/v1/admin/job-kinds", tag = "admin",
    responses((status = 200, description = "The kinds", body = JobKinds))
)]
async fn job_kinds(State(app): State<App>, _: Operator) -> ApiResult<Json<JobKinds>> {
    Ok(Json(JobKinds { kinds: app.hub.jobs().read_status().await? }))
}

/// Which jobs to list.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct JobsQuery {
    /// Only those of this kind.
    kind: Option<String>,
}

/// The stored jobs, oldest first. A job that is done is deleted.
#[route(
    get, path = "/v1/admin/jobs", tag = "admin", params(JobsQuery, PageQuery),
    responses((status = 200, description = "A page of jobs", body = Page<JobInfo>))
)]
async fn list_jobs(
    State(app): State<App>,
    _: Operator,
    ApiQuery(filter): ApiQuery<JobsQuery>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<JobInfo>>> {
    let jobs = app.hub.jobs().list(filter.kind.as_deref(), query.after()?, query.limit()? + 1).await?;
    Ok(Json(page(jobs, query.limit()?, |job| job.id)))
}

/// Makes a job due now, even if it has run out of attempts.
#[route(
    post, path = "/v1/admin/jobs/{id}/retry", tag = "admin", params(("id" = EntryId, Path)),
    responses((status = 200, description = "The job", body = JobInfo))
)]
async fn retry_job(State(app): State<App>, _: Operator, ApiPath(id): ApiPath<EntryId>) -> ApiResult<Json<JobInfo>> {
    Ok(Json(app.hub.jobs().retry(id).await?))
}

/// Deletes a job. A running attempt ends within a few seconds.
#[route(
    post, path = "/v1/admin/jobs/{id}/cancel", tag = "admin", params(("id" = EntryId, Path)),
    responses(
        (status = 200, description = "The job, as it was", body = JobInfo),
        (status = 409, description = "`conflict`: it is periodic"),
    )
)]
async fn cancel_job(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<EntryId>,
) -> ApiResult<Json<JobInfo>> {
    Ok(Json(app.hub.jobs().cancel(id).await?))
}
