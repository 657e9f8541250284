//! Decides which mentions in a webhook's text notify. Scripts relay untrusted text, so only mentions marked as
//! intended do. The others get an invisible character after the `@`, which makes them plain text for every client.
//!
//! The markers stay in the text while it is converted and split, and [`finished`] removes them.

use std::{collections::HashMap, ops::Range};

use hubbub_protocol::{
    ids::{ID_CHARS, UserId},
    markdown::{self, Inline},
    text::Mentions,
};

/// Follows the `@` of an intended mention. Like [`TAG`], it is a Unicode noncharacter, reserved for internal use.
pub(super) const INTENDED: char = '\u{fdd0}';
pub(super) const TAG: char = '\u{fdd1}';
const WORD_JOINER: char = '\u{2060}';

/// Whom a mention names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    Everyone,
    User(UserId),
    Role(UserId),
}

/// Text that is a mention unless it is inside code or a URL.
struct Candidate<'a> {
    range: Range<usize>,
    /// As Hubbub writes it.
    spelled: &'a str,
    target: Target,
    is_meant: bool,
}

/// Marks all mentions in Hubbub's Markdown as intended.
pub(super) fn meant(text: &str) -> String {
    let mut out = text.to_owned();
    for (before, after) in [("<@", ""), ("@", "everyone"), ("@", "here")] {
        out = out.replace(&format!("{before}{after}"), &format!("{before}{INTENDED}{after}"));
    }
    out
}

/// Marks these bare words in Slack's text as intended mentions, except in link labels.
pub(super) fn with_meant_words(text: &str, words: &[&str]) -> String {
    let (mut out, mut is_bracketed) = (String::with_capacity(text.len()), false);
    for (at, char) in text.char_indices() {
        is_bracketed = char == '<' || is_bracketed && !matches!(char, '>' | '\n');
        out.push(char);
        if char == '@' && !is_bracketed && words.iter().any(|word| text[at + 1..].starts_with(word)) {
            out.push(INTENDED);
        }
    }
    out
}

pub(super) fn unmarked(text: &str) -> String {
    text.replace(INTENDED, "")
}

fn candidate(text: &str, at: usize, is_meant: bool) -> Option<Candidate<'_>> {
    let rest = &text[at + 1..];
    let sign = usize::from(rest.starts_with('&'));
    if text[..at].ends_with('<')
        && let Some(id) = rest.get(sign..sign + ID_CHARS).and_then(|id| id.parse().ok())
        && rest[sign + ID_CHARS..].starts_with('>')
    {
        let range = at - 1..at + sign + ID_CHARS + 2;
        let target = if sign == 0 { Target::User(id) } else { Target::Role(id) };
        return Some(Candidate { spelled: &text[range.clone()], range, target, is_meant });
    }
    let word = ["everyone", "here", "channel", "all"]
        .into_iter()
        .find(|word| rest.strip_prefix(word).is_some_and(|after| !after.starts_with(char::is_alphanumeric)))?;
    let spelled = match word {
        "here" => "@here",
        "everyone" => "@everyone",
        // Other platforms' synonyms for `@everyone`.
        _ if is_meant && !rest[word.len()..].starts_with(['-', '_']) => "@everyone",
        _ => return None,
    };
    Some(Candidate { range: at..at + 1 + word.len(), spelled, target: Target::Everyone, is_meant })
}

fn replaced(text: &str, candidates: &[Candidate<'_>], with: impl Fn(usize, &Candidate<'_>) -> String) -> String {
    let (mut out, mut from) = (String::with_capacity(text.len()), 0);
    for (number, one) in candidates.iter().enumerate() {
        out.push_str(&text[from..one.range.start]);
        out.push_str(&with(number, one));
        from = one.range.end;
    }
    out + &text[from..]
}

/// Which candidates the parser takes for mentions. Its tree has no offsets, so each is followed by its number.
fn live(text: &str, candidates: &[Candidate<'_>]) -> Vec<bool> {
    let tagged = replaced(text, candidates, |number, one| format!("{}{TAG}{number}{TAG}", one.spelled));
    let (mut live, mut follows_mention) = (vec![false; candidates.len()], false);
    markdown::visit(&markdown::parse(&tagged), &mut |node| {
        if let (true, Inline::Words(words)) = (follows_mention, node)
            && let Some(number) = words.split(TAG).nth(1).and_then(|number| number.parse::<usize>().ok())
            && let Some(is_live) = live.get_mut(number)
        {
            *is_live = true;
        }
        follows_mention = matches!(node, Inline::User(_) | Inline::Role(_) | Inline::Everyone(_));
    });
    live
}

/// Silences all mentions except those that are intended and `allowed`, which stay marked. A silenced user or role
/// is shown by name if `names` has it. Code and URLs are unchanged.
pub(super) fn silenced(marked: &str, allowed: &dyn Fn(Target) -> bool, names: &HashMap<UserId, String>) -> String {
    let text = unmarked(marked);
    // Markers only follow an `@`, so both texts have the same `@` signs.
    let marks = marked.split('@').skip(1).map(|after| after.starts_with(INTENDED));
    let candidates: Vec<_> = text
        .match_indices('@')
        .zip(marks)
        .filter_map(|((at, _), is_meant)| candidate(&text, at, is_meant))
        .collect();
    let written = |live: &[bool]| {
        replaced(&text, &candidates, |number, one| match one.target {
            _ if !live[number] => text[one.range.clone()].to_owned(),
            target if one.is_meant && allowed(target) => meant(one.spelled),
            Target::User(id) | Target::Role(id) if names.contains_key(&id) => {
                format!("@{WORD_JOINER}{}", names[&id])
            }
            _ => text[one.range.clone()].replace('@', &format!("@{WORD_JOINER}")),
        })
    };
    // The parser ignores marked mentions. If it still finds one, an inserted number or name has changed the parse.
    Some(written(&live(&text, &candidates)))
        .filter(|out| Mentions::of(out) == Mentions::default())
        .unwrap_or_else(|| written(&vec![true; candidates.len()]))
}

/// Finalises one part of a silenced text. It is checked again, since splitting may move a mention out of a code
/// span.
pub(super) fn finished(part: &str) -> String {
    unmarked(&silenced(part, &|_| true, &HashMap::new()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_intended_mentions_notify_and_code_is_unchanged() {
        let kept = "`@everyone` https://example.org/@here me@here.example @all\n```\n<@0000000000001>\n```\n";
        assert_eq!(finished(&format!("{kept}**@here**")), format!("{kept}**@\u{2060}here**"));
        assert_eq!(
            finished(&format!("{} @here", with_meant_words("@channel", &["channel"]))),
            "@everyone @\u{2060}here"
        );
    }

    #[test]
    fn untrusted_markup_never_mentions() {
        let pieces =
            ["@everyone", "<@0000000000001>", "`", "\\", "https://a.example/", "[", "](", ")", "<", "_", "\n"];
        for number in 0..pieces.len().pow(4) {
            let text: String =
                (0..4).map(|place| pieces[number / pieces.len().pow(place) % pieces.len()]).collect();
            assert_eq!(Mentions::of(&finished(&text)), Mentions::default(), "{text:?}");
        }
    }
}
