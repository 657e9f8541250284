//! Local sessions tied to a provider's session: one per browser, and one for its access tokens. They end together.

use std::{sync::Arc, time::Duration};

use futures_util::future::BoxFuture;
use hubbub_actors::Caller;
use hubbub_communities::secrets;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{DeviceId, UserId},
    rest,
    time::Timestamp,
};
use hubbub_storage::{OrUnavailable as _, metadata::User};
use serde::{Deserialize, Serialize};
use serde_json::json;
use sha2::{Digest, Sha256};

use super::{
    Oidc, Outcome, Parts, Subject,
    profile::Groups,
    provider::Provider,
    tokens::{NumericDate, Token, is_access_token_for},
};
use crate::{
    auth::{Verified, VerifyError, sessions::Device, token::TokenError},
    credentials::Kind,
    mail::Language,
};

/// How long an access token is accepted after it expires.
const EXPIRED_LEEWAY_MS: i64 = 30_000;
/// How far in the future a token's start may be, and how old a logout may be.
pub(super) const CLOCK_LEEWAY_MS: i64 = 360_000;
/// Lifetime of the session for access tokens. A later token starts a new one.
const TOKEN_SESSION_TTL: Duration = Duration::from_secs(7 * 24 * 3_600);
/// How long a link to the provider's session is kept after its last sign-in.
const RETENTION: Duration = Duration::from_secs(400 * 24 * 3_600);
/// Maximum browsers per provider session. Beyond that the oldest is signed out, since a logout would miss it.
const BROWSERS_MAX: usize = 200;
const TOKENS_PAGE: usize = 100;
const CODE_TTL: Duration = Duration::from_secs(600);
const NEEDS_CODE: &str = "second factor";

/// A session at a provider. A subject's sessions without an id share one record.
#[derive(Debug, Default, Serialize, Deserialize)]
struct ProviderSession {
    issuer: String,
    browsers: Vec<DeviceId>,
    tokens: Option<DeviceId>,
    /// Tokens from before this time are refused.
    ended_at: Option<Timestamp>,
    /// The same for all of the subject's tokens, whichever session they name.
    all_ended_at: Option<Timestamp>,
}

impl Kind for ProviderSession {
    const KIND: &'static str = "provider_session";
}

pub(super) fn name_of(issuer: &str, subject: &str, sid: Option<&str>) -> String {
    secrets::hash(&sid.map_or_else(|| json!([issuer, subject, ""]), |sid| json!([issuer, "", sid])).to_string())
}

impl Subject {
    fn session_name(&self) -> String {
        name_of(&self.issuer, &self.id, self.sid.as_deref())
    }
}

impl Oidc {
    async fn begin_session(
        &self,
        user: &User,
        (name, issuer): (&str, &str),
        device: Device<'_>,
    ) -> Result<rest::SignedIn, Refusal> {
        let (sid, signed) = self.0.auth.begin_session(user, device).await?;
        let mut oldest = Vec::new();
        let add = |session: &mut ProviderSession| {
            issuer.clone_into(&mut session.issuer);
            session.browsers.insert(0, sid);
            oldest = session.browsers.split_off(BROWSERS_MAX.min(session.browsers.len()));
            Ok(())
        };
        self.credentials().update(name, Some(user.id), Some(RETENTION), add).await?;
        self.end_devices(&oldest).await.map(|()| signed)
    }

    pub(super) async fn sign_in(
        &self,
        subject: &Subject,
        user: &User,
        device: Device<'_>,
    ) -> Result<Outcome, Refusal> {
        let name = subject.session_name();
        if self.0.auth.has_second_factor(user.id).await? {
            return Ok(Outcome::NeedsCode(rest::Secret(self.0.auth.issue(
                NEEDS_CODE,
                &(user.id, name, &subject.issuer),
                CODE_TTL,
            ))));
        }
        Ok(Outcome::SignedIn(Box::new(self.begin_session(user, (&name, &subject.issuer), device).await?)))
    }

    /// Finishes a sign-in with the account's second factor.
    pub async fn finish_with_code(
        &self,
        ticket: &str,
        code: &str,
        device: Device<'_>,
    ) -> Result<rest::SignedIn, Refusal> {
        let over = || Refusal::new(ErrorCode::Unauthorized, "this sign-in has expired or was used: begin again");
        let (user, name, issuer): (UserId, String, String) =
            self.0.auth.redeem(NEEDS_CODE, ticket).ok_or_else(over)?;
        self.0.auth.check_second_factor(user, Some(code)).await?;
        if !self.locks().try_lock(ticket, 2 * CODE_TTL).await? {
            return Err(over());
        }
        self.begin_session(&self.0.auth.enabled(user).await?, (&name, &issuer), device).await
    }

    /// Verifies an access token: one of a configured provider, or else one of ours.
    ///
    /// # Errors
    /// [`VerifyError`].
    pub fn verify<'a>(&'a self, token: &'a str) -> BoxFuture<'a, Result<Verified, VerifyError>> {
        Box::pin(async move {
            let Parts { providers, auth, hub, .. } = &*self.0;
            if providers.is_empty() {
                return auth.verify(token).await;
            }
            let digest: [u8; 32] = Sha256::digest(token).into();
            let verified = match self.0.verified.get(&digest) {
                Some(verified) => verified,
                None => {
                    let Some(jwt) = Token::read(token).filter(|jwt| jwt.claims.iss != auth.config().issuer) else {
                        return auth.verify(token).await;
                    };
                    let verified = Box::pin(self.verify_anew(&jwt)).await?;
                    self.0.verified.insert(digest, verified);
                    verified
                }
            };
            if verified.expires_at <= hub.now() {
                return Err(TokenError::Expired.into());
            }
            if auth.is_signed_in(verified.caller.user, verified.caller.device).await? {
                Ok(verified)
            } else {
                Err(TokenError::Invalid.into())
            }
        })
    }

    async fn verify_anew(&self, jwt: &Token<'_>) -> Result<Verified, VerifyError> {
        let (now, id) = (self.0.hub.now(), jwt.claims.sub.clone().ok_or(TokenError::Invalid)?);
        let is_meant = |one: &&Arc<Provider>| {
            one.issuer_of(jwt).is_some()
                && is_access_token_for(jwt, &one.settings.audience, &one.settings.given.client_id)
        };
        let provider = self.0.providers.iter().find(is_meant).ok_or(TokenError::Invalid)?;
        let (issuer, known) = provider.verify(jwt, now).await?.ok_or(TokenError::Invalid)?;
        let time = |claim: Option<NumericDate>| claim.map(|date| known.local(date.ms()));
        let issued = time(jwt.claims.iat);
        let expires_at = time(jwt.claims.exp).ok_or(TokenError::Invalid)?.plus_ms(EXPIRED_LEEWAY_MS);
        if expires_at <= now {
            return Err(TokenError::Expired.into());
        }
        if time(jwt.claims.nbf).max(issued) > Some(now.plus_ms(CLOCK_LEEWAY_MS)) {
            return Err(TokenError::Invalid.into());
        }
        // Clerk counts a session as signed out while a task is pending, such as replacing a leaked password.
        if jwt.claims.sts.as_deref() == Some("pending") {
            return Err(Refusal::new(ErrorCode::Unauthorized, "finish signing in at the provider first").into());
        }
        let subject = Subject::new(provider, issuer, id, jwt.claims.sid.clone(), &jwt.all_claims());
        let subject = subject.incomplete(Groups::NotInToken);
        let name = subject.session_name();
        // A new session rejects tokens issued before the previous session ended.
        if let Some((caller, since)) = self.0.callers.get(&name)
            && issued >= since
            && self.0.auth.is_signed_in(caller.user, caller.device).await?
        {
            return Ok(Verified { caller, expires_at });
        }
        let (caller, since) = self.session_for_tokens(&subject, issued).await?;
        self.0.callers.insert(name, (caller, since));
        Ok(Verified { caller, expires_at })
    }

    /// The session for a subject's access tokens, and the time before which tokens are refused.
    async fn session_for_tokens(
        &self,
        subject: &Subject,
        issued: Option<Timestamp>,
    ) -> Result<(Caller, Option<Timestamp>), VerifyError> {
        let Parts { auth, hub, .. } = &*self.0;
        let (user, name) = (self.account_of(subject, None).await?, subject.session_name());
        if auth.has_second_factor(user.id).await? {
            let message = "this account has a second factor: sign in here, or use a token for programs";
            return Err(Refusal::new(ErrorCode::Unauthorized, message).into());
        }
        let record =
            self.credentials().get::<ProviderSession>(&name).await?.map(|found| found.value).unwrap_or_default();
        let whole = self.credentials().get::<ProviderSession>(&name_of(&subject.issuer, &subject.id, None)).await?;
        let before = hub.store().sessions(record.tokens.as_slice()).await.or_unavailable()?.pop();
        let since = record
            .ended_at
            .max(whole.and_then(|whole| whole.value.all_ended_at))
            .max(before.as_ref().and_then(|one| one.ended_at));
        if issued < since {
            return Err(TokenError::Invalid.into());
        }
        Box::pin(self.complete_profile(subject, &user, Language::default())).await?;
        self.sync_roles(subject, user.id).await?;
        if let Some(session) =
            before.filter(|one| one.ended_at.is_none() && one.user == user.id && one.expires_at > hub.now())
        {
            return Ok((Caller { user: user.id, device: session.id }, since));
        }
        let (fresh, _) =
            auth.make_token(&user, &subject.provider.settings.label, TOKEN_SESSION_TTL, Device::default()).await?;
        let keep = |session: &mut ProviderSession| {
            if session.tokens == record.tokens || session.tokens.is_none() {
                (session.issuer, session.tokens, session.ended_at) =
                    (subject.issuer.clone(), Some(fresh.id), session.ended_at.max(since));
            }
            Ok(())
        };
        let device = self
            .credentials()
            .update(&name, Some(user.id), Some(RETENTION), keep)
            .await?
            .tokens
            .unwrap_or(fresh.id);
        if device == fresh.id {
            auth.log().record(auth.log().event("sign_in.provider_token", Some(user.id), &subject.issuer)).await;
        } else {
            // Another request won the race.
            auth.end(fresh.id).await?;
        }
        Ok((Caller { user: user.id, device }, since))
    }

    /// Ends the sessions tied to a provider session. `is_all` also rejects the subject's other tokens.
    pub(super) async fn end_session(&self, name: &str, with_browsers: bool, is_all: bool) -> Result<(), Refusal> {
        let now = Some(self.0.hub.now());
        let mark = |session: &mut ProviderSession| {
            (session.ended_at, session.all_ended_at) = (now, if is_all { now } else { session.all_ended_at });
            Ok(())
        };
        let ProviderSession { browsers, tokens, .. } =
            self.credentials().update(name, None, Some(RETENTION), mark).await?;
        let ids: Vec<DeviceId> = browsers.into_iter().filter(|_| with_browsers).chain(tokens).collect();
        self.end_devices(&ids).await
    }

    async fn end_devices(&self, ids: &[DeviceId]) -> Result<(), Refusal> {
        for session in self
            .0
            .hub
            .store()
            .sessions(ids)
            .await
            .or_unavailable()?
            .iter()
            .filter(|session| session.ended_at.is_none())
        {
            self.0.auth.end(session.id).await?;
        }
        Ok(())
    }

    pub(super) async fn end_sessions_of(&self, user: UserId, issuer: &str) -> Result<(), Refusal> {
        for found in self
            .credentials()
            .of::<ProviderSession>(user)
            .await?
            .iter()
            .filter(|found| found.value.issuer == issuer)
        {
            self.end_session(&found.row.name, true, false).await?;
        }
        Ok(())
    }

    /// Stops accepting the providers' access tokens that are in use for an account.
    pub async fn end_token_sessions(&self, user: UserId) -> Result<(), Refusal> {
        for found in self
            .credentials()
            .of::<ProviderSession>(user)
            .await?
            .iter()
            .filter(|found| found.value.tokens.is_some())
        {
            self.end_session(&found.row.name, false, false).await?;
        }
        Ok(())
    }

    /// Revokes the program tokens signed here up to `time`. Providers' tokens use other keys, and stay valid.
    pub async fn end_own_tokens(&self, time: Timestamp) -> Result<(), Refusal> {
        let mut after = None;
        loop {
            let page = self.0.auth.tokens(None, after, TOKENS_PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(last.id);
            for token in page.iter().filter(|token| token.created_at <= time) {
                let provided = self.credentials().of::<ProviderSession>(token.user).await?;
                if !provided.iter().any(|session| session.value.tokens == Some(token.id)) {
                    self.0.auth.end(token.id).await?;
                }
            }
        }
    }
}
