//! Users on this node: their devices and presence.
//!
//! A user has an actor on each node with a connected device or a watcher. The actor on the user's *home*, the node that
//! owns the shard of the user's id, tracks those nodes and determines the presence ([`home`]). The others are *remote*
//! ([`remote`]): they report their state and receive the presence. A change is published immediately, and further
//! changes within two seconds are batched.
//!
//! * [`state`] devices, watchers and their pushes; `nicknames` pushes nickname changes.
//! * [`presence`] the reports between nodes; [`crate::peers::reports`] sends them.
//! * [`rehoming`] repeats reports when homes move or links break.
//!
//! # Invariants
//!
//! * A user is dropped only when unused and with an empty queue, so a device never attaches to a stopping actor.
//! * Reports are full states, resent until acknowledged, so presence converges after any loss, move or failure.
//!   Acknowledged batches cost little more than datagrams would.
//!
//! # Failure
//!
//! A node that cannot reach the home shows the last presence received, or its local state.

mod dependencies;
mod home;
pub mod message;
mod nicknames;
pub mod presence;
mod rehoming;
mod remote;
mod remote_node;
mod state;

use std::{sync::Arc, time::Duration};

use hubbub_protocol::ids::{SessionId, UserId};
use tokio::sync::oneshot;

use self::state::UserState;
pub use self::{
    dependencies::Dependencies,
    message::{UserMessage, UserRegistry, UserStatus},
    state::UserActor,
};

/// Timeout for registering a device with the user's home, normally one round trip.
const REGISTER_TIMEOUT: Duration = Duration::from_millis(250);

/// The users on this node.
#[derive(Debug, Clone)]
pub struct Users(Arc<Dependencies>);

impl Users {
    pub(crate) const fn new(deps: Arc<Dependencies>) -> Self {
        Self(deps)
    }

    #[must_use]
    pub fn registry(&self) -> &Arc<UserRegistry> {
        &self.0.registry
    }

    /// Sends to a user, creating the state if needed.
    pub fn send(&self, user: UserId, message: UserMessage) {
        self.0.registry.send_or_insert(user, || ((), UserState::new(self.0.clone(), user)), message);
    }

    /// Sends to a user who is in memory.
    pub fn send_if_here(&self, user: UserId, message: UserMessage) {
        // A user who is not in memory does not need the message.
        let _ = self.0.registry.send(user, message);
    }

    /// How many are in memory.
    #[must_use]
    pub fn count(&self) -> usize {
        self.0.registry.count()
    }

    /// The number of running actors.
    #[must_use]
    pub fn awake(&self) -> usize {
        self.0.registry.awake()
    }

    /// Puts idle users to rest; called once a second.
    pub fn rest_quiet(&self) {
        self.0.registry.rest_if_idle(|()| true);
    }

    /// Registers a device with the user's remote home, so that it misses no push after its first response.
    pub(crate) async fn expect(&self, user: UserId, session: SessionId) {
        // The user's actor finds the account in the cache then, and so knows whether to stay invisible.
        let _ = self.0.metadata_cache.user(user).await;
        if self.0.homes.is_local(user) {
            return;
        }
        let (known, wait) = oneshot::channel();
        self.send(user, UserMessage::Expect { session, known });
        // An unreachable or slow home gets the report later.
        let _ = tokio::time::timeout(REGISTER_TIMEOUT, wait).await;
    }
}
