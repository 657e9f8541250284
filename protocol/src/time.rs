//! Points in time: whole milliseconds in UTC, and their one form on the wire.
//!
//! Nothing here asks what time it is; see [`crate::ports::Clock`].

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use time::{OffsetDateTime, format_description::well_known::Rfc3339};

/// A point in time, in milliseconds since the Unix epoch. Its text is RFC 3339 with exactly three
/// fractional digits, `2026-11-22T12:00:00.000Z`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Timestamp(pub i64);

/// How far the clocks of nodes may differ, in milliseconds.
const SKEW_MS: i64 = 60_000;

/// Text that is not an RFC 3339 time between the years 0 and 9999.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not an RFC 3339 time such as 2026-11-22T12:00:00.000Z")]
pub struct NotATime(String);

impl Timestamp {
    /// Reads any RFC 3339 time; what lies below a millisecond is cut off.
    ///
    /// # Errors
    /// [`NotATime`] when the text is something else.
    pub fn parse(text: &str) -> Result<Self, NotATime> {
        let time = OffsetDateTime::parse(text, &Rfc3339).map_err(|_| NotATime(text.to_owned()))?;
        let ms = time.unix_timestamp_nanos().div_euclid(1_000_000);
        Ok(Self(i64::try_from(ms).map_err(|_| NotATime(text.to_owned()))?))
    }

    /// Milliseconds from `earlier` to this; 0 when `earlier` is later.
    #[must_use]
    pub fn ms_since(self, earlier: Self) -> u64 {
        u64::try_from(self.0 - earlier.0).unwrap_or(0)
    }

    /// The age at `now`, in milliseconds. A future time comes from a clock that was ahead and gets the maximum age,
    /// so that nothing waits for the clock to catch up.
    #[must_use]
    pub fn age_at(self, now: Self) -> u64 {
        if self > now.plus_ms(SKEW_MS) { u64::MAX } else { now.ms_since(self) }
    }

    /// This plus `ms` milliseconds.
    #[must_use]
    pub const fn plus_ms(self, ms: i64) -> Self {
        Self(self.0.saturating_add(ms))
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nanos = i128::from(self.0) * 1_000_000;
        let time = OffsetDateTime::from_unix_timestamp_nanos(nanos).unwrap_or(OffsetDateTime::UNIX_EPOCH);
        let (year, month, day) = time.to_calendar_date();
        let (hour, minute, second, ms) = time.to_hms_milli();
        let month = u8::from(month);
        write!(f, "{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{ms:03}Z")
    }
}

impl fmt::Debug for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Serialize for Timestamp {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Timestamp {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = std::borrow::Cow::<'de, str>::deserialize(deserializer)?;
        Self::parse(&text).map_err(de::Error::custom)
    }
}

#[cfg(feature = "openapi")]
impl utoipa::PartialSchema for Timestamp {
    fn schema() -> utoipa::openapi::RefOr<utoipa::openapi::schema::Schema> {
        utoipa::openapi::ObjectBuilder::new()
            .schema_type(utoipa::openapi::schema::Type::String)
            .format(Some(utoipa::openapi::SchemaFormat::KnownFormat(utoipa::openapi::KnownFormat::DateTime)))
            .into()
    }
}

#[cfg(feature = "openapi")]
impl utoipa::ToSchema for Timestamp {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timestamp_has_three_fractional_digits() {
        assert_eq!(Timestamp(0).to_string(), "1970-01-01T00:00:00.000Z");
        assert_eq!(Timestamp(1_795_435_200_007).to_string(), "2026-11-23T12:00:00.007Z");
        assert_eq!(Timestamp(-1).to_string(), "1969-12-31T23:59:59.999Z");
    }

    #[test]
    fn future_timestamp_has_maximum_age() {
        let now = Timestamp(1_795_435_200_000);
        assert_eq!([0, -5_000, 5_000].map(|ms| now.plus_ms(ms).age_at(now)), [0, 5_000, 0]);
        assert_eq!(now.plus_ms(86_400_000).age_at(now), u64::MAX);
    }

    #[test]
    fn extra_precision_and_offsets_are_parsed() {
        let micro = Timestamp::parse("2025-03-04T22:52:25.278029Z").expect("a time");
        assert_eq!(micro.to_string(), "2025-03-04T22:52:25.278Z");
        let zone = Timestamp::parse("2025-03-05T00:52:25.278+02:00").expect("a time");
        assert_eq!(zone, micro);
        assert!(Timestamp::parse("yesterday").is_err());
    }
}
