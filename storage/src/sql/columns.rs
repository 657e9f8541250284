//! Reading a row by position, whichever database it comes from.

use serde::de::DeserializeOwned;
use sqlx::{Column as _, Row, sqlite::SqliteRow};

/// A row.
///
/// # Panics
/// Every method panics if the column has an unexpected type, which is a bug in the statement.
pub(crate) trait Columns: Send + Sync {
    fn maybe_number(&self, at: usize) -> Option<i64>;
    fn maybe_text(&self, at: usize) -> Option<String>;
    fn maybe_bytes(&self, at: usize) -> Option<&[u8]>;
    fn flag(&self, at: usize) -> bool;

    fn number(&self, at: usize) -> i64 {
        self.maybe_number(at).unwrap_or_default()
    }
    fn text(&self, at: usize) -> String {
        self.maybe_text(at).unwrap_or_default()
    }
    fn bytes(&self, at: usize) -> &[u8] {
        self.maybe_bytes(at).unwrap_or_default()
    }
    /// A column with JSON, in a row that is read together with those of other people, and so must not fail the read.
    /// A damaged value is logged and gives `None`; backups and `doctor` report it too.
    fn json<T: DeserializeOwned>(&self, at: usize, column: &'static str) -> Option<T> {
        let decoded = serde_json::from_str(&self.maybe_text(at)?).ok();
        if decoded.is_none() {
            tracing::error!(
                column,
                "a stored value is damaged and has no effect: `hubbub store check` names its row"
            );
        }
        decoded
    }
    /// A count, or another number that is never negative.
    fn count(&self, at: usize) -> u64 {
        u64::try_from(self.number(at)).unwrap_or_default()
    }
}

impl Columns for SqliteRow {
    fn maybe_number(&self, at: usize) -> Option<i64> {
        self.get(at)
    }
    fn maybe_text(&self, at: usize) -> Option<String> {
        // SQLite does not check what a column holds, and one bad byte must not prevent every backup.
        self.try_get::<Option<String>, _>(at).unwrap_or_else(|_| {
            let column = self.column(at).name();
            tracing::error!(column, "a stored text is damaged: its invalid bytes are read as U+FFFD");
            self.maybe_bytes(at).map(|bytes| String::from_utf8_lossy(bytes).into_owned())
        })
    }
    fn maybe_bytes(&self, at: usize) -> Option<&[u8]> {
        self.get(at)
    }
    fn flag(&self, at: usize) -> bool {
        self.get(at)
    }
}
