//! Invalidates changed metadata and enforces lost permissions on every node, before the change is acknowledged.
//!
//! A node that misses an invalidation is dead or partitioned. A partitioned node detects its broken links within 4 s.
//! It then clears its cache and rechecks its followers every [`DISTRUST_INTERVAL`], until two rounds after all links
//! are restored. A revoked permission therefore lasts at most 6 s.
//!
//! A briefly suspended process keeps its links but may have been marked down. It does the same as soon as it continues.

mod older_nodes;
mod revoking;

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
    time::Duration,
};

use futures_util::future::BoxFuture;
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

/// The cache lifetime during a partition. With the 4 s link timeout, a revoked permission lasts at most 6 s.
const DISTRUST_INTERVAL: Duration = Duration::from_secs(2);
/// How often a node checks whether its process was suspended.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The shortest suspension that counts; a node is marked down after 1.5 s.
const STOPPED_MIN: Duration = Duration::from_secs(1);
/// Rooms whose heads are read in one query.
const HEADS_AT_ONCE: usize = 1_000;
/// Followers checked at the same time while a link is broken, so that other reads get their turn.
const CHECKS_AT_ONCE: usize = 8;

/// Propagates invalidations and revocations to all nodes.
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

/// Limits concurrent follower checks.
#[derive(Debug)]
pub(crate) struct Checks(Semaphore);

impl Default for Checks {
    fn default() -> Self {
        Self(Semaphore::new(CHECKS_AT_ONCE))
    }
}

impl Invalidator {
    /// Invalidates changed metadata on every node; returns once the old values are no longer used.
    pub fn metadata_changed(&self, metadata: Vec<MetadataChange>) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.forget(&metadata);
            self.peers.request_all::<Ack>(&MetadataChanged { metadata }).await;
        })
    }

    /// Invalidates metadata on this node.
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
                    // See `MetadataChange::nickname`. A user who is not in memory has no local watchers.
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

    /// Rechecks a relay's followers against fresh metadata and revokes those without access. `then` is a newer head to
    /// send to the relay afterwards.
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

    /// Handles a new link to a node, whose invalidations may have been missed.
    pub(super) fn node_found(&self, node: NodeId) {
        if self.reachability.node_found(node) {
            self.forget_everything();
        }
    }

    /// To be called after a link is lost or found.
    pub(super) fn link_changed(&self) {
        self.reachability.link_changed(&self.peers.live());
    }

    /// Clears the cache periodically while any live member is unreachable, and for a while afterwards.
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
            // Read the heads first, so that a user removed before a head was committed is revoked before its delivery.
            let heads = self.unreachable_heads(&relays).await;
            for (room, relay) in relays {
                let _ = relay.cast(RelayMessage::CheckFollowers { then: heads.get(&room).copied() });
            }
        }
    }

    /// Reads the heads of locally relayed rooms whose owners are unreachable, so that followers still get their events.
    /// Failed reads are retried in the next round.
    async fn unreachable_heads(&self, relays: &[(RoomId, ActorRef<RelayMessage>)]) -> HashMap<RoomId, Seq> {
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

/// Waits for the next round or the end of a suspension; returns whether the process was suspended.
async fn next_round() -> bool {
    let begun = Instant::now();
    while begun.elapsed() < DISTRUST_INTERVAL {
        let looked = Instant::now();
        sleep(POLL_INTERVAL).await;
        if looked.elapsed() >= POLL_INTERVAL + STOPPED_MIN {
            return true;
        }
    }
    false
}
