//! The state of a session, whose subscriptions outlive its connections.
//!
//! Its client's requests are answered in [`super::requests`], in the order in which they came; a
//! client that comes back is served by [`super::resuming`]. The edge bounds how many requests are in
//! flight, and so this mailbox.
//!
//! # Invariants
//!
//! * A session has at most one connection; the one before is closed with 4011 first.
//! * An ended session closes late connections, whose clients then resume on a successor.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{RoomId, SessionId, UserId},
    op::{Intents, Mode},
    push::Push,
    time::Timestamp,
};
use ractor::{ActorCell, ActorRef};
use tokio::sync::oneshot;

use super::{
    Dependencies, SessionRegistry,
    message::{SessionMessage, SessionStatus},
    opening::{ABANDONED_MAX_MS, Opening, TakeOverOutcome},
    pages::Pages,
    registry::{AwaySince, SessionInfo},
    snapshot::Snapshot,
};
use crate::{
    caller::Caller,
    connection::{Connection, Visibility},
    member_lists::ListsOfRoom,
    registry::{
        Queued,
        actor::{ActorState, StateActor},
    },
    user::UserMessage,
};

pub type SessionActor = StateActor<SessionState>;

#[derive(Debug)]
pub struct SessionState {
    pub(super) deps: Arc<Dependencies>,
    pub(super) session: SessionId,
    /// None while the state rests.
    actor: Option<ActorRef<Queued<SessionMessage>>>,
    pub(super) caller: Caller,
    pub(super) snapshot: Snapshot,
    /// The stored snapshot, from the restore until the first connection attaches.
    stored: Option<Box<Snapshot>>,
    pub(super) connection: Option<Arc<dyn Connection>>,
    /// When the client requested the current attachment.
    attached_at: Timestamp,
    pub(super) visibility: Visibility,
    pub(super) watched: Vec<UserId>,
    /// The watched member list and its room.
    pub(super) member_list: Option<(ListsOfRoom, RoomId)>,
    pub(super) pages: Pages,
    /// Counts attachments, so that a stale expiry timer is ignored.
    stay: u64,
    away: AwaySince,
    /// Set once the session has been removed from the registry.
    over: bool,
}

impl ActorState for SessionState {
    type Message = SessionMessage;

    fn key(&self) -> SessionId {
        self.session
    }

    fn registry(&self) -> &Arc<SessionRegistry> {
        &self.deps.registry
    }

    fn supervisor(&self) -> ActorCell {
        self.deps.supervisors.people()
    }

    fn set_actor(&mut self, actor: Option<ActorRef<Queued<SessionMessage>>>) {
        self.actor = actor;
    }

    async fn handle(&mut self, message: SessionMessage) {
        match message {
            SessionMessage::Request { id, op, span } => span.scope(std::pin::pin!(self.request(id, op))).await,
            SessionMessage::Attach { connection, caller, opening } => {
                self.attach(connection, caller, opening).await
            }
            SessionMessage::Detach { connection } => self.detach(&connection),
            SessionMessage::Expire { stay } if stay == self.stay && self.connection.is_none() => self.end(),
            SessionMessage::LeaveIfAway if self.connection.is_none() => self.end(),
            SessionMessage::Expire { .. } | SessionMessage::LeaveIfAway => {}
            SessionMessage::Revoked { rooms, community, done } => {
                self.revoked(&rooms, community).await;
                drop(done);
            }
            SessionMessage::StopWatching { user } => self.stop_watching(|watched| watched == user),
            SessionMessage::WatchFailed => self.close(CloseCode::GoingAway),
            SessionMessage::SignOut => {
                self.close(CloseCode::SignedOut);
                self.end();
            }
            SessionMessage::TakeOver { asked_at, reply } => self.take_over(asked_at, reply),
            SessionMessage::Drain { after_ms } => {
                if let Some(connection) = &self.connection {
                    connection.control(Frame::of(&Push::Reconnect { after_ms }));
                }
                self.close(CloseCode::GoingAway);
            }
            SessionMessage::Observe(reply) => drop(reply.send(self.status())),
        }
    }

    fn status(&self) -> SessionStatus {
        SessionStatus {
            device: self.caller.device,
            connected: self.connection.is_some(),
            rooms: self.snapshot.rooms.len(),
            watched: self.watched.len(),
            connections: self.stay,
        }
    }

    fn may_rest(&self) -> bool {
        self.connection.is_some() && !self.over
    }

    fn stopped(&mut self) {
        self.unsubscribe();
        self.deps.markers.release(self.caller.user);
        self.deps.users.send_if_here(self.caller.user, UserMessage::Detach { session: self.session });
    }
}

impl SessionState {
    /// Inserts a session without a connection unless it exists; returns whether it did. `stored` is its snapshot in the
    /// store.
    pub(super) fn insert(
        deps: &Arc<Dependencies>,
        session: SessionId,
        caller: Caller,
        snapshot: Snapshot,
        stored: Option<Box<Snapshot>>,
    ) -> bool {
        let away = AwaySince::default();
        let info = SessionInfo { caller, syncs: snapshot.intents.has(Intents::SYNC), away: away.clone() };
        let state = Self {
            deps: deps.clone(),
            session,
            actor: None,
            caller,
            snapshot,
            stored,
            connection: None,
            attached_at: Timestamp(0),
            visibility: Visibility::default(),
            watched: Vec::new(),
            member_list: None,
            pages: Pages::default(),
            stay: 0,
            away,
            over: false,
        };
        deps.registry.insert(session, info, Box::new(state))
    }

    async fn attach(&mut self, connection: Arc<dyn Connection>, caller: Caller, opening: Opening) {
        if self.over {
            // The session ended during the resume. Its state is saved, and the client retries.
            connection.close(CloseCode::GoingAway);
            return;
        }
        let asked_at = match &opening {
            Opening::Identify(_) => self.deps.env.now(),
            Opening::Resume(resume) => resume.asked_at,
        };
        if self.is_attached_since(asked_at) {
            // The client has abandoned this attempt, or else will retry.
            connection.close(CloseCode::GoingAway);
            return;
        }
        if let Some(old) = self.connection.take() {
            old.close(CloseCode::TakenUp);
            self.unsubscribe();
        }
        self.stay += 1;
        self.caller = caller;
        self.snapshot.device = caller.device;
        self.connection = Some(connection.clone());
        self.attached_at = asked_at;
        self.away.clear();
        // The first connection was announced when the session arrived.
        if self.stay > 1 {
            self.deps.users.expect(caller.user, self.session).await;
        }
        let resume = match opening {
            Opening::Identify(answer) => {
                connection.reply(*answer);
                None
            }
            Opening::Resume(resume) => Some(resume),
        };
        let (session, intents) = (self.session, self.snapshot.intents);
        let attach = UserMessage::Attach { session, connection: connection.clone(), intents };
        self.deps.users.send(caller.user, attach);
        if let Some(resume) = resume {
            self.resume(connection, resume).await;
        }
        // Skip the write if the stored snapshot is unchanged.
        if self.stored.take().is_none_or(|stored| *stored != self.snapshot) {
            self.deps.snapshots.pending.put(self.session, self.caller.user, self.snapshot.clone());
        }
    }

    /// Whether the current connection was requested after `asked_at`. A difference above [`ABANDONED_MAX_MS`] is
    /// attributed to a wrong clock.
    fn is_attached_since(&self, asked_at: Timestamp) -> bool {
        let lead_ms = self.attached_at.ms_since(asked_at);
        self.connection.is_some() && (1..=ABANDONED_MAX_MS).contains(&lead_ms)
    }

    fn detach(&mut self, connection: &Arc<dyn Connection>) {
        if !self.connection.as_ref().is_some_and(|mine| Arc::ptr_eq(mine, connection)) {
            return;
        }
        self.connection = None;
        self.away.set(self.deps.env.now());
        self.unsubscribe();
        self.deps.users.send_if_here(self.caller.user, UserMessage::Detach { session: self.session });
        let (stay, detached_for) = (self.stay, self.deps.env.config.detached_for);
        if let Some(actor) = &self.actor {
            actor.send_after(detached_for, move || Queued::uncounted(SessionMessage::Expire { stay }));
        }
    }

    /// Stops following and watching, and remembers what was followed.
    fn unsubscribe(&mut self) {
        self.deps.syncer.unfollow(self.caller.user, self.session);
        self.snapshot.rooms.keys().for_each(|room| self.unfollow(*room));
        self.visibility.set_hidden(false);
        self.stop_watching(|_| true);
        self.unwatch_members();
    }

    /// Changes the subscriptions and queues a snapshot.
    pub(super) fn change_rooms(&mut self, change: impl FnOnce(&mut BTreeMap<RoomId, Mode>)) {
        self.deps.snapshots.pending.change(self.session, self.caller.user, &mut self.snapshot, change);
    }

    pub(super) fn close(&mut self, code: CloseCode) {
        if let Some(connection) = self.connection.clone() {
            connection.close(code);
            self.detach(&connection);
        }
    }

    fn take_over(&mut self, asked_at: Option<Timestamp>, reply: oneshot::Sender<TakeOverOutcome>) {
        if asked_at.is_some_and(|asked_at| self.is_attached_since(asked_at)) {
            // The requesting node closes its connection.
            let _ = reply.send(TakeOverOutcome::Refused);
            return;
        }
        let snapshot = self.snapshot.clone();
        self.close(CloseCode::TakenUp);
        self.end();
        // A pending snapshot must not overwrite the other node's.
        self.deps.snapshots.pending.remove(self.session);
        // If the requester has timed out, it reads the stored snapshot instead.
        let _ = reply.send(TakeOverOutcome::Ended(snapshot));
    }

    /// Ends the session. Later resumes start a successor, and queued ones are told to retry.
    fn end(&mut self) {
        self.over = true;
        self.deps.registry.remove(self.session);
        // This fails only if the actor is already stopping.
        let _ = self.actor.as_ref().map(|actor| actor.drain());
    }
}
