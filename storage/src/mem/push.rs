//! [`PushStore`] in memory.

use std::collections::BTreeSet;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, DeviceId, UserId},
    time::Timestamp,
};

use super::MemStore;
use crate::{PushStore, error::StoreError, push::PushSubscription};

#[async_trait]
impl PushStore for MemStore {
    async fn push_subscriptions(
        &self,
        users: &[UserId],
        now: Timestamp,
    ) -> Result<Vec<PushSubscription>, StoreError> {
        let metadata = &self.read("push subscriptions").await?.metadata;
        let is_valid = |device| {
            metadata
                .sessions
                .get(&device)
                .is_some_and(|session| session.ended_at.is_none() && session.expires_at > now)
        };
        Ok(metadata
            .push_subscriptions
            .values()
            .filter(|one| users.contains(&one.user) && is_valid(one.device))
            .cloned()
            .collect())
    }

    async fn push_subscribers(&self, community: CommunityId) -> Result<Vec<UserId>, StoreError> {
        let metadata = &self.read("push subscriptions").await?.metadata;
        let users: BTreeSet<UserId> = metadata.push_subscriptions.values().map(|one| one.user).collect();
        Ok(users.into_iter().filter(|user| metadata.is_member(community, *user)).collect())
    }

    async fn put_push_subscription(&self, subscription: &PushSubscription) -> Result<(), StoreError> {
        let all = &mut self.write("a push subscription").await?.metadata.push_subscriptions;
        all.retain(|_, other| other.endpoint != subscription.endpoint);
        all.insert(subscription.device, subscription.clone());
        Ok(())
    }

    async fn delete_push_subscription(&self, device: DeviceId) -> Result<(), StoreError> {
        self.write("a push subscription").await?.metadata.push_subscriptions.remove(&device);
        Ok(())
    }
}
