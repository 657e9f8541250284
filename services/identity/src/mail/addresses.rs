//! Address confirmation. A confirmation lapses when the account's address changes.

use std::time::Duration;

use hubbub_communities::secrets;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    rest::MailSettings,
};
use hubbub_storage::{OrUnavailable as _, mail::MailAddress, metadata::User};

use super::{Mailer, letter::Letter, payloads::Requested, smtp::Smtp, texts::Language};

const CONFIRM: &str = "confirm";
const CONFIRM_TTL: Duration = Duration::from_secs(24 * 3_600);
pub(super) const STOP: &str = "stop";

pub(super) fn link_is_over() -> Refusal {
    Refusal::new(ErrorCode::NotFound, "this link has expired or was used: ask for a new one")
}

impl Mailer {
    pub(super) async fn account(&self, id: UserId) -> Result<User, Refusal> {
        self.hub.store().user(id).await.or_unavailable()?.filter(|user| !user.disabled).ok_or_else(link_is_over)
    }

    pub(super) async fn confirmed(&self, user: &User) -> Result<Option<MailAddress>, Refusal> {
        let is_current = |found: &MailAddress| {
            !user.disabled && user.email.as_ref().is_some_and(|email| email.eq_ignore_ascii_case(&found.address))
        };
        Ok(self.hub.store().mail_address(user.id).await.or_unavailable()?.filter(is_current))
    }

    pub async fn settings(&self, user: UserId) -> Result<MailSettings, Refusal> {
        let found = self.confirmed(&self.account(user).await?).await?;
        Ok(MailSettings {
            available: self.is_on(),
            confirmed: found.is_some(),
            digests: found.is_some_and(|found| found.digests),
        })
    }

    /// Mails a link that confirms the account's address, unless it is confirmed.
    pub async fn send_confirmation(&self, user: UserId, language: Language) -> Result<(), Refusal> {
        self.server("an address cannot be confirmed, and is not needed")?;
        let user = self.account(user).await?;
        let to = user
            .email
            .as_deref()
            .ok_or_else(|| Refusal::new(ErrorCode::Conflict, "this account has no address: set one first"))?;
        if self.confirmed(&user).await?.is_some() {
            return Ok(());
        }
        self.by_user.take(user.id, self.hub.now())?;
        self.request(
            user.id,
            to,
            &Requested::Confirmation { user: user.id, address_hash: secrets::hash(to), language },
        )
        .await
    }

    /// Best-effort [`Self::send_confirmation`] within another request. Only store failures are returned: there may
    /// be no mail server or address, and a rate-limited link can be requested again.
    pub async fn offer_confirmation(&self, user: UserId, language: Language) -> Result<(), Refusal> {
        match self.send_confirmation(user, language).await {
            Err(refusal) if refusal.code == ErrorCode::Unavailable => {
                let message = "the address is saved, but its confirmation could not be sent: ask for it again";
                Err(Refusal { message: message.to_owned(), ..refusal })
            }
            _ => Ok(()),
        }
    }

    pub(super) async fn write_confirmation(
        &self,
        user: UserId,
        address_hash: String,
        language: Language,
    ) -> Result<(String, Letter), Refusal> {
        let (Smtp { site, origin, .. }, user) = (self.smtp()?, self.account(user).await?);
        let to = user.email.filter(|email| secrets::hash(email) == address_hash).ok_or_else(link_is_over)?;
        let ticket = self.auth.issue(CONFIRM, &(user.id, address_hash, language), CONFIRM_TTL);
        Ok((to, language.confirmation(site, &user.name, format!("{origin}/mail#confirm.{ticket}"))))
    }

    /// Confirms the address that a link was sent to. A link that is opened again changes nothing.
    pub async fn confirm(&self, ticket: &str) -> Result<UserId, Refusal> {
        let (id, hash, language): (UserId, String, Language) =
            self.auth.redeem(CONFIRM, ticket).ok_or_else(link_is_over)?;
        let user = self.account(id).await?;
        let address = user.email.clone().filter(|email| secrets::hash(email) == hash).ok_or_else(link_is_over)?;
        self.mark_confirmed(&user, address, language).await.map(|()| id)
    }

    /// Takes the account's address as proved, and turns digests on unless it was confirmed before.
    pub(crate) async fn mark_confirmed(
        &self,
        user: &User,
        address: String,
        language: Language,
    ) -> Result<(), Refusal> {
        if self.confirmed(user).await?.is_none() {
            let (language, digested_at) = (language.tag().to_owned(), self.hub.now());
            let confirmed = MailAddress { user: user.id, address, language, digests: true, digested_at };
            self.hub.store().put_mail_address(&confirmed).await.or_unavailable()?;
        }
        Ok(())
    }

    pub async fn change(
        &self,
        user: UserId,
        digests: Option<bool>,
        language: Option<Language>,
    ) -> Result<(), Refusal> {
        if self.confirmed(&self.account(user).await?).await?.is_none() {
            return Err(Refusal::new(ErrorCode::Conflict, "confirm your address first"));
        }
        let language = language.map(|language| language.tag().to_owned());
        self.hub.store().set_mail_settings(user, digests, language).await.or_unavailable()
    }

    /// Stops the digests of the account that a link was sent to.
    pub async fn stop_digests(&self, ticket: &str) -> Result<(), Refusal> {
        match self.change(self.auth.redeem(STOP, ticket).ok_or_else(link_is_over)?, Some(false), None).await {
            Err(refusal) if refusal.retryable => Err(refusal),
            // A deleted account, or one without a confirmed address, gets no digests anyway.
            _ => Ok(()),
        }
    }
}
