#![doc = include_str!("../README.md")]
#![cfg_attr(
    not(feature = "openapi"),
    allow(unused_imports, dead_code, reason = "some types appear only in descriptions")
)]

pub mod accounts;
pub mod admin;
pub mod communities;
#[cfg(feature = "openapi")]
mod description;
pub mod error;
pub mod extract;
pub mod files;
pub mod guard;
pub mod integrations;
pub mod messages;
pub mod moderation;
pub mod personal;
pub mod rooms;
mod routing;
mod zipped;

#[cfg(feature = "testing")]
pub mod testing;

use std::sync::LazyLock;

use axum::{Extension, Router, extract::DefaultBodyLimit, http::Method, middleware};
use hubbub_app::state::App;
use hubbub_base::net::unread_bodies::discard_unread;
use tower_http::catch_panic::CatchPanicLayer;

use self::{
    extract::{body, path, signed_in},
    routing::Routes,
};

static ROUTES: LazyLock<Routes> = LazyLock::new(|| {
    accounts::routes()
        .merge(admin::routes())
        .merge(communities::routes())
        .merge(files::routes())
        .merge(integrations::routes())
        .merge(messages::routes())
        .merge(moderation::routes())
        .merge(personal::routes())
        .merge(rooms::routes())
});

/// The path and method of every route.
#[must_use]
pub fn operations() -> &'static [(String, Method)] {
    &ROUTES.operations
}

/// The OpenAPI document.
#[cfg(feature = "openapi")]
#[must_use]
pub fn openapi() -> utoipa::openapi::OpenApi {
    description::describe(&ROUTES)
}

/// The router of the public listener. The server must supply each connection's address
/// (`into_make_service_with_connect_info::<SocketAddr>()` or an `Extension(ConnectInfo(..))`); requests without one
/// are not counted by address.
pub fn public(app: &App) -> Router {
    let router = ROUTES
        .router
        .clone()
        .fallback(guard::no_such_path)
        .method_not_allowed_fallback(guard::no_such_method)
        .layer(CatchPanicLayer::custom(guard::panicked))
        .layer(DefaultBodyLimit::max(body::BODY_BYTES_MAX))
        .layer(middleware::from_fn_with_state(app.clone(), guard::wrap));
    path::by_plain_paths(router.with_state(app.clone()))
}

/// The router of the node's own socket. It has the same paths, and treats every caller as an operator.
pub fn over_socket(app: &App) -> Router {
    as_operator(public(app))
}

fn as_operator(router: Router) -> Router {
    discard_unread(router.layer(Extension(signed_in::OverSocket)))
}
