//! Passwords that an operator resets, and one-time passwords.
//!
//! A password set by an operator is known to two people, so it only allows choosing a new one: signing in with it
//! fails with `password_change_required`, and [`Auth::replace_password`] takes it together with the new one. Its
//! hash is stored like any other, and its expiry as a named secret.
//!
//! # Order of effects
//!
//! The one-time marker is written before the password, and deleted before the next password is set. Of two
//! concurrent uses, one finds no marker and is refused.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    time::Timestamp,
};
use hubbub_storage::metadata::User;

use super::{
    Auth,
    accounts::unavailable,
    codes::{generate_password, read_password},
    owners::can_sign_in,
    password::normalized,
    unauthorized,
};

/// Lifetime of a one-time password: 24 hours.
const ONE_TIME_TTL_MS: i64 = 24 * 3_600 * 1_000;

#[derive(Clone)]
pub struct OneTimePassword {
    pub password: String,
    pub expires_at: Timestamp,
}

impl std::fmt::Debug for OneTimePassword {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("OneTime").field("expires_at", &self.expires_at).finish_non_exhaustive()
    }
}

/// The name of the secret with the expiry of an account's one-time password.
fn one_time_key(user: UserId) -> String {
    format!("one-time-password:{user}")
}

impl Auth {
    /// Sets the password of an account to `given`, or to a one-time password, and ends its sessions.
    ///
    /// # Errors
    /// `not_found`, `bad_request` for a password that is too short, `conflict` for an account nobody signs in to,
    /// `busy`, `unavailable`.
    pub async fn reset_password(
        &self,
        id: UserId,
        chosen: Option<&str>,
    ) -> Result<(User, Option<OneTimePassword>), Refusal> {
        let user = self.store().user(id).await.map_err(unavailable)?.ok_or_else(|| Refusal::not_found("user"))?;
        can_sign_in(&user)?;
        let once = match chosen {
            Some(password) => {
                self.check_new_password(password)?;
                None
            }
            None => Some(OneTimePassword {
                password: generate_password(),
                expires_at: self.now().plus_ms(ONE_TIME_TTL_MS),
            }),
        };
        let password = once.as_ref().map_or(chosen.unwrap_or_default(), |once| once.password.as_str());
        let hash = self.parts.passwords.hash(password).await?;
        self.store().delete_secret(&one_time_key(id)).await.map_err(unavailable)?;
        if let Some(once) = &once {
            self.store()
                .secret_or(&one_time_key(id), &once.expires_at.0.to_be_bytes())
                .await
                .map_err(unavailable)?;
        }
        self.store().set_password_hash(id, &hash).await.map_err(unavailable)?;
        self.end_all(id, None, true).await?;
        tracing::info!(user.id = %id, "reset the password of account {id}");
        Ok((user, once))
    }

    /// Whether the account has a one-time password.
    async fn is_one_time(&self, user: UserId) -> Result<bool, Refusal> {
        let Some(kept) = self.store().secret(&one_time_key(user)).await.map_err(unavailable)? else {
            return Ok(false);
        };
        let expires_at = kept.try_into().map_or(0, i64::from_be_bytes);
        if self.now().0 < expires_at { Ok(true) } else { Err(unauthorized()) }
    }

    /// Normalises the input as a one-time password. `None` if the account has a regular password, which must match
    /// exactly.
    pub(super) async fn as_one_time(&self, user: UserId, typed: &str) -> Result<Option<String>, Refusal> {
        let Some(password) = read_password(typed) else { return Ok(None) };
        Ok(self.store().secret(&one_time_key(user)).await.map_err(unavailable)?.map(|_| password))
    }

    /// Refuses to sign in with a one-time password.
    ///
    /// # Errors
    /// `password_change_required`, `unauthorized` when its time is over, `unavailable`.
    pub(super) async fn check_not_one_time(&self, user: &User) -> Result<(), Refusal> {
        if !self.is_one_time(user.id).await? {
            return Ok(());
        }
        let message = "this password is good once: choose one of your own with it";
        let refusal = Refusal::new(ErrorCode::PasswordChangeRequired, message);
        Err(Refusal { field: Some("new_password".to_owned()), ..refusal })
    }

    /// Replaces a regular or one-time password, given the current one, and ends the account's sessions.
    ///
    /// # Errors
    /// `unauthorized` whatever was wrong, `bad_request` for a new password that will not do, `busy`, `unavailable`.
    pub async fn replace_password(
        &self,
        name: &str,
        password: &str,
        new: &str,
        code: Option<&str>,
    ) -> Result<User, Refusal> {
        let named = |refusal: Refusal| Refusal { field: Some("new_password".to_owned()), ..refusal };
        self.check_new_password(new).map_err(named)?;
        let (user, _) = self.verified_account(name, password).await?;
        let once = self.is_one_time(user.id).await?;
        if normalized(new) == normalized(password) || once && read_password(new) == read_password(password) {
            return Err(Refusal::field("new_password", "the new password has to be another than the one so far"));
        }
        self.check_second_factor(user.id, code).await?;
        let hash = self.parts.passwords.hash(new).await?;
        if once && !self.store().delete_secret(&one_time_key(user.id)).await.map_err(unavailable)? {
            return Err(unauthorized());
        }
        self.set_password(user.id, &hash).await?;
        self.end_all(user.id, None, true).await?;
        Ok(user)
    }

    /// Stores a password chosen by the user.
    pub(super) async fn set_password(&self, user: UserId, hash: &str) -> Result<(), Refusal> {
        self.store().delete_secret(&one_time_key(user)).await.map_err(unavailable)?;
        self.store().set_password_hash(user, hash).await.map_err(unavailable)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_time_passwords_are_valid_and_unique() {
        let (one, other) = (generate_password(), generate_password());
        assert!(crate::auth::name::check_password(&one).is_ok() && one.len() == 19, "{one}");
        assert_ne!(one, other);
        let once = OneTimePassword { password: one.clone(), expires_at: Timestamp(0) };
        assert!(!format!("{once:?}").contains(&one));
    }
}
