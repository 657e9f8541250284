//! Keeps a node from using a store that it has moved away from, or one that its data has not moved to.
//!
//! A move is recorded twice: in the embedded store, so that copies of its file carry the record, and in the data
//! directory's `store-location` file, which outlives the embedded store. Neither holds a password.
//!
//! | the node last used | `store.url` names | outcome |
//! |---|---|---|
//! | a database | the embedded store | refused: most likely the setting was forgotten |
//! | the embedded store, after leaving a database | that database | refused |
//! | an embedded store with accounts | a database without any | refused: the migration was forgotten |
//! | anything else | another store | served, with a warning: a database may have a new address |
//!
//! `hubbub store reuse` lifts the first two refusals.

use std::{fs, io, path::Path, str::FromStr};

use futures_util::future::BoxFuture;
use hubbub_disk as disk;
use hubbub_storage::{PostgresStore, PostgresUrl, SqliteStore};
use serde::{Deserialize, Serialize};

use crate::{
    config::{
        StoreConfig,
        keys::variable,
        urls::{EMBEDDED, display_url},
    },
    datadir::embedded_file,
    failure::Failure,
};

const FILE: &str = "store-location";

/// The content of [`FILE`].
#[derive(Debug, Serialize, Deserialize)]
struct Location {
    /// The store that has the node's data.
    store: String,
    /// The database that the node left for the embedded store.
    left: Option<String>,
}

impl Location {
    fn try_read(data_dir: &Path) -> Result<Option<Self>, Failure> {
        let path = data_dir.join(FILE);
        if !path.exists() {
            return Ok(None);
        }
        let read = fs::read(&path).and_then(|bytes| serde_json::from_slice(&bytes).map_err(io::Error::from));
        read.map(Some).map_err(|error| {
            Failure::Damaged(format!(
                "cannot read {}, which says where this node's data is ({error}): make sure that `store.url` is \
                 right, then remove the file",
                path.display()
            ))
        })
    }

    /// For messages, and for replacing the file. [`successor`] refuses a damaged one.
    fn read(data_dir: &Path) -> Option<Self> {
        Self::try_read(data_dir).ok().flatten()
    }

    fn write(&self, data_dir: &Path) {
        let text = serde_json::to_vec(self).map_err(io::Error::from);
        // A full disk is no reason not to serve; the next start tries again.
        if let Err(error) = text.and_then(|text| disk::replace(&data_dir.join(FILE), &text)) {
            tracing::warn!(%error, "cannot record in the data directory which store this node uses");
        }
    }
}

/// The database that the node of `data_dir` last used or was moved to.
#[must_use]
pub fn database(data_dir: &Path) -> Option<String> {
    Location::read(data_dir).map(|location| location.store).filter(|store| store != EMBEDDED)
}

/// The store that replaced the one at `url`, if the node has moved away from it.
///
/// # Errors
/// The embedded store or the record of the move cannot be read.
pub async fn successor(data_dir: &Path, url: &str) -> Result<Option<String>, Failure> {
    let location = Location::try_read(data_dir)?;
    if url != EMBEDDED {
        let is_left = |location: &Location| location.left == Some(display_url(url));
        return Ok(location.filter(is_left).map(|location| location.store));
    }
    if let Some(database) = database(data_dir) {
        return Ok(Some(database));
    }
    let file = embedded_file(data_dir);
    if file.is_file() { Ok(SqliteStore::moved_to(&file).await?) } else { Ok(None) }
}

/// Refuses a store that does not have the node's data. Writes nothing, so the earlier settings still work afterwards.
///
/// # Errors
/// [`Failure::Conflict`], which says where the data is; or a store cannot be read.
pub fn check<'a>(data_dir: &'a Path, config: &'a StoreConfig) -> BoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        check_not_left(data_dir, config).await?;
        check_migrated(data_dir, config).await
    })
}

/// Refuses an empty database beside a used embedded store: members would find an empty installation.
async fn check_migrated(data_dir: &Path, config: &StoreConfig) -> Result<(), Failure> {
    let file = embedded_file(data_dir);
    if config.url == EMBEDDED || !file.is_file() {
        return Ok(());
    }
    // The database first: a damaged file that was left behind must not stop a node that has moved.
    let url = database_url(config)?;
    if Box::pin(PostgresStore::has_accounts(&url)).await? || !Box::pin(SqliteStore::has_accounts(&file)).await? {
        return Ok(());
    }
    let migrate = format!("`hubbub --data-dir {} store migrate --from sqlite`", data_dir.display());
    let remedy = match SqliteStore::moved_to(&file).await? {
        Some(moved_to) => format!(
            "its data has moved to {moved_to}, so correct `store.url` or restore a backup; {migrate} would copy only \
             what it had before that move"
        ),
        None => format!(
            "move the data with {migrate}, with the same `store.url` or with --to URL; or go back by removing \
             `store.url` and `cluster.secret`"
        ),
    };
    Err(Failure::Conflict(format!(
        "the database {url} is empty, and this node's embedded store has accounts: {remedy}; to begin anew instead, \
         move {} away",
        file.display()
    )))
}

/// Refuses a store that the node has moved away from. Needs no database.
///
/// # Errors
/// [`Failure::Conflict`], which says where the data is; or the embedded store cannot be read.
pub async fn check_not_left(data_dir: &Path, config: &StoreConfig) -> Result<(), Failure> {
    let Some(successor) = successor(data_dir, &config.url).await? else { return Ok(()) };
    let place = data_dir.display();
    Err(Failure::Conflict(if config.url == EMBEDDED {
        format!(
            "the data of {place} has moved to {successor}, and `store.url` names the embedded store: set it to that \
             database, by --config or {}; to go back to the embedded store, without what was written since, run \
             `hubbub store reuse`",
            variable("store.url")
        )
    } else {
        format!(
            "the data of {place} has moved from {} to the embedded store: remove `store.url`; to go back to that \
             database, without what was written since, run `hubbub store reuse`",
            display_url(&config.url)
        )
    }))
}

/// Records that the node's data is in the store at `url` from now on, because an operator has put it there.
pub fn record_move(data_dir: &Path, url: &str) {
    let before = Location::read(data_dir);
    if url != EMBEDDED {
        Location { store: display_url(url), left: None }.write(data_dir);
    } else if let Some(before) = before.filter(|before| before.store != EMBEDDED) {
        Location { store: EMBEDDED.to_owned(), left: Some(before.store) }.write(data_dir);
    }
}

/// Records that the node serves the store at `url`, and warns if it served another one before.
pub fn record_use(data_dir: &Path, url: &str) {
    let store = display_url(url);
    match database(data_dir) {
        _ if url == EMBEDDED => return,
        Some(before) if before == store => return,
        Some(before) => tracing::warn!(
            "this node used {before} before and uses {store} now: if that is not the same data, correct `store.url`"
        ),
        None if embedded_file(data_dir).exists() => tracing::warn!(
            "this node uses {store} now and leaves its embedded store behind: what that holds is in a database only \
             after `hubbub store migrate`"
        ),
        None => {}
    }
    Location { store, left: None }.write(data_dir);
}

/// The database that `config` names.
///
/// # Errors
/// [`Failure::Usage`] when it names none.
pub fn database_url(config: &StoreConfig) -> Result<PostgresUrl, Failure> {
    PostgresUrl::from_str(&config.url).map_err(Failure::Usage)
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use super::*;

    const FIRST: &str = "postgres://chat:hunter22@db-1:5432/chat";
    const SECOND: &str = "postgres://chat:hunter22@db-2:5432/chat";

    #[tokio::test]
    async fn only_abandoned_store_has_successor() {
        let folder = TempDir::new().expect("a temporary folder");
        let of = async |url| successor(folder.path(), url).await.expect("nothing is damaged");
        record_use(folder.path(), EMBEDDED);
        assert_eq!((of(EMBEDDED).await, of(FIRST).await), (None, None));
        record_use(folder.path(), FIRST);
        assert_eq!(of(EMBEDDED).await.as_deref(), Some("postgres://chat@db-1:5432/chat"));
        assert_eq!((of(FIRST).await, of(SECOND).await), (None, None), "a database may get another address");
        record_move(folder.path(), EMBEDDED);
        record_use(folder.path(), EMBEDDED);
        assert_eq!((of(EMBEDDED).await, of(SECOND).await), (None, None));
        assert_eq!(of(&FIRST.replace("hunter22", "changed")).await.as_deref(), Some(EMBEDDED));
        fs::write(folder.path().join(FILE), "{").expect("a writable folder");
        assert!(matches!(successor(folder.path(), FIRST).await, Err(Failure::Damaged(_))));
    }
}
