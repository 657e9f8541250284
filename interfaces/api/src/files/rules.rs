//! A community's allowed file types and storage usage.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_files::media_type;
use hubbub_protocol::{
    error::Refusal,
    ids::CommunityId,
    permissions::Permissions,
    rest::{FileRules, FileUsage},
};

use crate::{
    communities::ReasonQuery,
    error::ApiResult,
    extract::{body::ApiJson, path::ApiPath, query::ApiQuery, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![file_rules, set_file_rules, community_file_usage]
}

/// The types of files that the community accepts.
#[route(
    get, path = "/v1/communities/{c}/file-rules", tag = "files", params(("c" = CommunityId, Path)),
    responses((status = 200, description = "The rules", body = FileRules))
)]
async fn file_rules(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
) -> ApiResult<Json<FileRules>> {
    Ok(Json(app.communities.file_rules(caller, id).await?))
}

/// Replaces the community's file rules. They apply only to new messages.
#[route(
    put, path = "/v1/communities/{c}/file-rules", tag = "files", params(("c" = CommunityId, Path), ReasonQuery),
    request_body = FileRules,
    responses(
        (status = 200, description = "The rules", body = FileRules),
        (status = 409, description = "`conflict`"),
    )
)]
async fn set_file_rules(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<FileRules>,
) -> ApiResult<Json<FileRules>> {
    media_type::check_rules(&request.checked()?)?;
    Ok(Json(app.communities.set_file_rules(&query.action(caller, id)?, &request).await?))
}

/// The storage used by files in the community's messages.
#[route(
    get, path = "/v1/communities/{c}/file-usage", tag = "files", params(("c" = CommunityId, Path)),
    responses((status = 200, description = "The usage and the limits", body = FileUsage))
)]
async fn community_file_usage(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
) -> ApiResult<Json<FileUsage>> {
    // Refuses outsiders as every other route of the community does.
    app.communities.file_rules(caller, id).await?;
    if !app.hub.metadata_cache().permissions(caller.user, id).await?.has(Permissions::MANAGE_COMMUNITY) {
        return Err(Refusal::forbidden("change the community").into());
    }
    Ok(Json(app.files.usage_of_community(id).await?))
}
