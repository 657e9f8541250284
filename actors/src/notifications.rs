//! Notifications: one stored decision for each recipient and cause, which the inbox, badges and Web Push read.
//!
//! * `follower` reads the logs of this node's shards from where it stopped, and `batch` collects what follows.
//! * `messages` handles each event; `candidates` finds whom a text concerns, with `keywords`; `rules` decides.
//! * `inbox` and [`pushes`] read the decisions; `settings` holds what users have chosen.
//!
//! # Invariants
//!
//! * Sending a message never waits for any of this.
//! * Decisions are stored before the position that covers them, and making one twice changes nothing, so a crash or a
//!   move of a shard neither loses nor repeats a notification.
//! * Rights are checked when a decision is made, and again when it is shown or pushed.

mod batch;
mod candidates;
mod follower;
mod inbox;
mod keywords;
mod messages;
pub mod pushes;
mod rules;
mod settings;

use std::sync::Arc;

use self::follower::Follower;
use crate::{
    directory::Directory, env::Env, member_lists::MemberLists, peers::Notifier, room::Rooms, user_locks::UserLocks,
};

/// The dependencies of [`Notifications`].
#[derive(Debug)]
pub(crate) struct Dependencies {
    pub(crate) env: Arc<Env>,
    pub(crate) directory: Arc<Directory>,
    pub(crate) user_locks: Arc<UserLocks>,
    pub(crate) notifier: Arc<Notifier>,
    pub(crate) member_lists: Arc<MemberLists>,
    pub(crate) rooms: Rooms,
}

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
