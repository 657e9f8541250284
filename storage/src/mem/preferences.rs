//! [`PreferenceStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    rest::RoomPreference,
};

use super::MemStore;
use crate::{PreferenceStore, error::StoreError};

impl MemStore {
    async fn prefer(
        &self,
        user: UserId,
        room: RoomId,
        change: impl FnOnce(&mut RoomPreference) + Send,
    ) -> Result<(), StoreError> {
        let all = &mut self.write("a room preference").await?.facts.room_preferences;
        change(all.entry((user, room)).or_insert(RoomPreference { room, favourite: false, unread_from: None }));
        all.retain(|_, preference| preference.favourite || preference.unread_from.is_some());
        Ok(())
    }
}

#[async_trait]
impl PreferenceStore for MemStore {
    async fn room_preferences(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<RoomPreference>, StoreError> {
        let all = &self.read("room preferences").await?.facts.room_preferences;
        let theirs = all.iter().filter(|((owner, room), _)| *owner == user && Some(*room) > after);
        Ok(theirs.take(limit).map(|(_, preference)| preference.clone()).collect())
    }

    async fn set_favourite(&self, user: UserId, room: RoomId, favourite: bool) -> Result<(), StoreError> {
        self.prefer(user, room, |preference| preference.favourite = favourite).await
    }

    async fn set_unread_from(&self, user: UserId, room: RoomId, seq: Option<Seq>) -> Result<(), StoreError> {
        self.prefer(user, room, |preference| preference.unread_from = seq).await
    }

    async fn set_invisible(&self, user: UserId, invisible: bool) -> Result<(), StoreError> {
        self.write("a status").await?.facts.users.entry(user).and_modify(|user| user.invisible = invisible);
        Ok(())
    }
}
