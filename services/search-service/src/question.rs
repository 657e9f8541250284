//! Parses a client's search request, and rejects every error that can be detected without reading anyone's rooms.

use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId},
    rest::{SearchHint, SearchQuestion, limit_of},
    time::Timestamp,
};
use hubbub_search::{
    Cursor,
    query::{self, Filter, FilterKind, Names, Parsed, Query, QueryError, Sort, Zone},
};

/// The request field that holds the typed text.
const TEXT: &str = "q";

/// A parsed search whose names are not yet resolved.
#[derive(Debug)]
pub(super) struct Question {
    /// What was typed.
    typed: Parsed,
    /// Further conditions, each with its field.
    further: Vec<(&'static str, Parsed)>,
    /// Only this community.
    pub(super) community: Option<CommunityId>,
    /// Only this room.
    pub(super) room: Option<RoomId>,
    sort: Sort,
    /// How many messages are wanted.
    pub(super) limit: usize,
    /// Where the previous page ended.
    pub(super) after: Option<Cursor>,
    /// Whether matches are counted.
    pub(super) counts: bool,
    /// The parameters that a cursor is bound to.
    pub(super) written: String,
    /// Hints about input that was probably not interpreted as intended.
    pub(super) hints: Vec<SearchHint>,
}

/// A field's value, unless it is blank.
fn filled(field: Option<&String>) -> Option<&str> {
    field.map(|text| text.trim()).filter(|text| !text.is_empty())
}

impl Question {
    /// Parses a request made at `now`.
    ///
    /// # Errors
    /// `bad_request` with the field; `not_found` for an id that cannot exist.
    pub(super) fn read(asked: &SearchQuestion, now: Timestamp) -> Result<Self, Refusal> {
        let (zone, zone_hint) = zone(filled(asked.zone.as_ref()), now)?;
        let typed = asked.q.as_deref().unwrap_or_default();
        let typed = query::parse(typed, &zone).map_err(|error| refused(TEXT, error))?;
        let filter_hint = typed.foreign_filter().map(|filter| {
            let own = query::OPERATORS.map(|(name, _)| name).join(" ");
            hint(
                TEXT,
                format!("`{filter}` is not a filter here and was searched for as text; the filters are {own}"),
            )
        });
        let fields =
            [("from", &asked.from), ("has", &asked.has), ("before", &asked.before), ("after", &asked.after)];
        let mut further = Vec::new();
        for (field, value) in fields {
            let Some(value) = filled(value.as_ref()) else { continue };
            // Read as if it had been typed: `before:"3 May"`.
            let value: String = value.chars().filter(|c| !matches!(c, '"' | '“' | '”' | '„' | '‟')).collect();
            let parsed = query::parse(&format!("{field}:\"{value}\""), &zone);
            further.push((field, parsed.map_err(|error| refused(field, error))?));
        }
        let written = written(asked);
        let other = || {
            Refusal::field("cursor", "`cursor` belongs to another search, or is damaged: search again without it")
        };
        let after = filled(asked.cursor.as_ref());
        let after = after.map(|cursor| Cursor::decode(cursor, &written).ok_or_else(other)).transpose()?;
        let community = filled(asked.community.as_ref()).map(str::parse::<CommunityId>).transpose();
        let room = filled(asked.room.as_ref()).map(str::parse::<RoomId>).transpose();
        Ok(Self {
            typed,
            further,
            community: community.map_err(|_| Refusal::not_found("community"))?,
            room: room.map_err(|_| Refusal::not_found("room"))?,
            sort: sort(filled(asked.sort.as_ref()))?,
            limit: limit_of(asked.limit)?,
            after,
            counts: asked.counts.unwrap_or(false),
            written,
            hints: zone_hint.into_iter().chain(filter_hint).collect(),
        })
    }

    fn parts(&self) -> impl Iterator<Item = &Parsed> {
        std::iter::once(&self.typed).chain(self.further.iter().map(|(_, parsed)| parsed))
    }

    /// The people who are named, each once.
    pub(super) fn people(&self) -> Vec<&str> {
        each_once(self.parts().flat_map(Parsed::people).collect())
    }

    /// The rooms that are named, each once.
    pub(super) fn rooms(&self) -> Vec<&str> {
        each_once(self.parts().flat_map(Parsed::rooms).collect())
    }

    /// The query, with its names resolved by `names`; `None` when its conditions contradict each other.
    ///
    /// # Errors
    /// `bad_request` for an unknown name.
    pub(super) fn resolve(&self, names: &Names) -> Result<Option<Query>, Refusal> {
        let typed = self.typed.clone().resolve(names).map_err(|error| refused(TEXT, error))?;
        let mut query = Some(Query { sort: self.sort, ..typed });
        for (field, parsed) in &self.further {
            let more = parsed.clone().resolve(names).map_err(|error| refused(field, error))?;
            let kinds: Vec<FilterKind> = more.filters.iter().map(|filter| filter.kind).collect();
            query = query.and_then(|query| narrowed(query, &kinds));
        }
        Ok(query)
    }
}

fn hint(field: &str, message: String) -> SearchHint {
    SearchHint { field: field.to_owned(), message }
}

/// The reader's time zone. Falls back to UTC, so that a zone name newer than this program does not prevent a
/// search.
fn zone(name: Option<&str>, now: Timestamp) -> Result<(Zone, Option<SearchHint>), Refusal> {
    let Some(name) = name else { return Ok((Zone::utc(now), None)) };
    if let Some(zone) = Zone::named(name, now) {
        return Ok((zone, None));
    }
    if !name.starts_with(|c: char| c.is_ascii_alphabetic()) {
        return Err(Refusal::field("zone", "`zone` is a time zone, such as `Europe/Berlin` or `+02:00`"));
    }
    let message =
        "the server does not know this time zone, so days begin at midnight UTC; give an offset such as +02:00";
    Ok((Zone::utc(now), Some(hint("zone", message.to_owned()))))
}

fn each_once(mut names: Vec<&str>) -> Vec<&str> {
    names.sort_unstable();
    names.dedup();
    names
}

fn sort(name: Option<&str>) -> Result<Sort, Refusal> {
    match name {
        None | Some("relevance") => Ok(Sort::Relevance),
        Some("newest") => Ok(Sort::Newest),
        Some(_) => Err(Refusal::field("sort", "`sort` is `relevance` or `newest`")),
    }
}

/// All parameters that distinguish one search from another, as they were written.
fn written(asked: &SearchQuestion) -> String {
    let SearchQuestion { q, community, room, from, has, before, after, sort, zone, limit: _, cursor: _, counts: _ } =
        asked;
    let fields = [q, community, room, from, has, before, after, sort, zone];
    let fields = fields.map(|field| field.as_deref().unwrap_or_default().trim());
    fields.join("\n")
}

fn refused(field: &str, QueryError { at, message }: QueryError) -> Refusal {
    let at = (field == TEXT).then_some([at.start, at.end]);
    Refusal { at, ..Refusal::field(field, message) }
}

/// Narrows `query` to match any of `kinds`, which are all the same sort of filter. Typed filters of that sort, such
/// as two alternative authors, are intersected with them. `None` when the intersection is empty.
pub(super) fn narrowed(mut query: Query, kinds: &[FilterKind]) -> Option<Query> {
    // All other filters are combined with AND anyway.
    let is_choice = |kind: &FilterKind| matches!(kind, FilterKind::From(_) | FilterKind::In(_));
    let is_same = |filter: &Filter| {
        let same = |kind: &FilterKind| std::mem::discriminant(kind) == std::mem::discriminant(&filter.kind);
        !filter.excluded && is_choice(&filter.kind) && kinds.iter().any(same)
    };
    let typed: Vec<FilterKind> = query.filters.iter().filter(|f| is_same(f)).map(|filter| filter.kind).collect();
    query.filters.retain(|filter| !is_same(filter));
    let left = kinds.iter().copied().filter(|kind| typed.is_empty() || typed.contains(kind));
    let before = query.filters.len();
    query.filters.extend(left.map(|kind| Filter { excluded: false, kind }));
    (query.filters.len() > before || kinds.is_empty()).then_some(query)
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::UserId;

    use super::*;

    const NOW: Timestamp = Timestamp(1_720_600_000_000);

    fn asked(q: &str) -> SearchQuestion {
        SearchQuestion { q: Some(q.to_owned()), ..SearchQuestion::default() }
    }

    #[test]
    fn refusal_names_field_and_position() {
        let text = |text: &str| Some(text.to_owned());
        for (asked, field, at) in [
            (asked("é has:wings"), "q", Some([2, 11])),
            (SearchQuestion { before: text("2024-02-31"), ..asked("x") }, "before", None),
            (SearchQuestion { has: text("wings"), ..asked("x") }, "has", None),
            (SearchQuestion { zone: text("+99:00"), ..asked("x") }, "zone", None),
            (SearchQuestion { sort: text("best"), ..asked("x") }, "sort", None),
            (SearchQuestion { limit: Some(0), ..asked("x") }, "limit", None),
            (SearchQuestion { cursor: text("AAAA"), ..asked("x") }, "cursor", None),
        ] {
            let refused = Question::read(&asked, NOW).expect_err(field);
            assert_eq!((refused.field.as_deref(), refused.at), (Some(field), at), "{refused}");
        }
        let refused = Question::read(&SearchQuestion { room: text("nowhere"), ..asked("x") }, NOW);
        assert_eq!(refused.expect_err("no id").code, hubbub_protocol::error::ErrorCode::NotFound);
    }

    #[test]
    fn request_fields_narrow_the_typed_query() {
        let (ada, bob) = (UserId::from_raw(1), UserId::from_raw(2));
        let resolved = |q: &str, from: &str| {
            let request = SearchQuestion { from: Some(from.to_owned()), ..asked(q) };
            let question = Question::read(&request, NOW).expect("a question");
            assert_eq!(question.people(), ["ada", "bob"]);
            let people = [("ada".to_owned(), vec![ada]), ("bob".to_owned(), vec![bob])];
            let query =
                question.resolve(&Names { people: people.into(), ..Names::default() }).expect("known names");
            query.map(|query| query.filters.iter().map(|filter| filter.kind).collect::<Vec<_>>())
        };
        assert_eq!(resolved("from:ada from:bob", "ada"), Some(vec![FilterKind::From(ada)]));
        assert_eq!(resolved("from:ada", "bob"), None);
    }
}
