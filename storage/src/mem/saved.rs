//! [`SavedStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, Seq, UserId};

use super::{MemStore, jobs};
use crate::{SavedStore, error::StoreError, jobs::Lease, saved::Saved};

#[async_trait]
impl SavedStore for MemStore {
    async fn saved_messages(&self, user: UserId) -> Result<Vec<Saved>, StoreError> {
        let all = &self.read("saved messages").await?.metadata.saved;
        Ok(all.values().map(|(saved, _)| *saved).filter(|saved| saved.user == user).collect())
    }

    async fn put_saved(&self, saved: Saved) -> Result<(), StoreError> {
        let all = &mut self.write("a saved message").await?.metadata.saved;
        let (stored, due_at) = all.entry((saved.user, saved.room, saved.seq)).or_insert((saved, None));
        (stored.remind_at, *due_at) = (saved.remind_at, saved.remind_at);
        Ok(())
    }

    async fn delete_saved(&self, user: UserId, room: RoomId, seq: Seq) -> Result<(), StoreError> {
        self.write("a saved message").await?.metadata.saved.remove(&(user, room, seq));
        Ok(())
    }

    async fn lease_reminders(&self, lease: Lease) -> Result<Vec<Saved>, StoreError> {
        let all = &mut self.write("saved messages").await?.metadata.saved;
        Ok(jobs::lease(all.values_mut(), |(_, due_at)| due_at, lease).into_iter().map(|(saved, _)| saved).collect())
    }

    async fn finish_reminder(&self, saved: Saved) -> Result<(), StoreError> {
        let all = &mut self.write("a reminder").await?.metadata.saved;
        if let Some((stored, due_at)) = all.get_mut(&(saved.user, saved.room, saved.seq)) {
            due_at.take_if(|_| stored.remind_at == saved.remind_at);
        }
        Ok(())
    }
}
