//! Tokens for programs: named sessions with a fixed expiry.

use std::time::Duration;

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{DeviceId, UserId},
    names, rest,
    time::Timestamp,
};
use hubbub_storage::metadata::{Session, User};

use super::{
    Auth, LASTING_TTL_MAX,
    accounts::unavailable,
    sessions::{Device, NewSession},
};

/// Maximum tokens per user; operators can create more.
const TOKENS_MAX: usize = 100;
/// Lifetime of a token without an explicit expiry.
pub const DEFAULT_LIFE: Duration = Duration::from_secs(90 * 24 * 3_600);

/// The lifetime of a token that expires at `expires_at`.
///
/// # Errors
/// `bad_request` for one that would be over, or last for longer than [`LASTING_TTL_MAX`].
pub fn life_until(expires_at: Timestamp, now: Timestamp) -> Result<Duration, Refusal> {
    if expires_at <= now {
        return Err(Refusal::field("expires_at", format!("{expires_at} is over already: give a time to come")));
    }
    let life = Duration::from_millis(expires_at.ms_since(now)).max(Duration::from_secs(1));
    if life <= LASTING_TTL_MAX {
        return Ok(life);
    }
    Err(Refusal::field("expires_at", "a token can last for 365 days at most"))
}

impl Auth {
    /// Creates a token for `user` with this `name` and lifetime.
    ///
    /// # Errors
    /// `bad_request` for what is no name, and those of [`Auth::begin`].
    pub async fn make_token(
        &self,
        user: &User,
        name: &str,
        life: Duration,
        device: Device<'_>,
    ) -> Result<(Session, rest::SignedIn), Refusal> {
        let made = NewSession { name: name.to_owned(), address: device.address(), life, token: true };
        self.start(user, made).await
    }

    /// Creates a token for the caller.
    ///
    /// # Errors
    /// `forbidden` for a program, `conflict` for who has very many, and those of [`Auth::make_token`].
    pub async fn make_own_token(
        &self,
        (user, sid): (UserId, DeviceId),
        name: String,
        life: Duration,
        device: Device<'_>,
    ) -> Result<(Session, rest::SignedIn), Refusal> {
        let name = names::checked("name", name)?;
        let asks = self.store().session(sid).await.map_err(unavailable)?;
        if asks.is_none_or(|session| session.token) {
            let message = "a token makes no other: sign in with a password for that";
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        if self.tokens(Some(user), None, TOKENS_MAX).await?.len() >= TOKENS_MAX {
            let message = format!("you have {TOKENS_MAX} tokens: revoke one that is not needed any more");
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        let user = self.enabled(user).await?;
        self.make_token(&user, &name, life, device).await
    }

    /// Lists up to `limit` valid tokens with ids after `after`, for one user or for all.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn tokens(
        &self,
        user: Option<UserId>,
        after: Option<DeviceId>,
        limit: usize,
    ) -> Result<Vec<Session>, Refusal> {
        self.store().tokens(user, self.now(), after, limit).await.map_err(unavailable)
    }

    /// Revokes a token. If `user` is given, the token must be theirs.
    ///
    /// # Errors
    /// `not_found` for one that is unknown or over, `unavailable`.
    pub async fn revoke_token(&self, id: DeviceId, user: Option<UserId>) -> Result<Session, Refusal> {
        let known = self.store().session(id).await.map_err(unavailable)?;
        let token = known.filter(|session| session.token && user.is_none_or(|user| user == session.user));
        let token = token.ok_or_else(|| Refusal::not_found("token"))?;
        let over = match token.ended_at {
            Some(at) => Some(format!("was revoked already, at {at}")),
            None if token.expires_at <= self.now() => Some(format!("is over since {}", token.expires_at)),
            None => None,
        };
        if let Some(over) = over {
            return Err(Refusal::new(ErrorCode::NotFound, format!("the token `{}` {over}", token.device)));
        }
        self.end(id).await?;
        tracing::info!(user.id = %token.user, session.id = %id, "revoked a token of account {}", token.user);
        Ok(token)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_expiry_must_be_within_next_year() {
        let now = Timestamp(1_800_000_000_000);
        let day_ms = 24 * 3_600 * 1_000;
        assert_eq!(life_until(now.plus_ms(day_ms), now), Ok(Duration::from_secs(24 * 3_600)));
        for wrong in [now, now.plus_ms(-1), now.plus_ms(366 * day_ms)] {
            assert_eq!(life_until(wrong, now).expect_err("refused").field.as_deref(), Some("expires_at"));
        }
    }
}
