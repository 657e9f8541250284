//! The one HTTP client for addresses that users give. It never connects to the node's own networks.
//!
//! A name is checked on the very addresses that the connection then uses, so changing its DNS record does not help.
//! Redirects are not followed: a caller that wants to follow one asks for a new request, which is checked in turn. No
//! proxy is used.

use std::{
    net::{IpAddr, SocketAddr},
    sync::{Arc, LazyLock, OnceLock},
    time::Duration,
};

use ipnet::IpNet;
use reqwest::{
    Client, RequestBuilder, Url,
    dns::{Addrs, Name, Resolve, Resolving},
    redirect::Policy,
};

use crate::config::networks::Networks;

/// The time for a whole request, and for resolving a name.
const TIMEOUT: Duration = Duration::from_secs(5);
const URL_BYTES_MAX: usize = 2_000;

/// The networks that IANA lists as not globally reachable, and those that embed an IPv4 address. Of IPv6, only
/// `2000::/3` is assigned at all.
static NOT_PUBLIC: LazyLock<Vec<IpNet>> = LazyLock::new(|| {
    let list = "0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24 \
                192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 224.0.0.0/3 \
                ::/3 4000::/2 8000::/1 2001::/23 2001:db8::/32 2002::/16 3fff::/20";
    list.split_whitespace().map(|network| network.parse().expect("a network")).collect()
});

/// Why a request was not made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OutgoingError {
    /// The text is not an address that may be used.
    #[error("the address must begin with `https://`, name no user, and have at most {URL_BYTES_MAX} characters")]
    Malformed,
    /// It leads to a private or local network.
    #[error(
        "the address is in a private or local network; an operator can allow that in `outgoing.allowed_networks`"
    )]
    Private,
    /// The client cannot be set up.
    #[error("the server has no root certificates: its operator needs to install the package `ca-certificates`")]
    NoRoots,
}

/// The addresses that may be connected to.
#[derive(Debug, Clone)]
struct Guard(Arc<Networks>);

impl Guard {
    fn allows(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0.contains(address) || !NOT_PUBLIC.iter().any(|network| network.contains(&address))
    }

    async fn resolve_name(&self, name: &str) -> Result<Vec<SocketAddr>, Box<dyn std::error::Error + Send + Sync>> {
        let found: Vec<SocketAddr> =
            tokio::time::timeout(TIMEOUT, tokio::net::lookup_host((name, 0))).await??.collect();
        if found.iter().all(|address| self.allows(address.ip())) {
            Ok(found)
        } else {
            Err(OutgoingError::Private.into())
        }
    }
}

impl Resolve for Guard {
    fn resolve(&self, name: Name) -> Resolving {
        let guard = self.clone();
        Box::pin(async move { Ok(Box::new(guard.resolve_name(name.as_str()).await?.into_iter()) as Addrs) })
    }
}

/// See the module.
#[derive(Debug)]
pub struct OutgoingClient {
    guard: Guard,
    /// Built at the first request, because reading the root certificates would slow down every start.
    client: OnceLock<Option<Client>>,
}

impl OutgoingClient {
    /// A client that may also connect to the `allowed` networks.
    #[must_use]
    pub fn new(allowed: Networks) -> Self {
        Self { guard: Guard(Arc::new(allowed)), client: OnceLock::new() }
    }

    /// Checks all but the addresses of a name. Plain HTTP is accepted only for an address that an operator has allowed.
    fn parse(&self, url: &str) -> Result<Url, OutgoingError> {
        let url = Url::parse(url).ok().filter(|_| url.len() <= URL_BYTES_MAX).ok_or(OutgoingError::Malformed)?;
        let address = url.host_str().and_then(|host| host.trim_matches(['[', ']']).parse::<IpAddr>().ok());
        if address.is_some_and(|address| !self.guard.allows(address)) {
            return Err(OutgoingError::Private);
        }
        let is_allowed = url.scheme() == "https"
            || url.scheme() == "http" && address.is_some_and(|address| self.guard.0.contains(address));
        if is_allowed && url.username().is_empty() && url.password().is_none() {
            Ok(url)
        } else {
            Err(OutgoingError::Malformed)
        }
    }

    /// Checks an address without connecting to it. A name that cannot be resolved now passes.
    ///
    /// # Errors
    /// [`OutgoingError`].
    pub async fn check(&self, url: &str) -> Result<(), OutgoingError> {
        let url = self.parse(url)?;
        let Some(name) = url.domain() else { return Ok(()) };
        let refusal = self.guard.resolve_name(name).await.err().and_then(|error| error.downcast().ok());
        refusal.map_or(Ok(()), |refusal| Err(*refusal))
    }

    /// Begins a `POST` request, and returns it with the origin that it goes to.
    ///
    /// # Errors
    /// [`OutgoingError`].
    pub fn post(&self, url: &str) -> Result<(RequestBuilder, String), OutgoingError> {
        let url = self.parse(url)?;
        let client = self.client.get_or_init(|| {
            // Another part of the program may have installed the provider already.
            drop(rustls::crypto::ring::default_provider().install_default());
            Client::builder()
                .no_proxy()
                .redirect(Policy::none())
                .timeout(TIMEOUT)
                .dns_resolver(self.guard.clone())
                .build()
                .ok()
        });
        let origin = url.origin().ascii_serialization();
        Ok((client.as_ref().ok_or(OutgoingError::NoRoots)?.post(url), origin))
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    #[test]
    fn only_public_addresses_are_allowed() {
        let guard = Guard(Arc::default());
        let allows = |address: &str| guard.allows(address.parse().expect("an address"));
        let private = "0.1.2.3 10.1.2.3 100.100.0.1 127.0.0.2 169.254.1.1 172.31.0.1 192.168.1.1 239.1.1.1 \
                       255.255.255.255 :: ::1 ::ffff:10.0.0.1 64:ff9b::a00:1 2002:a00:1:: fd00::1 fe80::1 ff02::1";
        assert_eq!(private.split_whitespace().filter(|address| allows(address)).collect::<Vec<_>>(), [""; 0]);
        assert!(["11.0.0.1", "172.32.0.1", "::ffff:11.0.0.1", "2a00::1"].into_iter().all(allows));
    }

    #[tokio::test]
    async fn no_spelling_of_a_local_address_is_connected_to() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let (port, client) =
            (listener.local_addr().expect("an address").port(), OutgoingClient::new(Networks::default()));
        for host in ["127.0.0.1", "localhost", "2130706433", "0x7f.1", "[::ffff:127.0.0.1]"] {
            let url = format!("https://{host}:{port}/push");
            assert_eq!(client.check(&url).await, Err(OutgoingError::Private), "{host}");
            if let Ok((request, _)) = client.post(&url) {
                assert!(request.send().await.is_err(), "{host}");
            }
        }
        assert!(futures_util::FutureExt::now_or_never(listener.accept()).is_none(), "a connection was made");
    }
}
