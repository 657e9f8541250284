//! Registers all background work of a serving node, and runs it. docs/jobs.md lists the kinds.

use std::sync::Arc;

use hubbub_app::{backup_runs, drill, node_status, state::App};
use hubbub_base::{clock, disk::Disk, limits::shared};
use hubbub_operations::startup::Startup;
use hubbub_search_service::Indexing;
use tokio::task::JoinHandle;

use crate::{acme::Acme, edge::shared::Edge};

/// Starts the work. The task ends soon after `edge` stops.
pub(super) fn start(app: &App, edge: &Arc<Edge>, startup: &Startup, acme: Option<&Arc<Acme>>) -> JoinHandle<()> {
    let counted = edge.clone();
    node_status::publish(app, move || counted.connections.len());
    app.uploaded_export.remove_leftovers();

    let mut runner = app.runner();
    let indexing = Indexing::register(&app.search, startup.data_dir.join("search"), &mut runner);
    backup_runs::register_jobs(app, &mut runner);
    drill::register_jobs(app, &mut runner);
    Disk::of(&startup.data_dir, &startup.config.store).register_jobs(&mut runner);
    clock::register_jobs(&app.store, &mut runner);
    if let Some(acme) = acme {
        acme.register_jobs(app.auth.credentials(), app.clock.clone(), &mut runner);
    }
    if app.hub.cache().status().configured {
        runner.repeat("share_rate_limits", app, |app| async move {
            Ok(shared::share_counts(&app.limits, &*app.clock).await)
        });
    }

    let (app, stopping) = (app.clone(), edge.stopping.clone());
    tokio::spawn(async move {
        runner.run(stopping).await;
        app.backups.stopped.cancel();
        indexing.close().await;
    })
}
