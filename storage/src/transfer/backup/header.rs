//! The first frame of a backup, which describes it.

use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{postgres, sqlite, transfer::shape::Shape};

/// The schemas that stores have; a release changes both together.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schemas {
    /// That of the embedded store.
    pub sqlite: usize,
    /// That of PostgreSQL.
    pub postgres: usize,
}

impl Schemas {
    /// Those of this release.
    pub const KNOWN: Self = Self { sqlite: sqlite::SCHEMA_VERSION, postgres: postgres::SCHEMA_VERSION };

    /// Whether this release knows them.
    pub(super) const fn are_known(self) -> bool {
        self.sqlite <= Self::KNOWN.sqlite && self.postgres <= Self::KNOWN.postgres
    }
}

/// What a backup says of itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// Version of Hubbub that made it.
    pub hubbub: String,
    /// The moment that it holds.
    pub cut: Timestamp,
    /// Store that it was made of: `sqlite` or `postgres`.
    pub store: String,
    /// Rows of all tables.
    pub rows: u64,
    /// Messages and other events among them.
    pub events: u64,
    /// `store.shard_bits` of the node; a store keeps what it began with.
    pub shard_bits: u8,
    /// How the node was set, as a configuration file without passwords.
    pub settings: String,
    /// The schemas of that release.
    pub schema: Schemas,
    /// The tables.
    pub(super) tables: Vec<Shape>,
}
