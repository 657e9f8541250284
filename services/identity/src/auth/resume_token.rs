//! Tokens for resuming a client session. They are authenticated, but not encrypted.
//!
//! A token is the session's number, its user and an HMAC-SHA256 over both under a key that all nodes
//! share through the store; it outlives a restart of any node, but not a restore, which replaces the key.
//! It proves nothing alone: `resume` takes it together with an access token of the same user.

use std::fmt;

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hmac::Mac;
use hubbub_actors::session::SessionTokens;
use hubbub_base::store::record;
use hubbub_protocol::ids::{SessionId, UserId};
use hubbub_storage::{Store, StoreError};

use super::mac::{HmacSha256, hmac};

/// The name under which the store keeps the key.
pub const KEY: &str = "resume-key";
/// Session and user, eight bytes each, then the tag.
const TOKEN_BYTES: usize = 8 + 8 + 16;

/// Seals and opens resume tokens.
#[derive(Clone)]
pub struct ResumeTokens {
    key: HmacSha256,
}

impl fmt::Debug for ResumeTokens {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ResumeTokens")
    }
}

impl ResumeTokens {
    /// Loads the cluster's key from the store, generating it on the first start.
    ///
    /// # Errors
    /// [`StoreError::Read`], [`StoreError::Write`].
    pub async fn load(store: &dyn Store) -> Result<Self, StoreError> {
        Ok(Self::new(&record::key_or(store, KEY, rand::random(), "clients then reload their rooms once").await?))
    }

    #[must_use]
    pub fn new(key: &[u8]) -> Self {
        Self { key: hmac(key) }
    }

    fn mac(&self, named: &[u8]) -> HmacSha256 {
        let mut mac = self.key.clone();
        mac.update(named);
        mac
    }

    /// Seals a session of `user`.
    #[must_use]
    pub fn seal(&self, session: SessionId, user: UserId) -> String {
        let named = [session.raw().to_be_bytes(), user.raw().to_be_bytes()].concat();
        let tag = self.mac(&named).finalize().into_bytes();
        URL_SAFE_NO_PAD.encode([&named, &tag[..16]].concat())
    }

    /// The session and user of a token that was sealed here; `None` for any other text.
    #[must_use]
    pub fn unseal(&self, token: &str) -> Option<(SessionId, UserId)> {
        let bytes = URL_SAFE_NO_PAD.decode(token).ok()?;
        if bytes.len() != TOKEN_BYTES {
            return None;
        }
        let (named, tag) = bytes.split_at(16);
        self.mac(named).verify_truncated_left(tag).ok()?;
        let (session, user) = named.split_first_chunk::<8>()?;
        let user = u64::from_be_bytes(user.try_into().ok()?);
        Some((SessionId::from_raw(u64::from_be_bytes(*session)), UserId::from_raw(user)))
    }
}

impl SessionTokens for ResumeTokens {
    fn mint(&self, session: SessionId, user: UserId) -> String {
        self.seal(session, user)
    }

    fn open(&self, token: &str) -> Option<(SessionId, UserId)> {
        self.unseal(token)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resume_token_round_trips_and_forgery_is_rejected() {
        let tokens = ResumeTokens::new(b"key");
        let user = UserId::from_raw(42);
        let session = SessionId::from_raw(u64::MAX);
        let token = tokens.seal(session, user);
        assert_eq!(tokens.unseal(&token), Some((session, user)));
        assert_eq!(ResumeTokens::new(b"other").unseal(&token), None);
        let mut bytes = URL_SAFE_NO_PAD.decode(&token).expect("base64");
        for at in 0..bytes.len() {
            bytes[at] ^= 1;
            assert_eq!(tokens.unseal(&URL_SAFE_NO_PAD.encode(&bytes)), None);
            bytes[at] ^= 1;
        }
        for forged in ["", "x", "😀", &token[1..]] {
            assert_eq!(tokens.unseal(forged), None);
        }
    }
}
