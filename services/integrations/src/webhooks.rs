//! Webhooks and slash commands: everything about them that needs HTTP. `actors` decides who may have them.
//!
//! | file | job |
//! |---|---|
//! | `posted`, `github` | read Slack's, Discord's and GitHub's bodies |
//! | `mentions` | silences their unintended mentions |
//! | `incoming` | turns them into messages |
//! | `following` | turns the events of this node's shards into deliveries |
//! | `delivering` | sends deliveries, and repeats those that fail |
//! | `signing` | signs and sends one request |
//! | `commands` | sends a slash command to its bot, and relays the response |
//!
//! # Invariants
//!
//! * A delivery is stored together with the position of its event, so a webhook gets each event at least once.
//! * An event is sent only if the webhook's creator can read it at the time of sending.

pub mod commands;
mod delivering;
mod following;
mod github;
mod incoming;
mod mentions;
pub mod posted;
pub(crate) mod signing;

use std::{collections::HashMap, sync::Arc, time::Duration};

use hubbub_actors::Hub;
use hubbub_base::outgoing::OutgoingClient;
use hubbub_communities::{Action, Integrations};
use hubbub_jobs::{Feed, Runner};
use hubbub_protocol::{
    error::Refusal,
    ids::{EntryId, RoomId},
    permissions::Permissions,
    ports::Placement,
    time::Timestamp,
};
use hubbub_storage::{integrations::Integration, jobs::WEBHOOK_DELIVERY};
use parking_lot::Mutex;
use tokio::sync::OnceCell;

/// The kind of job that follows the log.
const FOLLOWER: &str = "webhook_events";
/// How often the store is polled for due deliveries.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How long the log of deliveries is kept.
const RETENTION: Duration = Duration::from_hours(7 * 24);

/// A node's webhooks.
#[derive(Debug)]
pub struct Webhooks {
    hub: Hub,
    integrations: Integrations,
    placement: Arc<dyn Placement>,
    client: OutgoingClient,
    feed: Feed,
    /// The `Retry-After` deadline of each webhook, removed once it has passed.
    waits: Mutex<HashMap<EntryId, Timestamp>>,
    /// Signs the response URLs of commands.
    response_url_key: OnceCell<Vec<u8>>,
}

/// Distinguishes a denied permission from a transient failure.
fn is_allowed(check: Result<bool, Refusal>) -> Result<bool, Refusal> {
    check.or_else(|refusal| if refusal.retryable { Err(refusal) } else { Ok(false) })
}

impl Webhooks {
    /// Sends through `client`.
    #[must_use]
    pub fn new(
        hub: Hub,
        integrations: Integrations,
        placement: Arc<dyn Placement>,
        client: OutgoingClient,
    ) -> Arc<Self> {
        Arc::new(Self {
            feed: Feed::new(hub.jobs(), FOLLOWER),
            hub,
            integrations,
            placement,
            client,
            waits: Mutex::default(),
            response_url_key: OnceCell::new(),
        })
    }

    /// Checks an address that a member has given.
    ///
    /// # Errors
    /// `bad_request` for `url`.
    pub async fn check_url(&self, url: Option<&str>) -> Result<(), Refusal> {
        let Some(url) = url else { return Ok(()) };
        self.client.check(url).await.map_err(|error| Refusal::field("url", error.to_string()))
    }

    /// Whether the creator of a webhook still manages webhooks, and can read `room`.
    async fn may_send(&self, webhook: &Integration, room: RoomId) -> Result<bool, Refusal> {
        let directory = self.hub.metadata_cache();
        let check = async {
            let manages =
                directory.permissions(webhook.by, webhook.community).await?.has(Permissions::MANAGE_WEBHOOKS);
            Ok(manages && directory.access(webhook.by, room).await?.permissions.has(Permissions::HISTORY))
        };
        is_allowed(check.await)
    }

    /// Pauses a webhook in the name of its creator.
    async fn pause(&self, webhook: &Integration, why: &str) -> Result<(), Refusal> {
        let action = Action { by: webhook.by, community: webhook.community, reason: Some(why.to_owned()) };
        self.integrations.pause_webhook(&action, webhook.id, Some(why)).await.map(drop)
    }

    /// Registers the jobs that follow the logs, send deliveries and prune old ones.
    pub fn register_jobs(self: &Arc<Self>, runner: &mut Runner) {
        runner.repeat(FOLLOWER, self, |this| async move { this.feed.round(&*this).await });
        runner.repeat(WEBHOOK_DELIVERY, self, |this| async move {
            let were_any = Box::pin(this.deliver_due()).await?;
            Ok(if were_any { Duration::ZERO } else { this.placement.shared_pause(CHECK_INTERVAL) })
        });
        runner.prune("prune_webhook_deliveries", RETENTION, |store, before, limit| {
            store.prune_deliveries(before, limit)
        });
    }

    /// Processes all new events, and attempts each due delivery once.
    #[cfg(feature = "testing")]
    pub async fn catch_up(&self) -> Result<(), Refusal> {
        self.feed.catch_up(self).await?;
        self.deliver_due().await.map(drop)
    }
}
