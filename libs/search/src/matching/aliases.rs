//! Matches names against mentions. A text holds `<@ID>` where its readers see `@bob`, and the index stores the id.
//!
//! Names are resolved at search time, so a new name takes effect at once, an old one remains in no file, and a
//! room's name finds nothing for a reader who cannot see the room.

use std::collections::BTreeSet;

use super::{Matcher, word::Word};
use crate::{
    analysis::{Token, mention_stem, tokens, typed},
    query::{Alias, Query, Term},
};

/// Maximum names considered per search, and maximum alternatives generated per word or phrase.
pub const ALIASES_MAX: usize = 200;
/// Maximum alternatives of a phrase that are scanned for further names: enough for a phrase with four mentions.
const NESTED_MAX: usize = 16;

type Phrase = Vec<(u32, String)>;

/// The words of a search, used to select the names relevant to it.
#[derive(Debug, Default)]
pub struct Sought {
    pub(crate) words: BTreeSet<String>,
    pub(crate) beginnings: BTreeSet<String>,
    stems: BTreeSet<String>,
}

impl Sought {
    /// The words of `query`.
    #[must_use]
    pub fn of(query: &Query) -> Self {
        let mut sought = Self::default();
        for term in query.clauses.iter().flat_map(|clause| &clause.any_of) {
            let (Term::Word(text) | Term::Prefix(text) | Term::Phrase(text)) = term;
            if let Some(Matcher::Prefix(beginning)) = Matcher::of(term) {
                sought.beginnings.insert(beginning);
            }
            for word in typed(text).words {
                sought.stems.extend(word.stems.into_iter().map(|(stem, _)| stem));
                sought.words.insert(word.word);
            }
        }
        sought
    }

    /// Whether `name` has one of the words.
    #[must_use]
    pub fn is_in(&self, name: &str) -> bool {
        let is_sought = |token: &Token| {
            self.words.contains(&*token.word)
                || self.stems.contains(&*token.stem)
                || self.beginnings.iter().any(|beginning| token.word.starts_with(beginning))
        };
        !(self.words.is_empty() && self.beginnings.is_empty()) && tokens(name).iter().any(is_sought)
    }
}

/// Mentions, each with the tokens of a name.
pub(super) struct Aliases<'a>(Vec<(&'a str, Vec<Token>)>);

impl<'a> Aliases<'a> {
    pub(super) fn of(aliases: &'a [Alias]) -> Self {
        Self(aliases.iter().map(|alias| (&*alias.mention, tokens(&alias.name))).collect())
    }

    /// Adds the mentions whose names contain `word` as further forms of it.
    pub(super) fn extend_word(&self, word: &mut Word) {
        let own = word.stems.len();
        for (mention, name) in &self.0 {
            let in_name = word.stems[..own].iter().filter(|(stem, _)| name.iter().any(|it| *it.stem == **stem));
            let Some(weight) = in_name.map(|(_, weight)| *weight).reduce(f32::max) else { continue };
            if !word.forms.iter().any(|form| form == mention) {
                word.stems.push((mention_stem(mention), weight));
                word.forms.push((*mention).to_owned());
            }
        }
    }

    /// Adds variants of `matchers` that match mentions in place of names.
    pub(super) fn extend_matchers(&self, matchers: &mut Vec<Matcher>) {
        let more: Vec<Phrase> = matchers.iter().flat_map(|matcher| self.alternatives(matcher)).collect();
        matchers.extend(more.into_iter().map(Matcher::Phrase));
    }

    fn alternatives(&self, matcher: &Matcher) -> Vec<Phrase> {
        let Matcher::Phrase(phrase) = matcher else {
            let named = self.0.iter().filter(|(_, name)| matcher.matches(name));
            return named.map(|(mention, _)| vec![(0, (*mention).to_owned())]).take(ALIASES_MAX).collect();
        };
        let mut phrases = vec![phrase.clone()];
        for at in 0..NESTED_MAX {
            let Some(phrase) = phrases.get(at).cloned() else { break };
            for made in self.0.iter().flat_map(|(mention, name)| with_mention(&phrase, mention, name)) {
                if phrases.len() <= ALIASES_MAX && !phrases.contains(&made) {
                    phrases.push(made);
                }
            }
        }
        phrases.split_off(1)
    }
}

/// One variant of `phrase` per occurrence of `name`, with `mention` substituted. A partial name may match at either
/// end of the phrase.
fn with_mention(phrase: &[(u32, String)], mention: &str, name: &[Token]) -> Vec<Phrase> {
    let length = name.last().map_or(0, |token| i64::from(token.position));
    let mut starts = BTreeSet::new();
    for (offset, word) in phrase {
        let same = name.iter().filter(|token| *token.word == **word);
        starts.extend(same.map(|token| i64::from(*offset) - i64::from(token.position)));
    }
    let replaced = |start: i64| -> Option<Phrase> {
        let (place, end) = (start.max(0), start + length);
        let mut made = vec![(u32::try_from(place).ok()?, mention.to_owned())];
        for (offset, word) in phrase {
            let at = i64::from(*offset);
            if at < start {
                made.push((*offset, word.clone()));
            } else if at > end {
                made.push((u32::try_from(at - end + place).ok()?, word.clone()));
            } else {
                name.iter().find(|token| i64::from(token.position) == at - start && *token.word == **word)?;
            }
        }
        made.sort_unstable();
        Some(made)
    };
    starts.into_iter().filter_map(replaced).collect()
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{
        ids::{RoomId, UserId},
        time::Timestamp,
    };

    use super::*;
    use crate::{
        matching::Plan,
        query::{Names, Sort, Zone, parse},
    };

    #[test]
    fn mention_matches_like_its_displayed_name() {
        let (bob, desk) = (UserId::from_raw(7), RoomId::from_raw(9));
        let aliases = [Alias::person(bob, "Bob Müller"), Alias::room(desk, "help-desk")];
        let stored = tokens(&format!("ask <@{bob}> in <#{desk}> today"));
        let seen = tokens("ask @Bob Müller in #help-desk today");
        let found = "bob|@Bob|muller|bob müller|#help-desk|helpdesk|desks|mül*|eve OR bob|\"bob\"|\"ask bob\"|\
                     \"müller in help\"|\"ask @bob müller in #help-desk today\"|ask -eve";
        let missed = "eve|ask -bob|\"bob in\"|\"ask müller\"|\"ask in\"|ask -\"help desk\"|mö*";
        for (searches, is_found) in [(found, true), (missed, false)] {
            for (search, sort) in searches.split('|').flat_map(|it| [(it, Sort::Relevance), (it, Sort::Newest)]) {
                let parsed = parse(search, &Zone::utc(Timestamp(0))).expect("a search");
                let query = parsed.resolve(&Names::default()).expect("no names");
                let sought = Sought::of(&query);
                let aliases = aliases.iter().filter(|alias| sought.is_in(&alias.name)).cloned().collect();
                let plan = Plan::of(&Query { sort, aliases, ..query }, &[]);
                assert_eq!((plan.matches(&stored), plan.matches(&seen)), (is_found, is_found), "{search} {sort:?}");
            }
        }
    }
}
