//! Tracks which messages a member has been mailed. A timestamp is not enough: mentions reach the inbox with a
//! delay, and a digest may fail.

use hubbub_protocol::{
    ids::{RoomId, Seq},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::credentials::Kind;

/// More than a digest chooses from. Beyond it the oldest are forgotten, and `since` moves past them.
const QUOTED_MAX: usize = 200;

/// A message, with the time at which it became relevant to the member.
pub(super) type Quoted = (Timestamp, RoomId, Seq);

/// One member's record, named by their id.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Mailed {
    /// Earlier messages are excluded from future digests.
    pub(super) since: Timestamp,
    /// The messages in digests that the server has accepted.
    quoted: Vec<Quoted>,
}

impl Kind for Mailed {
    const KIND: &'static str = "mailed_messages";
}

impl Mailed {
    pub(super) const fn since(since: Timestamp) -> Self {
        Self { since, quoted: Vec::new() }
    }

    pub(super) fn is_due(&self, (time, room, seq): Quoted) -> bool {
        time >= self.since && !self.quoted.iter().any(|known| (known.1, known.2) == (room, seq))
    }

    pub(super) fn add(&mut self, quoted: impl Iterator<Item = Quoted>) {
        self.quoted.extend(quoted);
        self.quoted.sort_unstable();
        let excess = self.quoted.len().saturating_sub(QUOTED_MAX);
        if let Some((time, ..)) = self.quoted.drain(..excess).next_back() {
            self.since = self.since.max(time.plus_ms(1));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evicted_message_is_not_mailed_again() {
        let message = |number: u32| (Timestamp(number.into()), RoomId::from_raw(1), Seq(number.into()));
        let mut mailed = Mailed::default();
        mailed.add((0..300).filter(|number| *number != 250).map(message));
        let due: Vec<u32> = (0..=300).filter(|number| mailed.is_due(message(*number))).collect();
        assert_eq!((due, mailed.quoted.len()), (vec![250, 300], QUOTED_MAX));
    }
}
