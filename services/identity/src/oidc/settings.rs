//! A provider's settings, completed from its preset.

use clap::ValueEnum;
use hubbub_base::config::{OidcConfig, providers::ProviderSettings, values::Registration};
use serde_json::Value;

/// Microsoft's multi-tenant aliases.
const SHARED_TENANTS: [&str; 3] = ["/common/", "/organizations/", "/consumers/"];

#[derive(Debug)]
pub(super) struct Settings {
    pub(super) name: String,
    pub(super) preset: String,
    /// Without a trailing slash.
    pub(super) issuer: String,
    pub(super) label: String,
    pub(super) scopes: String,
    pub(super) roles_claim: String,
    pub(super) registration: Registration,
    pub(super) audience: Vec<String>,
    pub(super) given: ProviderSettings,
}

fn or(given: &str, otherwise: &str) -> String {
    if given.is_empty() { otherwise } else { given }.to_owned()
}

impl Settings {
    /// The settings of `[oidc.NAME]`, or what they lack.
    pub(super) fn of(name: &str, config: &OidcConfig) -> Result<Self, String> {
        let given = config.providers.get(name).cloned().unwrap_or_default();
        let preset = or(&given.preset, name);
        let (label, issuer, example) = match &*preset {
            "clerk" => ("Clerk", "", "https://clerk.chat.example"),
            "github" => ("GitHub", "https://github.com", ""),
            "google" => ("Google", "https://accounts.google.com", ""),
            "keycloak" => ("Keycloak", "", "https://id.example/realms/lab"),
            "microsoft" => ("Microsoft", "https://login.microsoftonline.com/common/v2.0", ""),
            _ => (name, "", "https://id.example"),
        };
        let issuer = or(&given.issuer, issuer);
        let issuer = issuer.trim_end_matches("/.well-known/openid-configuration").trim_end_matches('/').to_owned();
        if issuer.is_empty() {
            return Err(format!(
                "`oidc.{name}.issuer` is missing: set it to the provider's address, such as \"{example}\""
            ));
        }
        let is_shared =
            matches!(&*preset, "github" | "google") || SHARED_TENANTS.iter().any(|tenant| issuer.contains(tenant));
        let registration = if is_shared { config.registration } else { Registration::Open };
        let own = || ["hubbub".to_owned()].into_iter().chain(config.link_url.clone()).collect();
        Ok(Self {
            name: name.to_owned(),
            label: or(&given.label, label),
            scopes: or(
                &given.scopes,
                if preset == "github" { "read:user user:email" } else { "openid profile email" },
            ),
            roles_claim: or(&given.roles_claim, if preset == "keycloak" { "realm_access.roles" } else { "roles" }),
            registration: Registration::from_str(&given.registration, false).unwrap_or(registration),
            audience: if given.audience.0.is_empty() { own() } else { given.audience.0.clone() },
            issuer,
            preset,
            given,
        })
    }

    pub(super) fn is_github(&self) -> bool {
        self.preset == "github"
    }

    pub(super) fn is_entra(&self) -> bool {
        let host = self.issuer.split('/').nth(2).unwrap_or_default();
        self.preset == "microsoft"
            || matches!(host, "login.microsoftonline.com" | "login.microsoftonline.us" | "sts.windows.net")
            || host.ends_with(".ciamlogin.com")
    }

    /// The scopes to ask for. Dex and Authelia send the claim `groups` only for the scope of that name; Keycloak also
    /// lists scopes that it refuses to this client.
    pub(super) fn scopes_for(&self, endpoints: &Value) -> String {
        let is_wanted =
            self.given.scopes.is_empty() && self.roles_claim == "groups" && !self.given.roles.0.is_empty();
        let is_offered = endpoints["scopes_supported"].as_array().is_some_and(|all| all.contains(&"groups".into()));
        let adds = is_wanted && is_offered && !self.issuer.contains("/realms/");
        format!("{}{}", self.scopes, if adds { " groups" } else { "" })
    }

    /// The issuer of a token as identities record it, if that is this provider. `tenant` is the claim `tid`.
    pub(super) fn issuer_of(&self, iss: &str, tenant: &str) -> Option<String> {
        let iss = iss.trim_end_matches('/');
        if iss == self.issuer || self.preset == "google" && self.issuer.strip_prefix("https://") == Some(iss) {
            return Some(self.issuer.clone());
        }
        let is_of_tenant = |shared: &&str| self.issuer.replacen(shared, &format!("/{tenant}/"), 1) == iss;
        (self.preset == "microsoft" && SHARED_TENANTS.iter().any(is_of_tenant)).then(|| iss.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn preset(name: &str) -> Result<Settings, String> {
        Settings::of(name, &hubbub_base::config::NodeConfig::default().for_oidc())
    }

    #[test]
    fn public_providers_follow_node_registration_setting() {
        for name in ["github", "google", "microsoft"] {
            assert_eq!(preset(name).expect("it is ready").registration, Registration::Invite);
        }
        assert!(preset("keycloak").expect_err("it has no address").contains("/realms/"));
    }

    #[test]
    fn microsoft_issuer_must_match_tenant() {
        let (microsoft, iss) =
            (preset("microsoft").expect("it is ready"), "https://login.microsoftonline.com/t1/v2.0");
        assert_eq!(
            [microsoft.issuer_of(iss, "t1").as_deref(), microsoft.issuer_of(iss, "t2").as_deref()],
            [Some(iss), None]
        );
    }
}
