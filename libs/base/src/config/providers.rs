//! The tables `[oidc.NAME]`, one for each sign-in provider.

use std::collections::BTreeMap;

use figment::value::Value;
use hubbub_protocol::ids::CommunityId;
use serde_json::json;

use super::{
    setting::{Setting, masked},
    urls::is_web_url,
    values::Password,
};

/// The providers that have ready settings.
pub const PRESETS: [&str; 5] = ["clerk", "github", "google", "keycloak", "microsoft"];

/// A list of texts. A variable has commas between them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Texts(pub Vec<String>);

impl Setting for Texts {
    fn read(value: &Value) -> Option<Self> {
        let texts: Vec<&str> = match value {
            Value::Array(_, items) => items.iter().map(Value::as_str).collect::<Option<_>>()?,
            other => other.as_str()?.split(',').collect(),
        };
        Some(Self(texts.into_iter().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned).collect()))
    }

    fn toml(&self) -> String {
        format!("[{}]", self.0.iter().map(Setting::toml).collect::<Vec<_>>().join(", "))
    }

    fn json(&self) -> serde_json::Value {
        json!(self.0.iter().map(|item| masked(item)).collect::<Vec<_>>())
    }
}

/// One key of a provider.
#[derive(Debug)]
pub struct ProviderKey {
    /// Its name within the table.
    pub name: &'static str,
    /// What it means, line by line.
    pub meaning: &'static [&'static str],
    /// What is accepted, in words that follow "must be".
    pub accepts: &'static str,
    set: fn(&mut ProviderSettings, &Value) -> bool,
    /// Its value as TOML, without passwords.
    pub toml: fn(&ProviderSettings) -> String,
    /// Its value for programs, without passwords.
    pub json: fn(&ProviderSettings) -> serde_json::Value,
}

macro_rules! provider_keys {
    ($($(#[doc = $doc:literal])+ $key:ident: $Type:ty, $accepts:expr, $takes:expr;)+) => {
        /// The settings of one provider. What is empty comes from its preset.
        #[derive(Debug, Clone, PartialEq, Eq, Default)]
        pub struct ProviderSettings {
            $($(#[doc = $doc])+ pub $key: $Type,)+
        }

        /// The keys, in the order of the reference.
        pub const PROVIDER_KEYS: &[ProviderKey] = &[$(ProviderKey {
            name: stringify!($key),
            meaning: &[$($doc),+],
            accepts: $accepts,
            set: |settings, value| {
                let takes: fn(&$Type) -> bool = $takes;
                <$Type>::read(value).filter(takes).map(|value| settings.$key = value).is_some()
            },
            toml: |settings| settings.$key.toml(),
            json: |settings| settings.$key.json(),
        },)+];
    };
}

const TEXT: &str = "a text";
const ADDRESS: &str = "an address such as \"https://id.example\"";

provider_keys! {
    /// Ready settings. Empty is the preset of the table's name, if there is one.
    preset: String, "\"clerk\", \"github\", \"google\", \"keycloak\", \"microsoft\" or empty",
        |name| name.is_empty() || PRESETS.contains(&name.as_str());
    /// The provider's address, as its tokens name it in `iss`.
    issuer: String, ADDRESS, |url| is_web_url(url);
    /// Addresses that it had before. People who were linked under them keep their accounts.
    former_issuers: Texts, "a list of addresses", |urls| urls.0.iter().all(|url| is_web_url(url));
    /// The id that the provider gave this installation. Without one it has no button, and only its tokens are accepted.
    client_id: String, TEXT, |_| true;
    /// The secret that goes with it. It is best set by the environment.
    client_secret: Password, TEXT, |_| true;
    /// Its name on the button.
    label: String, TEXT, |_| true;
    /// The scopes to ask for, with blanks between them. Empty is "openid profile email".
    scopes: String, TEXT, |_| true;
    /// Who gets an account at first sight: anyone, whoever has an invite, or nobody. Empty is "open", and
    /// `auth.registration` for GitHub, Google and Microsoft, where anyone can have an account.
    registration: String, "\"open\", \"invite\", \"closed\" or empty", |who| matches!(&**who, "" | "open" | "invite" | "closed");
    /// The values of `aud` with which its access tokens are accepted; of `azp` for tokens that have no `aud`.
    /// Empty is "hubbub" and the node's address.
    audience: Texts, "a list of texts", |_| true;
    /// Where its keys are, if not where it says.
    jwks_url: String, "an address", |url| url.is_empty() || url.parse::<reqwest::Url>().is_ok();
    /// File with its keys, for a node that cannot reach it.
    jwks_file: String, "the path of a file", |_| true;
    /// The claim with a person's groups or roles; a dot leads into an object. Empty is "roles", or the preset's.
    roles_claim: String, TEXT, |_| true;
    /// What its values give, as "VALUE=COMMUNITY/ROLE" with the community's id and the role's name.
    /// Without a role, a value gives membership. The value * is everybody's.
    roles: Texts, "a list such as [\"staff=0ABCDEFGHJKMN/Moderators\"], with the id of a community",
        |rules| rules.0.iter().all(|rule| role_rule(rule).is_some());
    /// The signing secret of Clerk's webhook, by which signing out there ends sessions here.
    webhook_secret: Password, "a secret that begins with whsec_", |secret| secret.0.is_empty() || secret.0.starts_with("whsec_");
}

/// The claim's value, the community and the role in an item of `roles`.
#[must_use]
pub fn role_rule(rule: &str) -> Option<(&str, CommunityId, Option<&str>)> {
    // A value may have an `=` of its own, as the name of a directory's group does.
    rule.match_indices('=').find_map(|(at, _)| {
        let target = &rule[at + 1..];
        let (community, role) =
            target.split_once('/').map_or((target, None), |(community, role)| (community, Some(role)));
        Some((&rule[..at], community.parse().ok()?, role))
    })
}

/// Whether `name` has the form `oidc.NAME.KEY`.
pub(super) fn is_key(name: &str) -> bool {
    let key = name.strip_prefix("oidc.").and_then(|path| path.split_once('.'));
    key.is_some_and(|(_, key)| PROVIDER_KEYS.iter().any(|known| known.name == key))
}

/// Sets `path`, which is `NAME.KEY`.
///
/// # Errors
/// What is wrong.
pub(super) fn set(all: &mut BTreeMap<String, ProviderSettings>, path: &str, value: &Value) -> Result<(), String> {
    let is_name = |name: &str| {
        !name.is_empty() && name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-'))
    };
    let Some((name, key)) = path.split_once('.').filter(|(name, _)| is_name(name)) else {
        return Err(format!(
            "`oidc.{path}` is no key of a provider: write a table such as [oidc.company], named in a-z and 0-9"
        ));
    };
    let Some(known) = PROVIDER_KEYS.iter().find(|known| known.name == key) else {
        let keys: Vec<&str> = PROVIDER_KEYS.iter().map(|key| key.name).collect();
        return Err(format!("there is no key `oidc.{path}`: a provider has {}", keys.join(", ")));
    };
    let is_set = (known.set)(all.entry(name.to_owned()).or_default(), value);
    is_set.then_some(()).ok_or_else(|| format!("`oidc.{path}` must be {}", known.accepts))
}
