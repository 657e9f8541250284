//! Polls and forwards in archive lines.

use std::fmt::Write as _;

use hubbub_protocol::{limits::POLL_ANSWERS_MAX, names, time::Timestamp};
use serde::{Deserialize, Serialize};

/// A poll; the message's text is its question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LinePoll {
    pub answers: Vec<String>,
    /// Whether a vote may choose several.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub multiple: bool,
    /// When it closes, or has closed.
    pub closes_at: Timestamp,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub votes: Vec<LineVote>,
}

/// One person's vote.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LineVote {
    /// The voter's name.
    pub user: String,
    /// Zero-based indexes of the chosen answers.
    pub answers: Vec<u32>,
}

/// The origin of a forwarded text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LineForward {
    /// Name of its author.
    pub user: String,
    /// When it was written.
    pub ts: String,
}

impl LinePoll {
    /// Whether the poll is valid, ignoring the number of votes.
    pub(super) fn is_valid(&self) -> bool {
        let Self { answers, multiple, votes, .. } = self;
        let is_valid = |vote: &LineVote| {
            let is_last_known = vote.answers.last().is_some_and(|last| (*last as usize) < answers.len());
            is_last_known
                && vote.answers.is_sorted_by(|one, next| one < next)
                && (*multiple || vote.answers.len() == 1)
        };
        (2..=POLL_ANSWERS_MAX).contains(&answers.len())
            && answers.iter().all(|answer| names::checked("answers", answer.clone()).is_ok())
            && votes.iter().all(is_valid)
    }

    /// Appends each answer with its votes to a text.
    pub(super) fn spell_out(&self, text: &mut String) {
        for (at, answer) in (0..).zip(&self.answers) {
            let count = self.votes.iter().filter(|vote| vote.answers.contains(&at)).count();
            let _ = write!(text, "\n- `{}`: {count}", answer.replace('`', "'"));
        }
    }
}
