//! What a node answers while it starts.
//!
//! Its listeners take connections from the first moment on. Who asks for something while the store is opened, or while
//! a member waits for its cluster, is answered by the node once it is up, or after [`PATIENCE`] is told what it waits
//! for. Operators see the cluster and the doctor's findings meanwhile.

use std::{
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
    time::Duration,
};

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
    config::NodeConfig,
    doctor::{Report, collect},
    http::{admin_nodes::ClusterView, error::ApiError},
    member::{Member, quorum::problem},
    net::Proxies,
    state::Settings,
};

/// How long a request waits for the node to be up: most starts take less.
const PATIENCE: Duration = Duration::from_secs(1);
/// When a client is told to ask again.
const RETRY_MS: u64 = 1_000;

/// A node that is starting.
pub struct Startup {
    /// Where its data is.
    pub data_dir: PathBuf,
    /// How it is set.
    pub config: NodeConfig,
    /// Who a client is behind a proxy.
    pub proxies: Arc<Proxies>,
    member: OnceLock<Arc<Member>>,
}

impl std::fmt::Debug for Startup {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Startup").field("data_dir", &self.data_dir).finish_non_exhaustive()
    }
}

impl Startup {
    /// The start of the node whose data is in `data_dir`.
    #[must_use]
    pub fn of(data_dir: &Path, config: &NodeConfig) -> Arc<Self> {
        let proxies = Proxies::of(&config.edge.trusted_proxies);
        let (data_dir, config) = (data_dir.to_owned(), config.clone());
        Arc::new(Self { data_dir, config, proxies, member: OnceLock::new() })
    }

    /// The node has begun to take part in its cluster, and may have to wait for it.
    pub fn set_member(&self, member: Arc<Member>) {
        // A node comes up once.
        let _ = self.member.set(member);
    }

    /// The member that it is, once it takes part.
    #[must_use]
    pub fn member(&self) -> Option<&Arc<Member>> {
        self.member.get()
    }

    /// What it waits for.
    #[must_use]
    pub fn waits_for(&self) -> String {
        let Some(member) = self.member() else {
            return "the node is starting: it opens its store, or upgrades it, as its log says".to_owned();
        };
        match problem(&member.cluster.status()) {
            Some(problem) => format!("the node is starting, and waits for its cluster: {problem}"),
            None => "the node is starting: its cluster takes it in".to_owned(),
        }
    }

    fn refusal(&self) -> ApiError {
        Refusal::new(ErrorCode::Unavailable, self.waits_for()).after_ms(RETRY_MS).into()
    }

    /// What operators can see before the node is up.
    pub fn operator_routes(self: &Arc<Self>) -> Router {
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

async fn cluster(State(startup): State<Arc<Startup>>) -> Response {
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
pub struct StartupRouter {
    startup: Arc<Startup>,
    open: SetOnce<Router>,
}

impl StartupRouter {
    /// One that answers what the node waits for.
    #[must_use]
    pub fn new(startup: &Arc<Startup>) -> Arc<Self> {
        Arc::new(Self { startup: startup.clone(), open: SetOnce::new() })
    }

    /// From now on `routes` answer.
    pub fn open(&self, routes: Router) {
        // The first holds; a node comes up once.
        let _ = self.open.set(routes);
    }

    /// What the listener serves: `before` while the node starts, and all else waits for the node.
    pub fn routes(self: Arc<Self>, before: Router) -> Router {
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

#[cfg(test)]
mod tests {
    use axum::{
        body::{Body, to_bytes},
        http::StatusCode,
    };

    use super::*;

    async fn asked(routes: &Router, path: &str) -> (StatusCode, String) {
        let request = Request::builder().uri(path).body(Body::empty()).expect("a request");
        let response = routes.clone().oneshot(request).await.expect("infallible");
        let (head, body) = response.into_parts();
        let body = to_bytes(body, 10_000).await.expect("short");
        (head.status, String::from_utf8_lossy(&body).into_owned())
    }

    #[tokio::test(start_paused = true)]
    async fn who_asks_a_node_that_starts_waits_for_a_moment_and_is_told_why() {
        let startup = Startup::of(Path::new("/data"), &NodeConfig::default());
        let router = StartupRouter::new(&startup);
        let routes = router.clone().routes(Router::new().route("/healthz", get(async || "runs")));
        assert_eq!(asked(&routes, "/healthz").await, (StatusCode::OK, "runs".to_owned()));
        let begun = tokio::time::Instant::now();
        let (status, body) = asked(&routes, "/v1/me").await;
        assert_eq!((status, begun.elapsed()), (StatusCode::SERVICE_UNAVAILABLE, PATIENCE));
        assert!(body.contains("it opens its store") && body.contains("unavailable"), "{body}");
        let up = Router::new().route("/v1/me", get(async || "ada")).route("/healthz", get(async || "serves"));
        let (early, ()) = tokio::join!(asked(&routes, "/v1/me"), async {
            tokio::time::sleep(PATIENCE / 2).await;
            router.open(up);
        });
        assert_eq!(early, (StatusCode::OK, "ada".to_owned()), "it was up in time");
        assert_eq!(asked(&routes, "/healthz").await.1, "serves");
    }
}
