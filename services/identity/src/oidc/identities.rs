//! Maps a provider's subjects to accounts: lookup, creation, linking and unlinking.

use std::{sync::Arc, time::Duration};

use hubbub_actors::{Caller, answer::unavailable, peers::MetadataChange};
use hubbub_base::config::values::Registration;
use hubbub_communities::{look_alike::look_alike, secrets};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{DeviceId, UserId},
    names, rest,
    time::Timestamp,
};
use hubbub_storage::{OrUnavailable as _, metadata::User};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{
    Oidc, Parts, Subject,
    profile::{self, NAMELESS, Profile},
    provider::Provider,
};
use crate::{
    auth::accounts::NewAccount,
    credentials::{Kind, Stored},
    mail::Language,
};

const PICTURE_BYTES_MAX: usize = 4 << 20;
const IDENTITIES_MAX: usize = 20;
/// Lifetime of the lock that a node holds while it creates an account.
const CREATION_LOCK_TTL: Duration = Duration::from_secs(10);

/// A link from a subject to an account.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Identity {
    issuer: String,
    /// What the provider calls the account.
    account: String,
    created_at: Timestamp,
    /// The account that it belonged to before, and returns to when it is unlinked.
    former: Option<UserId>,
    /// Whether the account was offered the provider's address. That happens once, so the member can remove it.
    #[serde(default)]
    gave_email: bool,
}

impl Kind for Identity {
    const KIND: &'static str = "identity";
}

/// Maps Entra's `oid` to an identity, which is keyed by the first subject seen.
#[derive(Debug, Serialize, Deserialize)]
struct Alias {
    identity: String,
}

impl Kind for Alias {
    const KIND: &'static str = "identity_alias";
}

fn name_of(issuer: &str, subject: &str) -> String {
    secrets::hash(&json!([issuer.trim_end_matches('/'), subject]).to_string())
}

impl Subject {
    fn identity(&self, now: Timestamp, former: Option<UserId>) -> Identity {
        let Profile { email, preferred_username, name, .. } = &self.profile;
        let account = names::beginning_of(
            [email, preferred_username, name].into_iter().flatten().next().unwrap_or(&self.id),
            "?",
        );
        Identity { issuer: self.issuer.clone(), account, created_at: now, former, gave_email: false }
    }
}

impl Oidc {
    /// Finds a subject's identity, migrating it from a former issuer URL if necessary.
    async fn identity(
        &self,
        provider: &Provider,
        issuer: &str,
        subject: &str,
    ) -> Result<Option<Stored<Identity>>, Refusal> {
        let (credentials, name) = (self.credentials(), name_of(issuer, subject));
        if let Some(found) = credentials.get(&name).await? {
            return Ok(Some(found));
        }
        for former in &provider.settings.given.former_issuers.0 {
            if let Some(Stored { value, row }) = credentials.get::<Identity>(&name_of(former, subject)).await? {
                credentials.add(&name, row.user, &Identity { issuer: issuer.to_owned(), ..value }, None).await?;
                credentials.delete::<Identity>(&row.name).await?;
                return credentials.get(&name).await;
            }
        }
        Ok(None)
    }

    /// The identity of somebody who signs in: by their subject, or else by their `oid`.
    pub(super) async fn identity_of(&self, subject: &Subject) -> Result<Option<Stored<Identity>>, Refusal> {
        let found = self.identity(&subject.provider, &subject.issuer, &subject.id).await?;
        let Some(oid) = &subject.oid else { return Ok(found) };
        let (credentials, name) = (self.credentials(), name_of(&subject.issuer, oid));
        let alias = credentials.get::<Alias>(&name).await?.map(|alias| (alias.value.identity, alias.row.user));
        match (&found, alias) {
            (None, Some((identity, _))) => return credentials.get(&identity).await,
            (Some(Stored { row, .. }), alias) if alias != Some((row.name.clone(), row.user)) => {
                credentials.put(&name, row.user, &Alias { identity: row.name.clone() }, None).await?;
            }
            _ => {}
        }
        Ok(found)
    }

    pub(super) async fn user_of(
        &self,
        provider: &Provider,
        issuer: &str,
        subject: &str,
    ) -> Result<Option<UserId>, Refusal> {
        Ok(self.identity(provider, issuer, subject).await?.and_then(|found| found.row.user))
    }

    /// The subject's account, which is made if the provider's registration allows it.
    pub(super) async fn account_of(&self, subject: &Subject, invite: Option<String>) -> Result<User, Refusal> {
        let making =
            format!("account of {}", name_of(&subject.issuer, subject.oid.as_ref().unwrap_or(&subject.id)));
        // A program's first requests arrive together, and on several nodes.
        for _ in 0..100 {
            if let Some(user) = self.identity_of(subject).await?.and_then(|found| found.row.user) {
                let disabled = || Refusal::new(ErrorCode::Forbidden, "this account is disabled: ask the operator");
                return self
                    .0
                    .hub
                    .store()
                    .user(user)
                    .await
                    .or_unavailable()?
                    .filter(|user| !user.disabled)
                    .ok_or_else(disabled);
            }
            let registration = subject.provider.settings.registration;
            if registration == Registration::Closed || registration == Registration::Invite && invite.is_none() {
                let message = "you have no account here yet: open an invite, or sign in another way and link this one in your settings";
                return Err(Refusal::new(ErrorCode::RegistrationClosed, message));
            }
            if self.locks().try_lock(&making, CREATION_LOCK_TTL).await? {
                let (this, subject, invite, making) =
                    (self.clone(), subject.clone(), invite.clone(), making.clone());
                // In a task of its own, so that a client that disconnects leaves no account without its identity.
                let made = tokio::spawn(async move {
                    let made = Box::pin(this.make_account(&subject, invite)).await;
                    this.locks().unlock(&making).await;
                    made
                });
                made.await.unwrap_or_else(|_| Err(unavailable()))?;
            } else {
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
        Err(unavailable())
    }

    /// A free name for a new account.
    async fn name_for(&self, given: &Profile) -> Result<String, Refusal> {
        let (store, requested) = (self.0.hub.store(), profile::account_name(given));
        let mut name = requested.clone();
        while name == NAMELESS || store.user_by_name(&name).await.or_unavailable()?.is_some() {
            name = format!("{requested}-{}", rand::random_range(1_000..100_000));
        }
        Ok(name)
    }

    /// The display name for the account `name`. One that could pass for somebody else gets that name added.
    async fn display_for(&self, given: &Profile, name: &str) -> Result<Option<String>, Refusal> {
        let (store, requested) = (self.0.hub.store(), profile::account_name(given));
        let Some(display) = profile::display_name(given) else { return Ok(None) };
        let as_name: String = unicode_security::skeleton(&names::folded(&display)).collect();
        let mut others = store.owners(None, 100).await.or_unavailable()?;
        for candidate in [&requested, &as_name, &names::folded(&display)] {
            others.extend(store.user_by_name(candidate).await.or_unavailable()?);
        }
        let is_alike =
            others.iter().any(|other| look_alike(&display, &other.display) || look_alike(&display, &other.name));
        Ok(Some(if is_alike { format!("{display} ({name})") } else { display }))
    }

    async fn make_account(&self, subject: &Subject, invite: Option<String>) -> Result<(), Refusal> {
        let Parts { auth, hub, communities, .. } = &*self.0;
        if self.identity_of(subject).await?.is_some() {
            return Ok(());
        }
        let name = self.name_for(&subject.profile).await?;
        let display = self.display_for(&subject.profile, &name).await?;
        let account = NewAccount { name, display, email: None, password: None, owner: false };
        let (user, invite) =
            auth.register(account, (subject.provider.settings.registration, invite.as_deref()), false).await?;
        let identity = subject.identity(hub.now(), None);
        self.credentials().add(&name_of(&subject.issuer, &subject.id), Some(user.id), &identity, None).await?;
        // Stores the alias while the lock is held.
        self.identity_of(subject).await?;
        if profile::is_nameless(&subject.profile) {
            let provider = &subject.provider.settings.name;
            tracing::warn!(user.id = %user.id, "sign-in through {provider}: a new account has no name; have the provider send the claims `preferred_username` and `name`");
        }
        auth.log().record(auth.log().event("account.created", Some(user.id), &subject.issuer)).await;
        let (this, picture) = (self.clone(), subject.profile.picture.clone().unwrap_or_default());
        // A slow picture download finishes after the sign-in.
        drop(
            tokio::time::timeout(
                Duration::from_secs(2),
                tokio::spawn(async move { this.set_picture(user.id, &picture).await }),
            )
            .await,
        );
        match invite {
            Some(invite) => {
                communities.members().admit_by(Caller::without_device(user.id), &invite).await.map(drop)
            }
            None => Ok(()),
        }
    }

    async fn set_picture(&self, user: UserId, url: &str) -> Option<()> {
        let picture = self.0.outgoing.fetch(url, "image/*", PICTURE_BYTES_MAX).await?;
        let change = rest::UpdateMe {
            avatar: Some(self.0.avatars.add(user, &picture.body).await?),
            ..rest::UpdateMe::default()
        };
        self.0.auth.update(user, DeviceId::from_raw(0), change).await.ok()?;
        self.0.hub.changed(vec![MetadataChange::User(user)]).await;
        Some(())
    }

    /// Fills in a missing display name and, once only, an email address. A verified address counts as confirmed;
    /// any other gets a confirmation link.
    pub(super) async fn complete_profile(
        &self,
        subject: &Subject,
        user: &User,
        language: Language,
    ) -> Result<(), Refusal> {
        let Parts { auth, hub, mail, .. } = &*self.0;
        let update = |change| auth.update(user.id, DeviceId::from_raw(0), change);
        let is_nameless = user.display == user.name && user.name.starts_with(&format!("{NAMELESS}-"));
        if is_nameless && let Some(display) = self.display_for(&subject.profile, &user.name).await? {
            match update(rest::UpdateMe { display: Some(display), ..rest::UpdateMe::default() }).await {
                Ok(_) => hub.changed(vec![MetadataChange::User(user.id)]).await,
                Err(refusal) => tracing::debug!(%refusal, "ignoring a provider's display name"),
            }
        }
        let Some((address, is_verified)) = profile::email(&subject.profile) else { return Ok(()) };
        let Some(identity) = self.identity_of(subject).await?.filter(|one| !one.value.gave_email) else {
            return Ok(());
        };
        let mut user = user.clone();
        // If the account has a password, the address would allow a reset even after the provider is unlinked.
        if user.email.is_none() && !auth.has_password(user.id).await? {
            user = update(rest::UpdateMe { email: Some(address.to_owned()), ..rest::UpdateMe::default() }).await?;
        }
        let is_same = user.email.as_ref().is_some_and(|email| email.eq_ignore_ascii_case(address));
        if is_same && is_verified {
            mail.mark_confirmed(&user, address.to_owned(), language).await?;
        }
        let is_first =
            self.credentials().replace(&identity, &Identity { gave_email: true, ..identity.value.clone() }).await?;
        if is_first && is_same && !is_verified {
            mail.offer_confirmation(user.id, language).await?;
        }
        Ok(())
    }

    /// Links a subject to `user`, even if it was linked to another account.
    pub(super) async fn link(&self, subject: &Subject, user: UserId) -> Result<(), Refusal> {
        let known = self.identity_of(subject).await?;
        let owner = known.as_ref().and_then(|known| known.row.user);
        if owner == Some(user) {
            return Ok(());
        }
        if self.credentials().of::<Identity>(user).await?.len() >= IDENTITIES_MAX {
            return Err(Refusal::new(ErrorCode::Conflict, "you have linked too many accounts: unlink one first"));
        }
        if let Some(owner) = owner {
            // A sign-in at the provider alone must not detach an identity from an account that requires a second
            // factor.
            let is_free = self.0.auth.enabled(owner).await.is_ok() && !self.0.auth.has_second_factor(owner).await?;
            if !is_free {
                return Err(Refusal::new(
                    ErrorCode::Conflict,
                    "this leads to another account here: sign in to that one and unlink it first",
                ));
            }
            self.end_sessions_of(owner, &subject.issuer).await?;
        }
        let name =
            known.as_ref().map_or_else(|| name_of(&subject.issuer, &subject.id), |known| known.row.name.clone());
        let former = known.and_then(|known| known.value.former.or(owner)).filter(|former| *former != user);
        let identity = subject.identity(self.0.hub.now(), former);
        self.credentials().put(&name, Some(user), &identity, None).await?;
        // Updates the alias.
        self.identity_of(subject).await?;
        self.sync_roles(subject, user).await
    }

    pub async fn identities(&self, user: UserId) -> Result<Vec<rest::LinkedIdentity>, Refusal> {
        let shown = |Stored { value: Identity { issuer, account, created_at, .. }, row }| {
            let is_its = |provider: &&Arc<Provider>| {
                provider.settings.issuer_of(&issuer, issuer.split('/').nth(3).unwrap_or_default()).is_some()
            };
            let provider = self
                .0
                .providers
                .iter()
                .find(is_its)
                .map_or(issuer.clone(), |provider| provider.settings.label.clone());
            rest::LinkedIdentity { id: row.name, provider, account, created_at }
        };
        Ok(self.credentials().of(user).await?.into_iter().map(shown).collect())
    }

    /// Removes a link and ends the sessions that began through its provider.
    pub async fn unlink(&self, user: UserId, id: &str) -> Result<(), Refusal> {
        let (auth, all) = (&self.0.auth, self.credentials().of::<Identity>(user).await?);
        let Stored { value, .. } =
            all.iter().find(|one| one.row.name == id).ok_or_else(|| Refusal::not_found("identity"))?;
        if all.len() == 1 && !auth.has_password(user).await? && auth.passkeys(user).await?.is_empty() {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                "this is your only way to sign in: set a password or add a passkey first",
            ));
        }
        match value.former {
            Some(former) if auth.enabled(former).await.is_ok() => {
                self.credentials().put(id, Some(former), &Identity { former: None, ..value.clone() }, None).await?;
            }
            _ => drop(self.credentials().delete::<Identity>(id).await?),
        }
        self.end_sessions_of(user, &value.issuer).await
    }
}
