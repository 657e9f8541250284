//! Options and helpers that the backup commands share.

use std::{env, path::PathBuf};

use clap::Args;
use hubbub_backup::sealing::Passphrase;
use hubbub_base::failure::Failure;
use tokio::task::spawn_blocking;

/// The environment variable that holds the passphrase.
const VARIABLE: &str = "HUBBUB_BACKUP_PASSPHRASE";

/// How a backup is sealed.
#[derive(Debug, Args)]
pub struct Sealing {
    /// File with the passphrase on its first line; `-` is standard input. Alternatively, set HUBBUB_BACKUP_PASSPHRASE.
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
}

/// Options of `backup verify`.
#[derive(Debug, Args)]
pub struct Verify {
    /// The backup.
    pub file: PathBuf,
    /// The passphrase, if it is encrypted.
    #[command(flatten)]
    pub sealing: Sealing,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}

impl Sealing {
    /// The passphrase, if one was given.
    pub(super) fn passphrase(&self) -> Result<Option<Passphrase>, Failure> {
        match &self.passphrase_file {
            Some(file) => Passphrase::read(file).map(Some),
            None => Ok(env::var(VARIABLE).ok().as_deref().and_then(Passphrase::new)),
        }
    }
}

/// Runs blocking work.
pub(super) async fn on_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    spawn_blocking(work).await.map_err(|panicked| Failure::Failed(panicked.to_string()))?
}
