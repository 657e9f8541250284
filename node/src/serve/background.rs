//! What a node does beside requests until it stops.

use std::sync::Arc;

use tokio::task::JoinHandle;

use crate::{
    backup::schedule, disk::Disk, edge::shared::Edge, http::limits::shared, node_status, search, startup::Startup,
    state::App, store_cluster,
};

/// The tasks.
#[derive(Debug)]
pub(super) struct Background([JoinHandle<()>; 5]);

impl Background {
    /// Starts them. They end when `edge` stops.
    pub(super) fn start(app: &App, edge: &Arc<Edge>, startup: &Startup) -> Self {
        node_status::publish(app, edge.clone());
        let stopping = &edge.stopping;
        Self([
            tokio::spawn(Disk::of(&startup.data_dir, &startup.config.store).watch(stopping.clone())),
            tokio::spawn(shared::share_counts(app.clone(), stopping.clone())),
            tokio::spawn(schedule::make_backups(app.clone(), stopping.clone())),
            tokio::spawn(search::follow(app.search.clone(), startup.data_dir.join("search"), stopping.clone())),
            tokio::spawn(store_cluster::stay_connected(app.clone(), stopping.clone())),
        ])
    }

    /// Returns when all have ended.
    pub(super) async fn ended(self) {
        for task in self.0 {
            let _ = task.await;
        }
    }
}
