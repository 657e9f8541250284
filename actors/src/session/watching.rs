//! A session's watches on presence and member lists, and their revocation.
//!
//! # Invariants
//!
//! * Nobody is told the presence of people with whom they share no community.
//! * A new `watch` takes the place of the one before.

use std::sync::Arc;

use hubbub_protocol::{
    error::{CloseCode, Refusal},
    frame::Frame,
    ids::{CommunityId, RoomId, UserId},
    op::{Intents, WatchTarget},
    push::{Presence, Push},
};

use super::state::SessionState;
use crate::{answer::Answer, connection::Connection, member_lists::ListsOfRoom, user::UserMessage};

impl SessionState {
    /// Watches these users, and responds with their presence.
    pub(super) async fn watch(
        &mut self,
        connection: &Arc<dyn Connection>,
        watched: WatchTarget,
    ) -> Result<Vec<Presence>, Refusal> {
        let (users, member_list) = match watched {
            WatchTarget::Users(users) => (users, None),
            WatchTarget::UsersAndList { users, room } => {
                self.deps.metadata_cache.access(self.caller.user, room).await?;
                (users, Some((self.deps.member_lists.of_room(room).await?, room)))
            }
            WatchTarget::Members { room, from, to } => {
                self.deps.metadata_cache.access(self.caller.user, room).await?;
                let lists = &self.deps.member_lists;
                let of_room = lists.of_room(room).await?;
                (lists.window(of_room.current, from, to).await?, Some((of_room, room)))
            }
        };
        let version = self.deps.metadata_cache.version();
        self.deps.metadata_cache.read_ahead(&users).await;
        let mut watched = Vec::with_capacity(users.len());
        for user in users {
            if !watched.contains(&user) && self.may_watch(user).await? {
                watched.push(user);
            }
        }
        self.watch_members(member_list, connection);
        // A revocation since the check above would have missed this session.
        if let Some((_, room)) = self.member_list
            && let Err(refusal) = self.deps.metadata_cache.access(self.caller.user, room).await
        {
            self.unwatch_members();
            return Err(refusal);
        }
        let presences = self.presences(&watched, connection);
        // Users in both sets stay watched throughout, or their cached presence would be dropped.
        let before = std::mem::replace(&mut self.watched, watched);
        let gone = before.into_iter().filter(|user| !self.watched.contains(user));
        gone.for_each(|user| self.unwatch(user));
        let mut presences = presences.await;
        if self.visibility.is_hidden() {
            self.pause_watching();
        }
        if self.deps.metadata_cache.version() != version {
            // Somebody may have left after the check above, and before this session was among their watchers.
            self.stop_watching_strangers().await;
            presences.retain(|presence| self.watched.contains(&presence.user));
        }
        Ok(presences)
    }

    /// Watches users concurrently, since each may need a request to another node. Resolves to their presences.
    fn presences(
        &self,
        users: &[UserId],
        connection: &Arc<dyn Connection>,
    ) -> impl Future<Output = Vec<Presence>> + use<> {
        let watch = |user: &UserId| {
            let (answer, wait) = Answer::awaited();
            self.deps
                .users
                .send(*user, UserMessage::Watch { session: self.session, connection: connection.clone(), answer });
            wait
        };
        let answers = futures_util::future::join_all(users.iter().map(watch).collect::<Vec<_>>());
        async move { answers.await.into_iter().filter_map(|answered| answered.ok()?.ok()).collect() }
    }

    /// Suspends presence updates, keeping the list of watched users.
    pub(super) fn pause_watching(&self) {
        self.watched.iter().for_each(|user| self.unwatch(*user));
    }

    /// Restores the watches, except on users who have left, and pushes their presence.
    pub(super) async fn resume_watching(&mut self, connection: &Arc<dyn Connection>) {
        self.stop_watching_strangers().await;
        let mut users = self.presences(&self.watched, connection).await;
        // Somebody may have left before this session was among their watchers again.
        self.stop_watching_strangers().await;
        users.retain(|presence| self.watched.contains(&presence.user));
        if !users.is_empty() {
            connection.ephemeral(&Arc::new(Frame::of(&Push::Presence { users })));
        }
    }

    async fn may_watch(&self, user: UserId) -> Result<bool, Refusal> {
        Ok(user == self.caller.user || self.deps.metadata_cache.share_a_community(self.caller.user, user).await?)
    }

    /// The user's subscriptions to these rooms have been ended, and the community is lost if one is named.
    ///
    /// A room is also ended when its permissions cannot be read. The session then keeps it and closes the connection,
    /// so that the client resumes instead of waiting for events.
    pub(super) async fn revoked(&mut self, rooms: &[RoomId], community: Option<CommunityId>) {
        let (mut lost, mut must_resume) = (Vec::new(), false);
        // No relay lists a session that is away, or one that it dropped at the event of its user's removal.
        for room in self.snapshot.rooms.clone().keys() {
            if self
                .deps
                .metadata_cache
                .access(self.caller.user, *room)
                .await
                .is_err_and(|refusal| !refusal.retryable)
            {
                lost.push(*room);
            } else {
                must_resume |= rooms.contains(room);
            }
        }
        if !lost.is_empty() {
            lost.iter().for_each(|room| self.unfollow(*room));
            self.change_rooms(|followed| followed.retain(|room, _| !lost.contains(room)));
        }
        if self.member_list.is_some_and(|(_, room)| rooms.contains(&room)) {
            self.unwatch_members();
        }
        if let (Some(connection), Some(community)) = (&self.connection, community) {
            let push = Push::Community { community, removed: true, changed: serde_json::Map::new() };
            connection.control(Frame::of(&push));
        }
        if community.is_some() {
            self.stop_watching_strangers().await;
        }
        if must_resume {
            self.close(CloseCode::GoingAway);
        }
    }

    /// Stops watching those with whom the user shares no community any more. If that cannot be read, it closes the
    /// connection, since the client would otherwise keep an outdated presence.
    async fn stop_watching_strangers(&mut self) {
        let mut strangers = Vec::new();
        for user in self.watched.clone() {
            match self.may_watch(user).await {
                Ok(true) => {}
                Ok(false) => strangers.push(user),
                Err(_) => return self.close(CloseCode::GoingAway),
            }
        }
        self.stop_watching(|user| strangers.contains(&user));
    }

    /// Stops watching the users that match `gone`.
    pub(super) fn stop_watching(&mut self, gone: impl Fn(UserId) -> bool) {
        let (gone, kept) = std::mem::take(&mut self.watched).into_iter().partition(|user| gone(*user));
        self.watched = kept;
        let gone: Vec<UserId> = gone;
        gone.into_iter().for_each(|user| self.unwatch(user));
    }

    fn unwatch(&self, user: UserId) {
        self.deps.users.send_if_here(user, UserMessage::Unwatch { session: self.session });
    }

    /// Watches a list of members in place of the one before.
    fn watch_members(&mut self, lists: Option<(ListsOfRoom, RoomId)>, connection: &Arc<dyn Connection>) {
        self.unwatch_members();
        self.member_list = lists.filter(|_| self.snapshot.intents.has(Intents::MEMBERS));
        if let Some((lists, room)) = self.member_list {
            self.deps.member_lists.watch(lists, self.session, room, connection);
        }
    }

    pub(super) fn unwatch_members(&mut self) {
        if let Some((lists, _)) = self.member_list.take() {
            self.deps.member_lists.unwatch(lists, self.session);
        }
    }
}
