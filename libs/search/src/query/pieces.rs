//! Splits a query into words, phrases and filters.

use std::ops::Range;

use super::filters::Operator;

/// Phrase delimiters.
const QUOTES: [char; 5] = ['"', '“', '”', '„', '‟'];

/// A token of the query syntax.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Piece<'a> {
    /// Its character range.
    pub(super) at: Range<usize>,
    /// Whether it is prefixed with `-`.
    pub(super) excluded: bool,
    pub(super) content: Content<'a>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Content<'a> {
    /// A word between spaces.
    Word(&'a str),
    /// Quoted text.
    Phrase(&'a str),
    /// `from:ana`, with what follows the colon.
    Filter(Operator, &'a str),
    /// `OR`.
    Or,
}

impl Piece<'_> {
    /// Whether it is an option of a command: `-x`, `--force`.
    fn is_option(&self) -> bool {
        match self.content {
            Content::Word(word) if self.excluded => word.len() == 1,
            Content::Word(word) => {
                word.strip_prefix("--").is_some_and(|name| name.starts_with(char::is_alphanumeric))
            }
            _ => false,
        }
    }
}

/// The unparsed remainder of a text, with its position.
struct Rest<'a> {
    text: &'a str,
    at: usize,
}

impl<'a> Rest<'a> {
    fn take(&mut self, bytes: usize) -> &'a str {
        let (taken, rest) = self.text.split_at(bytes);
        self.text = rest;
        self.at += taken.chars().count();
        taken
    }

    /// Consumes quoted text; `None` without both an opening and a closing quote.
    fn quoted(&mut self) -> Option<&'a str> {
        let open = self.text.chars().next().filter(|c| QUOTES.contains(c))?.len_utf8();
        let length = self.text[open..].find(QUOTES)?;
        self.take(open);
        let quoted = self.take(length);
        let close = self.text.chars().next().map_or(0, char::len_utf8);
        self.take(close);
        Some(quoted)
    }

    /// Consumes text up to the next space.
    fn word(&mut self) -> &'a str {
        self.take(self.text.find(char::is_whitespace).unwrap_or(self.text.len()))
    }
}

/// The pieces of `text`. Only the last quote can be unclosed, so scanning takes linear time.
pub(super) fn pieces(text: &str) -> Vec<Piece<'_>> {
    let (mut pieces, mut rest) = (Vec::new(), Rest { text, at: 0 });
    loop {
        rest.take(rest.text.len() - rest.text.trim_start().len());
        let start = rest.at;
        if rest.text.is_empty() {
            break;
        }
        let begins_piece = |c: char| c.is_alphanumeric() || QUOTES.contains(&c);
        let excluded = rest.text.strip_prefix('-').is_some_and(|after| after.starts_with(begins_piece));
        if excluded {
            rest.take(1);
        }
        let content = rest.quoted().map_or_else(|| word(&mut rest), Content::Phrase);
        pieces.push(Piece { at: start..rest.at, excluded, content });
    }
    // In a pasted command, `-` does not mean exclusion.
    if pieces.iter().any(Piece::is_option) {
        for piece in pieces.iter_mut().filter(|piece| matches!(piece.content, Content::Word(_))) {
            piece.excluded = false;
        }
    }
    pieces
}

/// Takes a word or a filter.
fn word<'a>(rest: &mut Rest<'a>) -> Content<'a> {
    if let Some((operator, length)) = Operator::at(rest.text) {
        rest.take(length);
        // `in:#"help desk"`
        if rest.text.strip_prefix(['#', '@']).is_some_and(|name| name.starts_with(QUOTES)) {
            rest.take(1);
        }
        let value = rest.quoted().unwrap_or_else(|| rest.word());
        return Content::Filter(operator, value);
    }
    match rest.word() {
        "OR" | "|" => Content::Or,
        word => Content::Word(word),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn query_splits_into_words_phrases_and_filters() {
        let read = |text| -> Vec<(Range<usize>, bool, Content<'_>)> {
            pieces(text).into_iter().map(|piece| (piece.at, piece.excluded, piece.content)).collect()
        };
        assert_eq!(
            read("é -bc \"c d\" From:\"Ana M\" OR -- 10:30 -"),
            [
                (0..1, false, Content::Word("é")),
                (2..5, true, Content::Word("bc")),
                (6..11, false, Content::Phrase("c d")),
                (12..24, false, Content::Filter(Operator::From, "Ana M")),
                (25..27, false, Content::Or),
                (28..30, false, Content::Word("--")),
                (31..36, false, Content::Word("10:30")),
                (37..38, false, Content::Word("-")),
            ]
        );
        assert_eq!(read("\"from:ana\""), [(0..10, false, Content::Phrase("from:ana"))]);
        assert_eq!(read("in:#\"b c\" d")[0], (0..9, false, Content::Filter(Operator::In, "b c")));
        assert_eq!(
            read("a \"b c"),
            [
                (0..1, false, Content::Word("a")),
                (2..4, false, Content::Word("\"b")),
                (5..6, false, Content::Word("c")),
            ]
        );
    }

    #[test]
    fn command_options_are_not_exclusions() {
        let excluded = |text| pieces(text).iter().filter(|piece| piece.excluded).count();
        for text in ["tar -x -zf a.tar", "gcc -o a a.c -lssl", "cargo build --release -vv", "git log -p"] {
            assert_eq!(excluded(text), 0, "{text}");
        }
        for text in ["nginx -apache", "\"tar -x\" -apache", "tar --force -from:ana", "a -- -bc"] {
            assert_eq!(excluded(text), 1, "{text}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(300) })]

        #[test]
        fn pieces_are_ordered_and_disjoint(text in "[a-c\"“:é -]{0,30}|\\PC{0,30}|(from:|in:|-|\"| |a){0,20}") {
            let pieces = pieces(&text);
            prop_assert!(pieces.iter().all(|piece| piece.at.start < piece.at.end));
            prop_assert!(pieces.windows(2).all(|pair| pair[0].at.end <= pair[1].at.start));
            prop_assert!(pieces.last().is_none_or(|last| last.at.end <= text.chars().count()));
        }
    }
}
