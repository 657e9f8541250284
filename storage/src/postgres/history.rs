//! Reads of the log. A page, with every later event about its messages, is one statement.
//!
//! Each statement filters by room, so it reads one partition. Only a shard's feed reads all of them, by index.

use hubbub_protocol::{
    ids::{RoomId, Seq},
    message::MessageState,
};

use super::{PostgresStore, position::HEADS};
use crate::{
    error::StoreError,
    log::{MessagePage, StoredEvent, Window},
    sql::{
        Database,
        columns::Columns,
        events::{self, redacted_event, stored_event},
        limit_of,
        statement::{Statement, Value},
    },
};

/// Selects events in the column order of [`redacted_event`], which leaves out the text of deleted messages. `$room` is the
/// room of the events: if it is a parameter, only one partition is read. `EXISTS` would be planned twice, the second
/// time as a hash of all deletions.
macro_rules! select_redacted {
    ($room:literal, $rest:literal) => {
        concat!(
            "SELECT room_id, seq, shard_seq, kind::bigint, sender, ts, body, CASE WHEN kind IN (1, 2, 9, 29) AND \
             (SELECT true FROM message d WHERE d.room_id = ",
            $room,
            " AND d.kind = 3 AND d.target = coalesce(message.target, message.seq) AND d.seq > d.target LIMIT 1) \
             THEN 1::bigint ELSE 0 END FROM message ",
            $rest
        )
    };
}

/// Selects from the room's first event at `$2` or later, found by bisecting the dense seqs. After an event dated in the
/// future, it may start earlier.
macro_rules! from_first_at {
    ($rest:literal) => {
        from_first_at!("sender, uuid_send(client_msg_id), seq, ts", $rest)
    };
    ($columns:literal, $rest:literal) => {
        concat!(
            "WITH RECURSIVE bisect(low, high) AS (SELECT coalesce((SELECT seq FROM message \
             WHERE room_id = $1 ORDER BY seq LIMIT 1), 1), coalesce((SELECT seq FROM message \
             WHERE room_id = $1 ORDER BY seq DESC LIMIT 1), 0) + 1 \
             UNION ALL SELECT CASE WHEN m.ts < $2 THEN m.seq + 1 ELSE low END, \
             CASE WHEN m.ts < $2 THEN high ELSE m.seq END FROM bisect CROSS JOIN LATERAL \
             (SELECT seq, ts FROM message WHERE room_id = $1 AND seq = low + (high - low) / 2) AS m \
             WHERE low < high) SELECT ",
            $columns,
            " FROM message WHERE room_id = $1 AND seq >= (SELECT low FROM bisect WHERE low >= high) AND ",
            $rest
        )
    };
}

/// `$page` and, after it, every later event about its messages; the last column tells them apart.
macro_rules! with_later {
    ($page:literal, $more:literal) => {
        concat!(
            "WITH ",
            $page,
            " SELECT room_id, seq, shard_seq, kind, sender, ts, body, 0::bigint AS part FROM page UNION ALL \
             SELECT room_id, seq, shard_seq, kind::bigint, sender, ts, body, 1::bigint FROM message \
             WHERE room_id = $1 AND target IN (SELECT seq FROM page) AND seq > target UNION ALL \
             SELECT room_id, seq, shard_seq, kind::bigint, sender, ts, body, 1::bigint FROM message \
             WHERE room_id = $1 AND kind = 4 AND target IS NULL",
            $more
        )
    };
}

pub(super) const EVENTS: &str = select_redacted!("$1", "WHERE room_id = $1 AND seq > $2 ORDER BY seq LIMIT $3");
pub(super) const FEED: &str =
    select_redacted!("message.room_id", "WHERE shard_id = $1 AND shard_seq > $2 ORDER BY shard_seq LIMIT $3");
pub(super) const CREATED: &str = select_redacted!("$1", "WHERE room_id = $1 AND seq = $2 AND kind = 1");
pub(super) const EDITS: &str = select_redacted!(
    "$1",
    "WHERE room_id = $1 AND target = $2 AND seq > target AND kind = 2 ORDER BY seq LIMIT $3"
);
/// Pins and unpins. Purges are included so that the condition matches the partial index.
pub(super) const MARKS: &str = select_redacted!("$1", "WHERE room_id = $1 AND kind IN (4, 7, 8) ORDER BY seq");
const HEAD: &str = "SELECT coalesce((SELECT seq FROM message WHERE room_id = $1 ORDER BY seq DESC LIMIT 1), 0)";
pub(super) const RECENT_KEYS: &str = from_first_at!("client_msg_id IS NOT NULL ORDER BY seq DESC LIMIT $3");
/// `max` takes no UUID, so it compares their text. The upper half of a UUID's seventh byte is its version.
pub(super) const LATEST_KEYS: &str = from_first_at!(
    "sender, uuid_send(max(client_msg_id::text COLLATE \"C\")::uuid)",
    "seq < $3 AND get_byte(uuid_send(client_msg_id), 6) >> 4 = 7 GROUP BY sender LIMIT $4"
);
pub(super) const FIND_KEY: &str = from_first_at!("sender = $3 AND client_msg_id = $4::uuid LIMIT 1");
const AT: &str = with_later!(
    "page AS MATERIALIZED (SELECT room_id, seq, shard_seq, kind::bigint AS kind, sender, ts, body FROM message \
     WHERE room_id = $1 AND kind = 1 AND seq = ANY($2::bigint[]))",
    ""
);
const PAGE: &str = with_later!(
    "older AS (SELECT room_id, seq, shard_seq, kind::bigint AS kind, sender, ts, body FROM message \
     WHERE room_id = $1 AND kind = 1 AND seq < $2 ORDER BY seq DESC LIMIT $3), \
     newer AS (SELECT room_id, seq, shard_seq, kind::bigint AS kind, sender, ts, body FROM message \
     WHERE room_id = $1 AND kind = 1 AND seq >= $4 ORDER BY seq \
     LIMIT greatest($5 - (SELECT count(*) FROM older), 0)), \
     page AS MATERIALIZED (SELECT * FROM older UNION ALL SELECT * FROM newer)",
    " UNION ALL SELECT $1, CASE WHEN EXISTS (SELECT 1 FROM message WHERE room_id = $1 AND kind = 1 \
     AND seq < coalesce((SELECT min(seq) FROM page), $6)) THEN 1 ELSE 0 END, \
     CASE WHEN EXISTS (SELECT 1 FROM message WHERE room_id = $1 AND kind = 1 \
     AND seq > coalesce((SELECT max(seq) FROM page), $7)) THEN 1 ELSE 0 END, 0, 0, 0, ''::bytea, 2::bigint"
);

/// The parameters of `PAGE`: up to `[1]` messages before seq `[0]`, then messages from seq `[2]` up to a total of
/// `[3]`. The last two replace the first and last seq of an empty page.
fn bounds(window: Window, limit: i64) -> [i64; 6] {
    const END: i64 = i64::MAX;
    match window {
        Window::Newest => [END, limit, END, 0, END, END],
        Window::Before(seq) => {
            let seq = seq.to_sql();
            [seq, limit, END, 0, seq, seq.saturating_sub(1)]
        }
        Window::After(seq) => {
            let seq = seq.to_sql();
            [0, 0, seq.saturating_add(1), limit, seq.saturating_add(1), seq]
        }
        Window::Around(seq) => {
            let seq = seq.to_sql();
            [seq, limit / 2, seq, limit, seq, seq]
        }
    }
}

/// The rows of a message query, grouped by their last column.
#[derive(Default)]
struct Parts {
    created: Vec<StoredEvent>,
    later: Vec<StoredEvent>,
    more: (bool, bool),
}

impl Parts {
    fn of(rows: &[impl Columns]) -> Result<Self, StoreError> {
        let mut parts = Self::default();
        for row in rows {
            match row.number(7) {
                0 => parts.created.push(stored_event(row)?),
                1 => parts.later.push(stored_event(row)?),
                _ => parts.more = (row.number(1) != 0, row.number(2) != 0),
            }
        }
        parts.created.sort_unstable_by_key(|event| event.seq);
        Ok(parts)
    }

    fn messages(self) -> Result<Vec<MessageState>, StoreError> {
        events::apply_events(events::created_messages(&self.created)?, self.later)
    }
}

impl PostgresStore {
    pub(super) async fn events_by(
        &self,
        what: &'static str,
        statement: Statement,
    ) -> Result<Vec<StoredEvent>, StoreError> {
        self.read(what, statement).await?.iter().map(redacted_event).collect()
    }

    /// The messages that exist at `seqs`, in seq order.
    pub(super) async fn read_messages_at(
        &self,
        room: RoomId,
        seqs: &[Seq],
    ) -> Result<Vec<MessageState>, StoreError> {
        if seqs.is_empty() {
            return Ok(Vec::new());
        }
        let seqs = Value::Numbers(seqs.iter().map(|seq| seq.to_sql()).collect());
        let rows = self.read("messages", Statement::of(AT).uncached().bind(room.to_sql()).bind(seqs)).await?;
        Parts::of(&rows)?.messages()
    }

    pub(super) async fn read_heads(&self, rooms: &[RoomId]) -> Result<Vec<Seq>, StoreError> {
        let one = |room: &RoomId| Statement::of(HEAD).bind(room.to_sql());
        let many = || Statement::of(HEADS).bind(rooms.iter().map(|room| room.to_sql()).collect::<Vec<i64>>());
        let statement = match rooms {
            [] => return Ok(Vec::new()),
            // This statement opens one partition, while the batched one opens all.
            [room] => one(room),
            _ => many().planned_once(),
        };
        let rows = self.read("heads", statement).await?;
        Ok(rows.iter().map(|row| Seq::from_sql(row.number(0))).collect())
    }
}

/// The statement for a page of messages. It is not cached, or each connection would spend 100 ms on a generic plan for
/// all partitions, only to find it too costly to use.
pub(super) fn page(room: RoomId, window: Window, limit: usize) -> Statement {
    let page = Statement::of(PAGE).uncached().bind(room.to_sql());
    bounds(window, limit_of(limit)).into_iter().fold(page, Statement::bind)
}

/// The page in the rows of [`page`].
pub(super) fn page_of(rows: &[impl Columns]) -> Result<MessagePage, StoreError> {
    let parts = Parts::of(rows)?;
    let (more_before, more_after) = parts.more;
    Ok(MessagePage { messages: parts.messages()?, more_before, more_after })
}
