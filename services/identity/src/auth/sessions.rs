//! Beginning, refreshing and ending sessions.

use std::{net::IpAddr, time::Duration};

use hubbub_actors::briefs::user_brief;
use hubbub_protocol::{
    error::Refusal,
    ids::{DeviceId, UserId},
    rest,
    time::Timestamp,
};
use hubbub_storage::{
    StoreError,
    metadata::{Session, User},
    refusal::store_refusal,
};

use super::{
    Auth,
    refresh::{RefreshToken, Verdict, judge},
    token::{self, ACCESS_TTL_MAX, Claims},
    unauthorized,
};

/// Maximum characters kept of a device name. Browsers put their own name at the end of 80 to 200 characters.
const DEVICE_CHARS_KEPT: usize = 256;
/// How many ended sessions are sent to other nodes before waiting; far fewer than a link can queue.
const SIGN_OUT_BATCH: usize = 256;

/// The device that signs in or refreshes a session.
#[derive(Debug, Clone, Copy, Default)]
pub struct Device<'a> {
    /// Its self-reported name; for a browser, the whole `User-Agent`, truncated to 256 characters.
    pub name: &'a str,
    /// Its address, if it connected over a network.
    pub address: Option<IpAddr>,
}

impl Device<'_> {
    /// The address in canonical text form.
    pub(super) fn address(&self) -> Option<String> {
        self.address.map(|address| address.to_canonical().to_string())
    }
}

/// A session that is about to begin.
pub(super) struct NewSession {
    pub(super) name: String,
    pub(super) address: Option<String>,
    /// How long its first access token lives.
    pub(super) life: Duration,
    /// Whether this is a program's token, in which case the session ends when the token expires.
    pub(super) token: bool,
}

/// How much longer a session lasts.
fn remaining(session: &Session, now: Timestamp) -> Duration {
    Duration::from_millis(session.expires_at.ms_since(now))
}

fn after(now: Timestamp, life: Duration) -> Timestamp {
    now.plus_ms(i64::try_from(life.as_millis()).unwrap_or(i64::MAX))
}

impl Auth {
    fn refresh_ends(&self, now: Timestamp) -> Timestamp {
        after(now, self.parts.config.refresh_ttl)
    }

    /// Builds the response for the token `refresh`, which took effect at `issued`, with an access token valid for
    /// `life`. The same inputs give the same response, because EdDSA signatures are deterministic.
    async fn answer(
        &self,
        user: &User,
        refresh: &RefreshToken,
        issued: Timestamp,
        life: Duration,
    ) -> Result<rest::SignedIn, Refusal> {
        let parts = &*self.parts;
        let ttl_s = life.as_secs();
        let iat = issued.0.div_euclid(1_000);
        let claims = Claims {
            iss: parts.config.issuer.clone(),
            aud: parts.config.audience.clone(),
            sub: user.id,
            exp: iat.saturating_add_unsigned(ttl_s),
            iat,
            jti: parts.refresh.jti(refresh),
            sid: refresh.sid,
        };
        let keys = parts.keys.at(issued).await;
        let keys = keys.map_err(|error| store_refusal(&error))?;
        let key = if life <= ACCESS_TTL_MAX { keys.current() } else { keys.lasting() };
        let access_token = token::sign(&claims, key);
        Ok(rest::SignedIn {
            user: user_brief(user),
            access_token,
            refresh_token: parts.refresh.write(refresh),
            expires_in: ttl_s,
        })
    }

    /// Begins a session for `user` on `device`.
    ///
    /// # Errors
    /// `unauthorized` if the user is disabled or is being disabled; `unavailable`.
    pub async fn begin(&self, user: &User, device: Device<'_>) -> Result<rest::SignedIn, Refusal> {
        self.start(user, self.new_session(device)).await.map(|(_, signed)| signed)
    }

    /// Like [`Auth::begin`], but also returns the session's id.
    pub(crate) async fn begin_session(
        &self,
        user: &User,
        device: Device<'_>,
    ) -> Result<(DeviceId, rest::SignedIn), Refusal> {
        self.start(user, self.new_session(device)).await.map(|(session, signed)| (session.id, signed))
    }

    /// Prepares a session for a sign-in on `device`.
    pub(super) fn new_session(&self, device: Device<'_>) -> NewSession {
        let name = device.name.chars().take(DEVICE_CHARS_KEPT).collect();
        NewSession { name, address: device.address(), life: self.parts.config.access_ttl, token: false }
    }

    pub(super) async fn start(
        &self,
        user: &User,
        NewSession { name, address, life, token }: NewSession,
    ) -> Result<(Session, rest::SignedIn), Refusal> {
        let now = self.now();
        let refresh = RefreshToken::first(DeviceId::from_raw(self.next_id()));
        let session = Session {
            device: name,
            address,
            token,
            ..Session::new(
                refresh.sid,
                user.id,
                refresh.hash(),
                now,
                if token { after(now, life) } else { self.refresh_ends(now) },
            )
        };
        let created = self.store().create_session(&session).await;
        created.map_err(|error| store_refusal(&error))?;
        // Disabling a user ends only existing sessions, so check again now that ours exists.
        self.enabled(user.id).await?;
        let signed = self.answer(user, &refresh, now, life).await?;
        Ok((session, signed))
    }

    pub(crate) async fn enabled(&self, id: UserId) -> Result<User, Refusal> {
        let user = self.store().user(id).await;
        user.map_err(|error| store_refusal(&error))?.filter(|user| !user.disabled).ok_or_else(unauthorized)
    }

    /// Rotates a refresh token. `address` is the client's address; for `key`, see `renewal_keys.rs`.
    ///
    /// # Errors
    /// `unauthorized` for an invalid token. Reusing a token revokes its whole family.
    pub async fn refresh(
        &self,
        text: &str,
        address: Option<IpAddr>,
        key: Option<&str>,
    ) -> Result<rest::SignedIn, Refusal> {
        let old = self.parts.refresh.read(text).ok_or_else(unauthorized)?;
        let lost = |error: StoreError| store_refusal(&error);
        let address = Device { name: "", address }.address();
        loop {
            let now = self.now();
            let session = self.store().session(old.sid).await.map_err(lost)?;
            let session = session.ok_or_else(unauthorized)?;
            let next = self.parts.refresh.next(&old);
            let usual = self.parts.config.access_ttl;
            // A program's token has a fixed expiry that is never extended.
            let life = if session.token { usual.min(remaining(&session, now)) } else { usual };
            match judge(&session, &old.hash(), now) {
                Verdict::Rotate => {
                    let user = self.enabled(session.user).await?;
                    if let Some(key) = key {
                        self.note_renewal(&session, &old, key).await?;
                    }
                    let ends = if session.token {
                        session.expires_at
                    } else {
                        self.refresh_ends(now).max(session.expires_at)
                    };
                    let rotated = self
                        .store()
                        .rotate_session(old.sid, &old.hash(), &next.hash(), now, ends, address.as_deref())
                        .await
                        .map_err(lost)?;
                    // Another request with the same token won the race, so check the token again.
                    if rotated {
                        return self.answer(&user, &next, now, life).await;
                    }
                }
                Verdict::Repeat(used) => {
                    let user = self.enabled(session.user).await?;
                    let issued = self.repeat_issued(used, now);
                    return self.answer(&user, &next, issued, life).await;
                }
                Verdict::Reused if self.is_last_renewal(&session, &old, key).await? => {
                    return self.answer(&self.enabled(session.user).await?, &next, now, life).await;
                }
                Verdict::Reused if self.is_newer_than_backup(&session, &old).await => {
                    self.catch_up(&session, &old).await.map_err(lost)?;
                }
                Verdict::Reused => {
                    tracing::warn!(session.id = %old.sid, "refresh token reuse detected");
                    self.end(old.sid).await?;
                    let event = self.log().event(
                        "session.token_reused",
                        Some(session.user),
                        &format!("session {}", old.sid),
                    );
                    self.log().record(rest::SecurityEvent { refused: true, address, ..event }).await;
                    return Err(unauthorized());
                }
                Verdict::Ended => return Err(unauthorized()),
            }
        }
    }

    /// The issue time of the access token in a repeated response. This is the original time, unless more than half
    /// of the token's lifetime has passed (tests use lifetimes of seconds) or a clock was ahead back then.
    fn repeat_issued(&self, used: Timestamp, now: Timestamp) -> Timestamp {
        let half_ms = self.parts.config.access_ttl.as_millis() / 2;
        if used <= now && u128::from(now.ms_since(used)) <= half_ms { used } else { now }
    }

    /// Ends a session. Once this returns, every reachable node refuses its tokens and has closed its sockets.
    ///
    /// # Errors
    /// `unavailable`: the session may still be valid.
    pub async fn end(&self, sid: DeviceId) -> Result<(), Refusal> {
        let now = self.now();
        let ended = self.store().end_session(sid, now).await;
        ended.map_err(|error| store_refusal(&error))?;
        self.parts.sessions.ended(sid, now);
        self.parts.sign_out.sign_out(sid);
        self.parts.sign_out.delivered().await;
        Ok(())
    }

    /// Records a session that was ended through another node.
    pub fn ended_elsewhere(&self, sid: DeviceId) {
        self.parts.sessions.ended(sid, self.now());
    }

    /// The valid sessions of `user`, newest first.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn sessions(&self, user: UserId) -> Result<Vec<Session>, Refusal> {
        let sessions = self.store().sessions_of(user, self.now()).await;
        sessions.map_err(|error| store_refusal(&error))
    }

    /// Ends every session of `user` except `kept`. Programs' tokens are included only if `tokens` is set.
    ///
    /// # Errors
    /// `unavailable`: all of them may still be valid.
    pub async fn end_all(&self, user: UserId, kept: Option<DeviceId>, tokens: bool) -> Result<(), Refusal> {
        let now = self.now();
        let ended = self.store().end_sessions(user, kept, tokens, now).await;
        for some in ended.map_err(|error| store_refusal(&error))?.chunks(SIGN_OUT_BATCH) {
            for sid in some {
                self.parts.sessions.ended(*sid, now);
                self.parts.sign_out.sign_out(*sid);
            }
            self.parts.sign_out.delivered().await;
        }
        Ok(())
    }
}
