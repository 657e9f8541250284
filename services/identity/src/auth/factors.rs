//! Second factors: an authenticator app, passkeys, and the recovery codes that come with the first of them.
//!
//! # Invariants
//!
//! * An account has a second factor exactly while it has a [`SecondFactor`]. Then no session begins without a code or a
//!   passkey, whatever else was proved.
//! * A code is accepted only once across all nodes.
//! * A factor and the [`SecondFactor`] change in one transaction, under a lock on the account's factors.

use hubbub_actors::Caller;
use hubbub_base::limits::Limit;
use hubbub_communities::secrets;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    rest::{Secret, TotpEnrollment},
};
use hubbub_storage::{
    OrUnavailable as _,
    credentials::{CredentialChange, SECOND_FACTOR},
};
use serde::{Deserialize, Serialize};

use super::{
    Auth,
    codes::{generate_password, plain},
    totp::Totp,
    webauthn::Passkey,
};
use crate::credentials::Kind;

/// Wrong codes for one account, from all addresses: 10 at once, then one every five minutes.
const GUESSES: Limit = Limit { burst: 10, every_ms: 300_000 };
const RECOVERY_CODES: usize = 10;

/// The hashes of the recovery codes that are left.
#[derive(Serialize, Deserialize)]
struct SecondFactor {
    codes: Vec<String>,
}

impl Kind for SecondFactor {
    const KIND: &'static str = SECOND_FACTOR;
}

/// The name of an account's bucket of [`GUESSES`].
fn guesses_of(user: UserId) -> String {
    format!("second factor {user}")
}

fn new_codes() -> (SecondFactor, Vec<Secret>) {
    let codes: Vec<Secret> = (0..RECOVERY_CODES).map(|_| Secret(generate_password())).collect();
    (SecondFactor { codes: codes.iter().map(|code| secrets::hash(&plain(code))).collect() }, codes)
}

fn refused(message: &str) -> Refusal {
    Refusal { field: Some("totp".to_owned()), ..Refusal::new(ErrorCode::Unauthorized, message) }
}

impl Auth {
    /// How many recovery codes are left, if the account has a second factor.
    pub async fn recovery_codes_left(&self, user: UserId) -> Result<Option<usize>, Refusal> {
        Ok(self.credentials().get::<SecondFactor>(&user.to_string()).await?.map(|factor| factor.value.codes.len()))
    }

    pub(crate) async fn has_second_factor(&self, user: UserId) -> Result<bool, Refusal> {
        Ok(self.recovery_codes_left(user).await?.is_some())
    }

    pub async fn has_totp(&self, user: UserId) -> Result<bool, Refusal> {
        let totp = self.credentials().get::<Totp>(&user.to_string()).await?;
        Ok(totp.is_some_and(|totp| totp.value.used.is_some()) && self.has_second_factor(user).await?)
    }

    /// Uses up a one-time code or a recovery code, if the account has a second factor. Fails with `unauthorized` for the
    /// field `totp`, or with `rate_limited`.
    pub async fn check_second_factor(&self, user: UserId, code: Option<&str>) -> Result<(), Refusal> {
        let (credentials, name, now) = (self.credentials(), user.to_string(), self.now());
        let Some(factor) = credentials.get::<SecondFactor>(&name).await? else { return Ok(()) };
        let code = code.map(plain).filter(|code| !code.is_empty());
        let code = code
            .ok_or_else(|| refused("this account has a second factor: give a one-time code or a recovery code"))?;
        self.locks().count(&guesses_of(user), GUESSES).await?;
        let totp = credentials.get::<Totp>(&name).await?.filter(|totp| totp.value.used.is_some());
        let is_right = match totp.as_ref().and_then(|totp| Some((totp, totp.value.after(&code, now)?))) {
            Some((before, after)) => credentials.replace(before, &after).await?,
            None => {
                let (hash, mut codes) = (secrets::hash(&code), factor.value.codes.clone());
                codes.retain(|known| *known != hash);
                codes.len() < factor.value.codes.len()
                    && credentials.replace(&factor, &SecondFactor { codes }).await?
            }
        };
        if !is_right {
            return Err(refused(
                "the code is wrong or was used: wait for the next one, and check the device's clock",
            ));
        }
        self.store().reset_rate_limit(&guesses_of(user)).await.or_unavailable()
    }

    /// Generates a TOTP secret, which is inactive until [`Auth::confirm_totp`] accepts a code.
    pub async fn enroll_totp(&self, user: UserId, site: &str) -> Result<TotpEnrollment, Refusal> {
        let (totp, account) = (Totp::generate(), self.enabled(user).await?.name);
        let enroll = async {
            if self.has_totp(user).await? {
                return Err(Refusal::new(
                    ErrorCode::Conflict,
                    "an authenticator app is set up already: turn that off first",
                ));
            }
            self.credentials().put(&user.to_string(), Some(user), &totp, None).await
        };
        self.with_factors_locked(user, enroll).await?;
        let site: String = form_urlencoded::byte_serialize(site.as_bytes()).collect();
        let uri = Secret(format!("otpauth://totp/{site}:{account}?secret={}&issuer={site}", totp.secret));
        Ok(TotpEnrollment { secret: Secret(totp.secret), uri })
    }

    pub(super) async fn with_factors_locked<T>(
        &self,
        user: UserId,
        change: impl Future<Output = Result<T, Refusal>>,
    ) -> Result<T, Refusal> {
        self.locks().with(&format!("factors of {user}"), Box::pin(change)).await
    }

    /// Turns the app on; returns the recovery codes if it is the first factor.
    pub async fn confirm_totp(&self, caller: Caller, code: &str) -> Result<Vec<Secret>, Refusal> {
        let conflict = || Refusal::new(ErrorCode::Conflict, "no app waits to be confirmed: begin again");
        let wrong = || {
            Refusal::field(
                "code",
                "this is not the app's code: type the one that it shows now, and check the device's clock",
            )
        };
        let confirm = async {
            let (credentials, name) = (self.credentials(), caller.user.to_string());
            let found = credentials.get::<Totp>(&name).await?;
            let found = found.filter(|totp| totp.value.used.is_none()).ok_or_else(conflict)?;
            let after = found.value.after(&plain(code), self.now()).ok_or_else(wrong)?;
            self.add_factor(caller, CredentialChange::Put(credentials.row(&name, Some(caller.user), &after, None)))
                .await
        };
        self.with_factors_locked(caller.user, confirm).await
    }

    /// Stores a factor, under the lock. The first factor also creates recovery codes, and signs out devices that
    /// signed in without one.
    pub(super) async fn add_factor(
        &self,
        caller: Caller,
        factor: CredentialChange,
    ) -> Result<Vec<Secret>, Refusal> {
        let credentials = self.credentials();
        if self.has_second_factor(caller.user).await? {
            return credentials.change(&[factor]).await.map(|()| Vec::new());
        }
        self.end_all(caller.user, Some(caller.device), false).await?;
        let (first, codes) = new_codes();
        let first = credentials.row(&caller.user.to_string(), Some(caller.user), &first, None);
        credentials.change(&[factor, CredentialChange::Put(first)]).await.map(|()| codes)
    }

    /// Removes the app if `totp`, and the passkeys with a `predicate` id. The recovery codes go with the last factor.
    pub(super) async fn remove_factors(
        &self,
        user: UserId,
        totp: bool,
        predicate: impl Fn(&str) -> bool,
    ) -> Result<(), Refusal> {
        let remove = async {
            let ids = self.credentials().of::<Passkey>(user).await?.into_iter().map(|passkey| passkey.row.name);
            let (removed, kept): (Vec<String>, Vec<String>) = ids.partition(|id| predicate(id));
            let mut changes: Vec<_> =
                removed.into_iter().map(|id| CredentialChange::Delete(Passkey::KIND, id)).collect();
            changes.extend(totp.then(|| CredentialChange::Delete(Totp::KIND, user.to_string())));
            if kept.is_empty() && (totp || !self.has_totp(user).await?) {
                changes.push(CredentialChange::Delete(SECOND_FACTOR, user.to_string()));
            }
            self.credentials().change(&changes).await
        };
        self.with_factors_locked(user, remove).await
    }

    pub async fn disable_totp(&self, user: UserId) -> Result<(), Refusal> {
        self.remove_factors(user, true, |_| false).await
    }

    pub async fn renew_recovery_codes(&self, user: UserId) -> Result<Vec<Secret>, Refusal> {
        let (found, (factor, codes)) = (self.credentials().get(&user.to_string()).await?, new_codes());
        match found {
            Some(before) if self.credentials().replace(&before, &factor).await? => Ok(codes),
            _ => Err(Refusal::new(ErrorCode::Conflict, "recovery codes come with a second factor: add one first")),
        }
    }

    /// Removes every second factor, for somebody who has lost them, and ends the account's sessions.
    pub async fn reset_factors(&self, user: UserId) -> Result<(), Refusal> {
        self.remove_factors(user, true, |_| true).await?;
        self.store().reset_rate_limit(&guesses_of(user)).await.or_unavailable()?;
        self.end_all(user, None, false).await
    }
}
