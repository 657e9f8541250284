//! Makes every node forget changed metadata and enforce lost permissions, before the change is answered.
//!
//! A node that a change cannot be told to is gone, or cut off. One that is cut off finds its links broken within 4 s,
//! and from then on trusts no cached entry for longer than [`DISTRUST_EVERY`]: it forgets all it knows and checks its
//! followers again, until every link stands again, and twice more. So no right outlives its end by more than 6 s.
//!
//! A process that was stopped for a moment finds its links whole, and may have been taken for dead meanwhile. It does the same
//! as soon as it goes on.

mod older_nodes;
mod revoking;

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    error::ErrorCode,
    ids::{NodeId, RoomId, Seq, UserId},
};
use ractor::ActorRef;
use tokio::{
    sync::{Semaphore, oneshot},
    time::{Instant, sleep},
};

use super::{
    Peers,
    reachability::Reachability,
    wire::{Ack, MetadataChange, MetadataChanged},
};
use crate::{
    appender::Appenders,
    env::{Callbacks, Env},
    member_lists::MemberLists,
    metadata_cache::MetadataCache,
    relay::RelayMessage,
    room::{RoomMessage, core::Rules},
    session::{SessionMessage, SessionRegistry},
    slots::Slots,
    sync::Syncer,
    user::{UserMessage, UserRegistry},
};

/// How long a node that is cut off from another believes what it has read: with the 4 s after which a silent link is
/// broken, no right outlives its end by more than 6 s.
const DISTRUST_EVERY: Duration = Duration::from_secs(2);
/// How often a node looks whether it was stopped.
const LOOK_EVERY: Duration = Duration::from_millis(250);
/// The shortest stop that counts: a node is taken for dead after 1.5 s.
const STOPPED_MIN: Duration = Duration::from_secs(1);
/// Rooms whose heads are read in one query.
const HEADS_AT_ONCE: usize = 1_000;
/// Followers checked at the same time while a link is broken, so that other reads get their turn.
const CHECKS_AT_ONCE: usize = 8;

/// What an [`Invalidator`] uses.
#[derive(Debug)]
pub struct Invalidator {
    pub(crate) env: Arc<Env>,
    pub(crate) peers: Peers,
    pub(crate) reachability: Arc<Reachability>,
    pub(crate) metadata_cache: Arc<MetadataCache>,
    pub(crate) member_lists: Arc<MemberLists>,
    pub(crate) slots: Arc<Slots>,
    pub(crate) appenders: Arc<Appenders>,
    pub(crate) sessions: Arc<SessionRegistry>,
    pub(crate) users: Arc<UserRegistry>,
    pub(crate) callbacks: Arc<Callbacks>,
    pub(crate) syncer: Arc<Syncer>,
    pub(crate) checks: Checks,
}

/// Turns at checking followers.
#[derive(Debug)]
pub(crate) struct Checks(Semaphore);

impl Default for Checks {
    fn default() -> Self {
        Self(Semaphore::new(CHECKS_AT_ONCE))
    }
}

impl Invalidator {
    /// Forgets metadata that has changed, here and on every other node; returns once nobody acts on the old values.
    pub async fn metadata_changed(&self, metadata: Vec<MetadataChange>) {
        self.forget(&metadata);
        self.peers.request_all::<Ack>(&MetadataChanged { metadata }).await;
    }

    /// Forgets metadata here.
    pub(super) fn forget(&self, metadata: &[MetadataChange]) {
        let metadata_cache = &self.metadata_cache;
        self.member_lists.metadata_changed(metadata);
        for changed_item in metadata {
            match changed_item {
                MetadataChange::Room { room, community } => metadata_cache.forget_room(*room, *community),
                MetadataChange::Rules { room, archived, slow_mode_s } => {
                    let rules = Rules { archived: *archived, slow_mode_s: *slow_mode_s };
                    self.slots.with_room(*room, |actor| actor.cast(RoomMessage::Rules(rules)).is_ok());
                    self.callbacks.room_changed(*room);
                }
                MetadataChange::Community(community) => metadata_cache.forget_community(*community),
                MetadataChange::User(user) => {
                    metadata_cache.forget_user(*user);
                    self.callbacks.user_changed(*user);
                }
                MetadataChange::Member { community, user } => metadata_cache.forget_member(*community, *user),
                MetadataChange::RoomMember { room, user } => metadata_cache.forget_room_member(*room, *user),
                MetadataChange::RoomsOfMember { rooms, user } => {
                    metadata_cache.forget_rooms_of_member(rooms, *user);
                    // See `MetadataChange::nickname`. Whoever is not here is watched by nobody here.
                    if let [log] = rooms[..] {
                        let _ =
                            self.users.send(*user, UserMessage::NicknameChanged { community: log.as_community() });
                    }
                }
            }
        }
        self.syncer.metadata_changed(metadata);
    }

    fn forget_everything(&self) {
        self.metadata_cache.forget_everything();
        self.syncer.everything_changed();
    }

    /// Checks the followers of a relay by metadata read now, and takes those out that have lost the permission; `then` tells
    /// the relay of a newer seq in the log.
    pub(crate) async fn check_followers(
        self: Arc<Self>,
        room: RoomId,
        users: BTreeSet<UserId>,
        relay: ActorRef<RelayMessage>,
        then: Option<Seq>,
    ) {
        let users: Vec<UserId> = users.into_iter().collect();
        self.metadata_cache.read_ahead(&users).await;
        for user in users {
            let Ok(_turn) = self.checks.0.acquire().await else { return };
            let access = self.metadata_cache.access(user, room).await;
            if access.is_err_and(|refusal| refusal.code != ErrorCode::Unavailable) {
                let (done, _) = oneshot::channel();
                let _ = relay.cast(RelayMessage::Revoke { user, done });
                let revoked = || SessionMessage::Revoked { rooms: vec![room], community: None, done: None };
                self.sessions.send_to_user(user, revoked);
            }
        }
        if let Some(head) = then {
            let _ = relay.cast(RelayMessage::Subscribed { head });
        }
    }

    /// The link to a node is broken.
    pub(super) fn node_lost(&self, node: NodeId) {
        self.reachability.node_lost(node);
    }

    /// There is a new link to a node: what it told of while there was none was missed.
    pub(super) fn node_found(&self, node: NodeId) {
        if self.reachability.node_found(node) {
            self.forget_everything();
        }
    }

    /// To be called after a link is lost or found.
    pub(super) fn link_changed(&self) {
        self.reachability.link_changed(&self.peers.live());
    }

    /// While any member that is not down cannot be reached, and for a while after: drops every cached entry repeatedly.
    pub(crate) async fn run(self: Arc<Self>) {
        let mut has_distrusted = false;
        loop {
            if next_round().await && !self.peers.live().is_empty() {
                self.reachability.was_stopped();
            }
            if !self.reachability.next_round_distrusts() {
                if std::mem::take(&mut has_distrusted) {
                    self.syncer.links_settled();
                }
                continue;
            }
            has_distrusted = true;
            self.forget_everything();
            let relays = self.slots.relays();
            // Read before anybody is checked: whoever was removed before the head was stored is revoked ahead of it.
            let heads = self.heads_of_the_unreachable(&relays).await;
            for (room, relay) in relays {
                let _ = relay.cast(RelayMessage::CheckFollowers { then: heads.get(&room).copied() });
            }
        }
    }

    /// How far the rooms have got whose owners cannot be reached, of those that have a relay here: so those who follow
    /// them here are told of what others store, if later. What cannot be read now is read the next time.
    async fn heads_of_the_unreachable(&self, relays: &[(RoomId, ActorRef<RelayMessage>)]) -> HashMap<RoomId, Seq> {
        let nodes = self.reachability.unreachable();
        let unreachable = |room: &RoomId| nodes.contains(&self.env.ownership_of(*room).owner);
        let rooms: Vec<RoomId> = relays.iter().map(|(room, _)| *room).filter(unreachable).collect();
        let mut known = HashMap::new();
        for some in rooms.chunks(HEADS_AT_ONCE) {
            let Ok(heads) = self.env.store.heads(some).await else { break };
            known.extend(some.iter().copied().zip(heads));
        }
        known
    }
}

/// Waits until the next round is due, or this process goes on after it was stopped; says whether it was.
async fn next_round() -> bool {
    let begun = Instant::now();
    while begun.elapsed() < DISTRUST_EVERY {
        let looked = Instant::now();
        sleep(LOOK_EVERY).await;
        if looked.elapsed() >= LOOK_EVERY + STOPPED_MIN {
            return true;
        }
    }
    false
}
