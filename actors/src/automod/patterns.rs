//! Regular expressions of a rule.
//!
//! Matching is linear in the length of the text times the size of the patterns, so that size is limited too.

use hubbub_protocol::error::Refusal;
use regex::{RegexSet, RegexSetBuilder};
use regex_syntax::hir::{Hir, HirKind};

/// Patterns of one rule, as in Discord.
const PATTERNS_MAX: usize = 10;
/// Longest pattern, in characters.
const PATTERN_CHARS_MAX: usize = 260;
/// The [`size`] of all patterns of a community: 8 million steps for the longest message, at worst.
const SIZE_MAX: usize = 1_000;
/// Memory for the compiled patterns of one rule. A class such as `\w` covers all of Unicode and takes 50 KB.
const COMPILED_BYTES_MAX: usize = 4 << 20;

fn refused(message: String) -> Refusal {
    Refusal::field("patterns", message)
}

/// Compiles the patterns of one rule; `None` if there are none.
pub(super) fn compile(patterns: &[String]) -> Result<Option<RegexSet>, Refusal> {
    if patterns.len() > PATTERNS_MAX {
        return Err(refused(format!("a rule has at most {PATTERNS_MAX} patterns")));
    }
    let patterns: Vec<&String> = patterns.iter().filter(|pattern| !pattern.trim().is_empty()).collect();
    if patterns.is_empty() {
        return Ok(None);
    }
    check_total(&patterns)?;
    let built = RegexSetBuilder::new(patterns).case_insensitive(true).size_limit(COMPILED_BYTES_MAX).build();
    built.map(Some).map_err(|_| too_large())
}

/// Checks that each pattern is valid and that they are small enough together.
pub(super) fn check_total(patterns: &[&String]) -> Result<(), Refusal> {
    let mut total = 0_usize;
    for pattern in patterns.iter().filter(|pattern| !pattern.trim().is_empty()) {
        total = total.saturating_add(size(&parse(pattern)?));
    }
    if total > SIZE_MAX { Err(too_large()) } else { Ok(()) }
}

fn too_large() -> Refusal {
    refused("the patterns are too large: use lower counts in `{…}`, or move plain words to `words`".to_owned())
}

fn parse(pattern: &str) -> Result<Hir, Refusal> {
    if pattern.chars().count() > PATTERN_CHARS_MAX {
        return Err(refused(format!("a pattern has at most {PATTERN_CHARS_MAX} characters")));
    }
    let parsed = regex_syntax::parse(pattern).map_err(|error| {
        let reason = match &error {
            regex_syntax::Error::Parse(error) => error.kind().to_string(),
            regex_syntax::Error::Translate(error) => error.kind().to_string(),
            other => other.to_string(),
        };
        refused(format!("`{pattern}` is not a valid pattern: {reason}"))
    })?;
    let properties = parsed.properties();
    if properties.minimum_len() == Some(0) && properties.look_set().is_empty() {
        return Err(refused(format!("`{pattern}` would match every message")));
    }
    Ok(parsed)
}

/// How many characters and classes a pattern has once its counted repetitions are written out.
fn size(pattern: &Hir) -> usize {
    match pattern.kind() {
        HirKind::Empty | HirKind::Class(_) | HirKind::Look(_) => 1,
        HirKind::Literal(literal) => String::from_utf8_lossy(&literal.0).chars().count(),
        HirKind::Capture(group) => size(&group.sub),
        HirKind::Repetition(repeated) => {
            let times = usize::try_from(repeated.max.unwrap_or(repeated.min).max(1)).unwrap_or(usize::MAX);
            size(&repeated.sub).saturating_mul(times)
        }
        HirKind::Concat(parts) | HirKind::Alternation(parts) => {
            parts.iter().map(size).fold(0, usize::saturating_add)
        }
    }
}
