//! Ends the subscriptions of users who have lost a room.
//!
//! The acting node names only where permissions may have been lost. Each node then checks those who follow these rooms
//! or watch their member lists on it, so the cost depends neither on a community's threads nor on its members.
//!
//! # Invariants
//!
//! * Metadata is invalidated first, so the relay checks subscriptions that arrive during a recheck against the new
//!   metadata.
//! * Every room in the scope that a user cannot see is revoked, not only those that this change has hidden: of two
//!   concurrent changes, each could otherwise leave a room to the other.
//! * A user whose permissions cannot be read is disconnected, and is checked again on resuming.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use futures_util::future::{BoxFuture, join_all};
use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
    room::RoomKind,
};
use hubbub_storage::metadata::Room;
use tokio::sync::oneshot;

use super::Invalidator;
use crate::{
    peers::wire::{Ack, Recheck, Revoke, Scope},
    permissions::is_open,
    relay::RelayMessage,
    session::SessionMessage,
    user::UserMessage,
};

fn covers(scope: Scope, room: &Room) -> bool {
    match scope {
        Scope::Community(id) => room.community == Some(id),
        Scope::Room(id) => room.id == id || room.parent.is_some_and(|parent| parent.room == id),
    }
}

impl Invalidator {
    /// Returns once nothing more of the rooms in `scope` reaches those who cannot see them, on any node. `user` is the
    /// only one whose permissions have changed, if there is one. Call it after [`Invalidator::metadata_changed`].
    pub fn recheck(self: &Arc<Self>, scope: Scope, user: Option<UserId>) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.recheck_everywhere(Recheck { scope, user, has_left: false }, Vec::new()).await;
        })
    }

    /// The same for a user who is no longer a member, and whose sessions are told so.
    pub fn member_removed(self: &Arc<Self>, community: CommunityId, user: UserId) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let recheck = Recheck { scope: Scope::Community(community), user: Some(user), has_left: true };
            self.recheck_everywhere(recheck, Vec::new()).await;
        })
    }

    /// The same for a room that was deleted with these threads.
    pub async fn room_deleted(self: &Arc<Self>, room: RoomId, threads: Vec<RoomId>) {
        self.recheck_everywhere(Recheck { scope: Scope::Room(room), user: None, has_left: false }, threads).await;
    }

    async fn recheck_everywhere(self: &Arc<Self>, recheck: Recheck, deleted_threads: Vec<RoomId>) {
        let this = self.clone();
        // In its own task, so that it is finished even if the request is given up.
        let _ = tokio::spawn(async move {
            let elsewhere = async {
                let (_, older) = this.peers.request_all_or_older::<Ack>(&recheck).await;
                Box::pin(this.revoke_on_older_nodes(&older, &recheck, &deleted_threads)).await;
            };
            tokio::join!(this.recheck_here(&recheck), elsewhere);
        })
        .await;
    }

    /// Rechecks local relays and sessions and waits for earlier appends to settle, so that later commits use the new
    /// metadata.
    pub(crate) async fn recheck_here(&self, &Recheck { scope, user, has_left }: &Recheck) {
        self.appenders.barrier().await;
        let mut lost: BTreeMap<UserId, Vec<RoomId>> = user.map(|user| (user, Vec::new())).into_iter().collect();
        if user.is_none_or(|user| !self.sessions.of_user(user).is_empty()) {
            for (room, users) in self.followers(scope, user).await {
                // Only a member's own removal takes such a room away.
                if user.is_none() && self.is_open_to_all(room).await {
                    continue;
                }
                let outsiders = self.outsiders(room, users.into_iter().collect()).await;
                self.leave_relay(room, &outsiders).await;
                outsiders.into_iter().for_each(|user| lost.entry(user).or_default().push(room));
            }
        }
        let left = match scope {
            Scope::Community(id) if has_left => Some(id),
            _ => None,
        };
        join_all(
            lost.iter().flat_map(|(user, rooms)| self.notify_sessions(*user, rooms, left)).collect::<Vec<_>>(),
        )
        .await;
    }

    /// The local followers and member list watchers of the rooms in `scope`, optionally limited to the user `only`.
    async fn followers(&self, scope: Scope, only: Option<UserId>) -> BTreeMap<RoomId, BTreeSet<UserId>> {
        let may_be_covered = |room| self.metadata_cache.cached_room(room).is_none_or(|room| covers(scope, &room));
        let relays = self.slots.relays().into_iter().filter(|(room, _)| may_be_covered(*room));
        let requests = relays.map(|(_, relay)| {
            let (reply, wait) = oneshot::channel();
            // If the relay dies, its successor rechecks the followers.
            let _ = relay.cast(RelayMessage::ListFollowers { only, reply });
            wait
        });
        let answers = join_all(requests.collect::<Vec<_>>()).await.into_iter().flatten().flatten();
        let mut followers: BTreeMap<RoomId, BTreeSet<UserId>> =
            answers.filter(|(room, _)| covers(scope, room)).map(|(room, users)| (room.id, users)).collect();
        for (session, room) in self.member_lists.watchers(only.map(|user| self.sessions.of_user(user))) {
            if let Some(caller) = self.sessions.caller(session).filter(|_| may_be_covered(room)) {
                followers.entry(room).or_default().insert(caller.user);
            }
        }
        followers
    }

    /// Whether every member of its community sees a room, whatever their roles.
    async fn is_open_to_all(&self, room: RoomId) -> bool {
        let Ok(Some(room)) = self.metadata_cache.room(room).await else { return false };
        let (Ok(above), Some(id)) = (self.metadata_cache.above(&room).await, room.community) else { return false };
        let Ok(Some(community)) = self.metadata_cache.community(id).await else { return false };
        room.kind != RoomKind::Community
            && above.overwrites.iter().all(|overwrite| !overwrite.deny.has(Permissions::VIEW))
            && is_open(&above, &community, Permissions::VIEW)
    }

    /// Those of `users` who cannot see a room.
    pub(super) async fn outsiders(&self, room: RoomId, users: Vec<UserId>) -> Vec<UserId> {
        // Avoids one failing read per user while the store is unavailable.
        if !matches!(self.metadata_cache.room(room).await, Ok(Some(_))) {
            return users;
        }
        self.metadata_cache.read_ahead(&users).await;
        let mut outsiders = Vec::new();
        for user in users {
            if self.metadata_cache.access(user, room).await.is_err() {
                outsiders.push(user);
            }
            tokio::task::coop::consume_budget().await;
        }
        outsiders
    }

    /// Removes `users` from the `rooms` of a deleted community on every node. No metadata is left to recheck them
    /// against.
    pub async fn community_deleted(&self, id: CommunityId, users: Vec<UserId>, rooms: Vec<RoomId>) {
        let revoke = Revoke { users, rooms, community: Some(id) };
        let (_, _) = tokio::join!(self.revoke_here(&revoke), self.peers.request_all::<Ack>(&revoke));
    }

    /// Like [`Invalidator::recheck_here`], for users and rooms that the sender has checked.
    pub(crate) async fn revoke_here(&self, Revoke { users, rooms, community }: &Revoke) {
        self.appenders.barrier().await;
        for room in rooms {
            self.leave_relay(*room, users).await;
        }
        join_all(users.iter().flat_map(|user| self.notify_sessions(*user, rooms, *community)).collect::<Vec<_>>())
            .await;
    }

    async fn leave_relay(&self, room: RoomId, users: &[UserId]) {
        let revoke = |relay: &ractor::ActorRef<RelayMessage>, user: &UserId| {
            let (done, wait) = oneshot::channel();
            let _ = relay.cast(RelayMessage::Revoke { user: *user, done });
            wait
        };
        let waits = self.slots.with_relay(room, |relay| users.iter().map(|user| revoke(relay, user)).collect());
        join_all::<Vec<_>>(waits.unwrap_or_default()).await;
    }

    /// Tells a user's sessions which rooms are lost, and which community. Each receiver resolves once its session has
    /// acted on that, or has ended.
    fn notify_sessions(
        &self,
        user: UserId,
        rooms: &[RoomId],
        left: Option<CommunityId>,
    ) -> Vec<oneshot::Receiver<()>> {
        let mut waits = Vec::new();
        self.sessions.send_to_user(user, || {
            let (done, wait) = oneshot::channel();
            waits.push(wait);
            SessionMessage::Revoked { rooms: rooms.to_vec(), community: left, done: Some(done) }
        });
        if left.is_some() {
            // A user who is not in memory has no local watchers.
            let (done, wait) = oneshot::channel();
            let _ = self.users.send(user, UserMessage::RecheckWatchers { done });
            waits.push(wait);
        }
        waits
    }
}
