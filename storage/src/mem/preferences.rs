//! [`PreferenceStore`] in memory.

use std::collections::HashMap;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    rest::RoomPreference,
    time::Timestamp,
};

use super::{MemStore, metadata::Metadata, notes, threads::followed};
use crate::{
    NoteFilter, PreferenceStore,
    error::StoreError,
    preferences::{PreferenceLimits, StoredPreferences},
};

fn preferences(metadata: &Metadata, user: UserId, now: Timestamp, limits: PreferenceLimits) -> StoredPreferences {
    let blocks = metadata.blocks.iter().filter(|(by, _)| *by == user).map(|(_, other)| *other);
    let levels = metadata.notification_levels.values().filter(|level| level.user == user && level.is_active(now));
    let rooms = metadata.room_preferences.iter().filter(|((owner, _), _)| *owner == user).map(|(_, room)| room);
    let mut threads: Vec<_> =
        followed(metadata, user, None, limits.threads).iter().map(|(room, _)| room.id).collect();
    threads.sort_unstable();
    let drafts = metadata.drafts.iter().filter(|((of, _), _)| *of == user).map(|(_, draft)| draft.clone());
    StoredPreferences {
        drafts: drafts.filter(|draft| !draft.text.is_empty()).take(limits.threads).collect(),
        blocks: blocks.take(limits.entries).collect(),
        levels: levels.take(limits.entries).copied().collect(),
        notification_settings: metadata.notification_settings.get(&user).map(|of| of.0.clone()).unwrap_or_default(),
        rooms: rooms.take(limits.entries).cloned().collect(),
        followed_threads: threads,
        has_warnings: notes::matching(metadata, NoteFilter::Unacknowledged(user)).next().is_some(),
    }
}

impl MemStore {
    async fn prefer(
        &self,
        user: UserId,
        room: RoomId,
        change: impl FnOnce(&mut RoomPreference) + Send,
    ) -> Result<(), StoreError> {
        let all = &mut self.write("a room preference").await?.metadata.room_preferences;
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
        let all = &self.read("room preferences").await?.metadata.room_preferences;
        let theirs = all.iter().filter(|((owner, room), _)| *owner == user && Some(*room) > after);
        Ok(theirs.take(limit).map(|(_, preference)| preference.clone()).collect())
    }

    async fn preferences(
        &self,
        users: &[UserId],
        now: Timestamp,
        limits: PreferenceLimits,
    ) -> Result<HashMap<UserId, StoredPreferences>, StoreError> {
        let metadata = &self.read("preferences").await?.metadata;
        let all = users.iter().map(|user| (*user, preferences(metadata, *user, now, limits)));
        Ok(all.filter(|(_, theirs)| *theirs != StoredPreferences::default()).collect())
    }

    async fn set_favourite(&self, user: UserId, room: RoomId, favourite: bool) -> Result<(), StoreError> {
        self.prefer(user, room, |preference| preference.favourite = favourite).await
    }

    async fn set_unread_from(&self, user: UserId, room: RoomId, seq: Option<Seq>) -> Result<(), StoreError> {
        self.prefer(user, room, |preference| preference.unread_from = seq).await
    }

    async fn set_invisible(&self, user: UserId, invisible: bool) -> Result<(), StoreError> {
        self.write("a status").await?.metadata.users.entry(user).and_modify(|user| user.invisible = invisible);
        Ok(())
    }
}
