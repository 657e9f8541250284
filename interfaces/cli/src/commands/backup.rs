//! `hubbub backup create | list | verify | restore`: saves a node's store to one file, and restores it.

mod by_node;
mod create;
mod options;
mod restore;
mod scratch;
mod stopped;

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use hubbub_backup::{
    folder::{self, Entry, State},
    incomplete,
    status::{BackupStatus, Backups},
};
use hubbub_base::{
    clock::SystemClock,
    config::NodeConfig,
    datadir::{DataDir, admin_socket},
    failure::Failure,
    output,
    output::table,
};
use hubbub_protocol::ports::Clock;
use indicatif::HumanBytes;
use serde::Deserialize;

pub use self::options::{Sealing, Verify};
use super::interrupted::interrupted;
use crate::admin_link::AdminLink;

/// Shown below the command's help.
pub const EXAMPLES: &str = "\
Examples:
  hubbub backup create
  hubbub backup create /var/backups/hubbub --passphrase-file secret.txt
  hubbub backup verify hubbub-20261219T030000Z.backup
  hubbub --data-dir new-data backup restore hubbub-20261219T030000Z.backup";

/// What to do with backups.
#[derive(Debug, Subcommand)]
pub enum BackupCommand {
    /// Back up the whole store of a running or a stopped node, with its keys, into a new file.
    Create(Create),
    /// List the backups in a folder, newest first.
    List(List),
    /// Restore a backup into a scratch store, and compare every room with what was backed up.
    Verify(Verify),
    /// Restore a backup into an empty store: the one in --data-dir, or the database at `store.url`.
    Restore(restore::Restore),
}

/// Options of `backup create`.
#[derive(Debug, Args)]
pub struct Create {
    /// The destination folder. If omitted, the `[backup]` settings apply as for a scheduled backup: it is written to
    /// `backup.folder` (or `backups` in the data directory), encrypted if configured, and followed by `backup.command`.
    #[arg(value_name = "DIR")]
    pub folder: Option<PathBuf>,
    /// Encrypt the backup with a passphrase.
    #[command(flatten)]
    pub sealing: Sealing,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `backup list`.
#[derive(Debug, Args)]
pub struct List {
    /// The folder; by default `backup.folder`, or `backups` in the data directory.
    #[arg(value_name = "DIR")]
    pub folder: Option<PathBuf>,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl BackupCommand {
    /// Runs the command.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let done = async {
            match self {
                Self::Create(options) => options.run(data_dir, config).await,
                Self::List(options) => options.run(data_dir, config).await,
                Self::Verify(options) => restore::verify(options, data_dir, config).await,
                Self::Restore(options) => options.run(data_dir, config).await,
            }
        };
        // Dropping `done` removes unfinished work. It is polled first, because Ctrl-C must still end a passphrase
        // prompt.
        tokio::select! {
            biased;
            done = done => done,
            () = interrupted() => Err(Failure::Failed("interrupted: no partial files were left behind".to_owned())),
        }
    }
}

/// The folder for scheduled backups: the running node's if it has a schedule, otherwise the one from `config`.
async fn usual_folder(data_dir: &Path, config: &NodeConfig) -> Result<PathBuf, Failure> {
    #[derive(Deserialize)]
    struct Files {
        folder: PathBuf,
    }
    // A user without access to the node may still be able to read the folder.
    if let Ok(Some(link)) = AdminLink::to_running(&admin_socket(data_dir)).await
        && link.get::<BackupStatus>("/v1/admin/backups").await.is_ok_and(|status| status.scheduled)
    {
        return Ok(link.get::<Files>("/v1/admin/backups/files").await?.folder);
    }
    Ok(Backups::of(config, data_dir, SystemClock.now()).folder().to_owned())
}

/// Verifies the newest backup in the usual folder, and describes it.
pub(super) async fn verify_newest(
    sealing: &Sealing,
    data_dir: &Path,
    config: &NodeConfig,
) -> Result<String, Failure> {
    let folder = usual_folder(data_dir, config).await?;
    let newest = match folder::list(&folder, 1) {
        Err(Failure::NotFound(_)) => None,
        entries => entries?.pop(),
    };
    if let Some((cut, file)) = incomplete::newest(&folder)
        && newest.as_ref().is_none_or(|sound| sound.cut <= cut)
    {
        return Err(Failure::Damaged(format!(
            "the newest backup is incomplete: `hubbub backup verify {}` says what it lacks; repair that, and run \
             `hubbub backup create`",
            file.display()
        )));
    }
    let newest = newest.ok_or_else(|| Failure::NotFound(format!("there is no backup in {}", folder.display())))?;
    let (restored, files) = restore::try_out(&newest.file, sealing, data_dir, config).await?;
    if let Some(missing) = restore::missing(&restored.damage, &files) {
        return Err(Failure::Damaged(missing));
    }
    Ok(format!("the backup of {} was restored, and its {} rows match", restored.header.cut, restored.moved.rows))
}

impl List {
    async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let is_usual = self.folder.is_none();
        let folder = match self.folder {
            Some(folder) => folder,
            None => usual_folder(data_dir, config).await?,
        };
        let entries = match folder::list(&folder, usize::MAX) {
            // The folder is only created by a node's first backup.
            Err(Failure::NotFound(_)) if is_usual && DataDir::has_data(data_dir) => Vec::new(),
            entries => entries?,
        };
        if self.json {
            return output::json(&entries);
        }
        if entries.is_empty() {
            output::to_stderr(&format!(
                "there is no backup in {}: create one with `hubbub backup create`",
                folder.display()
            ));
            return Ok(());
        }
        let rows: Vec<Vec<String>> = entries.iter().map(row).collect();
        output::line(&table(&["FILE", "CREATED", "SIZE", "EVENTS", "STORE", "HUBBUB", "STATE"], &rows));
        Ok(())
    }
}

fn row(entry: &Entry) -> Vec<String> {
    let name = entry.file.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let state = match entry.state {
        State::Complete => "complete",
        State::Sealed => "sealed",
        State::CutShort => "TRUNCATED",
        State::Newer => "from a newer version",
        State::Damaged => "DAMAGED",
        State::Unreadable => "UNREADABLE",
    };
    let events = entry.events.map(|events| events.to_string()).unwrap_or_default();
    let (store, hubbub) = (entry.store.clone().unwrap_or_default(), entry.hubbub.clone().unwrap_or_default());
    vec![name, entry.cut.to_string(), HumanBytes(entry.bytes).to_string(), events, store, hubbub, state.to_owned()]
}
