//! Finds a room's newest message that precedes imported ones. A moved message counts as imported here.
//!
//! No column marks a message as imported, so the rows have to be read. To avoid reading them again, a long span of
//! the log with only imported or deleted messages is remembered: one row per room in the table `imported`, with the
//! room's id as `community_id` and the span as `(id, seq]`.
//!
//! # Invariants
//!
//! * A remembered span stays valid, since no message stops being imported or deleted.
//!
//! # Failure
//!
//! Failing to store a span only makes the next search slower.

use std::collections::HashMap;

use hubbub_protocol::{
    event::MessageContent,
    ids::{RoomId, Seq},
};

use super::{Database, ListOf, columns::Columns, select::numbers, statement::Statement};
use crate::error::{ErrorChain, StoreError};

/// The `kind` of these rows; no [`ImportKind`](crate::effect::ImportKind) has it.
const KIND: u8 = 5;
/// The most events that one statement reads per room; small enough to stay far below any timeout.
const STEP: u64 = 20_000;
/// A span is worth saving once this many events have been read.
const SAVE_AFTER: u64 = 64;

/// The search in one room.
struct Search {
    room: RoomId,
    start: u64,
    /// The highest seq that has not been ruled out.
    cursor: u64,
    /// The remembered span.
    span: (u64, u64),
    events_read: u64,
    is_found: bool,
}

impl Search {
    /// Skips the remembered span; returns whether there is more to read.
    fn has_more(&mut self) -> bool {
        if !self.is_found && self.span.0 < self.cursor && self.cursor <= self.span.1 {
            self.cursor = self.span.0;
        }
        !self.is_found && self.cursor > 0
    }

    fn step(&mut self, found: Option<u64>) {
        let cursor = found.unwrap_or(self.cursor.saturating_sub(STEP));
        self.events_read += self.cursor - cursor;
        (self.cursor, self.is_found) = (cursor, found.is_some());
    }

    fn save(&self) -> Statement {
        let sql = format!(
            "INSERT INTO imported (community_id, kind, ext, id, seq) VALUES ($1, {KIND}, '', $2, $3) \
             ON CONFLICT (community_id, kind, ext) DO UPDATE SET id = excluded.id, seq = excluded.seq"
        );
        Statement::of(sql).bind(self.room.to_sql()).bind(self.cursor.cast_signed()).bind(self.start.cast_signed())
    }
}

/// Whether the message of the row `row` is imported.
pub(super) fn is_imported<D: Database>(row: &str) -> String {
    let marks = MessageContent::BACKDATED_MARKS.map(|mark| D::body_contains(row, &String::from_utf8_lossy(mark)));
    format!("({})", marks.join(" OR "))
}

/// For each room, the newest message up to the given seq that is not imported and meets `condition`, if any.
/// `condition` refers to the row `m` in the room `wanted.value`, and must never become true again once it is false.
pub(super) async fn newest_not_imported<D: Database>(
    database: &D,
    rooms: &[(RoomId, Seq)],
    condition: &str,
) -> Result<Vec<(RoomId, Seq)>, StoreError> {
    let spans = load(database, rooms).await?;
    let search = |(room, seq): &(RoomId, Seq)| {
        let span = spans.get(room).copied().unwrap_or_default();
        Search { room: *room, start: seq.0, cursor: seq.0, span, events_read: 0, is_found: false }
    };
    let mut searches: Vec<Search> = rooms.iter().map(search).collect();
    let sql = format!(
        "SELECT wanted.value, (SELECT m.seq FROM message m WHERE m.room_id = wanted.value AND m.kind = 1 \
         AND m.seq <= wanted.other AND m.seq > wanted.other - {STEP} AND NOT ({}) AND {condition} \
         ORDER BY m.seq DESC LIMIT 1) FROM {}",
        is_imported::<D>("m"),
        D::pairs(1),
    );
    loop {
        let open: Vec<&mut Search> =
            searches.iter_mut().filter_map(|search| search.has_more().then_some(search)).collect();
        if open.is_empty() {
            break;
        }
        let cursors = open.iter().map(|search| (search.room.to_sql(), search.cursor.cast_signed()));
        let step = D::bind_pairs(Statement::of(sql.clone()), cursors);
        let rows = database.read("the newest messages", step).await?;
        let found = |row: &D::Row| Some((RoomId::from_sql(row.number(0)), row.maybe_number(1)?.cast_unsigned()));
        let found: HashMap<RoomId, u64> = rows.iter().filter_map(found).collect();
        open.into_iter().for_each(|search| search.step(found.get(&search.room).copied()));
    }
    // Sorted by room, so that two writers cannot deadlock.
    searches.sort_unstable_by_key(|search| search.room);
    let saves: Vec<Statement> =
        searches.iter().filter(|search| search.events_read >= SAVE_AFTER).map(Search::save).collect();
    if !saves.is_empty()
        && let Err(error) = database.write("imported spans", saves).await
    {
        tracing::warn!(error = %ErrorChain(&error), "could not store which messages are imported");
    }
    Ok(searches.iter().filter(|search| search.is_found).map(|search| (search.room, Seq(search.cursor))).collect())
}

async fn load<D: Database>(
    database: &D,
    rooms: &[(RoomId, Seq)],
) -> Result<HashMap<RoomId, (u64, u64)>, StoreError> {
    let sql = format!(
        "SELECT s.community_id, s.id, s.seq FROM {} CROSS JOIN imported s \
         WHERE s.community_id = wanted.value AND s.kind = {KIND} AND s.ext = ''",
        D::list(1, ListOf::Numbers)
    );
    let statement = Statement::of(sql).bind(numbers(rooms.iter().map(|(room, _)| room.to_sql())));
    let rows = database.read("imported spans", statement).await?;
    Ok(rows.iter().map(|row| (RoomId::from_sql(row.number(0)), (row.count(1), row.count(2)))).collect())
}
