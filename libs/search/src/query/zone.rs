//! The reader's time zone, which determines when a day begins.

use hubbub_protocol::time::Timestamp;
use jiff::{
    civil::{Date, Time},
    tz::{Offset, TimeZone},
};

/// A time zone and the time there.
#[derive(Debug, Clone)]
pub struct Zone {
    zone: TimeZone,
    now: Timestamp,
}

impl Zone {
    /// The default for clients that send no zone.
    #[must_use]
    pub const fn utc(now: Timestamp) -> Self {
        Self { zone: TimeZone::UTC, now }
    }

    /// Parses a name such as `Europe/Berlin` or an offset such as `+02:00`; `None` if it is invalid.
    #[must_use]
    pub fn named(name: &str, now: Timestamp) -> Option<Self> {
        let zone = match offset_seconds(name) {
            Some(seconds) => TimeZone::fixed(Offset::from_seconds(seconds).ok()?),
            None if name.eq_ignore_ascii_case("UTC") || name == "Z" => TimeZone::UTC,
            None => TimeZone::get(name).ok()?,
        };
        Some(Self { zone, now })
    }

    pub(super) const fn now(&self) -> Timestamp {
        self.now
    }

    pub(super) fn today(&self) -> Date {
        let now = jiff::Timestamp::from_millisecond(self.now.0).unwrap_or(jiff::Timestamp::UNIX_EPOCH);
        self.zone.to_datetime(now).date()
    }

    /// The time of day `clock` on the day of `time`.
    pub(super) fn at(&self, time: Timestamp, clock: Time) -> Timestamp {
        let start = |day: Date| day.to_datetime(clock).to_zoned_datetime(self.zone.clone());
        let there = jiff::Timestamp::from_millisecond(time.0).map(|time| self.zone.to_datetime(time).date());
        Timestamp(there.and_then(start).map_or(i64::MAX, |start| start.timestamp().as_millisecond()))
    }

    /// When `day` begins.
    pub(super) fn start_of(&self, day: Date) -> Timestamp {
        let start = day.to_zoned_datetime(self.zone.clone());
        Timestamp(start.map_or(i64::MAX, |start| start.timestamp().as_millisecond()))
    }
}

/// Reads `+02:00`, `-0330` or `+2`.
fn offset_seconds(text: &str) -> Option<i32> {
    let (sign, digits) = match text.as_bytes().first()? {
        b'+' => (1, &text[1..]),
        b'-' => (-1, &text[1..]),
        _ => return None,
    };
    let digits = digits.replace(':', "");
    if !(1..=4).contains(&digits.len()) || !digits.bytes().all(|digit| digit.is_ascii_digit()) {
        return None;
    }
    let number: i32 = digits.parse().ok()?;
    let (hours, minutes) = if digits.len() > 2 { (number / 100, number % 100) } else { (number, 0) };
    (hours <= 14 && minutes < 60).then_some(sign * (hours * 3_600 + minutes * 60))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn day_starts_in_readers_time_zone() {
        let now = Timestamp::parse("2024-07-10T22:30:00Z").expect("a time");
        let starts = |name: &str, month, day| {
            let zone = Zone::named(name, now).expect("a zone");
            zone.start_of(Date::new(2024, month, day).expect("a day")).to_string()
        };
        assert_eq!(starts("Europe/Berlin", 7, 10), "2024-07-09T22:00:00.000Z");
        assert_eq!(starts("Europe/Berlin", 1, 10), "2024-01-09T23:00:00.000Z", "winter time");
        assert_eq!(starts("+02:00", 1, 10), "2024-01-09T22:00:00.000Z");
        assert_eq!(starts("-0330", 1, 10), "2024-01-10T03:30:00.000Z");
        assert_eq!(Zone::named("Asia/Tokyo", now).expect("a zone").today().day(), 11);
        for unknown in ["", "Middle/Earth", "+99:00", "+1:2:3:4:5", "-é", "../../etc/passwd"] {
            assert!(Zone::named(unknown, now).is_none(), "{unknown}");
        }
    }
}
