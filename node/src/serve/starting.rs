//! Answers requests while a node starts.
//!
//! The listeners accept connections from the first moment. A request that arrives while the store is opened, or while a member
//! waits for its cluster, is held for up to [`PATIENCE`]; after that it is refused with the reason for the wait. Operators can
//! see the cluster and the doctor's findings meanwhile.

use std::{sync::Arc, time::Duration};

use axum::{
    Json, Router,
    extract::{Request, State},
    response::{IntoResponse, Response},
    routing::get,
};
use hubbub_protocol::error::{ErrorCode, Refusal};
use tokio::sync::SetOnce;
use tower::ServiceExt;

use crate::{
    doctor::{Report, collect},
    http::{admin_nodes::ClusterView, error::ApiError},
    startup::Startup,
    state::Settings,
};

/// How long a request waits for the node to be up: most starts take less.
pub(crate) const PATIENCE: Duration = Duration::from_secs(1);

/// How long a client is told to wait before retrying.
const RETRY_MS: u64 = 1_000;

impl Startup {
    fn refusal(&self) -> ApiError {
        Refusal::new(ErrorCode::Unavailable, self.waits_for()).after_ms(RETRY_MS).into()
    }

    /// What operators can see before the node is up.
    pub(super) fn operator_routes(self: &Arc<Self>) -> Router {
        Router::new()
            .route("/v1/admin/settings", get(settings))
            .route("/v1/admin/cluster", get(cluster))
            .route("/v1/admin/doctor", get(doctor))
            .with_state(self.clone())
    }
}

async fn settings(State(startup): State<Arc<Startup>>) -> Json<Settings> {
    Json(Settings::of(&startup.config))
}

pub(crate) async fn cluster(State(startup): State<Arc<Startup>>) -> Response {
    match startup.member() {
        Some(member) => Json(ClusterView::of(member)).into_response(),
        None => startup.refusal().into_response(),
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
        Router::new().fallback(async move |request: Request| {
            let routes = self.open.get().unwrap_or(&before).clone();
            routes.oneshot(request).await
        })
    }

    async fn wait(&self, request: Request) -> Response {
        match tokio::time::timeout(PATIENCE, self.open.wait()).await {
            Ok(routes) => routes.clone().oneshot(request).await.into_response(),
            Err(_) => self.startup.refusal().into_response(),
        }
    }
}
