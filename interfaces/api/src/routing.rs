//! Collects handlers into a router: `#[route]` declares a route, and `routes!` lists those of a file.

use axum::{
    Router,
    extract::Request,
    handler::Handler,
    http::Method,
    response::Response,
    routing::{MethodFilter, on},
};
use futures_util::future::BoxFuture;
pub(crate) use hubbub_api_macros::{route, routes};
use hubbub_app::state::App;

/// One operation. All have this one type, so that axum's service types are compiled once and not for each handler.
#[derive(Clone)]
pub(crate) struct Route {
    pub(crate) method: Method,
    pub(crate) path: &'static str,
    pub(crate) handler: fn(Request, App) -> BoxFuture<'static, Response>,
}

impl Handler<(), App> for Route {
    type Future = BoxFuture<'static, Response>;

    fn call(self, request: Request, app: App) -> Self::Future {
        (self.handler)(request, app)
    }
}

/// A router, with the list of its operations.
#[derive(Default)]
pub(crate) struct Routes {
    pub(crate) router: Router<App>,
    /// The path and method of each route.
    pub(crate) operations: Vec<(String, Method)>,
    #[cfg(feature = "openapi")]
    pub(crate) descriptions: Vec<fn() -> utoipa::openapi::OpenApi>,
}

impl Routes {
    pub(crate) fn new(routes: &[Route]) -> Self {
        let mut all = Self::default();
        for route in routes {
            let method = MethodFilter::try_from(route.method.clone()).expect("routes use standard methods");
            all.router = all.router.route(route.path, on(method, route.clone()));
            all.operations.push((route.path.to_owned(), route.method.clone()));
        }
        all
    }

    #[cfg(feature = "openapi")]
    pub(crate) fn described_by(mut self, description: fn() -> utoipa::openapi::OpenApi) -> Self {
        self.descriptions.push(description);
        self
    }

    pub(crate) fn merge(mut self, other: Self) -> Self {
        self.router = self.router.merge(other.router);
        self.operations.extend(other.operations);
        #[cfg(feature = "openapi")]
        self.descriptions.extend(other.descriptions);
        self
    }
}
