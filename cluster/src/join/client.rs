//! The joiner's side: tries each seed until one admits this node, or refuses it for a reason that no other seed changes.

use std::{net::SocketAddr, sync::Arc};

use hubbub_protocol::{codec, ids::NodeId};
use quinn::{ClientConfig, Connection, ConnectionId, Endpoint, crypto::rustls::QuicClientConfig};
use rustls::{client::Resumption, pki_types::CertificateDer, version::TLS13};
use tokio::time::{sleep, timeout};
use webpki::EndEntityCert;

use super::{
    answer::{JoinRefusal, JoinReply, Welcome},
    endpoint::{self, ALPN, MARK},
    limits::{ANSWER_BYTES_MAX, ROUND_PAUSE, ROUNDS, SEED_TIMEOUT},
    proof,
    request::{Application, FORM, JoinRequest},
    sealing::{SealingKey, random},
    token::{JoinToken, pin_of},
    verifier::{PinnedRootVerifier, at},
};
use crate::{
    control::{NewMember, Role},
    identity::{ClusterId, IdentityError, NodeKey, node_name, node_number},
    transport::{PeerFault, limits::CONNECT_TIMEOUT},
};

/// The SNI name. A member ignores it and presents its own certificate.
const SERVER_NAME: &str = "join.hubbub";
/// Bytes of a connection id after the mark.
const ID_REST: usize = 8;

/// The joining node.
#[derive(Debug)]
pub struct Applicant {
    /// Its key. Never sent.
    pub key: NodeKey,
    /// How it describes itself; the role and the key's hash are filled in.
    pub about: NewMember,
    /// The cluster that its database belongs to, and the only one it may join.
    pub cluster: ClusterId,
}

/// What an admitted node gets.
#[derive(Debug)]
pub struct Admission {
    /// The cluster's reply.
    pub welcome: Welcome,
    /// What unseals the authority's key, for a node that may vote.
    pub sealing: Option<SealingKey>,
}

/// Why a node did not join.
#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    /// The cluster refused the node.
    #[error(transparent)]
    Refused(#[from] JoinRefusal),
    /// The seed belongs to another cluster, or to none.
    #[error(
        "the node at {seed} belongs to another cluster than this token: use a token that its own cluster made, or \
         another --seed"
    )]
    OtherCluster { seed: String },
    /// The seed belongs to another cluster than this node's database.
    #[error(
        "the node at {seed} belongs to another cluster than this node's database, which is that of {cluster}: set \
         `store.url` to the database that the node at {seed} has"
    )]
    OtherStore {
        seed: String,
        /// The database's cluster.
        cluster: ClusterId,
    },
    /// The name of the seed is not known, or is not written as `host:port`.
    #[error(
        "`{seed}` is no address that can be found: write --seed as host:port, with the port of `cluster.listen`"
    )]
    NoAddress { seed: String },
    /// The seed does not respond.
    #[error(
        "nothing answers at {seed}: is the node running, is the port that of `cluster.listen`, is UDP let through?"
    )]
    Silent { seed: String },
    /// The seed uses a different protocol.
    #[error("the node at {seed} speaks another version of joining: install the release that the cluster runs")]
    OtherProtocol { seed: String },
    /// The seed's certificate is not valid by this machine's clock.
    #[error("the certificate of the node at {seed} is out of date: compare the clocks of both machines")]
    Clock { seed: String },
    /// The connection broke.
    #[error("the node at {seed} did not answer ({why}): try again, or another --seed")]
    Broken { seed: String, why: String },
    /// The response does not match the token's cluster or this node's key.
    #[error("the node at {seed} answered with {what} that cannot be used: it is damaged or not to be trusted")]
    BadAnswer { seed: String, what: &'static str },
    /// Local setup failed.
    #[error("cannot begin to join ({0})")]
    Begin(String),
    /// The key cannot be used.
    #[error(transparent)]
    Identity(#[from] IdentityError),
}

impl JoinError {
    /// Whether a retry, or another seed, may help.
    const fn is_transient(&self) -> bool {
        match self {
            Self::Refused(refusal) => refusal.is_transient(),
            Self::Silent { .. } | Self::Broken { .. } | Self::NoAddress { .. } => true,
            _ => false,
        }
    }
}

/// Joins the cluster of `token` by way of any of `seeds`. May be called again with the same key and data directory:
/// a node whose admission response was lost gets the same number.
///
/// # Errors
/// [`JoinError`]: the first permanent error, or that of the last seed tried.
pub async fn join(token: &JoinToken, seeds: &[String], applicant: &Applicant) -> Result<Admission, JoinError> {
    let application = Application {
        token: token.id(),
        request: applicant.key.request()?.to_vec(),
        about: NewMember { role: Role::Worker, key_sha256: applicant.key.sha256(), ..applicant.about.clone() },
    };
    let application = application.to_bytes().ok_or_else(|| JoinRefusal::Invalid("application".into()))?;
    let config = config(token)?;
    let mut last = JoinError::Begin("no --seed was given".into());
    for round in 0..ROUNDS {
        for seed in seeds {
            match try_seed(token, seed, &applicant.cluster, &config, &application).await {
                Ok(welcome) => return verify_welcome(token, seed, applicant, &application, welcome),
                Err(fault) if fault.is_transient() => last = fault,
                Err(fault) => return Err(fault),
            }
        }
        // An unresolvable or silent seed will stay that way, but an election is worth waiting for.
        if !matches!(last, JoinError::Refused(_) | JoinError::Broken { .. }) || round + 1 == ROUNDS {
            break;
        }
        sleep(ROUND_PAUSE).await;
    }
    Err(last)
}

fn config(token: &JoinToken) -> Result<ClientConfig, JoinError> {
    let begin = |error: &dyn std::fmt::Display| JoinError::Begin(error.to_string());
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let verifier = Arc::new(PinnedRootVerifier::new(token.pin(), provider.clone()));
    let mut tls = rustls::ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])
        .map_err(|error| begin(&error))?
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_no_client_auth();
    tls.alpn_protocols = vec![ALPN.to_vec()];
    tls.resumption = Resumption::disabled();
    let tls = QuicClientConfig::try_from(tls).map_err(|error| begin(&error))?;
    let mut config = ClientConfig::new(Arc::new(tls));
    config.transport_config(Arc::new(endpoint::settings(SEED_TIMEOUT)));
    config.initial_dst_cid_provider(Arc::new(marked_id));
    Ok(config)
}

/// A connection id that tells the server that a joiner asks to join.
fn marked_id() -> ConnectionId {
    let rest: [u8; ID_REST] = random();
    ConnectionId::new(&[MARK.as_slice(), &rest].concat())
}

async fn try_seed(
    token: &JoinToken,
    seed: &str,
    cluster: &ClusterId,
    config: &ClientConfig,
    application: &[u8],
) -> Result<Welcome, JoinError> {
    let none = || JoinError::NoAddress { seed: seed.to_owned() };
    let found: Vec<SocketAddr> = tokio::net::lookup_host(seed).await.map_err(|_| none())?.collect();
    let mut last = none();
    for address in found {
        let answered =
            timeout(SEED_TIMEOUT, request_join(token, seed, cluster, address, config, application)).await;
        match answered.unwrap_or_else(|_| Err(JoinError::Silent { seed: seed.to_owned() })) {
            Err(fault) if fault.is_transient() => last = fault,
            settled => return settled,
        }
    }
    Err(last)
}

async fn request_join(
    token: &JoinToken,
    seed: &str,
    cluster: &ClusterId,
    address: SocketAddr,
    config: &ClientConfig,
    application: &[u8],
) -> Result<Welcome, JoinError> {
    let broken = |why: String| JoinError::Broken { seed: seed.to_owned(), why };
    let local: SocketAddr = if address.is_ipv4() { ([0, 0, 0, 0], 0).into() } else { ([0_u16; 8], 0).into() };
    let endpoint = Endpoint::client(local).map_err(|error| JoinError::Begin(error.to_string()))?;
    let connecting = endpoint.connect_with(config.clone(), address, SERVER_NAME);
    let connecting = connecting.map_err(|error| broken(error.to_string()))?;
    let connected = timeout(CONNECT_TIMEOUT, connecting).await;
    let connection = connected
        .map_err(|_| JoinError::Silent { seed: seed.to_owned() })?
        .map_err(|error| fault(seed, error.into()))?;
    if !is_of(cluster, &connection) {
        connection.close(0_u32.into(), b"another cluster");
        return Err(JoinError::OtherStore { seed: seed.to_owned(), cluster: cluster.clone() });
    }
    let welcome = exchange(token, &connection, application).await;
    connection.close(0_u32.into(), b"heard");
    // Send the close frame before returning, or the join endpoint would have to wait for a timeout.
    drop(timeout(CONNECT_TIMEOUT, endpoint.wait_idle()).await);
    match welcome {
        Ok(JoinReply(judged)) => Ok(judged?),
        Err(why) => Err(broken(why)),
    }
}

/// Whether the name in the peer's verified certificate belongs to `cluster`.
fn is_of(cluster: &ClusterId, connection: &Connection) -> bool {
    let shown = connection.peer_identity().and_then(|shown| shown.downcast::<Vec<CertificateDer<'static>>>().ok());
    let leaf = shown.as_ref().and_then(|chain| EndEntityCert::try_from(chain.first()?).ok());
    let name = leaf.as_ref().and_then(|leaf| leaf.valid_dns_names().next());
    name.is_some_and(|name| node_number(name).is_some_and(|node| node_name(cluster, node) == name))
}

async fn exchange(token: &JoinToken, connection: &Connection, application: &[u8]) -> Result<JoinReply, String> {
    let text = |error: &dyn std::fmt::Display| error.to_string();
    let channel = proof::channel(connection).ok_or("the channel cannot be named")?;
    let proof = proof::prove(&token.secret_sha256(), &channel, application);
    let join_request = JoinRequest { application: application.to_vec(), proof };
    let bytes =
        codec::encode::<{ endpoint::JOIN_REQUEST_BYTES_MAX }>(FORM, &join_request).map_err(|error| text(&error))?;
    let (mut sender, mut receiver) = connection.open_bi().await.map_err(|error| text(&error))?;
    sender.write_all(&bytes).await.map_err(|error| text(&error))?;
    sender.finish().map_err(|error| text(&error))?;
    let answer = receiver.read_to_end(ANSWER_BYTES_MAX).await.map_err(|error| text(&error))?;
    codec::decode::<ANSWER_BYTES_MAX, JoinReply>(FORM, &answer).map_err(|error| text(&error))
}

fn fault(seed: &str, fault: PeerFault) -> JoinError {
    let seed = seed.to_owned();
    match fault {
        PeerFault::Silent => JoinError::Silent { seed },
        PeerFault::OtherCluster { .. } | PeerFault::OtherNode { .. } => JoinError::OtherCluster { seed },
        PeerFault::Expired { .. } => JoinError::Clock { seed },
        PeerFault::OtherProtocol => JoinError::OtherProtocol { seed },
        other => JoinError::Broken { seed, why: other.to_string() },
    }
}

/// Checks the cluster's reply before it is used.
fn verify_welcome(
    token: &JoinToken,
    seed: &str,
    applicant: &Applicant,
    application: &[u8],
    welcome: Welcome,
) -> Result<Admission, JoinError> {
    let bad = |what| JoinError::BadAnswer { seed: seed.to_owned(), what };
    let certificate = CertificateDer::from(welcome.certificate.clone());
    let roots: Vec<CertificateDer<'_>> = welcome.roots.iter().cloned().map(CertificateDer::from).collect();
    if !roots.iter().any(|root| pin_of(root) == Some(token.pin())) {
        return Err(bad("roots"));
    }
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let now = std::time::SystemTime::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_secs());
    PinnedRootVerifier::new(token.pin(), provider)
        .verify(&certificate, &roots, at(now))
        .map_err(|_| bad("a certificate"))?;
    if welcome.node == NodeId(0) || !belongs(&certificate, applicant) {
        return Err(bad("a certificate"));
    }
    let digest = proof::digest(application);
    let unwrap = |wrapped: &Vec<u8>| SealingKey::unwrap_for(&token.secret_sha256(), &digest, wrapped);
    let sealing = welcome.wrapped_sealing_key.as_ref().map(|wrapped| unwrap(wrapped).ok_or_else(|| bad("a key")));
    Ok(Admission { sealing: sealing.transpose()?, welcome })
}

/// Whether the certificate is for the applicant's key.
fn belongs(certificate: &CertificateDer<'_>, applicant: &Applicant) -> bool {
    let provider = rustls::crypto::ring::default_provider();
    let chain = vec![certificate.clone().into_owned()];
    rustls::sign::CertifiedKey::from_der(chain, applicant.key.for_tls(), &provider).is_ok()
}
