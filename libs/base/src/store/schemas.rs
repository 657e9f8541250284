//! Compares a store's schema with the one that this program writes.

use std::path::Path;

use hubbub_storage::{PostgresStore, SqliteStore, postgres, sqlite};
use serde::Serialize;

use super::location::database_url;
use crate::{
    config::{StoreConfig, urls::EMBEDDED},
    datadir::embedded_file,
    failure::Failure,
};

/// The format of a store, and that of this program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Schemas {
    /// The store's; 0 if there is no store yet.
    pub from: usize,
    /// The program's.
    pub to: usize,
}

impl Schemas {
    /// Reads the format of the configured store without changing anything.
    ///
    /// # Errors
    /// The store cannot be read.
    pub async fn of(data_dir: &Path, config: &StoreConfig) -> Result<Self, Failure> {
        if config.url != EMBEDDED {
            let from = PostgresStore::inspect(&database_url(config)?).await?.schema;
            return Ok(Self { from, to: postgres::SCHEMA_VERSION });
        }
        let file = embedded_file(data_dir);
        let from = if file.is_file() { SqliteStore::inspect(&file).await?.schema } else { 0 };
        Ok(Self { from, to: sqlite::SCHEMA_VERSION })
    }

    /// Whether an earlier release wrote the store.
    #[must_use]
    pub const fn is_older(self) -> bool {
        0 < self.from && self.from < self.to
    }

    /// Refuses the store at `place` if an earlier release wrote it.
    ///
    /// # Errors
    /// [`Failure::Refused`].
    pub fn ensure_not_older(self, place: &str) -> Result<(), Failure> {
        if !self.is_older() {
            return Ok(());
        }
        let Self { from, to } = self;
        Err(Failure::Refused(format!(
            "{place} has the format of an earlier version of Hubbub (schema {from}, this program writes {to}), and this \
             command does not change that: make a backup with `hubbub backup create`, then upgrade the store with \
             `hubbub store upgrade` or `hubbub serve`"
        )))
    }
}
