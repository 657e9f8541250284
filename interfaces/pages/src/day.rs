//! Days, in UTC.

use std::fmt;

use hubbub_protocol::time::Timestamp;

const MS: i64 = 24 * 3_600 * 1_000;
const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// A day, written `2026-11-22`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Day(i64);

impl Day {
    pub(super) const fn of(time: Timestamp) -> Self {
        Self(time.0.div_euclid(MS))
    }

    pub(super) const fn begin(self) -> Timestamp {
        Timestamp(self.0.saturating_mul(MS))
    }

    /// Adds a number of days.
    pub(super) const fn plus(self, days: i64) -> Self {
        Self(self.0.saturating_add(days))
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        let time = Timestamp::parse(&format!("{text}T00:00:00Z")).ok().filter(|_| text.len() == 10)?;
        Some(Self::of(time))
    }

    /// `22 November 2026`
    pub(super) fn words(self) -> String {
        let text = self.to_string();
        let mut parts = text.rsplitn(3, '-');
        let day = parts.next().unwrap_or_default().trim_start_matches('0');
        let month = parts.next().and_then(|month| month.parse::<usize>().ok());
        let month = month.and_then(|month| MONTHS.get(month.wrapping_sub(1))).unwrap_or(&"");
        format!("{day} {month} {}", parts.next().unwrap_or_default())
    }
}

impl fmt::Display for Day {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let begin = self.begin().to_string();
        f.write_str(begin.split('T').next().unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn day_round_trips_through_text() {
        let day = Day::of(Timestamp(1_795_435_200_007));
        assert_eq!((day.to_string(), day.words()), ("2026-11-23".to_owned(), "23 November 2026".to_owned()));
        assert_eq!(Day::parse("2026-11-23"), Some(day));
        assert_eq!(Day::parse("2028-02-29").map(|day| day.plus(1).words()), Some("1 March 2028".to_owned()));
        for wrong in ["", "2026-11-31", "2026-1-1", "26-11-23", "2026-11-23Z", "0AXS751X00W7C"] {
            assert_eq!(Day::parse(wrong), None, "{wrong}");
        }
    }
}
