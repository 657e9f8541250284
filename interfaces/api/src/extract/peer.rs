//! The client address of a request, even when it arrives through a trusted proxy ([`hubbub_base::net::proxies`]).

use std::{
    convert::Infallible,
    net::{IpAddr, SocketAddr},
};

use axum::{
    extract::{ConnectInfo, FromRequestParts},
    http::{HeaderMap, request::Parts},
};
use hubbub_base::net::proxies::is_forwarded;

/// The address a request came from; none over the node's own socket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Peer(pub Option<IpAddr>);

impl Peer {
    /// Whether the request comes from the node's own machine. Requests forwarded by a local proxy do not count, as
    /// they may come from anywhere.
    #[must_use]
    pub fn is_local(self, headers: &HeaderMap) -> bool {
        self.0.is_none_or(|address| address.to_canonical().is_loopback()) && !is_forwarded(headers)
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Peer {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        let info = parts.extensions.get::<ConnectInfo<SocketAddr>>();
        Ok(Self(info.map(|ConnectInfo(address)| address.ip())))
    }
}
