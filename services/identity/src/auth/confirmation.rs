//! Changing sign-in methods requires recent authentication, so that an unlocked laptop or a stolen token is not
//! enough.

use std::time::Duration;

use hubbub_actors::Caller;
use hubbub_base::clock::millis;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
};
use hubbub_storage::OrUnavailable as _;
use serde::{Deserialize, Serialize};

use super::Auth;
use crate::credentials::Kind;

/// How long a sign-in or a confirmed password counts as recent.
const RECENT: Duration = Duration::from_secs(600);

/// Marks a session whose password was confirmed.
#[derive(Serialize, Deserialize)]
struct Confirmed;

impl Kind for Confirmed {
    const KIND: &'static str = "confirmed_session";
}

impl Auth {
    pub async fn has_password(&self, user: UserId) -> Result<bool, Refusal> {
        Ok(self.store().password_hash(user).await.or_unavailable()?.is_some())
    }

    /// Re-authenticates the caller's session. Fails with `forbidden` for the field `password`.
    pub async fn confirm_password(&self, caller: Caller, password: &str) -> Result<(), Refusal> {
        let hash = self.store().password_hash(caller.user).await.or_unavailable()?;
        if !self.parts.passwords.verify(password, hash).await? {
            let refusal = Refusal::new(ErrorCode::Forbidden, "this is not the account's password");
            return Err(Refusal { field: Some("password".to_owned()), ..refusal });
        }
        self.credentials().put(&caller.device.to_string(), Some(caller.user), &Confirmed, Some(RECENT)).await
    }

    /// Fails with `confirmation_required` unless the session authenticated recently. Being new does not qualify a
    /// program's token.
    pub async fn require_recent(&self, caller: Caller) -> Result<(), Refusal> {
        let session = self.store().session(caller.device).await.or_unavailable()?;
        let is_new = session
            .is_some_and(|session| !session.token && self.now().ms_since(session.created_at) <= millis(RECENT));
        if is_new || self.credentials().get::<Confirmed>(&caller.device.to_string()).await?.is_some() {
            return Ok(());
        }
        Err(Refusal::new(ErrorCode::ConfirmationRequired, "confirm your password first, or sign out and in again"))
    }
}
