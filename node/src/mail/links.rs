//! Mails with a link that lets somebody in: a new password, an invite, an imported person's history.

use std::{sync::Arc, time::Duration};

use hubbub_actors::{communities::Action, secrets};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    permissions::Permissions,
    rest,
};
use hubbub_storage::facts::{Community, User};

use super::{
    Mailer,
    addresses::{Address, link_is_over},
    letter::Letter,
    texts::Language,
};
use crate::credentials::stored;

const RESET: &str = "reset";
const RESET_LIFE: Duration = Duration::from_secs(3_600);
const CLAIM: &str = "claim";
const CLAIM_LIFE: Duration = Duration::from_secs(24 * 3_600);
/// Accounts and imported people with one address that are looked at.
const SHARING_MAX: usize = 50;

impl Mailer {
    /// The ways without mail.
    pub(crate) const RESET_BY_LINK: &str = "ask the operator for a link, which `hubbub user reset-password` makes";
    pub(crate) const CLAIM_BY_LINK: &str = "the community's owner can hand out personal links";

    /// What a link to reset a password rests on: it ends when the password or the address changes. An account that
    /// signs in only through a provider gets none, which would outlast its access there.
    async fn reset_state(&self, user: &User) -> Result<Option<(Address, String)>, Refusal> {
        let (address, hash) = (self.confirmed(user).await?, stored(self.hub.store().password_hash(user.id).await)?);
        Ok(address
            .zip(hash)
            .map(|(found, hash)| (found.value.clone(), secrets::hash(&(found.value.address + &hash)))))
    }

    /// Mails a link for each account that has confirmed this address.
    pub(crate) async fn send_resets(&self, email: &str, language: Option<Language>) -> Result<(), Refusal> {
        let smtp = self.server(Self::RESET_BY_LINK)?;
        for user in stored(self.hub.store().users_by_email(email, SHARING_MAX).await)? {
            let Some((to, state)) = self.reset_state(&user).await? else { continue };
            let url =
                format!("{}/mail#reset.{}", smtp.origin, self.auth.issue(RESET, &(user.id, state), RESET_LIFE));
            self.send_asked(
                smtp,
                &to.address,
                &language.unwrap_or(to.language).reset(&smtp.site, &user.name, url),
            )?;
        }
        Ok(())
    }

    /// The account whose password a link may reset.
    pub(crate) async fn account_to_reset(&self, ticket: &str) -> Result<User, Refusal> {
        let (id, state): (UserId, String) = self.auth.redeem(RESET, ticket).ok_or_else(link_is_over)?;
        let user = self.account(id).await?;
        self.reset_state(&user)
            .await?
            .filter(|(_, current)| *current == state)
            .map(|_| user)
            .ok_or_else(link_is_over)
    }

    /// Sets the password. Of two requests with one link, only one does.
    pub(crate) async fn reset(&self, user: UserId, wanted: &rest::ResetByMail) -> Result<(), Refusal> {
        if !self.auth.credentials().claim_once(&wanted.token, 2 * RESET_LIFE).await? {
            return Err(link_is_over());
        }
        let done = self.auth.recover(user, &wanted.password, wanted.totp.as_deref()).await;
        if done.is_err() {
            self.auth.credentials().release(&wanted.token).await;
        }
        done
    }

    /// Mails an invite on behalf of a member who may invite.
    pub(crate) async fn send_invite(
        &self,
        by: UserId,
        (id, code): (CommunityId, &str),
        to: &str,
        language: Language,
    ) -> Result<(), Refusal> {
        let context = self.hub.directory().context(by, id).await?.ok_or_else(|| Refusal::not_found("community"))?;
        context.require(Permissions::INVITE, "make invites")?;
        if self.hub.communities().preview_invite(code).await?.community.id != id {
            return Err(Refusal::not_found("invite"));
        }
        let smtp = self.server("copy the invite's link and pass it on")?;
        self.by_user.take(by, self.hub.now())?;
        let (name, url) = (self.account(by).await?.name, format!("{}/invite/{code}", smtp.origin));
        self.send_asked(smtp, to, &language.invite(&smtp.site, &name, &context.community.name, url))
    }

    /// Mails personal links to the addresses in the export. One whose address is unfit is left out.
    pub(crate) fn send_claim_links(
        &self,
        community: &str,
        links: &mut Vec<rest::ClaimLink>,
        language: Language,
    ) -> Result<(), Refusal> {
        let smtp = self.server(Self::CLAIM_BY_LINK)?;
        links.retain(|rest::ClaimLink { person, path, .. }| {
            let letter =
                language.claim(&smtp.site, &person.user.display, community, format!("{}{path}", smtp.origin));
            self.enqueue(smtp, person.email.as_deref().unwrap_or_default(), &Letter { is_bulk: true, ..letter })
                .is_ok()
        });
        Ok(())
    }

    /// The community of an imported person who can still be claimed.
    async fn claimable_in(&self, person: &User) -> Result<Option<Arc<Community>>, Refusal> {
        let is_open = person.imported && person.claimed_by.is_none() && !person.bot && !person.disabled;
        Ok(if is_open { self.hub.directory().communities_of(person.id).await?.pop() } else { None })
    }

    /// Mails a link for each imported person with this address. The owner's links stay valid until it is opened.
    pub(crate) async fn send_claims(&self, email: &str, language: Language) -> Result<(), Refusal> {
        let smtp = self.server(Self::CLAIM_BY_LINK)?;
        for person in stored(self.hub.store().users_by_email(email, SHARING_MAX).await)? {
            let Some((community, to)) = self.claimable_in(&person).await?.zip(person.email.as_ref()) else {
                continue;
            };
            let url = format!("{}/mail#claim.{}", smtp.origin, self.auth.issue(CLAIM, &person.id, CLAIM_LIFE));
            self.send_asked(smtp, to, &language.claim(&smtp.site, &person.display, &community.name, url))?;
        }
        Ok(())
    }

    /// Turns such a link into the path of a personal one.
    pub(crate) async fn open_claim(&self, ticket: &str) -> Result<String, Refusal> {
        let person = self.account(self.auth.redeem(CLAIM, ticket).ok_or_else(link_is_over)?).await?;
        let community = self.claimable_in(&person).await?.ok_or_else(link_is_over)?;
        let action = Action { by: community.owner, community: community.id, reason: None };
        let mut links = self.hub.communities().make_claim_links(&action, Some(person.id), None, true).await?;
        links.items.pop().map(|link| link.path).ok_or_else(link_is_over)
    }
}
