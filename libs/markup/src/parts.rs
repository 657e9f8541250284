//! Splits a text that is too long for one message. Pure.

use hubbub_protocol::limits::TEXT_CHARS_MAX;

/// The longest line that counts as a fence; a part leaves this much room for closing one.
const FENCE_CHARS_MAX: usize = 100;
/// How far back from the limit to search for a word boundary.
const WORD_BYTES_MAX: usize = 200;

/// An open code block.
struct Fence<'a> {
    /// Its first line.
    opening: &'a str,
    /// The prefix of its other lines, inside a quote or a list.
    margin: String,
    marks: &'a str,
}

impl<'a> Fence<'a> {
    fn begun_by(line: &'a str) -> Option<Self> {
        let rest = line.trim_start_matches(|char: char| char.is_ascii_digit() || " \t>-*+.)".contains(char));
        let before = &line[..line.len() - rest.len()];
        let mark = rest.chars().next().filter(|mark| ['`', '~'].contains(mark))?;
        let info = rest.trim_start_matches(mark);
        let marks = &rest[..rest.len() - info.len()];
        let is_fence =
            marks.len() >= 3 && !info.contains('`') && (before.is_empty() || before.ends_with([' ', '\t']));
        let margin = before.chars().map(|char| if char == '>' { char } else { ' ' }).collect();
        (is_fence && line.len() < FENCE_CHARS_MAX).then_some(Self { opening: line, margin, marks })
    }

    /// The code block that is open at the end of `text`.
    fn open_after(text: &'a str) -> Option<Self> {
        text.lines().fold(None, |open: Option<Self>, line| {
            let rest = line.trim_start_matches([' ', '\t', '>']);
            let quotes = line[..line.len() - rest.len()].matches('>').count();
            // A code block ends with its enclosing quote.
            let Some(open) = open.filter(|open| quotes >= open.margin.matches('>').count()) else {
                return Self::begun_by(line);
            };
            let is_closing = quotes == open.margin.matches('>').count()
                && rest.starts_with(open.marks)
                && rest.trim_end().chars().all(|char| open.marks.starts_with(char));
            (!is_closing).then_some(open)
        })
    }
}

/// Splits `text` into parts short enough for a client to send. A code block that is cut is closed, and opened again in
/// the next part. Parts of only white space are dropped, since no client may send them.
#[must_use]
pub fn parts(text: &str) -> Vec<String> {
    parts_within(text, TEXT_CHARS_MAX)
}

/// Like [`parts`], with a limit of `chars_max`, which is raised to at least half the message limit.
#[must_use]
pub fn parts_within(text: &str, chars_max: usize) -> Vec<String> {
    let chars_max = chars_max.max(TEXT_CHARS_MAX / 2);
    let (mut parts, mut rest, mut head) = (Vec::new(), text, String::new());
    while !rest.is_empty() {
        let room = chars_max - head.chars().count();
        let mut end = part_end(rest, room);
        if end < rest.len() && Fence::open_after(&format!("{head}{}", &rest[..end])).is_some() {
            end = part_end(rest, room - FENCE_CHARS_MAX);
        }
        let mut part = std::mem::take(&mut head) + &rest[..end];
        rest = &rest[end..];
        if let Some(Fence { opening, margin, marks }) = Fence::open_after(&part).filter(|_| !rest.is_empty()) {
            let (gap, indent) = if part.ends_with('\n') { ("", "") } else { ("\n", margin.as_str()) };
            head = format!("{opening}\n{indent}");
            part = format!("{part}{gap}{margin}{marks}");
        }
        if !part.trim().is_empty() {
            parts.push(part);
        }
    }
    parts
}

/// Where the first part of `text` ends: between lines, or else between words, or else at the limit.
fn part_end(text: &str, chars_max: usize) -> usize {
    let Some((end, _)) = text.char_indices().nth(chars_max) else { return text.len() };
    // A line that must be cut anyway begins here, so that no part is left with only a fence.
    let fits = |at: &usize| text[at + 1..].chars().take_while(|char| *char != '\n').nth(chars_max).is_none();
    let between_words = || text[..end].rfind(' ').filter(|at| end - at < WORD_BYTES_MAX);
    text[..end].rfind('\n').filter(fits).or_else(between_words).map_or(end, |at| at + 1)
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::text::{Mentions, Text};

    use super::*;

    #[test]
    fn short_text_is_one_part_and_blank_text_none() {
        assert_eq!(parts("hi\nthere"), ["hi\nthere"]);
        assert_eq!(parts(&"x".repeat(TEXT_CHARS_MAX)).len(), 1);
        for empty in ["", " ", "\n\t"] {
            assert!(parts(empty).is_empty(), "{empty:?}");
        }
    }

    #[test]
    fn long_text_splits_losslessly_into_sendable_parts() {
        let lines = "a line of thirty characters...\n".repeat(1_000);
        for long in ["x".repeat(20_001), "日本語".repeat(5_000), "🎉".repeat(8_001), lines] {
            let parts = parts(&long);
            assert_eq!(parts.concat(), long);
            assert!(parts.len() > 1);
            for part in parts {
                Text::parse(part).expect("a client may send it");
            }
        }
    }

    #[test]
    fn long_text_splits_at_line_breaks() {
        let long = format!("{}\n{}", "a".repeat(7_000), "b".repeat(7_000));
        assert_eq!(parts(&long).iter().map(String::len).collect::<Vec<_>>(), [7_001, 7_000]);
    }

    /// The second part of a long log had no fence, and a line in it mentioned everyone.
    #[test]
    fn split_code_block_is_fenced_in_each_part() {
        for (opening, margin, closing) in
            [("```log", "", "```"), ("~~~~", "", "~~~~"), ("> ```", "> ", "> ```"), ("- ```", "  ", "  ```")]
        {
            let lines = format!("{margin}told @everyone\n").repeat(1_200);
            for code in [lines, format!("{margin}{}\n", "@everyone ".repeat(2_000))] {
                let parts = parts(&format!("{opening}\n{code}{closing}\n@here"));
                assert!(parts.len() > 2);
                for (number, part) in parts.iter().enumerate() {
                    let (mentions, is_last) = (Mentions::of(part), number + 1 == parts.len());
                    assert_eq!((mentions.everyone, mentions.here), (is_last, is_last), "{opening} {number}");
                    assert!(part.starts_with(opening) && Text::parse(part.clone()).is_ok(), "{opening} {number}");
                }
                assert_eq!(parts.concat().matches("@everyone").count(), code.matches("@everyone").count());
            }
        }
    }
}
