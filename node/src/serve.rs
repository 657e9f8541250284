//! `hubbub serve`: starts the parts of a node, serves clients, and closes the parts in the reverse order.

mod announcing;
mod background;
mod listeners;
mod signals;
pub(crate) mod starting;

use std::{path::Path, sync::Arc, time::Duration};

use hubbub_base::{config::NodeConfig, datadir::DataDir, failure::Failure, logs::Levels, store::location};
use hubbub_operations::store_upgrade;
use tokio_util::sync::CancellationToken;

use self::{listeners::Listeners, signals::Signals};
use crate::{edge::shared::Edge, node::Node};

/// How long a stopping node waits for its connections to end.
const CONNECTIONS_END_WITHIN: Duration = Duration::from_secs(20);

/// Runs a node until it is told to stop, or its cluster no longer accepts it.
///
/// # Errors
/// A sentence with the remedy.
pub async fn serve(data_dir: &Path, config: NodeConfig, levels: Arc<Levels>) -> Result<(), Failure> {
    if !config.edge.rate_limits {
        tracing::warn!("rate limits are OFF: anyone may ask as much as they like");
    }
    let data = DataDir::lock(data_dir)?;
    let mut signals = Signals::listen();
    let stopping = CancellationToken::new();

    // Until they are opened below, the listeners respond with what the node is waiting for.
    let listeners = Listeners::start(data_dir, config, &stopping)?;
    let startup = listeners.startup();
    let start = async {
        store_upgrade::before_serving(&data, &startup.config.store).await?;
        Node::start(&startup, data, levels).await
    };
    let started = tokio::select! {
        node = Box::pin(start) => Some(node?),
        () = signals.stop() => None,
    };
    let Some(node) = started else {
        tracing::info!("stopped before it served");
        return Ok(());
    };
    location::record_use(data_dir, &startup.config.store.url);
    let edge = Edge::start(&node.app, &startup.config.edge, &stopping);
    let background = background::start(&node.app, &edge, &startup, listeners.acme());
    node.serve_cluster(&stopping);
    listeners.open(&node.app, &edge).await?;

    let outcome = signals::until_stopped(&mut signals, node.app.member.get()).await;

    listeners.report_stopping(outcome.as_ref().err());
    node.leave_cluster().await;
    tracing::info!("stopping: clients are told to come back");
    stopping.cancel();
    let connections = async {
        let ended = async { tokio::join!(background, edge.ended(), listeners.ended()) };
        if tokio::time::timeout(CONNECTIONS_END_WITHIN, ended).await.is_err() {
            tracing::warn!("some connections did not end in {CONNECTIONS_END_WITHIN:?} and are cut");
        }
    };
    node.close(startup.config.edge.reconnect_after, connections).await;
    tracing::info!("stopped");
    outcome
}
