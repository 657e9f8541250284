//! Order-independent digests of sets of rows.

use std::collections::BTreeMap;

use hubbub_protocol::ids::RoomId;
use sha2::{Digest as _, Sha256};

use super::{cell::Cell, shape::Shape, tables::Kind};

/// A row count and the XOR of the rows' SHA-256 hashes. No two rows of a table are equal, so none cancels another.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Digest {
    pub(crate) rows: u64,
    pub(crate) sum: [u8; 32],
}

impl Digest {
    fn add(&mut self, row: &[Cell]) {
        let mut hash = Sha256::new();
        row.iter().for_each(|cell| cell.feed(&mut hash));
        self.rows += 1;
        for (sum, byte) in self.sum.iter_mut().zip(hash.finalize()) {
            *sum ^= byte;
        }
    }
}

/// Digests of a table's rows: one per room if its rows belong to rooms, otherwise a single one under key 0.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Digests(pub(crate) BTreeMap<i64, Digest>);

impl Digests {
    pub(crate) fn add(&mut self, shape: &Shape, cells: &[Cell]) {
        let room = match cells.first() {
            Some(Cell::Number(Some(room))) if shape.by_room => *room,
            _ => 0,
        };
        self.0.entry(room).or_default().add(cells);
    }

    /// The digests as rows in the shape of [`Digests::shape`].
    pub(crate) fn as_rows(&self) -> Vec<Vec<Cell>> {
        let row = |(room, digest): (&i64, &Digest)| {
            let rows = digest.rows.cast_signed();
            vec![Cell::Number(Some(*room)), Cell::Number(Some(rows)), Cell::Bytes(Some(digest.sum.to_vec()))]
        };
        self.0.iter().map(row).collect()
    }

    /// The shape of the rows from [`Digests::as_rows`].
    pub(crate) fn shape() -> Shape {
        Shape::of("digest", &[("room", Kind::Number), ("rows", Kind::Number), ("sum", Kind::Bytes)])
    }

    /// Adds a row produced by [`Digests::as_rows`]; `None` if the row is malformed.
    pub(crate) fn take(&mut self, row: Vec<Cell>) -> Option<()> {
        let row = <[Cell; 3]>::try_from(row).ok()?;
        let [Cell::Number(Some(room)), Cell::Number(Some(rows)), Cell::Bytes(Some(sum))] = row else { return None };
        self.0.insert(room, Digest { rows: rows.cast_unsigned(), sum: sum.try_into().ok()? });
        Some(())
    }

    pub(crate) fn rows(&self) -> u64 {
        self.0.values().map(|digest| digest.rows).sum()
    }

    /// Names the room log or table that differs in `other`, if any.
    pub(crate) fn different(&self, shape: &Shape, other: &Self) -> Option<String> {
        let room =
            self.0.keys().chain(other.0.keys()).copied().find(|room| self.0.get(room) != other.0.get(room))?;
        Some(if shape.by_room {
            format!("the log of room {}", RoomId::from_sql(room))
        } else {
            format!("the table {}", shape.name)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(rows: &[&[Cell]]) -> Digest {
        let mut digest = Digest::default();
        rows.iter().for_each(|row| digest.add(row));
        digest
    }

    #[test]
    fn digest_ignores_row_order() {
        let text = |text: &str| Cell::Text(Some(text.to_owned()));
        let (one, two) = ([text("a"), text("bc")], [text("ab"), text("c")]);
        assert_eq!(of(&[&one, &two]), of(&[&two, &one]));
        assert_ne!(of(&[&one]), of(&[&two]), "where one value ends matters");
        assert_ne!(of(&[&[Cell::Text(None)]]), of(&[&[text("")]]), "null differs from empty");
        assert_ne!(of(&[&[Cell::Number(Some(1))]]), of(&[&[Cell::Number(Some(2))]]));
    }
}
