//! Sends to users, wherever they are: pushes for their devices, mentions for their counts.
//!
//! Here at once, and elsewhere by way of their homes ([`super::homes`]).
//!
//! * [`audience`] which connected users a push about a community is for.
//! * [`events`] who is notified of an event that is on disk.
//! * [`markers`] how far users have read, told between nodes.
//! * [`threads`] mentions in threads that their users do not follow.
//!
//! # Failure
//!
//! A full stream or a link that breaks loses what was under way; nobody depends on it.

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

/// The stream for it: one, so that what one node sends to a user keeps its order.
const USERS: Stream = Class::Deliver.stream_for(0);
/// Users of one message: 64 KiB of ids.
const USERS_MAX: usize = 8_192;

/// See the module.
#[derive(Debug)]
pub struct Notifier {
    pub(crate) env: Arc<Env>,
    pub(crate) peers: Peers,
    pub(crate) homes: Arc<Homes>,
    pub(crate) users: Arc<UserRegistry>,
    pub(crate) sessions: Arc<SessionRegistry>,
    pub(crate) markers: Arc<Markers>,
    pub(crate) first_markers: FirstMarkers,
    pub(crate) metadata_cache: Arc<MetadataCache>,
    pub(crate) slots: Arc<Slots>,
}

impl Notifier {
    /// Sends `push` to every device of each of `users`, but to that of one session, wherever it is connected; nobody
    /// misses it when it is lost.
    pub fn push(&self, users: &[UserId], push: &Push, except: Option<SessionId>) {
        if users.is_empty() {
            return;
        }
        let frame = Arc::new(Frame::of(push));
        self.push_here(users, &frame, except);
        self.send_elsewhere(users, || UserUpdate::Push { push: frame.payload_bytes(), except });
    }

    /// Sends a `user` push with one field.
    pub(crate) fn push_user_field(&self, users: &[UserId], field: &str, value: serde_json::Value) {
        self.push(users, &Push::User { changed: serde_json::Map::from_iter([(field.to_owned(), value)]) }, None);
    }

    fn push_here(&self, users: &[UserId], frame: &Arc<Frame>, except: Option<SessionId>) {
        for user in users {
            // Whoever is not here has no device here.
            let _ = self.users.send(*user, UserMessage::Push { frame: frame.clone(), except });
        }
    }

    /// Counts what the event `seq` has changed of the mentions of a message, for those who are here or elsewhere.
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
    pub(crate) fn mentions_changed_late(self: &Arc<Self>, mention_change: &MentionChange, seq: Seq) {
        self.mentions_changed(mention_change, seq);
        self.slots
            .with_relay(mention_change.room, |relay| relay.cast(RelayMessage::MentionsChanged { seq }).is_ok());
    }

    /// Sends an update to users who are on other nodes, by way of their homes.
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
            // Whoever cannot reach the home tells every other node.
            for node in self.peers.live().iter().filter(|node| **node != home) {
                self.send_to_node(*node, users.clone(), update);
            }
        }
    }

    /// Sends to the nodes that have users who live here, but not to `from`, which has told its own.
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

    /// Sends to a node; says whether it could.
    fn send(&self, node: NodeId, message: &impl PeerMessage) -> bool {
        let Some(envelope) = self.peers.pack(message) else { return true };
        let sent = self.peers.bus().send(node, USERS, envelope);
        sent.inspect_err(|error| tracing::debug!(node.id = %node, %error, "could not tell a node of users")).is_ok()
    }

    /// Takes a push of another node's for the devices here. One that tells how far they have read moves markers, too.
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

    /// Counts a mention that another node tells of.
    pub(super) fn take_mention(&self, users: &[UserId], room: RoomId, seq: Seq) {
        users.iter().for_each(|user| self.markers.mentioned(*user, room, seq));
        self.slots.with_relay(room, |relay| relay.cast(RelayMessage::MentionsChanged { seq }).is_ok());
    }

    /// Counts what another node tells of the mentions of a message.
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

    /// Takes what another node has for users who live here.
    pub(super) fn take_as_home(&self, from: NodeId, ViaHome { users, update }: &ViaHome) {
        match update {
            UserUpdate::Push { push, except } => self.take_push(users, push, *except),
            UserUpdate::Mention { room, seq } => self.take_mention(users, *room, *seq),
        }
        self.send_as_home(users, update, Some(from));
    }
}
