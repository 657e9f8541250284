//! Inline code spans: from a run of backticks to the next of the same length.

use std::collections::HashMap;

/// A run of backticks.
struct Run {
    at: usize,
    length: usize,
    /// Whether the first backtick is escaped. That affects opening a span, but not closing one.
    escaped: bool,
}

/// The range of a code span, including its backticks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Span {
    pub(super) from: usize,
    pub(super) to: usize,
    /// Backticks on either side.
    pub(super) marks: usize,
}

fn runs_of(words: &str) -> Vec<Run> {
    let bytes = words.as_bytes();
    let (mut runs, mut at) = (Vec::new(), 0);
    while let Some(found) = bytes[at..].iter().position(|byte| *byte == b'`') {
        let begin = at + found;
        let length = bytes[begin..].iter().take_while(|byte| **byte == b'`').count();
        let slashes = bytes[at..begin].iter().rev().take_while(|byte| **byte == b'\\').count();
        runs.push(Run { at: begin, length, escaped: slashes % 2 == 1 });
        at = begin + length;
    }
    runs
}

/// The spans of code in `words`, in order.
pub(super) fn spans_of(words: &str) -> Vec<Span> {
    let runs = runs_of(words);
    let mut of_length: HashMap<usize, Vec<usize>> = HashMap::new();
    for (number, run) in runs.iter().enumerate() {
        of_length.entry(run.length).or_default().push(number);
    }
    let (mut spans, mut number) = (Vec::new(), 0);
    while let Some(run) = runs.get(number) {
        let escaped = usize::from(run.escaped);
        let same = of_length.get(&(run.length - escaped)).map_or(&[][..], Vec::as_slice);
        let end = same.get(same.partition_point(|other| *other <= number)).filter(|_| run.length > escaped);
        number += 1;
        if let Some(end) = end {
            let Run { at, length, .. } = runs[*end];
            spans.push(Span { from: run.at + escaped, to: at + length, marks: length });
            number = end + 1;
        }
    }
    spans
}

#[cfg(test)]
mod tests {
    use crate::text::Mentions;

    /// In each text, `x` is code and `o` is not.
    #[test]
    fn code_spans_follow_commonmark() {
        let texts = [
            "o `x` o ``x ` x`` o",
            "o `` o ` o",
            "o `x\nx` o",
            "o ` o\n\no ` o",
            r"o \` o `x\` o",
            r"o \`` o `` o",
            r"o \\`x` o",
            "o\n```\nx\n\nx `\n```\no",
            "```rust\nx\n``\nx\n`````\no",
            "~~~\nx\n```\nx\n~~~\no `x`",
            "```\nx\nx",
            "``` o ` o\no",
            "> ```\n> x\no, as the quote is over",
            "> o ` o\no ` o",
            "- ```\n  x\n  ```\n- o ` o\n- o ` o",
            "1. `x` o\n2) ```\nx\n```\no",
            "# o ` o\no ` o\n---\no ` o",
            "```\n> ```\nx\n```\no",
            "- o\n  > ```\n  > x\n  o",
            "o ` o | o\n--|--\no ` o\n\no | o\n--|--\no | `x|x`",
            "",
        ];
        for text in texts {
            for (at, letter) in text.match_indices(['x', 'o']) {
                let mentioning = format!("{}<@0000000000001>{}", &text[..at], &text[at + 1..]);
                assert_eq!(Mentions::of(&mentioning).users.is_empty(), letter == "x", "{mentioning:?}");
            }
        }
    }
}
