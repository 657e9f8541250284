//! [`InviteStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, UserId},
    time::Timestamp,
};

use super::{
    Database, ListOf, limit_of, rows,
    select::{from, selecting},
    statement::Statement,
};
use crate::{error::StoreError, invites::InviteStore, metadata::Invite};

fn add_uses(code: &str, uses: u32, now: Timestamp) -> Statement {
    let sql = format!(
        "UPDATE invite SET uses = uses + $3 WHERE code = $1 AND (max_uses IS NULL OR uses + $3 <= max_uses) \
         AND (expires_at IS NULL OR expires_at > $2) RETURNING {}",
        rows::INVITE
    );
    Statement::of(sql).bind(code).bind(now.0).bind(i64::from(uses))
}

#[async_trait]
impl<D: Database> InviteStore for D {
    async fn invites_by_code(&self, codes: &[String]) -> Result<Vec<Invite>, StoreError> {
        let sql = format!("invite WHERE code {}", D::in_list(1, ListOf::Texts));
        let found = self.read("an invite", selecting(rows::INVITE, Statement::of(sql).bind(codes))).await?;
        Ok(found.iter().map(rows::invite).collect())
    }

    async fn invites(
        &self,
        community: CommunityId,
        by: Option<UserId>,
        after: Option<(Timestamp, &str)>,
        limit: usize,
    ) -> Result<Vec<Invite>, StoreError> {
        let newest = "invite WHERE community_id = $1 AND ($2 = -1 OR made_by = $2) \
                      AND (created_at < $3 OR created_at = $3 AND code > $4) ORDER BY created_at DESC, code LIMIT $5";
        let (made_at, code) = after.unwrap_or((Timestamp(i64::MAX), ""));
        let newest = from(newest).bind(community.to_sql()).bind(by.map_or(-1, UserId::to_sql)).bind(made_at.0);
        let newest = newest.bind(code).bind(limit_of(limit));
        Ok(self.read("invites", selecting(rows::INVITE, newest)).await?.iter().map(rows::invite).collect())
    }

    async fn add_invite_uses(&self, code: &str, uses: u32, now: Timestamp) -> Result<Option<Invite>, StoreError> {
        let written = self.write("an invite", vec![add_uses(code, uses, now)]).await?;
        Ok(written.rows.first().map(rows::invite))
    }

    async fn give_back_invite(&self, code: &str) -> Result<(), StoreError> {
        let give_back = from("UPDATE invite SET uses = uses - 1 WHERE code = $1 AND uses > 0").bind(code);
        self.write("an invite", vec![give_back]).await.map(drop)
    }
}
