//! Determines which completions fit a partly typed query.

use std::ops::Range;

use super::{
    filters::{DAYS, HAS, IS, Operator},
    pieces::{Content, pieces},
};

/// The completion context at the cursor.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Typing {
    /// The characters that a suggestion replaces.
    pub at: Range<usize>,
    pub expected: Expected,
}

/// The kind of completion, with the prefix typed so far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Expected {
    /// A word, or one of [`super::OPERATORS`].
    Word(String),
    /// A person's name.
    Person(String),
    /// A room's name.
    Room(String),
    /// One of these.
    Value(Vec<&'static str>),
    /// No completion applies.
    Nothing,
}

/// The completion context in `text`, with the cursor at the given character offset.
#[must_use]
pub fn typing(text: &str, cursor: usize) -> Typing {
    let mut before: String = text.chars().take(cursor).collect();
    let cursor = before.chars().count();
    // The cursor is inside quotes, as in a name with spaces.
    if before.matches('"').count() % 2 == 1 {
        before.push('"');
    }
    let nothing = Typing { at: cursor..cursor, expected: Expected::Nothing };
    let pieces = pieces(&before);
    let Some(last) = pieces.last().filter(|piece| piece.at.end >= cursor) else { return nothing };
    let begin = last.at.start + usize::from(last.excluded);
    let (begin, expected) = match last.content {
        Content::Word(word) => (begin, Expected::Word(word.to_owned())),
        Content::Filter(operator, value) => {
            let name = before.chars().skip(begin).take_while(|c| *c != ':').count();
            (begin + name + 1, operator.expects(value))
        }
        Content::Phrase(_) | Content::Or => return nothing,
    };
    if expected == Expected::Nothing { nothing } else { Typing { at: begin..cursor, expected } }
}

impl Operator {
    fn expects(self, value: &str) -> Expected {
        let lower = value.to_lowercase();
        let among = |values: &mut dyn Iterator<Item = &'static str>| {
            let fitting: Vec<&'static str> = values.filter(|known| known.starts_with(&lower)).collect();
            if fitting.is_empty() { Expected::Nothing } else { Expected::Value(fitting) }
        };
        match self {
            Self::From | Self::Mentions => Expected::Person(value.trim_start_matches(['"', '@']).to_owned()),
            Self::In => Expected::Room(value.trim_start_matches(['"', '#']).to_owned()),
            Self::Has => among(&mut HAS.iter().map(|(name, _)| *name)),
            Self::Is => among(&mut IS.iter().map(|(name, _)| *name)),
            Self::Before | Self::After | Self::During => among(&mut DAYS.iter().copied()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn partial_query_determines_completion_kind() {
        let expected = |text: &str, cursor| {
            let typing = typing(text, cursor);
            (typing.at, typing.expected)
        };
        assert_eq!(expected("é ti", 4), (2..4, Expected::Word("ti".into())));
        assert_eq!(expected("é tides", 4), (2..4, Expected::Word("ti".into())));
        assert_eq!(expected("from:", 5), (5..5, Expected::Person(String::new())));
        assert_eq!(expected("from:@an", 99), (5..8, Expected::Person("an".into())));
        assert_eq!(expected("in:\"help d", 10), (3..10, Expected::Room("help d".into())));
        assert_eq!(expected("has:l", 5), (4..5, Expected::Value(vec!["link"])));
        assert_eq!(expected("after:la", 8), (6..8, Expected::Value(vec!["last-week", "last-month"])));
        for text in ["", "tides ", "\"the tides", "has:wings", "OR"] {
            assert_eq!(typing(text, text.len()).expected, Expected::Nothing, "{text}");
        }
    }
}
