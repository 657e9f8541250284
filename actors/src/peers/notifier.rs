//! Sends pushes and mentions to users on any node.
//!
//! Local users are served directly, and remote ones through their homes ([`super::homes`]).
//!
//! * [`audience`] which connected users a push about a community is for.
//! * [`events`] who is notified of an event that is on disk.
//! * [`markers`] shares read markers between nodes.
//! * [`threads`] mentions in threads that their users do not follow.
//!
//! # Failure
//!
//! Delivery is best effort: a full stream or broken link drops the updates in flight.

mod audience;
mod events;
mod markers;
mod threads;

use std::{collections::BTreeMap, sync::Arc};

use bytes::Bytes;
use hubbub_protocol::{
    frame::Frame,
    ids::{NodeId, RoomId, Seq, SessionId, UserId},
    peer::{Class, PeerMessage, Stream},
    push::Push,
};
use hubbub_storage::StoreError;

use super::{
    Peers,
    first_markers::FirstMarkers,
    homes::{Homes, is_read},
    wire::{Mentioned, MentionsChanged, PushToUsers, UserUpdate, ViaHome},
};
use crate::{
    env::Env,
    markers::Markers,
    metadata_cache::MetadataCache,
    relay::RelayMessage,
    room::mentions::MentionChange,
    session::SessionRegistry,
    slots::Slots,
    user::{UserMessage, UserRegistry},
};

/// A single stream, so that one node's updates to a user stay in order.
const USERS: Stream = Class::Deliver.stream_for(0);
/// Users of one message: 64 KiB of ids.
const USERS_MAX: usize = 8_192;
/// Edits of expired messages whose mentions are withdrawn from memory, each in one pass over the connected users.
/// Those of older edits last until their user has read the room or signed in anew.
const LATER_TEXTS_MAX: usize = 200;

#[derive(Debug)]
pub struct Notifier {
    pub(crate) env: Arc<Env>,
    pub(crate) peers: Peers,
    pub(crate) homes: Arc<Homes>,
    pub(crate) users: Arc<UserRegistry>,
    pub(crate) sessions: Arc<SessionRegistry>,
    pub(crate) markers: Arc<Markers>,
    pub first_markers: FirstMarkers,
    pub(crate) metadata_cache: Arc<MetadataCache>,
    pub(crate) slots: Arc<Slots>,
}

impl Notifier {
    /// Sends `push` to all devices of `users` on any node, except the session `except`. Best effort.
    pub fn push(&self, users: &[UserId], push: &Push, except: Option<SessionId>) {
        if users.is_empty() {
            return;
        }
        let frame = Arc::new(Frame::of(push));
        self.push_here(users, &frame, except);
        self.send_elsewhere(users, || UserUpdate::Push { push: frame.payload_bytes(), except });
    }

    /// Sends a `user` push with one field.
    pub fn push_user_field(&self, users: &[UserId], field: &str, value: serde_json::Value) {
        self.push(users, &Push::User { changed: serde_json::Map::from_iter([(field.to_owned(), value)]) }, None);
    }

    fn push_here(&self, users: &[UserId], frame: &Arc<Frame>, except: Option<SessionId>) {
        for user in users {
            // A user who is not in memory has no local devices.
            let _ = self.users.send(*user, UserMessage::Push { frame: frame.clone(), except });
        }
    }

    /// Applies the mention changes of event `seq` for local and remote users.
    fn mentions_changed(self: &Arc<Self>, mention_change: &MentionChange, seq: Seq) {
        self.markers.mentions_changed(mention_change);
        self.announce_in_thread(mention_change);
        if mention_change.before.is_empty() {
            let mention = || UserUpdate::Mention { room: mention_change.room, seq };
            self.send_elsewhere(&mention_change.newly_named(), mention);
        }
        if mention_change.concerns_all() {
            self.peers.send_to_all(&MentionsChanged { mention_change: mention_change.clone() });
        }
    }

    /// The same after the relay has passed the event `seq` on: for a purge, and for decisions about notifications.
    pub fn mentions_changed_late(self: &Arc<Self>, mention_change: &MentionChange, seq: Seq) {
        self.mentions_changed(mention_change, seq);
        self.slots
            .with_relay(mention_change.room, |relay| relay.cast(RelayMessage::MentionsChanged { seq }).is_ok());
    }

    /// Withdraws the mentions in the messages up to `to` once the store has none of them. The cut itself has missed
    /// those that later events added, and those loaded from the store since.
    ///
    /// # Errors
    /// Those of the store.
    pub async fn messages_expired(self: &Arc<Self>, room: RoomId, to: Seq) -> Result<(), StoreError> {
        self.mentions_changed_late(&MentionChange::cut_at(room, to), to);
        for seq in self.env.store.texts_after_cut(room, to, LATER_TEXTS_MAX).await? {
            self.mentions_changed_late(&MentionChange::clearing(room, seq), seq);
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    /// Sends an update to users who are on other nodes, via their homes.
    fn send_elsewhere(&self, users: &[UserId], update: impl FnOnce() -> UserUpdate) {
        if users.is_empty() || self.peers.live().is_empty() {
            return;
        }
        let update = update();
        for users in users.chunks(USERS_MAX) {
            let mut of_home: BTreeMap<NodeId, Vec<UserId>> = BTreeMap::new();
            for user in users {
                of_home.entry(self.homes.home_of(*user)).or_default().push(*user);
            }
            for (home, users) in of_home {
                self.send_to_home(home, users, &update);
            }
        }
    }

    fn send_to_home(&self, home: NodeId, users: Vec<UserId>, update: &UserUpdate) {
        if home == self.env.this_node() {
            self.send_as_home(&users, update, None);
        } else if !self.send(home, &ViaHome { users: users.clone(), update: update.clone() }) {
            // The home is unreachable, so broadcast instead.
            for node in self.peers.live().iter().filter(|node| **node != home) {
                self.send_to_node(*node, users.clone(), update);
            }
        }
    }

    /// Forwards an update for users homed here to their nodes, except `from`, which has already applied it.
    fn send_as_home(&self, users: &[UserId], update: &UserUpdate, from: Option<NodeId>) {
        for (node, users) in self.homes.route(users, update) {
            if Some(node) != from {
                self.send_to_node(node, users, update);
            }
        }
    }

    fn send_to_node(&self, node: NodeId, users: Vec<UserId>, update: &UserUpdate) {
        let _sent = match update {
            UserUpdate::Push { push, except } => {
                self.send(node, &PushToUsers { users, push: push.clone(), except: *except })
            }
            UserUpdate::Mention { room, seq } => self.send(node, &Mentioned { users, room: *room, seq: *seq }),
        };
    }

    /// Sends to a node; returns whether that succeeded.
    fn send(&self, node: NodeId, message: &impl PeerMessage) -> bool {
        let Some(envelope) = self.peers.pack(message) else { return true };
        let sent = self.peers.bus().send(node, USERS, envelope);
        sent.inspect_err(|error| tracing::debug!(node.id = %node, %error, "could not send a user update to a node"))
            .is_ok()
    }

    /// Delivers another node's push to local devices. A `read` push also moves markers.
    pub(super) fn take_push(&self, users: &[UserId], push: &Bytes, except: Option<SessionId>) {
        if is_read(push)
            && let Ok(Push::Read { room, seq }) = serde_json::from_slice(push)
        {
            for user in users {
                self.markers.moved_elsewhere(*user, room, seq);
            }
        }
        self.push_here(users, &Arc::new(Frame::new(push)), except);
    }

    /// Counts a mention reported by another node.
    pub(super) fn take_mention(&self, users: &[UserId], room: RoomId, seq: Seq) {
        users.iter().for_each(|user| self.markers.mentioned(*user, room, seq));
        self.slots.with_relay(room, |relay| relay.cast(RelayMessage::MentionsChanged { seq }).is_ok());
    }

    /// Applies a mention change reported by another node.
    pub(super) fn take_mention_change(self: &Arc<Self>, mention_change: &MentionChange) {
        self.markers.mentions_changed(mention_change);
        self.announce_in_thread(mention_change);
        let seq = mention_change
            .before
            .iter()
            .chain(&mention_change.after)
            .map(|(_, seq)| *seq)
            .max()
            .unwrap_or_default();
        self.slots
            .with_relay(mention_change.room, |relay| relay.cast(RelayMessage::MentionsChanged { seq }).is_ok());
    }

    /// Handles another node's update for users homed here.
    pub(super) fn take_as_home(&self, from: NodeId, ViaHome { users, update }: &ViaHome) {
        match update {
            UserUpdate::Push { push, except } => self.take_push(users, push, *except),
            UserUpdate::Mention { room, seq } => self.take_mention(users, *room, *seq),
        }
        self.send_as_home(users, update, Some(from));
    }
}
