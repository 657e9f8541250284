//! Polls. The question is the text of the message; votes are events, so the room's one writer counts them exactly.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::{
    error::Refusal,
    ids::UserId,
    limits::{POLL_ANSWERS_MAX, POLL_S_MAX},
    names,
    time::Timestamp,
};

/// How long a poll is open unless its author says otherwise: a day, in seconds.
const DEFAULT_S: u64 = 24 * 3_600;

/// A poll as its author asks for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPoll {
    /// From 2 to 10 different answers, each of 1–100 characters.
    pub answers: Vec<String>,
    /// Whether a voter may choose several answers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub multiple: bool,
    /// Seconds until it closes, at most 32 days; a day when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub for_s: Option<u64>,
}

/// A poll in `message.created`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Poll {
    /// Its answers, which votes name by position, from 0.
    pub answers: Vec<String>,
    /// Whether a voter may choose several answers.
    pub multiple: bool,
    /// From when on it takes no more votes.
    pub closes_at: Timestamp,
}

/// A poll with its counts, as one user sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PollResults {
    /// Its answers.
    pub answers: Vec<String>,
    /// Whether a voter may choose several answers.
    pub multiple: bool,
    /// From when on it takes no more votes.
    pub closes_at: Timestamp,
    /// The votes for each answer.
    pub counts: Vec<u64>,
    /// How many people have voted.
    pub voters: u64,
    /// The answers that the caller has chosen.
    pub mine: Vec<u32>,
}

impl NewPoll {
    /// The poll that begins at `now`.
    ///
    /// # Errors
    /// `bad_request`.
    pub fn opened(&self, now: Timestamp) -> Result<Poll, Refusal> {
        let checked = self.answers.iter().map(|answer| names::checked("poll.answers", answer.clone()));
        let answers = checked.collect::<Result<Vec<_>, _>>()?;
        let distinct: BTreeSet<String> = answers.iter().map(|answer| names::folded(answer)).collect();
        if !(2..=POLL_ANSWERS_MAX).contains(&answers.len()) || distinct.len() < answers.len() {
            let message = format!("a poll has from 2 to {POLL_ANSWERS_MAX} different answers");
            return Err(Refusal::field("poll.answers", message));
        }
        let seconds = self.for_s.unwrap_or(DEFAULT_S);
        if !(1..=POLL_S_MAX).contains(&seconds) {
            return Err(Refusal::field("poll.for_s", format!("`for_s` must be from 1 to {POLL_S_MAX}")));
        }
        Ok(Poll { answers, multiple: self.multiple, closes_at: now.plus_ms(seconds.cast_signed() * 1_000) })
    }
}

/// A poll with every vote.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PollState {
    pub poll: Poll,
    votes: BTreeMap<UserId, Vec<u32>>,
    counts: Vec<u64>,
}

impl PollState {
    /// A poll without votes.
    #[must_use]
    pub fn new(poll: Poll) -> Self {
        Self { counts: vec![0; poll.answers.len()], votes: BTreeMap::new(), poll }
    }

    /// The answers that `user` has chosen, in order.
    #[must_use]
    pub fn vote_of(&self, user: UserId) -> &[u32] {
        self.votes.get(&user).map_or(&[], Vec::as_slice)
    }

    /// Who has voted, with their answers.
    pub fn votes(&self) -> impl Iterator<Item = (UserId, &[u32])> {
        self.votes.iter().map(|(user, answers)| (*user, answers.as_slice()))
    }

    /// The votes for each answer and the number of voters, if `user` chose `answers`.
    #[must_use]
    pub fn totals_with(&self, user: UserId, answers: &[u32]) -> (Vec<u64>, u64) {
        let before = self.vote_of(user);
        let count =
            |(at, count): (u32, &u64)| count + u64::from(answers.contains(&at)) - u64::from(before.contains(&at));
        let voters = self.votes.len() as u64 + u64::from(!answers.is_empty()) - u64::from(!before.is_empty());
        ((0..).zip(&self.counts).map(count).collect(), voters)
    }

    /// Replaces the vote of `user`; no answers withdraw it.
    pub fn vote(&mut self, user: UserId, answers: &[u32]) {
        (self.counts, _) = self.totals_with(user, answers);
        if answers.is_empty() {
            self.votes.remove(&user);
        } else {
            self.votes.insert(user, answers.to_vec());
        }
    }

    /// The poll as `user` sees it.
    #[must_use]
    pub fn seen_by(self, user: UserId) -> PollResults {
        let (mine, voters) = (self.vote_of(user).to_vec(), self.votes.len() as u64);
        let Poll { answers, multiple, closes_at } = self.poll;
        PollResults { answers, multiple, closes_at, counts: self.counts, voters, mine }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn counts_reflect_latest_votes(votes in prop::collection::vec((0..6u64, 0..8u32), 0..60)) {
            let new_poll = NewPoll { answers: ["a", "b", "c"].map(str::to_owned).into(), multiple: true, for_s: None };
            let mut state = PollState::new(new_poll.opened(Timestamp(0)).expect("a valid poll"));
            let mut last = BTreeMap::new();
            for (user, bits) in votes {
                let answers: Vec<u32> = (0..3).filter(|at| bits >> at & 1 == 1).collect();
                state.vote(UserId::from_raw(user), &answers);
                last.insert(user, bits);
            }
            let results = state.seen_by(UserId::from_raw(0));
            let count = |at: u32| last.values().filter(|bits| *bits >> at & 1 == 1).count() as u64;
            prop_assert_eq!(results.counts, [count(0), count(1), count(2)]);
            prop_assert_eq!(results.voters, last.values().filter(|bits| **bits > 0).count() as u64);
        }
    }
}
