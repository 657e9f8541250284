//! Keeps people signed in when the store is restored from a backup.
//!
//! A restored session expects the refresh token from the time of the backup, but its client has rotated that since.
//! The client's token carries our tag, so it was issued here, either before or after the stored one. Successors can
//! be computed: a token that leads to the stored one is older, and was already used. Any other is newer, and
//! replaces it.
//!
//! # Invariants
//!
//! * Only a valid session that has not been rotated since the restore catches up. From then on reuse is detected as
//!   usual: if two clients hold different tokens, the second to present one ends the session.
//! * A session missing from the backup is never recreated. Its token names no user, and the restore may be meant to
//!   undo exactly that sign-in.

use std::time::Duration;

use hubbub_protocol::time::Timestamp;
use hubbub_storage::{StoreError, metadata::Session};

use super::{
    Auth,
    refresh::{RefreshToken, RefreshTokens},
};

/// Minimum number of successors to try; each takes under a microsecond.
const STEPS_MIN: u64 = 4_096;
/// Additional successors per access token lifetime in the session's age. A client rotates about once per lifetime.
const STEPS_PER_LIFETIME: u64 = 4;
/// Maximum number of successors to try: over ten years of rotating every 15 minutes.
const STEPS_MAX: u64 = 400_000;
/// Successors computed before other tasks get a turn.
const STEPS_AT_ONCE: u64 = 256;

/// When the stored refresh token of `session` was issued.
fn rotated_at(session: &Session) -> Timestamp {
    session.previous.map_or(session.created_at, |(_, at)| at)
}

/// An upper estimate of how often `session` has been rotated.
fn rotations_max(session: &Session, access_ttl: Duration) -> u64 {
    let lifetimes = rotated_at(session).ms_since(session.created_at) / 1_000 / access_ttl.as_secs().max(1);
    STEPS_MIN.saturating_add(lifetimes.saturating_mul(STEPS_PER_LIFETIME)).min(STEPS_MAX)
}

/// Whether one of the next `steps` successors of `token` has `hash`.
async fn leads_to(tokens: &RefreshTokens, token: &RefreshToken, hash: &[u8; 32], steps: u64) -> bool {
    let mut token = token.clone();
    for step in 1..=steps {
        token = tokens.next(&token);
        if token.hash() == *hash {
            return true;
        }
        if step % STEPS_AT_ONCE == 0 {
            tokio::task::yield_now().await;
        }
    }
    false
}

impl Auth {
    /// When the store was last restored from a backup, if ever.
    #[must_use]
    pub fn restored_at(&self) -> Option<Timestamp> {
        self.parts.restored_at
    }

    /// Whether `token`, which differs from the one stored in `session`, was issued after the backup was taken.
    pub(super) async fn is_newer_than_backup(&self, session: &Session, token: &RefreshToken) -> bool {
        let parts = &*self.parts;
        if parts.restored_at.is_none_or(|restored_at| rotated_at(session) >= restored_at) {
            return false;
        }
        let steps = rotations_max(session, parts.config.access_ttl);
        !leads_to(&parts.refresh, token, &session.refresh_hash, steps).await
    }

    /// Stores `token` as the current token of `session`, unless another request has changed it in the meantime.
    pub(super) async fn catch_up(&self, session: &Session, token: &RefreshToken) -> Result<(), StoreError> {
        // Keep the old timestamp: otherwise the replaced token would count as just used, and could be presented
        // again.
        let (at, ends) = (rotated_at(session), session.expires_at);
        let hash = token.hash();
        self.store().rotate_session(session.id, &session.refresh_hash, &hash, at, ends, None).await.map(drop)
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::{DeviceId, UserId};

    use super::*;

    #[tokio::test]
    async fn token_leads_only_to_successors() {
        let tokens = RefreshTokens::new(b"key");
        let first = RefreshToken::first(DeviceId::from_raw(9));
        let later = (0..1_000).fold(first.clone(), |token, _| tokens.next(&token));
        assert!(leads_to(&tokens, &first, &later.hash(), 1_000).await);
        assert!(!leads_to(&tokens, &later, &first.hash(), STEPS_MIN).await);
    }

    #[test]
    fn rotation_bound_covers_always_online_session() {
        let access_ttl = Duration::from_secs(900);
        for days in [0_u32, 1, 30, 365, 3_650] {
            let session = Session {
                previous: Some(([0; 32], Timestamp(i64::from(days) * 86_400_000))),
                ..Session::new(DeviceId::from_raw(9), UserId::from_raw(1), [1; 32], Timestamp(0), Timestamp(0))
            };
            assert!(rotations_max(&session, access_ttl) > u64::from(days) * 96, "{days} days");
        }
    }
}
