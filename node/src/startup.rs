//! The state of a node that is still starting, and what it is waiting for.

use std::{
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
};

use crate::{
    config::NodeConfig,
    member::{Member, quorum::problem},
    net::Proxies,
};

/// A node that is starting.
pub struct Startup {
    /// Where its data is.
    pub data_dir: PathBuf,
    /// Its configuration.
    pub config: NodeConfig,
    /// Identifies clients behind proxies.
    pub proxies: Arc<Proxies>,
    member: OnceLock<Arc<Member>>,
}

impl std::fmt::Debug for Startup {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Startup").field("data_dir", &self.data_dir).finish_non_exhaustive()
    }
}

impl Startup {
    /// The startup state of the node whose data is in `data_dir`.
    #[must_use]
    pub fn of(data_dir: &Path, config: &NodeConfig) -> Arc<Self> {
        let proxies = Proxies::of(&config.edge.trusted_proxies);
        let (data_dir, config) = (data_dir.to_owned(), config.clone());
        Arc::new(Self { data_dir, config, proxies, member: OnceLock::new() })
    }

    /// Records that the node has started participating in its cluster, and may have to wait for it.
    pub fn set_member(&self, member: Arc<Member>) {
        // A node comes up once.
        let _ = self.member.set(member);
    }

    /// The cluster member, once the node is participating.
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
}

#[cfg(test)]
mod tests {
    use axum::{
        Router,
        body::{Body, to_bytes},
        extract::Request,
        http::StatusCode,
        routing::get,
    };
    use tower::ServiceExt as _;

    use super::*;
    use crate::serve::starting::{PATIENCE, StartupRouter};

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
