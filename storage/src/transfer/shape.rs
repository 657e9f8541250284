//! The row layout of a table, and the statements that read and write its rows in either store.
//!
//! This release's shapes come from [`TABLES`]; a backup carries its own, since it may be older.

use serde::{Deserialize, Serialize};

use super::{
    cell::{Cell, Cells},
    tables::{Kind, TABLES, Table},
};

/// Maximum length of a table or column name; PostgreSQL truncates longer ones.
const NAME_BYTES_MAX: usize = 63;
/// Maximum columns per table; ours have up to 14.
const COLUMNS_MAX: usize = 100;

/// A table with its columns.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Shape {
    pub(crate) name: String,
    columns: Vec<Column>,
    /// Whether its rows belong to rooms, named by the first column.
    pub(crate) by_room: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Column {
    name: String,
    #[serde(with = "words")]
    kind: Kind,
}

/// The kinds of columns, as a backup names them.
mod words {
    use serde::{Deserialize, Deserializer, Serializer, de::Error};

    use crate::transfer::tables::Kind;

    const WORDS: [(Kind, &str); 5] = [
        (Kind::Number, "number"),
        (Kind::Text, "text"),
        (Kind::Bytes, "bytes"),
        (Kind::Key, "uuid"),
        (Kind::Flag, "flag"),
    ];

    pub(super) fn serialize<S: Serializer>(kind: &Kind, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(WORDS.iter().find(|(known, _)| known == kind).map_or("", |(_, word)| word))
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Kind, D::Error> {
        let text = String::deserialize(deserializer)?;
        let known = WORDS.iter().find(|(_, word)| *word == text);
        known.map(|(kind, _)| *kind).ok_or_else(|| Error::custom("an unknown kind of column"))
    }
}

impl From<&Table> for Shape {
    fn from(table: &Table) -> Self {
        let column = |(name, kind): &(&str, Kind)| Column { name: (*name).to_owned(), kind: *kind };
        Self {
            name: table.name.to_owned(),
            columns: table.columns.iter().map(column).collect(),
            by_room: table.by_room,
        }
    }
}

/// The tables of this release.
pub(crate) fn shapes() -> Vec<Shape> {
    TABLES.iter().map(Shape::from).collect()
}

fn is_name(text: &str) -> bool {
    let plain = text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_');
    plain && (1..=NAME_BYTES_MAX).contains(&text.len())
}

impl Shape {
    /// A shape for columns that are not part of any store.
    pub(crate) fn of(name: &str, columns: &[(&str, Kind)]) -> Self {
        let column = |(name, kind): &(&str, Kind)| Column { name: (*name).to_owned(), kind: *kind };
        Self { name: name.to_owned(), columns: columns.iter().map(column).collect(), by_room: false }
    }

    /// Whether statements can safely be built from it: a shape read from a backup may contain anything.
    pub(crate) fn is_sound(&self) -> bool {
        let names = self.columns.iter().map(|column| column.name.as_str()).chain([self.name.as_str()]);
        let rooms = !self.by_room || self.columns.first().is_some_and(|first| first.kind == Kind::Number);
        (1..=COLUMNS_MAX).contains(&self.columns.len()) && rooms && names.into_iter().all(is_name)
    }

    /// The shape with only the columns for which `exists` returns true, given the table and column names; `None` if
    /// none remain.
    pub(crate) fn retain(mut self, exists: impl Fn(&str, &str) -> bool) -> Option<Self> {
        self.columns.retain(|column| exists(&self.name, &column.name));
        (!self.columns.is_empty()).then_some(self)
    }

    /// The index of a column in its rows.
    pub(crate) fn position(&self, column: &str) -> Option<usize> {
        self.columns.iter().position(|known| known.name == column)
    }

    /// The kinds of its columns, in their order.
    pub(crate) fn kinds(&self) -> impl ExactSizeIterator<Item = Kind> + '_ {
        self.columns.iter().map(|column| column.kind)
    }

    /// The statement that reads all rows. It widens numbers, although only one of the two databases needs that.
    pub(super) fn select(&self) -> String {
        let column = |Column { name, kind }: &Column| match kind {
            Kind::Number => format!("CAST({name} AS bigint)"),
            _ => name.clone(),
        };
        let columns = self.columns.iter().map(column).collect::<Vec<_>>().join(", ");
        format!("SELECT {columns} FROM {}", self.name)
    }

    /// The values of a row returned by [`Shape::select`].
    pub(super) fn cells(&self, row: &impl Cells) -> Vec<Cell> {
        let cell = |(at, kind): (usize, Kind)| match kind {
            Kind::Number => Cell::Number(row.maybe_number(at)),
            Kind::Text => Cell::Text(row.maybe_text(at)),
            Kind::Bytes => Cell::Bytes(row.maybe_bytes(at).map(<[u8]>::to_vec)),
            Kind::Key => Cell::Key(row.key(at)),
            Kind::Flag => Cell::Flag(row.flag(at)),
        };
        self.kinds().enumerate().map(cell).collect()
    }

    fn names(&self) -> String {
        self.columns.iter().map(|column| column.name.as_str()).collect::<Vec<_>>().join(", ")
    }

    /// The statement that writes rows to PostgreSQL, with one list parameter per column.
    pub(super) fn insert_lists(&self) -> String {
        let list = |(at, kind): (usize, Kind)| {
            let kind = match kind {
                Kind::Number => "bigint",
                Kind::Text => "text",
                Kind::Bytes => "bytea",
                Kind::Key => "uuid",
                Kind::Flag => "boolean",
            };
            format!("${}::{kind}[]", at + 1)
        };
        let lists = self.kinds().enumerate().map(list).collect::<Vec<_>>().join(", ");
        format!("INSERT INTO {} ({}) SELECT * FROM unnest({lists})", self.name, self.names())
    }

    /// Writes `rows` rows to SQLite, value by value.
    pub(super) fn insert_values(&self, rows: usize) -> String {
        let row = format!("({})", vec!["?"; self.columns.len()].join(","));
        format!("INSERT INTO {} ({}) VALUES {}", self.name, self.names(), vec![row; rows].join(","))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shape_round_trips_and_rejects_sql_injection() {
        for shape in shapes() {
            assert!(shape.is_sound(), "{shape:?}");
            let text = serde_json::to_string(&shape).expect("JSON");
            assert_eq!(serde_json::from_str::<Shape>(&text).expect("a shape"), shape);
        }
        let hostile = ["", "a b", "a;drop", "a\"", "A", "message(", &"a".repeat(64)];
        for name in hostile {
            assert!(!Shape::of(name, &[("a", Kind::Text)]).is_sound(), "{name}");
            assert!(!Shape::of("a", &[(name, Kind::Text)]).is_sound(), "{name}");
        }
        assert!(!Shape::of("a", &[]).is_sound());
        assert!(!Shape { by_room: true, ..Shape::of("a", &[("a", Kind::Text)]) }.is_sound());
    }
}
