//! Inter-node addresses: the one a node advertises, and the one it listens on.
//!
//! `cluster.listen` is optional. A node that advertises a loopback address listens on that address, so that several
//! nodes can share a machine. Any other node listens on all of its machine's addresses.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use hubbub_base::config::peer_address::literal;

/// Ports that are tried for a node that shares its machine with others.
const PORTS_TRIED: u16 = 100;

/// Who can reach a node by an address.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reachability {
    /// Nobody: it is a wildcard address.
    Nobody,
    /// Only this machine: it is a loopback address.
    ThisMachine,
    /// Other machines too, judging by the address.
    Others,
}

/// Who can reach the node at `address`, a host and a port.
#[must_use]
pub fn reachability(address: &str) -> Reachability {
    match literal(address.rsplit_once(':').map_or(address, |(host, _)| host)) {
        Some(address) if address.is_unspecified() => Reachability::Nobody,
        Some(address) if address.is_loopback() => Reachability::ThisMachine,
        _ => Reachability::Others,
    }
}

/// Members that are unreachable because they have a loopback address while others are on other machines.
pub fn misplaced<'a, T>(members: impl Iterator<Item = (T, &'a str)> + Clone) -> impl Iterator<Item = (T, &'a str)> {
    let apart = members.clone().any(|(_, address)| reachability(address) == Reachability::Others);
    members.filter(move |(_, address)| apart && reachability(address) != Reachability::Others)
}

/// The local address that this machine would use to reach `others`. Nothing is sent.
#[must_use]
pub fn address_towards(others: SocketAddr) -> Option<IpAddr> {
    let from: IpAddr = if others.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((from, 0)).ok()?;
    socket.connect(others).ok()?;
    let seen = socket.local_addr().ok()?.ip();
    (!seen.is_unspecified()).then_some(seen)
}

/// The first port, starting at `first`, that no other node on this machine listens on.
#[must_use]
pub fn free_port(address: IpAddr, first: u16) -> u16 {
    let free = |port: &u16| UdpSocket::bind((address, *port)).is_ok();
    (first..first.saturating_add(PORTS_TRIED)).find(free).unwrap_or(first)
}

/// The local address that this machine would use to reach the first of `others`, as HOST:PORT, that it has a route to.
pub async fn towards_any(others: &[String]) -> Option<IpAddr> {
    for other in others {
        let found = tokio::net::lookup_host(other).await.ok().and_then(|mut found| found.next());
        if let Some(local) = found.and_then(address_towards) {
            return Some(local);
        }
    }
    None
}

/// This machine's address towards `others`, with the port of `advertised`, if that is a name for other machines. After a
/// restart at another address, peers find the node by it while DNS still gives the old one.
pub async fn behind_name(advertised: &str, others: &[String]) -> Option<String> {
    let (_, port) = advertised.rsplit_once(':').filter(|(host, _)| literal(host).is_none())?;
    let local = towards_any(others).await.filter(|local| local.is_ipv4() && !local.is_loopback())?;
    Some(SocketAddr::new(local, port.parse().ok()?).to_string())
}

#[cfg(test)]
mod tests {
    use hubbub_base::config::peer_address::{PeerListen, host_port};

    use super::*;

    fn listens(advertised: &str) -> String {
        PeerListen::Auto.socket(&[advertised.to_owned()]).to_string()
    }

    #[test]
    fn listen_address_follows_advertised_address() {
        assert_eq!(listens("chat-1.internal:7400"), "0.0.0.0:7400");
        assert_eq!(listens("10.0.0.5:7500"), "0.0.0.0:7500");
        assert_eq!(listens("[fd00::5]:7400"), "[::]:7400");
        assert_eq!(listens("127.0.0.2:7401"), "127.0.0.2:7401", "nodes can share a machine");
        assert_eq!(listens("localhost:7401"), "127.0.0.1:7401");
        assert_eq!(PeerListen::Auto.socket(&[]).to_string(), "127.0.0.1:7400");
        let set = PeerListen::At(([10, 0, 0, 5], 7400).into());
        assert_eq!(set.socket(&["chat-1.internal:9".to_owned()]).to_string(), "10.0.0.5:7400");
    }

    #[test]
    fn addresses_are_classified_by_reachability() {
        for (address, leads) in [
            ("0.0.0.0:7400", Reachability::Nobody),
            ("[::]:7400", Reachability::Nobody),
            ("127.0.0.1:7400", Reachability::ThisMachine),
            ("127.9.9.9:7400", Reachability::ThisMachine),
            ("[::1]:7400", Reachability::ThisMachine),
            ("LOCALHOST:7400", Reachability::ThisMachine),
            ("chat.localhost:7400", Reachability::ThisMachine),
            ("10.0.0.5:7400", Reachability::Others),
            ("localhost.example:7400", Reachability::Others),
        ] {
            assert_eq!(reachability(address), leads, "{address}");
        }
    }

    #[test]
    fn loopback_is_flagged_in_multi_machine_cluster() {
        let misplaced = |addresses: [&'static str; 3]| {
            misplaced(addresses.into_iter().enumerate()).map(|(at, _)| at).collect::<Vec<_>>()
        };
        assert_eq!(misplaced(["127.0.0.1:7400", "127.0.0.1:7401", "localhost:7402"]), [0; 0]);
        assert_eq!(misplaced(["127.0.0.1:7400", "10.0.0.2:7400", "c.internal:7400"]), [0]);
        assert_eq!(misplaced(["a.internal:7400", "10.0.0.2:7400", "c.internal:7400"]), [0; 0]);
    }

    #[test]
    fn address_may_omit_only_port() {
        for (text, whole) in [
            ("chat-1.internal", "chat-1.internal:7400"),
            ("chat-1.internal:7500", "chat-1.internal:7500"),
            ("10.0.0.5", "10.0.0.5:7400"),
            ("fd00::5", "[fd00::5]:7400"),
            ("[fd00::5]", "[fd00::5]:7400"),
            ("[fd00::5]:7500", "[fd00::5]:7500"),
        ] {
            assert_eq!(host_port(text).as_deref(), Ok(whole));
        }
        for text in
            ["", ":7400", "host:", "host:0", "host:70000", "host:port", "udp://host:7400", "a host:1", "[x]:1"]
        {
            let wrong = host_port(text).expect_err(text);
            assert!(wrong.contains("chat-1.internal:7400"), "{wrong}");
        }
    }

    #[test]
    fn local_address_is_detected_and_used_port_skipped() {
        let taken = UdpSocket::bind("127.0.0.1:0").expect("a free port").local_addr().expect("bound");
        assert_eq!(address_towards(taken), Some(Ipv4Addr::LOCALHOST.into()));
        let held = UdpSocket::bind("127.0.0.1:0").expect("a free port");
        let port = held.local_addr().expect("bound").port();
        assert_ne!(free_port(Ipv4Addr::LOCALHOST.into(), port), port);
    }
}
