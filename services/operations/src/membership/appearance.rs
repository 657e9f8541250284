//! How a node describes itself when it joins: its name, its zone, and where others reach it.

use std::net::{Ipv4Addr, SocketAddr};

use hubbub_base::{
    config::{ClusterSettings, peer_address, peer_address::PeerListen},
    failure::Failure,
};
use hubbub_cluster::control::{NewMember, Role};

use super::{
    address,
    address::{Reachability, reachability},
    layout::FORMATS,
};

/// The node as `config` describes it, without its key and data directory. `others` are hosts on its network, as
/// HOST:PORT.
///
/// # Errors
/// [`Failure::Usage`].
pub async fn describe(config: &ClusterSettings, role: Role, others: &[String]) -> Result<NewMember, Failure> {
    let address = if config.advertise.is_empty() {
        detect_address(config.listen, others).await?
    } else {
        check_advertised(&config.advertise)?
    };
    let about = NewMember {
        name: if config.name.is_empty() { host_name() } else { config.name.clone() },
        addresses: vec![address],
        zone: config.zone.clone(),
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
    let seen = address::towards_any(others).await;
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
#[must_use]
pub fn apart_from(members: &[&str], detected: &str) -> String {
    let Ok(mut address) = detected.parse::<SocketAddr>() else { return detected.to_owned() };
    for _ in members {
        if members.contains(&address.to_string().as_str()) {
            address.set_port(address::free_port(address.ip(), address.port().saturating_add(1)));
        }
    }
    address.to_string()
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
    fn port_of_stopped_member_is_not_reused() {
        let members = ["10.9.9.9:7402", "127.0.0.1:27401", "127.0.0.1:27400", "chat.internal:7400"];
        let port = |address: &str| address.rsplit_once(':').and_then(|(_, port)| port.parse::<u16>().ok());
        assert!(port(&apart_from(&members, "127.0.0.1:27400")) > Some(27401));
        for alone in ["127.0.0.1:7402", "chat.internal:7400"] {
            assert_eq!(apart_from(&members, alone), alone);
        }
    }
}
