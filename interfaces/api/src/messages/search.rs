//! Message search and query suggestions.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_protocol::rest::{SearchAnswer, SearchQuestion, SuggestQuestion, Suggestions};

use crate::{
    error::ApiResult,
    extract::{query::ApiQuery, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![search, suggest]
}

/// Searches the messages that the caller may read.
#[route(
    get, path = "/v1/search", tag = "search", params(SearchQuestion),
    responses(
        (status = 200, description = "A page of messages", body = SearchAnswer),
        (status = 400, description = "`bad_request`, with the place in `q`"),
        (status = 403, description = "`not_member`"),
        (status = 404, description = "`not_found`: the room or community"),
        (status = 503, description = "`busy`, `unavailable`"),
    )
)]
async fn search(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<SearchQuestion>,
) -> ApiResult<Json<SearchAnswer>> {
    Ok(Json(app.search.answer(caller, &query).await?))
}

/// Suggests completions for a partial search query.
#[route(
    get, path = "/v1/search/suggest", tag = "search", params(SuggestQuestion),
    responses(
        (status = 200, description = "Words, filters, people and rooms", body = Suggestions),
        (status = 503, description = "`busy`, `unavailable`"),
    )
)]
async fn suggest(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<SuggestQuestion>,
) -> ApiResult<Json<Suggestions>> {
    Ok(Json(app.search.suggest(caller, &query).await?))
}
