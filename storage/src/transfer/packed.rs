//! Encodes rows as a sequence of values, each a tag byte followed by its payload.
//!
//! | tag | payload |
//! |---|---|
//! | 0 | none: the value is null |
//! | 1 | a number, 8 bytes |
//! | 2 | text: its length (4), then its UTF-8 bytes |
//! | 3 | bytes: their length (4), then the bytes |
//! | 4 | a UUID, 16 bytes |
//! | 5, 6 | none: false and true, respectively |
//!
//! Numbers are little-endian.

use uuid::Uuid;

use super::{cell::Cell, shape::Shape, tables::Kind};

/// Appends the encoding of `rows` to `bytes`.
pub(crate) fn pack(bytes: &mut Vec<u8>, rows: &[Vec<Cell>]) {
    let long = |bytes: &mut Vec<u8>, tag: u8, value: &[u8]| {
        bytes.push(tag);
        bytes.extend(u32::try_from(value.len()).unwrap_or(u32::MAX).to_le_bytes());
        bytes.extend_from_slice(value);
    };
    for cell in rows.iter().flatten() {
        match cell {
            Cell::Number(None) | Cell::Text(None) | Cell::Bytes(None) | Cell::Key(None) => bytes.push(0),
            Cell::Number(Some(number)) => {
                bytes.push(1);
                bytes.extend(number.to_le_bytes());
            }
            Cell::Text(Some(text)) => long(bytes, 2, text.as_bytes()),
            Cell::Bytes(Some(value)) => long(bytes, 3, value),
            Cell::Key(Some(key)) => {
                bytes.push(4);
                bytes.extend(key.as_bytes());
            }
            Cell::Flag(flag) => bytes.push(if *flag { 6 } else { 5 }),
        }
    }
}

fn part<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (part, rest) = bytes.split_first_chunk::<N>()?;
    *bytes = rest;
    Some(*part)
}

fn long(bytes: &mut &[u8]) -> Option<Vec<u8>> {
    let length = usize::try_from(u32::from_le_bytes(part(bytes)?)).ok()?;
    let (value, rest) = bytes.split_at_checked(length)?;
    *bytes = rest;
    Some(value.to_vec())
}

fn cell(kind: Kind, bytes: &mut &[u8]) -> Option<Cell> {
    let [tag] = part(bytes)?;
    Some(match (kind, tag) {
        (Kind::Number, 0) => Cell::Number(None),
        (Kind::Number, 1) => Cell::Number(Some(i64::from_le_bytes(part(bytes)?))),
        (Kind::Text, 0) => Cell::Text(None),
        (Kind::Text, 2) => Cell::Text(Some(String::from_utf8(long(bytes)?).ok()?)),
        (Kind::Bytes, 0) => Cell::Bytes(None),
        (Kind::Bytes, 3) => Cell::Bytes(Some(long(bytes)?)),
        (Kind::Key, 0) => Cell::Key(None),
        (Kind::Key, 4) => Cell::Key(Some(Uuid::from_bytes(part(bytes)?))),
        (Kind::Flag, 5 | 6) => Cell::Flag(tag == 6),
        _ => return None,
    })
}

/// Decodes `count` rows of `shape` from `bytes`; `None` if they hold anything else.
pub(crate) fn unpack(shape: &Shape, count: usize, mut bytes: &[u8]) -> Option<Vec<Vec<Cell>>> {
    let mut rows = Vec::new();
    for _ in 0..count {
        rows.push(shape.kinds().map(|kind| cell(kind, &mut bytes)).collect::<Option<_>>()?);
    }
    bytes.is_empty().then_some(rows)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_round_trip_and_malformed_input_is_rejected() {
        let kinds = [Kind::Number, Kind::Text, Kind::Bytes, Kind::Key, Kind::Flag];
        let shape = Shape::of("t", &kinds.map(|kind| ("c", kind)));
        let row = |number, text: &str| {
            let key = Some(Uuid::from_u128(7));
            vec![
                Cell::Number(Some(number)),
                Cell::Text(Some(text.to_owned())),
                Cell::Bytes(Some(vec![0, 255])),
                Cell::Key(key),
                Cell::Flag(true),
            ]
        };
        let none =
            vec![Cell::Number(None), Cell::Text(None), Cell::Bytes(None), Cell::Key(None), Cell::Flag(false)];
        let rows = vec![row(i64::MIN, "a\0\u{E000}"), row(i64::MAX, ""), row(-1, "ö"), none];
        let mut bytes = Vec::new();
        pack(&mut bytes, &rows);
        assert_eq!(unpack(&shape, rows.len(), &bytes), Some(rows));
        assert_eq!(unpack(&shape, 3, &bytes), None, "there is more");
        assert_eq!(unpack(&shape, 5, &bytes), None, "there is less");
        assert_eq!(unpack(&Shape::of("t", &[("c", Kind::Number)]), 4, &bytes), None);
        for at in 0..bytes.len() {
            let mut other = bytes.clone();
            other[at] = 0xdd;
            let _ = unpack(&shape, 4, &other);
            assert_eq!(unpack(&shape, 4, &bytes[..at]), None);
        }
    }
}
