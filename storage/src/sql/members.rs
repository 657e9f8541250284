//! [`MemberStore`] for the SQL databases.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
};

use super::{
    Database, ListOf,
    columns::Columns as _,
    limit_of, member_list, rows,
    select::{after_of, among, count, from, numbers, rooms, selecting, users},
    statement::Statement,
};
use crate::{
    error::StoreError,
    members::{Grants, MemberCursor, MemberFilter, MemberStore, Person},
    metadata::{Member, Room, User},
};

/// Members that can be looked at one by one, in about 2 ms.
const SCAN_MAX: i64 = 2_000;

/// Whether a community has too many members to look at each of them.
pub(super) async fn is_large<D: Database>(database: &D, community: CommunityId) -> Result<bool, StoreError> {
    let sql = "SELECT user_id FROM member WHERE community_id = $1 ORDER BY user_id LIMIT 1 OFFSET $2";
    Ok(!database.read("members", Statement::of(sql).bind(community.to_sql()).bind(SCAN_MAX)).await?.is_empty())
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
    ) -> Result<Vec<(Member, User)>, StoreError> {
        let sql = format!(
            "SELECT {}, {} FROM member m JOIN user_account u ON u.id = m.user_id \
             WHERE m.community_id = $1 AND m.user_id > $2 AND u.id > $2 ORDER BY m.user_id LIMIT $3",
            rows::MEMBER,
            rows::USER
        );
        let page = Statement::of(sql).bind(community.to_sql()).bind(after_of(after)).bind(limit_of(limit));
        let found = self.read("members", page).await?;
        Ok(found.iter().map(|row| (rows::member(row), rows::user(row, rows::MEMBER_COLUMNS))).collect())
    }

    async fn find_members(
        &self,
        community: CommunityId,
        filter: &MemberFilter,
        after: Option<&MemberCursor>,
        limit: usize,
    ) -> Result<Vec<(Member, User)>, StoreError> {
        member_list::page(self, community, filter, after, limit).await
    }

    async fn member_counts(&self, ids: &[CommunityId]) -> Result<BTreeMap<CommunityId, u64>, StoreError> {
        let totals =
            among::<D>("member_total WHERE members > 0 AND community_id", ids.iter().map(|id| id.to_sql()));
        let counts = selecting("community_id, members", totals);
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

    async fn persons(&self, users: &[UserId]) -> Result<BTreeMap<UserId, Person>, StoreError> {
        // One row for each membership; only a user's first has the rooms.
        let sql = format!(
            "SELECT {}, wanted.value, CASE WHEN NOT EXISTS (SELECT 1 FROM member earlier \
             WHERE earlier.user_id = wanted.value AND earlier.community_id < m.community_id) \
             THEN (SELECT string_agg(CAST(own.room_id AS text), ',') FROM room_member own \
             WHERE own.user_id = wanted.value) END, {} FROM {} \
             LEFT JOIN user_account u ON u.id = wanted.value LEFT JOIN member m ON m.user_id = wanted.value",
            rows::MEMBER,
            rows::USER,
            D::list(1, ListOf::Numbers)
        );
        let mut persons: BTreeMap<UserId, Person> = users.iter().map(|user| (*user, Person::default())).collect();
        let statement = Statement::of(sql).bind(numbers(persons.keys().map(|user| user.to_sql())));
        let [user, rooms, account] = [0, 1, 2].map(|at| rows::MEMBER_COLUMNS + at);
        for row in self.read("memberships", statement).await? {
            let person = persons.entry(UserId::from_sql(row.number(user))).or_default();
            person.account = row.maybe_number(account).map(|_| rows::user(&row, account));
            person.communities.extend(row.maybe_number(0).map(|_| rows::member(&row)));
            person.rooms.extend(rows::listed(&row.text(rooms)).map(RoomId::from_sql));
        }
        for person in persons.values_mut() {
            person.communities.sort_unstable_by_key(|member| member.community);
            person.rooms.sort_unstable();
        }
        Ok(persons)
    }

    async fn participants(&self, rooms: &[RoomId]) -> Result<BTreeMap<RoomId, Vec<UserId>>, StoreError> {
        let theirs = among::<D>("room_member WHERE room_id", rooms.iter().map(|room| room.to_sql()));
        let mut found: BTreeMap<RoomId, Vec<UserId>> = BTreeMap::new();
        for row in self.read("members", selecting("room_id, user_id", theirs.then(" ORDER BY 1, 2"))).await? {
            found.entry(RoomId::from_sql(row.number(0))).or_default().push(UserId::from_sql(row.number(1)));
        }
        Ok(found)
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
    ) -> Result<Vec<User>, StoreError> {
        let sql = "room_member m JOIN user_account u ON u.id = m.user_id WHERE m.room_id = $1 AND m.user_id > $2 \
                   ORDER BY m.user_id LIMIT $3";
        users(self, from(sql).bind(room.to_sql()).bind(after_of(after)).bind(limit_of(limit))).await
    }

    async fn room_member_count(&self, room: RoomId) -> Result<u64, StoreError> {
        count(self, from("SELECT count(*) FROM room_member WHERE room_id = $1").bind(room.to_sql())).await
    }

    async fn member_grants(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(UserId, Grants)>, StoreError> {
        // Aggregate into one row, because rows cost the drivers more than the database.
        let sql = "SELECT string_agg(line, ';') FROM (SELECT CAST(m.user_id AS text) || ':' || \
                   CAST(m.extra_permissions AS text) || ':' || coalesce((SELECT string_agg(CAST(held.role_id AS text), ',') \
                   FROM member_role held WHERE held.community_id = m.community_id AND held.user_id = m.user_id), '') \
                   AS line FROM member m WHERE m.community_id = $1 AND m.user_id > $2 ORDER BY m.user_id LIMIT $3) page";
        let page = Statement::of(sql).bind(community.to_sql()).bind(after_of(after)).bind(limit_of(limit));
        let text = self.read("members", page).await?.first().map(|row| row.text(0)).unwrap_or_default();
        let parse = |line: &str| {
            let (user, rest) = line.split_once(':')?;
            let (personal, roles) = rest.split_once(':')?;
            let personal = Permissions(personal.parse::<i64>().ok()?.cast_unsigned());
            Some((UserId::from_sql(user.parse().ok()?), Grants { roles: rows::roles(roles), personal }))
        };
        let mut found: Vec<_> = text.split(';').filter_map(parse).collect();
        found.sort_unstable_by_key(|(user, _)| *user);
        Ok(found)
    }

    async fn accept_rules(&self, community: CommunityId, user: UserId) -> Result<(), StoreError> {
        let update =
            Statement::of("UPDATE member SET rules_pending = false WHERE community_id = $1 AND user_id = $2");
        self.write("a member", vec![update.bind(community.to_sql()).bind(user.to_sql())]).await.map(drop)
    }
}
