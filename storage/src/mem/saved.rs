//! [`SavedStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};

use super::MemStore;
use crate::{SavedStore, error::StoreError, saved::Saved};

#[async_trait]
impl SavedStore for MemStore {
    async fn saved_messages(&self, user: UserId) -> Result<Vec<Saved>, StoreError> {
        let all = &self.read("saved messages").await?.facts.saved;
        Ok(all.values().map(|(saved, _)| *saved).filter(|saved| saved.user == user).collect())
    }

    async fn put_saved(&self, saved: Saved) -> Result<(), StoreError> {
        let all = &mut self.write("a saved message").await?.facts.saved;
        let (stored, due_at) = all.entry((saved.user, saved.room, saved.seq)).or_insert((saved, None));
        (stored.remind_at, *due_at) = (saved.remind_at, saved.remind_at);
        Ok(())
    }

    async fn delete_saved(&self, user: UserId, room: RoomId, seq: Seq) -> Result<(), StoreError> {
        self.write("a saved message").await?.facts.saved.remove(&(user, room, seq));
        Ok(())
    }

    async fn due_reminders(&self, now: Timestamp, limit: usize) -> Result<Vec<Saved>, StoreError> {
        let all = &self.read("saved messages").await?.facts.saved;
        let mut due: Vec<Saved> =
            all.values().filter(|(_, at)| at.is_some_and(|at| at <= now)).map(|(saved, _)| *saved).collect();
        due.sort_by_key(|saved| saved.remind_at);
        due.truncate(limit);
        Ok(due)
    }

    async fn finish_reminder(&self, saved: Saved) -> Result<(), StoreError> {
        let all = &mut self.write("a reminder").await?.facts.saved;
        if let Some((_, due_at)) = all.get_mut(&(saved.user, saved.room, saved.seq)) {
            due_at.take_if(|at| Some(*at) == saved.remind_at);
        }
        Ok(())
    }
}
