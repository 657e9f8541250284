//! Parses dates in everyday formats.
//!
//! `2024-05-03`, `3.5.2024`, `3.5.24`, `3 May 2024`, `the 3rd of May`, `May 2024`, `2024`, `today`, `monday`, `last
//! week`, `3d`, `2 weeks ago`, `yesterday 14:30`. `-` or `_` may replace spaces. A date without a year means its latest
//! occurrence. Months and weekdays may also be German, like the client.

use hubbub_protocol::time::Timestamp;
use jiff::{
    Span,
    civil::{self, Date, Weekday},
};

use super::zone::Zone;

/// A half-open time range.
pub(super) type Time = (Timestamp, Timestamp);

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;
const DAY_MS: i64 = 24 * HOUR_MS;
/// Each entry lists the names of one month.
const MONTHS: [&str; 12] = [
    "january januar",
    "february februar",
    "march märz",
    "april",
    "may mai",
    "june juni",
    "july juli",
    "august",
    "september",
    "october oktober",
    "november",
    "december dezember",
];
const WEEKDAYS: [&str; 7] = [
    "monday montag",
    "tuesday dienstag",
    "wednesday mittwoch",
    "thursday donnerstag",
    "friday freitag",
    "saturday samstag",
    "sunday sonntag",
];
const NUMBERS: [&str; 10] = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];
/// Ignored words: `the 3rd of May`, `today at 14:30`.
const FILLERS: [&str; 5] = ["the", "of", "on", "in", "at"];

/// Parses `text` as a time range.
///
/// # Errors
/// A sentence that says what is wrong and how to write it.
pub(super) fn read(text: &str, zone: &Zone) -> Result<Time, String> {
    if let Ok(time) = Timestamp::parse(text) {
        return Ok((time, time));
    }
    let lower = text.trim().to_lowercase();
    if let Some((day, clock)) = at_clock(&lower) {
        let (begin, _) = read(day, zone)?;
        let time = zone.at(begin, clock);
        return Ok((time, time.plus_ms(MINUTE_MS)));
    }
    let separators = |c: char| c.is_whitespace() || matches!(c, '-' | '_' | '/' | '.' | ',');
    let words = lower.split(separators).filter(|word| !word.is_empty() && !FILLERS.contains(word));
    let mut words: Vec<&str> = words.collect();
    let is_number = |word: &&str| word.bytes().all(|byte| byte.is_ascii_digit());
    let has_month = words.iter().any(|word| month(word).is_some());
    // `Friday, 3 May`
    if words.len() > 2 && weekday(words[0]).is_some() && (has_month || words[1..].iter().all(is_number)) {
        words.remove(0);
    }
    let is_numeric = !words.is_empty() && words.iter().all(is_number);
    let found = if is_numeric { numbers(&words, &lower, zone)? } else { named(&words, zone) };
    found.ok_or_else(|| {
        let is_day = |word: &&str| word.starts_with(|c: char| c.is_ascii_digit()) || month(word).is_some();
        if has_month && words.len() > 1 && words.iter().all(is_day) {
            return no_day(text);
        }
        format!("`{text}` is no day: write 2024-05-03, \"3 May 2024\", yesterday, monday or 3d")
    })
}

fn no_day(text: &str) -> String {
    format!("there is no day {text}")
}

/// Splits off a time of day: `yesterday 14:30`, `2024-05-03t14:30:00`, `14:30`.
fn at_clock(text: &str) -> Option<(&str, civil::Time)> {
    let (day, clock) = text.rsplit_once([' ', '_', 't']).unwrap_or(("today", text));
    let mut parts = clock.split(':').map(str::parse::<i8>);
    let (hour, minute) = (parts.next()?.ok()?, parts.next()?.ok()?);
    let second = parts.next().unwrap_or(Ok(0)).ok()?;
    let clock = civil::Time::new(hour, minute, second, 0).ok().filter(|_| parts.next().is_none())?;
    Some((day, clock))
}

/// Parses a numeric date.
fn numbers(words: &[&str], text: &str, zone: &Zone) -> Result<Option<Time>, String> {
    let is_year = |word: &str| word.len() == 4;
    let a_day = |found: Date| Ok(Some(days(found, found, zone)));
    match *words {
        [year] if is_year(year) => Ok(year.parse().ok().and_then(|year| a_year(year, zone))),
        [date] if date.len() == 8 => numbers(&[&date[..4], &date[4..6], &date[6..]], text, zone),
        [year, month] | [month, year] if is_year(year) => {
            let found =
                year.parse().ok().zip(month.parse().ok()).and_then(|(year, month)| Date::new(year, month, 1).ok());
            found
                .map(|first| Some(days(first, first.last_of_month(), zone)))
                .ok_or_else(|| format!("there is no month {text}"))
        }
        [one, other] if text.contains(['.', '/']) => a_day(day_and_month(one, other, text, |month, day| {
            last_time(|year| Date::new(year, month, day).ok(), zone)
        })?),
        [year, month, day] if is_year(year) => {
            let (Ok(year), Ok(month), Ok(day)) = (year.parse(), month.parse(), day.parse()) else {
                return Ok(None);
            };
            a_day(Date::new(year, month, day).map_err(|_| no_day(text))?)
        }
        [one, other, year] if is_year(year) || year.len() == 2 && text.contains(['.', '/']) => {
            let Ok(year) = year.parse::<i16>() else { return Ok(None) };
            let year = match (year, zone.today().year()) {
                (0..100, today) if 2_000 + year > today + 1 => 1_900 + year,
                (0..100, _) => 2_000 + year,
                _ => year,
            };
            a_day(day_and_month(one, other, text, |month, day| Date::new(year, month, day).ok())?)
        }
        _ => Ok(None),
    }
}

/// Interprets two numbers as day and month; with `/` the month may come first. `date` supplies the year.
fn day_and_month(
    one: &str,
    other: &str,
    text: &str,
    date: impl Fn(i8, i8) -> Option<Date>,
) -> Result<Date, String> {
    let (one, other) = (one.parse().unwrap_or_default(), other.parse().unwrap_or_default());
    let month_first = if text.contains('/') { date(one, other) } else { None };
    match (month_first, date(other, one)) {
        (Some(found), Some(other)) if found != other => {
            Err(format!("{text} may be read in two ways: write {found} or {other}"))
        }
        (found, other) => found.or(other).ok_or_else(|| no_day(text)),
    }
}

/// Parses a date that contains words.
fn named(words: &[&str], zone: &Zone) -> Option<Time> {
    let today = zone.today();
    let one = |day: Date| Some(days(day, day, zone));
    match *words {
        ["today" | "heute"] => one(today),
        ["yesterday" | "gestern"] => one(today.yesterday().ok()?),
        ["tomorrow"] => one(today.tomorrow().ok()?),
        ["now"] => Some((zone.now(), zone.now())),
        [when @ ("this" | "last"), unit] => {
            let back = i64::from(when == "last");
            let (first, last) = match unit {
                "week" => {
                    let monday = back_to(Weekday::Monday, today)?.checked_sub(Span::new().days(7 * back)).ok()?;
                    (monday, monday.checked_add(Span::new().days(6)).ok()?)
                }
                "month" => {
                    let first = today.first_of_month().checked_sub(Span::new().months(back)).ok()?;
                    (first, first.last_of_month())
                }
                "year" => {
                    let first = today.first_of_year().checked_sub(Span::new().years(back)).ok()?;
                    (first, first.last_of_year())
                }
                _ => return if back == 1 { named(&[unit], zone) } else { None },
            };
            Some(days(first, last, zone))
        }
        ["past", unit] => back_by("one", unit, zone),
        ["last" | "past", number, unit] => back_by(number, unit, zone),
        [name] if weekday(name).is_some() => one(back_to(weekday(name)?, today)?),
        [name] if month(name).is_some() => {
            let number = month(name)?;
            let first = last_time(|year| Date::new(year, number, 1).ok(), zone)?;
            Some(days(first, first.last_of_month(), zone))
        }
        [name, year] | [year, name] if month(name).is_some() && year.len() == 4 => {
            let first = Date::new(year.parse().ok()?, month(name)?, 1).ok()?;
            Some(days(first, first.last_of_month(), zone))
        }
        [name, day] | [day, name] if month(name).is_some() => {
            let (number, day) = (month(name)?, day_of_month(day)?);
            one(last_time(|year| Date::new(year, number, day).ok(), zone)?)
        }
        [name, day, year] | [day, name, year] if month(name).is_some() => {
            one(Date::new(year.parse().ok()?, month(name)?, day_of_month(day)?).ok()?)
        }
        [.., "ago"] => named(&words[..words.len() - 1], zone),
        [number, unit] => back_by(number, unit, zone),
        [both] => {
            let end = both.find(|c: char| !c.is_ascii_digit())?;
            back_by(&both[..end], &both[end..], zone)
        }
        _ => None,
    }
}

/// The range of the given length that ends now.
fn back_by(number: &str, unit: &str, zone: &Zone) -> Option<Time> {
    let in_words = || NUMBERS.iter().position(|word| *word == number).and_then(|at| i64::try_from(at + 1).ok());
    let count = if matches!(number, "a" | "an") { 1 } else { number.parse().ok().or_else(in_words)? };
    if count > 10_000 {
        return None;
    }
    let back = |ms: i64| Some(zone.now().plus_ms(-count * ms));
    let from = match unit {
        "min" | "minute" | "minutes" => back(MINUTE_MS),
        "h" | "hour" | "hours" => back(HOUR_MS),
        "d" | "day" | "days" => back(DAY_MS),
        "w" | "week" | "weeks" => back(7 * DAY_MS),
        "month" | "months" => Some(zone.start_of(zone.today().checked_sub(Span::new().months(count)).ok()?)),
        "y" | "year" | "years" => {
            Some(zone.start_of(zone.today().checked_sub(Span::new().months(12 * count)).ok()?))
        }
        _ => None,
    }?;
    Some((from, zone.now()))
}

/// From the beginning of the first day to the end of the last.
fn days(first: Date, last: Date, zone: &Zone) -> Time {
    let after = last.tomorrow().map_or(Timestamp(i64::MAX), |after| zone.start_of(after));
    (zone.start_of(first), after)
}

fn a_year(year: i16, zone: &Zone) -> Option<Time> {
    let first = Date::new(year, 1, 1).ok()?;
    Some(days(first, first.last_of_year(), zone))
}

/// The latest date up to today that `day_in` yields. Tries earlier years too, because of 29 February.
fn last_time(day_in: impl Fn(i16) -> Option<Date>, zone: &Zone) -> Option<Date> {
    let today = zone.today();
    (0..=8).filter_map(|back| day_in(today.year() - back)).find(|day| *day <= today)
}

/// The last such day of the week, today included.
fn back_to(weekday: Weekday, today: Date) -> Option<Date> {
    let back = (today.weekday().to_monday_zero_offset() - weekday.to_monday_zero_offset()).rem_euclid(7);
    today.checked_sub(Span::new().days(back)).ok()
}

fn weekday(name: &str) -> Option<Weekday> {
    let at = WEEKDAYS.iter().position(|day| is_short_for(name, day))?;
    Weekday::from_monday_zero_offset(i8::try_from(at).ok()?).ok()
}

fn month(name: &str) -> Option<i8> {
    i8::try_from(MONTHS.iter().position(|month| is_short_for(name, month))? + 1).ok()
}

/// Whether `name` is one of `names` or the first three letters or more of one.
fn is_short_for(name: &str, names: &str) -> bool {
    name.len() >= 3 && names.split(' ').any(|whole| whole.starts_with(name))
}

/// Reads `3`, `3rd`.
fn day_of_month(text: &str) -> Option<i8> {
    text.trim_end_matches(|c: char| c.is_ascii_alphabetic()).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// In Berlin on Wednesday, the 10th of July 2024, at half past ten.
    fn time(text: &str) -> Result<(String, String), String> {
        let zone = Zone::named("Europe/Berlin", Timestamp::parse("2024-07-10T08:30:00Z").expect("a time"));
        read(text, &zone.expect("a zone")).map(|(from, until)| (from.to_string(), until.to_string()))
    }

    /// The time range of these local days, in summer time.
    fn summer(from: &str, until: &str) -> Result<(String, String), String> {
        Ok((format!("2024-{from}T22:00:00.000Z"), format!("2024-{until}T22:00:00.000Z")))
    }

    #[test]
    fn common_date_formats_are_parsed() {
        for text in
            ["2024-05-03", "3.5.2024", "03.05.2024", "3 May 2024", "may-3-2024", "May 3rd, 2024", "3 may", "3.5."]
        {
            assert_eq!(time(text), summer("05-02", "05-03"), "{text}");
        }
        for text in ["3.5.24", "20240503", "the 3rd of May", "Friday, May 3, 2024", "Fri 3.5.2024", "3. Mai 2024"] {
            assert_eq!(time(text), summer("05-02", "05-03"), "{text}");
        }
        for (text, from, until) in [
            ("today", "07-09", "07-10"),
            ("Yesterday", "07-08", "07-09"),
            ("wednesday", "07-09", "07-10"),
            ("thu", "07-03", "07-04"),
            ("last friday", "07-04", "07-05"),
            ("this-week", "07-07", "07-14"),
            ("last week", "06-30", "07-07"),
            ("last month", "05-31", "06-30"),
            ("may", "04-30", "05-31"),
            ("2024-06", "05-31", "06-30"),
            ("June 2024", "05-31", "06-30"),
            ("5/31/2024", "05-30", "05-31"),
            ("5/5/2024", "05-04", "05-05"),
            ("5/31", "05-30", "05-31"),
            ("31/5/24", "05-30", "05-31"),
            ("tomorrow", "07-10", "07-11"),
        ] {
            assert_eq!(time(text), summer(from, until), "{text}");
        }
        let year = ("2022-12-31T23:00:00.000Z".to_owned(), "2023-12-31T23:00:00.000Z".to_owned());
        assert_eq!((time("2023"), time("last year")), (Ok(year.clone()), Ok(year)));
        assert_eq!(time("31.12.99").expect("a time").0, "1999-12-30T23:00:00.000Z");
        for text in ["3d", "3 days ago", "72h", "three days ago", "last 3 days"] {
            assert_eq!(time(text).expect("a time").0, "2024-07-07T08:30:00.000Z", "{text}");
        }
        assert_eq!(time("2024-05-03T01:02:03Z").expect("a time").0, "2024-05-03T01:02:03.000Z");
    }

    #[test]
    fn date_accepts_time_of_day() {
        for (text, from) in [
            ("2024-05-03 14:30", "2024-05-03T12:30:00.000Z"),
            ("2024-05-03T14:30:05", "2024-05-03T12:30:05.000Z"),
            ("yesterday at 8:00", "2024-07-09T06:00:00.000Z"),
            ("09:15", "2024-07-10T07:15:00.000Z"),
            ("30 minutes ago", "2024-07-10T08:00:00.000Z"),
        ] {
            assert_eq!(time(text).expect(text).0, from, "{text}");
        }
        for text in ["yesterday 25:00", "10:60", "1:2:3:4", "someday 10:00"] {
            assert!(time(text).is_err_and(|error| error.contains("is no day")), "{text}");
        }
    }

    #[test]
    fn invalid_dates_are_explained() {
        for (text, why) in [
            ("2024-02-31", "there is no day"),
            ("31.2.2024", "there is no day"),
            ("31st of February", "there is no day"),
            ("feb 30 2024", "there is no day"),
            ("31/2", "there is no day"),
            ("2024-13", "there is no month"),
            ("05/03/2024", "write 2024-05-03 or 2024-03-05"),
            ("5/3", "write 2024-05-03 or 2024-03-05"),
            ("someday", "is no day"),
            ("", "is no day"),
            ("99999999999999999999d", "is no day"),
            ("1.2.3.4", "is no day"),
            ("é", "is no day"),
        ] {
            assert!(time(text).is_err_and(|error| error.contains(why)), "{text}: {:?}", time(text));
        }
    }
}
