//! Admits followers, replays missed events to them, and removes them.

use std::{
    collections::{BTreeSet, VecDeque},
    sync::Arc,
};

use hubbub_protocol::{
    error::Refusal,
    ids::{Seq, SessionId, UserId},
    limits::REPLAY_EVENTS_MAX,
    op::Mode,
    permissions::Permissions,
};
use hubbub_storage::{ErrorChain, StoreError, StoredEvent, metadata::Room};
use ractor::ActorRef;
use tokio::sync::oneshot;

use super::{
    Delivery, Follower, IDLE_TIMEOUT, PendingFollower, RING_MAX, RelayMessage, RelayState, Subscription,
    UnreadFollower, delivery::redact_deleted, wants,
};
use crate::metadata_cache::Access;

impl RelayState {
    pub(super) fn follow(&mut self, pending: PendingFollower) {
        self.forget(pending.follower.session);
        // Check here rather than earlier: any later loss of permission is followed by a `Revoke`.
        let Some(permissions) =
            self.deps.metadata_cache.current_permissions(&pending.follower.access, pending.follower.user)
        else {
            self.read_access(pending);
            return;
        };
        let Some(head) = self.head else {
            self.waiting.push(pending);
            return;
        };
        let (Some(after), Mode::Live) = (pending.after, pending.follower.mode) else {
            self.admit(pending, head, None);
            return;
        };
        if after > head {
            self.read_head(pending);
        } else if head.0 - after.0 > REPLAY_EVENTS_MAX || !permissions.has(Permissions::HISTORY) {
            self.admit(pending, head, None);
        } else if after == head || self.ring_serves(after) {
            self.admit(pending, head, Some(Vec::new()));
        } else {
            self.read_past(pending, after);
        }
    }

    /// Reads a follower's permissions, which are either lost or no longer cached.
    fn read_access(&mut self, pending: PendingFollower) {
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        let (session, user) = (pending.follower.session, pending.follower.user);
        self.checking.insert(session, pending);
        tokio::spawn(async move {
            let read = Box::new(deps.metadata_cache.access(user, room).await);
            let _ = me.cast(RelayMessage::AccessRead { session, read });
        });
    }

    pub(super) fn access_read(&mut self, session: SessionId, read: Result<Access, Refusal>) {
        let Some(mut pending) = self.checking.remove(&session) else { return };
        match read {
            Ok(access) => {
                pending.follower.access = access;
                self.follow(pending);
            }
            Err(refusal) => {
                pending.answer.give(Err(refusal));
                self.end_if_unused();
            }
        }
    }

    /// Reads the head from the store for a follower whose cursor is ahead of the relay. Either another node delivered
    /// further, or the database was rolled back.
    fn read_head(&mut self, pending: PendingFollower) {
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        let session = pending.follower.session;
        self.early.insert(session, pending);
        tokio::spawn(async move {
            let read = deps.env.store.heads(&[room]).await.map(|heads| heads.first().copied().unwrap_or_default());
            let _ = me.cast(RelayMessage::HeadRead { session, read });
        });
    }

    pub(super) async fn head_read(&mut self, session: SessionId, read: Result<Seq, StoreError>) {
        let after = self.early.get(&session).and_then(|pending| pending.after);
        let (Some(after), Some(head)) = (after, self.head) else { return };
        match read {
            // The follower is admitted once the relay has caught up.
            Ok(stored) if stored >= after => self.subscribed(stored).await,
            Ok(_) => {
                if let Some(pending) = self.early.remove(&session) {
                    self.admit(pending, head, None);
                }
            }
            Err(error) => {
                tracing::warn!(room.id = %self.room, error = %ErrorChain(&error), "could not read a room's head");
                // Dropping the follower responds with `unavailable`, and the client retries.
                self.early.remove(&session);
                self.end_if_unused();
            }
        }
        self.admit_early();
    }

    /// Admits the followers whose cursors the relay has now reached.
    pub(super) fn admit_early(&mut self) {
        let Some(head) = self.head else { return };
        let reached = |pending: &PendingFollower| pending.after.is_none_or(|after| after <= head);
        let sessions: Vec<SessionId> =
            self.early.iter().filter(|(_, pending)| reached(pending)).map(|(session, _)| *session).collect();
        for session in sessions {
            if let Some(pending) = self.early.remove(&session) {
                self.follow(pending);
            }
        }
    }

    /// Reads a follower's missed events while live ones collect in the ring. One read serves all followers with the
    /// same or a later cursor.
    pub(super) fn read_past(&mut self, pending: PendingFollower, after: Seq) {
        self.replaying.insert(pending.follower.session, pending);
        if self.reading.range(..=after).next().is_some() {
            return;
        }
        self.reading.insert(after);
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        tokio::spawn(async move {
            let limit = usize::try_from(REPLAY_EVENTS_MAX).unwrap_or(usize::MAX);
            let read = deps.env.store.events(room, after, limit).await;
            let read = read.and_then(|events| events.iter().try_for_each(StoredEvent::check).map(|()| events));
            let _ = me.cast(RelayMessage::Replayed { after, read });
        });
    }

    pub(super) fn replayed(&mut self, after: Seq, read: Result<Vec<StoredEvent>, StoreError>) {
        self.reading.remove(&after);
        let Some(head) = self.head else { return };
        let past = match read {
            Ok(events) => {
                let seen = events.iter().filter(|event| event.seq <= head);
                Some(seen.map(Delivery::stored).collect::<Vec<_>>())
            }
            Err(error) => {
                tracing::warn!(room.id = %self.room, error = %ErrorChain(&error), "could not read events to replay");
                None
            }
        };
        let served = |pending: &PendingFollower| pending.after.is_some_and(|own| own >= after);
        let sessions: Vec<SessionId> =
            self.replaying.iter().filter(|(_, pending)| served(pending)).map(|(session, _)| *session).collect();
        for session in sessions {
            let Some(pending) = self.replaying.remove(&session) else { continue };
            let own = pending.after.unwrap_or(after);
            let missed = past.as_ref().map(|past| past.iter().filter(|event| event.seq > own).cloned().collect());
            self.admit(pending, head, missed);
        }
        self.keep_past(head, past.unwrap_or_default());
    }

    /// Prepends the events read to the ring for later followers, unless that would leave a gap.
    fn keep_past(&mut self, head: Seq, mut past: Vec<Delivery>) {
        let begin = self.ring.front().map_or(head.next(), |oldest| oldest.seq);
        past.retain(|event| event.seq < begin);
        let space = RING_MAX.saturating_sub(self.ring.len());
        past.drain(..past.len().saturating_sub(space));
        if past.first().is_some_and(|oldest| oldest.seq.0 + past.len() as u64 == begin.0) {
            // Some may have been deleted after they were read.
            let mut past = VecDeque::from(past);
            redact_deleted(&mut past, self.ring.iter());
            past.append(&mut self.ring);
            self.ring = past;
        }
    }

    /// Answers, sends what was missed, and admits the follower. `past` holds the events after `after` that are older
    /// than the ring; `None` means that what was missed is left out.
    pub(super) fn admit(&mut self, pending: PendingFollower, head: Seq, past: Option<Vec<Delivery>>) {
        let PendingFollower { follower, after, answer, .. } = pending;
        let replay = match (after, past) {
            (Some(after), Some(past)) if follower.mode == Mode::Live => self.replay_of(after, head, past),
            (Some(after), _) if follower.mode == Mode::Live && after != head => None,
            _ => Some(Vec::new()),
        };
        self.update_invisible();
        let online = self.online() + u64::from(!self.is_counted(follower.user));
        let events = replay.as_ref().map_or(0, |events| events.len() as u64);
        answer.give(Ok(Subscription { head, online, replay: events, gap: replay.is_none() }));
        for delivery in replay.into_iter().flatten() {
            if wants(&follower, &delivery) {
                follower.connection.replay(self.room, delivery.seq, &delivery.frame);
            }
        }
        match follower.mode {
            Mode::Live => {
                self.add_person(follower.user);
                self.live.push(*follower);
            }
            Mode::Unread => {
                let (_, mentions) = self.deps.markers.of(follower.user, self.room);
                let unread = UnreadFollower { follower, pushed_head: head, pushed_read: Seq(0), mentions };
                self.unread.insert(unread.follower.session, unread);
            }
        }
    }

    /// The events after `after` up to `head`, from `past` and the ring; `None` if any is missing.
    pub(super) fn replay_of(&self, after: Seq, head: Seq, mut past: Vec<Delivery>) -> Option<Vec<Delivery>> {
        let mut next = past.last().map_or(after, |last| last.seq).next();
        for delivery in &self.ring {
            if delivery.seq == next {
                past.push(delivery.clone());
                next = next.next();
            }
        }
        // The count reveals a hole in the stored log.
        let is_whole = next == head.next() && after.0 + past.len() as u64 == head.0;
        (is_whole && !past.iter().any(|event| event.cuts_after(after))).then_some(past)
    }

    pub(super) fn unfollow(&mut self, session: SessionId) {
        self.forget(session);
        self.end_if_unused();
    }

    pub(super) fn forget(&mut self, session: SessionId) {
        if let Some(at) = self.live.iter().position(|follower| follower.session == session) {
            let gone = self.live.swap_remove(at);
            if let Some(sessions) = self.people.get_mut(&gone.user) {
                *sessions -= 1;
                if *sessions == 0 {
                    self.remove_person(gone.user);
                }
            }
        }
        self.unread.remove(&session);
        self.waiting.retain(|pending| pending.follower.session != session);
        self.replaying.remove(&session);
        self.early.remove(&session);
        self.checking.remove(&session);
    }

    pub(super) fn end_if_unused(&mut self) {
        if self.is_empty() && !self.empty_timer {
            self.empty_timer = true;
            self.me.send_after(IDLE_TIMEOUT, || RelayMessage::EmptyCheck);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.live.is_empty()
            && self.unread.is_empty()
            && self.waiting.is_empty()
            && self.replaying.is_empty()
            && self.early.is_empty()
            && self.checking.is_empty()
    }

    pub(super) fn empty_check(&mut self, me: &ActorRef<RelayMessage>) {
        self.empty_timer = false;
        if self.is_empty() && self.deps.slots.retire_relay(self.room) {
            self.deps.links.unsubscribe(self.room);
            me.stop(Some("nobody follows".into()));
        }
    }

    pub(super) async fn subscribed(&mut self, head: Seq) {
        match self.head {
            None => {
                if !self.fill_ring(head) {
                    self.begin_at(head).await;
                }
            }
            // The owner restarted, and its last commits may not have been delivered.
            Some(known) if head > known => self.heal(),
            Some(_) => {}
        }
    }

    /// Begins to deliver after `head`.
    pub(super) async fn begin_at(&mut self, head: Seq) {
        self.head = Some(head);
        for pending in std::mem::take(&mut self.waiting) {
            self.follow(pending);
        }
        // A remote owner's events may have arrived before its response.
        self.deliver_next().await;
        if !self.out_of_order.is_empty() {
            self.heal();
        }
    }

    pub(super) fn check_followers(&self, then: Option<Seq>) {
        let followers = self.live.iter().chain(self.unread.values().map(|unread| &*unread.follower));
        let users: BTreeSet<UserId> = followers.map(|follower| follower.user).collect();
        tokio::spawn(self.deps.invalidator.clone().check_followers(self.room, users, self.me.clone(), then));
    }

    pub(super) fn list_followers(&self, only: Option<UserId>) -> Option<(Arc<Room>, BTreeSet<UserId>)> {
        let pending = self.waiting.iter().chain(self.replaying.values()).chain(self.early.values());
        let pending = pending.chain(self.checking.values());
        let all = self.live.iter().chain(self.unread.values().map(|unread| &*unread.follower));
        let all = all.chain(pending.map(|pending| &*pending.follower));
        let mut recipients = all.filter(|follower| only.is_none_or(|user| user == follower.user)).peekable();
        let room = recipients.peek()?.access.room.clone();
        Some((room, recipients.map(|follower| follower.user).collect()))
    }

    pub(super) fn revoke(&mut self, user: UserId, done: oneshot::Sender<()>) {
        self.remove_user(user);
        let _: Result<(), ()> = done.send(());
    }

    /// Forgets every follower of a user.
    pub(super) fn remove_user(&mut self, user: UserId) {
        let gone = |follower: &Follower| follower.user == user;
        self.live.retain(|follower| !gone(follower));
        self.remove_person(user);
        self.unread.retain(|_, unread| !gone(&unread.follower));
        self.waiting.retain(|pending| !gone(&pending.follower));
        self.replaying.retain(|_, pending| !gone(&pending.follower));
        self.early.retain(|_, pending| !gone(&pending.follower));
        self.checking.retain(|_, pending| !gone(&pending.follower));
        self.typing.remove(&user);
        self.end_if_unused();
    }
}
