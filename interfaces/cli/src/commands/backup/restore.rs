//! `backup restore` and `backup verify`: both fill an empty store and compare it with the backup.

use std::{
    path::{Path, PathBuf},
    str::FromStr,
};

use clap::Args;
use hubbub_backup::{
    files::{self, FileReport, Purpose},
    opening::{OpenBackup, flawed, open},
    routine,
};
use hubbub_base::{
    clock::SystemClock,
    config::{NodeConfig, urls, urls::EMBEDDED},
    datadir::DataDir,
    failure::Failure,
    output, store,
};
use hubbub_disk as disk;
use hubbub_media::files::opening;
use hubbub_operations::{
    membership::{self, Membership},
    restored,
};
use hubbub_protocol::ports::Clock;
use hubbub_storage::{
    AccountStore as _, CommunityStore as _, PostgresUrl, SqliteStore, StoreError,
    transfer::{
        TransferError,
        backup::{Damage, RestoreError, RestoreSummary, RestoreTarget, restore},
    },
};
use serde_json::json;

use super::{
    options::{Sealing, Verify, on_thread},
    scratch::Scratch,
};
use crate::commands::bar::Bar;

/// The file with the settings of the node that was backed up.
const SETTINGS: &str = "restored.toml";

/// Options of `backup restore`.
#[derive(Debug, Args)]
pub struct Restore {
    /// The backup.
    pub file: PathBuf,
    /// The passphrase, if it is encrypted.
    #[command(flatten)]
    pub sealing: Sealing,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}

/// Opens a backup, and a second time for its files if it has any.
async fn open_backup(
    file: &Path,
    sealing: &Sealing,
    config: &NodeConfig,
) -> Result<(OpenBackup, Option<OpenBackup>), Failure> {
    // The configured file may be missing on a new machine; the error for an encrypted backup then explains how to
    // give a passphrase.
    let passphrase = sealing.passphrase()?.or_else(|| routine::passphrase(&config.backup).ok().flatten());
    let path = file.to_owned();
    on_thread(move || {
        let backup = open(&path, passphrase.as_ref())?;
        let for_files = (backup.header.files > 0).then(|| open(&path, passphrase.as_ref())).transpose()?;
        Ok((backup, for_files))
    })
    .await
}

async fn read_files(
    file: &Path,
    backup: Option<OpenBackup>,
    purpose: Purpose,
    data_dir: &Path,
    config: &NodeConfig,
) -> Result<FileReport, Failure> {
    let Some(backup) = backup else { return Ok(FileReport::default()) };
    files::read(file, backup, &*opening::storage(data_dir, &config.files)?, purpose).await
}

/// A description of the events and files that a backup lacks, if any.
pub(super) fn missing(damage: &Damage, FileReport { missing, missing_keys, .. }: &FileReport) -> Option<String> {
    let mut found = Vec::new();
    if !damage.is_empty() {
        found.push(format!("the store was damaged when it was backed up: {damage}: {}", Damage::REMEDY));
    }
    if *missing > 0 {
        found.push(format!(
            "{missing} uploaded files are missing or damaged, both in the backup and in the file storage, such as {}: \
             use the `[files]` settings of the node that was backed up, or copy the files back",
            missing_keys.join(", ")
        ));
    }
    (!found.is_empty()).then(|| found.join(". Also, "))
}

/// Restores into `onto`, which keeps its cluster number only if it equals `cluster`.
async fn fill(
    file: &Path,
    backup: OpenBackup,
    onto: RestoreTarget<'_>,
    cluster: Option<u128>,
) -> Result<RestoreSummary, Failure> {
    let changes = restored::changes(SystemClock.now(), cluster);
    let mut bar = Bar::counting("rows");
    let show = |step: hubbub_storage::transfer::Progress| bar.show_count(step.done, step.total);
    let restored = restore(backup.content, onto, &changes, show).await;
    bar.clear();
    restored.map_err(|error| match error {
        RestoreError::Backup(flaw) => flawed(file, &flaw),
        RestoreError::Store(TransferError::Open(error)) => error.into(),
        RestoreError::Store(error @ TransferError::NotEmpty(_)) => Failure::Conflict(error.to_string()),
        RestoreError::Store(error) => Failure::Failed(error.to_string()),
    })
}

/// Restores a backup into a temporary store to check it.
pub(super) async fn try_out(
    file: &Path,
    sealing: &Sealing,
    data_dir: &Path,
    config: &NodeConfig,
) -> Result<(RestoreSummary, FileReport), Failure> {
    let (backup, for_files) = open_backup(file, sealing, config).await?;
    let parent =
        hubbub_base::scratch::folder(&[hubbub_base::scratch::named().as_deref().unwrap_or(data_dir), data_dir]);
    let elsewhere =
        |why: String| Failure::Failed(format!("{why}; to use another folder, set TMPDIR to one on a disk"));
    let scratch = Scratch::below(&parent)
        .map_err(|error| elsewhere(format!("cannot create a scratch store in {}: {error}", parent.display())))?;
    let restored = fill(file, backup, RestoreTarget::File(&scratch.store()), None).await;
    let restored = restored.map_err(|failure| match failure {
        Failure::Failed(why) => elsewhere(why),
        other => other,
    })?;
    Ok((restored, read_files(file, for_files, Purpose::Verify, data_dir, config).await?))
}

pub(super) async fn verify(options: Verify, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
    let (restored, files) = try_out(&options.file, &options.sealing, data_dir, config).await?;
    report(&options.file, &restored, &files, "can be restored", options.json)?;
    missing(&restored.damage, &files).map_or(Ok(()), |missing| Err(Failure::Damaged(missing)))
}

fn report(
    file: &Path,
    RestoreSummary { header, moved, damage }: &RestoreSummary,
    files: &FileReport,
    what: &str,
    json: bool,
) -> Result<(), Failure> {
    if json {
        return output::json(&json!({
            "file": file, "cut": header.cut, "hubbub": header.hubbub, "store": header.store,
            "rows": moved.rows, "events": moved.events, "rooms": moved.rooms, "files": files, "damage": damage,
        }));
    }
    output::line(&format!(
        "{} {what}: verified {} rows, including {} events in {} rooms, as of {}",
        file.display(),
        moved.rows,
        moved.events,
        moved.rooms,
        header.cut
    ));
    if files.included + files.found > 0 {
        output::line(&format!(
            "uploaded files: {} in the backup, {} found in the file storage",
            files.included, files.found
        ));
    }
    Ok(())
}

/// Whether the store in `file` has no accounts or communities, as when a service was started but never used.
async fn is_unused(file: &Path) -> Result<bool, StoreError> {
    let info = SqliteStore::inspect(file).await?;
    if info.schema != info.schema_known {
        return Ok(false);
    }
    let store = SqliteStore::open(file).await?;
    let used = async {
        let (users, communities) = (store.list_users(None, 1).await?, store.list_communities(None, None, 1).await?);
        Ok(users.is_empty() && communities.is_empty())
    };
    let is_unused = used.await;
    store.close().await;
    is_unused
}

/// Rejects a directory with a store in use, or with a leftover journal that would be mistaken for the new store's.
async fn ensure_empty(data: &DataDir) -> Result<PathBuf, Failure> {
    let file = data.store();
    let journal = PathBuf::from(format!("{}-wal", file.display()));
    if !journal.exists() && (!file.exists() || is_unused(&file).await.unwrap_or(false)) {
        return Ok(file);
    }
    let existing = if file.exists() { file } else { journal };
    Err(Failure::Conflict(format!(
        "a store already exists at {}: restore into an empty --data-dir, or move away that file and all files \
         whose names start with its name",
        existing.display()
    )))
}

impl Restore {
    pub(super) async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let (backup, for_files) = open_backup(&self.file, &self.sealing, config).await?;
        let (bits, configured) = (config.store.shard_bits, backup.header.shard_bits);
        if bits != configured {
            return Err(Failure::Usage(format!(
                "{} was taken from a store with `store.shard_bits = {configured}`, but the value here is {bits}: \
                 change the setting permanently to match",
                self.file.display()
            )));
        }
        let settings = backup.header.settings.clone();
        let data = DataDir::lock(data_dir)?;
        let member = Membership::load(&data)?;
        let cluster = member.as_ref().map(|member| member.cluster);
        // Files come first: putting them back can be repeated, but filling a store cannot.
        let put_files = read_files(&self.file, for_files, Purpose::Restore, data_dir, config);
        let (files, restored) = if config.store.url == EMBEDDED {
            if member.is_some() {
                membership::needs_database(data_dir, &config.store, "be a member of a cluster")?;
            }
            let store = ensure_empty(&data).await?;
            (put_files.await?, fill(&self.file, backup, RestoreTarget::File(&store), cluster).await?)
        } else {
            let url = PostgresUrl::from_str(&config.store.url).map_err(Failure::Usage)?;
            (put_files.await?, fill(&self.file, backup, RestoreTarget::Database(&url), cluster).await?)
        };
        store::location::record_move(data_dir, &config.store.url);
        let settings_file = data_dir.join(SETTINGS);
        let written = disk::replace(&settings_file, settings.as_bytes());
        report(
            &self.file,
            &restored,
            &files,
            &format!("was restored into {}", urls::display_url(&config.store.url)),
            self.json,
        )?;
        missing(&restored.damage, &files).inspect(|missing| output::to_stderr(missing));
        if let Err(error) = written {
            output::to_stderr(&format!(
                "cannot write the backed-up node's settings to {}: {error}",
                settings_file.display()
            ));
        } else if !self.json {
            output::line(&format!(
                "the backed-up node's settings are in {}; start this node with `hubbub serve`",
                settings_file.display()
            ));
        }
        Ok(())
    }
}
