//! The background tasks that run until a node stops.

use std::{sync::Arc, time::Duration};

use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::{
    backup_runs, config::urls, disk::Disk, edge::shared::Edge, limits::shared, node_status, search,
    startup::Startup, state::App, store_cluster::of,
};

/// The tasks.
#[derive(Debug)]
pub(super) struct Background([JoinHandle<()>; 9]);

impl Background {
    /// Starts them. They end when `edge` stops.
    pub(super) fn start(app: &App, edge: &Arc<Edge>, startup: &Startup) -> Self {
        node_status::publish(app, edge.clone());
        app.uploaded_export.remove_leftovers();
        let stopping = &edge.stopping;
        Self([
            tokio::spawn(Disk::of(&startup.data_dir, &startup.config.store).watch(stopping.clone())),
            tokio::spawn(share_counts(app.clone(), stopping.clone())),
            tokio::spawn(backup_runs::make_backups(app.clone(), stopping.clone())),
            tokio::spawn(search::follow(app.search.clone(), startup.data_dir.join("search"), stopping.clone())),
            tokio::spawn(notify(app.clone(), stopping.clone())),
            tokio::spawn(continue_files(app.clone(), stopping.clone())),
            tokio::spawn(send_webhooks(app.clone(), stopping.clone())),
            tokio::spawn(keep_accounts(app.clone(), stopping.clone())),
            tokio::spawn(stay_connected(app.clone(), stopping.clone())),
        ])
    }

    /// Returns when all have ended.
    pub(super) async fn ended(self) {
        for task in self.0 {
            let _ = task.await;
        }
    }
}

/// How soon an idle node reconnects after its database restarts.
const RECONNECT_EVERY: Duration = Duration::from_secs(2);

/// Keeps a single node connected to its database while it is idle, so that `ensure_unused` finds it.
async fn stay_connected(app: App, stopping: CancellationToken) {
    if app.member.get().is_some() || app.settings.store == urls::EMBEDDED {
        return;
    }
    let read_now_and_then = async {
        loop {
            tokio::time::sleep(RECONNECT_EVERY).await;
            // Requests and `/readyz` report an unreachable store.
            let _ = of(app.store()).await;
        }
    };
    stopping.run_until_cancelled(read_now_and_then).await;
}

async fn share_counts(app: App, stopping: CancellationToken) {
    shared::share_counts(&app.limits, &*app.clock, stopping).await;
}

/// Decides notifications and pushes them, gives reminders, and sends scheduled messages.
async fn notify(app: App, stopping: CancellationToken) {
    let personal = app.hub.personal();
    let all = async { tokio::join!(app.hub.notifications().follow(), personal.run(), app.push.run()) };
    stopping.run_until_cancelled(Box::pin(all)).await;
}

async fn continue_files(app: App, stopping: CancellationToken) {
    stopping.run_until_cancelled(Box::pin(app.files.run())).await;
}

async fn send_webhooks(app: App, stopping: CancellationToken) {
    stopping.run_until_cancelled(Box::pin(app.webhooks.run())).await;
}

/// Sends mail, follows the signing keys, and cleans up credentials and the security log.
async fn keep_accounts(app: App, stopping: CancellationToken) {
    stopping.run_until_cancelled(Box::pin(async { tokio::join!(app.mail.run(), app.auth.run_upkeep()) })).await;
}
