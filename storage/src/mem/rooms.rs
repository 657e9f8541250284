//! [`RoomStore`] in memory.

use std::{
    collections::BTreeSet,
    ops::Bound::{Excluded, Unbounded},
};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    room::RoomKind,
};

use super::{
    MemStore,
    metadata::{USER_MAX, USER_MIN, distinct},
};
use crate::{
    error::StoreError,
    metadata::{Requests, Room},
    rooms::RoomStore,
};

#[async_trait]
impl RoomStore for MemStore {
    async fn rooms(&self, ids: &[RoomId]) -> Result<Vec<Room>, StoreError> {
        let metadata = &self.read("rooms").await?.metadata;
        Ok(distinct(ids).filter_map(|id| metadata.rooms.get(id)).cloned().collect())
    }

    async fn rooms_of(&self, community: CommunityId, threads: bool) -> Result<Vec<Room>, StoreError> {
        let metadata = &self.read("rooms").await?.metadata;
        let rooms = metadata.rooms.values();
        let here =
            rooms.filter(|room| room.community == Some(community) && (threads || room.kind != RoomKind::Thread));
        let mut here: Vec<Room> = here.cloned().collect();
        here.sort_by_key(|room| (room.position, room.id));
        Ok(here)
    }

    async fn dm_of(&self, one: UserId, other: UserId) -> Result<Option<Room>, StoreError> {
        let metadata = &self.read("a conversation").await?.metadata;
        let pair = BTreeSet::from([one, other]);
        let between = |room: &&Room| {
            let members = (room.id, USER_MIN)..=(room.id, USER_MAX);
            let members = metadata.room_members.range(members).map(|(_, user)| user);
            room.kind == RoomKind::Dm && members.eq(&pair)
        };
        Ok(metadata.rooms.values().find(between).cloned())
    }

    async fn threads_of(
        &self,
        room: RoomId,
        before: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<Room>, StoreError> {
        let metadata = &self.read("threads").await?.metadata;
        let rooms =
            metadata.rooms.range((Unbounded, before.map_or(Unbounded, Excluded))).rev().map(|(_, room)| room);
        let threads = rooms.filter(|thread| thread.parent.is_some_and(|parent| parent.room == room));
        Ok(threads.take(limit).cloned().collect())
    }

    async fn published_rooms(&self, after: Option<RoomId>, limit: usize) -> Result<Vec<Room>, StoreError> {
        let metadata = &self.read("rooms").await?.metadata;
        let rooms = metadata.rooms.range((after.map_or(Unbounded, Excluded), Unbounded)).map(|(_, room)| room);
        Ok(rooms.filter(|room| room.published).take(limit).cloned().collect())
    }

    async fn swap_requests(&self, room: RoomId, old: &Requests, new: &Requests) -> Result<bool, StoreError> {
        let rooms = &mut self.write("a message request").await?.metadata.rooms;
        let Some(room) = rooms.get_mut(&room).filter(|room| room.requests == *old) else { return Ok(false) };
        room.requests.clone_from(new);
        Ok(true)
    }
}
