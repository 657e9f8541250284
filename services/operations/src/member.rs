//! A running member of a cluster, started from its data directory.
//!
//! # Order of effects
//!
//! Listen, join Raft, found the cluster on a founder's first start, open the join endpoint, keep the certificate
//! renewed. The actors start later and are connected to [`Member::inbox`] and [`Member::cluster`].
//! [`Member::close`] comes last.

mod certificate;
mod life;
pub mod quorum;
pub mod settling;

use std::{
    fmt,
    io::ErrorKind,
    sync::{Arc, atomic::AtomicU64},
};

use hubbub_base::{
    config::{NodeConfig, peer_address::PeerListen},
    failure::Failure,
    store::database_url,
};
use hubbub_cluster::{
    control::{Answer, Command, Refusal},
    join::{JoinInbox, JoinService, JoinServiceParts, Renewal, renewal::POLL_INTERVAL},
    raft,
    runtime::{Bootstrap, BootstrapError, Cluster, RuntimeInbox, RuntimeTiming, Start, StartError},
    transport::{QuicConfig, QuicTransport, Transport, TransportError},
};
use hubbub_protocol::ports::Clock;
use hubbub_storage::ErrorChain;
use tokio::task::JoinHandle;

use crate::membership::{FORMATS, FoundingFile, Membership, address::behind_name};

pub struct Member {
    /// This node's handle to the cluster.
    pub cluster: Arc<Cluster>,
    /// Issues tokens and decides join requests.
    pub join_service: Arc<JoinService>,
    /// The links to other nodes.
    pub transport: Arc<QuicTransport>,
    /// Forwards to the actors, once they are connected.
    pub inbox: Arc<RuntimeInbox>,
    /// The membership stored in the data directory.
    pub membership: Membership,
    /// How many nodes had vanished when the roster was last read.
    pub vanished: AtomicU64,
    renewing: JoinHandle<()>,
}

impl fmt::Debug for Member {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Member({:?})", self.cluster)
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        self.renewing.abort();
    }
}

impl Member {
    /// Starts the member. Returns once the node is listening and participating; see [`Cluster::ready`] for the
    /// rest.
    ///
    /// # Errors
    /// One sentence with the remedy: the port is taken, a file is damaged, or the cluster cannot be founded.
    pub async fn start(
        membership: Membership,
        node_config: &NodeConfig,
        clock: Arc<dyn Clock>,
    ) -> Result<Self, Failure> {
        let failed = |error: &(dyn std::error::Error + 'static)| Failure::Failed(ErrorChain(error).to_string());
        let inbox = RuntimeInbox::new();
        let join_inbox = JoinInbox::over(inbox.clone());
        let config = &node_config.cluster;
        let mut addresses = membership.advertised(config);
        if let ([advertised], false, PeerListen::Auto) = (&*addresses, config.secret.0.is_empty(), config.listen) {
            addresses.extend(behind_name(advertised, &database_url(&node_config.store)?.addresses()).await);
        }
        let quic = QuicConfig {
            listen: config.listen.socket(&addresses),
            credentials: membership.credentials(),
            trust: membership.trust()?,
            incarnation: rand::random(),
        };
        let transport = QuicTransport::start(quic, join_inbox.clone());
        let transport = transport.map_err(|error| not_listening(&error, config.listen))?;
        let transport = Arc::new(transport);
        let start = Start {
            node: membership.node,
            election_slot: membership.election_slot,
            directory: membership.raft_dir()?,
            addresses,
            versions: FORMATS,
            seeds: membership.seeds.clone(),
            raft: raft::Timing::default(),
            timing: RuntimeTiming::default(),
            transport: transport.clone(),
            inbox: inbox.clone(),
        };
        let cluster = Cluster::start(start).await.map_err(|error| match error {
            StartError::Raft(error) if error.is_damage() => Failure::Damaged(error.to_string()),
            error => failed(&error),
        })?;
        if let Some(founding) = &membership.founding
            && let Err(failure) = bootstrap(&cluster, &membership, founding).await
        {
            cluster.shut_down().await;
            transport.close().await;
            return Err(failure);
        }
        let join_service = JoinService::new(JoinServiceParts {
            control_plane: cluster.clone(),
            bus: transport.clone(),
            sealing: membership.sealing.clone(),
            clock: clock.clone(),
        });
        let certificate = match certificate::current_certificate(&membership, &*clock, &join_service, &transport) {
            Ok(certificate) => certificate,
            Err(failure) => {
                cluster.shut_down().await;
                transport.close().await;
                return Err(failure);
            }
        };
        join_inbox.set_join_service(&join_service);
        transport.open_join_endpoint(&join_service).map_err(|error| failed(&error))?;
        let renewal = Renewal {
            transport: transport.clone(),
            join_service: join_service.clone(),
            key: membership.key()?,
            keep: Box::new(membership.certificate_writer()),
            poll_interval: POLL_INTERVAL,
        };
        let renewing = tokio::spawn(renewal.keep_fresh(certificate));
        Ok(Self { cluster, join_service, transport, inbox, membership, vanished: AtomicU64::new(0), renewing })
    }

    /// Stops participating, then closes the links. Everything acknowledged is already on disk.
    pub async fn close(&self) {
        self.renewing.abort();
        self.cluster.shut_down().await;
        self.transport.close().await;
    }
}

/// Explains why the node cannot listen for other nodes; `set` is `cluster.listen`.
fn not_listening(error: &TransportError, set: PeerListen) -> Failure {
    match error {
        TransportError::Listen { listen, source } if source.kind() == ErrorKind::AddrInUse => {
            let key = if set == PeerListen::Auto { "cluster.advertise" } else { "cluster.listen" };
            Failure::Conflict(format!(
                "{listen} (UDP) is in use: stop the node that listens there, or give this one another port with `{key}`"
            ))
        }
        other => Failure::Failed(ErrorChain(other).to_string()),
    }
}

/// Founds the cluster, unless an earlier start did; then creates the first token.
async fn bootstrap(cluster: &Cluster, membership: &Membership, founding: &FoundingFile) -> Result<(), Failure> {
    let failed = |what: &str, why: &dyn fmt::Display| Failure::Failed(format!("{what}: {why}"));
    let first = Bootstrap {
        cluster: membership.cluster,
        shard_bits: membership.shard_bits,
        version: FORMATS.max,
        ca: founding.ca.clone(),
        founder: membership.about(),
    };
    match cluster.bootstrap(first.clone()).await {
        Ok(()) | Err(BootstrapError::Refused(Refusal::AlreadyBootstrapped)) => {}
        // An interrupted start may have founded the group without its first command.
        Err(BootstrapError::Raft(_)) => check_bootstrapped(cluster, first).await?,
        Err(error) => return Err(failed("the cluster cannot be founded", &error)),
    }
    match cluster.propose(founding.token.command()).await {
        Ok(Answer::Refused(Refusal::TokenExists) | Answer::Done) => membership.remove_founding(),
        Ok(answer) => Err(failed("there is no first token", &format!("{answer:?}"))),
        Err(error) => Err(failed("there is no first token", &error)),
    }
}

async fn check_bootstrapped(cluster: &Cluster, first: Bootstrap) -> Result<(), Failure> {
    let Bootstrap { cluster: number, shard_bits, version, ca, founder } = first;
    match cluster.propose(Command::Bootstrap { cluster: number, shard_bits, version, ca, founder }).await {
        Ok(Answer::Joined { .. } | Answer::Refused(Refusal::AlreadyBootstrapped)) => Ok(()),
        Ok(answer) => Err(Failure::Failed(format!("the cluster cannot be founded: {answer:?}"))),
        Err(error) => Err(Failure::Failed(format!("the cluster cannot be founded: {error}"))),
    }
}

#[cfg(test)]
mod tests {
    use std::io::ErrorKind;

    use super::*;

    #[test]
    fn port_in_use_is_conflict_with_remedy() {
        let taken = |kind: std::io::ErrorKind| TransportError::Listen {
            listen: ([127, 0, 0, 1], 7401).into(),
            source: kind.into(),
        };
        let refused = not_listening(&taken(ErrorKind::AddrInUse), PeerListen::Auto);
        assert_eq!(refused.exit_code(), 6);
        assert!(
            refused.to_string().contains("127.0.0.1:7401") && refused.to_string().contains("`cluster.advertise`")
        );
        assert_eq!(not_listening(&taken(ErrorKind::AddrNotAvailable), PeerListen::Auto).exit_code(), 1);
    }
}
