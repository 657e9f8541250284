//! Operator routes for imported people, acting on behalf of the community's owner.

use axum::{Json, extract::State};
use hubbub_actors::briefs::user_brief;
use hubbub_app::state::App;
use hubbub_communities::Action;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    rest::{self, Page},
};

use crate::{
    accounts::claims::{self, PeopleQuery},
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        path::ApiPath,
        query::ApiQuery,
        signed_in::Operator,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![admin_list_people, admin_make_claim_links, admin_assign_claim, admin_undo_claim, admin_remove_person]
}

async fn as_owner(app: &App, id: CommunityId) -> ApiResult<Action> {
    let community = app.store().community(id).await?.ok_or_else(|| Refusal::not_found("community"))?;
    Ok(Action { by: community.owner, community: id, reason: Some("done by an operator".to_owned()) })
}

async fn person(app: &App, id: UserId) -> ApiResult<Json<rest::User>> {
    Ok(Json(user_brief(&app.store().user(id).await?.ok_or_else(|| Refusal::not_found("user"))?)))
}

/// Lists imported people.
#[route(
    get, path = "/v1/admin/communities/{c}/people", tag = "admin",
    params(("c" = CommunityId, Path), PeopleQuery),
    responses((status = 200, description = "A page of people", body = Page<rest::ImportedPerson>))
)]
async fn admin_list_people(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PeopleQuery>,
) -> ApiResult<Json<Page<rest::ImportedPerson>>> {
    query.page(&app, &as_owner(&app, id).await?).await
}

/// Creates personal claim links, replacing earlier ones.
#[route(
    post, path = "/v1/admin/communities/{c}/claim-links", tag = "admin",
    params(("c" = CommunityId, Path)),
    request_body = rest::NewClaimLinks,
    responses(
        (status = 200, description = "A page of links", body = Page<rest::ClaimLink>),
        (status = 409, description = "`conflict`"),
    )
)]
async fn admin_make_claim_links(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<CommunityId>,
    MaybeJson(request): MaybeJson<rest::NewClaimLinks>,
) -> ApiResult<Json<Page<rest::ClaimLink>>> {
    claims::links(&app, &as_owner(&app, id).await?, request).await
}

/// Gives an imported person's history to a member.
#[route(
    post, path = "/v1/admin/communities/{c}/people/{u}/claim", tag = "admin",
    params(("c" = CommunityId, Path), ("u" = UserId, Path)),
    request_body = rest::AssignClaim,
    responses(
        (status = 200, description = "The imported person", body = rest::User),
        (status = 409, description = "`conflict`"),
    )
)]
async fn admin_assign_claim(
    State(app): State<App>,
    _: Operator,
    ApiPath((id, user)): ApiPath<(CommunityId, UserId)>,
    ApiJson(request): ApiJson<rest::AssignClaim>,
) -> ApiResult<Json<rest::User>> {
    app.communities.imported_people().assign_claim(&as_owner(&app, id).await?, user, request.user).await?;
    person(&app, user).await
}

/// Undoes a claim.
#[route(
    post, path = "/v1/admin/communities/{c}/people/{u}/unclaim", tag = "admin",
    params(("c" = CommunityId, Path), ("u" = UserId, Path)),
    responses((status = 200, description = "The imported person", body = rest::User))
)]
async fn admin_undo_claim(
    State(app): State<App>,
    _: Operator,
    ApiPath((id, user)): ApiPath<(CommunityId, UserId)>,
) -> ApiResult<Json<rest::User>> {
    app.communities.imported_people().undo_claim(&as_owner(&app, id).await?, user).await?;
    person(&app, user).await
}

/// Removes the name or the messages of an imported person.
#[route(
    post, path = "/v1/admin/communities/{c}/people/{u}/remove", tag = "admin",
    params(("c" = CommunityId, Path), ("u" = UserId, Path)),
    request_body = rest::RemovePerson,
    responses(
        (status = 200, description = "It is removed", body = rest::Erased),
        (status = 409, description = "`conflict`"),
    )
)]
async fn admin_remove_person(
    State(app): State<App>,
    _: Operator,
    ApiPath((id, user)): ApiPath<(CommunityId, UserId)>,
    ApiJson(what): ApiJson<rest::RemovePerson>,
) -> ApiResult<Json<rest::Erased>> {
    Ok(Json(app.communities.personal_data().remove_person(&as_owner(&app, id).await?, user, what).await?))
}
