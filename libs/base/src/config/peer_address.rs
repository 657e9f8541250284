//! The addresses in `[cluster]`: where a node listens for its peers, and the address they use to reach it.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

/// The default port for traffic between nodes.
pub const PORT: u16 = 7400;

/// `cluster.listen`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PeerListen {
    /// Derived from the advertised address.
    Auto,
    /// An explicit address.
    At(SocketAddr),
}

impl PeerListen {
    /// The address to listen on for a node that its peers reach at `advertised`.
    #[must_use]
    pub fn socket(self, advertised: &[String]) -> SocketAddr {
        let advertised = advertised.first().map_or("", String::as_str);
        match (self, advertised.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse().ok()?)))) {
            (Self::At(address), _) => address,
            (Self::Auto, None) => (Ipv4Addr::LOCALHOST, PORT).into(),
            (Self::Auto, Some((host, port))) => match literal(host) {
                Some(address) if address.is_loopback() => (address, port).into(),
                Some(IpAddr::V6(_)) => (Ipv6Addr::UNSPECIFIED, port).into(),
                _ => (Ipv4Addr::UNSPECIFIED, port).into(),
            },
        }
    }
}

/// Parses `host` as an IP address. Names that always refer to this machine count as the loopback address.
pub fn literal(host: &str) -> Option<IpAddr> {
    let host = host.trim_start_matches('[').trim_end_matches(']');
    let name = host.trim_end_matches('.');
    if name.eq_ignore_ascii_case("localhost") || name.to_ascii_lowercase().ends_with(".localhost") {
        return Some(Ipv4Addr::LOCALHOST.into());
    }
    host.parse().ok()
}

/// Normalises `text` to a host and port; the port defaults to [`PORT`].
///
/// # Errors
/// The expected form, phrased to follow an option's name.
pub fn host_port(text: &str) -> Result<String, String> {
    let wrong = || format!("`{text}` is no host and port: write it as chat-1.internal:{PORT}");
    if let Ok(address) = text.trim_start_matches('[').trim_end_matches(']').parse::<Ipv6Addr>() {
        return Ok(format!("[{address}]:{PORT}"));
    }
    let (host, port) = text.rsplit_once(':').unwrap_or((text, "7400"));
    let is_host = !host.is_empty()
        && (host.starts_with('[') && literal(host).is_some()
            || host.chars().all(|letter| letter.is_alphanumeric() || "-._".contains(letter)));
    match port.parse::<u16>() {
        Ok(port) if port > 0 && is_host => Ok(format!("{host}:{port}")),
        _ => Err(wrong()),
    }
}
