//! Handles logout notifications from providers.

use std::time::Duration;

use hubbub_base::webhook_signature::signature;
use hubbub_communities::secrets;
use hubbub_protocol::error::{ErrorCode, Refusal};
use serde_json::Value;

use super::{
    Oidc,
    provider::Provider,
    sessions::{CLOCK_LEEWAY_MS, name_of},
    tokens::{Token, text},
};

struct Logout<'a> {
    /// Identifies redeliveries of the notification.
    id: &'a str,
    issuer: &'a str,
    subject: Option<&'a str>,
    /// The session that has ended; without one, all of the subject's have.
    sid: Option<&'a str>,
}

/// The headers with which Clerk signs a webhook.
#[derive(Debug, Clone, Copy)]
pub struct SvixHeaders<'a> {
    /// `svix-id`.
    pub id: &'a str,
    /// `svix-timestamp`.
    pub timestamp: &'a str,
    /// `svix-signature`.
    pub signatures: &'a str,
}

impl Oidc {
    /// Applies a logout notification, ignoring duplicates.
    async fn signed_out(&self, provider: &Provider, logout: Logout<'_>) -> Result<(), Refusal> {
        let Logout { id, issuer, subject, sid } = logout;
        let once = format!("logout {issuer} {id}");
        if !self.locks().try_lock(&once, Duration::from_secs(3_600)).await? {
            return Ok(());
        }
        let ending = async {
            let user = match subject {
                Some(subject) => self.user_of(provider, issuer, subject).await?,
                None => None,
            };
            if sid.is_some() {
                self.end_session(&name_of(issuer, "", sid), true, false).await?;
            } else if let Some(user) = user {
                self.end_sessions_of(user, issuer).await?;
            }
            // Sign-ins and tokens without a session id may belong to this session.
            if let Some(subject) = subject {
                self.end_session(&name_of(issuer, subject, None), true, sid.is_none()).await?;
            }
            self.0.auth.log().record(self.0.auth.log().event("sign_out.provider", user, issuer)).await;
            Ok(())
        };
        let ended = ending.await;
        if ended.is_err() {
            self.locks().unlock(&once).await;
        }
        ended
    }

    /// Back-channel logout, as OpenID Connect specifies it.
    pub async fn logout(&self, name: &str, token: &str) -> Result<(), Refusal> {
        let (provider, now) = (self.provider(name)?, self.0.hub.now());
        let invalid =
            || Refusal::field("logout_token", "this is no current logout token of that provider for this client");
        let jwt = Token::read(token).ok_or_else(invalid)?;
        let (issuer, known) = provider.verify(&jwt, now).await?.ok_or_else(invalid)?;
        let (claims, subject, sid) = (&jwt.claims, jwt.claims.sub.as_deref(), jwt.claims.sid.as_deref());
        let is_valid = claims.has_audience(&provider.settings.given.client_id)
            && claims.events.as_ref().is_some_and(|events| events.logout.is_some())
            && claims.nonce.is_none()
            && claims.iat.is_some_and(|issued| (known.local(issued.ms()).0 - now.0).abs() <= CLOCK_LEEWAY_MS)
            && subject.or(sid).is_some();
        is_valid.then_some(()).ok_or_else(invalid)?;
        self.signed_out(provider, Logout { id: jwt.signed, issuer: &issuer, subject, sid }).await
    }

    /// A webhook of Clerk, which has no back-channel logout.
    pub async fn clerk_event(
        &self,
        name: &str,
        SvixHeaders { id, timestamp, signatures }: SvixHeaders<'_>,
        body: &[u8],
    ) -> Result<(), Refusal> {
        let (provider, seconds) = (self.provider(name)?, timestamp.parse::<i64>().unwrap_or_default());
        let (secret, now) = (&provider.settings.given.webhook_secret.0, self.0.hub.now());
        let expected = secrets::hash(&signature(secret, id, seconds, body));
        let is_fresh = seconds.saturating_mul(1_000).abs_diff(now.0) <= CLOCK_LEEWAY_MS.unsigned_abs();
        if secret.len() < 20 || !is_fresh || !signatures.split(' ').any(|one| secrets::hash(one) == expected) {
            return Err(Refusal::new(
                ErrorCode::Unauthorized,
                format!("this is not signed with `oidc.{name}.webhook_secret`, or too old"),
            ));
        }
        let event: Value = serde_json::from_slice(body).unwrap_or_default();
        let field = |name: &str| event["data"][name].as_str().filter(|value| !value.is_empty());
        let (subject, sid) = match text(&event, "type") {
            "session.ended" | "session.removed" | "session.revoked" => (field("user_id"), field("id")),
            "user.deleted" => (field("id"), None),
            _ => return Ok(()),
        };
        self.signed_out(provider, Logout { id, issuer: &provider.settings.issuer, subject, sid }).await
    }
}
