//! Summarises the keys evicted from a busy room's window by each author's latest key time.
//!
//! An author's keys grow with that author's clock, however wrong it is, so a new key is later than all the forgotten
//! ones. Memory follows the number of authors, not the rate of messages.

use std::collections::HashMap;

use hubbub_protocol::{ids::UserId, time::Timestamp};

/// Most authors remembered: a table of 262,144 slots of 25 bytes, 6.6 MB. Beyond it, the half that has
/// been silent longest is dropped.
pub const AUTHORS_MAX: usize = 200_000;
/// How often authors who fell silent are dropped.
const SWEEP_MS: i64 = 60_000;

#[derive(Debug, Clone, Copy)]
struct Latest {
    /// The latest timestamp embedded in an evicted key.
    made: Timestamp,
    /// When the last of those keys was stored.
    stored: Timestamp,
}

#[derive(Debug, Default)]
pub(super) struct ForgottenKeys {
    by_author: HashMap<UserId, Latest>,
    swept_up_to: Option<Timestamp>,
}

impl ForgottenKeys {
    pub(super) fn insert(&mut self, by: UserId, made: Timestamp, stored: Timestamp) {
        let latest = self.by_author.entry(by).or_insert(Latest { made, stored });
        *latest = Latest { made: latest.made.max(made), stored: latest.stored.max(stored) };
    }

    /// Whether a key with the time `made` may be one of them.
    pub(super) fn may_contain(&self, by: UserId, made: Timestamp) -> bool {
        self.by_author.get(&by).is_some_and(|latest| made <= latest.made)
    }

    /// Drops authors who have been silent since `horizon`, and more if there are too many. Returns when the last key
    /// that is now unaccounted for was stored.
    pub(super) fn sweep(&mut self, horizon: Timestamp) -> Option<Timestamp> {
        let up_to = if self.by_author.len() > AUTHORS_MAX {
            let mut times: Vec<_> = self.by_author.values().map(|latest| latest.stored).collect();
            *times.select_nth_unstable(AUTHORS_MAX / 2).1
        } else if !self.by_author.is_empty() && self.swept_up_to.is_none_or(|last| horizon > last.plus_ms(SWEEP_MS))
        {
            self.swept_up_to = Some(horizon);
            horizon
        } else {
            return None;
        };
        let dropped = self.by_author.extract_if(|_, latest| latest.stored <= up_to);
        let last = dropped.map(|(_, latest)| latest.stored).max();
        self.by_author.shrink_to(2 * self.by_author.len());
        last
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn author(number: usize) -> UserId {
        UserId::from_raw(number as u64 + 1)
    }

    #[test]
    fn author_overflow_drops_older_half() {
        let mut forgotten = ForgottenKeys::default();
        let at = |number: usize| Timestamp(i64::try_from(number).expect("small"));
        (0..=AUTHORS_MAX).for_each(|number| forgotten.insert(author(number), at(number), at(number)));
        assert_eq!(forgotten.sweep(Timestamp(-1)), Some(at(AUTHORS_MAX / 2)));
        assert_eq!(forgotten.by_author.len(), AUTHORS_MAX / 2);
        assert!(forgotten.may_contain(author(AUTHORS_MAX), at(AUTHORS_MAX)));
    }

    #[test]
    fn inactive_author_is_dropped() {
        let mut forgotten = ForgottenKeys::default();
        forgotten.insert(author(0), Timestamp(90), Timestamp(100));
        assert_eq!(forgotten.sweep(Timestamp(0)), None);
        assert_eq!(forgotten.sweep(Timestamp(SWEEP_MS + 1)), Some(Timestamp(100)));
        assert!(!forgotten.may_contain(author(0), Timestamp(90)));
    }
}
