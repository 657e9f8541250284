//! PostgreSQL rows, and the escaping of text.
//!
//! PostgreSQL text cannot contain NUL. It is stored as U+E000 `0`, and the private-use character U+E000 itself as
//! U+E000 `1`, so every text round-trips and equality is preserved.

use std::borrow::Cow;

use sqlx::{Row, postgres::PgRow};

use crate::sql::columns::Columns;

/// The escape character.
const MARK: char = '\u{E000}';

/// Escapes a text for storage.
pub(crate) fn stored_text(text: &str) -> Cow<'_, str> {
    if !text.contains(['\0', MARK]) {
        return Cow::Borrowed(text);
    }
    let mut stored = String::with_capacity(text.len() + 8);
    for letter in text.chars() {
        match letter {
            '\0' => stored.extend([MARK, '0']),
            MARK => stored.extend([MARK, '1']),
            other => stored.push(other),
        }
    }
    Cow::Owned(stored)
}

/// Unescapes a stored text.
pub(super) fn read_text(stored: String) -> String {
    if !stored.contains(MARK) {
        return stored;
    }
    let mut letters = stored.chars();
    let mut text = String::with_capacity(stored.len());
    while let Some(letter) = letters.next() {
        match letter {
            MARK => text.push(if letters.next() == Some('0') { '\0' } else { MARK }),
            other => text.push(other),
        }
    }
    text
}

impl Columns for PgRow {
    fn maybe_number(&self, at: usize) -> Option<i64> {
        self.get(at)
    }
    fn maybe_text(&self, at: usize) -> Option<String> {
        self.get::<Option<String>, _>(at).map(read_text)
    }
    fn maybe_bytes(&self, at: usize) -> Option<&[u8]> {
        self.get(at)
    }
    fn flag(&self, at: usize) -> bool {
        self.get(at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_escaping_round_trips_without_collisions() {
        let texts = ["", "plain", "a\0b", "\0", "\u{E000}", "\u{E000}0", "\u{E000}1", "\0\u{E000}\0"];
        let kept: Vec<String> = texts.iter().map(|text| stored_text(text).into_owned()).collect();
        assert!(kept.iter().all(|text| !text.contains('\0')), "{kept:?}");
        for (text, kept) in texts.iter().zip(&kept) {
            assert_eq!(read_text(kept.clone()), **text);
            assert_eq!(texts.iter().filter(|other| stored_text(other) == kept.as_str()).count(), 1);
        }
    }
}
