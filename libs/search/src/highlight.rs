//! Highlights matches in a hit's text, and checks that it still matches.

use hubbub_protocol::message::MessageState;

use crate::{analysis::tokens, document::tokens_of, matching::Plan, query::Query, request::Correction};

/// Locates a query's matches in texts.
#[derive(Debug, Clone)]
pub struct Highlighter(Plan);

impl Highlighter {
    /// A highlighter for `query`, with the `corrections` from its response.
    #[must_use]
    pub fn new(query: &Query, corrections: &[Correction]) -> Self {
        Self(Plan::of(query, corrections))
    }

    /// The matching ranges of `text`, in order, counted in Unicode scalar values.
    #[must_use]
    pub fn ranges(&self, text: &str) -> Vec<[usize; 2]> {
        let marks = self.0.marks(&tokens(text));
        marks.into_iter().map(|mark| [mark.start as usize, mark.end as usize]).collect()
    }

    /// Whether `message` still matches: it may have been edited since it was found. One that began a thread may have been
    /// found by the thread's title, which the log does not know.
    #[must_use]
    pub fn matches(&self, message: &MessageState) -> bool {
        message.thread.is_some() || self.matches_text(&message.words(), None)
    }

    /// Whether a message with this text and thread title matches.
    #[must_use]
    pub fn matches_text(&self, text: &str, title: Option<&str>) -> bool {
        self.0.matches(&tokens_of(text, title))
    }
}
