//! Reads one line of an IRC log, as irssi, WeeChat, HexChat, mIRC, ZNC, The Lounge and logging bots write it.

use hubbub_markup::text::replace_after;
use time::{Date, Duration, Month, OffsetDateTime, Time};

use super::months::month_named;
use crate::convert::html;

/// First words of client notices that look like actions.
const CLIENT_WORDS: [&str; 18] = [
    "Attempting",
    "Channel",
    "Connected",
    "Connecting",
    "Disconnected",
    "Loaded",
    "Looking",
    "Mode",
    "No",
    "Now",
    "Rejoined",
    "Retrieving",
    "Set",
    "Topic",
    "Unable",
    "Users",
    "You",
    "Your",
];
/// What follows the nick in a change of modes.
const MODES: [&str; 8] = [
    "sets mode",
    "sets ban on",
    "sets channel",
    "gives channel",
    "gives voice to",
    "removes channel",
    "removes voice from",
    "removes ban on",
];
/// Log levels, which look like `nick:` in application logs.
const LEVELS: [&str; 10] =
    ["trace", "debug", "info", "notice", "warn", "warning", "error", "critical", "fatal", "topic"];
/// mIRC's colour for actions.
const ACTION_COLOUR: &str = "06";

/// The content of a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum LineContent {
    /// A nick, the kind of its message, and the text.
    By(String, Option<&'static str>, String),
    /// `nick: text`, which is a message only in a log that has no `<nick>`.
    Colon(String, String),
    /// `* Word text`, which is an action only if somebody has that nick.
    Doubtful(String, String),
    /// A continuation of the previous message.
    More(String),
    /// The client's day-change marker.
    Day(Date),
    /// A line of the server or the client.
    Other,
}

/// A line, with whichever parts of a timestamp it has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct LogLine {
    pub(super) date: Option<Date>,
    /// A month and a day without a year.
    pub(super) day: Option<(Month, u8)>,
    pub(super) time: Option<Time>,
    /// The offset from UTC.
    pub(super) zone: Duration,
    pub(super) content: LineContent,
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
    let at = words.iter().rposition(|word| month_named(word).is_some())?;
    Date::from_calendar_date(words.last()?.parse().ok()?, month_named(words[at])?, words.get(at + 1)?.parse().ok()?)
        .ok()
}

/// The time that a text begins with, its zone, and the rest.
fn time_at(text: &str) -> Option<(Time, Duration, &str)> {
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
    let (zone, rest) = zone_at(rest.strip_prefix(' ').unwrap_or(rest)).unwrap_or((Duration::ZERO, rest));
    Some((Time::from_hms(hour, minute, second).ok()?, zone, rest.strip_prefix(']').unwrap_or(rest)))
}

/// The zone that a text begins with, such as `+0100` or `-05:00`, and the rest.
fn zone_at(text: &str) -> Option<(Duration, &str)> {
    let (zone, rest) = text.split_at(text.find([' ', '\t', ']'])?);
    if ["UTC", "GMT"].contains(&zone) {
        return Some((Duration::ZERO, rest));
    }
    let zone = Some(zone.replace(':', "")).filter(|zone| zone.len() == 5 && zone.starts_with(['+', '-']))?;
    let zone: i64 = zone.parse().ok()?;
    Some((Duration::minutes(zone / 100 * 60 + zone % 100), rest))
}

/// The month and the day that a text begins with, and the rest.
fn day_at(text: &str) -> Option<((Month, u8), &str)> {
    let (month, rest) = text.trim_start().split_once(' ')?;
    let (day, rest) = rest.trim_start().split_once(' ')?;
    let day = day.parse().ok()?;
    Some(((month_named(month)?, day), rest))
}

/// A row of irclog2html's table as a line of text.
fn row(html: &str) -> Option<String> {
    let id = html::attribute(&html[..=html.find('>')?], "id")?;
    // A second row of the same time has `-2` behind its id.
    let time = id.strip_prefix('t')?;
    let time = time.rsplit_once('-').filter(|(_, end)| !end.contains(':')).map_or(time, |(time, _)| time);
    let cell = |tag: &str| {
        Some(html::plain(
            html.split_once(&format!("<{tag}"))?.1.split_once('>')?.1.split(&format!("</{tag}>")).next()?,
        ))
    };
    Some(format!("{time} {}{}", cell("th").map(|nick| format!("<{nick}> ")).unwrap_or_default(), cell("td")?))
}

/// A line without HTML tags, and without the codes for colours and styles.
fn plain(line: &str) -> String {
    let line = if ["<span", "<tr", "<div", "<p ", "<a "].iter().any(|tag| line.starts_with(tag)) {
        row(line).unwrap_or_else(|| html::plain(line))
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

fn is_nick(word: &str) -> bool {
    !word.is_empty() && word.chars().all(|char| char.is_alphanumeric() || "_-[]\\^`{}|".contains(char))
}

/// A join, a part or another event. Host names are dropped.
fn event(text: &str, may_be_action: bool) -> LineContent {
    let text = text.trim();
    let (nick, rest) = text.split_once(' ').unwrap_or((text, ""));
    let (second, after) = rest.trim_start().split_once(' ').unwrap_or((rest, ""));
    let has_host = second.starts_with(['(', '[']) && second.contains('@') && !second.ends_with(':');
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
        _ if may_be_action
            && !rest.is_empty()
            && is_nick(&nick_of(nick))
            && !MODES.iter().any(|mode| rest.starts_with(mode)) =>
        {
            if CLIENT_WORDS.contains(&nick) {
                return LineContent::Doubtful(nick.to_owned(), rest.to_owned());
            }
            (nick, "action", rest)
        }
        _ => return LineContent::Other,
    };
    LineContent::By(nick_of(nick), Some(kind), text.to_owned())
}

fn content(rest: &str) -> LineContent {
    let message = |nick: &str, text: &str| LineContent::By(nick_of(nick), None, text.to_owned());
    let text = rest.trim_start();
    if let Some((nick, text)) = text
        .strip_prefix('<')
        .and_then(|text| text.split_once('>'))
        .filter(|(nick, _)| !nick.trim().is_empty() && !nick.trim().contains([' ', '\t']))
    {
        // ZNC's own nicks begin with a star.
        return if nick.starts_with('*') {
            LineContent::Other
        } else {
            message(nick, text.strip_prefix([' ', '\t']).unwrap_or(text))
        };
    }
    match text.split_once([' ', '\t']) {
        Some(("*" | "===", text)) => event(text, true),
        Some(("***" | "-!-" | "-->" | "<--" | "--", text)) => event(text, false),
        Some(("|", text)) => LineContent::More(text.to_owned()),
        // WeeChat has the nick in a column of its own.
        Some((nick, text))
            if rest.starts_with('\t') && rest[1..].starts_with(&format!("{nick}\t")) && nick != "=!=" =>
        {
            message(nick, text)
        }
        Some((first, text)) => match first.strip_suffix(':').map(nick_of) {
            Some(nick) if is_nick(&nick) && !LEVELS.contains(&nick.to_lowercase().as_str()) => {
                LineContent::Colon(nick, text.to_owned())
            }
            _ => LineContent::Other,
        },
        None => LineContent::Other,
    }
}

/// Reads a line; `None` if it is in no known form.
pub(super) fn parse(line: &str) -> Option<LogLine> {
    // mIRC begins a line with its colour, and some editors drop the control character before that.
    let coloured = line.strip_prefix('\u{3}').unwrap_or(line).split_at_checked(2);
    let coloured = coloured.filter(|(colour, rest)| colour.parse::<u8>().is_ok() && rest.starts_with('['));
    let (colour, line) = coloured.map_or((None, plain(line)), |(colour, rest)| (Some(colour), plain(rest)));
    let untimed = |content| LogLine { date: None, day: None, time: None, zone: Duration::ZERO, content };
    if ["--- ", "**** ", "Session "].iter().any(|start| line.starts_with(start)) {
        return Some(untimed(date_in_words(&line).map_or(LineContent::Other, LineContent::Day)));
    }
    if line.starts_with("=== ") {
        return Some(untimed(content(&line)));
    }
    let text = line.strip_prefix('[').unwrap_or(&line);
    // ii writes seconds since 1970.
    if let Some((seconds, rest)) = text
        .split_once(' ')
        .and_then(|(first, rest)| Some((first.parse().ok().filter(|_| first.len() == 10)?, rest)))
    {
        let at = OffsetDateTime::from_unix_timestamp(seconds).ok()?;
        return Some(LogLine { date: Some(at.date()), time: Some(at.time()), ..untimed(content(rest)) });
    }
    let date = date_at(text).filter(|_| text.get(10..).is_some_and(|rest| rest.starts_with([' ', 'T'])));
    let (day, text) = day_at(text).map_or((None, text), |(day, rest)| (Some(day), rest));
    let (time, zone, rest) = time_at(if date.is_some() { text.get(11..)? } else { text })?;
    let content = match content(rest) {
        LineContent::By(nick, Some("action"), text) if colour.is_some_and(|colour| colour != ACTION_COLOUR) => {
            LineContent::Doubtful(nick, text)
        }
        content => content,
    };
    Some(LogLine { date, day, time: Some(time), zone, content })
}
