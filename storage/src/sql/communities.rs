//! [`CommunityStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, UserId};

use super::{
    Database, limit_of, rows,
    select::{among, communities, from},
    statement::Statement,
};
use crate::{communities::CommunityStore, error::StoreError, metadata::Community};

#[async_trait]
impl<D: Database> CommunityStore for D {
    async fn communities(&self, ids: &[CommunityId]) -> Result<Vec<Community>, StoreError> {
        communities(self, among::<D>("community c WHERE c.id", ids.iter().map(|id| id.to_sql()))).await
    }

    async fn community_by_name(&self, name: &str) -> Result<Option<Community>, StoreError> {
        let oldest = from("community c WHERE c.name = $1 ORDER BY c.id LIMIT 1").bind(name);
        Ok(communities(self, oldest).await?.pop())
    }

    async fn communities_of(&self, user: UserId) -> Result<Vec<Community>, StoreError> {
        let of = "member m JOIN community c ON c.id = m.community_id WHERE m.user_id = $1 ORDER BY c.id";
        communities(self, from(of).bind(user.to_sql())).await
    }

    async fn owned_by(&self, user: UserId, limit: usize) -> Result<Vec<Community>, StoreError> {
        let sql = format!("SELECT {} FROM community c WHERE c.owner = $1 ORDER BY c.id LIMIT $2", rows::COMMUNITY);
        let page = Statement::of(sql).bind(user.to_sql()).bind(limit_of(limit));
        Ok(self.read("communities", page).await?.iter().map(rows::community).collect())
    }

    async fn list_communities(
        &self,
        name: Option<&str>,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<Vec<Community>, StoreError> {
        let named = if name.is_some() { "AND c.name = $3 " } else { "" };
        let sql =
            format!("SELECT {} FROM community c WHERE c.id > $1 {named}ORDER BY c.id LIMIT $2", rows::COMMUNITY);
        let page = Statement::of(sql).bind(after.map_or(-1, CommunityId::to_sql)).bind(limit_of(limit));
        let page = name.into_iter().fold(page, Statement::bind);
        Ok(self.read("communities", page).await?.iter().map(rows::community).collect())
    }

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
}
