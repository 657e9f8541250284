//! Notifications: one stored decision for each recipient and cause, which the inbox, badges and Web Push read.
//!
//! * `follower` reads the logs of this node's shards from where it stopped.
//! * `batch` collects the resulting decisions.
//! * Events that may concern a crowd go to the `backlog` instead, which `deferred` decides beside the follower.
//! * `messages` handles each event; `candidates` finds whom a text concerns, with `keywords`; `rules` decides.
//! * `inbox` and [`pushes`] read the decisions; `settings` holds what users have chosen.
//!
//! # Invariants
//!
//! * Sending a message never waits for any of this.
//! * The events about one message are decided in order; a deferred event holds up no others.
//! * Decisions are stored before the position that covers them, and making one twice changes nothing, so a crash or a
//!   move of a shard neither loses nor repeats a notification.
//! * Permissions are checked when a decision is made, and again when it is shown or pushed.

mod backlog;
mod batch;
mod candidates;
mod deferred;
mod dependencies;
mod follower;
mod inbox;
mod keywords;
mod messages;
pub mod pushes;
mod rules;
mod settings;

use std::sync::Arc;

use hubbub_actors::Handles;
use hubbub_jobs::Feed;

use self::{backlog::Backlog, dependencies::Dependencies};

/// The kind of job that follows the log.
const FOLLOWER: &str = "notify";

/// The notifications of all users. Clones share them.
#[derive(Debug, Clone)]
pub struct Notifications {
    deps: Arc<Dependencies>,
    feed: Arc<Feed>,
}

impl Notifications {
    /// Creates the service. A node has one, since its clones share their position in the log.
    #[must_use]
    pub fn new(actors: Handles) -> Self {
        let Handles { env, metadata_cache, user_locks, notifier, member_lists, rooms, .. } = actors;
        let (backlog, keywords) = (Backlog::default(), tokio::sync::Mutex::default());
        let deps =
            Dependencies { env, metadata_cache, user_locks, notifier, member_lists, rooms, backlog, keywords };
        Self { feed: Arc::new(Feed::new(&deps.env.jobs, FOLLOWER)), deps: Arc::new(deps) }
    }
}
