//! [`ClaimStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, EntryId, UserId},
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    limit_of, rows,
    select::{after_of, count, from, selecting},
    statement::Statement,
};
use crate::{
    ClaimStore,
    claims::{Claim, ClaimLink, ClaimRequest},
    error::StoreError,
    metadata::User,
};

async fn claims<D: Database>(database: &D, from: Statement) -> Result<Vec<Claim>, StoreError> {
    let found = database.read("claims", selecting("body", from)).await?;
    let claim = |row: &D::Row| serde_json::from_str(&row.text(0));
    found
        .iter()
        .map(claim)
        .collect::<Result<_, _>>()
        .map_err(|error| StoreError::Read { what: "claims", source: error.into() })
}

#[async_trait]
impl<D: Database> ClaimStore for D {
    async fn imported_people(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(String, User)>, StoreError> {
        let sql = format!(
            "SELECT i.ext, {} FROM imported i JOIN user_account u ON u.id = i.id \
             WHERE i.community_id = $1 AND i.kind = 2 AND i.kind <> 1 AND i.id > $2 AND u.imported \
             ORDER BY i.id LIMIT $3",
            rows::USER
        );
        let page = Statement::of(sql).bind(community.to_sql()).bind(after_of(after)).bind(limit_of(limit));
        let found = self.read("imported people", page).await?;
        Ok(found.iter().map(|row| (row.text(0), rows::user(row, 1))).collect())
    }

    async fn imported_member_count(&self, community: CommunityId) -> Result<u64, StoreError> {
        let sql = "SELECT count(DISTINCT i.id) FROM imported i CROSS JOIN member m \
                   WHERE i.community_id = $1 AND i.kind = 2 AND i.kind <> 1 \
                   AND m.community_id = $1 AND m.user_id = i.id";
        count(self, from(sql).bind(community.to_sql())).await
    }

    async fn claim(&self, person: UserId) -> Result<Option<Claim>, StoreError> {
        Ok(claims(self, from("claim WHERE person = $1").bind(person.to_sql())).await?.pop())
    }

    async fn claims(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<Claim>, StoreError> {
        let page = from("claim WHERE community_id = $1 AND person > $2 ORDER BY person LIMIT $3");
        claims(self, page.bind(community.to_sql()).bind(after_of(after)).bind(limit_of(limit))).await
    }

    async fn claims_of(&self, user: UserId) -> Result<Vec<Claim>, StoreError> {
        claims(self, from("claim WHERE user_id = $1 ORDER BY person").bind(user.to_sql())).await
    }

    async fn put_claim_links(&self, links: &[ClaimLink]) -> Result<(), StoreError> {
        let sql = "INSERT INTO claim_link (person, community_id, hash, expires_at) VALUES ($1, $2, $3, $4) \
                   ON CONFLICT (person) DO UPDATE SET hash = excluded.hash, expires_at = excluded.expires_at";
        let put = |link: &ClaimLink| {
            let put = Statement::of(sql).bind(link.person.to_sql()).bind(link.community.to_sql());
            put.bind(link.hash.as_str()).bind(link.expires_at.0)
        };
        self.write("claim links", links.iter().map(put).collect()).await.map(drop)
    }

    async fn claim_link(&self, hash: &str) -> Result<Option<ClaimLink>, StoreError> {
        let link = from("SELECT community_id, person, expires_at FROM claim_link WHERE hash = $1").bind(hash);
        Ok(self.read("a claim link", link).await?.first().map(|row| ClaimLink {
            community: CommunityId::from_sql(row.number(0)),
            person: UserId::from_sql(row.number(1)),
            hash: hash.to_owned(),
            expires_at: Timestamp(row.number(2)),
        }))
    }

    async fn put_claim_request(&self, request: &ClaimRequest) -> Result<(), StoreError> {
        let sql = "INSERT INTO claim_request (id, community_id, person, user_id, note, created_at) \
                   VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (person, user_id) DO UPDATE SET id = excluded.id, \
                   note = excluded.note, created_at = excluded.created_at";
        let put = Statement::of(sql).bind(request.id.to_sql()).bind(request.community.to_sql());
        let put = put.bind(request.person.to_sql()).bind(request.user.to_sql()).bind(request.note.as_str());
        self.write("a claim request", vec![put.bind(request.created_at.0)]).await.map(drop)
    }

    async fn claim_requests(
        &self,
        community: CommunityId,
        user: Option<UserId>,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<ClaimRequest>, StoreError> {
        let sql = "SELECT id, person, user_id, note, created_at FROM claim_request \
                   WHERE community_id = $1 AND (user_id = $2 OR $2 = -1) AND id > $3 ORDER BY id LIMIT $4";
        let page = from(sql).bind(community.to_sql()).bind(user.map_or(-1, UserId::to_sql));
        let page = page.bind(after.map_or(-1, EntryId::to_sql)).bind(limit_of(limit));
        let request = |row: &D::Row| ClaimRequest {
            id: EntryId::from_sql(row.number(0)),
            community,
            person: UserId::from_sql(row.number(1)),
            user: UserId::from_sql(row.number(2)),
            note: row.text(3),
            created_at: Timestamp(row.number(4)),
        };
        Ok(self.read("claim requests", page).await?.iter().map(request).collect())
    }

    async fn delete_claim_request(
        &self,
        community: CommunityId,
        user: Option<UserId>,
        id: EntryId,
    ) -> Result<bool, StoreError> {
        let sql = "DELETE FROM claim_request WHERE community_id = $1 AND (user_id = $2 OR $2 = -1) AND id = $3";
        let delete = from(sql).bind(community.to_sql()).bind(user.map_or(-1, UserId::to_sql)).bind(id.to_sql());
        Ok(self.write("a claim request", vec![delete]).await?.affected > 0)
    }
}
