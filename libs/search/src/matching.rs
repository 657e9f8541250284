//! Expresses a search as conditions on tokens and evaluates them for one text in memory. The index gives the same
//! results.
//!
//! * Standalone words are scored. When sorting by relevance, any one of them makes a message match, and messages
//!   with more or rarer words come first. When sorting by time, all are required except stop words such as *the*.
//! * Phrases, prefixes and `OR` groups are always required.
//! * Excluded terms must be absent.

mod aliases;
mod matcher;
pub(crate) mod word;

use std::{iter, ops::Range};

use rustc_hash::FxHashMap;

use self::{aliases::Aliases, word::Word};
use crate::{
    analysis::{Language, Token, TypedText, is_function_word, typed},
    query::{Query, Sort, Term},
    request::Correction,
};

pub use self::aliases::{ALIASES_MAX, Sought};
pub(crate) use self::matcher::Matcher;

/// Maximum words scored. A pasted log line has more, but its first words are enough to identify it.
const WORDS_MAX: usize = 40;
/// The penalty for a word that occurs in a form other than the one typed.
const OTHER_FORM: f32 = 0.5;
/// The weight of a spelling correction.
const CORRECTED_WEIGHT: f32 = 0.8;

/// The execution plan of a search.
#[derive(Debug, Clone, Default)]
pub(crate) struct Plan {
    /// The words that are scored.
    pub(crate) words: Vec<Word>,
    /// Each group must have at least one match.
    pub(crate) wanted: Vec<Vec<Matcher>>,
    /// None of these may match.
    pub(crate) excluded: Vec<Matcher>,
    /// Whether all needed words must occur, rather than any one.
    pub(crate) all_words: bool,
    /// The purpose of each stem.
    stems: FxHashMap<String, Purpose>,
    /// The words as typed, with their indexes in [`Plan::words`].
    typed: FxHashMap<String, usize>,
}

/// The role of a stem in a search.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Purpose {
    /// The index in [`Plan::words`] of the word that it is a form of.
    pub(crate) word: usize,
    /// Its weight for that word.
    pub(crate) weight: f32,
    /// Whether a message with it matches.
    pub(crate) is_needed: bool,
}

impl Plan {
    /// Plans `query`, with `corrections` for words that occur in no message.
    pub(crate) fn of(query: &Query, corrections: &[Correction]) -> Self {
        let mut plan = Self { all_words: query.order() == Sort::Newest, ..Self::default() };
        let (mut small, is_small) = (Vec::new(), stop_words(query));
        let (mut characters, all_words) = (Vec::new(), plan.all_words);
        for clause in &query.clauses {
            match &clause.any_of[..] {
                terms if clause.excluded => plan.excluded.extend(terms.iter().filter_map(Matcher::of)),
                [Term::Word(text)] => {
                    // People who discuss `parse_config` also write its words separately.
                    let parts = text.split('_').filter(|part| !all_words && (2..text.len()).contains(&part.len()));
                    for text in iter::once(&**text).chain(parts).map(typed) {
                        match text.character {
                            Some(character) => characters.push(Matcher::Prefix(character)),
                            None => plan.add_word(text, &is_small, &mut small),
                        }
                    }
                }
                terms => {
                    for term in terms {
                        plan.weigh(term);
                    }
                    let matchers: Vec<Matcher> = terms.iter().filter_map(Matcher::of).collect();
                    if !matchers.is_empty() {
                        plan.wanted.push(matchers);
                    }
                }
            }
        }
        // A single character cannot be scored, so alongside words it is required only when sorting by time.
        if all_words {
            plan.wanted.extend(characters.into_iter().map(|character| vec![character]));
        } else if plan.words.is_empty() && plan.wanted.is_empty() && !characters.is_empty() {
            plan.wanted.push(characters);
        }
        if plan.words.is_empty() && plan.wanted.is_empty() {
            plan.words = small;
        }
        plan.words.truncate(WORDS_MAX);
        let aliases = Aliases::of(&query.aliases);
        plan.words.iter_mut().for_each(|word| aliases.extend_word(word));
        plan.wanted.iter_mut().chain([&mut plan.excluded]).for_each(|matchers| aliases.extend_matchers(matchers));
        for correction in corrections {
            plan.correct(correction);
        }
        for (index, word) in plan.words.iter().enumerate() {
            for (stem, weight) in &word.stems {
                let purpose = Purpose { word: index, weight: *weight, is_needed: false };
                plan.stems.entry(stem.clone()).or_insert(purpose).is_needed |= word.is_needed;
            }
            for form in iter::once(&word.typed).chain(&word.forms) {
                plan.typed.entry(form.clone()).or_insert(index);
            }
        }
        plan
    }

    /// Whether there is nothing to look for in texts.
    pub(crate) const fn is_empty(&self) -> bool {
        self.words.is_empty() && self.wanted.is_empty() && self.excluded.is_empty()
    }

    /// Adds one typed word, which punctuation may split into several. Stop words go to `small`, as they carry
    /// little meaning.
    fn add_word(&mut self, text: TypedText, is_small: &dyn Fn(&str) -> bool, small: &mut Vec<Word>) {
        if self.all_words && text.words.iter().any(|word| word.is_pair) {
            self.wanted.extend(Matcher::phrase(&text).map(|phrase| vec![phrase]));
        }
        for word in text.words {
            let is_needed = !(self.all_words && word.is_pair);
            let words = if is_small(&word.word) { &mut *small } else { &mut self.words };
            Word::add(words, word, is_needed);
        }
    }

    /// Adds the words of an already required term for scoring.
    fn weigh(&mut self, term: &Term) {
        let (Term::Word(text) | Term::Phrase(text)) = term else { return };
        for word in typed(text).words {
            Word::add(&mut self.words, word, false);
        }
    }

    fn correct(&mut self, correction: &Correction) {
        let index = self.words.iter().position(|word| word.typed == correction.word);
        let Some(index) = index else { return };
        // Treat the likeliest correction as the typed form.
        self.typed.extend(correction.instead.first().map(|meant| (meant.clone(), index)));
        let word = &mut self.words[index];
        for (stem, weight) in
            correction.instead.iter().flat_map(|word| typed(word).words).flat_map(|word| word.stems)
        {
            if !word.stems.iter().any(|(known, _)| *known == stem) {
                word.stems.push((stem, weight * CORRECTED_WEIGHT));
            }
        }
    }

    /// Whether a text with these tokens matches.
    pub(crate) fn matches(&self, tokens: &[Token]) -> bool {
        self.matches_words(tokens)
            && self.wanted.iter().all(|any_of| any_of.iter().any(|matcher| matcher.matches(tokens)))
            && !self.excluded.iter().any(|matcher| matcher.matches(tokens))
    }

    fn matches_words(&self, tokens: &[Token]) -> bool {
        let needed = self.words.iter().filter(|word| word.is_needed).count();
        if needed == 0 {
            return true;
        }
        if !self.all_words {
            return tokens.iter().any(|token| self.purpose_of(token).is_some_and(|purpose| purpose.is_needed));
        }
        let has = |word: &Word| tokens.iter().any(|token| word.stems.iter().any(|(stem, _)| **stem == *token.stem));
        self.words.iter().filter(|word| word.is_needed).all(has)
    }

    fn purpose_of(&self, token: &Token) -> Option<Purpose> {
        self.stems.get(&*token.stem).copied()
    }

    /// The stems that are scored.
    pub(crate) fn stems(&self) -> impl Iterator<Item = (&str, Purpose)> {
        self.stems.iter().map(|(stem, purpose)| (&**stem, *purpose))
    }

    /// The words as typed, with their indexes in [`Plan::words`].
    pub(crate) fn typed(&self) -> impl Iterator<Item = (&str, usize)> {
        self.typed.iter().map(|(word, index)| (&**word, *index))
    }

    /// The indexes in [`Plan::words`] of the words that occur in any form.
    pub(crate) fn words_in(&self, tokens: &[Token]) -> impl Iterator<Item = usize> + use<> {
        const { assert!(WORDS_MAX <= 64) };
        let found = tokens
            .iter()
            .filter_map(|token| self.purpose_of(token))
            .fold(0_u64, |found, purpose| found | 1 << purpose.word);
        (0..WORDS_MAX).filter(move |word| found & 1 << word != 0)
    }

    /// Each word's frequency. Identifier parts and forms other than the typed one count less.
    pub(crate) fn frequencies(&self, tokens: &[Token]) -> Vec<f32> {
        let mut counts = vec![(0.0, 0.0); self.words.len()];
        for token in tokens {
            if let Some(purpose) = self.purpose_of(token) {
                counts[purpose.word].0 += purpose.weight;
            }
            if let Some(word) = self.typed.get(&*token.word) {
                counts[*word].1 += 1.0;
            }
        }
        counts.into_iter().map(|(in_any_form, as_typed)| frequency(in_any_form, as_typed)).collect()
    }

    /// The matching character ranges, sorted and disjoint.
    pub(crate) fn marks(&self, tokens: &[Token]) -> Vec<Range<u32>> {
        let is_needed = |token: &&Token| self.purpose_of(token).is_some_and(|purpose| purpose.is_needed);
        let mut marks: Vec<Range<u32>> = tokens.iter().filter(is_needed).map(|token| token.at.clone()).collect();
        for matcher in self.wanted.iter().flatten() {
            matcher.mark(tokens, &mut marks);
        }
        marks.retain(|mark| !mark.is_empty());
        marks.sort_unstable_by_key(|mark| (mark.start, mark.end));
        let mut apart: Vec<Range<u32>> = Vec::with_capacity(marks.len());
        for mark in marks {
            match apart.last_mut() {
                Some(last) if mark.start <= last.end => last.end = last.end.max(mark.end),
                _ => apart.push(mark),
            }
        }
        apart
    }
}

/// A word's weighted frequency, from its counts in any form and as typed.
pub(crate) fn frequency(in_any_form: f32, as_typed: f32) -> f32 {
    in_any_form - OTHER_FORM * (in_any_form - as_typed).max(0.0)
}

/// Recognises the stop words of `query`: English ones always, and another language's if the query has at least two.
/// A single one may well be a real search term: *MIT*, *die*.
fn stop_words(query: &Query) -> impl Fn(&str) -> bool + use<> {
    let words =
        query.clauses.iter().filter(|clause| !clause.excluded).filter_map(|clause| match &clause.any_of[..] {
            [Term::Word(word)] => Some(&**word),
            _ => None,
        });
    let text = typed(&words.collect::<Vec<_>>().join(" "));
    let language = text.language;
    let is_told = text.words.iter().filter(|word| is_function_word(&word.word, language)).count() > 1;
    move |word| is_function_word(word, Language::English) || is_told && is_function_word(word, language)
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::time::Timestamp;

    use super::*;
    use crate::{
        analysis::tokens,
        query::{Names, Zone, parse},
    };

    fn query(text: &str, sort: Sort) -> Query {
        let parsed = parse(text, &Zone::utc(Timestamp(0))).expect("a search");
        Query { sort, ..parsed.resolve(&Names::default()).expect("no names") }
    }

    fn matches(search: &str, sort: Sort, text: &str) -> bool {
        Plan::of(&query(search, sort), &[]).matches(&tokens(text))
    }

    #[test]
    fn relevance_needs_any_word_and_newest_needs_all() {
        let text = "The server refuses connections";
        for (search, by_relevance, by_time) in [
            ("server crashed", true, false),
            ("why is the server refusing", true, true),
            ("the crash", false, false),
            ("\"refuses connections\"", true, true),
            ("\"connections refuses\"", false, false),
            ("\"server refuse\"", false, false),
            ("conn*", true, true),
            ("nothing OR server", true, true),
            ("server nothing OR other", false, false),
            ("server -connection", false, false),
            ("-crash", true, true),
        ] {
            assert_eq!(matches(search, Sort::Relevance, text), by_relevance, "{search}");
            assert_eq!(matches(search, Sort::Newest, text), by_time, "{search}, by time");
        }
    }

    #[test]
    fn unspaced_text_matches_by_character() {
        let text = "開発週次定例のお知らせ";
        for (search, found) in [("週次定例", true), ("次", true), ("\"定例の\"", true), ("例定", false)] {
            assert_eq!(matches(search, Sort::Newest, text), found, "{search}");
        }
        for search in ["週次会議", "定例 私"] {
            assert!(matches(search, Sort::Relevance, text) && !matches(search, Sort::Newest, text), "{search}");
        }
        assert!(matches("私 次", Sort::Relevance, text) && !matches("私 君", Sort::Relevance, text));
    }

    #[test]
    fn identifier_matches_its_separate_words() {
        let text = "the config does not parse";
        assert!(matches("parse_config", Sort::Relevance, text) && !matches("parse_config", Sort::Newest, text));
        let plan = Plan::of(&query("parse_config", Sort::Relevance), &[]);
        let sum = |text: &str| plan.frequencies(&tokens(text)).iter().sum::<f32>();
        assert!(sum("call parse_config()") > 1.0 && sum("call parse_args()") < 1.0);
    }

    #[test]
    fn forms_of_a_word_count_as_one() {
        let plan = Plan::of(&query("tests testing moon", Sort::Relevance), &[]);
        for (text, frequencies) in
            [("testing it", [1.0, 0.0]), ("the tests", [1.0, 0.0]), ("a test on the moon", [OTHER_FORM, 1.0])]
        {
            assert_eq!(plan.frequencies(&tokens(text)), frequencies, "{text}");
        }
    }

    #[test]
    fn highlights_use_character_offsets() {
        let marks = |search: &str, text: &str| Plan::of(&query(search, Sort::Relevance), &[]).marks(&tokens(text));
        assert_eq!(marks("tides the", "é: the tides, the tide"), [7..12, 18..22]);
        assert_eq!(marks("\"the tide\"", "é: the tides, the tide"), [14..22]);
        assert_eq!(marks("定例", "週次定例会"), [2..4]);
        assert_eq!(marks("ti* -moon", "tides and time"), [0..5, 10..14]);
    }

    #[test]
    fn corrected_word_counts_less() {
        let query = query("refctor", Sort::Relevance);
        let correction = Correction { word: "refctor".into(), instead: vec!["refactor".into()] };
        let plan = Plan::of(&query, &[correction]);
        let tokens = tokens("we refactor it");
        assert!(plan.matches(&tokens) && !Plan::of(&query, &[]).matches(&tokens));
        assert_eq!(plan.frequencies(&tokens), [CORRECTED_WEIGHT]);
    }
}
