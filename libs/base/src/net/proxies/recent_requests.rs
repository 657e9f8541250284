//! What the last requests showed of proxies, for `hubbub doctor`.

use std::{collections::VecDeque, net::IpAddr};

/// Requests that are remembered: 20 bytes each.
const REMEMBERED: usize = 256;
/// Requests with an untrusted client address before `doctor` reports it: opening one page makes more.
const UNTRUSTED_MIN: usize = 3;
/// Requests of a trusted proxy without a client address before `doctor` reports it: an operator's own are fewer.
const UNDECLARED_MIN: usize = 50;

/// How a request identified its client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ClientSource {
    /// It came directly, without a forwarding header.
    Direct,
    /// An untrusted peer named a client.
    Untrusted,
    /// A trusted proxy named the client.
    Client,
    /// A trusted proxy named no client.
    Undeclared,
}

/// An address behind which clients cannot be told apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SharedAddress {
    /// The address that nearly all requests come from.
    pub address: IpAddr,
    /// Whether it is in `edge.trusted_proxies`, and says nothing of its clients.
    pub trusted: bool,
}

#[derive(Debug, Default)]
pub(super) struct RecentRequests(VecDeque<(IpAddr, ClientSource)>);

impl RecentRequests {
    pub(super) fn record(&mut self, from: IpAddr, source: ClientSource) {
        if self.0.len() >= REMEMBERED {
            self.0.pop_front();
        }
        self.0.push_back((from, source));
    }

    /// The address that sends nine in ten requests, if its clients cannot be identified.
    pub(super) fn shared_address(&self) -> Option<SharedAddress> {
        // The list is short, so simply try every address.
        let of = |address: IpAddr| self.0.iter().filter(move |(from, _)| *from == address);
        let (address, _) = self.0.iter().find(|(from, _)| of(*from).count() * 10 >= self.0.len() * 9)?;
        let count = |target: ClientSource| of(*address).filter(|(_, source)| *source == target).count();
        let untrusted = count(ClientSource::Untrusted) >= UNTRUSTED_MIN;
        let unnamed = count(ClientSource::Undeclared) >= UNDECLARED_MIN && count(ClientSource::Client) == 0;
        (untrusted || unnamed).then_some(SharedAddress { address: *address, trusted: !untrusted })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PROXY: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);

    fn seen(requests: &[(IpAddr, ClientSource, usize)]) -> Option<SharedAddress> {
        let mut seen = RecentRequests::default();
        for (from, source, times) in requests {
            (0..*times).for_each(|_| seen.record(*from, *source));
        }
        seen.shared_address()
    }

    #[test]
    fn untrusted_proxy_is_reported_but_lone_forger_is_not() {
        let other = |last| IpAddr::from([192, 0, 2, last]);
        let shared_address = |trusted| Some(SharedAddress { address: PROXY, trusted });
        assert_eq!(seen(&[]), None);
        assert_eq!(seen(&[(PROXY, ClientSource::Untrusted, 2)]), None, "too few to tell");
        assert_eq!(seen(&[(PROXY, ClientSource::Untrusted, 3)]), shared_address(false));
        assert_eq!(
            seen(&[
                (PROXY, ClientSource::Direct, 90),
                (PROXY, ClientSource::Untrusted, 9),
                (other(1), ClientSource::Direct, 5)
            ]),
            shared_address(false)
        );
        assert_eq!(seen(&[(PROXY, ClientSource::Untrusted, 50), (other(1), ClientSource::Direct, 50)]), None);
        assert_eq!(seen(&[(PROXY, ClientSource::Undeclared, 49)]), None);
        assert_eq!(seen(&[(PROXY, ClientSource::Undeclared, 50)]), shared_address(true));
        assert_eq!(
            seen(&[(PROXY, ClientSource::Undeclared, 99), (PROXY, ClientSource::Client, 1)]),
            None,
            "it names some"
        );
        assert_eq!(
            seen(&[(other(7), ClientSource::Untrusted, 900), (PROXY, ClientSource::Direct, 256)]),
            None,
            "long ago"
        );
    }
}
