//! [`SessionStore`] in memory.

use std::{
    cmp::Reverse,
    ops::Bound::{Excluded, Unbounded},
};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{DeviceId, UserId},
    time::Timestamp,
};

use super::{MemStore, metadata::distinct};
use crate::{error::StoreError, metadata::Session, sessions::SessionStore};

/// The most sessions that one call returns.
const LIST_MAX: usize = 1_000;

#[async_trait]
impl SessionStore for MemStore {
    async fn create_session(&self, session: &Session) -> Result<(), StoreError> {
        let metadata = &mut self.write("a session").await?.metadata;
        if metadata.sessions.contains_key(&session.id) {
            return Err(StoreError::Taken { what: "the id" });
        }
        metadata.sessions.insert(session.id, session.clone());
        Ok(())
    }

    async fn sessions(&self, ids: &[DeviceId]) -> Result<Vec<Session>, StoreError> {
        let metadata = &self.read("sessions").await?.metadata;
        Ok(distinct(ids).filter_map(|id| metadata.sessions.get(id)).cloned().collect())
    }

    async fn signed_in(&self, ids: &[DeviceId]) -> Result<Vec<(DeviceId, UserId)>, StoreError> {
        let metadata = &self.read("sessions").await?.metadata;
        let is_valid = |session: &&Session| {
            session.ended_at.is_none() && metadata.users.get(&session.user).is_some_and(|user| !user.disabled)
        };
        let valid = distinct(ids).filter_map(|id| metadata.sessions.get(id)).filter(is_valid);
        Ok(valid.map(|session| (session.id, session.user)).collect())
    }

    async fn sessions_of(&self, user: UserId, now: Timestamp) -> Result<Vec<Session>, StoreError> {
        let metadata = &self.read("sessions").await?.metadata;
        let sessions = metadata.sessions.values();
        let live = sessions.filter(|session| session.user == user && session.ended_at.is_none());
        let mut live: Vec<Session> = live.filter(|session| session.expires_at > now).cloned().collect();
        live.sort_by_key(|session| Reverse((session.created_at, session.id)));
        live.truncate(LIST_MAX);
        Ok(live)
    }

    async fn tokens(
        &self,
        user: Option<UserId>,
        now: Timestamp,
        after: Option<DeviceId>,
        limit: usize,
    ) -> Result<Vec<Session>, StoreError> {
        let metadata = &self.read("tokens").await?.metadata;
        let sessions = metadata.sessions.range((after.map_or(Unbounded, Excluded), Unbounded));
        let good = sessions.map(|(_, session)| session).filter(|session| {
            session.token
                && session.ended_at.is_none()
                && session.expires_at > now
                && user.is_none_or(|user| session.user == user)
        });
        Ok(good.take(limit).cloned().collect())
    }

    async fn rotate_session(
        &self,
        id: DeviceId,
        old_hash: &[u8; 32],
        new_hash: &[u8; 32],
        now: Timestamp,
        expires_at: Timestamp,
        address: Option<&str>,
    ) -> Result<bool, StoreError> {
        let metadata = &mut self.write("a session").await?.metadata;
        let Some(session) = metadata.sessions.get_mut(&id) else {
            return Ok(false);
        };
        if session.ended_at.is_some() || session.refresh_hash != *old_hash {
            return Ok(false);
        }
        session.previous = Some((*old_hash, now));
        session.refresh_hash = *new_hash;
        session.used_at = now;
        session.expires_at = expires_at;
        session.address = address.map(str::to_owned).or(session.address.take());
        Ok(true)
    }

    async fn note_use(&self, id: DeviceId, now: Timestamp) -> Result<(), StoreError> {
        if let Some(session) = self.write("a session").await?.metadata.sessions.get_mut(&id) {
            session.used_at = session.used_at.max(now);
        }
        Ok(())
    }

    async fn end_session(&self, id: DeviceId, now: Timestamp) -> Result<(), StoreError> {
        let metadata = &mut self.write("a session").await?.metadata;
        if let Some(session) = metadata.sessions.get_mut(&id) {
            session.ended_at.get_or_insert(now);
        }
        Ok(())
    }

    async fn end_sessions(
        &self,
        user: UserId,
        kept: Option<DeviceId>,
        tokens: bool,
        now: Timestamp,
    ) -> Result<Vec<DeviceId>, StoreError> {
        let sessions = &mut self.write("sessions").await?.metadata.sessions;
        let mut ended = Vec::new();
        for session in sessions.values_mut().filter(|known| known.user == user && known.ended_at.is_none()) {
            if Some(session.id) != kept && (tokens || !session.token) {
                session.ended_at = Some(now);
                ended.extend((session.expires_at > now).then_some(session.id));
            }
        }
        Ok(ended)
    }
}
