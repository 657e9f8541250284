//! Formats the Unix times of other platforms.

use hubbub_protocol::time::Timestamp;

/// Milliseconds since 1970 in RFC 3339; empty if missing or out of range.
pub fn time_of(ms: Option<i64>) -> String {
    ms.filter(|ms| (0..253_402_300_800_000).contains(ms)).map(|ms| Timestamp(ms).to_string()).unwrap_or_default()
}

/// A time as it is shown in a text: `2024-03-30 10:00 UTC`.
pub fn time_in_words(seconds: i64) -> Option<String> {
    Some(format!("{} UTC", time_of(seconds.checked_mul(1_000)).get(..16)?.replace('T', " ")))
}
