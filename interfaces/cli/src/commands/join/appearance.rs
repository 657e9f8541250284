//! How a node appears to the others: its name, its zone, and where they reach it.

use std::net::{Ipv4Addr, SocketAddr};

use clap::Args;
use hubbub_base::{
    config::{ClusterSettings, peer_address, peer_address::PeerListen},
    failure::Failure,
};
use hubbub_cluster::control::{NewMember, Role};
use hubbub_operations::membership::{
    FORMATS, address,
    address::{Reachability, reachability},
};

/// How a node appears to the others. Each goes ahead of its key in the configuration.
#[derive(Debug, Clone, Args)]
pub struct Appearance {
    /// The node's name in the cluster [default: this machine's host name, with a number added if it is taken].
    #[arg(long)]
    pub name: Option<String>,
    /// The node's failure domain, such as a rack or an availability zone.
    #[arg(long)]
    pub zone: Option<String>,
    /// The address at which other nodes reach this one, as HOST:PORT [default: the local address used to reach the
    /// database (`init`) or the seed (`join`)].
    #[arg(long, value_name = "HOST:PORT")]
    pub advertise: Option<String>,
}

impl Appearance {
    /// Whether the node's name was set explicitly.
    pub(super) fn is_named(&self, config: &ClusterSettings) -> bool {
        self.name.is_some() || !config.name.is_empty()
    }

    /// Whether its listen address or advertised address was set explicitly.
    pub(super) fn is_placed(&self, config: &ClusterSettings) -> bool {
        self.advertise.is_some() || !config.advertise.is_empty() || config.listen != PeerListen::Auto
    }

    /// Its key and its data directory are filled in. `others` is what it shares a network with, as HOST:PORT.
    pub(super) async fn of(
        self,
        config: &ClusterSettings,
        role: Role,
        others: &[String],
    ) -> Result<NewMember, Failure> {
        let advertise = self.advertise.unwrap_or_else(|| config.advertise.clone());
        let address = if advertise.is_empty() {
            detect_address(config.listen, others).await?
        } else {
            check_advertised(&advertise)?
        };
        let or = |given: Option<String>, set: &String| given.unwrap_or_else(|| set.clone());
        let name = or(self.name, &config.name);
        let about = NewMember {
            name: if name.is_empty() { host_name() } else { name },
            addresses: vec![address],
            zone: or(self.zone, &config.zone),
            region: config.region.clone(),
            capacity: u32::from(config.capacity),
            role,
            versions: FORMATS,
            key_sha256: [0; 32],
            data_dir: 0,
        };
        match about.invalid_field() {
            Some(fault) => Err(Failure::Usage(format!("the {fault} of this node is invalid: see --help"))),
            None => Ok(about),
        }
    }
}

/// Checks that others can reach the given address.
fn check_advertised(advertise: &str) -> Result<String, Failure> {
    let address =
        peer_address::host_port(advertise).map_err(|why| Failure::Usage(format!("--advertise: {why}")))?;
    if reachability(&address) != Reachability::Nobody {
        return Ok(address);
    }
    Err(Failure::Usage(format!(
        "--advertise: {address} is a wildcard address, which other nodes cannot connect to: specify an address \
         they can reach, such as chat-1.internal:{}",
        peer_address::PORT
    )))
}

/// Detects the address to advertise: the listen address, or the local address used to reach `others`.
async fn detect_address(listen: PeerListen, others: &[String]) -> Result<String, Failure> {
    if let PeerListen::At(address) = listen
        && !address.ip().is_unspecified()
    {
        return Ok(address.to_string());
    }
    let mut seen = None;
    for other in others {
        let found = tokio::net::lookup_host(other).await.ok().and_then(|mut found| found.next());
        seen = seen.or(found.and_then(address::address_towards));
    }
    match (listen, seen) {
        // A node that listens on all addresses is meant for other machines.
        (PeerListen::At(listen), Some(seen)) if !seen.is_loopback() => {
            Ok(SocketAddr::new(seen, listen.port()).to_string())
        }
        (PeerListen::At(listen), _) => Err(Failure::Usage(format!(
            "`cluster.listen` is {listen}, which other nodes cannot connect to: specify an address they can reach \
             with --advertise HOST:{}",
            listen.port()
        ))),
        (PeerListen::Auto, seen) => {
            let seen = seen.unwrap_or(Ipv4Addr::LOCALHOST.into());
            Ok(SocketAddr::new(seen, address::free_port(seen, peer_address::PORT)).to_string())
        }
    }
}

/// The detected address, moved to another port if a member already has it: a stopped member's port only looks free.
pub(super) fn apart_from(members: &[&str], detected: &str) -> String {
    let Ok(mut address) = detected.parse::<SocketAddr>() else { return detected.to_owned() };
    for _ in members {
        if members.contains(&address.to_string().as_str()) {
            address.set_port(address::free_port(address.ip(), address.port().saturating_add(1)));
        }
    }
    address.to_string()
}

/// Describes any conflict between this node's listen and advertised addresses, with the remedy.
pub(super) fn address_conflict(config: &ClusterSettings, address: &str, seeds: &[String]) -> Option<String> {
    let abroad = seeds.iter().any(|seed| reachability(seed) == Reachability::Others);
    match (reachability(address), config.listen) {
        (Reachability::ThisMachine, _) if abroad => Some(format!(
            "other machines cannot reach this node at {address}: before you start it, set `cluster.advertise` to \
             an address they can reach, such as chat-2.internal:{}",
            peer_address::PORT
        )),
        (Reachability::Others, PeerListen::At(listen)) if listen.ip().is_loopback() => Some(format!(
            "this node advertises {address}, but `cluster.listen` is {listen}, which only this machine can reach: \
             remove `cluster.listen`, or set it to 0.0.0.0:{}",
            listen.port()
        )),
        _ => None,
    }
}

/// The name of this machine.
fn host_name() -> String {
    let name = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let name = name.trim();
    if name.is_empty() { "node".to_owned() } else { name.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_takes_no_port_of_a_member_that_does_not_run_yet() {
        let members = ["10.9.9.9:7402", "127.0.0.1:27401", "127.0.0.1:27400", "chat.internal:7400"];
        let port = |address: &str| address.rsplit_once(':').and_then(|(_, port)| port.parse::<u16>().ok());
        assert!(port(&apart_from(&members, "127.0.0.1:27400")) > Some(27401));
        for alone in ["127.0.0.1:7402", "chat.internal:7400"] {
            assert_eq!(apart_from(&members, alone), alone);
        }
    }
}
