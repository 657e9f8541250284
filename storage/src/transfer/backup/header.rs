//! The first frame of a backup, which describes it.

use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{postgres, sqlite, transfer::shape::Shape};

/// The schema versions of the two stores; a release changes both together.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schemas {
    /// The embedded store's version.
    pub sqlite: usize,
    /// The PostgreSQL store's version.
    pub postgres: usize,
}

impl Schemas {
    /// This release's versions.
    pub const KNOWN: Self = Self { sqlite: sqlite::SCHEMA_VERSION, postgres: postgres::SCHEMA_VERSION };

    /// Whether this release knows them.
    pub(super) const fn are_known(self) -> bool {
        self.sqlite <= Self::KNOWN.sqlite && self.postgres <= Self::KNOWN.postgres
    }
}

/// A backup's metadata.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// The Hubbub version that created it.
    pub hubbub: String,
    /// When the snapshot was taken.
    pub cut: Timestamp,
    /// The source store: `sqlite` or `postgres`.
    pub store: String,
    /// Total rows in all tables.
    pub rows: u64,
    /// How many of those rows are messages or other events.
    pub events: u64,
    /// How many of them are uploaded files.
    #[serde(default)]
    pub files: u64,
    /// The node's `store.shard_bits`; a store keeps the value it was created with.
    pub shard_bits: u8,
    /// The node's settings, as a configuration file without passwords.
    pub settings: String,
    /// That release's schema versions.
    pub schema: Schemas,
    pub(super) tables: Vec<Shape>,
}
