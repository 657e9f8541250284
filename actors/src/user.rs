//! A user who is here: the devices, and the presence that others see.
//!
//! One actor per user and node with a device connected or somebody watching. That of the user's *home*, the node that
//! owns the shard of the user's id, decides on the user's presence ([`home`]): it knows which nodes have devices and
//! which have watchers. Those of other nodes are *remote* ([`remote`]): they report what they have and are told the
//! presence. A change is told to watchers at once, and further changes within two seconds are told together.
//!
//! * [`state`] devices, watchers and what they are told; `nicknames` tells them of a new nickname.
//! * [`presence`] what nodes tell each other; [`crate::peers::reports`] sends it.
//! * [`rehoming`] what is reported anew when homes move and links break.
//!
//! # Invariants
//!
//! * A user leaves memory only when nobody needs it and nothing is queued for it: a device that is
//!   attached at that moment is never left to an actor that has decided to end.
//! * Reports between homes and other nodes are whole states, sent until they are taken, so after any loss, move or death
//!   all nodes come to the same presence. No datagrams: a batch that is confirmed costs hardly more.
//!
//! # Failure
//!
//! A node that cannot reach the home shows the presence that it was told last, or what it knows itself.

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

/// How long the user's home may take to hear of a device: it takes one round trip, as a rule.
const KNOWN_WITHIN: Duration = Duration::from_millis(250);

/// The users who are here.
#[derive(Debug, Clone)]
pub struct Users(Arc<Dependencies>);

impl Users {
    pub(crate) const fn new(deps: Arc<Dependencies>) -> Self {
        Self(deps)
    }

    /// Those in memory.
    #[must_use]
    pub fn registry(&self) -> &Arc<UserRegistry> {
        &self.0.registry
    }

    /// Sends to a user, who is in memory from now on if not before.
    pub fn send(&self, user: UserId, message: UserMessage) {
        self.0.registry.send_or_insert(user, || ((), UserState::new(self.0.clone(), user)), message);
    }

    /// Sends to a user who is in memory.
    pub fn send_if_here(&self, user: UserId, message: UserMessage) {
        // Whoever is not here has no need of it.
        let _ = self.0.registry.send(user, message);
    }

    /// How many are in memory.
    #[must_use]
    pub fn count(&self) -> usize {
        self.0.registry.count()
    }

    /// How many of them have an actor.
    #[must_use]
    pub fn awake(&self) -> usize {
        self.0.registry.awake()
    }

    /// Has those rest to whom nothing happens; called once a second.
    pub fn rest_quiet(&self) {
        self.0.registry.rest_if_idle(|()| true);
    }

    /// Lets the user's home on another node know that a device is here, so that whoever has an answer from here on is
    /// sent what is pushed.
    pub(crate) async fn expect(&self, user: UserId, session: SessionId) {
        // The user's actor finds the account in the cache then, and so knows whether to stay invisible.
        let _ = self.0.metadata_cache.user(user).await;
        if self.0.homes.is_local(user) {
            return;
        }
        let (known, wait) = oneshot::channel();
        self.send(user, UserMessage::Expect { session, known });
        // A home that cannot be reached, or takes its time, is told later.
        let _ = tokio::time::timeout(KNOWN_WITHIN, wait).await;
    }
}
