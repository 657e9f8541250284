//! The parts of the configuration for services that need keys from more than one table.

use std::collections::BTreeMap;

use super::{
    keys::{MailSettings, NodeConfig},
    networks::Networks,
    providers::ProviderSettings,
    values::Registration,
};

/// What signing in through other providers needs.
#[derive(Debug, Clone)]
pub struct OidcConfig {
    /// The `[oidc.NAME]` tables.
    pub providers: BTreeMap<String, ProviderSettings>,
    /// `auth.registration`.
    pub registration: Registration,
    /// The node's URL in links, if it is configured.
    pub link_url: Option<String>,
    /// `outgoing.allowed_networks`.
    pub allowed_networks: Networks,
}

/// What sending mail needs.
#[derive(Debug, Clone)]
pub struct MailConfig {
    /// The `[mail]` table.
    pub settings: MailSettings,
    /// The node's URL in links, if it is configured.
    pub link_url: Option<String>,
    /// `edge.rate_limits`.
    pub rate_limits: bool,
}

impl NodeConfig {
    /// The part for signing in through other providers.
    #[must_use]
    pub fn for_oidc(&self) -> OidcConfig {
        OidcConfig {
            providers: self.oidc.clone(),
            registration: self.auth.registration,
            link_url: self.listen.link_url(),
            allowed_networks: self.outgoing.allowed_networks.clone(),
        }
    }

    /// The part for sending mail.
    #[must_use]
    pub fn for_mail(&self) -> MailConfig {
        MailConfig {
            settings: self.mail.clone(),
            link_url: self.listen.link_url(),
            rate_limits: self.edge.rate_limits,
        }
    }
}
