//! What every connection of a node shares.

use std::sync::Arc;

use hubbub_actors::Hub;
use tokio_util::{sync::CancellationToken, task::TaskTracker};

use crate::{auth::Auth, clock::millis, config::NodeConfig, meters::EdgeMeters, state::App};

/// How connections are treated.
#[derive(Debug, Clone)]
pub struct EdgeConfig {
    /// The node's name, told in `hello`.
    pub node: String,
    /// Milliseconds between two heartbeats of a client.
    pub heartbeat_ms: u64,
    /// Origins of pages that may connect, beside our own.
    pub origins: Vec<String>,
    /// Whether clients are limited in how much they ask.
    pub rate_limits: bool,
    /// Milliseconds within which clients are told to come back when the node stops.
    pub reconnect_after_ms: u64,
}

/// What every connection of this node shares.
#[derive(Debug)]
pub struct Edge {
    /// The actors.
    pub hub: Hub,
    /// Verifies tokens.
    pub auth: Auth,
    /// How connections are treated.
    pub config: EdgeConfig,
    /// What is measured of connections.
    pub meters: Arc<EdgeMeters>,
    /// The tasks of all connections.
    pub connections: TaskTracker,
    /// Cancelled when the node stops: new connections are refused. Sessions learn of it from the actors.
    pub stopping: CancellationToken,
}

impl Edge {
    /// What connections to the node of `app` share.
    #[must_use]
    pub fn start(app: &App, config: &NodeConfig, stopping: &CancellationToken) -> Arc<Self> {
        Arc::new(Self {
            hub: app.hub.clone(),
            auth: app.auth.clone(),
            config: EdgeConfig {
                node: format!("n{}", app.placement.this_node()),
                heartbeat_ms: millis(config.edge.heartbeat),
                origins: config.edge.origins.clone(),
                rate_limits: config.edge.rate_limits,
                reconnect_after_ms: millis(config.edge.reconnect_after),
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
