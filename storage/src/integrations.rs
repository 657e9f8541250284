//! Webhooks and bots, and the deliveries of outgoing webhooks.
//!
//! Webhooks and bots are written by [`Effect`](crate::Effect)s, together with their entries in the audit log.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Debug,
};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, EntryId, RoomId, Seq, ShardSeq, UserId},
    rest::{PutCommand, WebhookFilter},
    shard::ShardId,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::{error::StoreError, jobs::Lease};

/// A webhook or a bot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Integration {
    /// Its id. An incoming webhook and a bot have an account with the same number.
    pub id: EntryId,
    pub community: CommunityId,
    pub name: String,
    /// Who created it, or has taken it over.
    pub by: UserId,
    /// Whether that member was banned or erased. It then does nothing until somebody takes it over.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub orphaned: bool,
    pub created_at: Timestamp,
    pub kind: IntegrationKind,
}

/// What an [`Integration`] does.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum IntegrationKind {
    /// Writes what is posted to it into a room.
    Incoming {
        room: RoomId,
        /// The hash of the secret in its address.
        secret_hash: String,
    },
    /// Sends events to an address.
    Outgoing(Outgoing),
    /// Uses the API with an account of its own.
    Bot {
        /// The key that its commands are signed with.
        secret: String,
        /// Its slash commands, by name.
        commands: BTreeMap<String, PutCommand>,
    },
}

/// An outgoing webhook.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outgoing {
    /// Where it sends events.
    pub url: String,
    /// The key that they are signed with.
    pub secret: String,
    /// Which events.
    pub filter: WebhookFilter,
    /// When it was created or last resumed. Earlier events are not sent.
    pub since: Timestamp,
    /// The heads of all shards at that time. They override `since`, as clocks can go back. Older releases store none.
    #[serde(default)]
    pub after: Vec<ShardSeq>,
    /// Why it is paused, if it is.
    pub paused: Option<String>,
}

impl Integration {
    /// The account that an incoming webhook or a bot acts as.
    #[must_use]
    pub const fn user(&self) -> UserId {
        UserId::from_raw(self.id.raw())
    }

    /// Its settings, if it is an outgoing webhook that is not paused.
    #[must_use]
    pub const fn sending(&self) -> Option<&Outgoing> {
        match &self.kind {
            IntegrationKind::Outgoing(outgoing) if outgoing.paused.is_none() => Some(outgoing),
            _ => None,
        }
    }
}

/// One event for one outgoing webhook.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delivery {
    pub id: EntryId,
    pub webhook: EntryId,
    /// The event's room.
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
    /// Its type.
    pub event: String,
    /// When it happened.
    pub created_at: Timestamp,
    /// Attempts so far.
    pub attempts: u32,
    /// When the next attempt is due; none after a success or the last failure.
    pub due_at: Option<Timestamp>,
    /// The HTTP status of the last attempt.
    pub status: Option<u16>,
    /// Why the last attempt failed.
    pub error: Option<String>,
}

#[async_trait]
pub trait IntegrationStore: Send + Sync + Debug {
    /// A webhook or a bot.
    async fn integration(&self, id: EntryId) -> Result<Option<Integration>, StoreError>;

    /// The webhooks and bots of a community, by id.
    async fn integrations(&self, community: CommunityId) -> Result<Vec<Integration>, StoreError>;

    /// The communities that have an outgoing webhook that is not paused.
    async fn sending_communities(&self) -> Result<BTreeSet<CommunityId>, StoreError>;

    /// How far each shard's feed has been turned into deliveries.
    async fn webhook_positions(&self) -> Result<BTreeMap<ShardId, ShardSeq>, StoreError>;

    /// Atomically adds deliveries and moves positions forward. A webhook gets each event once.
    async fn add_deliveries(
        &self,
        deliveries: &[Delivery],
        positions: &[(ShardId, ShardSeq)],
    ) -> Result<(), StoreError>;

    /// Leases deliveries that are due, and returns them by id.
    async fn lease_deliveries(&self, lease: Lease) -> Result<Vec<Delivery>, StoreError>;

    /// Stores the attempts, the next time and the result of deliveries.
    async fn update_deliveries(&self, deliveries: &[Delivery]) -> Result<(), StoreError>;

    /// A webhook's deliveries before `before`, newest first, at most `limit`.
    async fn deliveries(
        &self,
        webhook: EntryId,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Delivery>, StoreError>;

    /// How many of a webhook's deliveries wait for an attempt.
    async fn pending_deliveries(&self, webhook: EntryId) -> Result<u64, StoreError>;

    /// Deletes up to `limit` finished deliveries of events before `before`. Returns how many.
    async fn prune_deliveries(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError>;
}
