//! [`LockStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::time::Timestamp;

use super::{Database, columns::Columns as _, limit_of, select::from, statement::Statement};
use crate::{error::StoreError, locks::LockStore};

async fn change<D: Database>(database: &D, statement: Statement) -> Result<u64, StoreError> {
    Ok(database.write("a lock", vec![statement]).await?.affected)
}

fn prune(table: &str, end: &str, now: Timestamp, limit: usize) -> Statement {
    // The outer condition spares a row that was renewed after the inner one had read it.
    let sql = format!(
        "DELETE FROM {table} WHERE {end} <= $1 AND name IN (SELECT name FROM {table} WHERE {end} <= $1 LIMIT $2)"
    );
    Statement::of(sql).bind(now.0).bind(limit_of(limit))
}

#[async_trait]
impl<D: Database> LockStore for D {
    async fn try_lock(&self, name: &str, now: Timestamp, until: Timestamp) -> Result<bool, StoreError> {
        let sql = "INSERT INTO named_lock (name, expires_at) VALUES ($1, $3) \
                   ON CONFLICT (name) DO UPDATE SET expires_at = $3 WHERE named_lock.expires_at <= $2";
        Ok(change(self, from(sql).bind(name).bind(now.0).bind(until.0)).await? > 0)
    }

    async fn unlock(&self, name: &str) -> Result<(), StoreError> {
        change(self, from("DELETE FROM named_lock WHERE name = $1").bind(name)).await.map(drop)
    }

    async fn prune_locks(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError> {
        change(self, prune("named_lock", "expires_at", now, limit)).await
    }

    async fn rate_limit(&self, name: &str) -> Result<Timestamp, StoreError> {
        let found = self.read("a rate limit", from("SELECT empty_at FROM rate_limit WHERE name = $1").bind(name));
        Ok(Timestamp(found.await?.first().map_or(0, |row| row.number(0))))
    }

    async fn set_rate_limit(&self, name: &str, before: Timestamp, after: Timestamp) -> Result<bool, StoreError> {
        let sql = "INSERT INTO rate_limit (name, empty_at) VALUES ($1, $3) \
                   ON CONFLICT (name) DO UPDATE SET empty_at = $3 WHERE rate_limit.empty_at = $2";
        Ok(change(self, from(sql).bind(name).bind(before.0).bind(after.0)).await? > 0)
    }

    async fn reset_rate_limit(&self, name: &str) -> Result<(), StoreError> {
        change(self, from("DELETE FROM rate_limit WHERE name = $1").bind(name)).await.map(drop)
    }

    async fn prune_rate_limits(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError> {
        change(self, prune("rate_limit", "empty_at", now, limit)).await
    }
}
