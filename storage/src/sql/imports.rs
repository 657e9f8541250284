//! [`ImportStore`] for the SQL databases.
//!
//! An import fills the table faster than PostgreSQL gathers statistics, and without them a join or a list reads every row
//! of the community. Each key is therefore looked up by a scalar subquery.

use std::collections::HashMap;

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, RoomId, Seq};

use super::{Database, ListOf, columns::Columns as _, select::numbers, statement::Statement};
use crate::{effect::ImportKind, error::StoreError, imports::ImportStore};

#[async_trait]
impl<D: Database> ImportStore for D {
    async fn imported(
        &self,
        community: CommunityId,
        kind: ImportKind,
        exts: &[String],
    ) -> Result<HashMap<String, (u64, Seq)>, StoreError> {
        // `$2` is a subquery so that the planner cannot choose the partial index, which lacks `ext`.
        let of_name =
            "FROM imported WHERE community_id = $1 AND kind = (SELECT CAST($2 AS bigint)) AND ext = wanted.value";
        let sql = format!(
            "SELECT wanted.value, (SELECT id {of_name}), (SELECT seq {of_name}) FROM {}",
            D::list(3, ListOf::Texts)
        );
        let names = Statement::of(sql).bind(community.to_sql()).bind(i64::from(kind as u8)).bind(exts);
        let found = self.read("names of an archive", names).await?;
        let name = |row: &D::Row| {
            Some((row.text(0), (row.maybe_number(1)?.cast_unsigned(), Seq::from_sql(row.number(2)))))
        };
        Ok(found.iter().filter_map(name).collect())
    }

    async fn imported_names(
        &self,
        community: CommunityId,
        kind: ImportKind,
        ids: &[u64],
    ) -> Result<HashMap<u64, String>, StoreError> {
        // `max` of a plain column could be planned as a walk along the primary key.
        let sql = format!(
            "SELECT wanted.value, (SELECT max(ext || '') FROM imported WHERE community_id = $1 AND kind = $2 AND kind <> 1 \
             AND id = wanted.value) FROM {}",
            D::list(3, ListOf::Numbers)
        );
        let names = Statement::of(sql).bind(community.to_sql()).bind(i64::from(kind as u8));
        let ids = numbers(ids.iter().map(|id| id.cast_signed()));
        let found = self.read("names of an archive", names.bind(ids)).await?;
        Ok(found.iter().filter_map(|row| Some((row.number(0).cast_unsigned(), row.maybe_text(1)?))).collect())
    }

    async fn all_imported(
        &self,
        community: CommunityId,
        kind: ImportKind,
    ) -> Result<Vec<(String, u64)>, StoreError> {
        let sql = "SELECT ext, id FROM imported WHERE community_id = $1 AND kind = $2 ORDER BY ext";
        let all = Statement::of(sql).bind(community.to_sql()).bind(i64::from(kind as u8));
        let found = self.read("names of an archive", all).await?;
        Ok(found.iter().map(|row| (row.text(0), row.number(1).cast_unsigned())).collect())
    }

    async fn find_imported(&self, ext: &str) -> Result<Vec<(RoomId, Seq)>, StoreError> {
        let sql = "SELECT i.id, i.seq FROM community c CROSS JOIN imported i \
                   WHERE i.community_id = c.id AND i.kind = 1 AND i.ext = $1 ORDER BY c.id DESC";
        let found = self.read("names of an archive", Statement::of(sql).bind(ext)).await?;
        Ok(found.iter().map(|row| (RoomId::from_sql(row.number(0)), Seq::from_sql(row.number(1)))).collect())
    }
}
