//! Finds the users whose keywords a text contains, in one pass however many there are.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use aho_corasick::AhoCorasick;
use hubbub_protocol::{error::Refusal, ids::UserId, names, rest::NotificationSettings, time::Timestamp};

use crate::{answer::OrUnavailable as _, env::Env};

/// Settings are read again from this long before the last read, for nodes whose clocks are behind.
const SETTINGS_OVERLAP_MS: i64 = 60_000;

/// The keywords as they were last read from the store.
#[derive(Debug, Default)]
pub(crate) struct KnownKeywords {
    of_users: HashMap<UserId, Vec<String>>,
    /// None while it lags behind `of_users`.
    built: Option<Arc<Keywords>>,
    read_at: Option<Timestamp>,
}

impl KnownKeywords {
    /// Reads the settings that have changed, and returns everybody's keywords.
    pub(super) async fn current(&mut self, env: &Env) -> Result<Arc<Keywords>, Refusal> {
        let now = env.now();
        let since = self.read_at.map_or(Timestamp(i64::MIN), |at| at.min(now).plus_ms(-SETTINGS_OVERLAP_MS));
        let changed = env.store.notification_settings_since(since).await.or_unavailable()?;
        for (user, NotificationSettings { keywords, .. }) in changed {
            if self.of_users.get(&user).map_or(!keywords.is_empty(), |known| *known != keywords) {
                self.built = None;
            }
            if keywords.is_empty() {
                self.of_users.remove(&user)
            } else {
                self.of_users.insert(user, keywords)
            };
        }
        self.read_at = Some(now);
        if let Some(built) = &self.built {
            return Ok(built.clone());
        }
        if self.of_users.is_empty() {
            return Ok(self.built.insert(Arc::default()).clone());
        }
        let all = self.of_users.clone();
        let built = tokio::task::spawn_blocking(move || Keywords::new(&all)).await.or_unavailable()?;
        Ok(self.built.insert(Arc::new(built)).clone())
    }
}

/// The keywords of all users.
#[derive(Debug, Default)]
pub(super) struct Keywords {
    matcher: Option<AhoCorasick>,
    /// The users of each of the matcher's patterns.
    users: Vec<Vec<UserId>>,
}

/// Whether a character continues a word. Scripts that are written without spaces (Thai, Chinese, Japanese) or that
/// attach particles (Korean) do not, so their keywords match anywhere.
fn is_in_word(char: char) -> bool {
    char.is_alphanumeric() && !matches!(char, '\u{E00}'..='\u{EFF}' | '\u{2E80}'..='\u{D7FF}')
}

/// Whether `at` lies between two characters of one word.
fn splits_word(text: &str, at: usize) -> bool {
    text[..at].chars().next_back().is_some_and(is_in_word) && text[at..].chars().next().is_some_and(is_in_word)
}

impl Keywords {
    pub(super) fn new(of_users: &HashMap<UserId, Vec<String>>) -> Self {
        let mut users: BTreeMap<String, Vec<UserId>> = BTreeMap::new();
        for (user, keywords) in of_users {
            keywords.iter().for_each(|keyword| users.entry(names::folded(keyword)).or_default().push(*user));
        }
        users.remove("");
        let matcher = AhoCorasick::new(users.keys()).ok().filter(|_| !users.is_empty());
        Self { matcher, users: users.into_values().collect() }
    }

    /// The users who have a keyword that stands in `text` as whole words, in any case.
    pub(super) fn users_of(&self, text: &str) -> BTreeSet<UserId> {
        let Some(matcher) = &self.matcher else { return BTreeSet::new() };
        let text = names::folded(text);
        let whole = matcher
            .find_overlapping_iter(&text)
            .filter(|found| !splits_word(&text, found.start()) && !splits_word(&text, found.end()));
        let patterns: BTreeSet<usize> = whole.map(|found| found.pattern().as_usize()).collect();
        patterns.into_iter().flat_map(|pattern| self.users[pattern].iter().copied()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_keyword_matches_whole_words_in_any_case_and_form() {
        for (keyword, text, expected) in [
            ("tide", "High TIDE!", true),
            ("tide", "tides", false),
            ("tide", "betide", false),
            ("high tide", "high\n tide", true),
            ("straße", "STRASSE", true),
            ("café", "cafe\u{301}", true),
            ("c++", "about c++20", true),
            ("潮汐", "今天的潮汐很大", true),
            ("\u{200B}", "anything", false),
        ] {
            let keywords = Keywords::new(&HashMap::from([(UserId::from_raw(1), vec![keyword.to_owned()])]));
            assert_eq!(keywords.users_of(text).len(), usize::from(expected), "{keyword} in {text}");
        }
    }
}
