//! Begins sessions, resumes them and ends them.

use std::sync::Arc;

use hubbub_protocol::{
    error::{CloseCode, Refusal},
    ids::{DeviceId, RoomId, Seq, SessionId, UserId},
    op::{Intents, Op},
    time::Timestamp,
};

use super::{
    Dependencies, SessionMessage,
    answering::span_of,
    arrival::Arrival,
    identified::Identified,
    opening::{Opening, Resume},
    prefetch::prefetch,
    snapshot::Snapshot,
    snapshots::KEEP_MS,
    state::SessionState,
    threads,
};
use crate::{
    caller::Caller,
    connection::Connection,
    env::Counters,
    markers,
    peers::wire::{SignOut, TakeOver, TakeOverReply},
};

/// Begins, resumes and ends sessions.
#[derive(Debug, Clone)]
pub struct Sessions {
    deps: Arc<Dependencies>,
}

/// A session, for the edge that holds its connection.
#[derive(Debug, Clone)]
pub struct SessionHandle {
    deps: Arc<Dependencies>,
    session: SessionId,
}

impl SessionHandle {
    /// Submits a request; the response arrives on the connection.
    pub fn request(&self, id: u32, op: Op) {
        let span = span_of(&op);
        // A session that has just ended has closed its connection.
        let _ = self.deps.registry.send(self.session, SessionMessage::Request { id, op, span });
    }

    /// Reports that the connection is gone. The session waits for its client to reconnect.
    pub fn disconnected(&self, connection: &Arc<dyn Connection>) {
        let detach = SessionMessage::Detach { connection: connection.clone() };
        let _ = self.deps.registry.send(self.session, detach);
    }
}

impl Sessions {
    pub(crate) const fn new(deps: Arc<Dependencies>) -> Self {
        Self { deps }
    }

    /// Begins a session and answers request `re`.
    ///
    /// # Errors
    /// The code to close the connection with.
    pub async fn identify(
        &self,
        connection: Arc<dyn Connection>,
        re: u32,
        caller: Caller,
        device: String,
        intents: Intents,
    ) -> Result<SessionHandle, CloseCode> {
        let session = SessionId::from_raw(self.deps.env.next_id());
        let arrival = Arrival::new(&self.deps, session, caller.user);
        let identified = self.identified(&arrival, session, caller, intents).await.map_err(|refusal| {
            tracing::warn!(user.id = %caller.user, device = %device, "could not begin a session: {refusal}");
            CloseCode::GoingAway
        })?;
        let snapshot = Snapshot { device: caller.device, intents, rooms: Arc::default() };
        self.insert(arrival, session, caller, snapshot, None);
        let opening = Opening::Identify(Box::new(identified.answer(re)));
        let _ = self.deps.registry.send(session, SessionMessage::Attach { connection, caller, opening });
        Counters::add(&self.deps.env.counters.sessions_begun, 1);
        Ok(SessionHandle { deps: self.deps.clone(), session })
    }

    /// Resumes a session on a new connection, and answers request `re` with what the client missed.
    ///
    /// A client that gave up waiting and reconnected elsewhere keeps the session there: of two competing requests,
    /// the later one wins regardless of which is served first. This request was made at `asked_at`.
    ///
    /// # Errors
    /// The code to close the connection with: 4007 if the session is unknown, 4012 if another connection has it.
    pub async fn resume(
        &self,
        connection: Arc<dyn Connection>,
        asked_at: Timestamp,
        re: u32,
        caller: Caller,
        token: &str,
        cursors: Vec<(RoomId, Seq)>,
    ) -> Result<SessionHandle, CloseCode> {
        let (session, user) = self.deps.env.ports.tokens.open(token).ok_or(CloseCode::SessionUnknown)?;
        if user != caller.user {
            return Err(CloseCode::SessionUnknown);
        }
        match self.deps.registry.caller(session) {
            Some(known) if known.device == caller.device => {
                if !self.deps.markers.is_current(user) {
                    // If this fails, the markers in memory are still the best available.
                    drop(Arrival::new(&self.deps, session, user).load().await);
                }
            }
            Some(_) => return Err(CloseCode::SessionUnknown),
            None => self.restore(session, caller, asked_at).await?,
        }
        let opening = Opening::Resume(Resume { re, asked_at, token: token.to_owned(), cursors });
        // If the session has just ended, it is restored when the client retries.
        let attach = SessionMessage::Attach { connection, caller, opening };
        self.deps.registry.send(session, attach).map_err(|_| CloseCode::GoingAway)?;
        Counters::add(&self.deps.env.counters.sessions_resumed, 1);
        Ok(SessionHandle { deps: self.deps.clone(), session })
    }

    /// Restores a session from another node or from before a restart.
    async fn restore(&self, session: SessionId, caller: Caller, asked_at: Timestamp) -> Result<(), CloseCode> {
        prefetch(&self.deps, session, caller);
        let newest = match self.deps.snapshots.pending.get(session) {
            Some(pending) => Some(pending),
            None => self.take_over(session, caller.user, asked_at).await?,
        };
        let stored = match newest {
            Some(_) => None,
            None => self.deps.snapshots.stored(session).await.map_err(|_| CloseCode::GoingAway)?,
        };
        // A snapshot expires [`KEEP_MS`] after it was last written.
        let lasts = |saved_at: Timestamp| self.deps.env.now().ms_since(saved_at).cast_signed() < KEEP_MS / 2;
        let is_stored = stored.as_ref().filter(|(_, saved_at)| lasts(*saved_at));
        let is_stored = is_stored.map(|(snapshot, _)| Box::new(snapshot.clone()));
        let snapshot = match newest.or(stored.map(|(snapshot, _)| snapshot)) {
            Some(snapshot) if snapshot.device == caller.device => snapshot,
            Some(_) => return Err(CloseCode::SessionUnknown),
            None => Snapshot { device: caller.device, intents: Intents::ALL, rooms: Arc::default() },
        };
        let arrival = Arrival::new(&self.deps, session, caller.user);
        arrival.load().await.map_err(|_| CloseCode::GoingAway)?;
        self.insert(arrival, session, caller, snapshot, is_stored);
        Ok(())
    }

    /// Takes the session over from any other node that has it, closing its connection with 4011. A node refuses if
    /// the client has since reconnected to it.
    async fn take_over(
        &self,
        session: SessionId,
        user: UserId,
        asked_at: Timestamp,
    ) -> Result<Option<Snapshot>, CloseCode> {
        let answers = self.deps.peers.request_all::<TakeOverReply>(&TakeOver { session, user, asked_at }).await;
        if answers.iter().any(|(_, answer)| answer.refused) {
            return Err(CloseCode::GoingAway);
        }
        Ok(answers.into_iter().find_map(|(_, answer)| Snapshot::decode(&answer.snapshot?)))
    }

    /// Inserts a session, which takes over the markers of `arrival`. An existing session already holds them.
    fn insert(
        &self,
        arrival: Arrival<'_>,
        session: SessionId,
        caller: Caller,
        snapshot: Snapshot,
        stored: Option<Box<Snapshot>>,
    ) {
        if SessionState::insert(&self.deps, session, caller, snapshot, stored) {
            arrival.keep();
        }
    }

    /// The answer to `identify`.
    async fn identified(
        &self,
        arrival: &Arrival<'_>,
        session: SessionId,
        caller: Caller,
        intents: Intents,
    ) -> Result<Identified, Refusal> {
        let metadata_cache = &self.deps.metadata_cache;
        let user = metadata_cache.user(caller.user).await?.ok_or_else(|| Refusal::not_found("user"))?;
        arrival.load().await?;
        let threads = threads::with_mentions(&self.deps, caller.user).await?;
        let (mut communities, mut rooms, mut markers) = (Vec::new(), Vec::new(), Vec::new());
        if !intents.has(Intents::SYNC) {
            communities = metadata_cache.communities_with_permissions(caller.user).await?;
            let visible = metadata_cache.visible_rooms(caller.user).await?;
            let ids: Vec<RoomId> = visible.iter().map(|room| room.id).collect();
            let activity = metadata_cache.heads.activity(&ids).await?;
            markers = self.deps.markers.of_all(caller.user, ids.into_iter());
            for ((marker, room), metadata) in markers.iter_mut().zip(&activity).zip(&visible) {
                if metadata.is_declined_by(caller.user) {
                    *marker = (room.head, 0);
                }
                marker.0 = markers::read_up_to(caller.user, *marker, room.head, room.newest);
            }
            rooms = visible.into_iter().zip(activity.iter().map(|room| room.head)).collect();
        }
        let session = self.deps.env.ports.tokens.mint(session, caller.user);
        let user = metadata_cache.user_brief(caller.user, &user).await?;
        Ok(Identified { session, user, communities, rooms, markers, threads })
    }

    /// Ends every session of a signed-in device, on every node, and closes its connections with 4010.
    pub fn sign_out(&self, device: DeviceId) {
        self.deps.peers.send_to_all(&SignOut { device });
        self.deps.registry.sign_out(device);
    }

    /// Sessions in memory, connected or not.
    #[must_use]
    pub fn count(&self) -> usize {
        self.deps.registry.count()
    }

    /// Tells every client to reconnect after about `after_ms`, at staggered times, and closes its connection.
    pub fn drain(&self, after_ms: u64) {
        let sessions = self.deps.registry.keys();
        let count = sessions.len().max(1) as u64;
        for (at, session) in (0_u64..).zip(sessions) {
            let spread_ms = after_ms / 2 + after_ms * at / count;
            let _ = self.deps.registry.send(session, SessionMessage::Drain { after_ms: spread_ms });
        }
    }
}
