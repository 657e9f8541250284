//! Validates and authorises password changes.

use hubbub_actors::Caller;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
};
use passwords::analyzer::is_common_password;

use super::{Auth, accounts::unavailable, name::check_password, password::normalized};

impl Auth {
    pub(super) fn check_new_password(&self, password: &str) -> Result<(), Refusal> {
        check_password(password)?;
        let password = normalized(password);
        if self.config().refuse_common_passwords
            && (is_common_password(&password) || is_common_password(password.to_lowercase()))
        {
            return Err(Refusal::field(
                "password",
                "this is one of the most common passwords: choose another, such as a few unrelated words",
            ));
        }
        Ok(())
    }

    /// The hash of a new password, given the current one. An account without one needs a recent sign-in instead.
    pub(super) async fn rehash(
        &self,
        caller: Caller,
        password: &str,
        current: Option<&str>,
    ) -> Result<String, Refusal> {
        self.check_new_password(password)?;
        if current.is_none() && !self.has_password(caller.user).await? {
            self.require_recent(caller).await?;
            return self.parts.passwords.hash(password).await;
        }
        let current =
            current.ok_or_else(|| Refusal::field("current_password", "a new password needs the one so far"))?;
        let hash = self.store().password_hash(caller.user).await.map_err(unavailable)?;
        if !self.parts.passwords.verify(current, hash).await? {
            let mut refusal = Refusal::new(ErrorCode::Forbidden, "the password so far is another");
            refusal.field = Some("current_password".to_owned());
            return Err(refusal);
        }
        self.parts.passwords.hash(password).await
    }

    /// Sets the password of somebody who has proved their address, and ends their sessions.
    pub(crate) async fn recover(&self, user: UserId, password: &str, code: Option<&str>) -> Result<(), Refusal> {
        self.check_new_password(password)?;
        self.check_second_factor(user, code).await?;
        self.set_password(user, &self.parts.passwords.hash(password).await?).await?;
        self.end_all(user, None, true).await
    }
}
