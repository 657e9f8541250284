//! A community's webhooks, and the deliveries of outgoing ones.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, EntryId},
    rest::{self, Page},
};

use crate::{
    communities::ReasonQuery,
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page, paginate},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![list_webhooks, create_webhook, update_webhook, delete_webhook, list_deliveries, resend_delivery]
}

/// The webhooks, oldest first.
#[route(
    get, path = "/v1/communities/{c}/webhooks", tag = "webhooks",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of webhooks", body = Page<rest::Webhook>))
)]
async fn list_webhooks(
    State(app): State<App>,
    who: SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::Webhook>>> {
    Ok(Json(paginate(app.communities.integrations().webhooks(&who.in_community(id)).await?, &query, |webhook| {
        webhook.id
    })?))
}

/// Creates an incoming webhook for a `room`, or an outgoing one to a `url`.
#[route(
    post, path = "/v1/communities/{c}/webhooks", tag = "webhooks",
    params(("c" = CommunityId, Path), ReasonQuery),
    request_body = rest::CreateWebhook,
    responses(
        (status = 201, description = "The webhook, with its secret", body = rest::MadeWebhook),
        (status = 409, description = "`conflict`"),
    )
)]
async fn create_webhook(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::CreateWebhook>,
) -> ApiResult<(StatusCode, Json<rest::MadeWebhook>)> {
    let (integrations, action) = (app.communities.integrations(), query.action(caller, id)?);
    // Check the permission before triggering a DNS lookup.
    integrations.webhooks(&action).await?;
    app.webhooks.check_url(request.url.as_deref()).await?;
    Ok((StatusCode::CREATED, Json(integrations.create_webhook(&action, request).await?)))
}

/// Pauses or resumes an outgoing webhook. Resuming any webhook whose creator was banned or erased takes it over.
#[route(
    patch, path = "/v1/communities/{c}/webhooks/{id}", tag = "webhooks",
    params(("c" = CommunityId, Path), ("id" = EntryId, Path), ReasonQuery),
    request_body = rest::UpdateWebhook,
    responses((status = 200, description = "The webhook", body = rest::UpdatedWebhook))
)]
async fn update_webhook(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, webhook)): ApiPath<(CommunityId, EntryId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(change): ApiJson<rest::UpdateWebhook>,
) -> ApiResult<Json<rest::UpdatedWebhook>> {
    Ok(Json(
        app.communities.integrations().update_webhook(&query.action(caller, id)?, webhook, change.paused).await?,
    ))
}

/// Deletes a webhook. The messages of an incoming one stay.
#[route(
    delete, path = "/v1/communities/{c}/webhooks/{id}", tag = "webhooks",
    params(("c" = CommunityId, Path), ("id" = EntryId, Path), ReasonQuery),
    responses((status = 204, description = "It is deleted"))
)]
async fn delete_webhook(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, webhook)): ApiPath<(CommunityId, EntryId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities.integrations().delete_webhook(&query.action(caller, id)?, webhook).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The deliveries of the last seven days, newest first.
#[route(
    get, path = "/v1/communities/{c}/webhooks/{id}/deliveries", tag = "webhooks",
    params(("c" = CommunityId, Path), ("id" = EntryId, Path), PageQuery),
    responses((status = 200, description = "A page of deliveries", body = Page<rest::WebhookDelivery>))
)]
async fn list_deliveries(
    State(app): State<App>,
    who: SignedIn,
    ApiPath((id, webhook)): ApiPath<(CommunityId, EntryId)>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::WebhookDelivery>>> {
    let deliveries =
        app.webhooks.deliveries(&who.in_community(id), webhook, query.after()?, query.limit()? + 1).await?;
    Ok(Json(page(deliveries, query.limit()?, |delivery| delivery.id)))
}

/// Sends a delivery again, with the same `webhook-id`.
#[route(
    post, path = "/v1/communities/{c}/webhooks/{id}/deliveries/{delivery}/resend", tag = "webhooks",
    params(("c" = CommunityId, Path), ("id" = EntryId, Path), ("delivery" = EntryId, Path)),
    responses(
        (status = 200, description = "The delivery, which is due", body = rest::WebhookDelivery),
        (status = 409, description = "`conflict`"),
    )
)]
async fn resend_delivery(
    State(app): State<App>,
    who: SignedIn,
    ApiPath((id, webhook, delivery)): ApiPath<(CommunityId, EntryId, EntryId)>,
) -> ApiResult<Json<rest::WebhookDelivery>> {
    Ok(Json(app.webhooks.resend(&who.in_community(id), webhook, delivery).await?))
}
