//! One rule: its validation, and whether a text meets one of its conditions.

use std::{borrow::Cow, cell::OnceCell};

use hubbub_protocol::{
    automod::{AutomodAction, AutomodRule, AutomodSettings},
    error::Refusal,
    limits::{MENTIONS_MAX, TIMEOUT_S_MAX},
    markdown::{Block, Inline, parse, visit},
    rest::AutomodCondition,
    text::Mentions,
    words::{folded, folded_as_turkish},
};
use regex::RegexSet;

use super::{patterns, words::Words};

/// Allowed domains of one rule.
const DOMAINS_MAX: usize = 200;

/// A text to check. What several rules need is computed once.
#[derive(Debug)]
pub struct Candidate<'a> {
    text: &'a str,
    repeats: u32,
    blocks: OnceCell<Vec<Block>>,
    folded: OnceCell<Vec<String>>,
}

impl<'a> Candidate<'a> {
    /// A text that its author has now sent `repeats` times in a row.
    #[must_use]
    pub const fn new(text: &'a str, repeats: u32) -> Self {
        Self { text, repeats, blocks: OnceCell::new(), folded: OnceCell::new() }
    }

    /// The folded text as it was typed and, if that differs, without the characters that format it.
    fn folded(&self) -> &[String] {
        self.folded.get_or_init(|| {
            let typed = folded(self.text);
            let unformatted = typed.replace(['*', '_', '~', '|', '`', '\\'], "");
            if unformatted == typed { vec![typed] } else { vec![typed, unformatted] }
        })
    }

    fn has_link_outside(&self, domains: &[String]) -> bool {
        let mut found = false;
        visit(self.blocks.get_or_init(|| parse(self.text)), &mut |node| {
            if let Inline::Link { href, .. } = node {
                let host = host_of(href);
                let is_within = |domain: &String| {
                    host.strip_suffix(domain).is_some_and(|sub| sub.is_empty() || sub.ends_with('.'))
                };
                found |= !domains.iter().any(is_within);
            }
        });
        found
    }
}

/// The host of a URL or mail address, in lower case. Browsers end it at a backslash too.
fn host_of(address: &str) -> String {
    let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
    let authority = rest.split(['/', '\\', '?', '#']).next().unwrap_or_default();
    let host = authority.rsplit('@').next().unwrap_or_default().split(':').next().unwrap_or_default();
    host.trim().trim_start_matches('*').trim_matches('.').to_lowercase()
}

/// A rule's conditions, ready to be checked.
#[derive(Debug)]
pub struct CompiledRule {
    words: Option<Words>,
    patterns: Option<RegexSet>,
    allowed_words: Option<Words>,
    mentions_max: Option<u32>,
    repeats_max: Option<u32>,
    /// `None` if links do not match.
    allowed_domains: Option<Vec<String>>,
}

impl CompiledRule {
    /// Validates and compiles a rule.
    ///
    /// # Errors
    /// `bad_request` for the field that is wrong.
    pub fn new(settings: &AutomodSettings) -> Result<Self, Refusal> {
        check_numbers(settings)?;
        let domains = settings.allowed_domains.iter().map(|domain| host_of(domain));
        let rule = Self {
            words: Words::new("words", &settings.words)?,
            patterns: patterns::compile(&settings.patterns)?,
            allowed_words: Words::new("allowed_words", &settings.allowed_words)?,
            mentions_max: settings.mentions_max,
            repeats_max: settings.repeats_max,
            allowed_domains: settings.links.then(|| domains.filter(|domain| !domain.is_empty()).collect()),
        };
        let counts = rule.mentions_max.is_some() || rule.repeats_max.is_some();
        if rule.words.is_none() && rule.patterns.is_none() && !counts && !settings.links {
            let message = "a rule needs a condition: `words`, `patterns`, `mentions_max`, `repeats_max` or `links`";
            return Err(Refusal::field("words", message));
        }
        Ok(rule)
    }

    /// The first condition that a text meets.
    #[must_use]
    pub fn check(&self, candidate: &Candidate<'_>) -> Option<AutomodCondition> {
        let mentions = || {
            let Mentions { users, roles, everyone, .. } = Mentions::of(candidate.text);
            users.len() + roles.len() + usize::from(everyone)
        };
        if self.repeats_max.is_some_and(|max| candidate.repeats > max) {
            return Some(AutomodCondition::Repeats);
        }
        if self.mentions_max.is_some_and(|max| mentions() as u64 > u64::from(max)) {
            return Some(AutomodCondition::Mentions);
        }
        if self.allowed_domains.as_ref().is_some_and(|domains| candidate.has_link_outside(domains)) {
            return Some(AutomodCondition::Links);
        }
        if self.words.is_none() && self.patterns.is_none() {
            return None;
        }
        let is_turkish = self.words.as_ref().is_some_and(|words| words.is_turkish);
        let turkish = is_turkish.then(|| folded_as_turkish(candidate.text)).flatten();
        let found = candidate.folded().iter().chain(&turkish).find_map(|text| self.check_text(text));
        found.or_else(|| self.matches_as_typed(candidate.text).then_some(AutomodCondition::Patterns))
    }

    /// Folding removes what a pattern may spell out: line breaks, capitals, an `ß`.
    fn matches_as_typed(&self, text: &str) -> bool {
        let Some(patterns) = &self.patterns else { return false };
        let Some(allowed) = self.allowed_words.as_ref().filter(|allowed| allowed.is_in(&folded(text))) else {
            return patterns.is_match(text);
        };
        // An allowed word that is spelt in a way that only folding finds cannot be taken out here.
        let lower = text.to_lowercase();
        let rest = allowed.removed_from(&lower);
        !allowed.is_in(&folded(&rest)) && patterns.is_match(&rest)
    }

    fn check_text(&self, text: &str) -> Option<AutomodCondition> {
        let text = self.allowed_words.as_ref().map_or(Cow::Borrowed(text), |allowed| allowed.removed_from(text));
        if self.words.as_ref().is_some_and(|words| words.is_in(&text)) {
            return Some(AutomodCondition::Words);
        }
        self.patterns
            .as_ref()
            .is_some_and(|patterns| patterns.is_match(&text))
            .then_some(AutomodCondition::Patterns)
    }
}

fn check_numbers(settings: &AutomodSettings) -> Result<(), Refusal> {
    if settings.mentions_max.is_some_and(|max| u64::from(max) >= MENTIONS_MAX as u64) {
        return Err(Refusal::field("mentions_max", format!("`mentions_max` must be below {MENTIONS_MAX}")));
    }
    if settings.repeats_max == Some(0) {
        return Err(Refusal::field("repeats_max", "`repeats_max` must be at least 1"));
    }
    if settings.allowed_domains.len() > DOMAINS_MAX {
        return Err(Refusal::field(
            "allowed_domains",
            format!("`allowed_domains` has at most {DOMAINS_MAX} entries"),
        ));
    }
    let has_length = settings.timeout_s.is_some_and(|seconds| (1..=TIMEOUT_S_MAX).contains(&seconds));
    if settings.action == AutomodAction::Timeout && !has_length {
        return Err(Refusal::field(
            "timeout_s",
            format!("the action `timeout` needs `timeout_s`, from 1 to {TIMEOUT_S_MAX}"),
        ));
    }
    Ok(())
}

/// Checks that the patterns of all rules of a community are small enough together.
///
/// # Errors
/// `bad_request` for `patterns`.
pub fn check_pattern_total(rules: &[AutomodRule]) -> Result<(), Refusal> {
    patterns::check_total(&rules.iter().flat_map(|rule| &rule.settings.patterns).collect::<Vec<_>>())
}
