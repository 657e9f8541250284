//! `hubbub store check`: looks for holes and unreadable rows in the whole store, beside a running node or without one.

use std::path::Path;

use clap::Args;
use hubbub_base::{
    config::{StoreConfig, urls::EMBEDDED},
    datadir::embedded_file,
    failure::Failure,
    output,
    store::{database_url, location, schemas::Schemas},
};
use hubbub_operations::store_cluster;
use hubbub_storage::{
    SqliteStore,
    transfer::backup::{ACCEPTED_LOSSES, Damage, Losses, SecretChange, Snapshot},
};
use serde_json::json;

/// Options of `store check`.
#[derive(Debug, Args)]
pub struct Check {
    /// Give up the events that are missing now, so that backups succeed again and replace the older ones.
    #[arg(long)]
    pub accept_loss: bool,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}

impl Check {
    pub(super) async fn run(self, data_dir: &Path, config: &StoreConfig) -> Result<(), Failure> {
        location::check(data_dir, config).await?;
        if Schemas::of(data_dir, config).await?.from == 0 {
            let remedy =
                "there is no store to check: specify the node's directory with --data-dir, and its --config";
            return Err(Failure::NotFound(remedy.to_owned()));
        }
        let snapshot = if config.url == EMBEDDED {
            Snapshot::of_file(&embedded_file(data_dir)).await?
        } else {
            Snapshot::of_database(&database_url(config)?).await?
        };
        let mut damage = snapshot.check().await?;
        if !self.json {
            damage.findings().for_each(|finding| output::line(&finding));
        }
        if self.accept_loss && damage.lost.events() > 0 {
            accept(&damage.ever_lost, data_dir, config).await?;
            damage.lost = Losses::default();
        }
        let (logs, missing, unreadable) = (damage.logs, damage.lost.events(), damage.unreadable);
        let accepted = damage.ever_lost.events().saturating_sub(missing);
        if self.json {
            output::json(&json!({"missing": missing, "accepted": accepted, "damage": damage}))?;
        } else {
            output::line(&format!(
                "checked {logs} logs: {missing} missing events, {accepted} given up, {unreadable} unreadable rows"
            ));
        }
        let remedy = match (missing, unreadable) {
            (0, 0) => return Ok(()),
            (0, _) => "copy the unreadable rows back from a backup, or remove them (docs/backups.md)",
            _ => Damage::REMEDY,
        };
        Err(Failure::Damaged(format!("the store is damaged: {remedy}")))
    }
}

async fn accept(losses: &Losses, data_dir: &Path, config: &StoreConfig) -> Result<(), Failure> {
    let record = json!(losses).to_string().into_bytes();
    if config.url == EMBEDDED {
        let change = SecretChange::Set(ACCEPTED_LOSSES, record);
        return Ok(SqliteStore::change_secrets(&embedded_file(data_dir), &[change]).await?);
    }
    let store = store_cluster::open_database(config).await?;
    let written = store.put_secret(ACCEPTED_LOSSES, &record).await;
    store.close().await;
    Ok(written?)
}
