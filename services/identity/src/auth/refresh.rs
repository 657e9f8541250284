//! Refresh tokens: opaque and single-use, each exchanged for the next.
//!
//! A token is `SESSION.SECRET`: the session's id, then 32 bytes and a 16-byte tag in base64url. The first secret of
//! a session is random; each later one is an HMAC of its predecessor, under a key that only the store has. So a
//! client that lost the response and retries gets the same successor, on any node. The store keeps the SHA-256 of
//! the current and the previous secret, never a secret itself.
//!
//! # Invariants
//!
//! * The tag proves that a token was issued here. Someone who knows only a session's id cannot present a token that
//!   looks *used*, and so cannot end the session.
//! * [`judge`] ends a family exactly when an issued token is presented that is neither the current one nor, within
//!   [`REPEAT_MS`], the previous one. After a restore it may also be a later one: see `restored.rs`.

use std::fmt;

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hmac::Mac;
use hubbub_protocol::{ids::DeviceId, time::Timestamp};
use hubbub_storage::metadata::Session;
use sha2::{Digest, Sha256};

use super::mac::{HmacSha256, hmac};

/// How long a token that was just used may be presented again, in milliseconds.
pub const REPEAT_MS: u64 = 30_000;
const SECRET_BYTES: usize = 32;
const TAG_BYTES: usize = 16;

/// One refresh token, known to be ours.
#[derive(Clone, PartialEq, Eq)]
pub struct RefreshToken {
    /// Its session.
    pub sid: DeviceId,
    secret: [u8; SECRET_BYTES],
}

impl fmt::Debug for RefreshToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RefreshToken").field("sid", &self.sid).finish_non_exhaustive()
    }
}

impl RefreshToken {
    /// The first token of a session.
    #[must_use]
    pub fn first(sid: DeviceId) -> Self {
        Self { sid, secret: rand::random() }
    }

    /// The hash that the store keeps.
    #[must_use]
    pub fn hash(&self) -> [u8; 32] {
        Sha256::digest(self.secret).into()
    }
}

/// Creates, encodes and parses refresh tokens.
#[derive(Clone)]
pub struct RefreshTokens {
    key: HmacSha256,
}

impl fmt::Debug for RefreshTokens {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RefreshTokens")
    }
}

impl RefreshTokens {
    /// Accepts a key of any length; 32 bytes is best.
    #[must_use]
    pub fn new(key: &[u8]) -> Self {
        Self { key: hmac(key) }
    }

    fn mac(&self, purpose: &[u8], token: &RefreshToken) -> HmacSha256 {
        let mut mac = self.key.clone();
        mac.update(purpose);
        mac.update(&token.sid.raw().to_be_bytes());
        mac.update(&token.secret);
        mac
    }

    /// The successor of `token`: always the same.
    #[must_use]
    pub fn next(&self, token: &RefreshToken) -> RefreshToken {
        RefreshToken { sid: token.sid, secret: self.mac(b"next", token).finalize().into_bytes().into() }
    }

    /// The `jti` of the access token that goes with `token`: always the same.
    #[must_use]
    pub fn jti(&self, token: &RefreshToken) -> String {
        let bytes = self.mac(b"jti", token).finalize().into_bytes();
        URL_SAFE_NO_PAD.encode(&bytes[..TAG_BYTES])
    }

    /// The token as the client gets it.
    #[must_use]
    pub fn write(&self, token: &RefreshToken) -> String {
        let tag = self.mac(b"tag", token).finalize().into_bytes();
        let bytes = [&token.secret, &tag[..TAG_BYTES]].concat();
        format!("{}.{}", token.sid, URL_SAFE_NO_PAD.encode(bytes))
    }

    /// Parses a token; `None` if we did not issue it.
    #[must_use]
    pub fn read(&self, text: &str) -> Option<RefreshToken> {
        let (sid, rest) = text.split_once('.')?;
        let bytes = URL_SAFE_NO_PAD.decode(rest).ok()?;
        if bytes.len() != SECRET_BYTES + TAG_BYTES {
            return None;
        }
        let (secret, tag) = bytes.split_first_chunk()?;
        let token = RefreshToken { sid: sid.parse().ok()?, secret: *secret };
        self.mac(b"tag", &token).verify_truncated_left(tag).ok()?;
        Some(token)
    }
}

/// How to handle a presented refresh token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It is the current token: replace it.
    Rotate,
    /// It was just used, at this time: repeat that response.
    Repeat(Timestamp),
    /// It was used before: end the family.
    Reused,
    /// The session has ended: refuse.
    Ended,
}

/// Decides what to do at `now` with a token that we issued, given its `hash`.
#[must_use]
pub fn judge(session: &Session, hash: &[u8; 32], now: Timestamp) -> Verdict {
    if session.ended_at.is_some() || session.expires_at <= now {
        return Verdict::Ended;
    }
    if session.refresh_hash == *hash {
        return Verdict::Rotate;
    }
    match session.previous {
        Some((previous, used)) if previous == *hash && now.ms_since(used) <= REPEAT_MS => Verdict::Repeat(used),
        _ => Verdict::Reused,
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::UserId;

    use super::*;

    fn session(token: &RefreshToken) -> Session {
        Session::new(token.sid, UserId::from_raw(1), token.hash(), Timestamp(0), Timestamp(1_000_000))
    }

    fn rotated(mut session: Session, old: &RefreshToken, tokens: &RefreshTokens) -> Session {
        session.previous = Some((old.hash(), Timestamp(100)));
        session.refresh_hash = tokens.next(old).hash();
        session
    }

    #[test]
    fn token_round_trips_with_deterministic_successor() {
        let tokens = RefreshTokens::new(b"key");
        let first = RefreshToken::first(DeviceId::from_raw(9));
        let read = tokens.read(&tokens.write(&first)).expect("ours");
        assert_eq!(read, first);
        assert_eq!(tokens.next(&read), tokens.next(&first));
        assert_ne!(tokens.next(&first), first);
        assert_eq!(tokens.jti(&read), tokens.jti(&first));
    }

    #[test]
    fn forged_token_is_rejected() {
        let tokens = RefreshTokens::new(b"key");
        let first = RefreshToken::first(DeviceId::from_raw(9));
        let text = tokens.write(&first);
        let other = RefreshTokens::new(b"other").write(&first);
        let moved = text.replacen("0000000000009", "0000000000008", 1);
        let changed = if text.ends_with('A') { 'Q' } else { 'A' };
        let tampered = format!("{}{changed}", &text[..text.len() - 1]);
        let shortened = &text[..text.len() - 4];
        for forged in ["", ".", "x.y", &other, &moved, &tampered, shortened] {
            assert_eq!(tokens.read(forged), None, "{forged}");
        }
    }

    #[test]
    fn current_token_is_rotated() {
        let first = RefreshToken::first(DeviceId::from_raw(9));
        let verdict = judge(&session(&first), &first.hash(), Timestamp(5));
        assert_eq!(verdict, Verdict::Rotate);
    }

    #[test]
    fn used_token_is_accepted_for_30_seconds() {
        let tokens = RefreshTokens::new(b"key");
        let first = RefreshToken::first(DeviceId::from_raw(9));
        let session = rotated(session(&first), &first, &tokens);
        let at = |ms| judge(&session, &first.hash(), Timestamp(ms));
        assert_eq!(at(100), Verdict::Repeat(Timestamp(100)));
        assert_eq!(at(30_100), Verdict::Repeat(Timestamp(100)));
        assert_eq!(at(30_101), Verdict::Reused);
    }

    #[test]
    fn late_token_reuse_ends_family() {
        let tokens = RefreshTokens::new(b"key");
        let first = RefreshToken::first(DeviceId::from_raw(9));
        let second = tokens.next(&first);
        let session = rotated(rotated(session(&first), &first, &tokens), &second, &tokens);
        assert_eq!(judge(&session, &first.hash(), Timestamp(101)), Verdict::Reused);
    }

    #[test]
    fn ended_or_expired_session_refuses_refresh() {
        let first = RefreshToken::first(DeviceId::from_raw(9));
        let mut session = session(&first);
        assert_eq!(judge(&session, &first.hash(), Timestamp(1_000_000)), Verdict::Ended);
        session.ended_at = Some(Timestamp(1));
        assert_eq!(judge(&session, &first.hash(), Timestamp(5)), Verdict::Ended);
    }

    #[test]
    fn debug_output_omits_secret() {
        let token = RefreshToken { sid: DeviceId::from_raw(9), secret: [0xAB; 32] };
        assert!(!format!("{token:?}").contains("171"), "{token:?}");
    }
}
