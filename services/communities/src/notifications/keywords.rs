//! Finds the users whose keywords a text contains, in one pass however many there are.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use aho_corasick::AhoCorasick;
use hubbub_actors::{answer::OrUnavailable as _, env::Env};
use hubbub_protocol::{error::Refusal, ids::UserId, rest::NotificationSettings, time::Timestamp, words};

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
    /// Whether a keyword has an `ı`, which a text in capitals writes as `I`.
    is_turkish: bool,
}

/// Korean attaches particles to its words, so a keyword may end before any of its syllables.
fn ends_word(text: &str, at: usize) -> bool {
    !words::splits_word(text, at) || text[at..].starts_with(|char| matches!(char, '\u{AC00}'..='\u{D7A3}'))
}

impl Keywords {
    pub(super) fn new(of_users: &HashMap<UserId, Vec<String>>) -> Self {
        let mut users: BTreeMap<String, Vec<UserId>> = BTreeMap::new();
        for (user, keywords) in of_users {
            keywords.iter().for_each(|keyword| users.entry(words::folded(keyword)).or_default().push(*user));
        }
        users.remove("");
        let matcher = AhoCorasick::new(users.keys()).ok().filter(|_| !users.is_empty());
        let is_turkish = users.keys().any(|keyword| keyword.contains(words::DOTLESS_I));
        Self { matcher, users: users.into_values().collect(), is_turkish }
    }

    /// The users who have a keyword that stands in `text` as whole words, in any case.
    pub(super) fn users_of(&self, text: &str) -> BTreeSet<UserId> {
        let Some(matcher) = &self.matcher else { return BTreeSet::new() };
        let turkish = self.is_turkish.then(|| words::folded_as_turkish(text)).flatten();
        let mut patterns = BTreeSet::new();
        for text in turkish.into_iter().chain([words::folded(text)]) {
            let found = matcher.find_overlapping_iter(&text);
            let whole = found.filter(|found| ends_word(&text, found.start()) && ends_word(&text, found.end()));
            patterns.extend(whole.map(|found| found.pattern().as_usize()));
        }
        patterns.into_iter().flat_map(|pattern| self.users[pattern].iter().copied()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keyword_matches_whole_words_in_any_case_and_form() {
        for (keyword, text, expected) in [
            ("tide", "High TIDE!", true),
            ("tide", "tides", false),
            ("tide", "betide", false),
            ("high tide", "high\n tide", true),
            ("straße", "STRASSE", true),
            ("café", "cafe\u{301}", true),
            ("c++", "about c++20", true),
            ("潮汐", "今天的潮汐很大", true),
            ("sik", "sık sık", false),
            ("sık", "SIK SIK", true),
            ("कम", "कम्पनी", false),
            ("바다", "바다가 좋다", true),
            ("\u{200B}", "anything", false),
        ] {
            let keywords = Keywords::new(&HashMap::from([(UserId::from_raw(1), vec![keyword.to_owned()])]));
            assert_eq!(keywords.users_of(text).len(), usize::from(expected), "{keyword} in {text}");
        }
    }
}
