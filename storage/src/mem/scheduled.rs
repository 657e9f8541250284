//! [`ScheduledStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{MessageKey, UserId},
    time::Timestamp,
};

use super::MemStore;
use crate::{ScheduledStore, error::StoreError, scheduled::Scheduled};

#[async_trait]
impl ScheduledStore for MemStore {
    async fn scheduled_messages(&self, user: UserId) -> Result<Vec<Scheduled>, StoreError> {
        let all = &self.read("scheduled messages").await?.facts.scheduled;
        Ok(all.values().filter(|scheduled| scheduled.user == user).cloned().collect())
    }

    async fn put_scheduled(&self, scheduled: &Scheduled) -> Result<(), StoreError> {
        let all = &mut self.write("a scheduled message").await?.facts.scheduled;
        all.insert((scheduled.user, scheduled.message.key), scheduled.clone());
        Ok(())
    }

    async fn delete_scheduled(&self, user: UserId, key: MessageKey) -> Result<(), StoreError> {
        self.write("a scheduled message").await?.facts.scheduled.remove(&(user, key));
        Ok(())
    }

    async fn due_scheduled(&self, now: Timestamp, limit: usize) -> Result<Vec<Scheduled>, StoreError> {
        let all = &self.read("scheduled messages").await?.facts.scheduled;
        let mut due: Vec<Scheduled> =
            all.values().filter(|one| one.due_at.is_some_and(|at| at <= now)).cloned().collect();
        due.sort_by_key(|scheduled| scheduled.due_at);
        due.truncate(limit);
        Ok(due)
    }
}
