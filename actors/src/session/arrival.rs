//! Loads a user's read markers and mentions when a session arrives on this node.
//!
//! The order leaves no gap. First this node notes changes, then the user's home learns to send them here, and only then
//! what happened before is read: from the home, which knows markers that are not stored yet, and from the store.

use hubbub_protocol::{
    error::Refusal,
    ids::{SessionId, UserId},
};

use super::Dependencies;
use crate::{answer::OrUnavailable as _, user::UserMessage};

/// Holds a user's markers in memory until it is dropped or a session takes them over.
pub(super) struct Arrival<'a> {
    deps: &'a Dependencies,
    session: SessionId,
    user: UserId,
    is_kept: bool,
}

impl<'a> Arrival<'a> {
    pub(super) fn new(deps: &'a Dependencies, session: SessionId, user: UserId) -> Self {
        deps.markers.acquire(user);
        Self { deps, session, user, is_kept: false }
    }

    /// Loads the markers.
    pub(super) async fn load(&self) -> Result<(), Refusal> {
        let Self { deps, session, user, .. } = *self;
        deps.users.expect(user, session).await;
        for (room, seq) in deps.notifier.markers_moved_elsewhere(user).await {
            deps.markers.moved_elsewhere(user, room, seq);
        }
        deps.markers.load(user).await.or_unavailable()
    }

    /// Leaves the markers to the session, which releases them when it ends.
    pub(super) fn keep(mut self) {
        self.is_kept = true;
    }
}

impl Drop for Arrival<'_> {
    fn drop(&mut self) {
        if self.is_kept {
            return;
        }
        self.deps.markers.release(self.user);
        if self.deps.registry.caller(self.session).is_none() {
            // Withdraw the device that was announced to the home.
            self.deps.users.send_if_here(self.user, UserMessage::Detach { session: self.session });
        }
    }
}
