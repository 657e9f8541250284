//! Opens the store that the configuration names, and says what its failures mean for clients.

pub mod location;
pub mod upgrade;
pub mod upgraded_copy;

use std::{
    path::{Path, PathBuf},
    str::FromStr,
    sync::Arc,
    time::{Duration, Instant},
};

use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::{
    Aftermath, ErrorChain, LogStore as _, PostgresConfig, PostgresStore, PostgresUrl, SqliteStore, Store,
    StoreError, transfer::backup::unfinished,
};

use parking_lot::Mutex;

use self::upgrade::Schemas;
use crate::{config::StoreConfig, datadir::DataDir, failure::Failure};

/// The name of the embedded store.
pub const EMBEDDED: &str = "sqlite";
/// What a client is told to wait when the store does not answer.
const UNAVAILABLE_RETRY_MS: u64 = 1_000;

/// Whether `url` names a store that there is.
#[must_use]
pub fn is_known(url: &str) -> bool {
    url == EMBEDDED || PostgresUrl::from_str(url).is_ok()
}

/// Refuses to begin anew where a backup was to be restored to `file` and that did not come to its end: people would find
/// an empty installation, and whoever comes first could make its owner's account.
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

/// The file of the embedded store in `data_dir`.
#[must_use]
pub fn embedded_file(data_dir: &Path) -> PathBuf {
    data_dir.join("hubbub.sqlite")
}

/// The database that `config` names.
///
/// # Errors
/// [`Failure::Usage`] when it names none.
pub fn database_url(config: &StoreConfig) -> Result<PostgresUrl, Failure> {
    PostgresUrl::from_str(&config.url).map_err(Failure::Usage)
}

/// Opens the file in `data`, or the database that the URL names, and creates the store if there is none.
///
/// # Errors
/// A sentence with the remedy. A store of an earlier release is refused, see [`upgrade`]; so is one that the node has
/// moved away from, see [`location`].
pub async fn open(data: &DataDir, config: &StoreConfig) -> Result<Arc<dyn Store>, Failure> {
    location::check(data.path(), config).await?;
    if config.url == EMBEDDED {
        let file = data.store();
        check_restored(&file)?;
        Schemas::of(data.path(), config).await?.ensure_not_older(&file.display().to_string())?;
        return Ok(Arc::new(SqliteStore::open(&file).await?));
    }
    let url = database_url(config)?;
    let store = PostgresStore::open_without_upgrade(&url, connections(config)).await?;
    let info = store.info().await?;
    if let Err(older) = (Schemas { from: info.schema, to: info.schema_known }).ensure_not_older(&url.to_string()) {
        store.close().await;
        return Err(older);
    }
    Ok(Arc::new(store))
}

/// The store as an operator may see it: without a password.
#[must_use]
pub fn display_url(url: &str) -> String {
    PostgresUrl::from_str(url).map_or_else(|_| EMBEDDED.to_owned(), |url| url.to_string())
}

/// Appenders that work side by side.
#[must_use]
pub fn appenders(config: &StoreConfig) -> usize {
    if config.url == EMBEDDED { 1 } else { usize::from(config.lanes) }
}

/// How many connections a database is asked for.
#[must_use]
pub fn connections(config: &StoreConfig) -> PostgresConfig {
    PostgresConfig {
        lanes: usize::from(config.lanes),
        readers: usize::from(config.readers),
        writers: usize::from(config.writers),
    }
}

/// How often failures are logged while one follows the other: a store that is away fails every request.
const LOGGED_EVERY: Duration = Duration::from_secs(10);

/// Which failures are logged.
#[derive(Debug)]
struct FailureLog {
    last: Option<Instant>,
    left_out: u64,
}

impl FailureLog {
    /// Counts a failure; returns how many were left out since the last one in the log, if this one is to be logged.
    fn count(&mut self, now: Instant) -> Option<u64> {
        if self.last.is_some_and(|last| now.duration_since(last) < LOGGED_EVERY) {
            self.left_out += 1;
            return None;
        }
        self.last = Some(now);
        Some(std::mem::take(&mut self.left_out))
    }
}

static FAILURES: Mutex<FailureLog> = Mutex::new(FailureLog { last: None, left_out: 0 });

/// A failure of the store as clients are told of it; logs it, since it is handled here.
#[must_use]
pub fn store_refusal(error: &StoreError) -> Refusal {
    if let StoreError::Taken { what } = error {
        return Refusal::new(ErrorCode::Conflict, format!("{what} is taken"));
    }
    let aftermath = error.aftermath();
    // What a person has to repair is logged each time.
    let due = if aftermath == Aftermath::NeedsRepair { Some(0) } else { FAILURES.lock().count(Instant::now()) };
    if let Some(left_out) = due {
        tracing::warn!(error = %ErrorChain(error), left_out, "a request failed at the store");
    }
    match aftermath {
        Aftermath::NeedsRepair => Refusal::new(ErrorCode::Internal, "stored data cannot be read"),
        Aftermath::Unchanged | Aftermath::Unknown => store_unavailable(),
    }
}

/// What a client is told when the store cannot be asked.
#[must_use]
pub fn store_unavailable() -> Refusal {
    Refusal::new(ErrorCode::Unavailable, "the store does not answer").after_ms(UNAVAILABLE_RETRY_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_store_that_fails_every_request_does_not_fill_the_log() {
        let (mut log, begun) = (FailureLog { last: None, left_out: 0 }, Instant::now());
        let logged = (0..25_000).filter_map(|ms| log.count(begun + Duration::from_millis(ms)));
        assert_eq!(logged.collect::<Vec<_>>(), [0, 9_999, 9_999]);
    }
}
