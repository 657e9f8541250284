//! Inspects a snapshot without backing it up: all of it, or a sample that fits into a given time.

use std::{
    hash::{BuildHasher as _, RandomState},
    time::{Duration, Instant},
};

use futures_util::{TryStreamExt as _, future::BoxFuture};

use super::{
    damage::Damage,
    inspection::{Inspection, JSON_COLUMNS, number},
    write::Snapshot,
};
use crate::{
    error::StoreError,
    transfer::{connection::StoreConnection, shape::Shape, tables::Kind},
};

/// Random rooms that a sample begins with, so that many small threads do not crowd them out.
const ROOMS_FIRST: usize = 200;
/// The stretch of a log that one query counts: about 25 MB in the embedded store.
const STRETCH_MAX: i64 = 100_000;
/// The stretches of one log that a sample counts, so that time is left for other logs.
const STRETCHES_MAX: i64 = 10;
/// The newest events of each log, and the rows with each JSON column, that a sample decodes.
const DECODED_MAX: i64 = 200;

fn failed(error: sqlx::Error) -> StoreError {
    StoreError::Read { what: "the logs", source: error.into() }
}

impl Snapshot {
    /// Inspects the whole store, as a backup does.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    pub fn check(self) -> BoxFuture<'static, Result<Damage, StoreError>> {
        Box::pin(async move {
            let mut check = Check { snapshot: self, inspection: Inspection::default() };
            let tables: Vec<String> = check.snapshot.tables.iter().map(|shape| shape.name.clone()).collect();
            for table in &tables {
                check.read(table, "").await.map_err(failed)?;
            }
            Ok(check.finish().await)
        })
    }

    /// Inspects random logs of a store with this release's schema, until none is left or `time` has passed.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    pub fn sample(self, time: Duration) -> BoxFuture<'static, Result<Damage, StoreError>> {
        Box::pin(async move {
            let mut check = Check { snapshot: self, inspection: Inspection::default() };
            check.sample(time).await.map_err(failed)?;
            Ok(check.finish().await)
        })
    }
}

struct Check {
    snapshot: Snapshot,
    inspection: Inspection,
}

impl Check {
    /// Inspects the rows of `table` that `filter` selects.
    async fn read(&mut self, table: &str, filter: &str) -> Result<(), sqlx::Error> {
        let Some(shape) = self.snapshot.tables.iter().find(|shape| shape.name == table) else { return Ok(()) };
        let mut rows = self.snapshot.connection.query(shape, format!("{} {filter}", shape.select()));
        while let Some(row) = rows.try_next().await? {
            self.inspection.add(shape, &[row]);
        }
        Ok(())
    }

    /// The rows of a query for two `bigint` columns.
    async fn pairs(&mut self, sql: String) -> Result<Vec<(i64, i64)>, sqlx::Error> {
        let shape = Shape::of("pair", &[("one", Kind::Number), ("other", Kind::Number)]);
        let (mut rows, mut pairs) = (self.snapshot.connection.query(&shape, sql), Vec::new());
        while let Some(row) = rows.try_next().await? {
            pairs.push((number(&row, Some(0)), number(&row, Some(1))));
        }
        Ok(pairs)
    }

    async fn sample(&mut self, time: Duration) -> Result<(), sqlx::Error> {
        self.inspection.is_partial = true;
        self.read("secret", "").await?;
        self.read("shard_fence", "").await?;
        let columns = JSON_COLUMNS.map(|(table, _, column, _)| (table, column));
        for (table, column) in columns {
            self.read(table, &format!("WHERE {column} IS NOT NULL LIMIT {DECODED_MAX}")).await?;
        }
        let first = format!(
            "SELECT id, (SELECT max(seq) FROM message WHERE room_id = chosen.id) FROM (SELECT id FROM room \
             ORDER BY parent_room IS NOT NULL, community_id IS NULL, random() LIMIT {ROOMS_FIRST}) chosen"
        );
        let first = self.pairs(first).await?;
        let (deadline, start) = (Instant::now() + time, first.first().map_or(0, |(room, _)| *room));
        for (room, head) in first {
            self.sample_log(room, head, deadline).await?;
            if Instant::now() >= deadline {
                return Ok(());
            }
        }
        // All other logs: downwards from a random one, and then from the top.
        for (lowest, mut below) in [(-i64::MAX, start), (start, i64::MAX)] {
            while let Some((room, head)) = self.last_log(lowest, below).await? {
                if Instant::now() >= deadline {
                    return Ok(());
                }
                self.sample_log(room, head, deadline).await?;
                below = room;
            }
        }
        self.inspection.is_partial = false;
        Ok(())
    }

    /// The room and head of the last log in a range of ids.
    async fn last_log(&mut self, lowest: i64, below: i64) -> Result<Option<(i64, i64)>, sqlx::Error> {
        let sql = format!(
            "SELECT room_id, seq FROM message WHERE room_id >= {lowest} AND room_id < {below} \
             ORDER BY room_id DESC, seq DESC LIMIT 1"
        );
        Ok(self.pairs(sql).await?.pop())
    }

    async fn sample_log(&mut self, room: i64, head: i64, deadline: Instant) -> Result<(), sqlx::Error> {
        if head < 1 || self.inspection.has_log(room) {
            return Ok(());
        }
        self.read("message", &format!("WHERE room_id = {room} AND seq > {}", head - DECODED_MAX)).await?;
        // Each `RandomState` has new random keys.
        let random = RandomState::new().hash_one(room).cast_signed();
        let stretches = (head - 1) / STRETCH_MAX + 1;
        let start = if stretches > STRETCHES_MAX { random.rem_euclid(stretches) * STRETCH_MAX } else { 0 };
        let end = head.min(start.saturating_add(STRETCHES_MAX * STRETCH_MAX));
        let (mut counted_to, mut is_whole) = (start, true);
        while counted_to < end && (counted_to == start || Instant::now() < deadline) {
            let to = end.min(counted_to.saturating_add(STRETCH_MAX));
            is_whole &= self.count_stretch(room, counted_to + 1, to).await?;
            counted_to = to;
        }
        // The rest is outside the sample.
        self.inspection.add_run(room, 1, start);
        self.inspection.add_run(room, counted_to.saturating_add(1), head);
        if is_whole {
            return Ok(());
        }
        // A cut or the room's deletion may explain what is missing.
        let index = if matches!(self.snapshot.connection, StoreConnection::Sqlite(_)) {
            "INDEXED BY message_mark"
        } else {
            ""
        };
        self.read("message", &format!("{index} WHERE room_id = {room} AND kind IN (4, 7, 8) AND kind = 4")).await?;
        self.read("room", &format!("WHERE id = {room}")).await
    }

    /// Notes which of the events `from` to `to` exist. Returns whether all do.
    async fn count_stretch(&mut self, room: i64, from: i64, to: i64) -> Result<bool, sqlx::Error> {
        let stretch = format!("FROM message WHERE room_id = {room} AND seq BETWEEN {from} AND {to}");
        let counted = self.pairs(format!("SELECT count(*), max(seq) {stretch}")).await?;
        if counted == [(to - from + 1, to)] {
            self.inspection.add_run(room, from, to);
            return Ok(true);
        }
        let runs = format!(
            "SELECT min(seq), max(seq) FROM (SELECT seq, seq - row_number() OVER (ORDER BY seq) AS run {stretch}) \
             numbered GROUP BY run"
        );
        for (first, last) in self.pairs(runs).await? {
            self.inspection.add_run(room, first, last);
        }
        Ok(false)
    }

    async fn finish(self) -> Damage {
        // Nothing was written, so an error while closing is harmless.
        let _ = self.snapshot.connection.close().await;
        self.inspection.finish()
    }
}
