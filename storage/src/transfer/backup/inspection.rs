//! Finds the [`Damage`] in a store from its rows, which may come in any order.
//!
//! # What a sound store satisfies
//!
//! * The log of an existing room has every seq from its last retention cut to its head.
//! * Every log keeps its newest event, even that of a deleted room, and a shard's fence counts all events appended. So
//!   the heads of a shard's logs add up to its fence, which reveals a log that has lost its end or all its events.
//! * No event lies beyond its shard's fence, or every append to that shard would fail.
//! * Events and the columns in [`JSON_COLUMNS`] can be decoded, an event is that of its row, and keys are whole.

use std::collections::{BTreeMap, BTreeSet};

use hubbub_protocol::{
    attachment::Voice,
    event::{Event, EventError, EventKind},
    ids::RoomId,
    rest::NotificationSettings,
    roles::Overwrite,
};
use serde::de::{DeserializeOwned, IgnoredAny};

use super::damage::{ACCEPTED_LOSSES, Damage, Losses};
use crate::{
    claims::Claim,
    integrations::Integration,
    metadata::{Policy, Requests},
    transfer::{cell::Cell, shape::Shape},
};

/// Unreadable rows that are named; further ones are only counted.
const UNREADABLE_NAMED_MAX: usize = 1_000;

/// The secrets that are keys of [`KEY_BYTES`], by the start of their names.
const KEYS: [&str; 7] =
    ["jwt-key-", "jwt-lasting-key-", "refresh-key", "resume-key", "file-key", "cache-key", "command_answers"];
const KEY_BYTES: usize = 32;

/// A table, the columns that name a row, a column with JSON, and whether a value of that column can be decoded.
type JsonColumn = (&'static str, &'static str, &'static str, fn(&str) -> bool);

pub(super) const JSON_COLUMNS: [JsonColumn; 9] = [
    ("room", "id", "overwrites", decodes::<Vec<Overwrite>>),
    ("room", "id", "requests", decodes::<Requests>),
    ("policy", "community_id", "body", decodes::<Policy>),
    ("notification_settings", "user_id", "body", decodes::<NotificationSettings>),
    ("file", "id", "voice", decodes::<Voice>),
    ("claim", "person", "body", decodes::<Claim>),
    ("integration", "id", "body", decodes::<Integration>),
    ("audit_entry", "community_id id", "changes", decodes::<IgnoredAny>),
    // The name of a credential may be private.
    ("credential", "kind user_id", "body", decodes::<IgnoredAny>),
];

fn decodes<T: DeserializeOwned>(json: &str) -> bool {
    serde_json::from_str::<T>(json).is_ok()
}

pub(super) fn number(row: &[Cell], at: Option<usize>) -> i64 {
    if let Some(Cell::Number(Some(number))) = at.and_then(|at| row.get(at)) { *number } else { 0 }
}

fn text(row: &[Cell], at: Option<usize>) -> Option<&str> {
    if let Cell::Text(text) = row.get(at?)? { text.as_deref() } else { None }
}

fn bytes(row: &[Cell], at: Option<usize>) -> &[u8] {
    if let Some(Cell::Bytes(Some(bytes))) = at.and_then(|at| row.get(at)) { bytes } else { &[] }
}

/// The SQL condition that selects `row` by the `columns`, which are separated by spaces.
fn condition(shape: &Shape, row: &[Cell], columns: &str) -> String {
    let term = |column: &str| match shape.position(column).and_then(|at| row.get(at)) {
        Some(Cell::Number(Some(number))) => format!("{column} = {number}"),
        Some(Cell::Text(Some(text))) => format!("{column} = '{}'", text.replace('\'', "''")),
        _ => format!("{column} IS NULL"),
    };
    columns.split(' ').map(term).collect::<Vec<_>>().join(" AND ")
}

#[derive(Debug, Default)]
struct Log {
    shard: i64,
    /// The highest position in the shard among its events.
    shard_seq: i64,
    /// The last seq that retention removes.
    cut: u64,
    /// The first and last seq of each run of consecutive events. A sound log ends up with one.
    runs: BTreeMap<u64, u64>,
}

impl Log {
    fn add(&mut self, from: u64, mut to: u64) {
        while let Some((&first, &last)) =
            self.runs.range(from..).next().filter(|run| *run.0 <= to.saturating_add(1))
        {
            self.runs.remove(&first);
            to = to.max(last);
        }
        match self.runs.range_mut(..from).next_back() {
            Some((_, last)) if last.saturating_add(1) >= from => *last = to.max(*last),
            _ => {
                self.runs.insert(from, to);
            }
        }
    }

    fn holes(&self) -> Vec<(u64, u64)> {
        let (mut holes, mut next) = (Vec::new(), self.cut.saturating_add(1));
        for (&first, &last) in &self.runs {
            if first > next {
                holes.push((next, first - 1));
            }
            next = next.max(last.saturating_add(1));
        }
        holes
    }
}

/// An inspection in progress. It takes about 300 bytes per log.
#[derive(Debug, Default)]
pub(super) struct Inspection {
    logs: BTreeMap<i64, Log>,
    rooms: BTreeSet<i64>,
    fences: BTreeMap<i64, u64>,
    accepted: Losses,
    unreadable: u64,
    unreadable_rows: Vec<String>,
    decodes_only_cuts: bool,
    /// Whether logs were left out, so that the heads cannot add up to the fences.
    pub(super) is_partial: bool,
}

impl Inspection {
    /// One that finds no unreadable events, and costs next to nothing.
    pub(super) fn without_decoding() -> Self {
        Self { decodes_only_cuts: true, ..Self::default() }
    }

    pub(super) fn add(&mut self, shape: &Shape, rows: &[Vec<Cell>]) {
        let at = |column: &str| shape.position(column);
        match shape.name.as_str() {
            "message" => self.add_events(shape, rows),
            "room" => self.rooms.extend(rows.iter().map(|row| number(row, at("id")))),
            "shard_fence" => {
                for row in rows {
                    self.fences.insert(number(row, at("shard_id")), number(row, at("head")).cast_unsigned());
                }
            }
            "secret" => {
                for row in rows {
                    let (name, value) = (text(row, at("name")).unwrap_or_default(), bytes(row, at("bytes")));
                    let is_key = KEYS.into_iter().any(|key| name.starts_with(key));
                    if name == ACCEPTED_LOSSES
                        && let Ok(accepted) = serde_json::from_slice(value)
                    {
                        self.accepted = accepted;
                    } else if name == ACCEPTED_LOSSES || (is_key && value.len() != KEY_BYTES) {
                        self.add_unreadable(format!("`secret.bytes` where `{}`", condition(shape, row, "name")));
                    }
                }
            }
            _ => {}
        }
        for (table, key, column, decodes) in JSON_COLUMNS.into_iter().filter(|json| json.0 == shape.name) {
            let position = at(column);
            for row in rows.iter().filter(|row| text(row, position).is_some_and(|json| !decodes(json))) {
                self.add_unreadable(format!("`{table}.{column}` where `{}`", condition(shape, row, key)));
            }
        }
    }

    fn add_events(&mut self, shape: &Shape, rows: &[Vec<Cell>]) {
        let numbers = ["room_id", "seq", "shard_id", "shard_seq", "kind"].map(|column| shape.position(column));
        let body = shape.position("body");
        for row in rows {
            let [room, seq, shard, shard_seq, kind] = numbers.map(|at| number(row, at));
            let log = self.logs.entry(room).or_default();
            log.shard = shard;
            log.shard_seq = log.shard_seq.max(shard_seq);
            log.add(seq.cast_unsigned(), seq.cast_unsigned());
            let kind = u8::try_from(kind).ok().and_then(EventKind::from_number);
            if self.decodes_only_cuts && kind != Some(EventKind::MessagesPurged) {
                continue;
            }
            match Event::decode(bytes(row, body).get(1..).unwrap_or_default()) {
                Ok(event) if kind.is_some() && (event.room.to_sql(), event.seq.to_sql()) == (room, seq) => {
                    log.cut = log.cut.max(event.body.cut().map_or(0, |to| to.0));
                }
                // It may come from a node of a later release.
                Err(EventError::Kind(_)) if kind.is_none() => {}
                _ => self.add_unreadable(format!("`message.body` where `room_id = {room} AND seq = {seq}`")),
            }
        }
    }

    /// Takes the events `from` to `to` of a log as present, without their rows.
    pub(super) fn add_run(&mut self, room: i64, from: i64, to: i64) {
        if from <= to {
            self.logs.entry(room).or_default().add(from.cast_unsigned(), to.cast_unsigned());
        }
    }

    pub(super) fn has_log(&self, room: i64) -> bool {
        self.logs.contains_key(&room)
    }

    fn add_unreadable(&mut self, row: String) {
        // A sample may read a row twice.
        if !self.unreadable_rows.contains(&row) {
            self.unreadable += 1;
            if self.unreadable_rows.len() < UNREADABLE_NAMED_MAX {
                self.unreadable_rows.push(row);
            }
        }
    }

    pub(super) fn finish(mut self) -> Damage {
        let fence = |shard: i64| self.fences.get(&shard).map_or(0, |head| head.cast_signed());
        let overtaken: BTreeSet<i64> =
            self.logs.values().filter(|log| log.shard_seq > fence(log.shard)).map(|log| log.shard).collect();
        for shard in overtaken {
            self.add_unreadable(format!("`shard_fence.head` where `shard_id = {shard}`"));
        }
        if self.is_partial {
            self.fences.clear();
        }
        let mut ever_lost = Losses { holes: BTreeMap::new(), ends: self.fences };
        for (room, log) in &self.logs {
            if let Some(left) = ever_lost.ends.get_mut(&log.shard) {
                *left = left.saturating_sub(log.runs.last_key_value().map_or(0, |(_, head)| *head));
            }
            let holes = log.holes();
            if !holes.is_empty() && self.rooms.contains(room) {
                ever_lost.holes.insert(RoomId::from_sql(*room), holes);
            }
        }
        ever_lost.ends.retain(|_, left| *left > 0);
        Damage {
            logs: self.logs.len(),
            lost: ever_lost.beyond(&self.accepted),
            ever_lost,
            unreadable: self.unreadable,
            unreadable_rows: self.unreadable_rows,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(cut: u64, seqs: &[u64]) -> Log {
        let mut log = Log { cut, ..Log::default() };
        seqs.iter().for_each(|seq| log.add(*seq, *seq));
        log
    }

    #[test]
    fn holes_count_from_cut_in_any_order_of_rows() {
        assert_eq!(log(0, &[3, 1, 5, 2, 4, 4]).runs, BTreeMap::from([(1, 5)]));
        assert_eq!(log(0, &[9, 3, 4]).holes(), [(1, 2), (5, 8)]);
        assert_eq!(log(6, &[9, 3, 4]).holes(), [(7, 8)]);
        assert!(log(8, &[9, 3, 4]).holes().is_empty(), "retention is still deleting");
    }

    #[test]
    fn accepted_loss_hides_no_later_one() {
        let inspect = |log: Log, accepted: &Losses| {
            let (logs, rooms, fences) = ([(7, log)].into(), [7].into(), [(0, 9)].into());
            Inspection { logs, rooms, fences, accepted: accepted.clone(), ..Inspection::default() }.finish()
        };
        let first = inspect(log(0, &[1, 5, 6, 7, 8]), &Losses::default());
        assert_eq!(first.count(), 4, "{first}");
        assert!(inspect(log(3, &[5, 6, 7, 8]), &first.ever_lost).is_empty(), "retention shortens the hole");
        assert_eq!(inspect(log(0, &[1, 5, 7]), &first.ever_lost).count(), 2);
        assert!(!inspect(log(0, &[1, 6, 7, 8]), &first.ever_lost).is_empty(), "the hole has grown");
    }
}
