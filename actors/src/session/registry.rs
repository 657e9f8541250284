//! The sessions in memory, found by user and by device.

use std::{
    collections::HashMap,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
};

use hubbub_protocol::{
    ids::{DeviceId, SessionId, UserId},
    time::Timestamp,
};
use parking_lot::Mutex;
use ractor::RpcReplyPort;
use smallvec::SmallVec;
use tokio::sync::oneshot;

use super::{SessionMessage, SessionStatus, opening::TakeOverOutcome};
use crate::{
    caller::Caller,
    registry::{ActorMessage, Registry, message::Index},
};

/// The sessions in memory.
pub type SessionRegistry = Registry<SessionMessage>;

impl ActorMessage for SessionMessage {
    type Key = SessionId;
    type Info = SessionInfo;
    type Index = SessionsOfUsers;
    type Status = SessionStatus;

    fn observe(reply: RpcReplyPort<SessionStatus>) -> Self {
        Self::Observe(reply)
    }
}

/// Session data that is readable without messaging its actor.
#[derive(Debug)]
pub struct SessionInfo {
    pub(super) caller: Caller,
    /// Whether it has the intent `sync`.
    pub(super) syncs: bool,
    pub(super) away: AwaySince,
}

/// When a session's client disconnected. Written by the actor, read by others.
#[derive(Debug, Clone, Default)]
pub(super) struct AwaySince(Arc<AtomicI64>);

impl AwaySince {
    /// Records a disconnect at `now`.
    pub(super) fn set(&self, now: Timestamp) {
        self.0.store(now.0.max(1), Ordering::Release);
    }

    /// Marks the client as connected.
    pub(super) fn clear(&self) {
        self.0.store(0, Ordering::Release);
    }

    fn get(&self) -> Option<Timestamp> {
        Some(Timestamp(self.0.load(Ordering::Acquire))).filter(|since| since.0 != 0)
    }
}

/// The sessions of each user who has one here.
#[derive(Debug, Default)]
pub struct SessionsOfUsers(Mutex<HashMap<UserId, SmallVec<[SessionId; 2]>>>);

impl Index<SessionId, SessionInfo> for SessionsOfUsers {
    fn insert(&self, session: SessionId, info: &SessionInfo) {
        self.0.lock().entry(info.caller.user).or_default().push(session);
    }

    fn remove(&self, session: SessionId, info: &SessionInfo) {
        let mut users = self.0.lock();
        if let Some(sessions) = users.get_mut(&info.caller.user) {
            sessions.retain(|other| *other != session);
            if sessions.is_empty() {
                users.remove(&info.caller.user);
            }
        }
    }
}

impl SessionRegistry {
    /// The user and device of a session in memory.
    #[must_use]
    pub fn caller(&self, session: SessionId) -> Option<Caller> {
        self.with_info(session, |info| info.caller)
    }

    /// The users with a session here, each once.
    #[must_use]
    pub fn users(&self) -> Vec<UserId> {
        self.index().0.lock().keys().copied().collect()
    }

    /// The users with a session that lacks the intent `sync`, and must be told to reload its lists.
    #[must_use]
    pub fn users_without_sync(&self) -> Vec<UserId> {
        let mut users = self.filter_map(|_, info| (!info.syncs).then_some(info.caller.user));
        users.sort_unstable();
        users.dedup();
        users
    }

    /// The sessions of a user.
    #[must_use]
    pub fn of_user(&self, user: UserId) -> Vec<SessionId> {
        self.index().0.lock().get(&user).map(|sessions| sessions.to_vec()).unwrap_or_default()
    }

    /// Sends a message to every session of a user.
    pub fn send_to_user(&self, user: UserId, mut message: impl FnMut() -> SessionMessage) {
        for session in self.of_user(user) {
            let _ = self.send(session, message());
        }
    }

    /// Ends every session of a signed-in device.
    pub fn sign_out(&self, device: DeviceId) {
        for session in self.filter_map(|session, info| (info.caller.device == device).then_some(session)) {
            let _ = self.send(session, SessionMessage::SignOut);
        }
    }

    /// Up to `sessions` disconnected sessions, oldest disconnect first.
    #[must_use]
    pub fn longest_away(&self, sessions: usize) -> Vec<SessionId> {
        let mut away = self.filter_map(|session, info| Some((info.away.get()?, session)));
        away.sort_unstable_by_key(|(since, _)| *since);
        away.into_iter().take(sessions).map(|(_, session)| session).collect()
    }

    /// Puts idle connected sessions to rest; called once a second.
    pub fn rest_quiet(&self) {
        self.rest_if_idle(|info| info.away.get().is_none());
    }

    /// Ends a session that was resumed on another node, unless its client reconnected here later; `None` if it is not
    /// on this node.
    pub(crate) async fn take_over(
        &self,
        session: SessionId,
        user: UserId,
        asked_at: Option<Timestamp>,
    ) -> Option<TakeOverOutcome> {
        self.caller(session).filter(|caller| caller.user == user)?;
        let (reply, wait) = oneshot::channel();
        self.send(session, SessionMessage::TakeOver { asked_at, reply }).ok()?;
        wait.await.ok()
    }
}
