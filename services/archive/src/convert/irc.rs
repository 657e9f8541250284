//! Logs of IRC channels, a file for each channel or for each of its days.
//!
//! The room and the first day are taken from the file's name or its folders. Logs have no time zone, so times count as
//! UTC. They have no ids either: a message is known by its room, time, nick and text.

mod line;

use std::{
    collections::HashMap,
    io::{BufRead as _, Read as _},
};

use time::{Date, Duration, PrimitiveDateTime, Time};

use self::line::{LogLine, Said};
use super::{
    input::{ConvertError, decoded, split_name, text_of},
    output::Output,
    text::literal,
    values::{digest, time_of},
};
use crate::line::{Line, RoomLine};

/// Longer lines are not from IRC, which allows 512 bytes.
const LINE_BYTES_MAX: u64 = 64 * 1024;

/// Whether a text begins like a log.
pub(super) fn is_log(beginning: &str) -> bool {
    let lines: Vec<_> =
        beginning.lines().filter(|line| !line.trim().is_empty()).take(60).map(line::parse).collect();
    let is_chat = |line: &LogLine| matches!(line.said, Said::By(..));
    lines.iter().flatten().any(is_chat) && lines.iter().flatten().count() * 2 >= lines.len()
}

/// The last date in a name, and where it begins.
fn date_in(name: &str) -> Option<(usize, Date)> {
    let starts = name.char_indices().rev().filter(|(at, char)| {
        char.is_ascii_digit() && !name[..*at].ends_with(|before: char| before.is_ascii_digit())
    });
    starts.filter_map(|(at, _)| Some((at, line::date_at(&name[at..])?))).next()
}

/// A channel that the name has, else what comes before the date, else the folder.
fn room_of(name: &str) -> String {
    let (folder, file) = split_name(name);
    let word = |text: &str| {
        text[..date_in(text).map_or(text.len(), |(at, _)| at)]
            .split(['/', '.'])
            .next()
            .unwrap_or_default()
            .trim_matches(['-', '_', ' '])
            .to_owned()
    };
    let channel = name.rsplit_once('#').map(|(_, channel)| word(channel));
    let folders = folder.rsplit('/').filter(|folder| folder.contains(char::is_alphabetic)).map(word);
    channel
        .into_iter()
        .chain([word(file)])
        .chain(folders)
        .find(|room| !room.is_empty())
        .unwrap_or_else(|| "irc".to_owned())
}

/// Follows the time through a log whose lines have only the hour.
#[derive(Debug, Default)]
struct Clock {
    date: Option<Date>,
    last: Option<Time>,
    /// What has to be added to the hours since `date`.
    passed: Duration,
}

impl Clock {
    fn read(&mut self, line: &LogLine) -> Option<PrimitiveDateTime> {
        let year = self.date.map(|date| {
            date.year() + i32::from(line.day.is_some_and(|(month, _)| u8::from(month) < u8::from(date.month())))
        });
        let dated =
            line.day.zip(year).and_then(|((month, day), year)| Date::from_calendar_date(year, month, day).ok());
        if let Some(date) = line.date.or(dated).or(if let Said::Day(date) = line.said { Some(date) } else { None })
        {
            *self = Self { date: Some(date), ..Self::default() };
        }
        if let Some((last, time)) = self.last.zip(line.time).filter(|(last, time)| *last - *time > Duration::HOUR) {
            // From 12:59 to 01:00 is a clock of twelve hours; any other step back is midnight.
            self.passed += Duration::hours(if last.hour() == 12 && time.hour() > 0 { 12 } else { 24 });
        }
        self.last = line.time.or(self.last);
        self.date?.with_time(self.last.unwrap_or(Time::MIDNIGHT)).checked_add(self.passed)
    }
}

/// Converts the file `name`.
pub(super) fn convert(out: &mut Output<'_>, name: &str) -> Result<(), ConvertError> {
    let (mut from, mut bytes, room) = (text_of(out.files, name)?, Vec::new(), room_of(name));
    let room = out.room(&room.replace(':', " "), RoomLine { room, ..RoomLine::default() });
    let given = out.options.date.as_deref().and_then(line::date_at);
    let mut clock = Clock { date: date_in(name).map(|(_, date)| date).or(given), ..Clock::default() };
    // How often each line has been seen at the current time.
    let (mut now, mut seen) = (None, HashMap::<String, u32>::new());
    for number in 1.. {
        bytes.clear();
        if from
            .by_ref()
            .take(LINE_BYTES_MAX)
            .read_until(b'\n', &mut bytes)
            .map_err(|error| ConvertError::damaged(name, &error))?
            == 0
        {
            break;
        }
        let (text, place) = (decoded(bytes.trim_ascii_end()), || format!("{name}, line {number}"));
        let Some(line) = line::parse(&text) else {
            if !text.is_empty() {
                out.preview.leave_out("lines in no known form of a log", &place());
            }
            continue;
        };
        let time = clock.read(&line);
        let Said::By(nick, kind, text) = line.said else {
            if line.time.is_some() {
                out.preview.leave_out("lines of the server and the client, such as modes and notices", &place());
            }
            continue;
        };
        let undated = || {
            ConvertError(format!(
                "`{name}` does not say which day it is of: put the date in its name, as in `room-2024-03-30.log`, or give `--date`"
            ))
        };
        let ts = time_of(Some(time.ok_or_else(undated)?.assume_utc().unix_timestamp() * 1_000));
        if std::mem::replace(&mut now, time) != time {
            seen.clear();
        }
        let id = digest(&format!("{room}\n{ts}\n{nick}\n{text}"));
        let repeated = seen.entry(id.clone()).and_modify(|count| *count += 1).or_default();
        let (id, user) = (format!("irc:{id}:{repeated}"), out.named_person(&nick.replace(':', " "), &nick));
        out.message(Line {
            id,
            room: room.clone(),
            user,
            ts,
            text: literal(&text),
            kind: kind.map(str::to_owned),
            ..Line::default()
        })?;
    }
    Ok(())
}
