//! Completions for a partly typed search.

use std::collections::BTreeSet;

use hubbub_actors::Caller;
use hubbub_protocol::{
    error::Refusal,
    rest::{SuggestQuestion, Suggestion, SuggestionKind, Suggestions, limit_of},
};
use hubbub_search::query::{self, Expected, OPERATORS, TEXT_CHARS_MAX};

use super::{SearchService, reader::Reader};

impl SearchService {
    pub(super) async fn find_suggestions(
        &self,
        caller: Caller,
        request: &SuggestQuestion,
    ) -> Result<Suggestions, Refusal> {
        let text = request.q.as_deref().unwrap_or_default();
        if text.chars().count() > TEXT_CHARS_MAX {
            return Err(Refusal::field("q", format!("a search has at most {TEXT_CHARS_MAX} characters")));
        }
        let limit = limit_of(request.limit)?;
        let cursor = request.at.and_then(|at| usize::try_from(at).ok()).unwrap_or(usize::MAX);
        let typing = query::typing(text, cursor);
        let reader = Reader::of(&self.hub, &self.communities, caller).await?;
        let mut items = match typing.expected {
            Expected::Nothing => Vec::new(),
            Expected::Word(beginning) => {
                let words = self.words(&beginning, reader.scope(), limit).await?;
                let beginning = beginning.to_lowercase();
                let filters = OPERATORS.iter().map(|(name, _)| *name).filter(|name| name.starts_with(&beginning));
                let filters = of_kind(SuggestionKind::Filter, filters);
                filters.chain(of_kind(SuggestionKind::Word, words)).collect()
            }
            Expected::Value(values) => of_kind(SuggestionKind::Value, values).collect(),
            Expected::Room(beginning) => {
                let names = reader.rooms_like(&beginning, limit).into_iter().map(|name| quoted(&name));
                of_kind(SuggestionKind::Room, names).collect()
            }
            Expected::Person(beginning) => {
                let people = reader.people_like(&beginning, limit).await?;
                let mut seen = BTreeSet::new();
                let names = people.into_iter().filter(|one| seen.insert(one.user)).map(|one| one.account_name());
                of_kind(SuggestionKind::Person, names).collect()
            }
        };
        items.truncate(limit);
        Ok(Suggestions { at: [typing.at.start, typing.at.end], items })
    }
}

fn of_kind<T: Into<String>>(
    kind: SuggestionKind,
    texts: impl IntoIterator<Item = T>,
) -> impl Iterator<Item = Suggestion> {
    texts.into_iter().map(move |text| Suggestion { text: text.into(), kind })
}

/// A name as it must be typed after a filter.
fn quoted(name: &str) -> String {
    if name.contains(char::is_whitespace) { format!("\"{name}\"") } else { name.to_owned() }
}
