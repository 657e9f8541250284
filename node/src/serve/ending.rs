//! Why a node stops serving: a signal, its cluster, its store or its region.

use std::{future::pending, sync::Arc, time::Duration};

use hubbub_base::{config::urls::EMBEDDED, failure::Failure};
use hubbub_operations::{formation, regions::Regions, startup::Startup, store_cluster};
use tokio::{task::JoinHandle, time::timeout};

use super::signals::Signals;
use crate::node::Node;

/// How long a removed node waits to learn whether it was removed for being offline.
const REASON_TIMEOUT: Duration = Duration::from_secs(3);
/// How often a node without `cluster.secret` checks which cluster owns its database.
const OWNER_POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Why the node stops serving.
#[derive(Debug)]
pub(super) enum Ending {
    /// The node was told to stop.
    Stopped,
    /// It cannot go on.
    Failed(Failure),
    /// It starts again, for this reason.
    Restart(String),
}

/// The upkeep of a cluster that formed by itself.
pub(super) struct Upkeep(Option<JoinHandle<String>>);

impl Upkeep {
    /// Starts it, if the node has `cluster.secret`.
    pub(super) fn start(startup: &Arc<Startup>) -> Self {
        let (has_secret, startup) = (!startup.config.cluster.secret.0.is_empty(), startup.clone());
        Self(has_secret.then(|| {
            tokio::spawn(async move {
                let member = startup.wait_for_member().await;
                formation::keep_up(member, &startup.config.cluster, &startup.config.store).await
            })
        }))
    }

    /// Returns once the node's membership has ended.
    pub(super) async fn ended(&mut self) -> Ending {
        let Some(task) = &mut self.0 else { return pending().await };
        let why = task.await.unwrap_or_else(|panicked| panicked.to_string());
        self.0 = None;
        Ending::Restart(why)
    }

    /// Records that the node runs, without waiting for the next round.
    pub(super) async fn sign_on(&self, node: &Node) {
        if let (Some(_), Some(member)) = (&self.0, node.app.member.get()) {
            formation::roster::sign_on_at_start(node.app.store(), member).await;
        }
    }

    /// Ends it, and records that the node was told to stop, so that nobody misses it.
    pub(super) async fn sign_off(&mut self, startup: &Startup) {
        let (Some(task), Some(member)) = (self.0.take(), startup.member()) else { return };
        task.abort();
        drop(task.await);
        formation::roster::sign_off(member, &startup.config.store).await;
    }

    /// Handles a failed start. A node with the secret that was removed while offline rejoins.
    pub(super) fn after_failed_start(&self, startup: &Startup, failure: Failure) -> Ending {
        match failure {
            _ if startup.joins_anew.get().is_some() => Ending::Restart("it joins anew".to_owned()),
            Failure::Refused(_) if self.0.is_some() && startup.member().is_some() => {
                Ending::Restart("its cluster has removed it".to_owned())
            }
            failure => Ending::Failed(failure),
        }
    }
}

/// Returns when `node` is to stop serving.
pub(super) async fn of_serving(
    node: &Node,
    startup: &Startup,
    signals: &mut Signals,
    upkeep: &mut Upkeep,
) -> Ending {
    let (app, config) = (&node.app, &startup.config);
    let removed = async {
        let Some(member) = app.member.get() else { return pending().await };
        member.ended().await
    };
    let region = async {
        let Ok(Some(regions)) = Regions::of(&config.cluster, &config.store) else { return pending().await };
        app.region.run(&regions, app.store()).await
    };
    let disowned = async {
        let membership = app.member.get().map(|member| &member.membership);
        while config.store.url != EMBEDDED && config.cluster.secret.0.is_empty() {
            tokio::time::sleep(OWNER_POLL_INTERVAL).await;
            // A store without an owner is being restored or claimed, or cannot be read.
            if let Ok(Some(_)) = store_cluster::of(app.store()).await
                && let Err(conflict @ Failure::Conflict(_)) =
                    store_cluster::check(app.store(), &config.store.url, membership).await
            {
                return conflict;
            }
        }
        pending().await
    };
    let failure = tokio::select! {
        () = signals.stop() => return Ending::Stopped,
        ending = upkeep.ended() => return ending,
        why = region => return Ending::Restart(why),
        () = node.continuity.watch() => return Ending::Restart("its store has gone back in time".to_owned()),
        failure = removed => failure,
        failure = disowned => failure,
    };
    if upkeep.0.is_some()
        && let Ok(ending) = timeout(REASON_TIMEOUT, upkeep.ended()).await
    {
        return ending;
    }
    tracing::error!("{failure}");
    Ending::Failed(failure)
}
