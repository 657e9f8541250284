//! [`MemberStore`] for the SQL databases.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, RoomId, UserId};

use super::{
    Database, ListOf,
    columns::Columns as _,
    limit_of, rows,
    select::{after_of, among, count, from, numbers, rooms, selecting, users},
    statement::Statement,
};
use crate::{
    error::StoreError,
    facts::{Member, Room, User},
    members::MemberStore,
};

/// Whether an account matches the pattern `$4`. Both databases fold only ASCII letters here.
const BEGINS: &str = "($4 = '%' OR lower(u.name) LIKE $4 ESCAPE '\\' OR lower(u.display) LIKE $4 ESCAPE '\\')";

/// A pattern for `LIKE … ESCAPE '\'` that matches `prefix` literally, in ASCII lower case.
fn beginning(prefix: Option<&str>) -> String {
    let prefix = prefix.unwrap_or_default().to_ascii_lowercase();
    let escaped = prefix.replace('\\', "\\\\").replace('%', "\\%").replace('_', "\\_");
    format!("{escaped}%")
}

#[async_trait]
impl<D: Database> MemberStore for D {
    async fn memberships(&self, users: &[UserId]) -> Result<Vec<Member>, StoreError> {
        let theirs = among::<D>("member m WHERE m.user_id", users.iter().map(|user| user.to_sql()));
        let found =
            self.read("memberships", selecting(rows::MEMBER, theirs.then(" ORDER BY m.community_id"))).await?;
        Ok(found.iter().map(rows::member).collect())
    }

    async fn member(&self, community: CommunityId, user: UserId) -> Result<Option<Member>, StoreError> {
        let one = from("member m WHERE m.community_id = $1 AND m.user_id = $2");
        let one = selecting(rows::MEMBER, one.bind(community.to_sql()).bind(user.to_sql()));
        let found = self.read("a member", one).await?;
        Ok(found.first().map(rows::member))
    }

    async fn members(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
        prefix: Option<&str>,
    ) -> Result<Vec<(Member, User)>, StoreError> {
        let sql = format!(
            "SELECT {}, {} FROM member m \
             JOIN user_account u ON u.id = m.user_id WHERE m.community_id = $1 AND m.user_id > $2 AND {BEGINS} \
             ORDER BY m.user_id LIMIT $3",
            rows::MEMBER,
            rows::USER
        );
        let page = Statement::of(sql).bind(community.to_sql()).bind(after_of(after)).bind(limit_of(limit));
        let found = self.read("members", page.bind(beginning(prefix).as_str())).await?;
        Ok(found.iter().map(|row| (rows::member(row), rows::user(row, rows::MEMBER_COLUMNS))).collect())
    }

    async fn member_count(&self, community: CommunityId) -> Result<u64, StoreError> {
        count(self, from("SELECT count(*) FROM member WHERE community_id = $1").bind(community.to_sql())).await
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

    async fn acquainted(&self, one: UserId, other: UserId) -> Result<bool, StoreError> {
        let sql = "SELECT CAST(CASE WHEN EXISTS (SELECT 1 FROM member a JOIN member b \
                   ON b.community_id = a.community_id AND b.user_id = $2 WHERE a.user_id = $1) \
                   OR EXISTS (SELECT 1 FROM room_member a JOIN room_member b ON b.room_id = a.room_id \
                   AND b.user_id = $2 JOIN room r ON r.id = a.room_id AND r.kind IN ('dm', 'group') \
                   WHERE a.user_id = $1) THEN 1 ELSE 0 END AS bigint)";
        Ok(count(self, from(sql).bind(one.to_sql()).bind(other.to_sql())).await? > 0)
    }

    async fn own_rooms(&self, user: UserId) -> Result<Vec<Room>, StoreError> {
        let of = "room_member m JOIN room r ON r.id = m.room_id WHERE m.user_id = $1 ORDER BY r.id";
        rooms(self, from(of).bind(user.to_sql())).await
    }

    async fn own_rooms_of(&self, users: &[UserId]) -> Result<Vec<(UserId, RoomId)>, StoreError> {
        let theirs = among::<D>("room_member WHERE user_id", users.iter().map(|user| user.to_sql()));
        let found = self.read("rooms", selecting("user_id, room_id", theirs.then(" ORDER BY room_id"))).await?;
        Ok(found.iter().map(|row| (UserId::from_sql(row.number(0)), RoomId::from_sql(row.number(1)))).collect())
    }

    async fn is_room_member(&self, room: RoomId, user: UserId) -> Result<bool, StoreError> {
        let sql = "SELECT count(*) FROM room_member WHERE room_id = $1 AND user_id = $2";
        Ok(count(self, from(sql).bind(room.to_sql()).bind(user.to_sql())).await? > 0)
    }

    async fn room_members(
        &self,
        room: RoomId,
        after: Option<UserId>,
        limit: usize,
        prefix: Option<&str>,
    ) -> Result<Vec<User>, StoreError> {
        let page = Statement::of(format!(
            "room_member m JOIN user_account u ON u.id = m.user_id WHERE m.room_id = $1 AND m.user_id > $2 \
             AND {BEGINS} ORDER BY m.user_id LIMIT $3"
        ));
        let page = page.bind(room.to_sql()).bind(after_of(after)).bind(limit_of(limit));
        users(self, page.bind(beginning(prefix).as_str())).await
    }

    async fn room_member_count(&self, room: RoomId) -> Result<u64, StoreError> {
        count(self, from("SELECT count(*) FROM room_member WHERE room_id = $1").bind(room.to_sql())).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_is_matched_literally() {
        assert_eq!(beginning(None), "%");
        assert_eq!(beginning(Some("Ada_%\\Ö")), "ada\\_\\%\\\\Ö%");
    }
}
