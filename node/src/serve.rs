//! `hubbub serve`: starts the parts of a node, serves clients, and closes the parts in the reverse order.

mod announcing;
mod background;
mod ending;
mod listeners;
mod preparing;
pub mod restart;
mod signals;
pub(crate) mod starting;

use std::{path::Path, sync::Arc, time::Duration};

use hubbub_base::{config::NodeConfig, datadir::DataDir, failure::Failure, logs::Levels, store::location};
use tokio_util::sync::CancellationToken;

use self::{
    ending::{Ending, Upkeep},
    listeners::Listeners,
    restart::Restart,
    signals::Signals,
};
use crate::{edge::shared::Edge, node::Node};

/// How long a stopping node waits for its connections to end.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a node that restarts waits for its parts to close. Its store may not answer.
const RESTART_TIMEOUT: Duration = Duration::from_secs(2);

/// Runs a node until it is told to stop, its cluster no longer accepts it, or it has to restart.
///
/// # Errors
/// A sentence with the remedy.
pub async fn serve(data_dir: &Path, config: NodeConfig, levels: Arc<Levels>) -> Result<Option<Restart>, Failure> {
    if !config.edge.rate_limits {
        tracing::warn!("rate limits are OFF: clients can send unlimited requests");
    }
    let data = DataDir::lock(data_dir)?;
    let mut signals = Signals::listen();
    let stopping = CancellationToken::new();

    // Until they are opened below, the listeners respond with what the node is waiting for.
    let listeners = Listeners::start(data_dir, config, &stopping)?;
    let startup = listeners.startup();
    let restart = |why: &str| {
        tracing::warn!("the node restarts: {why}");
        Some(Restart { public: startup.config.listen.public, admin: startup.config.listen.admin })
    };
    let mut upkeep = Upkeep::start(&startup);
    let start = async {
        preparing::prepare(&data, &startup).await?;
        Node::start(&startup, data, levels).await
    };
    let started = tokio::select! {
        node = Box::pin(start) => node.map_err(|failure| upkeep.after_failed_start(&startup, failure)),
        ending = upkeep.ended() => Err(ending),
        () = signals.stop() => Err(Ending::Stopped),
    };
    let node = match started {
        Ok(node) => node,
        Err(Ending::Stopped) => {
            upkeep.sign_off(&startup).await;
            tracing::info!("stopped during startup");
            return Ok(None);
        }
        Err(Ending::Failed(failure)) => return Err(failure),
        Err(Ending::Restart(why)) => return Ok(restart(&why)),
    };
    location::record_use(data_dir, &startup.config.store.url);
    let edge = Edge::start(&node.app, &startup.config.edge, &stopping);
    let background = background::start(&node.app, &edge, &startup, listeners.acme());
    node.serve_cluster(&stopping);
    upkeep.sign_on(&node).await;
    listeners.open(&node.app, &edge).await?;

    let outcome = match Box::pin(ending::of_serving(&node, &startup, &mut signals, &mut upkeep)).await {
        Ending::Stopped => Ok(None),
        Ending::Failed(failure) => Err(failure),
        Ending::Restart(why) => Ok(restart(&why)),
    };
    let restarts = matches!(outcome, Ok(Some(_)));

    listeners.report_stopping(outcome.as_ref().err());
    if !restarts {
        node.leave_cluster().await;
    }
    if matches!(outcome, Ok(None)) {
        upkeep.sign_off(&startup).await;
    }
    tracing::info!("stopping: asking clients to reconnect");
    stopping.cancel();
    let connections = async {
        let ended = async { tokio::join!(background, edge.ended(), listeners.ended()) };
        if tokio::time::timeout(DRAIN_TIMEOUT, ended).await.is_err() {
            tracing::warn!("dropping connections that did not close within {DRAIN_TIMEOUT:?}");
        }
    };
    let continuity = node.continuity.clone();
    let close = Box::pin(node.close(startup.config.edge.reconnect_after, connections));
    if !restarts {
        close.await;
        tracing::info!("stopped");
        return outcome;
    }
    let stop = tokio::select! {
        _ = tokio::time::timeout(RESTART_TIMEOUT, close) => false,
        () = signals.stop() => true,
    };
    continuity.end();
    if stop {
        return Ok(None);
    }
    outcome
}
