//! A room's window of recent message keys, which deduplicates most retries without reading the log.
//!
//! # Invariants
//!
//! * Every version 7 key stored at [`KeyWindow::since`] or later is in the window, or accounted for in `forgotten`.
//! * A future-dated message ages from its insertion; otherwise it would immediately evict all earlier keys.
//! * [`Seen::Never`] is answered only for a key that cannot have been stored: a version 7 key whose own time lies
//!   inside the window, allowing for [`SKEW_MS`] between the two clocks, and after that of its author's forgotten keys.

mod forgotten;

use std::collections::{HashMap, VecDeque};

use hubbub_protocol::{
    ids::{MessageKey, Seq, UserId},
    limits::KEY_WINDOW_MS,
    time::Timestamp,
};

pub use self::forgotten::AUTHORS_MAX;
use self::forgotten::ForgottenKeys;

/// Most keys remembered: 8,192 of about 100 bytes, two tables, under 1 MB in the busiest room.
pub const KEYS_MAX: usize = 8_192;
/// How far a client's clock may be off before its keys are looked for in the log.
pub const SKEW_MS: i64 = 60_000;

/// The result of a key lookup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Seen {
    /// Stored under this number, at this time.
    As(Seq, Timestamp),
    /// Not in the window, but it may have been stored at this time or later.
    MaybeSince(Timestamp),
    /// Not stored.
    Never,
}

/// The keys of the room's last ten minutes: the last [`KEYS_MAX`] in full, of the others only each author's latest
/// time.
#[derive(Debug)]
pub struct KeyWindow {
    since: Timestamp,
    by_key: HashMap<(UserId, MessageKey), (Seq, Timestamp)>,
    in_order: VecDeque<(UserId, MessageKey, Timestamp)>,
    forgotten: ForgottenKeys,
}

impl KeyWindow {
    /// An empty window that covers the time from `since`.
    #[must_use]
    pub fn new(since: Timestamp) -> Self {
        Self { since, by_key: HashMap::new(), in_order: VecDeque::new(), forgotten: ForgottenKeys::default() }
    }

    /// Records the key of a message accepted at `ts`, evicting the oldest keys beyond the limits.
    pub fn insert(&mut self, by: UserId, key: MessageKey, seq: Seq, ts: Timestamp) {
        self.insert_at(by, key, seq, ts, ts);
    }

    /// Like [`Self::insert`], for a message dated `ts` that was accepted at or before `now`.
    pub fn insert_at(&mut self, by: UserId, key: MessageKey, seq: Seq, ts: Timestamp, now: Timestamp) {
        self.by_key.insert((by, key), (seq, ts));
        let stored = ts.min(now);
        self.in_order.push_back((by, key, stored));
        let horizon = stored.plus_ms(-(KEY_WINDOW_MS.cast_signed()));
        while let Some(&(by, key, oldest)) = self.in_order.front() {
            if oldest >= horizon && self.in_order.len() <= KEYS_MAX {
                break;
            }
            self.in_order.pop_front();
            self.by_key.remove(&(by, key));
            if oldest < horizon {
                self.since = self.since.max(oldest.plus_ms(1));
            } else {
                self.insert_forgotten(by, key, oldest);
            }
        }
        if let Some(dropped) = self.forgotten.sweep(horizon) {
            self.since = self.since.max(dropped.plus_ms(1));
        }
    }

    /// Notes that `by` has stored keys up to `key` that are not in the window, the last of them by the time `stored`.
    pub fn insert_forgotten(&mut self, by: UserId, key: MessageKey, stored: Timestamp) {
        // Keys without a time are always looked for in the log.
        if let Some(made) = time_of(key) {
            self.forgotten.insert(by, made, stored);
        }
    }

    /// Looks up a key in the deduplication window.
    #[must_use]
    pub fn find(&self, by: UserId, key: MessageKey, now: Timestamp) -> Seen {
        if let Some((seq, ts)) = self.by_key.get(&(by, key)) {
            return Seen::As(*seq, *ts);
        }
        let Some(made) = time_of(key) else {
            return Seen::MaybeSince(Timestamp(0));
        };
        if made > now.plus_ms(SKEW_MS) {
            return Seen::MaybeSince(Timestamp(0));
        }
        let earliest = made.plus_ms(-SKEW_MS);
        let is_new = earliest >= self.since && !self.forgotten.may_contain(by, made);
        if is_new { Seen::Never } else { Seen::MaybeSince(earliest) }
    }

    /// When each author in the window last sent, as far as the times of their messages tell.
    #[must_use]
    pub fn last_sends(&self) -> HashMap<UserId, Timestamp> {
        let is_true = |(by, key, stored): &&(UserId, MessageKey, Timestamp)| {
            self.by_key.get(&(*by, *key)).is_some_and(|(_, ts)| ts <= stored)
        };
        self.in_order.iter().filter(is_true).map(|(by, _, stored)| (*by, *stored)).collect()
    }
}

fn time_of(key: MessageKey) -> Option<Timestamp> {
    key.unix_ms().and_then(|ms| i64::try_from(ms).ok()).map(Timestamp)
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    const NOW: Timestamp = Timestamp(1_795_435_200_000);
    const ADA: UserId = UserId::from_raw(1);

    fn timed(at: Timestamp) -> MessageKey {
        let ms = u64::try_from(at.0).expect("after 1970");
        MessageKey(uuid::Builder::from_unix_timestamp_millis(ms, &[0; 10]).into_uuid())
    }

    #[test]
    fn evicted_key_triggers_log_search() {
        let mut window = KeyWindow::new(NOW.plus_ms(-600_000));
        let first = timed(NOW);
        window.insert(ADA, first, Seq(1), NOW);
        for n in 0..KEYS_MAX as u64 {
            let (key, later) = (MessageKey(Uuid::from_u128(u128::from(n))), NOW.plus_ms(5));
            window.insert(ADA, key, Seq(n + 2), later);
        }
        assert!(matches!(window.find(ADA, first, NOW.plus_ms(9)), Seen::MaybeSince(_)));
        assert!(window.by_key.len() <= KEYS_MAX && window.in_order.len() <= KEYS_MAX);
    }

    #[test]
    fn new_and_old_keys_are_distinguished_at_any_rate() {
        for per_second in [180, 20_000] {
            let mut window = KeyWindow::new(NOW.plus_ms(-600_000));
            let mut sent = Vec::new();
            for n in 0..3 * KEYS_MAX as i64 {
                let now = NOW.plus_ms(n * 1_000 / per_second);
                let (by, clock_ms) = (UserId::from_raw(1 + n as u64 % 100), (n % 100 - 50) * 1_000);
                let key = timed(now.plus_ms(clock_ms));
                assert_eq!(window.find(by, key, now), Seen::Never, "message {n} at {per_second} a second");
                window.insert(by, key, Seq(n as u64 + 1), now);
                sent.push((by, key, now));
            }
            let end = sent[sent.len() - 1].2;
            for (by, key, stored) in sent {
                match window.find(by, key, end) {
                    Seen::As(_, ts) => assert_eq!(ts, stored),
                    Seen::MaybeSince(since) => assert!(since <= stored),
                    Seen::Never => panic!("the key stored at {stored} was called new"),
                }
            }
        }
    }

    #[test]
    fn fresh_key_needs_no_search() {
        let window = KeyWindow::new(NOW.plus_ms(-600_000));
        assert_eq!(window.find(ADA, timed(NOW), NOW), Seen::Never);
        assert_eq!(window.find(ADA, timed(NOW.plus_ms(-500_000)), NOW), Seen::Never);
        let old = NOW.plus_ms(-590_000);
        assert_eq!(window.find(ADA, timed(old), NOW), Seen::MaybeSince(old.plus_ms(-SKEW_MS)));
    }

    #[test]
    fn future_dated_message_evicts_no_keys() {
        let mut window = KeyWindow::new(NOW.plus_ms(-600_000));
        let (first, later) = (timed(NOW), NOW.plus_ms(5));
        window.insert(ADA, first, Seq(1), NOW);
        let tomorrow = NOW.plus_ms(86_400_000);
        window.insert_at(ADA, timed(later), Seq(2), tomorrow, later);
        assert_eq!(window.find(ADA, first, later), Seen::As(Seq(1), NOW));
        assert_eq!(window.find(ADA, timed(later), later), Seen::As(Seq(2), tomorrow));
        assert_eq!(window.find(ADA, timed(later.plus_ms(1)), later), Seen::Never, "nobody has to search the log");
    }

    #[test]
    fn keys_older_than_the_window_are_forgotten() {
        let mut window = KeyWindow::new(NOW);
        window.insert(ADA, timed(NOW), Seq(1), NOW);
        let later = NOW.plus_ms(KEY_WINDOW_MS.cast_signed() + 1);
        window.insert(ADA, timed(later), Seq(2), later);
        assert_eq!(window.by_key.len(), 1);
        assert!(matches!(window.find(ADA, timed(NOW), later), Seen::MaybeSince(_)));
    }
}
