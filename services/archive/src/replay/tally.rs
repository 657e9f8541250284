//! Counts of a replay, and what it had to leave out.

use serde::Serialize;

use crate::{import::replay_lines::ReplayAnswer, left_out::LeftOut};

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct Tally {
    /// Lines processed, including titles.
    pub lines: u64,
    /// Messages sent; a split text counts once.
    pub messages: u64,
    /// Messages that had been sent before.
    pub repeated: u64,
    /// Existing messages and rooms that were updated to match the archive.
    pub changed: u64,
    /// Reactions added.
    pub reactions: u64,
    /// Threads started.
    pub threads: u64,
    /// Messages longer than a client may send, sent in parts.
    pub split: u64,
    /// Messages without text, such as deleted ones: left out.
    pub empty: u64,
    /// Messages the node refused: left out.
    pub refused: u64,
    /// Reactions left out because they are anonymous or the node refused them.
    pub reactions_left_out: u64,
    /// Replies sent without their reference, because the original is in another room or was left out.
    pub answers_left_out: u64,
    /// Files that are missing, damaged or refused.
    pub files_left_out: u64,
    /// Titles left out; now always zero.
    pub titles_left_out: u64,
    /// Everything else that was not imported, by reason.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<LeftOut>,
    /// The reason for the first refusal.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_refusal: Option<String>,
}

impl Tally {
    /// Keeps the reason of the first refusal.
    pub fn note_refusal(&mut self, why: impl FnOnce() -> String) {
        self.first_refusal.get_or_insert_with(why);
    }

    /// Adds the counts from a lookup on the node.
    pub fn add_lookup(&mut self, answer: &ReplayAnswer) {
        self.repeated += answer.skipped;
        self.changed += answer.changed;
        for reason in &answer.left_out {
            match self.left_out.iter_mut().find(|lookup| lookup.why == reason.why) {
                Some(lookup) => lookup.add(reason),
                None => self.left_out.push(reason.clone()),
            }
        }
    }

    /// Describes what was left out or changed; empty if everything was replayed unchanged.
    #[must_use]
    pub fn in_words(&self) -> Vec<String> {
        let counts = [
            (self.split, "long texts sent in parts"),
            (self.empty, "messages without text left out"),
            (self.refused, "messages refused"),
            (self.files_left_out, "files left out: missing, damaged or refused"),
            (self.reactions_left_out, "reactions left out"),
            (self.answers_left_out, "messages sent without what they answer"),
        ];
        let lines = counts.into_iter().filter(|(count, _)| *count > 0);
        let lines = lines.map(|(count, what)| format!("{count} {what}"));
        lines.chain(self.left_out.iter().map(ToString::to_string)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_lists_only_omissions_and_first_refusal() {
        let mut tally = Tally { messages: 7, empty: 2, ..Tally::default() };
        assert_eq!(tally.in_words(), ["2 messages without text left out"]);
        tally.note_refusal(|| "no room".to_owned());
        tally.note_refusal(|| unreachable!("the first stands"));
        assert_eq!(tally.first_refusal.as_deref(), Some("no room"));
    }
}
