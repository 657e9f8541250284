//! `hubbub store`: checks, compacts and upgrades a store, moves it to PostgreSQL, and switches back to a previous one.

mod check;

use std::{path::Path, str::FromStr};

use clap::{Args, Subcommand, ValueEnum};
use hubbub_base::{
    clock::SystemClock,
    config::{NodeConfig, PartialConfig, StoreConfig, urls, urls::EMBEDDED},
    datadir::{DataDir, embedded_file},
    failure::Failure,
    logs, output,
    store::{location, schemas::Schemas},
};
use hubbub_operations::{
    membership, restored, store_cluster,
    store_upgrade::{self, upgraded_copy},
};
use hubbub_protocol::ports::Clock as _;
use hubbub_storage::{
    PostgresStore, PostgresUrl, SqliteStore,
    transfer::{self, TransferError, TransferSummary, backup::SecretChange},
};
use indicatif::HumanBytes;
use serde_json::json;

use super::{bar::Bar, form::Form};

/// What to do with the store.
#[derive(Debug, Subcommand)]
pub enum StoreCommand {
    /// Move everything from the embedded store of a stopped node to a PostgreSQL database.
    Migrate(Migrate),
    /// Upgrade a store from an earlier version to the current format, as `serve` does at startup.
    Upgrade(Upgrade),
    /// Let a stopped node use the store at `store.url` again after migrating away from it.
    Reuse(Form),
    /// Look for missing events and unreadable rows in the whole store; the node may be running.
    Check(check::Check),
    /// Shrink the embedded store of a stopped node: give free space back, and leave no deleted text in the file.
    #[command(visible_alias = "vacuum")]
    Compact(Form),
}

/// A store to move from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum From {
    /// The embedded one, in the data directory.
    Sqlite,
}

/// Options of `store migrate`.
#[derive(Debug, Args)]
pub struct Migrate {
    /// The store to migrate from.
    #[arg(long, value_enum)]
    pub from: From,
    /// An empty database: postgres://USER:PASSWORD@HOST:PORT/DATABASE [default: `store.url`].
    #[arg(long, value_name = "URL", env = "HUBBUB_MIGRATE_TO", hide_env_values = true)]
    pub to: Option<String>,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `store upgrade`.
#[derive(Debug, Args)]
pub struct Upgrade {
    /// Do not keep a copy of the embedded store from before the upgrade; for a disk without enough space.
    #[arg(long)]
    pub no_copy: bool,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl StoreCommand {
    /// Runs the command.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn run(self, data_dir: &Path, config: impl FnOnce() -> PartialConfig) -> Result<(), Failure> {
        match self {
            Self::Migrate(options) => Box::pin(options.run(data_dir, config)).await,
            Self::Check(options) => Box::pin(options.run(data_dir, &config().finish()?.store)).await,
            Self::Compact(form) => Box::pin(compact(data_dir, &config().finish()?.store, form)).await,
            Self::Upgrade(options) => Box::pin(options.run(data_dir, &config().finish()?)).await,
            Self::Reuse(form) => Box::pin(reuse(data_dir, &config().finish()?.store, form)).await,
        }
    }
}

/// Locks a data directory that has an embedded store.
fn lock_embedded(data_dir: &Path) -> Result<DataDir, Failure> {
    if !embedded_file(data_dir).is_file() {
        let place = data_dir.display();
        return Err(Failure::NotFound(format!(
            "there is no embedded store in {place}: specify the node's directory with --data-dir"
        )));
    }
    DataDir::lock(data_dir)
}

impl Migrate {
    async fn run(self, data_dir: &Path, config: impl FnOnce() -> PartialConfig) -> Result<(), Failure> {
        let From::Sqlite = self.from;
        let url = match self.to {
            Some(url) => url,
            None => config().finish()?.store.url,
        };
        if url == EMBEDDED {
            return Err(Failure::Usage("specify the destination database with --to or `store.url`".to_owned()));
        }
        let to = PostgresUrl::from_str(&url).map_err(Failure::Usage)?;
        let data = lock_embedded(data_dir)?;
        let moved_before = location::successor(data_dir, EMBEDDED).await?;
        let moved = match (copy_rows(&data, &to).await, &moved_before) {
            (Err(Failure::Conflict(not_empty)), Some(database)) => {
                return Err(Failure::Conflict(format!("{not_empty}; this node has already moved to {database}")));
            }
            (moved, _) => moved?,
        };
        location::record_move(data_dir, &url);
        if let Err(error) = SqliteStore::set_moved_to(&data.store(), Some(&to.to_string())).await {
            output::to_stderr(&format!("warning: the embedded store could not be marked as moved: {error}"));
        }
        if let Some(database) = moved_before {
            output::to_stderr(&format!(
                "warning: this node previously moved to {database}: data written there is not included in this \
                 move"
            ));
        }
        if self.json {
            return output::json(&json!({
                "rows": moved.rows, "events": moved.events, "rooms": moved.rooms, "to": to.to_string(),
            }));
        }
        output::line(&format!(
            "moved {} rows, including {} events in {} rooms, and verified each against its source",
            moved.rows, moved.events, moved.rooms
        ));
        output::line(&format!(
            "start the node with the store {to} from now on (`store.url`); {} keeps the data as of now, but cannot \
             be used until you run `hubbub store reuse`",
            data.store().display()
        ));
        output::line(
            "uploaded files were not moved: a cluster needs them where `files.url` points (docs/files.md)",
        );
        Ok(())
    }
}

/// Copies the embedded store into the database at `to`. Neither changes its format if an earlier release wrote it.
async fn copy_rows(data: &DataDir, to: &PostgresUrl) -> Result<TransferSummary, Failure> {
    let target = PostgresStore::inspect(to).await?;
    if (Schemas { from: target.schema, to: target.schema_known }).is_older() {
        return Err(failure(TransferError::NotEmpty(to.to_string())));
    }
    let embedded = NodeConfig::default();
    let copy = if Schemas::of(data.path(), &embedded.store).await?.is_older() {
        Some(upgraded_copy::make(data, &embedded).await?)
    } else {
        None
    };
    let from = SqliteStore::open(&embedded_file(copy.as_ref().map_or(data.path(), |copy| copy.path()))).await?;
    let mut bar = Bar::counting("rows");
    let moved = transfer::to_postgres(&from, to, |step| bar.show_count(step.done, step.total)).await;
    bar.clear();
    from.close().await;
    moved.map_err(failure)
}

fn failure(error: TransferError) -> Failure {
    match error {
        TransferError::NotEmpty(_) => Failure::Conflict(error.to_string()),
        TransferError::Open(error) => error.into(),
        other => Failure::Failed(other.to_string()),
    }
}

impl Upgrade {
    async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        // The upgrade logs what it does and whom it waits for.
        logs::begin(&config.log).map_err(|error| Failure::Usage(format!("`log.filter`: {error}")))?;
        let (config, name) = (&config.store, urls::display_url(&config.store.url));
        // With a database, nodes keep serving during the upgrade, so only the embedded store needs the directory
        // lock.
        location::check(data_dir, config).await?;
        let data = if config.url == EMBEDDED { Some(lock_embedded(data_dir)?) } else { None };
        let schemas = Schemas::of(data_dir, config).await?;
        let Schemas { from, to } = schemas;
        if from == 0 {
            return Err(Failure::NotFound(format!("the store {name} is empty: `hubbub serve` creates its tables")));
        }
        if from > to {
            return Err(Failure::Damaged(format!(
                "the store {name} was written by a newer version of Hubbub (schema {from}, this program supports \
                 {to}): use that version"
            )));
        }
        let copy = match &data {
            Some(data) => store_upgrade::embedded(data, schemas, !self.no_copy).await?,
            None => store_upgrade::database(config, schemas).await.map(|()| None)?,
        };
        if self.json {
            return output::json(&json!({"store": name, "from": from, "to": to, "copy": copy}));
        }
        output::line(&if from == to {
            format!("the store {name} already has schema {to}")
        } else {
            format!("upgraded the store {name} from schema {from} to {to}")
        });
        Ok(())
    }
}

async fn compact(data_dir: &Path, config: &StoreConfig, form: Form) -> Result<(), Failure> {
    if config.url != EMBEDDED {
        let remedy =
            "this compacts only the embedded store: for PostgreSQL, stop the nodes and run `VACUUM FULL` in psql";
        return Err(Failure::Usage(remedy.to_owned()));
    }
    location::check(data_dir, config).await?;
    let data = lock_embedded(data_dir)?;
    let file = data.store();
    let (before, after) = SqliteStore::compact(&file).await?;
    if form.json {
        return output::json(&json!({"file": file, "bytes_before": before, "bytes": after}));
    }
    output::line(&format!("compacted {} from {} to {}", file.display(), HumanBytes(before), HumanBytes(after)));
    Ok(())
}

async fn reuse(data_dir: &Path, config: &StoreConfig, form: Form) -> Result<(), Failure> {
    let (file, url) = (embedded_file(data_dir), config.url.as_str());
    if !DataDir::has_data(data_dir) && !file.is_file() {
        let place = data_dir.display();
        return Err(Failure::NotFound(format!(
            "there is no node data in {place}: specify the node's directory with --data-dir"
        )));
    }
    let data = DataDir::lock(data_dir)?;
    let left = location::successor(data_dir, url).await?;
    let was_member = url == EMBEDDED && file.is_file() && membership::set_aside(&data)?;
    if was_member {
        output::to_stderr("the node has left its cluster: start it without `store.url` and `cluster.secret`");
    }
    if left.is_some() {
        // To clients this is a restore: they have seen messages that the store does not have.
        let changes = restored::changes(SystemClock.now(), None);
        if url != EMBEDDED {
            change_secrets_of_database(config, &changes).await?;
            membership::take_back(&data)?;
        } else if file.is_file() {
            SqliteStore::change_secrets(&file, &changes).await?;
            SqliteStore::set_moved_to(&file, None).await?;
        }
        location::record_move(data_dir, url);
    }
    let name = urls::display_url(url);
    if form.json {
        return output::json(&json!({"store": name, "left": left}));
    }
    output::line(&match left {
        Some(left) => {
            format!("the node uses the store {name} again; data written to {left} in the meantime stays there")
        }
        None if was_member => format!("the node uses the store {name} again"),
        None => format!("the node has not moved away from the store {name}: nothing was changed"),
    });
    Ok(())
}

async fn change_secrets_of_database(config: &StoreConfig, changes: &[SecretChange]) -> Result<(), Failure> {
    let store = store_cluster::open_database(config).await?;
    restored::apply(&*store, changes).await?;
    store.close().await;
    Ok(())
}
