//! [`BlockStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, UserId};

use super::{
    Database,
    columns::Columns as _,
    limit_of,
    select::{after_of, among, count, from},
    statement::Statement,
};
use crate::{blocks::BlockStore, error::StoreError};

/// The condition that `banned` is banned for good from a community of `member`, and shares none with them.
fn is_banned_near(banned: &str, member: &str) -> String {
    format!(
        "(SELECT 1 FROM member m JOIN sanction s ON s.community_id = m.community_id AND s.kind = 1 \
         AND s.user_id = {banned} AND s.ends_at IS NULL WHERE m.user_id = {member} LIMIT 1) IS NOT NULL \
         AND (SELECT 1 FROM member m JOIN member n ON n.community_id = m.community_id \
         AND n.user_id = {banned} WHERE m.user_id = {member} LIMIT 1) IS NULL"
    )
}

#[async_trait]
impl<D: Database> BlockStore for D {
    async fn set_block(&self, user: UserId, other: UserId, is_blocked: bool) -> Result<(), StoreError> {
        let sql = if is_blocked {
            "INSERT INTO user_block (user_id, blocked_id) VALUES ($1, $2) ON CONFLICT DO NOTHING"
        } else {
            "DELETE FROM user_block WHERE user_id = $1 AND blocked_id = $2"
        };
        self.write("a block", vec![from(sql).bind(user.to_sql()).bind(other.to_sql())]).await.map(drop)
    }

    async fn blocked_by(
        &self,
        user: UserId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<UserId>, StoreError> {
        let sql =
            "SELECT blocked_id FROM user_block WHERE user_id = $1 AND blocked_id > $2 ORDER BY blocked_id LIMIT $3";
        let page = from(sql).bind(user.to_sql()).bind(after_of(after)).bind(limit_of(limit));
        Ok(self.read("blocks", page).await?.iter().map(|row| UserId::from_sql(row.number(0))).collect())
    }

    async fn blockers(&self, users: &[UserId], blocked: UserId) -> Result<Vec<UserId>, StoreError> {
        let theirs = among::<D>("SELECT user_id FROM user_block WHERE user_id", users.iter().map(|id| id.to_sql()));
        let theirs = theirs.then(" AND blocked_id = $2 ORDER BY user_id").bind(blocked.to_sql());
        Ok(self.read("blocks", theirs).await?.iter().map(|row| UserId::from_sql(row.number(0))).collect())
    }

    async fn all_blockers(&self, blocked: UserId, limit: usize) -> Result<Vec<UserId>, StoreError> {
        let sql = "SELECT user_id FROM user_block WHERE blocked_id = $1 ORDER BY user_id LIMIT $2";
        let all = from(sql).bind(blocked.to_sql()).bind(limit_of(limit));
        Ok(self.read("blocks", all).await?.iter().map(|row| UserId::from_sql(row.number(0))).collect())
    }

    async fn are_parted_by_ban(&self, one: UserId, other: UserId) -> Result<bool, StoreError> {
        let (there, back) = (is_banned_near("$1", "$2"), is_banned_near("$2", "$1"));
        let sql = format!("SELECT CAST(CASE WHEN {there} OR {back} THEN 1 ELSE 0 END AS bigint)");
        Ok(count(self, Statement::of(sql).bind(one.to_sql()).bind(other.to_sql())).await? > 0)
    }

    async fn has_block(&self, room: RoomId) -> Result<bool, StoreError> {
        let sql = format!(
            "SELECT count(*) FROM room_member a JOIN room_member b ON b.room_id = a.room_id \
             WHERE a.room_id = $1 AND a.user_id <> b.user_id AND ((SELECT 1 FROM user_block k \
             WHERE k.user_id = a.user_id AND k.blocked_id = b.user_id) IS NOT NULL OR {})",
            is_banned_near("b.user_id", "a.user_id")
        );
        Ok(count(self, Statement::of(sql).bind(room.to_sql())).await? > 0)
    }
}
