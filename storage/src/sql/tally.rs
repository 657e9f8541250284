//! Counts the messages of a room, starting from the last stored count.
//!
//! A count up to a seq stays right until retention deletes it with the events, and appends need not update it. Deletions are few; they are
//! counted separately and subtracted. A count is stored again once it covers [`SAVE_AFTER`] more events.
//!
//! # Invariants
//!
//! * A stored tally counts exactly the messages up to its seq, deleted ones among them.
//!
//! # Failure
//!
//! A tally that could not be stored only makes the next count slower.

use super::{Database, columns::Columns, newest, statement::Statement};
use crate::{
    error::{ErrorChain, StoreError},
    log::{LogStore, MessagePage, Window},
};
use hubbub_protocol::{
    event::Event,
    ids::{RoomId, Seq},
    message::MessageState,
    time::Timestamp,
};

/// New events after which a stored tally is replaced. Reading fewer (about 25 KB) is cheaper than a synced write.
const SAVE_AFTER: u64 = 64;
/// Messages read at once where they have to be counted one by one.
const PAGE: usize = 500;

/// A count of a room's messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct Tally {
    /// Everything up to here is counted.
    seq: Seq,
    messages: u64,
    /// How many of them are deleted.
    deleted: u64,
    /// When the newest undeleted message was written.
    last_ts: Option<Timestamp>,
    /// Whether that one was imported after later events, so that an earlier one may have a later date.
    is_out_of_order: bool,
    /// Whether the room has had a purge. No column identifies the purged messages.
    purged: bool,
}

/// For each room, how many messages are not deleted, and when the newest of them was sent.
pub(crate) async fn counts<D: Database + LogStore>(
    database: &D,
    rooms: &[RoomId],
) -> Result<Vec<(u64, Option<Timestamp>)>, StoreError> {
    let mut counts = Vec::with_capacity(rooms.len());
    let mut grown = Vec::new();
    for room in rooms {
        let known = load(database, *room).await?;
        let mut tally = count_from(database, *room, known).await?;
        if tally.is_out_of_order {
            let page = database.messages(*room, Window::Newest, MessagePage::DATED_BY).await?;
            tally.last_ts = tally.last_ts.max(page.last_written_at());
        }
        // After a purge the count is not used, and retention may be deleting what it has counted.
        if !tally.purged && tally.seq.0 - known.seq.0 >= SAVE_AFTER {
            grown.push(save(*room, tally));
        }
        counts.push(match tally.purged {
            true => count_one_by_one(database, *room).await?,
            false => (tally.messages.saturating_sub(tally.deleted), tally.last_ts),
        });
    }
    if !grown.is_empty()
        && let Err(error) = database.write("tallies", grown).await
    {
        tracing::warn!(error = %ErrorChain(&error), "could not store the message counts of rooms");
    }
    Ok(counts)
}

async fn load<D: Database>(database: &D, room: RoomId) -> Result<Tally, StoreError> {
    let sql = "SELECT seq, messages FROM room_tally WHERE room_id = $1";
    let rows = database.read("counts", Statement::of(sql).bind(room.to_sql())).await?;
    let tally =
        |row: &D::Row| Tally { seq: Seq::from_sql(row.number(0)), messages: row.count(1), ..Tally::default() };
    Ok(rows.first().map_or_else(Tally::default, tally))
}

/// Extends a partial tally to the end of the room.
async fn count_from<D: Database>(database: &D, room: RoomId, known: Tally) -> Result<Tally, StoreError> {
    let sql = format!(
        "SELECT max(seq), count(*) FILTER (WHERE kind = 1), (SELECT count(DISTINCT d.target) FROM message AS d{} \
         JOIN message t ON t.room_id = d.room_id AND t.seq = d.target AND t.kind = 1 \
         WHERE d.room_id = $1 AND d.kind = 3 AND d.seq > d.target), (SELECT m.body FROM message m \
         WHERE m.room_id = $1 AND m.kind = 1 AND {} ORDER BY m.seq DESC LIMIT 1), \
         (SELECT count(*) FROM message AS p{} WHERE p.room_id = $1 AND p.kind IN (4, 7, 8) AND p.kind = 4 \
         AND p.target IS NULL) \
         FROM message WHERE room_id = $1 AND seq > $2",
        D::by_index("message_deleted"),
        newest::not_deleted::<D>("m", "$1"),
        D::by_index("message_mark"),
    );
    let counted = Statement::of(sql).bind(room.to_sql()).bind(known.seq.to_sql());
    let rows = database.read("counts", counted).await?;
    let last = rows.first().and_then(|row| MessageState::begin(&Event::decode(row.bytes(3).get(1..)?).ok()?));
    Ok(rows.first().map_or(known, |row| Tally {
        seq: row.maybe_number(0).map_or(known.seq, Seq::from_sql),
        messages: known.messages + row.count(1),
        deleted: row.count(2),
        last_ts: last.as_ref().map(MessageState::written_at),
        is_out_of_order: last.is_some_and(|last| last.written_at() != last.ts),
        purged: row.number(4) > 0,
    }))
}

/// The same, by reading every message.
async fn count_one_by_one(store: &impl LogStore, room: RoomId) -> Result<(u64, Option<Timestamp>), StoreError> {
    let (mut count, mut last_ts, mut after) = (0, None, Seq(0));
    loop {
        let page = store.messages(room, Window::After(after), PAGE).await?;
        for message in page.messages.iter().filter(|message| !message.deleted) {
            let written_at = Some(message.written_at());
            count += 1;
            last_ts = if message.written_at() == message.ts { written_at } else { last_ts.max(written_at) };
        }
        match page.messages.last() {
            Some(last) if page.more_after => after = last.seq,
            _ => return Ok((count, last_ts)),
        }
    }
}

fn save(room: RoomId, tally: Tally) -> Statement {
    // Of two concurrent tallies, keep the one with the higher seq.
    let sql = "INSERT INTO room_tally (room_id, seq, messages, last_ts) VALUES ($1, $2, $3, $4) \
               ON CONFLICT (room_id) DO UPDATE \
               SET seq = excluded.seq, messages = excluded.messages, last_ts = excluded.last_ts \
               WHERE excluded.seq > room_tally.seq";
    let statement = Statement::of(sql).bind(room.to_sql()).bind(tally.seq.to_sql());
    statement.bind(tally.messages.cast_signed()).bind(tally.last_ts.map(|ts| ts.0))
}
