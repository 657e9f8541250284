//! Notifications: one stored decision for each recipient and cause, which the inbox, badges and Web Push read.
//!
//! * `follower`, run by `background`, reads the logs of this node's shards from where it stopped.
//! * `batch` collects what follows from them.
//! * `messages` handles each event; `candidates` finds whom a text concerns, with `keywords`; `rules` decides.
//! * `inbox` and [`pushes`] read the decisions; `settings` holds what users have chosen.
//!
//! # Invariants
//!
//! * Sending a message never waits for any of this.
//! * Decisions are stored before the position that covers them, and making one twice changes nothing, so a crash or a
//!   move of a shard neither loses nor repeats a notification.
//! * Rights are checked when a decision is made, and again when it is shown or pushed.

mod background;
mod batch;
mod candidates;
mod dependencies;
mod follower;
mod inbox;
mod keywords;
mod messages;
pub mod pushes;
mod rules;
mod settings;

use std::sync::Arc;

pub(crate) use self::dependencies::Dependencies;
use self::follower::Follower;

/// The notifications of all users. Clones share them.
#[derive(Debug, Clone)]
pub struct Notifications {
    deps: Arc<Dependencies>,
    follower: Arc<tokio::sync::Mutex<Follower>>,
}

impl Notifications {
    pub(crate) fn new(deps: Dependencies) -> Self {
        Self { deps: Arc::new(deps), follower: Arc::default() }
    }
}
