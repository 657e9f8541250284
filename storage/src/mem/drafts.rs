//! [`DraftStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    rest::Draft,
    time::Timestamp,
};

use super::MemStore;
use crate::{DraftStore, drafts::REMOVALS_MAX, error::StoreError};

#[async_trait]
impl DraftStore for MemStore {
    async fn drafts(&self, user: UserId) -> Result<Vec<Draft>, StoreError> {
        let all = &self.read("drafts").await?.metadata.drafts;
        let own = all.iter().filter(|((of, _), _)| *of == user);
        Ok(own.map(|(_, draft)| draft.clone()).collect())
    }

    async fn put_draft(&self, user: UserId, draft: &Draft, max: usize) -> Result<bool, StoreError> {
        let all = &mut self.write("a draft").await?.metadata.drafts;
        let others = all.iter().filter(|((of, room), _)| *of == user && *room != draft.room);
        let fits = others.filter(|(_, other)| !other.text.is_empty()).count() < max;
        if fits {
            all.insert((user, draft.room), draft.clone());
        }
        Ok(fits)
    }

    async fn delete_draft(&self, user: UserId, room: RoomId, now: Timestamp) -> Result<(), StoreError> {
        let all = &mut self.write("a draft").await?.metadata.drafts;
        if let Some(draft) = all.get_mut(&(user, room)).filter(|draft| !draft.text.is_empty()) {
            *draft = Draft { room, text: String::new(), updated_at: now };
        }
        let removed = all.iter().filter(|((of, _), draft)| *of == user && draft.text.is_empty());
        let mut removed: Vec<_> = removed.map(|(key, draft)| (draft.updated_at, *key)).collect();
        removed.sort_unstable();
        for (_, key) in removed.iter().rev().skip(REMOVALS_MAX) {
            all.remove(key);
        }
        Ok(())
    }

    async fn delete_old_drafts(&self, room: RoomId, before: Timestamp) -> Result<(), StoreError> {
        let metadata = &mut self.write("drafts").await?.metadata;
        let rooms = &metadata.rooms;
        let parent_of = |id: RoomId| Some(rooms.get(&id)?.parent?.room);
        metadata
            .drafts
            .retain(|&(_, of), draft| draft.updated_at >= before || of != room && parent_of(of) != Some(room));
        Ok(())
    }
}
