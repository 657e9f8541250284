//! Logs of IRC channels, a file for each channel or for each of its days.
//!
//! The room and the first day are taken from the file's name or its folders. Times without a zone count as UTC.
//! Logs have no ids: a message is known by its room, time, nick and text.
//!
//! A client keeps private queries beside its channels, so a log without `#` beside logs with one is private.

mod line;
mod months;
mod name;

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    io::{BufRead as _, Read as _},
};

use hubbub_markup::{text::literal, times::time_of};
use time::{Date, Duration, PrimitiveDateTime, Time};

use self::{
    line::{LineContent, LogLine},
    name::{Owner, date_in, owner_of},
};
use super::{
    input::{ConvertError, ExportFiles, decoded, text_of},
    output::Output,
    values::digest,
};
use crate::line::{Line, RoomLine};

/// Longer lines are not from IRC, which allows 512 bytes. A message of several lines ends at this length too.
const LINE_BYTES_MAX: usize = 64 * 1024;
/// Bytes of a log that are read to detect its format.
const SNIFF_BYTES: u64 = 8 * 1024;
/// IRC services, whose logs may contain passwords.
const SERVICES: [&str; 7] = ["nickserv", "chanserv", "hostserv", "memoserv", "operserv", "authserv", "saslserv"];

/// Whether a line belongs to the HTML page around a log.
fn is_markup(line: &str) -> bool {
    line.trim_start().starts_with('<') && line.trim_end().ends_with('>')
}

/// Whether a file begins like a log.
pub(super) fn is_log(beginning: &[u8]) -> bool {
    let (mut lines, mut known, mut has_chat, mut is_page) = (0, 0, false, false);
    for text in beginning
        .split(|byte| *byte == b'\n')
        .map(<[u8]>::trim_ascii_end)
        .filter(|line| !line.is_empty())
        .map(decoded)
    {
        let line = line::parse(&text);
        is_page |= text.contains("class=\"irclog\"");
        lines += usize::from(line.is_some() || !is_markup(&text));
        known += usize::from(line.is_some());
        has_chat |= line.is_some_and(|line| matches!(line.content, LineContent::By(..) | LineContent::Colon(..)));
    }
    has_chat && (is_page || known * 2 >= lines)
}

/// Reads each line with its number.
fn each_line(
    files: &dyn ExportFiles,
    name: &str,
    each: &mut dyn FnMut(u64, &str) -> Result<(), ConvertError>,
) -> Result<(), ConvertError> {
    let (mut from, mut bytes) = (text_of(files, name)?, Vec::new());
    for number in 1.. {
        bytes.clear();
        let read = from.by_ref().take(LINE_BYTES_MAX as u64).read_until(b'\n', &mut bytes);
        if read.map_err(|error| ConvertError::damaged(name, &error))? == 0 {
            break;
        }
        each(number, &decoded(bytes.trim_ascii_end()))?;
    }
    Ok(())
}

/// The participants of a log, used to distinguish messages from client output.
#[derive(Debug, Default)]
struct Speakers {
    /// Nicks that wrote, joined or left.
    nicks: HashSet<String>,
    /// Whether any message has the form `<nick> text`.
    has_brackets: bool,
}

impl Speakers {
    fn of(files: &dyn ExportFiles, name: &str) -> Result<Self, ConvertError> {
        let mut all = Self::default();
        each_line(files, name, &mut |_, text| {
            if let Some(LineContent::By(nick, kind @ (None | Some("join" | "system")), _)) =
                line::parse(text).map(|line| line.content)
            {
                all.has_brackets |= kind.is_none();
                all.nicks.insert(nick);
            }
            Ok(())
        })?;
        Ok(all)
    }
}

/// Tracks the date through a log whose lines have only a time of day.
#[derive(Debug, Default)]
struct Clock {
    date: Option<Date>,
    last: Option<Time>,
    /// Offset accumulated from clock wrap-arounds since `date`.
    passed: Duration,
}

impl Clock {
    fn read(&mut self, line: &LogLine) -> Option<PrimitiveDateTime> {
        let year = self.date.map(|date| {
            date.year() + i32::from(line.day.is_some_and(|(month, _)| u8::from(month) < u8::from(date.month())))
        });
        let dated =
            line.day.zip(year).and_then(|((month, day), year)| Date::from_calendar_date(year, month, day).ok());
        if let Some(date) =
            line.date.or(dated).or(if let LineContent::Day(date) = line.content { Some(date) } else { None })
        {
            *self = Self { date: Some(date), ..Self::default() };
        }
        if let Some((last, time)) = self.last.zip(line.time).filter(|(last, time)| *last - *time > Duration::HOUR) {
            // A step from 12:59 to 01:00 means a 12-hour clock; any other step back means midnight.
            self.passed += Duration::hours(if last.hour() == 12 && time.hour() > 0 { 12 } else { 24 });
        }
        self.last = line.time.or(self.last);
        self.date?.with_time(self.last.unwrap_or(Time::MIDNIGHT)).checked_add(self.passed - line.zone)
    }
}

/// Converts the file `name`. `room` adds its room, which happens at its first message.
fn convert_log(
    out: &mut Output<'_>,
    name: &str,
    beginning: &str,
    room: &mut dyn FnMut(&mut Output<'_>) -> String,
) -> Result<(), ConvertError> {
    let (files, given) = (out.files, out.options.date.as_deref().and_then(line::date_at));
    let mut clock = Clock { date: date_in(name).map(|(_, date)| date).or(given), ..Clock::default() };
    // mIRC and HexChat write their own lines like actions, as sentences in any language.
    let has_sentences = beginning.lines().any(|line| line.starts_with("Session ") || line.starts_with("**** "));
    // How often each line has been seen at the current time.
    let (mut now, mut seen) = (None, HashMap::<String, u32>::new());
    let (mut speakers, mut here, mut last, mut is_undated) =
        (None::<Speakers>, None::<String>, None::<Line>, false);
    let send = |out: &mut Output<'_>, line: Option<Line>| {
        line.map_or(Ok(()), |line| out.message(Line { text: literal(&line.text), ..line }))
    };
    each_line(files, name, &mut |number, raw| {
        let place = || format!("{name}, line {number}");
        let Some(line) = line::parse(raw) else {
            if !raw.is_empty() && !is_markup(raw) {
                out.preview.leave_out("lines in no known form of a log", &place());
            }
            return Ok(());
        };
        let time = clock.read(&line);
        let content = match line.content {
            LineContent::By(nick, Some("action"), text)
                if has_sentences && is_capitalised(&nick) && !raw.starts_with("\u{3}06") =>
            {
                LineContent::Doubtful(nick, text)
            }
            content => content,
        };
        if speakers.is_none() && matches!(content, LineContent::Colon(..) | LineContent::Doubtful(..)) {
            speakers = Some(Speakers::of(files, name)?);
        }
        let (nick, kind, text) = match (content, &speakers, &mut last) {
            (LineContent::By(nick, kind, text), ..) => (nick, kind, text),
            (LineContent::Colon(nick, text), Some(all), _) if !all.has_brackets => (nick, None, text),
            (LineContent::Doubtful(nick, text), Some(all), _) if all.nicks.contains(&nick) => {
                (nick, Some("action"), text)
            }
            (LineContent::More(text), _, Some(last)) if last.text.len() < LINE_BYTES_MAX => {
                last.text.extend(["\n", text.as_str()]);
                return Ok(());
            }
            _ => {
                if line.time.is_some() || raw.starts_with("=== ") {
                    out.preview
                        .leave_out("lines of the server and the client, such as modes and notices", &place());
                }
                return send(out, last.take());
            }
        };
        let Some(time) = time else {
            is_undated = true;
            return Ok(());
        };
        let (ts, room) = (
            time_of(Some(time.assume_utc().unix_timestamp() * 1_000)),
            here.get_or_insert_with(|| room(out)).clone(),
        );
        if now.replace(time) != Some(time) {
            seen.clear();
        }
        let id = digest(&format!("{room}\n{ts}\n{nick}\n{text}"));
        let repeated = seen.entry(id.clone()).and_modify(|count| *count += 1).or_default();
        let (id, user) = (format!("irc:{id}:{repeated}"), out.named_person(&nick.replace(':', " "), &nick));
        send(out, last.replace(Line { id, room, user, ts, text, kind: kind.map(str::to_owned), ..Line::default() }))
    })?;
    if is_undated {
        out.preview
            .leave_out_file("logs, or their first lines, that have no date; put it in the file's name", name);
        out.refusal_if_empty.get_or_insert_with(|| ConvertError(format!(
            "`{name}` does not say which day it is of: put the date in its name, as in `room-2024-03-30.log`, or give `--date`"
        )));
    }
    send(out, last)
}

fn is_capitalised(word: &str) -> bool {
    word.starts_with(char::is_uppercase) && word.chars().skip(1).all(char::is_lowercase)
}

fn beginning(files: &dyn ExportFiles, name: &str) -> Result<String, ConvertError> {
    let mut bytes = Vec::new();
    text_of(files, name)?
        .take(SNIFF_BYTES)
        .read_to_end(&mut bytes)
        .map_err(|error| ConvertError::damaged(name, &error))?;
    Ok(decoded(&bytes).into_owned())
}

pub(super) fn convert(out: &mut Output<'_>, names: &[&str]) -> Result<(), ConvertError> {
    let (files, mut queries) = (out.files, BTreeSet::new());
    let owned = names.iter().map(|name| Ok((owner_of(name, &beginning(files, name)?), *name)));
    let mut logs = owned.collect::<Result<Vec<_>, ConvertError>>()?;
    // Channels come first, and so keep their names.
    logs.sort();
    let has_channels = matches!(logs.first(), Some((Owner::Channel(_), _)));
    for (owner, name) in &logs {
        let (called, folders) = match owner {
            Owner::Unknown(nick, _) | Owner::Query(nick, _) if SERVICES.contains(&nick.to_lowercase().as_str()) => {
                out.preview.leave_out_file(
                    "conversations with NickServ and other services, which may hold passwords",
                    name,
                );
                continue;
            }
            Owner::Channel(called) => (called, None),
            Owner::Unknown(called, _) if !has_channels => (called, None),
            // The same nick in another folder may have talked to somebody else.
            Owner::Unknown(nick, folders) | Owner::Query(nick, folders) => (nick, Some(folders)),
        };
        let id = folders
            .map_or_else(|| called.clone(), |folders| format!("{folders}/{called}"))
            .to_lowercase()
            .replace(':', " ");
        convert_log(out, name, &beginning(files, name)?, &mut |out| {
            let room = out.room_of_unknown_access(
                &id,
                RoomLine { room: called.clone(), private: folders.is_some(), ..RoomLine::default() },
            );
            queries.extend(folders.map(|_| room.clone()));
            room
        })?;
    }
    out.preview.warn_about(&queries, |rooms| {
        format!("logs without a `#` in their names may be private queries, so these rooms are private: {rooms}")
    });
    Ok(())
}
