//! Computes when the next backup is due. Pure; times are UTC milliseconds.

use std::time::Duration;

use hubbub_base::config::values::MINUTE_MS;
use hubbub_protocol::time::Timestamp;

const DAY_MS: i64 = 24 * 3_600 * 1_000;

/// How often, and at what time of day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Plan {
    /// The interval between backups.
    pub every: Duration,
    /// Milliseconds after midnight; `every` then counts in whole days.
    pub at: Option<i64>,
}

/// The first time at or after `from` with the time of day `at`.
const fn next(at: i64, from: i64) -> i64 {
    from + (at - from).rem_euclid(DAY_MS)
}

impl Plan {
    fn every_ms(self) -> i64 {
        i64::try_from(self.every.as_millis()).unwrap_or(i64::MAX / 4)
    }

    /// When the backup after `last` is due. The first backup is scheduled from `since`, when the node started.
    #[must_use]
    pub fn due(self, last: Option<Timestamp>, since: Timestamp) -> Timestamp {
        let every = self.every_ms();
        Timestamp(match (self.at, last) {
            (None, None) => since.0,
            (None, Some(last)) => last.0 + every,
            (Some(at), None) => next(at, since.0),
            // Today's backup may have started slightly late.
            (Some(at), Some(last)) => next(at, last.0 + MINUTE_MS + (every - DAY_MS).max(0) / DAY_MS * DAY_MS),
        })
    }

    /// Whether a backup due at `due` counts as missed at `now`. A grace period allows for slow backups and retries.
    #[must_use]
    pub fn is_missed(self, due: Timestamp, now: Timestamp) -> bool {
        now.0 - due.0 > (self.every_ms() / 4).clamp(10 * MINUTE_MS, 6 * 60 * MINUTE_MS)
    }
}

#[cfg(test)]
mod tests {
    use hubbub_base::config::values::time_of_day;

    use super::*;

    fn at(text: &str) -> Timestamp {
        Timestamp::parse(text).expect("a time")
    }

    #[test]
    fn time_of_day_requires_two_digit_fields() {
        assert_eq!(time_of_day("03:30"), Some(12_600_000));
        assert_eq!(time_of_day("23:59"), Some(DAY_MS - MINUTE_MS));
        for wrong in ["", "3:00", "24:00", "12:60", "12", "+1:00", "12:00:00"] {
            assert_eq!(time_of_day(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn next_backup_is_due_after_interval() {
        let plan = Plan { every: Duration::from_hours(6), at: None };
        let (start, last) = (at("2026-12-19T12:00:00Z"), at("2026-12-19T10:00:00Z"));
        assert_eq!(plan.due(None, start), start, "the first is made at once");
        assert_eq!(plan.due(Some(last), start), at("2026-12-19T16:00:00Z"));
        let due = plan.due(Some(last), start);
        assert!(!plan.is_missed(due, at("2026-12-19T17:00:00Z")));
        assert!(plan.is_missed(due, at("2026-12-19T18:00:00Z")));
    }

    #[test]
    fn backup_is_due_at_configured_time_of_day() {
        let start = at("2026-12-19T12:00:00Z");
        let daily = Plan { every: Duration::from_hours(24), at: time_of_day("03:00") };
        assert_eq!(daily.due(None, start), at("2026-12-20T03:00:00Z"));
        assert_eq!(daily.due(Some(at("2026-12-20T03:00:04Z")), start), at("2026-12-21T03:00:00Z"));
        assert_eq!(daily.due(Some(at("2026-12-17T03:00:04Z")), start), at("2026-12-18T03:00:00Z"), "it is overdue");
        let weekly = Plan { every: Duration::from_hours(7 * 24), ..daily };
        assert_eq!(weekly.due(Some(at("2026-12-20T03:00:04Z")), start), at("2026-12-27T03:00:00Z"));
    }
}
