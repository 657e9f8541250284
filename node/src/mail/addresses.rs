//! Confirmed addresses. One counts only while it is still the account's.

use std::time::Duration;

use hubbub_actors::secrets;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    rest::MailSettings,
    time::Timestamp,
};
use hubbub_storage::facts::User;
use serde::{Deserialize, Serialize};

use super::{Mailer, texts::Language};
use crate::credentials::{Kind, Stored, stored};

const CONFIRM: &str = "confirm";
const CONFIRM_LIFE: Duration = Duration::from_secs(24 * 3_600);
pub(super) const STOP: &str = "stop";

/// The address that an account has confirmed, and what it wants there.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Address {
    pub(super) address: String,
    pub(super) language: Language,
    pub(super) digests: bool,
    /// Messages up to this time are in no further digest.
    pub(super) digested_at: Timestamp,
}

impl Kind for Address {
    const KIND: &'static str = "address";
}

impl Address {
    pub(super) fn is_of(&self, user: &User) -> bool {
        !user.disabled && user.email.as_ref().is_some_and(|email| email.eq_ignore_ascii_case(&self.address))
    }
}

pub(super) fn link_is_over() -> Refusal {
    Refusal::new(ErrorCode::NotFound, "this link has expired or was used: ask for a new one")
}

impl Mailer {
    pub(super) async fn account(&self, id: UserId) -> Result<User, Refusal> {
        stored(self.hub.store().user(id).await)?.filter(|user| !user.disabled).ok_or_else(link_is_over)
    }

    pub(super) async fn confirmed(&self, user: &User) -> Result<Option<Stored<Address>>, Refusal> {
        Ok(self
            .auth
            .credentials()
            .get::<Address>(&user.id.to_string())
            .await?
            .filter(|found| found.value.is_of(user)))
    }

    pub(crate) async fn settings(&self, user: UserId) -> Result<MailSettings, Refusal> {
        let found = self.confirmed(&self.account(user).await?).await?;
        Ok(MailSettings {
            available: self.is_on(),
            confirmed: found.is_some(),
            digests: found.is_some_and(|found| found.value.digests),
        })
    }

    /// Mails a link that confirms the account's address, unless it is confirmed.
    pub(crate) async fn send_confirmation(&self, user: UserId, language: Language) -> Result<(), Refusal> {
        let (smtp, user) =
            (self.server("an address cannot be confirmed, and is not needed")?, self.account(user).await?);
        let to = user
            .email
            .as_deref()
            .ok_or_else(|| Refusal::new(ErrorCode::Conflict, "this account has no address: set one first"))?;
        if self.confirmed(&user).await?.is_some() {
            return Ok(());
        }
        self.by_user.take(user.id, self.hub.now())?;
        let ticket = self.auth.issue(CONFIRM, &(user.id, secrets::hash(to), language), CONFIRM_LIFE);
        self.send_asked(
            smtp,
            to,
            &language.confirmation(&smtp.site, &user.name, format!("{}/mail#confirm.{ticket}", smtp.origin)),
        )
    }

    /// Confirms the address that a link was sent to. A link that is opened again changes nothing.
    pub(crate) async fn confirm(&self, ticket: &str) -> Result<UserId, Refusal> {
        let (id, hash, language): (UserId, String, Language) =
            self.auth.redeem(CONFIRM, ticket).ok_or_else(link_is_over)?;
        let user = self.account(id).await?;
        let address = user.email.clone().filter(|email| secrets::hash(email) == hash).ok_or_else(link_is_over)?;
        if self.confirmed(&user).await?.is_none() {
            let confirmed = Address { address, language, digests: true, digested_at: self.hub.now() };
            self.auth.credentials().put(&id.to_string(), Some(id), &confirmed, None).await?;
        }
        Ok(id)
    }

    pub(crate) async fn change(
        &self,
        user: UserId,
        digests: Option<bool>,
        language: Option<Language>,
    ) -> Result<(), Refusal> {
        let user = self.account(user).await?;
        for _ in 0..5 {
            let found = self
                .confirmed(&user)
                .await?
                .ok_or_else(|| Refusal::new(ErrorCode::Conflict, "confirm your address first"))?;
            let (digests, language) =
                (digests.unwrap_or(found.value.digests), language.unwrap_or(found.value.language));
            if self
                .auth
                .credentials()
                .replace(&found, &Address { digests, language, ..found.value.clone() })
                .await?
            {
                return Ok(());
            }
        }
        Err(Refusal::new(ErrorCode::Busy, "others change this at the same time"))
    }

    /// Stops the digests of the account that a link was sent to.
    pub(crate) async fn stop_digests(&self, ticket: &str) -> Result<(), Refusal> {
        match self.change(self.auth.redeem(STOP, ticket).ok_or_else(link_is_over)?, Some(false), None).await {
            Err(refusal) if refusal.retryable => Err(refusal),
            // An account that is gone, or has no confirmed address, gets none either.
            _ => Ok(()),
        }
    }
}
