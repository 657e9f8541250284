//! [`SecurityLogStore`] for the SQL databases.

use async_trait::async_trait;

use super::{
    Database,
    columns::Columns,
    limit_of,
    select::{from, selecting},
    statement::Statement,
};
use crate::{
    error::StoreError,
    security_log::{SecurityEntry, SecurityLogStore},
};

async fn read<D: Database>(database: &D, from: Statement) -> Result<Vec<SecurityEntry>, StoreError> {
    let entry = |row: &D::Row| SecurityEntry { seq: row.count(0), body: row.text(1), hash: row.text(2) };
    Ok(database.read("the security log", selecting("seq, body, hash", from)).await?.iter().map(entry).collect())
}

#[async_trait]
impl<D: Database> SecurityLogStore for D {
    async fn security_entries(&self, after: u64, limit: usize) -> Result<Vec<SecurityEntry>, StoreError> {
        let page = from("security_log WHERE seq > $1 ORDER BY seq LIMIT $2");
        read(self, page.bind(i64::try_from(after).unwrap_or(i64::MAX)).bind(limit_of(limit))).await
    }

    async fn last_security_entry(&self) -> Result<Option<SecurityEntry>, StoreError> {
        Ok(read(self, from("security_log WHERE seq = (SELECT max(seq) FROM security_log)")).await?.pop())
    }

    async fn add_security_entries(&self, entries: &[SecurityEntry], delete_through: u64) -> Result<(), StoreError> {
        let add = |entry: &SecurityEntry| {
            let add = from("INSERT INTO security_log (seq, body, hash) VALUES ($1, $2, $3)")
                .bind(entry.seq.cast_signed());
            add.bind(entry.body.as_str()).bind(entry.hash.as_str()).or_taken("the entry's number")
        };
        let delete = (delete_through > 0)
            .then(|| from("DELETE FROM security_log WHERE seq <= $1").bind(delete_through.cast_signed()));
        self.write("the security log", entries.iter().map(add).chain(delete).collect()).await.map(drop)
    }
}
