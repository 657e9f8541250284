//! Identifies the client when the node is behind a proxy.
//!
//! A proxy names its client at the start of a connection (a PROXY header, [`proxy_protocol`]) or in each request
//! ([`forwarded`]). Only proxies whose address is in `edge.trusted_proxies` are trusted.
//!
//! A trusted proxy may or may not send PROXY headers; there is no setting for this. That is safe, because the
//! header starts with bytes that no request starts with, and because a client that could smuggle such a header
//! through a proxy could smuggle `X-Forwarded-For` as well.
//!
//! # Invariants
//!
//! * An untrusted peer is identified by its connection's address, whatever it claims.
//! * After a PROXY header, the connection counts as the client's: the client is trusted only if its own address is.
//!
//! # Failure
//!
//! A PROXY header that is malformed, or comes from an untrusted peer, closes the connection and is logged.

mod forwarded;
mod proxy_protocol;
mod recent_requests;

use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use axum::http::{HeaderMap, request::Parts};
use parking_lot::Mutex;
use tokio::{net::TcpStream, time::Instant};

use self::{
    forwarded::Forwarded,
    proxy_protocol::FirstBytes,
    recent_requests::{ClientSource, RecentRequests},
};
use crate::config::Networks;

pub use self::{forwarded::is_forwarded, recent_requests::SharedAddress};

/// The minimum interval between warnings that anyone can trigger, which could otherwise fill the disk.
const WARN_INTERVAL: Duration = Duration::from_secs(60);

/// The other end of a connection, as far as it is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Remote {
    /// Address and port; a port of 0 when only the address is known.
    pub address: SocketAddr,
    /// Whether it uses TLS to the proxy in front of the node.
    pub encrypted: bool,
}

impl From<SocketAddr> for Remote {
    fn from(address: SocketAddr) -> Self {
        Self { address, encrypted: false }
    }
}

/// The trusted proxies, and recent observations of peers.
#[derive(Debug, Default)]
pub struct Proxies {
    trusted: Networks,
    recent: Mutex<RecentRequests>,
    warned: Mutex<Option<Instant>>,
}

impl Proxies {
    /// Trusts the proxies in `trusted`.
    #[must_use]
    pub fn of(trusted: &Networks) -> Arc<Self> {
        Arc::new(Self { trusted: trusted.clone(), ..Self::default() })
    }

    /// The address behind which clients cannot be told apart, if there is one.
    #[must_use]
    pub fn shared_address(&self) -> Option<SharedAddress> {
        self.recent.lock().shared_address()
    }

    /// Whether `address` is that of a trusted proxy.
    #[must_use]
    pub fn trusts(&self, address: IpAddr) -> bool {
        self.trusted.contains(address.to_canonical())
    }

    /// Identifies the client behind a connection from `peer`, waiting up to `silence` for its first bytes. `None`
    /// when the connection has ended or must be closed.
    pub async fn welcome(&self, stream: &mut TcpStream, peer: SocketAddr, silence: Duration) -> Option<Remote> {
        if proxy_protocol::peek_header(stream, silence).await? == FirstBytes::Other {
            return Some(peer.into());
        }
        let from = peer.ip().to_canonical();
        if !self.trusted.contains(from) {
            self.recent.lock().record(from, ClientSource::Untrusted);
            self.warn_rarely(&format!(
                "a connection from {from} begins with a PROXY header and is ended: if that is a proxy of yours, name it in \
                 `edge.trusted_proxies`"
            ));
            return None;
        }
        match proxy_protocol::read(stream).await {
            Ok(declared) => {
                Some(Remote { address: declared.client.unwrap_or(peer), encrypted: declared.encrypted })
            }
            Err(why) => {
                tracing::warn!("the proxy {from} began a connection with a PROXY header that {why}: it is ended");
                None
            }
        }
    }

    /// Identifies the sender of a request with these headers on a connection from `remote`. Health checks are not
    /// recorded, since proxies send them themselves.
    #[must_use]
    pub fn sender(&self, remote: Remote, headers: &HeaderMap, path: &str) -> Remote {
        let from = remote.address.ip().to_canonical();
        let (source, sender) = if self.trusted.contains(from) {
            self.forwarded_by(from, remote, headers)
        } else {
            (if forwarded::is_forwarded(headers) { ClientSource::Untrusted } else { ClientSource::Direct }, remote)
        };
        if !matches!(path, "/healthz" | "/readyz") {
            self.recent.lock().record(from, source);
        }
        sender
    }

    fn forwarded_by(&self, proxy: IpAddr, remote: Remote, headers: &HeaderMap) -> (ClientSource, Remote) {
        let (declared, encrypted) = forwarded::client(headers, &self.trusted);
        let remote = Remote { encrypted: remote.encrypted || encrypted, ..remote };
        match declared {
            Forwarded::Client(Some(client)) => {
                (ClientSource::Client, Remote { address: (client, 0).into(), ..remote })
            }
            Forwarded::Client(None) => (ClientSource::Client, remote),
            Forwarded::Nothing => (ClientSource::Undeclared, remote),
            Forwarded::Contradiction => {
                self.warn_rarely(&format!(
                    "a request of the proxy {proxy} names one client in `Forwarded` and another in `X-Forwarded-For`: \
                     neither is believed; let the proxy take away the one that it does not write"
                ));
                (ClientSource::Client, remote)
            }
        }
    }

    /// Logs a warning that anyone can trigger, at a limited rate.
    fn warn_rarely(&self, what: &str) {
        let mut warned = self.warned.lock();
        if warned.is_none_or(|last| last.elapsed() >= WARN_INTERVAL) {
            *warned = Some(Instant::now());
            tracing::warn!("{what}");
        } else {
            tracing::debug!("{what}");
        }
    }
}

/// Whether the client uses HTTPS to a proxy in front of the node, according to that proxy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct OverHttps(pub bool);

impl OverHttps {
    /// Reads the flag from a request.
    #[must_use]
    pub fn of(parts: &Parts) -> bool {
        parts.extensions.get::<Self>().is_some_and(|declared| declared.0)
    }
}

#[cfg(test)]
mod tests;
