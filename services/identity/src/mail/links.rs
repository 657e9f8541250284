//! Mails with an access link: password resets, invites, and claims of an imported person's history.

use std::{sync::Arc, time::Duration};

use hubbub_communities::{Action, secrets};
use hubbub_jobs::JobError;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, UserId},
    permissions::Permissions,
    rest,
};
use hubbub_storage::{
    OrUnavailable as _,
    mail::MailAddress,
    metadata::{Community, User},
};

use super::{
    Mailer,
    addresses::link_is_over,
    letter::Letter,
    payloads::{ClaimLink, LinkRequest, Requested},
    smtp::{self, Smtp},
    texts::Language,
};
use crate::auth::codes::read_invite;

const RESET: &str = "reset";
const RESET_TTL: Duration = Duration::from_secs(3_600);
const CLAIM: &str = "claim";
const CLAIM_TTL: Duration = Duration::from_secs(24 * 3_600);
/// Maximum accounts or imported people considered per address.
const SHARING_MAX: usize = 50;

impl Mailer {
    /// The alternatives that are suggested when mail is off.
    pub const RESET_BY_LINK: &str = "ask the operator for a link, which `hubbub user reset-password` makes";
    pub const CLAIM_BY_LINK: &str = "the community's owner can hand out personal links";

    /// The state that a reset link is bound to, so that changing the password or address invalidates it.
    /// Provider-only accounts get no link, since a password would outlive their access at the provider.
    async fn reset_state(&self, user: &User) -> Result<Option<(MailAddress, String)>, Refusal> {
        let (address, hash) =
            (self.confirmed(user).await?, self.hub.store().password_hash(user.id).await.or_unavailable()?);
        let with_state = |(found, hash): (MailAddress, String)| {
            let state = secrets::hash(&format!("{}{hash}", found.address));
            (found, state)
        };
        Ok(address.zip(hash).map(with_state))
    }

    /// Enqueues a request for links, without revealing whether the address is known.
    pub async fn request_links(&self, request: &LinkRequest) -> Result<(), Refusal> {
        self.enqueue(None, request).await
    }

    /// Requests a mail for each account that has confirmed the address, or for each imported person who has it.
    pub(super) async fn handle_link_request(self: Arc<Self>, request: LinkRequest) -> Result<(), JobError> {
        let (LinkRequest::Reset { email, .. } | LinkRequest::Claim { email, .. }) = &request;
        for user in self.hub.store().users_by_email(email, SHARING_MAX).await? {
            let mail = match request {
                LinkRequest::Reset { language, .. } => self.reset_state(&user).await?.map(|(to, state)| {
                    let language = language.unwrap_or_else(|| Language::of(&to.language));
                    Requested::Reset { user: user.id, state, language }
                }),
                LinkRequest::Claim { language, .. } => {
                    self.claimable_in(&user).await?.map(|_| Requested::Claim { person: user.id, language })
                }
            };
            let Some(mail) = mail else { continue };
            match self.request(user.id, email, &mail).await {
                Err(refusal) if refusal.code == ErrorCode::Unavailable => return Err(refusal.into()),
                // Requests beyond a limit are dropped, so that strangers cannot pile them up.
                Err(refusal) => tracing::debug!(%refusal, "dropping a requested mail"),
                Ok(()) => {}
            }
        }
        Ok(())
    }

    pub(super) async fn write_reset(
        &self,
        user: UserId,
        state: String,
        language: Language,
    ) -> Result<(String, Letter), Refusal> {
        let (Smtp { site, origin, .. }, user) = (self.smtp()?, self.account(user).await?);
        let (to, _) =
            self.reset_state(&user).await?.filter(|(_, current)| *current == state).ok_or_else(link_is_over)?;
        let url = format!("{origin}/mail#reset.{}", self.auth.issue(RESET, &(user.id, state), RESET_TTL));
        Ok((to.address, language.reset(site, &user.name, url)))
    }

    /// The account whose password a link may reset.
    pub async fn account_to_reset(&self, ticket: &str) -> Result<User, Refusal> {
        let (id, state): (UserId, String) = self.auth.redeem(RESET, ticket).ok_or_else(link_is_over)?;
        let user = self.account(id).await?;
        self.reset_state(&user)
            .await?
            .filter(|(_, current)| *current == state)
            .map(|_| user)
            .ok_or_else(link_is_over)
    }

    /// Sets the password. Of two requests with one link, only one does.
    pub async fn reset(&self, user: UserId, request: &rest::ResetByMail) -> Result<(), Refusal> {
        if !self.auth.locks().try_lock(&request.token, 2 * RESET_TTL).await? {
            return Err(link_is_over());
        }
        let done = self.auth.recover(user, &request.password, request.totp.as_deref()).await;
        if done.is_err() {
            self.auth.locks().unlock(&request.token).await;
        }
        done
    }

    /// Mails an invite on behalf of a member who may invite.
    pub async fn send_invite(
        &self,
        by: UserId,
        (id, code): (CommunityId, &str),
        to: &str,
        language: Language,
    ) -> Result<(), Refusal> {
        let context =
            self.hub.metadata_cache().context(by, id).await?.ok_or_else(|| Refusal::not_found("community"))?;
        context.require(Permissions::INVITE, "make invites")?;
        let code = read_invite(code);
        if self.communities.members().preview_invite(&code).await?.community.id != id {
            return Err(Refusal::not_found("invite"));
        }
        self.server("copy the invite's link and pass it on")?;
        self.by_user.take(by, self.hub.now())?;
        self.request(by, to, &Requested::Invite { by, code, to: to.to_owned(), language }).await
    }

    pub(super) async fn write_invite(
        &self,
        by: UserId,
        code: &str,
        to: String,
        language: Language,
    ) -> Result<(String, Letter), Refusal> {
        let (Smtp { site, origin, .. }, name) = (self.smtp()?, self.account(by).await?.name);
        let community = self.communities.members().preview_invite(code).await?.community;
        Ok((to, language.invite(site, &name, &community.name, format!("{origin}/invite/{code}"))))
    }

    /// Refuses unless `count` personal links can be mailed.
    pub async fn check_claim_links(&self, count: usize) -> Result<(), Refusal> {
        self.server(Self::CLAIM_BY_LINK)?;
        let busy = Refusal::new(ErrorCode::RateLimited, "many mails wait to be sent: try again in a moment");
        self.has_space::<ClaimLink>(count).await?.then_some(()).ok_or(busy.after_ms(5_000))
    }

    /// Mails personal links to the addresses in the export, skipping invalid ones.
    pub async fn mail_claim_links(
        &self,
        links: &mut Vec<rest::ClaimLink>,
        language: Language,
    ) -> Result<(), Refusal> {
        links.retain(|link| link.person.email.as_deref().is_some_and(smtp::is_address));
        let job = |link: &rest::ClaimLink| {
            let (person, path) = (link.person.user.id, link.path.clone());
            self.hub.jobs().job(&ClaimLink { person, path, language })
        };
        self.hub.jobs().enqueue(links.iter().map(job).collect()).await.or_unavailable()
    }

    pub(super) async fn send_claim_link(self: Arc<Self>, link: ClaimLink) -> Result<(), JobError> {
        self.smtp()?.pace.wait().await;
        self.send(self.write_claim(link.person, Some(link.path), link.language).await).await
    }

    /// The community of an imported person who can still be claimed.
    async fn claimable_in(&self, person: &User) -> Result<Option<Arc<Community>>, Refusal> {
        let is_open = person.imported && person.claimed_by.is_none() && !person.bot && !person.disabled;
        Ok(if is_open { self.hub.metadata_cache().communities_of(person.id).await?.pop() } else { None })
    }

    /// Without the `path` of a personal link, the mail has a link that makes one when it is opened. So a stranger's
    /// request leaves the owner's links valid.
    pub(super) async fn write_claim(
        &self,
        person: UserId,
        path: Option<String>,
        language: Language,
    ) -> Result<(String, Letter), Refusal> {
        let (Smtp { site, origin, .. }, person) = (self.smtp()?, self.account(person).await?);
        let (community, to) = self.claimable_in(&person).await?.zip(person.email).ok_or_else(link_is_over)?;
        let path = path.unwrap_or_else(|| format!("/mail#claim.{}", self.auth.issue(CLAIM, &person.id, CLAIM_TTL)));
        Ok((to, language.claim(site, &person.display, &community.name, format!("{origin}{path}"))))
    }

    /// Exchanges a mailed claim ticket for the path of a personal link.
    pub async fn open_claim(&self, ticket: &str) -> Result<String, Refusal> {
        let person = self.account(self.auth.redeem(CLAIM, ticket).ok_or_else(link_is_over)?).await?;
        let community = self.claimable_in(&person).await?.ok_or_else(link_is_over)?;
        let action = Action { by: community.owner, community: community.id, reason: None };
        let mut links =
            self.communities.imported_people().make_claim_links(&action, Some(person.id), None, true).await?;
        links.items.pop().map(|link| link.path).ok_or_else(link_is_over)
    }
}
