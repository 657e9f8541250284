//! Durability, clock and schema of a store, as shown to an operator.

use hubbub_protocol::time::Timestamp;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreInfo {
    pub durability: Durability,
    /// The database server's clock; `None` for a store on this machine.
    pub clock: Option<Timestamp>,
    /// Schema version of the database; 0 before it has tables.
    pub schema: usize,
    /// Schema version that this program writes.
    pub schema_known: usize,
}

/// The guarantees behind an acknowledged write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Durability {
    /// None: the data is lost when the process ends.
    Memory,
    /// The settings of the embedded store's writing connection.
    Sqlite {
        /// `PRAGMA synchronous`: 2 syncs the journal at each commit, 3 its directory too.
        synchronous: i64,
        /// `PRAGMA journal_mode`.
        journal: String,
    },
    /// The settings of our PostgreSQL sessions.
    Postgres {
        /// Whether writes are synced at all.
        fsync: bool,
        /// Whether torn pages are repaired after a power failure.
        full_page_writes: bool,
        /// What a commit waits for.
        synchronous_commit: String,
        /// Which standbys it waits for; empty for none.
        synchronous_standby_names: String,
    },
}
