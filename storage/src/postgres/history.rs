//! Reads of the log. A page, with every later event about its messages, is one statement.
//!
//! Each statement names the room, so that one partition of the table is looked at; the feed of a shard
//! alone looks at all, by an index each.

use hubbub_protocol::{
    ids::{MessageKey, RoomId, Seq, ShardSeq, UserId},
    message::MessageState,
    shard::ShardId,
    time::Timestamp,
};

use super::{PostgresStore, append::shard_to_sql, position::HEADS};
use crate::{
    error::StoreError,
    log::{MessagePage, RecentKey, StoredEvent, Window},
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
            "SELECT room_id, seq, shard_seq, kind::bigint, sender, ts, body, CASE WHEN kind IN (1, 2, 9) AND \
             (SELECT true FROM message d WHERE d.room_id = ",
            $room,
            " AND d.kind = 3 AND d.target = coalesce(message.target, message.seq) AND d.seq > d.target LIMIT 1) \
             THEN 1::bigint ELSE 0 END FROM message ",
            $rest
        )
    };
}

/// The seq of the room's first event at `$2` or later, as `start`, by bisection: seqs are dense. Where times go
/// back after one that was too late, it may be one before it.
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

const EVENTS: &str = select_redacted!("$1", "WHERE room_id = $1 AND seq > $2 ORDER BY seq LIMIT $3");
const FEED: &str =
    select_redacted!("message.room_id", "WHERE shard_id = $1 AND shard_seq > $2 ORDER BY shard_seq LIMIT $3");
const CREATED: &str = select_redacted!("$1", "WHERE room_id = $1 AND seq = $2 AND kind = 1");
const EDITS: &str = select_redacted!(
    "$1",
    "WHERE room_id = $1 AND target = $2 AND seq > target AND kind = 2 ORDER BY seq LIMIT $3"
);
/// Pins and unpins. Purges are left in, so that the partial index says the same.
const MARKS: &str = select_redacted!("$1", "WHERE room_id = $1 AND kind IN (4, 7, 8) ORDER BY seq");
const HEAD: &str = "SELECT coalesce((SELECT seq FROM message WHERE room_id = $1 ORDER BY seq DESC LIMIT 1), 0)";
const RECENT_KEYS: &str = from_first_at!("client_msg_id IS NOT NULL ORDER BY seq DESC LIMIT $3");
/// `max` takes no UUID, so it compares their text. The upper half of a UUID's seventh byte is its version.
const LATEST_KEYS: &str = from_first_at!(
    "sender, uuid_send(max(client_msg_id::text COLLATE \"C\")::uuid)",
    "seq < $3 AND get_byte(uuid_send(client_msg_id), 6) >> 4 = 7 GROUP BY sender LIMIT $4"
);
const FIND_KEY: &str = from_first_at!("sender = $3 AND client_msg_id = $4::uuid LIMIT 1");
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

/// Where a page is looked for: at most `.1` before `.0`, and from `.2` on as many as make up `.3`; and
/// what stands for its first and last seq when it is empty.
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

/// What a read of messages gave, by what its last column says.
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
    async fn events_by(&self, what: &'static str, statement: Statement) -> Result<Vec<StoredEvent>, StoreError> {
        self.read(what, statement).await?.iter().map(redacted_event).collect()
    }

    pub(super) async fn read_events(
        &self,
        room: RoomId,
        after: Seq,
        limit: usize,
    ) -> Result<Vec<StoredEvent>, StoreError> {
        let page = Statement::of(EVENTS).bind(room.to_sql()).bind(after.to_sql()).bind(limit_of(limit));
        self.events_by("events", page).await
    }

    pub(super) async fn read_feed(
        &self,
        shard: ShardId,
        after: ShardSeq,
        limit: usize,
    ) -> Result<Vec<StoredEvent>, StoreError> {
        let page = Statement::of(FEED).bind(i64::from(shard_to_sql(shard))).bind(after.to_sql());
        self.events_by("the feed of a shard", page.bind(limit_of(limit)).planned_once()).await
    }

    pub(super) async fn read_edits(
        &self,
        room: RoomId,
        seq: Seq,
        limit: usize,
    ) -> Result<Vec<StoredEvent>, StoreError> {
        let created = Statement::of(CREATED).bind(room.to_sql()).bind(seq.to_sql());
        let mut edits = self.events_by("edits", created).await?;
        if !edits.is_empty() {
            let later = Statement::of(EDITS).bind(room.to_sql()).bind(seq.to_sql()).bind(limit_of(limit));
            edits.extend(self.events_by("edits", later).await?);
        }
        edits.truncate(limit);
        Ok(edits)
    }

    pub(super) async fn read_pins(&self, room: RoomId) -> Result<Vec<Seq>, StoreError> {
        let marks = self.events_by("pins", Statement::of(MARKS).bind(room.to_sql())).await?;
        let pins = events::pinned_messages(&marks)?;
        // A deleted message is no longer pinned.
        let still_pinned = self.read_messages_at(room, &pins).await?;
        let is_pinned = |pin: &Seq| still_pinned.iter().any(|message| message.seq == *pin && message.pinned);
        Ok(pins.into_iter().filter(is_pinned).collect())
    }

    /// The messages at `seqs`, in seq order; where there is none, none.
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

    pub(super) async fn read_recent_keys(
        &self,
        room: RoomId,
        since: Timestamp,
        limit: usize,
    ) -> Result<Vec<RecentKey>, StoreError> {
        let keys = Statement::of(RECENT_KEYS).bind(room.to_sql()).bind(since.0).bind(limit_of(limit));
        Ok(self.read("keys", keys).await?.iter().filter_map(recent).collect())
    }

    pub(super) async fn read_latest_keys(
        &self,
        room: RoomId,
        since: Timestamp,
        before: Seq,
        limit: usize,
    ) -> Result<Vec<(UserId, MessageKey)>, StoreError> {
        let keys = Statement::of(LATEST_KEYS).bind(room.to_sql()).bind(since.0).bind(before.to_sql());
        let rows = self.read("keys", keys.bind(limit_of(limit))).await?;
        Ok(rows.iter().filter_map(|row| events::key_of(row.number(0), row.bytes(1))).collect())
    }

    pub(super) async fn search_key(
        &self,
        room: RoomId,
        by: UserId,
        key: MessageKey,
        since: Timestamp,
    ) -> Result<Option<RecentKey>, StoreError> {
        let search = Statement::of(FIND_KEY).bind(room.to_sql()).bind(since.0).bind(by.to_sql());
        let found = self.read("a key", search.bind(key.0.to_string().as_str())).await?;
        Ok(found.first().and_then(recent))
    }

    pub(super) async fn read_heads(&self, rooms: &[RoomId]) -> Result<Vec<Seq>, StoreError> {
        let one = |room: &RoomId| Statement::of(HEAD).bind(room.to_sql());
        let many = || Statement::of(HEADS).bind(rooms.iter().map(|room| room.to_sql()).collect::<Vec<i64>>());
        let statement = match rooms {
            [] => return Ok(Vec::new()),
            // It opens one partition; the other, all of them.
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

fn recent(row: &impl Columns) -> Option<RecentKey> {
    events::recent(row.number(0), row.bytes(1), row.number(2), row.number(3))
}
