//! [`OpenCommunityStore`] for the SQL databases.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hubbub_protocol::ids::CommunityId;

use super::{Database, ListOf, columns::Columns as _, limit_of, people::numbers, rows, statement::Statement};
use crate::{error::StoreError, facts::Community, open_communities::OpenCommunityStore};

#[async_trait]
impl<D: Database> OpenCommunityStore for D {
    async fn open_communities(
        &self,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<Vec<Community>, StoreError> {
        let sql = format!(
            "SELECT {} FROM community c WHERE c.public AND c.id > $1 ORDER BY c.id LIMIT $2",
            rows::COMMUNITY
        );
        let page = Statement::of(sql).bind(after.map_or(-1, CommunityId::to_sql)).bind(limit_of(limit));
        Ok(self.read("communities", page).await?.iter().map(rows::community).collect())
    }

    async fn member_counts(&self, ids: &[CommunityId]) -> Result<BTreeMap<CommunityId, u64>, StoreError> {
        let sql = format!(
            "SELECT community_id, count(*) FROM member WHERE community_id IN (SELECT wanted.value FROM {}) \
             GROUP BY community_id",
            D::list(1, ListOf::Numbers)
        );
        let counts = Statement::of(sql).bind(numbers(ids.iter().map(|id| id.to_sql())));
        let counts = self.read("members", counts).await?;
        Ok(counts.iter().map(|row| (CommunityId::from_sql(row.number(0)), row.count(1))).collect())
    }
}
