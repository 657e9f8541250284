//! [`LogStore`] for PostgreSQL, built from the statements of `activate`, `append` and `history`.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{Epoch, MessageKey, NodeId, RoomId, Seq, ShardSeq, UserId},
    message::MessageState,
    shard::ShardId,
    time::Timestamp,
};
use sqlx::PgConnection;

use super::{
    PostgresStore,
    activate::Activate,
    append::{Append, Fences, SETTLED_FENCES, shard_to_sql},
    database::{Transaction, read_with, read_with_permit},
    diagnosis::with_diagnosis,
    failure::WorkError,
    history::{self, CREATED, EDITS, EVENTS, FEED, FIND_KEY, LATEST_KEYS, MARKS, RECENT_KEYS},
    info::ReadInfo,
    pool::{Pool, Work},
    position, read_failed, write_failed,
};
use crate::{
    append::{AppendBatch, AppendOutcome},
    error::{Cause, StoreError},
    info::StoreInfo,
    log::{Activation, LogStore, MessagePage, NewestMessage, RecentKey, StoredEvent, Window},
    pool::PoolStatus,
    sql::{
        Database,
        columns::Columns,
        events::{self, resolved},
        limit_of, newest, span,
        statement::Statement,
        tally,
    },
    witness::{Position, Seen, Witness},
};

fn append_failed(failure: WorkError) -> StoreError {
    let cause: Cause = match failure {
        WorkError::Failed(cause) => with_diagnosis(cause),
        WorkError::Refused(error) => error.into(),
    };
    StoreError::Append(cause)
}

struct ReadPosition(Seen);

impl Work<Position> for ReadPosition {
    async fn run(self, connection: &mut PgConnection) -> Result<Position, WorkError> {
        let position = position::read(connection, &self.0).await?;
        // This discards the connection: the next one may reach the primary.
        position.ok_or_else(|| WorkError::Failed("the database is read-only, as a standby is".into()))
    }
}

#[async_trait]
impl LogStore for PostgresStore {
    async fn fences(&self, shards: &[ShardId]) -> Result<Vec<(Epoch, ShardSeq)>, StoreError> {
        read_with(&self.readers, || Fences::of(shards.to_vec())).await.map_err(read_failed("fences"))
    }

    async fn check_writes(&self) -> Result<(), StoreError> {
        let nothing = Statement::of("UPDATE shard_fence SET head = head WHERE shard_id = -1");
        self.write("anything", vec![nothing]).await?;
        self.check_space().await
    }

    async fn info(&self) -> Result<StoreInfo, StoreError> {
        read_with(&self.readers, || ReadInfo).await.map_err(read_failed("settings"))
    }

    async fn probe_write(&self) -> Result<(), StoreError> {
        // A commit waits for the disk only if it wrote to the journal; this statement writes to the journal and
        // nowhere else.
        let mark = Statement::of("SELECT pg_logical_emit_message(true, 'hubbub', 'probe'::text)");
        self.write("a probe", vec![mark]).await.map(drop)
    }

    fn pools(&self) -> Vec<PoolStatus> {
        let lanes = self.lanes.iter().map(Pool::status).reduce(PoolStatus::and);
        lanes.into_iter().chain([self.readers.status(), self.writers.status()]).collect()
    }

    fn witness(&self) -> Option<&Witness> {
        Some(&self.witness)
    }

    async fn position(&self, seen: &Seen) -> Result<Position, StoreError> {
        read_with(&self.readers, || ReadPosition(seen.clone())).await.map_err(read_failed("fences"))
    }

    async fn close(&self) {
        for pool in self.lanes.iter().chain([&self.readers, &self.writers]) {
            pool.close().await;
        }
    }

    async fn activate(&self, shards: &[(ShardId, Epoch)], owner: NodeId) -> Result<Vec<Activation>, StoreError> {
        self.writers.run(Activate(shards.to_vec(), owner)).await.map_err(write_failed("fences"))
    }

    async fn append(&self, batch: &AppendBatch) -> Result<Vec<AppendOutcome>, StoreError> {
        if batch.shards.is_empty() {
            return Ok(Vec::new());
        }
        let append = Append::of(batch);
        let lane = self.lane(batch);
        let appended = if append.is_plain() { lane.run(append).await } else { lane.run(Transaction(append)).await };
        self.record_outcome(appended).map_err(append_failed)
    }

    async fn resolve(&self, batch: &AppendBatch) -> Result<Vec<AppendOutcome>, StoreError> {
        // Use the batch's own lane: this queues behind the append, and any work left running by a failed connection
        // is terminated before a new one is used.
        let shards: Vec<ShardId> = batch.shards.iter().map(|part| part.shard).collect();
        let settled = Fences { sql: SETTLED_FENCES, shards };
        let fences = self.lane(batch).run(settled).await.map_err(read_failed("fences"))?;
        Ok(batch.shards.iter().zip(fences).map(|(part, fence)| resolved(part, fence)).collect())
    }

    async fn heads(&self, rooms: &[RoomId]) -> Result<Vec<Seq>, StoreError> {
        self.read_heads(rooms).await
    }

    async fn newest(&self, rooms: &[RoomId]) -> Result<Vec<NewestMessage>, StoreError> {
        newest::read(self, rooms).await
    }

    async fn events(&self, room: RoomId, after: Seq, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        let page = Statement::of(EVENTS).bind(room.to_sql()).bind(after.to_sql()).bind(limit_of(limit));
        self.events_by("events", page).await
    }

    async fn feed(&self, shard: ShardId, after: ShardSeq, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        let page = Statement::of(FEED).bind(i64::from(shard_to_sql(shard))).bind(after.to_sql());
        self.events_by("the feed of a shard", page.bind(limit_of(limit)).planned_once()).await
    }

    async fn messages(&self, room: RoomId, window: Window, limit: usize) -> Result<MessagePage, StoreError> {
        let _span = span("store.read", "messages");
        let read = |permit: Result<_, WorkError>| async move {
            let failed = read_failed("messages");
            let statement = history::page(room, window, limit);
            let rows = read_with_permit(&self.readers, permit.map_err(&failed)?, statement).await;
            history::page_of(&rows.map_err(&failed)?)
        };
        self.pages.page((room, window, limit), self.readers.acquire(), read).await
    }

    async fn message(&self, room: RoomId, seq: Seq) -> Result<Option<MessageState>, StoreError> {
        Ok(self.read_messages_at(room, &[seq]).await?.pop())
    }

    async fn edits(&self, room: RoomId, seq: Seq, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        let created = Statement::of(CREATED).bind(room.to_sql()).bind(seq.to_sql());
        let mut edits = self.events_by("edits", created).await?;
        if !edits.is_empty() {
            let later = Statement::of(EDITS).bind(room.to_sql()).bind(seq.to_sql()).bind(limit_of(limit));
            edits.extend(self.events_by("edits", later).await?);
        }
        edits.truncate(limit);
        Ok(edits)
    }

    async fn pins(&self, room: RoomId) -> Result<Vec<Seq>, StoreError> {
        let marks = self.events_by("pins", Statement::of(MARKS).bind(room.to_sql())).await?;
        let pins = events::pinned_messages(&marks)?;
        // A deleted message is no longer pinned.
        let still_pinned = self.read_messages_at(room, &pins).await?;
        let is_pinned = |pin: &Seq| still_pinned.iter().any(|message| message.seq == *pin && message.pinned);
        Ok(pins.into_iter().filter(is_pinned).collect())
    }

    async fn recent_keys(
        &self,
        room: RoomId,
        since: Timestamp,
        limit: usize,
    ) -> Result<Vec<RecentKey>, StoreError> {
        let keys = Statement::of(RECENT_KEYS).bind(room.to_sql()).bind(since.0).bind(limit_of(limit));
        Ok(self.read("keys", keys).await?.iter().filter_map(recent).collect())
    }

    async fn latest_keys(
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

    async fn find_key(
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

    async fn counts(&self, rooms: &[RoomId]) -> Result<Vec<(u64, Option<Timestamp>)>, StoreError> {
        tally::counts(self, rooms).await
    }
}

fn recent(row: &impl Columns) -> Option<RecentKey> {
    events::recent(row.number(0), row.bytes(1), row.number(2), row.number(3))
}
