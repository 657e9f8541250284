//! [`RoomStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, RoomId, UserId};

use super::{
    Database, limit_of, rows,
    select::{among, from, rooms},
    statement::Statement,
};
use crate::{
    error::StoreError,
    metadata::{Requests, Room},
    rooms::RoomStore,
};

#[async_trait]
impl<D: Database> RoomStore for D {
    async fn rooms(&self, ids: &[RoomId]) -> Result<Vec<Room>, StoreError> {
        rooms(self, among::<D>("room r WHERE r.id", ids.iter().map(|id| id.to_sql()))).await
    }

    async fn rooms_of(&self, community: CommunityId, threads: bool) -> Result<Vec<Room>, StoreError> {
        let (index, kinds) =
            if threads { ("room_community", "") } else { ("room_listed", " AND r.kind <> 'thread'") };
        let of = format!("room r{} WHERE r.community_id = $1{kinds} ORDER BY r.position, r.id", D::by_index(index));
        rooms(self, Statement::of(of).bind(community.to_sql())).await
    }

    async fn dm_of(&self, one: UserId, other: UserId) -> Result<Option<Room>, StoreError> {
        let of = "room_member a JOIN room_member b ON b.room_id = a.room_id AND b.user_id = $2 \
                  JOIN room r ON r.id = a.room_id AND r.kind = 'dm' WHERE a.user_id = $1 ORDER BY r.id LIMIT 1";
        Ok(rooms(self, from(of).bind(one.to_sql()).bind(other.to_sql())).await?.pop())
    }

    async fn threads_of(
        &self,
        room: RoomId,
        before: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<Room>, StoreError> {
        let sql = format!(
            "SELECT {} FROM room r WHERE r.parent_room = $1 AND r.id < $2 ORDER BY r.id DESC LIMIT $3",
            rows::ROOM
        );
        let page = Statement::of(sql).bind(room.to_sql()).bind(before.map_or(i64::MAX, RoomId::to_sql));
        Ok(self.read("threads", page.bind(limit_of(limit))).await?.iter().map(rows::room).collect())
    }

    async fn published_rooms(&self, after: Option<RoomId>, limit: usize) -> Result<Vec<Room>, StoreError> {
        let sql =
            format!("SELECT {} FROM room r WHERE r.published AND r.id > $1 ORDER BY r.id LIMIT $2", rows::ROOM);
        let page = Statement::of(sql).bind(after.map_or(-1, RoomId::to_sql)).bind(limit_of(limit));
        Ok(self.read("rooms", page).await?.iter().map(rows::room).collect())
    }

    async fn swap_requests(&self, room: RoomId, old: &Requests, new: &Requests) -> Result<bool, StoreError> {
        let sql = "UPDATE room SET requests = $3 WHERE id = $1 AND coalesce(requests, '') = coalesce($2, '')";
        let swap = Statement::of(sql).bind(room.to_sql()).bind(&rows::requests_text(old));
        Ok(self.write("a message request", vec![swap.bind(&rows::requests_text(new))]).await?.affected > 0)
    }
}
