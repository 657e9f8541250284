//! The one HTTP client for addresses that users give. It never connects to the node's own networks.
//!
//! A name is checked on the very addresses that the connection then uses, so changing its DNS record does not help.
//! Each redirect is a new request, which is checked in turn. No
//! proxy is used.

use std::{
    io::Read,
    net::{IpAddr, SocketAddr},
    sync::{Arc, LazyLock, OnceLock},
    time::Duration,
};

use flate2::read::{MultiGzDecoder, ZlibDecoder};
use ipnet::IpNet;
use reqwest::{
    Client, ClientBuilder, RequestBuilder, Url,
    dns::{Addrs, Name, Resolve, Resolving},
    header,
    redirect::Policy,
};

use crate::config::networks::Networks;

/// The time for a whole request unless it sets its own, and for resolving a name.
const TIMEOUT: Duration = Duration::from_secs(5);
const URL_BYTES_MAX: usize = 2_000;
const REDIRECTS_MAX: usize = 4;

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

/// A response to [`OutgoingClient::fetch`].
#[derive(Debug)]
pub struct Fetched {
    /// The address after redirects.
    pub url: Url,
    /// Its `Content-Type`, in lower case.
    pub content_type: String,
    /// The beginning of its body.
    pub body: Vec<u8>,
}

/// Reads a body, and stops at `bytes_max`.
pub async fn read_up_to(mut response: reqwest::Response, bytes_max: usize) -> Result<Vec<u8>, reqwest::Error> {
    let mut body = Vec::new();
    while body.len() < bytes_max
        && let Some(chunk) = response.chunk().await?
    {
        body.extend_from_slice(&chunk[..chunk.len().min(bytes_max - body.len())]);
    }
    Ok(body)
}

/// Undoes a `Content-Encoding`, up to `bytes_max`. `None` for one that was not asked for.
fn decoded(body: Vec<u8>, encoding: &str, bytes_max: usize) -> Option<Vec<u8>> {
    let decoder: Box<dyn Read> = match encoding {
        "gzip" | "x-gzip" => Box::new(MultiGzDecoder::new(&body[..])),
        "deflate" => Box::new(ZlibDecoder::new(&body[..])),
        "br" | "zstd" => return None,
        // Some servers put a character set here.
        _ => return Some(body),
    };
    let mut plain = Vec::new();
    // A body that was cut off ends in an error, and its beginning is all that is wanted.
    let _ = decoder.take(bytes_max as u64).read_to_end(&mut plain);
    Some(plain)
}

/// An HTTP client that is built at the first request, because reading the root certificates would slow down every start.
#[derive(Debug, Default)]
pub struct LazyClient(OnceLock<Client>);

impl LazyClient {
    /// The client, which `configure` sets up the first time.
    ///
    /// # Errors
    /// [`OutgoingError::NoRoots`]. The next call tries again, since the node may only have lacked a file descriptor.
    pub fn get(&self, configure: impl FnOnce(ClientBuilder) -> ClientBuilder) -> Result<&Client, OutgoingError> {
        if let Some(client) = self.0.get() {
            return Ok(client);
        }
        // Another part of the program may have installed the provider already.
        drop(rustls::crypto::ring::default_provider().install_default());
        let client = configure(Client::builder()).build().map_err(|_| OutgoingError::NoRoots)?;
        Ok(self.0.get_or_init(|| client))
    }
}

#[derive(Debug)]
pub struct OutgoingClient {
    guard: Guard,
    client: LazyClient,
}

impl OutgoingClient {
    /// A client that may also connect to the `allowed` networks.
    #[must_use]
    pub fn new(allowed: Networks) -> Self {
        Self { guard: Guard(Arc::new(allowed)), client: LazyClient::default() }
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
        let origin = url.origin().ascii_serialization();
        Ok((self.client()?.post(url), origin))
    }

    /// Checks the address of a page or a picture. Plain HTTP is accepted, and only the ports of the web.
    fn parse_link(&self, url: &Url) -> Option<()> {
        let address = url.host_str()?.trim_matches(['[', ']']).parse::<IpAddr>().ok();
        let has_usual_port = url.port().is_none() || address.is_some_and(|address| self.guard.0.contains(address));
        let is_plain =
            matches!(url.scheme(), "http" | "https") && url.username().is_empty() && url.password().is_none();
        let is_allowed =
            address.is_none_or(|address| self.guard.allows(address)) && url.as_str().len() <= URL_BYTES_MAX;
        (has_usual_port && is_plain && is_allowed).then_some(())
    }

    /// Gets the first `bytes_max` bytes at an address, following redirects. `None` if that fails for any reason.
    pub async fn fetch(&self, url: &str, accept: &str, bytes_max: usize) -> Option<Fetched> {
        let fetching = async {
            let mut url = Url::parse(url).ok()?;
            for _ in 0..=REDIRECTS_MAX {
                self.parse_link(&url)?;
                let request = self
                    .client()
                    .ok()?
                    .get(url.clone())
                    .header(header::ACCEPT, accept)
                    .header(header::ACCEPT_ENCODING, "gzip");
                let response =
                    request.header(header::USER_AGENT, "Mozilla/5.0 (compatible; Hubbubbot)").send().await.ok()?;
                let text =
                    |name| response.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
                if response.status().is_redirection() {
                    url = url.join(text(header::LOCATION)).ok()?;
                    continue;
                }
                let content_type = text(header::CONTENT_TYPE).to_ascii_lowercase();
                let encoding = text(header::CONTENT_ENCODING).to_ascii_lowercase();
                let body = read_up_to(response.error_for_status().ok()?, bytes_max).await.ok()?;
                let body =
                    tokio::task::spawn_blocking(move || decoded(body, &encoding, bytes_max)).await.ok()??;
                return Some(Fetched { url, content_type, body });
            }
            None
        };
        tokio::time::timeout(TIMEOUT, fetching).await.ok()?
    }

    fn client(&self) -> Result<&Client, OutgoingError> {
        self.client.get(|client| {
            client.no_proxy().redirect(Policy::none()).timeout(TIMEOUT).dns_resolver(self.guard.clone())
        })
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

    /// A page that was sent gzipped got no preview.
    #[test]
    fn truncated_gzip_body_is_inflated_up_to_limit() {
        let mut packed = Vec::new();
        let mut encoder =
            flate2::read::GzEncoder::new(&b"<title>Tides</title>"[..], flate2::Compression::default());
        encoder.read_to_end(&mut packed).expect("memory");
        assert_eq!(decoded(packed.clone(), "gzip", 7), Some(b"<title>".to_vec()));
        packed.truncate(packed.len() - 4);
        assert_eq!(decoded(packed, "gzip", 99), Some(b"<title>Tides</title>".to_vec()));
    }

    #[tokio::test]
    async fn local_address_is_blocked_in_any_spelling() {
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
