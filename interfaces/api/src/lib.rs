#![doc = include_str!("../README.md")]

pub mod accounts;
pub mod admin;
pub mod communities;
pub mod error;
pub mod extract;
pub mod files;
pub mod guard;
pub mod integrations;
pub mod messages;
pub mod moderation;
pub mod personal;
pub mod rooms;
mod zipped;

#[cfg(feature = "testing")]
pub mod testing;

use std::sync::{Arc, LazyLock};

use axum::{Extension, Router, extract::DefaultBodyLimit, http::Method, middleware};
use hubbub_app::{meters::routes::operations_of, state::App};
use hubbub_base::net::unread_bodies::discard_unread;
use tower_http::catch_panic::CatchPanicLayer;
use utoipa::{
    Modify, OpenApi,
    openapi::security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityScheme},
};
use utoipa_axum::router::OpenApiRouter;

use self::{
    accounts::well_known,
    extract::{body, cookies, path, signed_in},
};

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

/// Every route, with its description.
fn routes() -> (Router<App>, utoipa::openapi::OpenApi) {
    let (router, mut api) = OpenApiRouter::with_openapi(Api::openapi())
        .merge(accounts::routes())
        .merge(admin::routes())
        .merge(communities::routes())
        .merge(files::routes())
        .merge(integrations::routes())
        .merge(messages::routes())
        .merge(moderation::routes())
        .merge(personal::routes())
        .merge(rooms::routes())
        .split_for_parts();
    error::describe_error_bodies(&mut api);
    (router, api)
}

/// What a process keeps of [`routes`], which takes much of a node's start.
struct Built {
    router: Router<App>,
    description: well_known::Description,
    operations: Vec<(String, Method)>,
}

static BUILT: LazyLock<Built> = LazyLock::new(|| {
    let (router, api) = routes();
    Built { router, description: well_known::Description::of(&api), operations: operations_of(&api) }
});

/// The path and method of every route.
#[must_use]
pub fn operations() -> &'static [(String, Method)] {
    &BUILT.operations
}

/// The OpenAPI document.
#[must_use]
pub fn openapi() -> utoipa::openapi::OpenApi {
    routes().1
}

/// The router of the public listener. The server must supply each connection's address
/// (`into_make_service_with_connect_info::<SocketAddr>()` or an `Extension(ConnectInfo(..))`); requests without one
/// are not counted by address.
pub fn public(app: &App) -> Router {
    let router = BUILT
        .router
        .clone()
        .fallback(guard::no_such_path)
        .method_not_allowed_fallback(guard::no_such_method)
        .layer(CatchPanicLayer::custom(guard::panicked))
        .layer(DefaultBodyLimit::max(body::BODY_BYTES_MAX))
        .layer(Extension(BUILT.description.clone()))
        .layer(middleware::from_fn_with_state(Arc::clone(app), guard::wrap));
    path::by_plain_paths(router.with_state(Arc::clone(app)))
}

/// The router of the node's own socket. It has the same paths, and treats every caller as an operator.
pub fn over_socket(app: &App) -> Router {
    as_operator(public(app))
}

fn as_operator(router: Router) -> Router {
    discard_unread(router.layer(Extension(signed_in::OverSocket)))
}
