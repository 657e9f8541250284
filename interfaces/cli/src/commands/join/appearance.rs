//! The flags for how a node appears to the others: its name, its zone, and where they reach it.

use clap::Args;
use hubbub_base::{
    config::{ClusterSettings, peer_address, peer_address::PeerListen},
    failure::Failure,
};
use hubbub_cluster::control::{NewMember, Role};
use hubbub_operations::membership::{
    address::{Reachability, reachability},
    appearance::describe,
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

    /// Fills in the node's key and data directory. `others` is a HOST:PORT on the same network.
    pub(super) async fn of(
        self,
        config: &ClusterSettings,
        role: Role,
        others: &[String],
    ) -> Result<NewMember, Failure> {
        let mut config = config.clone();
        config.advertise = self.advertise.unwrap_or(config.advertise);
        config.name = self.name.unwrap_or(config.name);
        config.zone = self.zone.unwrap_or(config.zone);
        describe(&config, role, others).await
    }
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
