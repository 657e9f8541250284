//! Parses common timestamp formats and writes the archive format. Pure.
//!
//! Accepts RFC 3339 (also with a space for the `T`, without seconds, with slashes, or with a comma before the
//! fraction), mail header dates, and seconds, milliseconds or microseconds since 1970. A time without a zone is
//! UTC. An ambiguous date such as 01/02/2024 is rejected.

use time::{
    Date, Month, OffsetDateTime, PrimitiveDateTime, Time, UtcOffset, format_description::well_known::Rfc2822,
};

/// Digits of a fraction that are kept; finer than any clock.
const DIGITS_MAX: usize = 9;

/// The time in the form `2015-06-06T10:00:00.123Z`, with as many digits as were given; `None` if the text is not a
/// valid time.
#[must_use]
pub(super) fn canonical(text: &str) -> Option<String> {
    if is_canonical(text) {
        return Some(text.to_owned());
    }
    let text = text.trim();
    let (time, digits) = parse_epoch(text).or_else(|| parse_calendar(text)).or_else(|| parse_mail(text))?;
    let time = time.to_offset(UtcOffset::UTC);
    let (year, month, day) = time.to_calendar_date();
    let (hour, minute, second) = time.to_hms();
    let fraction = if digits.is_empty() { String::new() } else { format!(".{digits}") };
    let month = u8::from(month);
    let year = u16::try_from(year).ok().filter(|year| *year <= 9_999)?;
    Some(format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}{fraction}Z"))
}

/// Whether the text is a valid time in canonical form.
fn is_canonical(text: &str) -> bool {
    let bytes = text.as_bytes();
    let form = b"0000-00-00T00:00:00";
    let fits = |(byte, form): (&u8, &u8)| if *form == b'0' { byte.is_ascii_digit() } else { byte == form };
    bytes.len() > form.len()
        && bytes.iter().zip(form).all(fits)
        && bytes.ends_with(b"Z")
        && hubbub_protocol::time::Timestamp::parse(text).is_ok()
}

fn truncate_fraction(digits: &str) -> &str {
    &digits[..digits.len().min(DIGITS_MAX)]
}

fn number(text: &str) -> Option<u32> {
    let plain = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    plain.then(|| text.parse().ok()).flatten()
}

/// Seconds with a fraction, as Slack has them, or whole milliseconds or microseconds.
fn parse_epoch(text: &str) -> Option<(OffsetDateTime, String)> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    if !whole.bytes().chain(fraction.bytes()).all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    // Ten-digit values are seconds, covering 2001 to 2286.
    let (seconds, digits) = match whole.len() {
        10 => (whole, fraction),
        13 | 16 if fraction.is_empty() => whole.split_at(10),
        _ => return None,
    };
    Some((OffsetDateTime::from_unix_timestamp(seconds.parse().ok()?).ok()?, truncate_fraction(digits).to_owned()))
}

fn parse_calendar(text: &str) -> Option<(OffsetDateTime, String)> {
    let (date, time) = text.split_once(['T', 't', ' ', '_'])?;
    let mut parts = date.split(['-', '/', '.']);
    let (year, month, day) = (parts.next()?, parts.next()?, parts.next()?);
    // A leading year is recognised by its four digits; the month and then the day follow.
    if parts.next().is_some() || year.len() != 4 {
        return None;
    }
    let month = Month::try_from(u8::try_from(number(month)?).ok()?).ok()?;
    let date =
        Date::from_calendar_date(i32::try_from(number(year)?).ok()?, month, u8::try_from(number(day)?).ok()?);
    let time = time.trim();
    let end = time.find(|char: char| !char.is_ascii_digit() && !":.,".contains(char)).unwrap_or(time.len());
    let (clock, zone) = time.split_at(end);
    let (clock, fraction) = clock.split_once(['.', ',']).unwrap_or((clock, ""));
    let mut parts = clock.split(':').map(|part| u8::try_from(number(part)?).ok());
    let (hour, minute) = (parts.next()??, parts.next()??);
    let second = parts.next().unwrap_or(Some(0))?;
    if parts.next().is_some() || !fraction.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let time = PrimitiveDateTime::new(date.ok()?, Time::from_hms(hour, minute, second).ok()?);
    Some((time.assume_offset(offset(zone.trim())?), truncate_fraction(fraction).to_owned()))
}

/// A zone such as `Z`, `UTC`, `+02:00`, `+0200` or `+02`.
fn offset(zone: &str) -> Option<UtcOffset> {
    if ["", "Z", "UTC", "GMT"].iter().any(|utc| zone.eq_ignore_ascii_case(utc)) {
        return Some(UtcOffset::UTC);
    }
    let (sign, rest) = match zone.split_at_checked(1)? {
        ("+", rest) => (1, rest),
        ("-", rest) => (-1, rest),
        _ => return None,
    };
    let digits = rest.replace(':', "");
    let (hours, minutes) = match digits.len() {
        2 => (number(&digits)?, 0),
        4 => (number(&digits[..2])?, number(&digits[2..])?),
        _ => return None,
    };
    let part = |number: u32| i8::try_from(number).ok().map(|number| number * sign);
    UtcOffset::from_hms(part(hours)?, part(minutes)?, 0).ok()
}

fn parse_mail(text: &str) -> Option<(OffsetDateTime, String)> {
    Some((OffsetDateTime::parse(text, &Rfc2822).ok()?, String::new()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn canonical_timestamp_is_unchanged() {
        for text in ["2015-06-06T10:00:00Z", "2015-06-06T10:00:00.1Z", "2015-06-06T10:00:00.123456789Z"] {
            assert_eq!(canonical(text).as_deref(), Some(text));
        }
    }

    #[test]
    fn other_timestamp_formats_are_normalised() {
        let same = [
            "2015-06-06 10:00:00",
            "2015-06-06T10:00Z",
            "2015-06-06t10:00:00z",
            "2015/06/06 10:00",
            " 2015-06-06 10:00:00 UTC ",
            "2015-06-06T12:00:00+02:00",
            "2015-06-06 05:30:00 -0430",
            "2015-06-06 12:00:00+02",
            "Sat, 06 Jun 2015 10:00:00 +0000",
            "1433584800",
        ];
        for text in same {
            assert_eq!(canonical(text).as_deref(), Some("2015-06-06T10:00:00Z"), "{text}");
        }
        for text in ["2015-06-06 10:00:00,250", "2015-06-06T12:00:00.250+02:00", "1433584800250", "1433584800.250"]
        {
            assert_eq!(canonical(text).as_deref(), Some("2015-06-06T10:00:00.250Z"), "{text}");
        }
        assert_eq!(canonical("1433584800.000002").as_deref(), Some("2015-06-06T10:00:00.000002Z"));
    }

    #[test]
    fn invalid_or_ambiguous_timestamp_is_rejected() {
        let wrong = [
            "",
            "yesterday",
            "01/02/2024 10:00",
            "2015-06-06",
            "2015-02-30T10:00:00Z",
            "2015-06-06T25:00:00Z",
            "2015-06-06 10:00 CEST",
            "12",
            "2015-06-06T10",
            "é-1",
        ];
        for text in wrong {
            assert_eq!(canonical(text), None, "{text}");
        }
    }
}
