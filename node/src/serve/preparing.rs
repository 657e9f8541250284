//! What a node does before it opens its store.

use std::time::Duration;

use hubbub_base::{
    datadir::DataDir,
    failure::Failure,
    store::{location, schemas::Schemas},
};
use hubbub_operations::{formation, membership, regions, startup::Startup, store_upgrade};

/// Attempts at a start that fails transiently, and the delay between them.
const TRIES_MAX: u32 = 3;
const PAUSE: Duration = Duration::from_secs(1);

/// Upgrades the store. With `cluster.secret`, also waits for the database, and founds or joins the cluster.
pub(super) async fn prepare(data: &DataDir, startup: &Startup) -> Result<(), Failure> {
    let config = &startup.config;
    if config.cluster.secret.0.is_empty() {
        if !config.cluster.other_region.is_empty() {
            return Err(Failure::Usage(
                "`cluster.other_region` needs `cluster.secret`: set it on all nodes".to_owned(),
            ));
        }
        return store_upgrade::before_serving(data, &config.store).await;
    }
    membership::needs_database(data.path(), &config.store, "form a cluster by `cluster.secret`")?;
    location::check_not_left(data.path(), &config.store).await?;
    for _ in 1..TRIES_MAX {
        match Box::pin(form(data, startup)).await {
            // The database may have gone away in between: the next try waits for it.
            Err(Failure::Failed(why)) => tracing::warn!("{why}"),
            formed => return formed,
        }
        tokio::time::sleep(PAUSE).await;
    }
    Box::pin(form(data, startup)).await
}

async fn form(data: &DataDir, startup: &Startup) -> Result<(), Failure> {
    let config = &startup.config;
    let on_wait = |what: Option<String>| startup.wait_for(what);
    regions::wait_until_usable(&startup.data_dir, &config.cluster, &config.store, &on_wait).await?;
    location::check(data.path(), &config.store).await?;
    formation::check_secret(data, &config.cluster, &config.store).await?;
    store_upgrade::database(&config.store, Schemas::of(data.path(), &config.store).await?).await?;
    formation::enter(data, &config.cluster, &config.store, &on_wait).await
}
