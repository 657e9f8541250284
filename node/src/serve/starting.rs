//! Answers requests while a node starts.
//!
//! The listeners accept connections from the first moment. A request that arrives while the store is opened, or while a
//! member waits for its cluster, is held for up to [`HOLD_TIMEOUT`]; after that it is refused with the reason for the
//! wait. Operators can see the cluster and the doctor's findings meanwhile.

use std::{sync::Arc, time::Duration};

use axum::{
    Json, Router,
    extract::{Request, State},
    http::{HeaderValue, header},
    middleware::map_response,
    response::{IntoResponse, Response},
    routing::get,
};
use hubbub_api::{admin::nodes::ClusterView, error::ApiError};
use hubbub_app::{
    doctor::{Report, collect},
    state::Settings,
};
use hubbub_operations::startup::Startup;
use hubbub_pages::web;
use hubbub_protocol::error::{ErrorCode, Refusal};
use tokio::sync::SetOnce;
use tower::ServiceExt;

/// How long a request waits for the node to be up: most starts take less.
pub(crate) const HOLD_TIMEOUT: Duration = Duration::from_secs(1);

/// How long a client is told to wait before retrying.
const RETRY_MS: u64 = 1_000;

fn still_starting(startup: &Startup) -> ApiError {
    Refusal::new(ErrorCode::Unavailable, startup.waits_for()).after_ms(RETRY_MS).into()
}

async fn forbid_sniffing(mut response: Response) -> Response {
    response.headers_mut().insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

/// What operators can see before the node is up.
pub(super) fn operator_routes(startup: &Arc<Startup>) -> Router {
    Router::new()
        .route("/v1/admin/settings", get(settings))
        .route("/v1/admin/cluster", get(cluster))
        .route("/v1/admin/doctor", get(doctor))
        .with_state(startup.clone())
}

async fn settings(State(startup): State<Arc<Startup>>) -> Json<Settings> {
    Json(Settings::of(&startup.config))
}

pub(crate) async fn cluster(State(startup): State<Arc<Startup>>) -> Response {
    match startup.member() {
        Some(member) => Json(ClusterView::of(member)).into_response(),
        None => still_starting(&startup).into_response(),
    }
}

async fn doctor(State(startup): State<Arc<Startup>>) -> Json<Report> {
    Json(Report::of(&collect::starting(&startup).await))
}

/// The routes of one listener, replaced once when the node has started.
#[derive(Debug)]
pub(crate) struct StartupRouter {
    startup: Arc<Startup>,
    open: SetOnce<Router>,
}

impl StartupRouter {
    /// Creates a router that responds with what the node is waiting for.
    #[must_use]
    pub(crate) fn new(startup: &Arc<Startup>) -> Arc<Self> {
        Arc::new(Self { startup: startup.clone(), open: SetOnce::new() })
    }

    /// Switches to `routes`.
    pub(crate) fn open(&self, routes: Router) {
        // Only the first call takes effect; a node starts once.
        let _ = self.open.set(routes);
    }

    /// The listener's router. While the node starts, `before` is served and other requests wait.
    pub(crate) fn routes(self: Arc<Self>, before: Router) -> Router {
        let closed = self.clone();
        let before = before.fallback(async move |request| closed.wait(request).await);
        let before = before.layer(map_response(forbid_sniffing));
        Router::new().fallback(async move |request: Request| {
            let routes = self.open.get().unwrap_or(&before).clone();
            routes.oneshot(request).await
        })
    }

    async fn wait(&self, request: Request) -> Response {
        match tokio::time::timeout(HOLD_TIMEOUT, self.open.wait()).await {
            Ok(routes) => routes.clone().oneshot(request).await.into_response(),
            Err(_) => {
                let page = web::waiting_page(&request).filter(|_| self.startup.is_waiting());
                page.unwrap_or_else(|| still_starting(&self.startup).into_response())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use axum::{
        Router,
        body::{Body, to_bytes},
        extract::Request,
        http::StatusCode,
        routing::get,
    };
    use hubbub_base::config::NodeConfig;
    use tower::ServiceExt as _;

    use super::*;

    async fn fetch(routes: &Router, path: &str) -> (StatusCode, String) {
        let request = Request::builder().uri(path).body(Body::empty()).expect("a request");
        let response = routes.clone().oneshot(request).await.expect("infallible");
        let (head, body) = response.into_parts();
        let body = to_bytes(body, 10_000).await.expect("short");
        (head.status, String::from_utf8_lossy(&body).into_owned())
    }

    #[tokio::test(start_paused = true)]
    async fn request_during_startup_waits_then_gets_reason() {
        let startup = Startup::of(Path::new("/data"), &NodeConfig::default());
        let router = StartupRouter::new(&startup);
        let routes = router.clone().routes(Router::new().route("/healthz", get(async || "runs")));
        assert_eq!(fetch(&routes, "/healthz").await, (StatusCode::OK, "runs".to_owned()));
        let begun = tokio::time::Instant::now();
        let (status, body) = fetch(&routes, "/v1/me").await;
        assert_eq!((status, begun.elapsed()), (StatusCode::SERVICE_UNAVAILABLE, HOLD_TIMEOUT));
        assert!(body.contains("it opens its store") && body.contains("unavailable"), "{body}");
        let up = Router::new().route("/v1/me", get(async || "ada")).route("/healthz", get(async || "serves"));
        let (early, ()) = tokio::join!(fetch(&routes, "/v1/me"), async {
            tokio::time::sleep(HOLD_TIMEOUT / 2).await;
            router.open(up);
        });
        assert_eq!(early, (StatusCode::OK, "ada".to_owned()), "it was up in time");
        assert_eq!(fetch(&routes, "/healthz").await.1, "serves");
    }
}
