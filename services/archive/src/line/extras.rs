//! What a message shows besides its text and files: a poll, or whose words it forwards.

use std::{borrow::Cow, fmt::Write as _};

use hubbub_protocol::{limits::POLL_ANSWERS_MAX, names, time::Timestamp};
use serde::{Deserialize, Serialize};

use super::{Line, LineError, REACTIONS_MAX, timestamps};

/// A poll; the message's text is its question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LinePoll {
    /// Its answers.
    pub answers: Vec<String>,
    /// Whether a vote may choose several.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub multiple: bool,
    /// When it closes, or has closed.
    pub closes_at: Timestamp,
    /// Its votes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub votes: Vec<LineVote>,
}

/// One person's vote.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LineVote {
    /// Who.
    pub user: String,
    /// The places of the chosen answers, from 0.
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

impl Line {
    /// The votes of its poll.
    #[must_use]
    pub fn votes(&self) -> &[LineVote] {
        self.poll.as_ref().map_or(&[], |poll| &poll.votes)
    }

    /// Its text, with its poll or its origin written out: a replay can neither date a poll nor forward in another's name.
    #[must_use]
    pub fn spelled_out(&self) -> Cow<'_, str> {
        let mut text = Cow::Borrowed(self.text.as_str());
        if let Some(LineForward { user, .. }) = self.forwarded.as_deref() {
            text = format!("Forwarded from `{}`:\n> {}", user.replace('`', "'"), text.replace('\n', "\n> ")).into();
        }
        for (at, answer) in (0..).zip(self.poll.iter().flat_map(|poll| &poll.answers)) {
            let count = self.votes().iter().filter(|vote| vote.answers.contains(&at)).count();
            let _ = write!(text.to_mut(), "\n- `{}`: {count}", answer.replace('`', "'"));
        }
        text
    }

    pub(super) fn normalize_extras(&mut self) -> Result<(), LineError> {
        if self.is_deleted() {
            (self.poll, self.forwarded) = (None, None);
        }
        if let Some(from) = &mut self.forwarded {
            from.ts =
                timestamps::canonical(&from.ts).ok_or_else(|| LineError::Time(std::mem::take(&mut from.ts)))?;
        }
        let Some(LinePoll { answers, multiple, votes, .. }) = self.poll.as_deref() else { return Ok(()) };
        let is_valid = |vote: &LineVote| {
            let is_last_known = vote.answers.last().is_some_and(|last| (*last as usize) < answers.len());
            is_last_known
                && vote.answers.is_sorted_by(|one, next| one < next)
                && (*multiple || vote.answers.len() == 1)
        };
        let has_answers = (2..=POLL_ANSWERS_MAX).contains(&answers.len())
            && answers.iter().all(|answer| names::checked("answers", answer.clone()).is_ok());
        if has_answers && votes.len() <= REACTIONS_MAX && votes.iter().all(is_valid) {
            Ok(())
        } else {
            Err(LineError::Poll)
        }
    }
}
