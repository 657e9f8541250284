//! Signed-in devices and API tokens.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{DeviceId, UserId},
    time::Timestamp,
};

use crate::{error::StoreError, metadata::Session};

#[async_trait]
pub trait SessionStore: Send + Sync + Debug {
    /// Stores a new session.
    async fn create_session(&self, session: &Session) -> Result<(), StoreError>;
    /// A session, ended or not.
    async fn session(&self, id: DeviceId) -> Result<Option<Session>, StoreError> {
        Ok(self.sessions(&[id]).await?.pop())
    }
    /// The sessions among `ids` that exist, ended or not, in any order.
    async fn sessions(&self, ids: &[DeviceId]) -> Result<Vec<Session>, StoreError>;
    /// The sessions among `ids` that were not ended and whose account is enabled, with their users, in any order.
    async fn signed_in(&self, ids: &[DeviceId]) -> Result<Vec<(DeviceId, UserId)>, StoreError>;
    /// Sessions of a user that are valid at `now`, newest first, at most 1,000.
    async fn sessions_of(&self, user: UserId, now: Timestamp) -> Result<Vec<Session>, StoreError>;
    /// API tokens that are valid at `now`, optionally only those of `user`; by id after `after`, at most `limit`.
    async fn tokens(
        &self,
        user: Option<UserId>,
        now: Timestamp,
        after: Option<DeviceId>,
        limit: usize,
    ) -> Result<Vec<Session>, StoreError>;
    /// Replaces the refresh token if `old_hash` is still current and the session has not ended. Returns whether it did.
    /// The old hash becomes `previous`; a given `address` replaces the stored one.
    async fn rotate_session(
        &self,
        id: DeviceId,
        old_hash: &[u8; 32],
        new_hash: &[u8; 32],
        now: Timestamp,
        expires_at: Timestamp,
        address: Option<&str>,
    ) -> Result<bool, StoreError>;
    /// Records that a session was used. An earlier time changes nothing.
    async fn note_use(&self, id: DeviceId, now: Timestamp) -> Result<(), StoreError>;
    /// Ends a session; ending it again changes nothing.
    async fn end_session(&self, id: DeviceId, now: Timestamp) -> Result<(), StoreError>;
    /// Atomically ends all sessions of a user except `kept`, including API tokens if `tokens` is set. Returns those that
    /// were still valid.
    async fn end_sessions(
        &self,
        user: UserId,
        kept: Option<DeviceId>,
        tokens: bool,
        now: Timestamp,
    ) -> Result<Vec<DeviceId>, StoreError>;
}
