//! REST: the router, assembled from one file per subject, and the OpenAPI document generated from it.
//!
//! Every route is a handler with `#[utoipa::path]`, collected by `routes!`. There is no other way into the router,
//! so `GET /v1/openapi.json` describes exactly the paths that exist. The edge adds the web page, the socket and the
//! health checks to the router from [`public`]; they are not wrapped by [`guard::wrap`].
//!
//! # Invariants
//!
//! * Every response has the documented shape, whatever went wrong ([`guard`]).
//! * A handler extracts bodies with [`body::ApiJson`], queries with [`query::ApiQuery`], paths with
//!   [`path::ApiPath`] and its caller with [`signed_in::SignedIn`]. It never uses axum's own extractors, which
//!   would respond in plain text.
//! * Pages on other sites may not call the API: there is no CORS.

pub mod admin;
pub mod admin_actors;
pub mod admin_archive;
pub mod admin_cluster;
pub mod admin_communities;
pub mod admin_doctor;
pub mod admin_files;
pub mod admin_hot;
pub mod admin_jobs;
pub mod admin_logs;
pub mod admin_nodes;
pub mod admin_people;
pub mod admin_search;
pub mod admin_security;
pub mod admin_users;
mod audited;
pub mod auth;
pub mod automod;
pub mod blocks;
pub mod body;
pub mod bots;
pub mod claims;
pub mod communities;
pub mod cookies;
pub mod directory;
pub mod downloads;
pub mod emoji;
pub mod error;
pub mod events;
pub mod factors;
pub mod file_rules;
pub mod files;
pub mod forwards;
pub mod guard;
pub mod hooks;
pub mod inbox;
pub mod invites;
pub mod link_previews;
pub mod mail;
pub mod member_lists;
pub mod messages;
pub mod notification_levels;
pub mod oidc;
pub mod overwrites;
pub mod path;
pub mod peer;
pub mod personal_data;
pub mod polls;
pub mod push;
pub mod query;
pub mod reports;
pub mod roles;
pub mod room_preferences;
pub mod rooms;
pub mod sanctions;
pub mod saved;
pub mod scheduled;
pub mod search;
pub mod signed_in;
mod signing_in;
pub mod slowdown;
pub mod threads;
pub mod tokens;
pub mod users;
pub mod webhooks;
pub mod welcome;
pub mod well_known;
mod zipped;

use std::sync::Arc;

use axum::{Extension, Router, extract::DefaultBodyLimit, middleware};
use tower_http::catch_panic::CatchPanicLayer;
use utoipa::{
    Modify, OpenApi,
    openapi::security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityScheme},
};
use utoipa_axum::router::OpenApiRouter;

use crate::{net::unread_bodies::discard_unread, state::App};

/// Ways to authenticate a request.
struct Security;

impl Modify for Security {
    fn modify(&self, api: &mut utoipa::openapi::OpenApi) {
        let bearer = HttpBuilder::new().scheme(HttpAuthScheme::Bearer).bearer_format("JWT").build();
        let cookie = ApiKeyValue::with_description(
            cookies::ACCESS_COOKIE,
            "Set by signing in with the header X-CSRF; requests that change something carry it too.",
        );
        let components = api.components.get_or_insert_default();
        components.add_security_scheme("bearer", SecurityScheme::Http(bearer));
        components.add_security_scheme("cookie", SecurityScheme::ApiKey(ApiKey::Cookie(cookie)));
    }
}

#[derive(OpenApi)]
#[openapi(
    info(
        title = "Hubbub",
        description = "The REST interface of a Hubbub node. Errors are `{\"error\": {code, message, retryable, field?, retry_after_ms?}}`; lists are `{\"items\", \"next\"}`, paged by `?limit=&cursor=`.",
    ),
    components(schemas(error::ErrorBody)),
    modifiers(&Security),
    security(("bearer" = []), ("cookie" = [])),
)]
struct Api;

/// The routes that no page load, message or join calls: administration, settings and signing in.
///
/// This function and those that it calls are `#[inline]`, so that their handlers are compiled in the crate of the
/// command line, which release builds do not optimise (docs/decisions/0015-build-time.md).
#[inline]
fn rare_routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .merge(auth::rare_routes())
        .merge(users::rare_routes())
        .merge(communities::rare_routes())
        .merge(rooms::rare_routes())
        .merge(directory::routes())
        .merge(automod::routes())
        .merge(blocks::routes())
        .merge(overwrites::routes())
        .merge(reports::routes())
        .merge(roles::routes())
        .merge(sanctions::routes())
        .merge(threads::routes())
        .merge(polls::routes())
        .merge(forwards::routes())
        .merge(room_preferences::routes())
        .merge(saved::routes())
        .merge(scheduled::routes())
        .merge(inbox::routes())
        .merge(welcome::routes())
        .merge(emoji::routes())
        .merge(file_rules::routes())
        .merge(member_lists::routes())
        .merge(push::routes())
        .merge(tokens::routes())
        .merge(factors::routes())
        .merge(oidc::routes())
        .merge(mail::routes())
        .merge(link_previews::routes())
        .merge(admin_security::routes())
        .merge(claims::routes())
        .merge(webhooks::routes())
        .merge(hooks::routes())
        .merge(bots::routes())
        .merge(personal_data::routes())
        .merge(admin_people::routes())
        .merge(well_known::routes())
        .merge(admin::routes())
        .merge(admin_actors::routes())
        .merge(admin_users::routes())
        .merge(admin_communities::routes())
        .merge(admin_archive::routes())
        .merge(admin_cluster::routes())
        .merge(admin_nodes::routes())
        .merge(admin_doctor::routes())
        .merge(admin_hot::routes())
        .merge(admin_jobs::routes())
        .merge(admin_logs::routes())
        .merge(admin_search::routes())
        .merge(admin_files::routes())
}

/// Every route, with its description.
fn routes(rare: OpenApiRouter<App>) -> (Router<App>, utoipa::openapi::OpenApi) {
    let (router, mut api) = OpenApiRouter::with_openapi(Api::openapi())
        .merge(auth::routes())
        .merge(users::routes())
        .merge(communities::routes())
        .merge(invites::routes())
        .merge(rooms::routes())
        .merge(messages::routes())
        .merge(events::routes())
        .merge(notification_levels::routes())
        .merge(search::routes())
        .merge(files::routes())
        .merge(downloads::routes())
        .merge(rare)
        .split_for_parts();
    error::describe_error_bodies(&mut api);
    (router, api)
}

/// The OpenAPI document.
#[must_use]
#[inline]
pub fn openapi() -> utoipa::openapi::OpenApi {
    routes(rare_routes()).1
}

fn assembled(app: &App, rare: OpenApiRouter<App>) -> Router {
    let (router, api) = routes(rare);
    let router = router
        .fallback(guard::no_such_path)
        .method_not_allowed_fallback(guard::no_such_method)
        .layer(CatchPanicLayer::custom(guard::panicked))
        .layer(DefaultBodyLimit::max(body::BODY_BYTES_MAX))
        .layer(Extension(well_known::Description::of(&api)))
        .layer(middleware::from_fn_with_state(Arc::clone(app), guard::wrap));
    path::by_plain_paths(router.with_state(Arc::clone(app)))
}

/// The router of the public listener. The server must supply each connection's address
/// (`into_make_service_with_connect_info::<SocketAddr>()` or an `Extension(ConnectInfo(..))`); requests without one
/// are not counted by address.
#[inline]
pub fn public(app: &App) -> Router {
    assembled(app, rare_routes())
}

/// The router of the node's own socket. It has the same paths, and treats every caller as an operator.
#[inline]
pub fn over_socket(app: &App) -> Router {
    as_operator(public(app))
}

fn as_operator(router: Router) -> Router {
    discard_unread(router.layer(Extension(signed_in::OverSocket)))
}

#[cfg(test)]
mod tests;
