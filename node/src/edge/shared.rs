//! State shared by all connections of a node.

use std::sync::Arc;

use hubbub_actors::Hub;
use hubbub_app::{meters::EdgeMeters, state::App};
use hubbub_base::{clock::millis, config::EdgeSettings};
use hubbub_identity::{auth::Auth, oidc::Oidc};
use tokio_util::{sync::CancellationToken, task::TaskTracker};

/// Connection settings.
#[derive(Debug, Clone)]
pub struct EdgeConfig {
    /// The node's name, sent in `hello`.
    pub node: String,
    /// Milliseconds between two heartbeats of a client.
    pub heartbeat_ms: u64,
    /// Origins of pages that may connect, in addition to our own.
    pub origins: Vec<String>,
    /// Whether clients are rate-limited.
    pub rate_limits: bool,
    /// The window in which clients are told to reconnect when the node stops, in milliseconds.
    pub reconnect_after_ms: u64,
}

#[derive(Debug)]
pub struct Edge {
    /// The actors.
    pub hub: Hub,
    /// Accounts and sessions.
    pub auth: Auth,
    /// Verifies access tokens.
    pub oidc: Oidc,
    /// Connection settings.
    pub config: EdgeConfig,
    /// Connection metrics.
    pub meters: Arc<EdgeMeters>,
    /// The tasks of all connections.
    pub connections: TaskTracker,
    /// Cancelled when the node stops: new connections are refused. Sessions learn of it from the actors.
    pub stopping: CancellationToken,
}

impl Edge {
    /// Creates the state shared by the connections of `app`.
    #[must_use]
    pub fn start(app: &App, settings: &EdgeSettings, stopping: &CancellationToken) -> Arc<Self> {
        Arc::new(Self {
            hub: app.hub.clone(),
            auth: app.auth.clone(),
            oidc: app.oidc.clone(),
            config: EdgeConfig {
                node: format!("n{}", app.placement.this_node()),
                heartbeat_ms: millis(settings.heartbeat),
                origins: settings.origins.clone(),
                rate_limits: settings.rate_limits,
                reconnect_after_ms: millis(settings.reconnect_after),
            },
            meters: EdgeMeters::new(app.hub.meters().clone()),
            connections: TaskTracker::new(),
            stopping: stopping.clone(),
        })
    }

    /// Returns when the last connection has ended, once the node is stopping.
    pub async fn ended(&self) {
        self.connections.close();
        self.connections.wait().await;
    }
}
