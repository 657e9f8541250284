//! The authorization code flow. Its state travels in a cookie as a ticket, so any node can finish what another began.

use std::{sync::Arc, time::Duration};

use hubbub_communities::secrets;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{DeviceId, UserId},
    time::Timestamp,
};
use reqwest::{Method, RequestBuilder, Url, header};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{
    Oidc, Outcome, Subject,
    errors::ProviderError,
    profile::{self, Groups},
    provider::{Answer, Provider},
    tokens::{Token, text},
};
use crate::{auth::sessions::Device, mail::Language};

/// Time limit for signing in at the provider.
pub const FLOW_LIFE: Duration = Duration::from_secs(900);
/// How far the times of an ID token may be off. Its nonce shows that it is fresh.
const LEEWAY_MS: i64 = 360_000;

/// The browser's parameters for a sign-in.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Purpose {
    /// The path to redirect to afterwards.
    pub next: String,
    /// An invite for a new account.
    pub invite: Option<String>,
    /// The account and the session that want to link the identity, instead of signing in.
    pub link: Option<(UserId, DeviceId)>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Flow {
    state: String,
    nonce: String,
    verifier: String,
    redirect: String,
    purpose: Purpose,
}

impl Flow {
    pub(super) fn new(redirect: String, purpose: Purpose) -> Self {
        let verifier = secrets::token() + &secrets::token();
        Self { state: secrets::token(), nonce: secrets::token(), verifier, redirect, purpose }
    }
}

/// The parameters of the provider's redirect.
#[derive(Clone, Copy)]
#[expect(missing_debug_implementations, reason = "the code is a secret")]
pub struct Callback<'a> {
    /// The `state` with which the flow began.
    pub state: &'a str,
    /// The authorization code, or why there is none.
    pub code: Result<&'a str, &'a ProviderError>,
    /// The browser's language, for mails.
    pub language: Language,
}

#[must_use]
pub fn redirect_uri(origin: &str, name: &str) -> String {
    format!("{origin}/v1/auth/oidc/{name}/callback")
}

fn refused(message: &str) -> Refusal {
    Refusal::new(ErrorCode::Unauthorized, message)
}

impl Provider {
    /// Exchanges an authorization code at the token endpoint.
    pub(super) async fn exchange(
        &self,
        endpoints: &Value,
        code: &str,
        redirect: &str,
        verifier: &str,
    ) -> Result<Answer, String> {
        let (id, secret) = (&*self.settings.given.client_id, &*self.settings.given.client_secret.0);
        let methods = endpoints["token_endpoint_auth_methods_supported"].as_array();
        let is_basic = !secret.is_empty() && methods.is_none_or(|all| all.contains(&json!("client_secret_basic")));
        let mut form = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", redirect),
            ("code_verifier", verifier),
        ];
        form.extend(
            [("client_id", id), ("client_secret", secret)]
                .into_iter()
                .filter(|(_, value)| !is_basic && !value.is_empty()),
        );
        let encoded = |text: &str| form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
        let fill = |request: RequestBuilder| {
            let request = if is_basic { request.basic_auth(encoded(id), Some(encoded(secret))) } else { request };
            request
                .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded")
                .body(serde_urlencoded::to_string(&form).unwrap_or_default())
        };
        self.request(Method::POST, text(endpoints, "token_endpoint"), fill).await
    }

    /// The address at which a sign-in begins.
    pub(super) fn authorization_url(&self, endpoints: &Value, flow: &Flow) -> Option<Url> {
        let parameters = [
            ("response_type", "code"),
            ("client_id", &self.settings.given.client_id),
            ("redirect_uri", &flow.redirect),
            ("scope", &self.settings.scopes_for(endpoints)),
            ("state", &flow.state),
            ("nonce", &flow.nonce),
            ("code_challenge", &secrets::hash(&flow.verifier)),
            ("code_challenge_method", "S256"),
        ];
        Url::parse_with_params(text(endpoints, "authorization_endpoint"), parameters)
            .ok()
            .filter(|url| url.scheme().starts_with("http"))
    }

    /// Logs the problem for the operator, and returns the user-facing refusal.
    fn fault(&self, why: &str) -> Refusal {
        tracing::warn!("sign-in through {}: {why}", self.settings.name);
        self.away()
    }

    async fn read(&self, url: &str, access_token: &str) -> Result<Answer, String> {
        self.request(Method::GET, url, |request| request.bearer_auth(access_token)).await
    }

    /// Asks GitHub's API at `url` who has signed in.
    async fn github_subject(self: &Arc<Self>, url: &str, access_token: &str) -> Result<Subject, Refusal> {
        let user = self.read(url, access_token).await.map_err(|why| self.fault(&why))?.body;
        let id = user["id"].as_u64().ok_or_else(|| self.fault("it does not say who has signed in"))?.to_string();
        // Without the scope `user:email` there is at most the public address.
        let emails =
            self.read(&format!("{url}/emails"), access_token).await.map(|all| all.body).unwrap_or_default();
        let primary = emails.as_array().into_iter().flatten().find(|one| one["primary"] == true).unwrap_or(&user);
        let claims = json!({
            "preferred_username": user["login"],
            "name": user["name"],
            "picture": user["avatar_url"],
            "email": primary["email"],
            "email_verified": primary["verified"],
        });
        Ok(Subject::new(self, self.settings.issuer.clone(), id, None, &claims))
    }

    async fn endpoints(self: &Arc<Self>, now: Timestamp) -> Result<Value, Refusal> {
        self.known(now, |known| known.endpoints.is_ok()).await?.endpoints.clone().map_err(|why| self.fault(&why))
    }
}

impl Oidc {
    /// Begins a flow for a page at `origin`. Returns the address to go to, its state, and the ticket for the cookie.
    pub async fn begin(
        &self,
        name: &str,
        origin: &str,
        purpose: Purpose,
    ) -> Result<(String, String, String), Refusal> {
        let provider = Some(self.provider(name)?).filter(|one| !one.settings.given.client_id.is_empty());
        let provider = provider.ok_or_else(|| Refusal::not_found("provider"))?;
        let endpoints = provider.endpoints(self.0.hub.now()).await?;
        let flow = Flow::new(redirect_uri(origin, name), purpose);
        let url = provider.authorization_url(&endpoints, &flow);
        let url = url.ok_or_else(|| provider.fault("it names no `authorization_endpoint`"))?;
        let ticket = self.0.auth.issue(&format!("oidc {name}"), &flow, FLOW_LIFE);
        Ok((url.into(), flow.state, ticket))
    }

    /// Resolves a code to its subject. Also returns whether the userinfo endpoint failed transiently.
    async fn subject_of(
        &self,
        provider: &Arc<Provider>,
        flow: &Flow,
        code: &str,
    ) -> Result<(Subject, bool), Refusal> {
        let (endpoints, now) = (provider.endpoints(self.0.hub.now()).await?, self.0.hub.now());
        let answer = provider
            .exchange(&endpoints, code, &flow.redirect, &flow.verifier)
            .await
            .map_err(|why| provider.fault(&why))?;
        if let Some(error) = ProviderError::in_body(&answer.body, [code, &provider.settings.given.client_secret.0])
        {
            return Err(provider.refusal(&error));
        }
        if !answer.status.is_success() {
            return Err(provider.fault(&format!("its token endpoint answers {}", answer.status)));
        }
        let (info_url, access_token) = (text(&endpoints, "userinfo_endpoint"), text(&answer.body, "access_token"));
        if provider.settings.is_github() {
            return Ok((provider.github_subject(info_url, access_token).await?, false));
        }
        let invalid = |why: &str| {
            tracing::warn!("sign-in through {}: its ID token {why}", provider.settings.name);
            refused("the provider's answer is not valid: begin again, or tell the operator")
        };
        let jwt = Token::read(text(&answer.body, "id_token"))
            .ok_or_else(|| invalid("is missing: ask for the scope `openid`"))?;
        let (issuer, known) =
            provider.verify(&jwt, now).await?.ok_or_else(|| invalid("is not signed by the issuer's keys"))?;
        let (client_id, verified) = (&provider.settings.given.client_id, &jwt.claims);
        let is_ours = verified.has_audience(client_id)
            && verified.azp.as_ref().is_none_or(|party| party == client_id)
            && verified.nonce.as_ref() == Some(&flow.nonce);
        let id = verified
            .sub
            .clone()
            .filter(|_| is_ours)
            .ok_or_else(|| invalid("is for another client or another sign-in"))?;
        if verified.exp.is_none_or(|end| known.local(end.ms()).plus_ms(LEEWAY_MS) <= now) {
            return Err(invalid("has expired: check both clocks"));
        }
        // The ID token is authoritative; other sources only add claims.
        let (mut claims, mut is_unread, mut is_away) = (serde_json::Map::new(), false, false);
        if !info_url.is_empty() && !access_token.is_empty() {
            let info = provider.read(info_url, access_token).await;
            is_away = info.as_ref().ok().is_none_or(|info| info.status.is_server_error() || info.status == 429);
            let read = info.and_then(|info| match info.body {
                Value::Object(body)
                    if info.status.is_success() && body.get("sub").is_some_and(|sub| *sub == *id) =>
                {
                    Ok(body)
                }
                _ => {
                    Err(format!("its userinfo endpoint answers {}, and not with this member's claims", info.status))
                }
            });
            is_unread = read.is_err();
            claims = read.map_err(|why| provider.fault(&why)).unwrap_or_default();
        }
        claims.extend(jwt.all_claims().as_object().cloned().unwrap_or_default());
        if provider.settings.preset == "keycloak"
            && let Some(access) = Token::read(access_token).map(|access| access.all_claims())
        {
            // By default, Keycloak puts roles only in the access token.
            for name in ["realm_access", "resource_access"] {
                claims.entry(name).or_insert_with(|| access[name].clone());
            }
        }
        let subject = Subject::new(provider, issuer, id, verified.sid.clone(), &claims.into());
        // Entra's userinfo never has roles, and refuses the tokens of many scopes.
        let may_lack_groups = is_unread && !provider.settings.is_entra();
        Ok((if may_lack_groups { subject.incomplete(Groups::Unread) } else { subject }, is_away))
    }

    /// Ends a flow, given the ticket from the cookie and what the provider has sent back. Returns the account as well.
    pub async fn finish(
        &self,
        name: &str,
        ticket: &str,
        Callback { state, code, language }: Callback<'_>,
        device: Device<'_>,
    ) -> Result<(UserId, Outcome, String), Refusal> {
        let provider = self.provider(name)?;
        let flow = self.0.auth.redeem::<Flow>(&format!("oidc {name}"), ticket).filter(|flow| flow.state == state);
        let flow =
            flow.ok_or_else(|| refused("this sign-in has expired, or began in another browser: begin again"))?;
        let code = code.map_err(|error| provider.refusal(error))?;
        let (subject, is_info_away) = self.subject_of(provider, &flow, code).await?;
        if !self.locks().try_lock(&flow.nonce, 2 * FLOW_LIFE).await? {
            return Err(refused("this sign-in has expired or was used: begin again"));
        }
        let Purpose { next, invite, link } = flow.purpose;
        if let Some((user, sid)) = link {
            if !self.0.auth.is_signed_in(user, sid).await.unwrap_or(false) {
                return Err(refused("you have signed out meanwhile: sign in, and begin again"));
            }
            return self.link(&subject, user).await.map(|()| (user, Outcome::Linked, next));
        }
        // Account names are permanent, so do not create an account until the provider can supply one.
        if is_info_away && profile::is_nameless(&subject.profile) && self.identity_of(&subject).await?.is_none() {
            return Err(provider.away());
        }
        let user = self.account_of(&subject, invite).await?;
        self.complete_profile(&subject, &user, language).await?;
        self.sync_roles(&subject, user.id).await?;
        Ok((user.id, self.sign_in(&subject, &user, device).await?, next))
    }
}
