//! Where a node is reached from outside, as far as that follows from `listen`.

use std::net::{Ipv6Addr, SocketAddr};

use super::keys::ListenConfig;

impl ListenConfig {
    /// `listen.public` where it is not set.
    pub(super) fn default_public(&self) -> SocketAddr {
        if self.domain.is_empty() { Self::default().public } else { (Ipv6Addr::UNSPECIFIED, 443).into() }
    }

    /// Where plain HTTP is answered, if anywhere.
    #[must_use]
    pub fn http_address(&self) -> Option<SocketAddr> {
        let is_implied = self.http == "auto" && !self.domain.is_empty();
        self.http.parse().ok().or_else(|| is_implied.then(|| (self.public.ip(), 80).into()))
    }

    /// The address that people open, without a slash at its end, if it is configured.
    #[must_use]
    pub fn public_url(&self) -> Option<String> {
        let url = if self.url.is_empty() {
            format!("https://{}:{}", self.domain, self.public.port())
        } else {
            self.url.clone()
        };
        Some(url.parse::<reqwest::Url>().ok()?.origin().ascii_serialization())
    }

    /// The same, or else the node's own address if it serves only its machine.
    #[must_use]
    pub fn link_url(&self) -> Option<String> {
        let scheme = if self.has_tls() { "https" } else { "http" };
        self.public_url().or_else(|| self.public.ip().is_loopback().then(|| format!("{scheme}://{}", self.public)))
    }
}
