//! Marks what matches in the text of a hit, and tells whether it still matches.

use hubbub_protocol::message::MessageState;

use crate::{analysis::tokens, document::tokens_of, matching::Plan, query::Query, request::Correction};

/// Finds a search in texts.
#[derive(Debug, Clone)]
pub struct Highlighter(Plan);

impl Highlighter {
    /// For `query`, with the `corrections` that came with its answer.
    #[must_use]
    pub fn new(query: &Query, corrections: &[Correction]) -> Self {
        Self(Plan::of(query, corrections))
    }

    /// What matches in `text`: from one character up to another, in order, counted in Unicode scalar values.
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

    /// Whether a message with this text matches, and with the title of the thread that it began.
    #[must_use]
    pub fn matches_text(&self, text: &str, title: Option<&str>) -> bool {
        self.0.matches(&tokens_of(text, title))
    }
}
