//! The store of a stopped node, read without its actors. A store from an older release is left untouched.

use std::{path::Path, str::FromStr};

use bytes::Bytes;
use hubbub_backup::{
    status::{Backups, Kind},
    writing::FinishedBackup,
};
use hubbub_base::{
    clock::SystemClock,
    config::{NodeConfig, urls::EMBEDDED},
    datadir::DataDir,
    failure::Failure,
    store::location,
};
use hubbub_media::files::opening;
use hubbub_operations::membership::{self, Membership};
use hubbub_protocol::{ids::NodeId, ports::Clock};
use hubbub_storage::{
    PostgresConfig, PostgresStore, PostgresUrl, SqliteStore, StoreInfo,
    transfer::backup::{BackupInfo, Snapshot, UnfinishedBackup},
};
use tokio::sync::mpsc;

/// A snapshot of the store.
pub(super) struct StoppedStore {
    snapshot: Snapshot,
    about: BackupInfo,
    place: Place,
}

/// Where the store is.
pub(super) struct Place {
    location: Location,
    /// Whether it has the schema of this release, so that opening it does not upgrade it.
    is_current: bool,
}

enum Location {
    Embedded(DataDir),
    Database(Box<PostgresUrl>),
}

/// Whether the store has this release's schema; fails if it has no schema.
fn is_current(info: &StoreInfo, place: &str) -> Result<bool, Failure> {
    if info.schema == 0 {
        return Err(Failure::NotFound(format!("there is nothing in {place} yet: start the node first")));
    }
    Ok(info.schema == info.schema_known)
}

impl StoppedStore {
    pub(super) async fn open(data_dir: &Path, config: &NodeConfig) -> Result<Self, Failure> {
        let (snapshot, place) = if config.store.url == EMBEDDED {
            let file = data_dir.join("hubbub.sqlite");
            if !file.is_file() {
                location::check(data_dir, &config.store).await?;
                return Err(Failure::NotFound(format!(
                    "there is no store in {}: specify the node's directory with --data-dir",
                    data_dir.display()
                )));
            }
            let data = DataDir::lock(data_dir)?;
            if Membership::load(&data)?.is_some() {
                // The embedded store predates the node's membership, so its backup would miss everything since.
                membership::needs_database(data_dir, &config.store, "be a member of a cluster")?;
            }
            location::check(data_dir, &config.store).await?;
            let is_current = is_current(&SqliteStore::inspect(&file).await?, &file.display().to_string())?;
            (Snapshot::of_file(&file).await?, Place { location: Location::Embedded(data), is_current })
        } else {
            location::check(data_dir, &config.store).await?;
            let url = PostgresUrl::from_str(&config.store.url).map_err(Failure::Usage)?;
            let is_current = is_current(&PostgresStore::inspect(&url).await?, &url.to_string())?;
            (Snapshot::of_database(&url).await?, Place { location: Location::Database(Box::new(url)), is_current })
        };
        let content = Some(hubbub_backup::content::source(
            &opening::storage(data_dir, &config.files)?,
            config.backup.files,
            None,
        ));
        Ok(Self {
            snapshot,
            about: BackupInfo { content, ..hubbub_backup::about(config, SystemClock.now()) },
            place,
        })
    }

    pub(super) async fn send(self, to: mpsc::Sender<Bytes>) -> Result<Place, Failure> {
        match self.snapshot.write(self.about, &to).await {
            // The writer reports why it stopped.
            Ok(_) | Err(UnfinishedBackup::NotTaken) => Ok(self.place),
            Err(error) => Err(Failure::Failed(error.to_string())),
        }
    }
}

impl Place {
    /// Records the backup for the schedule and `doctor`, unless the store is from an older release.
    pub(super) async fn record(
        self,
        made: &FinishedBackup,
        kind: Kind,
        data_dir: &Path,
        config: &NodeConfig,
    ) -> Result<(), Failure> {
        if !self.is_current {
            return Ok(());
        }
        let (store, member) = match &self.location {
            Location::Embedded(data) => (SqliteStore::open(&data.store()).await?.shared(), None),
            Location::Database(url) => {
                let data = DataDir::has_data(data_dir).then(|| DataDir::lock(data_dir).ok()).flatten();
                let member = data.and_then(|data| Membership::load(&data).ok().flatten());
                let connections = PostgresConfig { lanes: 1, readers: 1, writers: 1 };
                (PostgresStore::open_without_upgrade(url, connections).await?.shared(), member)
            }
        };
        // A standalone node is node 1.
        let last = made.record(member.map_or(NodeId(1), |member| member.node));
        let recorded = Backups::of(config, data_dir, SystemClock.now()).store_last(&*store, kind, last).await;
        store.close().await;
        Ok(recorded?)
    }
}
