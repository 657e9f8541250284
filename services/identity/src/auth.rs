//! Accounts, sign-in and tokens.
//!
//! Signing in with name and password starts a *session* for one device, with a rotating refresh token and access
//! tokens that last 15 minutes unless an operator sets another lifetime. Verifying a request's access token needs
//! the store only to check that its session is still valid, and that is nearly always cached.
//!
//! # Invariants
//!
//! * Once a request to end a session is answered, none of its tokens is accepted here, and its sockets are closed.
//! * A disabled user has no valid session, including one that is just starting.
//! * Passwords, tokens and keys are never logged or shown by `Debug`.
//!
//! # Order of effects
//!
//! A session is ended in the store, then in the cache, then its sockets are closed, then the request is answered.
//!
//! Rate limits and cookies belong to the API.

pub mod accounts;
mod admission;
pub mod codes;
mod confirmation;
mod factors;
pub mod keys;
mod mac;
pub mod name;
mod new_password;
pub mod owners;
mod passkeys;
pub mod password;
pub mod refresh;
mod renewal_keys;
pub mod reset;
mod restored;
pub mod resume_token;
mod rotation;
pub mod session_status;
pub mod sessions;
pub mod setup;
mod tickets;
pub mod token;
pub mod tokens;
mod totp;
mod upkeep;
pub mod webauthn;

use std::{
    fmt::Debug,
    path::PathBuf,
    sync::{Arc, atomic::AtomicBool},
    time::Duration,
};

use hubbub_actors::{bounded_cache::BoundedCache, caller::Caller};
use hubbub_base::{config::values::Registration, store::record, store::restored::restored_at};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{DeviceId, TsidGenerator, UserId},
    peer::BoxFuture,
    ports::Clock,
    time::Timestamp,
};
use hubbub_storage::{BatchLoadError, ErrorChain, Store, StoreError, refusal::store_refusal};
use sha2::{Digest, Sha256};
use tokio::sync::Mutex;

pub use self::token::ACCESS_TTL_MAX;
use self::{
    keys::KeyRing,
    password::Passwords,
    refresh::RefreshTokens,
    session_status::SessionStatuses,
    token::{Claims, TokenError},
};
use crate::{credentials::Credentials, locks::Locks, security_log::SecurityLog};

/// Maximum lifetime of a long-lived token created by an operator.
pub const LASTING_TTL_MAX: Duration = Duration::from_secs(365 * 24 * 3_600);
/// Default lifetime of a refresh token, counted from its last use.
pub const REFRESH_TTL: Duration = Duration::from_secs(30 * 24 * 3_600);
/// Maximum cached verified tokens, so that a reconnect storm costs one hash per token instead of a signature check.
/// At about 300 bytes each, 30 MB.
const VERIFIED_MAX: u64 = 100_000;
/// How often the use of a long-lived token is recorded.
const USE_RECORD_INTERVAL: Duration = Duration::from_secs(5 * 60);
/// Tokens whose use was recorded lately; at about 100 bytes each, 1 MB.
const RECENTLY_USED_MAX: u64 = 10_000;

/// Sign-in settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuthConfig {
    /// `iss` of our tokens.
    pub issuer: String,
    /// `aud` of our tokens.
    pub audience: String,
    /// Lifetime of an access token, at most [`ACCESS_TTL_MAX`].
    pub access_ttl: Duration,
    /// Lifetime of a refresh token.
    pub refresh_ttl: Duration,
    /// Who may create an account.
    pub registration: Registration,
    /// Whether cookies are restricted to encrypted connections.
    pub cookies_secure: bool,
    /// Whether common passwords are rejected.
    pub refuse_common_passwords: bool,
    /// How long entries stay in the security log.
    pub log_kept: Duration,
    /// Where the newest entry of the security log is noted.
    pub log_head_file: Option<PathBuf>,
}

impl Default for AuthConfig {
    fn default() -> Self {
        Self {
            issuer: "hubbub".to_owned(),
            audience: "hubbub".to_owned(),
            access_ttl: ACCESS_TTL_MAX,
            refresh_ttl: REFRESH_TTL,
            registration: Registration::Invite,
            cookies_secure: false,
            refuse_common_passwords: true,
            log_kept: LASTING_TTL_MAX,
            log_head_file: None,
        }
    }
}

/// Closes the sockets of a session that was signed out.
pub trait SignOut: Send + Sync + Debug {
    /// Closes them with 4010 and forgets the client sessions behind them, on every node.
    fn sign_out(&self, sid: DeviceId);
    /// Waits until the sign-outs have been delivered to every reachable node.
    fn delivered(&self) -> BoxFuture<()>;
}

/// The owner of a verified token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Verified {
    /// The user and device.
    pub caller: Caller,
    /// When the token expires.
    pub expires_at: Timestamp,
}

/// Why a token was not accepted.
#[derive(Debug, Clone, thiserror::Error)]
pub enum VerifyError {
    /// It is invalid or has expired.
    #[error(transparent)]
    Token(#[from] TokenError),
    /// Its session could not be looked up.
    #[error(transparent)]
    Store(BatchLoadError),
    /// Its issuer or its account could not be looked up, or it may not have an account.
    #[error(transparent)]
    Refused(#[from] Refusal),
}

/// Signs people in. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Auth {
    parts: Arc<Parts>,
}

#[derive(Debug)]
struct Parts {
    store: Arc<dyn Store>,
    clock: Arc<dyn Clock>,
    ids: Arc<TsidGenerator>,
    config: AuthConfig,
    passwords: Passwords,
    keys: KeyRing,
    verified: BoundedCache<[u8; 32], Claims>,
    sessions: SessionStatuses,
    /// Tokens whose use was recorded lately.
    recently_used: BoundedCache<DeviceId, ()>,
    refresh: RefreshTokens,
    ticket_key: mac::HmacSha256,
    credentials: Credentials,
    locks: Locks,
    log: SecurityLog,
    /// When the store was last restored. Constant, since a restore requires stopping all nodes.
    restored_at: Option<Timestamp>,
    sign_out: Arc<dyn SignOut>,
    /// Held from reading an account to writing it back, so that no change undoes another.
    account_lock: Mutex<()>,
    /// Set once any account is known to exist, which saves a count on each registration.
    has_accounts: AtomicBool,
}

impl Auth {
    /// Loads the keys from the store, generating them on the first start.
    ///
    /// # Errors
    /// [`StoreError::Read`], [`StoreError::Write`].
    pub async fn open(
        store: Arc<dyn Store>,
        clock: Arc<dyn Clock>,
        ids: Arc<TsidGenerator>,
        config: AuthConfig,
        sign_out: Arc<dyn SignOut>,
    ) -> Result<Self, StoreError> {
        let refresh_key = record::key_or(&*store, "refresh-key", rand::random(), "everyone signs in again").await?;
        let access_ttl = config.access_ttl.min(ACCESS_TTL_MAX);
        let parts = Parts {
            keys: KeyRing::open(Arc::clone(&store), clock.now()).await?,
            verified: BoundedCache::new(VERIFIED_MAX).expiring_after(access_ttl),
            recently_used: BoundedCache::new(RECENTLY_USED_MAX).expiring_after(USE_RECORD_INTERVAL),
            sessions: SessionStatuses::new(Arc::clone(&store), access_ttl),
            refresh: RefreshTokens::new(&refresh_key),
            ticket_key: mac::hmac(&[b"tickets", &refresh_key[..]].concat()),
            credentials: Credentials::new(store.clone(), clock.clone()),
            locks: Locks::new(store.clone(), clock.clone()),
            log: SecurityLog::new(store.clone(), clock.clone(), config.log_head_file.clone()),
            restored_at: restored_at(&*store).await?,
            config: AuthConfig { access_ttl, ..config },
            store,
            clock,
            ids,
            passwords: Passwords::default(),
            sign_out,
            account_lock: Mutex::default(),
            has_accounts: AtomicBool::new(false),
        };
        Ok(Self { parts: Arc::new(parts) })
    }

    #[must_use]
    pub fn config(&self) -> &AuthConfig {
        &self.parts.config
    }

    #[must_use]
    pub fn log(&self) -> &SecurityLog {
        &self.parts.log
    }

    pub fn credentials(&self) -> &Credentials {
        &self.parts.credentials
    }

    pub(crate) fn locks(&self) -> &Locks {
        &self.parts.locks
    }

    /// Whether a session of `user` has not ended.
    pub(crate) async fn is_signed_in(&self, user: UserId, sid: DeviceId) -> Result<bool, VerifyError> {
        Ok(self.parts.sessions.of(sid).await.map_err(VerifyError::Store)? == Some(user))
    }

    fn now(&self) -> Timestamp {
        self.parts.clock.now()
    }

    fn store(&self) -> &dyn Store {
        &*self.parts.store
    }

    fn next_id(&self) -> u64 {
        let ms = u64::try_from(self.now().0).unwrap_or(0);
        self.parts.ids.next(ms)
    }

    /// The public keys, as `/v1/.well-known/jwks.json` shows them.
    ///
    /// # Errors
    /// `unavailable` when a period has just begun and the store does not answer.
    pub async fn jwks(&self) -> Result<serde_json::Value, Refusal> {
        let keys = self.parts.keys.at(self.now()).await;
        keys.map(|keys| keys.jwks()).map_err(|error| store_refusal(&error))
    }

    /// The set-up token while this installation has no owner.
    ///
    /// # Errors
    /// [`StoreError::Read`], [`StoreError::Write`].
    pub async fn setup_token(&self) -> Result<Option<String>, StoreError> {
        setup::token(self.store()).await
    }

    async fn claims(&self, token: &str) -> Result<Claims, VerifyError> {
        let parts = &*self.parts;
        let unread = |error| VerifyError::Store(BatchLoadError::Store(Arc::new(error)));
        let mut keys = parts.keys.at(self.now()).await.map_err(unread)?;
        // The cache key includes the key generation, so that tokens of a revoked key are verified again.
        let digest: [u8; 32] =
            Sha256::new_with_prefix(keys.generation().to_be_bytes()).chain_update(token).finalize().into();
        if let Some(claims) = parts.verified.get(&digest) {
            return Ok(claims);
        }
        if token::key_id(token).is_some_and(|kid| keys.find(&kid).is_none()) {
            keys = parts.keys.newest(self.now()).await.map_err(unread)?;
        }
        let AuthConfig { issuer, audience, .. } = &parts.config;
        let claims = token::verify(token, &keys, issuer, audience)?;
        parts.verified.insert(digest, claims.clone());
        Ok(claims)
    }

    /// Records the use of a token that is never refreshed, so that the token list shows which are still needed.
    fn record_use(&self, sid: DeviceId) {
        if self.parts.recently_used.contains_key(&sid) {
            return;
        }
        self.parts.recently_used.insert(sid, ());
        let (auth, now) = (self.clone(), self.now());
        tokio::spawn(async move {
            if let Err(error) = auth.store().note_use(sid, now).await {
                tracing::debug!(error = %ErrorChain(&error), "could not record a token's last use");
            }
        });
    }

    /// Verifies an access token: the signature once, its times and its session each time.
    ///
    /// # Errors
    /// [`VerifyError::Token`] for a token that is not valid, [`VerifyError::Store`] when that cannot be looked up.
    pub async fn verify(&self, token: &str) -> Result<Verified, VerifyError> {
        let claims = self.claims(token).await?;
        token::check_times(&claims, self.now())?;
        if !self.is_signed_in(claims.sub, claims.sid).await? {
            return Err(TokenError::Invalid.into());
        }
        if claims.lasts() {
            self.record_use(claims.sid);
        }
        Ok(Verified { caller: claims.caller(), expires_at: claims.expires_at() })
    }
}

/// All failed sign-ins get the same answer, whatever was wrong.
fn unauthorized() -> Refusal {
    Refusal::new(ErrorCode::Unauthorized, "name or password is wrong, or the session is over")
}
