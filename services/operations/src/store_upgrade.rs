//! Upgrades a store from an earlier release to this program's format. Only `serve` and `store upgrade` do so.
//!
//! Earlier releases refuse an upgraded store, so the embedded store is copied first. For a database, the log
//! explains how to make a copy.
//!
//! # Failure
//!
//! If the copy fails, the embedded store is left unchanged. An interrupted upgrade is completed by the next one.

pub mod upgraded_copy;

use std::{
    fs,
    path::{Path, PathBuf},
};

use hubbub_base::{
    config::{StoreConfig, urls::EMBEDDED},
    datadir::DataDir,
    failure::Failure,
    store::{check_restored, database_url, location, schemas::Schemas},
};
use hubbub_disk as disk;
use hubbub_storage::{PostgresStore, SqliteStore};

use crate::{membership, membership::Membership, store_cluster};

/// Upgrades the store before `serve` opens it, on a node without `cluster.secret`.
///
/// # Errors
/// A sentence with the remedy.
pub async fn before_serving(data: &DataDir, config: &StoreConfig) -> Result<(), Failure> {
    let membership = Membership::load(data)?;
    if membership.is_some() {
        membership::needs_database(data.path(), config, "be a member of a cluster")?;
    }
    location::check(data.path(), config).await?;
    let schemas = Schemas::of(data.path(), config).await?;
    if config.url == EMBEDDED {
        check_restored(&data.store())?;
        return embedded(data, schemas, true).await.map(drop);
    }
    if schemas.is_older() {
        // A node that may not use this database must not upgrade it and lock out the nodes that do.
        store_cluster::check_database(config, membership.as_ref()).await?;
    }
    database(config, schemas).await
}

/// Upgrades the embedded store if it is older. With `keep_copy`, returns the copy made beforehand.
///
/// # Errors
/// A sentence with the remedy.
pub async fn embedded(data: &DataDir, schemas: Schemas, keep_copy: bool) -> Result<Option<PathBuf>, Failure> {
    if !schemas.is_older() {
        return Ok(None);
    }
    let (file, Schemas { from, to }) = (data.store(), schemas);
    tracing::warn!(
        "upgrading the store {} from schema {from} to {to}: earlier versions of Hubbub cannot open it afterwards",
        file.display()
    );
    upgraded_copy::remove_leftover(data);
    let copy = keep_copy.then(|| data.path().join(format!("hubbub-schema-{from}.sqlite")));
    if let Some(copy) = &copy {
        write_copy(&file, copy).await.map_err(|why| {
            Failure::Failed(format!(
                "{why}; the store is unchanged: free up space for a copy of it, or make a backup on another disk and run \
                 `hubbub store upgrade --no-copy`"
            ))
        })?;
        tracing::warn!(
            "{} is a copy of the store before the upgrade: delete it once you no longer need a way back",
            copy.display()
        );
    }
    SqliteStore::open(&file).await?.close().await;
    tracing::info!("the store is upgraded to schema {to}");
    Ok(copy)
}

/// Writes `copy` atomically.
async fn write_copy(file: &Path, copy: &Path) -> Result<(), String> {
    let part = disk::unfinished(copy);
    // Left by an upgrade that was killed. If it cannot be removed, the copy fails and says why.
    let _ = fs::remove_file(&part);
    SqliteStore::copy(file, &part).await.map_err(|error| error.to_string())?;
    disk::rename(&part, copy).map_err(|error| format!("cannot write {}: {error}", copy.display()))
}

/// Upgrades the configured database if it is older, and completes an upgrade that was interrupted.
///
/// # Errors
/// A sentence with the remedy.
pub async fn database(config: &StoreConfig, schemas: Schemas) -> Result<(), Failure> {
    let (url, Schemas { from, to }) = (database_url(config)?, schemas);
    if schemas.is_older() {
        tracing::warn!(
            "upgrading the store {url} from schema {from} to {to}: earlier versions of Hubbub cannot start over it \
             afterwards; no copy is kept, so the way back is a backup made before, with `pg_dump` or `hubbub backup \
             create`"
        );
    }
    PostgresStore::upgrade(&url).await?;
    if schemas.is_older() {
        tracing::info!("the store is upgraded to schema {to}");
    }
    Ok(())
}
