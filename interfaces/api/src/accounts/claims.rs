//! Imported people, members' claims to their history, and links from the old platform.

use axum::{
    Json,
    extract::State,
    http::{StatusCode, request::Parts},
    response::Response,
};
use hubbub_app::state::App;
use hubbub_archive::convert::links::imported_ids;
use hubbub_communities::Action;
use hubbub_identity::mail::Language;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, EntryId, UserId},
    limits::{NAME_CHARS_MAX, PAGE_MAX},
    rest::{self, Page},
    text::optional_line,
};
use serde::Deserialize;

use super::{
    personal_data,
    signing_in::{device, signed_in},
};
use crate::{
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        path::ApiPath,
        peer::Peer,
        query::{ApiQuery, PageQuery, page},
        signed_in::SignedIn,
    },
    guard::record_limit,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        list_people,
        make_claim_links,
        assign_claim,
        undo_claim,
        remove_person,
        list_claim_requests,
        request_claim,
        delete_claim_request,
        claim_offer,
        claim_by_link,
        register_by_claim,
        moved_message
    ]
}

/// Which imported people to list.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub(crate) struct PeopleQuery {
    /// A part of their name.
    q: Option<String>,
    /// How many items, 1 to 100; 50 when absent.
    limit: Option<i64>,
    /// Where to continue: `next` from the previous page.
    cursor: Option<String>,
}

impl PeopleQuery {
    pub(crate) async fn page(self, app: &App, action: &Action) -> ApiResult<Json<Page<rest::ImportedPerson>>> {
        let (query, part) = (
            PageQuery { limit: self.limit, cursor: self.cursor },
            optional_line("q", self.q.unwrap_or_default(), NAME_CHARS_MAX)?,
        );
        let people = app
            .communities
            .imported_people()
            .imported_people(action, part.trim(), query.after()?, query.limit()? + 1)
            .await?;
        Ok(Json(page(people, query.limit()?, |person| person.user.id)))
    }
}

pub(crate) async fn links(
    app: &App,
    action: &Action,
    request: rest::NewClaimLinks,
) -> ApiResult<Json<Page<rest::ClaimLink>>> {
    let after = PageQuery { limit: None, cursor: request.cursor }.after()?;
    let language = request.mail.as_deref().map(Language::of);
    if language.is_some() {
        app.mail.check_claim_links(PAGE_MAX).await?;
    }
    let mut links = app
        .communities
        .imported_people()
        .make_claim_links(action, request.person, after, language.is_some())
        .await?;
    if let Some(language) = language {
        app.mail.mail_claim_links(&mut links.items, language).await?;
    }
    Ok(Json(links))
}

/// Lists imported people. Only the owner sees their email addresses.
#[route(
    get, path = "/v1/communities/{c}/people", tag = "claims",
    params(("c" = CommunityId, Path), PeopleQuery),
    responses((status = 200, description = "A page of people", body = Page<rest::ImportedPerson>))
)]
async fn list_people(
    State(app): State<App>,
    who: SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PeopleQuery>,
) -> ApiResult<Json<Page<rest::ImportedPerson>>> {
    query.page(&app, &who.in_community(id)).await
}

/// Creates personal claim links, replacing earlier ones. Owner only.
#[route(
    post, path = "/v1/communities/{c}/claim-links", tag = "claims",
    params(("c" = CommunityId, Path)),
    request_body = rest::NewClaimLinks,
    responses(
        (status = 200, description = "A page of links", body = Page<rest::ClaimLink>),
        (status = 409, description = "`conflict`"),
    )
)]
async fn make_claim_links(
    State(app): State<App>,
    who: SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    MaybeJson(request): MaybeJson<rest::NewClaimLinks>,
) -> ApiResult<Json<Page<rest::ClaimLink>>> {
    links(&app, &who.in_community(id), request).await
}

/// The owner gives an imported person's history to a member. This also accepts a request.
#[route(
    put, path = "/v1/communities/{c}/people/{u}/claim", tag = "claims",
    params(("c" = CommunityId, Path), ("u" = UserId, Path)),
    request_body = rest::AssignClaim,
    responses(
        (status = 204, description = "It is claimed"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn assign_claim(
    State(app): State<App>,
    who: SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, UserId)>,
    ApiJson(request): ApiJson<rest::AssignClaim>,
) -> ApiResult<StatusCode> {
    app.communities.imported_people().assign_claim(&who.in_community(id), user, request.user).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The owner undoes a claim.
#[route(
    delete, path = "/v1/communities/{c}/people/{u}/claim", tag = "claims",
    params(("c" = CommunityId, Path), ("u" = UserId, Path)),
    responses((status = 204, description = "It is undone"))
)]
async fn undo_claim(
    State(app): State<App>,
    who: SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, UserId)>,
) -> ApiResult<StatusCode> {
    app.communities.imported_people().undo_claim(&who.in_community(id), user).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes an imported person's name or messages. Owner only. This cannot be undone.
#[route(
    post, path = "/v1/communities/{c}/people/{u}/remove", tag = "claims",
    params(("c" = CommunityId, Path), ("u" = UserId, Path)),
    request_body = rest::RemovePerson,
    responses(
        (status = 200, description = "It is removed", body = rest::Erased),
        (status = 409, description = "`conflict`"),
    )
)]
async fn remove_person(
    State(app): State<App>,
    who: SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, UserId)>,
    ApiJson(what): ApiJson<rest::RemovePerson>,
) -> ApiResult<Json<rest::Erased>> {
    let _turn = personal_data::turn(&app)?;
    Ok(Json(app.communities.personal_data().remove_person(&who.in_community(id), user, what).await?))
}

/// Open requests for claims, oldest first: all for the owner, their own for a member.
#[route(
    get, path = "/v1/communities/{c}/claim-requests", tag = "claims",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of requests", body = Page<rest::ClaimRequest>))
)]
async fn list_claim_requests(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::ClaimRequest>>> {
    let requests =
        app.communities.imported_people().claim_requests(caller, id, query.after()?, query.limit()? + 1).await?;
    Ok(Json(page(requests, query.limit()?, |request| request.id)))
}

/// Asks the owner for an imported person's history.
#[route(
    post, path = "/v1/communities/{c}/claim-requests", tag = "claims",
    params(("c" = CommunityId, Path)),
    request_body = rest::NewClaimRequest,
    responses(
        (status = 201, description = "The request", body = rest::ClaimRequest),
        (status = 409, description = "`conflict`"),
    )
)]
async fn request_claim(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(request): ApiJson<rest::NewClaimRequest>,
) -> ApiResult<(StatusCode, Json<rest::ClaimRequest>)> {
    Ok((StatusCode::CREATED, Json(app.communities.imported_people().request_claim(caller, id, request).await?)))
}

/// The owner declines a request, or its author withdraws it.
#[route(
    delete, path = "/v1/communities/{c}/claim-requests/{id}", tag = "claims",
    params(("c" = CommunityId, Path), ("id" = EntryId, Path)),
    responses((status = 204, description = "It is gone"))
)]
async fn delete_claim_request(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, request)): ApiPath<(CommunityId, EntryId)>,
) -> ApiResult<StatusCode> {
    app.communities.imported_people().delete_claim_request(caller, id, request).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Previews a personal claim link. The token is sent in the body to keep it out of logs.
#[route(
    post, path = "/v1/claims/preview", tag = "claims", security(()),
    request_body = rest::ClaimToken,
    responses(
        (status = 200, description = "The community and the person", body = rest::ClaimOffer),
        (status = 404, description = "`not_found`"),
    )
)]
async fn claim_offer(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(link): ApiJson<rest::ClaimToken>,
) -> ApiResult<Json<rest::ClaimOffer>> {
    record_limit(&parts, app.limits.page(peer.0, app.now()))?;
    Ok(Json(app.communities.imported_people().claim_offer(&link.token).await?))
}

/// Claims the person of a personal link for the caller, who joins the community.
#[route(
    post, path = "/v1/claims", tag = "claims",
    request_body = rest::ClaimToken,
    responses(
        (status = 200, description = "The community", body = rest::Joined),
        (status = 404, description = "`not_found`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn claim_by_link(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiJson(link): ApiJson<rest::ClaimToken>,
) -> ApiResult<Json<rest::Joined>> {
    Ok(Json(app.communities.imported_people().claim_by_link(caller, &link.token).await?))
}

/// Creates an account with the display name of a personal link's person, claims that person, and signs in. The link
/// counts as an invite.
#[route(
    post, path = "/v1/claims/register", tag = "claims", security(()),
    request_body = rest::RegisterByClaim,
    responses(
        (status = 201, description = "Signed in", body = rest::SignedIn),
        (status = 403, description = "`forbidden`"),
        (status = 404, description = "`not_found`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn register_by_claim(
    State(app): State<App>,
    peer: Peer,
    parts: Parts,
    ApiJson(body): ApiJson<rest::RegisterByClaim>,
) -> ApiResult<Response> {
    record_limit(&parts, app.limits.anonymous(peer.0, None, app.now()))?;
    let user = app.auth.admit_by_claim(&app.communities.imported_people(), body).await?;
    let signed = app.auth.begin(&user, device(&parts.headers, peer)).await?;
    Ok(signed_in(&app, &parts, StatusCode::CREATED, signed))
}

/// A link to a message on another platform.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct MovedQuery {
    /// The link, or its path.
    url: String,
}

/// Resolves a link from the old platform to the imported message, if the caller can read it.
#[route(
    get, path = "/v1/moved", tag = "claims",
    params(MovedQuery),
    responses((status = 200, description = "The message", body = rest::MovedMessage))
)]
async fn moved_message(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<MovedQuery>,
) -> ApiResult<Json<rest::MovedMessage>> {
    for id in imported_ids(&optional_line("url", query.url, 2_000)?) {
        for (room, seq) in app.store().find_imported(&id).await? {
            match app.hub.rooms().message(caller, room, seq).await {
                Ok(_) => return Ok(Json(rest::MovedMessage { room, seq })),
                Err(refusal) if refusal.retryable => return Err(refusal.into()),
                Err(_) => {}
            }
        }
    }
    Err(Refusal::not_found("message").into())
}
