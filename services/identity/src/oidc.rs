//! Sign-in through other providers: OpenID Connect, and GitHub's OAuth.
//!
//! | file | job |
//! |---|---|
//! | `settings` | a provider's settings with its preset applied |
//! | `provider` | its endpoints, keys and clock, cached |
//! | `tokens` | the claims of its tokens, and its keys |
//! | `flow` | the code flow with PKCE, state and nonce |
//! | `errors` | its reasons for refusing |
//! | `identities`, `profile` | finds, makes and links accounts |
//! | `roles` | grants and revokes roles |
//! | `sessions`, `logout` | accepts its access tokens, and ends sessions when it says so |
//! | `check` | diagnoses a provider's configuration |
//!
//! # Invariants
//!
//! * An account is found by issuer and subject (at Entra also by `oid`), never by an address or a name.
//! * A token is verified only with the keys of the configured provider that it names.

pub mod check;
mod errors;
pub mod flow;
mod identities;
mod logout;
mod profile;
mod provider;
mod roles;
mod sessions;
mod settings;
pub mod tokens;

use std::{sync::Arc, time::Duration};

use async_trait::async_trait;
use hubbub_actors::{Caller, Hub, bounded_cache::BoundedCache};
use hubbub_base::{config::OidcConfig, failure::Failure, outgoing::OutgoingClient};
use hubbub_communities::Communities;
use hubbub_protocol::{
    error::Refusal,
    rest::{Secret, SignInProvider, SignedIn},
    time::Timestamp,
};
use serde_json::Value;

pub use self::{errors::ProviderError, logout::SvixHeaders};
use self::{
    profile::{Groups, Profile},
    provider::Provider,
    settings::Settings,
};
use crate::{
    auth::{Auth, Verified},
    credentials::Credentials,
    locks::Locks,
    mail::Mailer,
};

/// Verified access tokens, and the sessions of their subjects: 10 MB each.
const CACHED_MAX: u64 = 100_000;
/// How soon a token is verified again, and its subject's roles are compared.
const CACHE_TTL: Duration = Duration::from_secs(600);

/// Where the pictures from providers' profiles are stored.
#[async_trait]
pub trait Avatars: std::fmt::Debug + Send + Sync {
    /// Stores a picture as a file that `user` may have as an avatar, and returns its id.
    async fn add(&self, user: hubbub_protocol::ids::UserId, picture: &[u8]) -> Option<String>;
}

/// A node's providers. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Oidc(Arc<Parts>);

#[derive(Debug)]
struct Parts {
    providers: Vec<Arc<Provider>>,
    auth: Auth,
    hub: Hub,
    communities: Communities,
    mail: Arc<Mailer>,
    avatars: Arc<dyn Avatars>,
    /// The client for profile pictures, whose URLs are user-controlled.
    outgoing: OutgoingClient,
    verified: BoundedCache<[u8; 32], Verified>,
    /// By the name of the provider's session, each with the time before which tokens are refused.
    callers: BoundedCache<String, (Caller, Option<Timestamp>)>,
}

/// How a flow has ended.
#[derive(Debug)]
pub enum Outcome {
    /// A session has started.
    SignedIn(Box<SignedIn>),
    /// With a ticket for [`Oidc::finish_with_code`], since the account has a second factor.
    NeedsCode(Secret),
    /// The identity was linked to the requesting account.
    Linked,
}

/// A provider's user, as described by a verified token.
#[derive(Debug, Clone)]
struct Subject {
    provider: Arc<Provider>,
    issuer: String,
    id: String,
    /// Their id in an Entra tenant, where `id` differs for each app registration.
    oid: Option<String>,
    /// Their session at the provider.
    sid: Option<String>,
    profile: Profile,
    groups: Groups,
}

impl Subject {
    fn new(provider: &Arc<Provider>, issuer: String, id: String, sid: Option<String>, claims: &Value) -> Self {
        let groups = Groups::of(claims, &provider.settings.roles_claim);
        let oid = claims["oid"].as_str().filter(|oid| !oid.is_empty() && provider.settings.is_entra());
        let (provider, oid) = (provider.clone(), oid.map(str::to_owned));
        Self { provider, issuer, id, oid, sid, profile: Profile::of(claims), groups }
    }

    /// For claims that are known to be incomplete: says why the roles claim may be absent.
    fn incomplete(self, why: Groups) -> Self {
        if matches!(self.groups, Groups::Absent) { Self { groups: why, ..self } } else { self }
    }
}

impl Oidc {
    /// The configured providers. None is contacted yet.
    ///
    /// # Errors
    /// A provider's settings are incomplete.
    pub fn new(
        config: &OidcConfig,
        auth: Auth,
        hub: Hub,
        communities: Communities,
        mail: Arc<Mailer>,
        avatars: Arc<dyn Avatars>,
    ) -> Result<Self, Failure> {
        let provider = |name: &String| Settings::of(name, config).map(|settings| Arc::new(Provider::new(settings)));
        let providers =
            config.providers.keys().map(provider).collect::<Result<Vec<_>, _>>().map_err(Failure::Usage)?;
        let entries = if providers.is_empty() { 1 } else { CACHED_MAX };
        Ok(Self(Arc::new(Parts {
            providers,
            auth,
            hub,
            communities,
            mail,
            avatars,
            outgoing: OutgoingClient::new(config.allowed_networks.clone()),
            verified: BoundedCache::new(entries).expiring_after(CACHE_TTL),
            callers: BoundedCache::new(entries).expiring_after(CACHE_TTL),
        })))
    }

    /// The providers shown on the sign-in page.
    #[must_use]
    pub fn offered(&self) -> Vec<SignInProvider> {
        let settings = self
            .0
            .providers
            .iter()
            .map(|provider| &provider.settings)
            .filter(|one| !one.given.client_id.is_empty());
        settings.map(|one| SignInProvider { name: one.name.clone(), label: one.label.clone() }).collect()
    }

    fn provider(&self, name: &str) -> Result<&Arc<Provider>, Refusal> {
        self.0
            .providers
            .iter()
            .find(|provider| provider.settings.name == name)
            .ok_or_else(|| Refusal::not_found("provider"))
    }

    fn credentials(&self) -> &Credentials {
        self.0.auth.credentials()
    }

    fn locks(&self) -> &Locks {
        self.0.auth.locks()
    }
}
