//! Filters as they are typed: `from:ana`, `has:link`, `before:monday`.

use std::ops::Range;

use hubbub_protocol::{
    ids::{RoomId, UserId},
    time::Timestamp,
};

use super::{Attribute, FilterKind, QueryError, dates, zone::Zone};

/// The keyword before a filter's colon.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operator {
    From,
    In,
    Mentions,
    Has,
    Is,
    Before,
    After,
    During,
}

/// Every operator, with a description.
pub const OPERATORS: [(&str, &str); 8] = [
    ("from:", "messages by a person"),
    ("in:", "messages in a room and its threads"),
    ("mentions:", "messages that mention a person"),
    ("has:", "messages with a link, code, a reaction or a file"),
    ("is:", "messages that are pinned, in a thread, or a reply"),
    ("before:", "messages before a day"),
    ("after:", "messages from a day on"),
    ("during:", "messages of a day, month or year"),
];

/// The values of `has:`.
pub(super) const HAS: [(&str, Attribute); 6] = [
    ("link", Attribute::Link),
    ("code", Attribute::Code),
    ("reaction", Attribute::Reaction),
    ("file", Attribute::File),
    ("image", Attribute::Image),
    ("video", Attribute::Video),
];
/// The values of `is:`.
pub(super) const IS: [(&str, Attribute); 3] =
    [("pinned", Attribute::Pinned), ("thread", Attribute::Thread), ("reply", Attribute::Reply)];
/// Suggested values for time operators.
pub(super) const DAYS: [&str; 6] = ["today", "yesterday", "monday", "this-week", "last-week", "last-month"];

/// Other products' names for time operators. They apply only before a time: `on:click` is text.
const SYNONYMS: [(&str, Operator); 4] = [
    ("on:", Operator::During),
    ("date:", Operator::During),
    ("since:", Operator::After),
    ("until:", Operator::Before),
];
/// Filters of other products that have no exact counterpart here.
const FOREIGN: [&str; 8] = ["to:", "with:", "by:", "author:", "channel:", "room:", "pinned:", "hasmy:"];

/// Strips the prefix `name` from `text`, ignoring case.
fn behind<'a>(name: &str, text: &'a str) -> Option<&'a str> {
    text.split_at_checked(name.len()).filter(|(begin, _)| begin.eq_ignore_ascii_case(name)).map(|(_, rest)| rest)
}

/// Whether `text` begins with something that looks like a time, valid or not.
fn begins_with_time(text: &str) -> bool {
    let word = text.trim_start_matches(['"', '“', '„']).split([' ', '"', '“', '”']).next().unwrap_or_default();
    let is_date = word.starts_with(|c: char| c.is_ascii_digit()) && word.matches(['-', '/']).count() == 2;
    let in_quotes = text.split(['"', '“', '”', '„']).nth(1).filter(|_| !text.starts_with(word));
    is_date || dates::read(in_quotes.unwrap_or(word), &Zone::utc(Timestamp(0))).is_ok()
}

/// Recognises `word` as another product's filter.
pub(super) fn foreign(word: &str) -> Option<&'static str> {
    FOREIGN.into_iter().find(|name| behind(name, word).is_some_and(|value| !value.is_empty()))
}

impl Operator {
    /// In the order of [`OPERATORS`].
    const ALL: [Self; 8] =
        [Self::From, Self::In, Self::Mentions, Self::Has, Self::Is, Self::Before, Self::After, Self::During];

    /// The operator that `text` begins with, and its length with the colon.
    pub(super) fn at(text: &str) -> Option<(Self, usize)> {
        let mut own = Self::ALL.into_iter().map(|operator| (operator.name(), operator));
        let synonym = || SYNONYMS.into_iter().find(|(name, _)| behind(name, text).is_some_and(begins_with_time));
        let (name, operator) = own.find(|(name, _)| behind(name, text).is_some()).or_else(synonym)?;
        Some((operator, name.len()))
    }

    /// The operator as it is typed, with its colon.
    pub(super) const fn name(self) -> &'static str {
        OPERATORS[self as usize].0
    }
}

/// A filter whose names are not looked up yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Typed {
    /// By somebody of that name.
    From(String),
    /// In a room of that name.
    In(String),
    /// Mentions somebody of that name.
    Mentions(String),
    /// Needs no name lookup.
    Known(FilterKind),
}

/// Parses `value` as the argument of `operator`; `at` is the range of both.
pub(super) fn read(operator: Operator, value: &str, at: &Range<usize>, zone: &Zone) -> Result<Typed, QueryError> {
    let value = value.trim().trim_matches('"');
    let error = |message: String| QueryError { at: at.clone(), message };
    if value.is_empty() {
        let name = operator.name();
        return Err(error(format!("nothing stands behind {name} (no blank comes after the colon)")));
    }
    let time = || dates::read(value, zone).map_err(error);
    let person = value.trim_start_matches('@');
    // Phone keyboards capitalise these.
    let person =
        ["me", "everyone", "here"].into_iter().find(|word| person.eq_ignore_ascii_case(word)).unwrap_or(person);
    let user = person.strip_prefix('<').unwrap_or(person).trim_matches(['@', '>']).parse::<UserId>();
    let filter = match operator {
        Operator::From => match user {
            Ok(user) => Typed::Known(FilterKind::From(user)),
            Err(_) => Typed::From(person.to_owned()),
        },
        Operator::Mentions => match (person, user) {
            ("everyone" | "here", _) => Typed::Known(FilterKind::MentionsEveryone),
            (_, Ok(user)) => Typed::Known(FilterKind::Mentions(user)),
            (_, Err(_)) => Typed::Mentions(person.to_owned()),
        },
        Operator::In => {
            let room = value.trim_start_matches('#');
            match room.parse::<RoomId>() {
                Ok(room) => Typed::Known(FilterKind::In(room)),
                Err(_) => Typed::In(room.to_owned()),
            }
        }
        Operator::Has => Typed::Known(attribute(operator, &HAS, value).map_err(error)?),
        Operator::Is => Typed::Known(attribute(operator, &IS, value).map_err(error)?),
        Operator::Before => Typed::Known(FilterKind::Before(time()?.0)),
        Operator::After => Typed::Known(FilterKind::After(time()?.0)),
        Operator::During => {
            let (from, until) = time()?;
            Typed::Known(FilterKind::During(from, until))
        }
    };
    Ok(filter)
}

/// Parses an attribute, in the singular or plural.
fn attribute(operator: Operator, known: &[(&str, Attribute)], value: &str) -> Result<FilterKind, String> {
    let lower = value.to_lowercase();
    let found = known.iter().find(|(name, _)| lower == *name || lower.strip_suffix('s') == Some(*name));
    found.map(|(_, attribute)| FilterKind::Has(*attribute)).ok_or_else(|| {
        let values: Vec<String> = known.iter().map(|(name, _)| format!("{}{name}", operator.name())).collect();
        format!("`{value}` is not known here: write {}", values.join(", "))
    })
}

#[cfg(test)]
mod tests {
    use super::{super::parse, *};

    #[test]
    fn time_operator_synonyms_apply_only_before_a_time() {
        let read = |text: &str| {
            let parsed = parse(text, &Zone::utc(Timestamp(1_743_400_000_000)));
            parsed.and_then(|parsed| parsed.resolve(&crate::query::Names::default()))
        };
        for (theirs, ours) in [
            ("on:2025-03-30 tide", "during:2025-03-30 tide"),
            ("-On:yesterday", "-during:yesterday"),
            ("on:\"30 March 2025\"", "during:2025-03-30"),
            ("since:monday until:30.3.2025", "after:monday before:2025-03-30"),
        ] {
            assert_eq!(read(theirs), read(ours), "{theirs}");
        }
        assert!(read("on:2025-02-31").is_err(), "a day that does not exist is pointed out");
        for text in ["on:click", "on: monday", "\"on:2025-03-30\""] {
            assert_eq!(read(text).expect("words").filters, [], "{text}");
        }
    }
}
