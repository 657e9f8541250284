//! Web Push subscriptions. Each belongs to a signed-in device, and ends with its session.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, DeviceId, UserId},
    time::Timestamp,
};

use crate::error::StoreError;

/// Where a browser receives pushes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PushSubscription {
    /// The signed-in device.
    pub device: DeviceId,
    pub user: UserId,
    /// The address at the browser's push service.
    pub endpoint: String,
    /// The browser's public key.
    pub public_key: Vec<u8>,
    /// The browser's authentication secret.
    pub secret: Vec<u8>,
    /// The origin of the page that subscribed, which push services are given as the sender's contact.
    pub origin: Option<String>,
}

#[async_trait]
pub trait PushStore: Send + Sync + Debug {
    /// The subscriptions of these users whose sessions are valid at `now`.
    async fn push_subscriptions(
        &self,
        users: &[UserId],
        now: Timestamp,
    ) -> Result<Vec<PushSubscription>, StoreError>;

    /// The members of a community who have a subscription, by id.
    async fn push_subscribers(&self, community: CommunityId) -> Result<Vec<UserId>, StoreError>;

    /// Stores a device's subscription. It replaces any other with the same endpoint, since a browser has one user.
    async fn put_push_subscription(&self, subscription: &PushSubscription) -> Result<(), StoreError>;

    /// Removes a device's subscription.
    async fn delete_push_subscription(&self, device: DeviceId) -> Result<(), StoreError>;
}
