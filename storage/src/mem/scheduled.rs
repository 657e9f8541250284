//! [`ScheduledStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::ids::{MessageKey, UserId};

use super::{MemStore, jobs};
use crate::{ScheduledStore, error::StoreError, jobs::Lease, scheduled::Scheduled};

#[async_trait]
impl ScheduledStore for MemStore {
    async fn scheduled_messages(&self, user: UserId) -> Result<Vec<Scheduled>, StoreError> {
        let all = &self.read("scheduled messages").await?.metadata.scheduled;
        Ok(all.values().filter(|scheduled| scheduled.user == user).cloned().collect())
    }

    async fn put_scheduled(&self, scheduled: &Scheduled) -> Result<(), StoreError> {
        let all = &mut self.write("a scheduled message").await?.metadata.scheduled;
        all.insert((scheduled.user, scheduled.message.key), scheduled.clone());
        Ok(())
    }

    async fn delete_scheduled(&self, user: UserId, key: MessageKey) -> Result<(), StoreError> {
        self.write("a scheduled message").await?.metadata.scheduled.remove(&(user, key));
        Ok(())
    }

    async fn lease_scheduled(&self, lease: Lease) -> Result<Vec<Scheduled>, StoreError> {
        let all = &mut self.write("scheduled messages").await?.metadata.scheduled;
        Ok(jobs::lease(all.values_mut(), |scheduled| &mut scheduled.due_at, lease))
    }
}
