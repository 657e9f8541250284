//! [`JobStore`] for the SQL databases, and the lease that subjects with queues of their own share.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{EntryId, NodeId, UserId},
    time::Timestamp,
};

use super::{
    Database, ListOf,
    columns::Columns,
    job_effects::{COLUMNS, with_state},
    limit_of,
    select::{count, from, selecting},
    statement::Statement,
};
use crate::{
    error::StoreError,
    jobs::{self, Backlog, Job, JobStore, Lease},
};

/// A table whose rows are work that becomes due.
pub(super) struct Queue {
    kind: &'static str,
    table: &'static str,
    key: &'static str,
    due: &'static str,
}

const FILES: Queue = Queue { kind: jobs::PROCESS_FILE, table: "file", key: "id", due: "due_at" };
pub(super) const REMINDERS: Queue =
    Queue { kind: jobs::REMINDER, table: "saved_message", key: "user_id, room_id, seq", due: "due_at" };
pub(super) const SCHEDULED: Queue =
    Queue { kind: jobs::SCHEDULED_MESSAGE, table: "scheduled_message", key: "user_id, message_key", due: "due_at" };
pub(super) const PUSHES: Queue =
    Queue { kind: jobs::WEB_PUSH, table: "notification", key: "room_id, seq, recipient, cause", due: "push_at" };
pub(super) const DELIVERIES: Queue =
    Queue { kind: jobs::WEBHOOK_DELIVERY, table: "webhook_delivery", key: "id", due: "due_at" };

impl Queue {
    /// The `columns` of the rows that `lease` takes, in any order.
    pub(super) async fn lease<D: Database>(
        &self,
        database: &D,
        columns: &str,
        lease: Lease,
    ) -> Result<Vec<D::Row>, StoreError> {
        let Self { kind, table, key, due } = self;
        let is_due = format!("{due} > $1 AND {due} <= $2");
        let statement = |sql: String| Statement::of(sql).bind(lease.after.0).bind(lease.now.0);
        // Most calls find nothing, and then need no write.
        let any = statement(format!("SELECT {due} FROM {table} WHERE {is_due} ORDER BY {due} LIMIT 1"));
        if database.read(kind, any).await?.is_empty() {
            return Ok(Vec::new());
        }
        let take = statement(format!(
            "WITH wanted AS MATERIALIZED (SELECT {key} FROM {table} WHERE {is_due} ORDER BY {due} LIMIT $3{}) \
             UPDATE {table} SET {due} = $4 WHERE ({key}) IN (SELECT {key} FROM wanted) RETURNING {columns}",
            D::SKIP_LOCKED
        ));
        Ok(database.write(kind, vec![take.bind(limit_of(lease.limit)).bind(lease.until.0)]).await?.rows)
    }
}

async fn read<D: Database>(database: &D, from: Statement) -> Result<Vec<Job>, StoreError> {
    let job = |row: &D::Row| Job {
        id: EntryId::from_sql(row.number(0)),
        since: Timestamp(row.number(1)),
        due_at: row.maybe_number(2).map(Timestamp),
        node: row.maybe_number(3).map(|node| NodeId(node.cast_unsigned())),
        attempts: u32::try_from(row.number(4)).unwrap_or(u32::MAX),
        error: row.maybe_text(5),
        version: row.count(6),
        kind: row.text(7),
        key: row.text(8),
        payload: row.text(9),
        user: row.maybe_number(10).map(UserId::from_sql),
        is_periodic: row.flag(11),
    };
    Ok(database.read("jobs", selecting(COLUMNS, from)).await?.iter().map(job).collect())
}

#[async_trait]
impl<D: Database> JobStore for D {
    async fn job(&self, id: EntryId) -> Result<Option<Job>, StoreError> {
        Ok(read(self, from("job WHERE id = $1").bind(id.to_sql())).await?.pop())
    }

    async fn job_by_key(&self, kind: &str, key: &str) -> Result<Option<Job>, StoreError> {
        Ok(read(self, from("job WHERE kind = $1 AND job_key = $2").bind(kind).bind(key)).await?.pop())
    }

    async fn jobs(&self, kind: Option<&str>, after: Option<EntryId>, limit: usize) -> Result<Vec<Job>, StoreError> {
        let page = from("job WHERE id > $1 AND kind = coalesce($2, kind) ORDER BY id LIMIT $3");
        let page = page.bind(after.map_or(-1, EntryId::to_sql)).bind(&kind.map(str::to_owned));
        read(self, page.bind(limit_of(limit))).await
    }

    async fn job_count(&self, kind: &str) -> Result<u64, StoreError> {
        count(self, from("SELECT count(due_at) FROM job WHERE kind = $1").bind(kind)).await
    }

    async fn due_job_kinds(&self, kinds: &[String], now: Timestamp) -> Result<Vec<String>, StoreError> {
        let sql = format!(
            "SELECT wanted.value FROM {} WHERE EXISTS (SELECT 1 FROM job WHERE kind = wanted.value AND due_at <= $2)",
            D::list(1, ListOf::Texts)
        );
        let found = self.read("jobs", Statement::of(sql).bind(kinds).bind(now.0)).await?;
        Ok(found.iter().map(|row| row.text(0)).collect())
    }

    async fn due_jobs(&self, kind: &str, now: Timestamp, limit: usize) -> Result<Vec<Job>, StoreError> {
        let due = from("job WHERE kind = $1 AND due_at <= $2 ORDER BY due_at, id LIMIT $3");
        read(self, due.bind(kind).bind(now.0).bind(limit_of(limit))).await
    }

    async fn update_job(&self, job: &Job, version: u64) -> Result<bool, StoreError> {
        let sql = "UPDATE job SET since = $2, due_at = $3, node = $4, attempts = $5, error = $6, version = $7 \
                   WHERE id = $1 AND version = $8";
        Ok(self.write("a job", vec![with_state(sql, job).bind(version.cast_signed())]).await?.affected > 0)
    }

    async fn delete_job(&self, id: EntryId, version: u64) -> Result<bool, StoreError> {
        let delete = from("DELETE FROM job WHERE id = $1 AND version = $2").bind(id.to_sql());
        Ok(self.write("a job", vec![delete.bind(version.cast_signed())]).await?.affected > 0)
    }

    async fn backlogs(&self, now: Timestamp) -> Result<Vec<Backlog>, StoreError> {
        let waiting = "FILTER (WHERE due_at IS NOT NULL AND since <= $1)";
        let mut sql = format!(
            "SELECT kind, CASE WHEN is_periodic THEN job_key END, count(*) {waiting}, min(since) {waiting}, \
             count(*) - count(due_at), max(error) {waiting} FROM job GROUP BY 1, 2"
        );
        for Queue { kind, table, due, .. } in [FILES, REMINDERS, SCHEDULED, PUSHES, DELIVERIES] {
            sql += &format!(
                " UNION ALL SELECT '{kind}', NULL, count(*), min({due}), 0, NULL FROM {table} WHERE {due} <= $1"
            );
        }
        let backlog = |row: &D::Row| Backlog {
            kind: row.text(0),
            periodic_key: row.maybe_text(1),
            waiting: row.count(2),
            oldest: row.maybe_number(3).map(Timestamp),
            given_up: row.count(4),
            error: row.maybe_text(5),
        };
        Ok(self.read("jobs", Statement::of(sql).bind(now.0)).await?.iter().map(backlog).collect())
    }

    async fn prune_jobs(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let sql = "DELETE FROM job WHERE id IN \
                   (SELECT id FROM job WHERE since < $1 AND (due_at IS NULL OR is_periodic AND due_at < $1) LIMIT $2)";
        Ok(self.write("jobs", vec![from(sql).bind(before.0).bind(limit_of(limit))]).await?.affected)
    }
}
