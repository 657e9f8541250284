//! Code shared by the two SQL stores: statements for all metadata, and conversion of rows into values.
//!
//! A store implements [`Database`] and gets each subject's trait from the file named after that subject. Statements
//! and rows are plain values, so nothing in this module opens a connection.

mod accounts;
mod blocks;
mod claim_effects;
mod claims;
pub(crate) mod columns;
mod communities;
mod credentials;
mod drafts;
pub(crate) mod effects;
pub(crate) mod events;
mod file_effects;
mod files;
mod imported_spans;
mod imports;
mod inbox;
mod integrations;
mod invites;
mod job_effects;
mod jobs;
mod locks;
mod mail;
mod member_list;
mod members;
mod moderation;
mod moderation_effects;
mod moves;
pub(crate) mod newest;
mod notes;
mod notifications;
mod preferences;
mod push;
mod read_state;
pub(crate) mod redaction;
mod resume;
mod retention;
mod rooms;
pub(crate) mod rows;
mod saved;
mod scheduled;
mod secrets;
mod security_log;
mod select;
mod sessions;
pub(crate) mod statement;
pub(crate) mod tally;
#[cfg(test)]
pub(crate) mod testing;
mod threads;

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_trace::{Span, SpanKind};

use self::{columns::Columns, statement::Statement};
use crate::{
    effect::{Effect, EffectStore},
    error::StoreError,
};

/// The element type of a list parameter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ListOf {
    Numbers,
    Texts,
}

/// The result of the last statement of a transaction.
#[derive(Debug)]
pub(crate) struct WriteResult<Row> {
    /// Rows it returned.
    pub(crate) rows: Vec<Row>,
    /// Rows it changed.
    pub(crate) affected: u64,
}

/// A database that executes our statements.
#[async_trait]
pub(crate) trait Database: Send + Sync + Debug {
    /// The database's row type.
    type Row: Columns;

    /// A table and a condition, whose rows have the `room_id` of every message that user `$1` wrote at `$2` or later.
    const WRITTEN_SINCE: &'static str;

    /// A query for the bytes that the database takes on its disk.
    const SIZE: &'static str;

    /// The query suffix that locks rows and skips those already locked.
    const SKIP_LOCKED: &'static str = "";

    /// Exposes a list parameter as a table `wanted` with one column, `value`.
    fn list(parameter: usize, of: ListOf) -> String;

    /// The SQL after a column that tests for membership in a list parameter.
    fn in_list(parameter: usize, of: ListOf) -> String {
        format!("IN (SELECT wanted.value FROM {})", Self::list(parameter, of))
    }

    /// The hint after a table name that forces this index, for databases that need one.
    fn by_index(_index: &str) -> String {
        String::new()
    }

    /// Exposes the pairs that [`Database::bind_pairs`] binds, starting at the given parameter, as a table `wanted`
    /// with the columns `value` and `other`.
    fn pairs(parameter: usize) -> String;

    /// Binds pairs of numbers.
    fn bind_pairs(statement: Statement, pairs: impl Iterator<Item = (i64, i64)>) -> Statement;

    /// A condition: the `body` of the row `row` contains `bytes`, which are ASCII without an apostrophe or backslash.
    fn body_contains(row: &str, bytes: &str) -> String;

    /// Inserts markers from lists of users, rooms and seqs, and fails if one exists; for a database in which that is
    /// much faster than an upsert.
    const INSERT_MARKERS: Option<&'static str> = None;

    /// The statements for effects, in order.
    fn effects(effects: &[Effect]) -> Vec<Statement> {
        effects.iter().flat_map(effects::statements).collect()
    }

    /// Reads the rows of one statement.
    async fn read(&self, what: &'static str, statement: Statement) -> Result<Vec<Self::Row>, StoreError>;

    /// Executes statements in one transaction, and returns the result of the last one.
    async fn write(
        &self,
        what: &'static str,
        statements: Vec<Statement>,
    ) -> Result<WriteResult<Self::Row>, StoreError>;
}

#[async_trait]
impl<D: Database> EffectStore for D {
    async fn apply(&self, effects: &[Effect]) -> Result<(), StoreError> {
        self.write("facts", D::effects(effects)).await.map(drop)
    }
}

/// The span of one read or write of `what`, within the current one.
pub(crate) fn span(name: &'static str, what: &'static str) -> Span {
    let span = Span::current().child(name, SpanKind::Client);
    span.set_label("db.query.summary", what);
    span
}

/// A limit as a parameter.
pub(crate) fn limit_of(limit: usize) -> i64 {
    i64::try_from(limit).unwrap_or(i64::MAX)
}
