//! One provider's endpoints, keys and clock offset. They are fetched on first use, and stay cached during an
//! outage.

use std::{
    ops::RangeInclusive,
    sync::Arc,
    time::{Duration, UNIX_EPOCH},
};

use hubbub_base::{
    clock::millis,
    config::setting::masked,
    limits::Limit,
    outgoing::{LazyClient, read_up_to},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    time::Timestamp,
};
use hubbub_storage::ErrorChain;
use hubbub_textfile as textfile;
use parking_lot::RwLock;
use reqwest::{Method, RequestBuilder, StatusCode, Url, header, redirect::Policy};
use serde_json::{Value, json};
use tokio::sync::Mutex;

use super::{
    settings::Settings,
    tokens::{Jwk, Token, is_signed_by_one_of, keys_in, names_one_of, text},
};

const TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 1 << 20;
/// After this time the keys are fetched again, in the background.
const FRESH_MS: u64 = 600_000;
/// Rate limit for fetches, which any unknown key id triggers: a burst of three, then one every ten seconds.
const FETCHES: Limit = Limit { burst: 3, every_ms: 10_000 };
/// The range of clock skew that is corrected. Anything smaller is response latency.
const SKEW_MS: RangeInclusive<u64> = 5_000..=900_000;

/// A provider's cached metadata.
#[derive(Debug)]
pub(super) struct Known {
    /// Its discovery document, or why there is none.
    pub(super) endpoints: Result<Value, String>,
    pub(super) keys: Vec<Jwk>,
    /// How far its clock is ahead of ours.
    pub(super) ahead_ms: i64,
    fetched: Timestamp,
}

impl Known {
    /// Converts a provider timestamp to the local clock.
    pub(super) fn local(&self, ms: i64) -> Timestamp {
        Timestamp(if SKEW_MS.contains(&self.ahead_ms.unsigned_abs()) { ms - self.ahead_ms } else { ms })
    }
}

#[derive(Debug)]
pub(super) struct Provider {
    pub(super) settings: Settings,
    client: LazyClient,
    known: RwLock<Option<Arc<Known>>>,
    /// The bucket of [`FETCHES`]. Locked during a fetch.
    fetching: Mutex<Timestamp>,
}

/// A provider's response.
pub(super) struct Answer {
    pub(super) status: StatusCode,
    /// Null unless it is JSON.
    pub(super) body: Value,
    /// Where it redirects to.
    pub(super) location: Option<Url>,
    date_ms: Option<i64>,
}

impl Provider {
    pub(super) fn new(settings: Settings) -> Self {
        Self { settings, client: LazyClient::default(), known: RwLock::default(), fetching: Mutex::default() }
    }

    /// Makes a request to an address that the operator or the provider has named.
    pub(super) async fn request(
        &self,
        method: Method,
        url: &str,
        fill: impl FnOnce(RequestBuilder) -> RequestBuilder,
    ) -> Result<Answer, String> {
        let client =
            self.client.get(|client| client.redirect(Policy::none()).timeout(TIMEOUT).user_agent("Hubbub"));
        let request = client.map_err(|error| error.to_string())?.request(method, url);
        let url = masked(url);
        let failed = |error: reqwest::Error| match error.is_timeout() {
            true => format!("{url} does not answer within {} s", TIMEOUT.as_secs()),
            false => format!("{url} cannot be reached ({})", ErrorChain(&error.without_url())),
        };
        let response = fill(request.header(header::ACCEPT, "application/json")).send().await.map_err(failed)?;
        let date = response
            .headers()
            .get(header::DATE)
            .and_then(|date| httpdate::parse_http_date(date.to_str().ok()?).ok());
        // A cached response has an old date.
        let date = date.filter(|_| !response.headers().contains_key(header::AGE));
        let date_ms =
            date.and_then(|date| date.duration_since(UNIX_EPOCH).ok()).map(|since| millis(since).cast_signed());
        let location = response.headers().get(header::LOCATION).and_then(|to| to.to_str().ok()?.parse().ok());
        let (status, body) = (response.status(), read_up_to(response, RESPONSE_BYTES_MAX).await.map_err(failed)?);
        Ok(Answer { status, body: serde_json::from_slice(&body).unwrap_or_default(), location, date_ms })
    }

    async fn document(&self, url: &str, ahead_ms: &mut i64, now: Timestamp) -> Result<Value, String> {
        let Answer { status, body, date_ms, .. } = self.request(Method::GET, url, |request| request).await?;
        if !status.is_success() || !body.is_object() {
            let url = masked(url);
            return Err(format!(
                "{url} answers {status}, and not with the expected JSON: check `oidc.{}.issuer`",
                self.settings.name
            ));
        }
        *ahead_ms = date_ms.map_or(0, |date| date - now.0);
        Ok(body)
    }

    async fn discover(&self, ahead_ms: &mut i64, now: Timestamp) -> Result<Value, String> {
        let Settings { issuer, name, .. } = &self.settings;
        if self.settings.is_github() {
            let api = if issuer == "https://github.com" {
                "https://api.github.com".to_owned()
            } else {
                format!("{issuer}/api/v3")
            };
            return Ok(json!({
                "authorization_endpoint": format!("{issuer}/login/oauth/authorize"),
                "token_endpoint": format!("{issuer}/login/oauth/access_token"),
                "userinfo_endpoint": format!("{api}/user"),
                "token_endpoint_auth_methods_supported": ["client_secret_post"],
            }));
        }
        let found = self.document(&format!("{issuer}/.well-known/openid-configuration"), ahead_ms, now).await?;
        let named = text(&found, "issuer");
        if self.settings.issuer_of(named, named.split('/').nth(3).unwrap_or_default()).is_none() {
            return Err(format!(
                "the provider at {issuer} calls itself {named:?}: set `oidc.{name}.issuer` to that, and if it has moved, \
                 add the old address to `oidc.{name}.former_issuers`"
            ));
        }
        Ok(found)
    }

    pub(super) async fn fetch(&self, now: Timestamp) -> Result<Known, String> {
        let (given, mut ahead_ms) = (&self.settings.given, 0);
        let endpoints = if given.client_id.is_empty() && (!given.jwks_url.is_empty() || !given.jwks_file.is_empty())
        {
            Err(format!("`oidc.{}.client_id` is not set", self.settings.name))
        } else {
            self.discover(&mut ahead_ms, now).await
        };
        let (place, set) = if self.settings.is_github() {
            return Ok(Known { endpoints, keys: Vec::new(), ahead_ms, fetched: now });
        } else if given.jwks_file.is_empty() {
            let url =
                if given.jwks_url.is_empty() { text(endpoints.as_ref()?, "jwks_uri") } else { &given.jwks_url };
            (url, self.document(url, &mut ahead_ms, now).await?)
        } else {
            let bytes = tokio::fs::read(&given.jwks_file)
                .await
                .map_err(|error| format!("cannot read {}: {error}", given.jwks_file))?;
            (&*given.jwks_file, serde_json::from_slice(&textfile::plain(bytes)).unwrap_or_default())
        };
        let keys = keys_in(&set);
        if keys.is_empty() {
            return Err(format!("{place} has no key of RSA, P-256 or Ed25519: have the provider sign with RS256"));
        }
        Ok(Known { endpoints, keys, ahead_ms, fetched: now })
    }

    /// Fetches the metadata, unless the cache is now sufficient or the rate limit is reached.
    async fn refresh(&self, now: Timestamp, suffices: impl Fn(&Known) -> bool) {
        let mut bucket = self.fetching.lock().await;
        let (empty_at, decision) = FETCHES.take(*bucket, now);
        if decision.allowed().is_ok() && !self.known.read().as_deref().is_some_and(suffices) {
            *bucket = empty_at;
            match self.fetch(now).await {
                Ok(known) => *self.known.write() = Some(Arc::new(known)),
                Err(why) => tracing::warn!("sign-in through {}: {why}", self.settings.name),
            }
        }
    }

    /// The provider's metadata, refreshed first if it is insufficient.
    pub(super) async fn known(
        self: &Arc<Self>,
        now: Timestamp,
        suffices: impl Fn(&Known) -> bool,
    ) -> Result<Arc<Known>, Refusal> {
        let is_fresh = move |known: &Known| now.0.abs_diff(known.fetched.0) < FRESH_MS;
        let cached = self.known.read().clone();
        if let Some(known) = cached.filter(|known| suffices(known)) {
            if !is_fresh(&known) && self.fetching.try_lock().is_ok() {
                let this = Arc::clone(self);
                tokio::spawn(async move { this.refresh(now, is_fresh).await });
            }
            return Ok(known);
        }
        // On timeout, fall back to the cache.
        let _ = tokio::time::timeout(2 * TIMEOUT, self.refresh(now, suffices)).await;
        self.known.read().clone().ok_or_else(|| self.away())
    }

    /// The user-facing refusal; the reason is in the node's log.
    pub(super) fn away(&self) -> Refusal {
        let message = format!(
            "{} cannot be reached just now: try again, or ask the operator to run `hubbub config check`",
            self.settings.label
        );
        Refusal::new(ErrorCode::Unavailable, message).after_ms(u64::from(FETCHES.every_ms))
    }

    /// Verifies a token's signature, and returns its issuer and the provider's metadata.
    pub(super) async fn verify(
        self: &Arc<Self>,
        jwt: &Token<'_>,
        now: Timestamp,
    ) -> Result<Option<(String, Arc<Known>)>, Refusal> {
        let Some(issuer) = self.issuer_of(jwt) else { return Ok(None) };
        let known = self.known(now, |known| names_one_of(jwt, &known.keys)).await?;
        Ok(is_signed_by_one_of(jwt, &known.keys).then_some((issuer, known)))
    }

    pub(super) fn issuer_of(&self, jwt: &Token<'_>) -> Option<String> {
        self.settings.issuer_of(&jwt.claims.iss, jwt.claims.tid.as_deref().unwrap_or_default())
    }
}
