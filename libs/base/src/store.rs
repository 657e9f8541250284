//! Opens the store that the configuration names.

pub mod location;
pub mod record;
pub mod restored;
pub mod schemas;

use std::{path::Path, sync::Arc};

use futures_util::future::BoxFuture;
use hubbub_storage::{PostgresConfig, PostgresStore, SqliteStore, Store, transfer::backup::unfinished};

pub use self::location::database_url;
use self::schemas::Schemas;
use crate::{
    config::{StoreConfig, urls::EMBEDDED},
    datadir::DataDir,
    failure::Failure,
};

/// Refuses to start with a new store if a restore to `file` did not finish: users would find an empty installation,
/// and the first visitor could create its owner account.
///
/// # Errors
/// [`Failure::Damaged`].
pub fn check_restored(file: &Path) -> Result<(), Failure> {
    let Some(part) = unfinished(file).filter(|_| !file.exists()) else { return Ok(()) };
    Err(Failure::Damaged(format!(
        "a backup was being restored to {} and that was broken off: repeat `hubbub backup restore`, or remove {} to begin \
         with an empty store",
        file.display(),
        part.display()
    )))
}

/// Opens the file in `data`, or the database that the URL names, and creates the store if there is none.
///
/// # Errors
/// A sentence with the remedy. A store of an earlier release is refused, see `store_upgrade`; so is one that the node has
/// moved away from, see [`location`].
pub fn open<'a>(data: &'a DataDir, config: &'a StoreConfig) -> BoxFuture<'a, Result<Arc<dyn Store>, Failure>> {
    Box::pin(async move {
        location::check(data.path(), config).await?;
        if config.url == EMBEDDED {
            let file = data.store();
            check_restored(&file)?;
            Schemas::of(data.path(), config).await?.ensure_not_older(&file.display().to_string())?;
            return Ok(SqliteStore::open(&file).await?.shared());
        }
        let url = database_url(config)?;
        let store = PostgresStore::open_without_upgrade(&url, connections(config)).await?.shared();
        let info = store.info().await?;
        if let Err(older) =
            (Schemas { from: info.schema, to: info.schema_known }).ensure_not_older(&url.to_string())
        {
            store.close().await;
            return Err(older);
        }
        Ok(store)
    })
}

/// The number of concurrent appenders.
#[must_use]
pub fn appenders(config: &StoreConfig) -> usize {
    if config.url == EMBEDDED { 1 } else { usize::from(config.lanes) }
}

/// How many database connections to open.
#[must_use]
pub fn connections(config: &StoreConfig) -> PostgresConfig {
    PostgresConfig {
        lanes: usize::from(config.lanes),
        readers: usize::from(config.readers),
        writers: usize::from(config.writers),
    }
}
