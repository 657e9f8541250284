//! Parses text into a [`Query`] in two steps: the syntax is parsed here, and names are resolved by the caller, which
//! knows the people and rooms that the reader may see.

use std::{collections::HashMap, ops::Range};

use super::{
    Clause, Filter, FilterKind, Names, PIECES_MAX, Query, QueryError, TEXT_CHARS_MAX, Term,
    filters::{self, Typed},
    pieces::{Content, Piece, pieces},
    zone::Zone,
};

/// A search whose names are not looked up yet.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Parsed {
    clauses: Vec<Clause>,
    filters: Vec<TypedFilter>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct TypedFilter {
    at: Range<usize>,
    excluded: bool,
    filter: Typed,
}

/// The kind of the previous piece, which determines what `OR` may join.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Last {
    /// A word or phrase.
    Text,
    /// An author.
    Author,
    /// A room.
    Room,
    /// A span of time.
    Time,
    /// No piece, or one that `OR` cannot join.
    Other,
}

/// Parses a query. An empty one is not an error: see [`Query::is_empty`].
///
/// # Errors
/// [`QueryError`] for an invalid filter, a misplaced `OR`, or a text that is too long.
pub fn parse(text: &str, zone: &Zone) -> Result<Parsed, QueryError> {
    if let Some((length, _)) = text.char_indices().nth(TEXT_CHARS_MAX) {
        let end = TEXT_CHARS_MAX + text[length..].chars().count();
        let message = format!("a search has at most {TEXT_CHARS_MAX} characters");
        return Err(QueryError { at: TEXT_CHARS_MAX..end, message });
    }
    let pieces = pieces(text);
    if let Some(piece) = pieces.get(PIECES_MAX) {
        let message = format!("a search has at most {PIECES_MAX} words and filters");
        return Err(QueryError { at: piece.at.clone(), message });
    }
    let (mut parsed, mut last, mut or) = (Parsed::default(), Last::Other, None);
    for piece in pieces {
        if piece.content == Content::Or {
            // A leading or repeated `OR` joins nothing.
            or = (last != Last::Other || !parsed.is_empty()).then_some(piece.at);
            continue;
        }
        last = parsed.add(piece, last, or.take(), zone)?;
    }
    Ok(parsed)
}

impl Parsed {
    const fn is_empty(&self) -> bool {
        self.clauses.is_empty() && self.filters.is_empty()
    }

    /// Adds a piece that comes after `last`, with an `OR` between them if there was one.
    fn add(
        &mut self,
        piece: Piece<'_>,
        last: Last,
        or: Option<Range<usize>>,
        zone: &Zone,
    ) -> Result<Last, QueryError> {
        let term = match piece.content {
            Content::Filter(operator, value) => {
                let filter = filters::read(operator, value, &piece.at, zone)?;
                let kind = if piece.excluded { Last::Other } else { filter.last() };
                joined(or, last == kind && kind != Last::Other)?;
                self.filters.push(TypedFilter { at: piece.at, excluded: piece.excluded, filter });
                return Ok(kind);
            }
            Content::Phrase(text) => Term::Phrase(text.to_owned()),
            Content::Word(text) => match text.strip_suffix('*').map(|text| text.trim_end_matches('*')) {
                Some(beginning) => Term::Prefix(long_enough(beginning, &piece.at)?.to_owned()),
                None => Term::Word(text.to_owned()),
            },
            Content::Or => return Ok(last),
        };
        let is_alternative = or.is_some();
        joined(or, last == Last::Text && !piece.excluded)?;
        match self.clauses.last_mut().filter(|_| is_alternative) {
            Some(clause) => clause.any_of.push(term),
            None => self.clauses.push(Clause { excluded: piece.excluded, any_of: vec![term] }),
        }
        Ok(if piece.excluded { Last::Other } else { Last::Text })
    }

    /// A filter of another product that was typed, with its colon. It is searched for as words.
    #[must_use]
    pub fn foreign_filter(&self) -> Option<&'static str> {
        self.clauses.iter().flat_map(|clause| &clause.any_of).find_map(|term| match term {
            Term::Word(word) => filters::foreign(word),
            Term::Prefix(_) | Term::Phrase(_) => None,
        })
    }

    /// The names of people that have to be looked up, each once. `me` is not among them.
    #[must_use]
    pub fn people(&self) -> Vec<&str> {
        self.names(|filter| match filter {
            Typed::From(name) | Typed::Mentions(name) if name != "me" => Some(name),
            _ => None,
        })
    }

    /// The names of rooms that have to be looked up, each once.
    #[must_use]
    pub fn rooms(&self) -> Vec<&str> {
        self.names(|filter| if let Typed::In(name) = filter { Some(name) } else { None })
    }

    fn names<'a>(&'a self, name: impl Fn(&'a Typed) -> Option<&'a String>) -> Vec<&'a str> {
        let mut names: Vec<&str> =
            self.filters.iter().filter_map(|typed| name(&typed.filter)).map(|name| &**name).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// The query, with its names resolved by `names`.
    ///
    /// # Errors
    /// [`QueryError`] for a name that `names` does not have.
    pub fn resolve(self, names: &Names) -> Result<Query, QueryError> {
        let mut filters = Vec::new();
        for TypedFilter { at, excluded, filter } in self.filters {
            let person = |name: &str| match (name, names.me) {
                ("me", Some(me)) => Ok(vec![me]),
                _ => found(&names.people, name, &at, "nobody here is called"),
            };
            let kinds: Vec<FilterKind> = match filter {
                Typed::Known(kind) => vec![kind],
                Typed::From(name) => person(&name)?.into_iter().map(FilterKind::From).collect(),
                Typed::Mentions(name) => person(&name)?.into_iter().take(1).map(FilterKind::Mentions).collect(),
                Typed::In(name) => {
                    let rooms = found(&names.rooms, &name, &at, "no room here is called")?;
                    rooms.into_iter().map(FilterKind::In).collect()
                }
            };
            filters.extend(kinds.into_iter().map(|kind| Filter { excluded, kind }));
        }
        Ok(Query { clauses: self.clauses, filters, ..Query::default() })
    }
}

impl Typed {
    const fn last(&self) -> Last {
        match self {
            Self::From(_) | Self::Known(FilterKind::From(_)) => Last::Author,
            Self::In(_) | Self::Known(FilterKind::In(_)) => Last::Room,
            Self::Known(FilterKind::During(..)) => Last::Time,
            Self::Mentions(_) | Self::Known(_) => Last::Other,
        }
    }
}

fn found<T: Clone>(
    known: &HashMap<String, Vec<T>>,
    name: &str,
    at: &Range<usize>,
    nobody: &str,
) -> Result<Vec<T>, QueryError> {
    let found = known.get(name).filter(|found| !found.is_empty()).cloned();
    found.ok_or_else(|| QueryError { at: at.clone(), message: format!("{nobody} {name}") })
}

/// Rejects an `OR` between incompatible pieces.
fn joined(or: Option<Range<usize>>, can_be: bool) -> Result<(), QueryError> {
    let message = "OR stands between words, phrases, people or rooms; write \"OR\" for the word itself";
    or.filter(|_| !can_be).map_or(Ok(()), |at| Err(QueryError { at, message: message.into() }))
}

/// Rejects prefixes that are too short to be selective.
fn long_enough<'a>(beginning: &'a str, at: &Range<usize>) -> Result<&'a str, QueryError> {
    let letters = beginning.chars().filter(|c| c.is_alphanumeric()).count();
    if letters == 1 && beginning.chars().all(|c| c < '\u{e00}') {
        let message = "write at least two letters before the *".to_owned();
        return Err(QueryError { at: at.clone(), message });
    }
    Ok(beginning)
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{
        ids::{RoomId, UserId},
        time::Timestamp,
    };
    use proptest::prelude::*;

    use super::*;
    use crate::query::Attribute;

    const ANA: UserId = UserId::from_raw(1);

    fn zone() -> Zone {
        Zone::utc(Timestamp(1_720_600_000_000))
    }

    fn names() -> Names {
        let people =
            [("ana".to_owned(), vec![ANA]), ("bo".to_owned(), vec![UserId::from_raw(2), UserId::from_raw(3)])];
        let rooms = [("help desk".to_owned(), vec![RoomId::from_raw(5)])];
        Names { me: Some(UserId::from_raw(9)), people: people.into(), rooms: rooms.into() }
    }

    fn read(text: &str) -> Result<Query, QueryError> {
        parse(text, &zone())?.resolve(&names())
    }

    fn word(text: &str) -> Term {
        Term::Word(text.into())
    }

    #[test]
    fn query_syntax_is_parsed() {
        let query =
            read(r##"refused -apache "no route" nginx OR caddy conf* from:@ana in:"#help desk" is:pinned"##);
        let query = query.expect("a search");
        let clause = |excluded, any_of| Clause { excluded, any_of };
        assert_eq!(
            query.clauses,
            [
                clause(false, vec![word("refused")]),
                clause(true, vec![word("apache")]),
                clause(false, vec![Term::Phrase("no route".into())]),
                clause(false, vec![word("nginx"), word("caddy")]),
                clause(false, vec![Term::Prefix("conf".into())]),
            ]
        );
        let kinds: Vec<FilterKind> = query.filters.iter().map(|filter| filter.kind).collect();
        let room = FilterKind::In(RoomId::from_raw(5));
        assert_eq!(kinds, [FilterKind::From(ANA), room, FilterKind::Has(Attribute::Pinned)]);
    }

    #[test]
    fn names_are_resolved_by_the_caller() {
        let parsed = parse(&format!("from:ana from:me mentions:bo in:help from:{ANA} -from:ana"), &zone())
            .expect("a search");
        assert_eq!((parsed.people(), parsed.rooms()), (vec!["ana", "bo"], vec!["help"]));
        let kinds = |text| read(text).expect("a search").filters.len();
        assert_eq!((kinds("from:bo"), kinds("mentions:everyone OR"), kinds("from:ana OR from:me")), (2, 1, 2));
    }

    #[test]
    fn parse_error_has_position() {
        for (text, at, why) in [
            ("é from:eve", 2..10, "nobody here is called eve"),
            ("in:attic", 0..8, "no room here is called attic"),
            ("a has:wings b", 2..11, "has:link, has:code, has:reaction"),
            ("before:2024-02-31", 0..17, "there is no day"),
            ("from: ana", 0..5, "nothing stands behind from:"),
            ("a OR has:link", 2..4, "OR stands between"),
            ("a OR -bc", 2..4, "OR stands between"),
            ("from:ana OR in:attic", 9..11, "OR stands between"),
            ("x*", 0..2, "two letters"),
        ] {
            let error = read(text).expect_err(text);
            assert_eq!(error.at, at, "{text}");
            assert!(error.message.contains(why), "{text}: {error}");
        }
        assert_eq!(read(&"a".repeat(10_000)).expect_err("too long").at, 1_000..10_000);
        assert!(read(&"a ".repeat(100)).expect_err("too many").message.contains("60 words"));
    }

    #[test]
    fn command_line_parses_as_plain_text() {
        for text in
            ["https://example.org", "std::fs", "10:30", "--verbose", "-", "a OR", "OR b", "\"from:ana\"", "\"open"]
        {
            let query = read(text).expect(text);
            assert!(query.filters.is_empty() && query.clauses.len() == 1, "{text}: {query:?}");
        }
        assert!(read("  OR | ").expect("nothing").is_empty());
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(500) })]

        #[test]
        fn parser_never_panics(text in "\\PC{0,60}|((from:|in:|has:|before:|during:|OR|-|\"|\\*| )?[a-zé0-9.]{0,3} ?){0,12}") {
            if let Err(error) = read(&text) {
                prop_assert!(error.at.start < error.at.end && error.at.end <= text.chars().count(), "{error:?}");
            }
        }
    }
}
