//! Reads one line of an IRC log, as irssi, WeeChat, HexChat, mIRC, ZNC, The Lounge and logging bots write it.

use time::{Date, Month, Time};

use crate::convert::text::{replace_after, unescaped, until};

const MONTHS: [&str; 12] = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/// What a line says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Said {
    /// A nick, the kind of its message, and the text.
    By(String, Option<&'static str>, String),
    /// A line by which the client notes the day.
    Day(Date),
    /// A line of the server or the client.
    Other,
}

/// A line, with as much of its time as it has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct LogLine {
    pub(super) date: Option<Date>,
    /// A month and a day without a year.
    pub(super) day: Option<(Month, u8)>,
    pub(super) time: Option<Time>,
    pub(super) said: Said,
}

fn month_named(name: &str) -> Option<Month> {
    Month::try_from(u8::try_from(MONTHS.iter().position(|month| *month == name)? + 1).ok()?).ok()
}

/// The date that a text begins with: `2024-03-30`, `2024/03/30` or `20240330`.
pub(super) fn date_at(text: &str) -> Option<Date> {
    let digits: String = text
        .chars()
        .take(10)
        .take_while(|char| char.is_ascii_digit() || "-/_.".contains(*char))
        .filter(char::is_ascii_digit)
        .collect();
    let (year, month, day) =
        (digits.get(..4)?.parse().ok()?, digits.get(4..6)?.parse::<u8>().ok()?, digits.get(6..8)?.parse().ok()?);
    Date::from_calendar_date(year, Month::try_from(month).ok()?, day).ok().filter(|_| (1988..2200).contains(&year))
}

/// The date in words such as `Mon Jan 02 15:04:05 2006` or `Tue Jan 03 2006`.
fn date_in_words(text: &str) -> Option<Date> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let at = words.iter().position(|word| month_named(word).is_some())?;
    Date::from_calendar_date(words.last()?.parse().ok()?, month_named(words[at])?, words.get(at + 1)?.parse().ok()?)
        .ok()
}

/// The time that a text begins with, and the rest.
fn time_at(text: &str) -> Option<(Time, &str)> {
    let end = text.find(|char: char| !char.is_ascii_digit() && !":.".contains(char)).unwrap_or(text.len());
    let mut parts = text[..end].split([':', '.']).map(str::parse::<u8>);
    let (mut hour, minute, second) =
        (parts.next()?.ok()?, parts.next()?.ok()?, parts.next().unwrap_or(Ok(0)).ok()?);
    let mut rest = text[end..].trim_start_matches('Z');
    for (half, hours) in [(" AM", 0), (" PM", 12)] {
        if let Some(after) = rest.strip_prefix(half) {
            (hour, rest) = (hour % 12 + hours, after);
        }
    }
    Some((Time::from_hms(hour, minute, second).ok()?, rest.strip_prefix(']').unwrap_or(rest)))
}

/// A line without HTML tags, and without the codes for colours and styles.
fn plain(line: &str) -> String {
    let is_html = line.starts_with("<span") || line.starts_with("<tr") || line.starts_with("<div");
    let line = if is_html {
        unescaped(&replace_after(line, '<', false, &mut |after| {
            Some((until(after, ">")?.len() + 1, String::new()))
        }))
    } else {
        line.to_owned()
    };
    let line = replace_after(&line, '\u{3}', false, &mut |after| {
        let digits = |text: &str| text.bytes().take(2).take_while(u8::is_ascii_digit).count();
        let background = after[digits(after)..].strip_prefix(',').map_or(0, digits);
        Some((digits(after) + background + usize::from(background > 0), String::new()))
    });
    line.replace(|char: char| char.is_control() && char != '\t', "")
}

fn nick_of(word: &str) -> String {
    word.trim().trim_start_matches(['@', '+', '%', '~', '&']).to_owned()
}

/// A join, a part or another event. Host names are dropped.
fn event(text: &str, may_be_action: bool) -> Said {
    let text = text.trim();
    let (nick, rest) = text.split_once(' ').unwrap_or((text, ""));
    let (second, after) = rest.trim_start().split_once(' ').unwrap_or((rest, ""));
    let has_host = second.starts_with(['(', '[']) && second.contains('@');
    let rest = if has_host { after } else { rest }.trim();
    let (nick, kind, text) = match nick {
        "Joins:" => (second, "join", "has joined"),
        "Parts:" | "Quits:" => (second, "system", "has left"),
        _ if rest.starts_with("has joined") || has_host && rest.starts_with("joined") => {
            (nick, "join", "has joined")
        }
        _ if has_host || ["has left", "has quit"].iter().any(|words| rest.starts_with(words)) => {
            (nick, "system", "has left")
        }
        _ if rest.starts_with("is now known as") => (nick, "system", rest),
        "Topic" | "Set" | "Now" | "Disconnected" => return Said::Other,
        _ if may_be_action && !rest.is_empty() && !nick.contains('.') && !rest.starts_with("sets mode") => {
            (nick, "action", rest)
        }
        _ => return Said::Other,
    };
    Said::By(nick_of(nick), Some(kind), text.to_owned())
}

fn said(rest: &str) -> Said {
    let message = |nick: &str, text: &str| Said::By(nick_of(nick), None, text.to_owned());
    let text = rest.trim_start();
    if let Some((nick, text)) = text
        .strip_prefix('<')
        .and_then(|text| text.split_once('>'))
        .filter(|(nick, _)| !nick.trim().is_empty() && !nick.trim().contains([' ', '\t']))
    {
        return message(nick, text.strip_prefix([' ', '\t']).unwrap_or(text));
    }
    match text.split_once([' ', '\t']) {
        Some(("*" | "===", text)) => event(text, true),
        Some(("***" | "-!-" | "-->" | "<--" | "--", text)) => event(text, false),
        // WeeChat has the nick in a column of its own.
        Some((nick, text))
            if rest.starts_with('\t') && rest[1..].starts_with(&format!("{nick}\t")) && nick != "=!=" =>
        {
            message(nick, text)
        }
        _ => Said::Other,
    }
}

/// Reads a line; `None` if it is in no known form.
pub(super) fn parse(line: &str) -> Option<LogLine> {
    let line = plain(line);
    let untimed = |said| Some(LogLine { date: None, day: None, time: None, said });
    if ["--- ", "**** ", "Session "].iter().any(|start| line.starts_with(start)) {
        return untimed(date_in_words(&line).map_or(Said::Other, Said::Day));
    }
    if line.starts_with("=== ") {
        return untimed(said(&line));
    }
    let text = line.strip_prefix('[').unwrap_or(&line);
    let date = date_at(text).filter(|_| text.get(10..).is_some_and(|rest| rest.starts_with([' ', 'T'])));
    let day = text.get(..3).and_then(month_named).zip(text.get(4..6).and_then(|day| day.trim().parse().ok()));
    let (time, rest) = time_at(text.get(
        if date.is_some() {
            11
        } else if day.is_some() {
            7
        } else {
            0
        }..,
    )?)?;
    Some(LogLine { date, day, time: Some(time), said: said(rest) })
}
