//! The join endpoint of a member: where joiners connect, on the port that nodes use.
//!
//! A joiner has no certificate yet, and links between nodes require one. So a joiner marks its first packet: the connection
//! id that it chooses for the server begins with [`MARK`]. Marked connections get the join endpoint's TLS configuration,
//! which accepts only the join protocol; all others get that of the nodes. The mark is no secret, and need not be one:
//! neither configuration accepts the other's protocol.

use std::{
    collections::BTreeMap,
    fmt,
    net::IpAddr,
    sync::{Arc, Weak},
    time::Duration,
};

use hubbub_protocol::codec;
use parking_lot::Mutex;
use quinn::{
    Connection, ConnectionId, Incoming, RecvStream, SendStream, ServerConfig, TransportConfig, VarInt,
    crypto::rustls::QuicServerConfig,
};
use rustls::{
    pki_types::CertificateDer,
    server::{ClientHello, ResolvesServerCert},
    sign::CertifiedKey,
    version::TLS13,
};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::{
    answer::{JoinRefusal, JoinReply},
    limits::{
        ANSWER_BYTES_MAX, APPLICATION_BYTES_MAX, HANDSHAKE_TIMEOUT, HANDSHAKES_MAX, HANDSHAKES_PER_ADDRESS_MAX,
        READ_TIMEOUT, WRONG_TOKEN_PAUSE,
    },
    proof,
    request::{FORM, ForwardedRequest, JoinRequest},
    service::JoinService,
};
use crate::identity::CurrentCertificate;

/// The protocol of joining.
pub(super) const ALPN: &[u8] = b"hubbub-join/1";
/// What the connection id of a joiner's first packet begins with.
pub(super) const MARK: &[u8; 8] = b"hubjoin1";
/// Largest join request: the application, its proof, and the encoding around them.
pub(super) const JOIN_REQUEST_BYTES_MAX: usize = APPLICATION_BYTES_MAX + 128;

/// Whether the connection carries the joiner's mark.
pub(crate) fn is_joiner(incoming: &Incoming) -> bool {
    is_marked(&incoming.orig_dst_cid())
}

fn is_marked(id: &ConnectionId) -> bool {
    id.starts_with(MARK)
}

/// Presents the member's certificate and the roots: the joiner knows only the hash of the root.
#[derive(Debug)]
struct CertificateResolver {
    certificate: Arc<CurrentCertificate>,
    service: Weak<JoinService>,
}

impl ResolvesServerCert for CertificateResolver {
    fn resolve(&self, _client_hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let current = self.certificate.current();
        let roots = self.service.upgrade()?.roots().into_iter().map(CertificateDer::from);
        let chain = current.cert.iter().cloned().chain(roots).collect();
        Some(Arc::new(CertifiedKey::new(chain, current.key.clone())))
    }
}

/// Accepts the connections of joiners.
pub(crate) struct JoinEndpoint {
    /// Weak, since the service holds the transport, which holds this endpoint.
    service: Weak<JoinService>,
    config: Arc<ServerConfig>,
    permits: Arc<Semaphore>,
    from: Arc<Mutex<BTreeMap<IpAddr, usize>>>,
}

impl fmt::Debug for JoinEndpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "JoinEndpoint({} free places)", self.permits.available_permits())
    }
}

/// Counts one handshake, in all and for its address, until it is dropped.
struct HandshakePermit {
    _permit: OwnedSemaphorePermit,
    address: IpAddr,
    from: Arc<Mutex<BTreeMap<IpAddr, usize>>>,
}

impl Drop for HandshakePermit {
    fn drop(&mut self) {
        let mut from = self.from.lock();
        if let Some(count) = from.get_mut(&self.address) {
            *count -= 1;
            if *count == 0 {
                from.remove(&self.address);
            }
        }
    }
}

impl JoinEndpoint {
    /// Creates an endpoint that presents `certificate` and forwards to `service`. `None` if QUIC's initial cipher
    /// suite is unavailable.
    pub(crate) fn new(service: &Arc<JoinService>, certificate: Arc<CurrentCertificate>) -> Option<Arc<Self>> {
        let service = Arc::downgrade(service);
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let mut tls = rustls::ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])
            .ok()?
            .with_no_client_auth()
            .with_cert_resolver(Arc::new(CertificateResolver { certificate, service: service.clone() }));
        tls.alpn_protocols = vec![ALPN.to_vec()];
        tls.send_tls13_tickets = 0;
        let mut config = ServerConfig::with_crypto(Arc::new(QuicServerConfig::try_from(tls).ok()?));
        config.transport_config(Arc::new(settings(HANDSHAKE_TIMEOUT))).migration(false);
        Some(Arc::new(Self {
            service,
            config: Arc::new(config),
            permits: Arc::new(Semaphore::new(HANDSHAKES_MAX)),
            from: Arc::default(),
        }))
    }

    /// Accepts a joiner, if the limits allow it.
    pub(crate) fn take(self: &Arc<Self>, incoming: Incoming) {
        if !incoming.remote_address_validated() {
            // QUIC's retry: the sender must prove its address first.
            drop(incoming.retry());
            return;
        }
        let Some(permit) = self.permit_for(incoming.remote_address().ip()) else {
            incoming.refuse();
            return;
        };
        let endpoint = self.clone();
        tokio::spawn(async move {
            let port = incoming.remote_address().port();
            match tokio::time::timeout(HANDSHAKE_TIMEOUT, endpoint.serve(incoming)).await {
                Ok(Ok(())) => {}
                Ok(Err(fault)) => tracing::info!(port, "refused a joining node: {fault}"),
                Err(_) => tracing::info!(port, "refused a joining node: it took longer than {HANDSHAKE_TIMEOUT:?}"),
            }
            drop(permit);
        });
    }

    fn permit_for(&self, address: IpAddr) -> Option<HandshakePermit> {
        let permit = self.permits.clone().try_acquire_owned().ok()?;
        let mut from = self.from.lock();
        let count = from.entry(address).or_default();
        if *count >= HANDSHAKES_PER_ADDRESS_MAX {
            return None;
        }
        *count += 1;
        Some(HandshakePermit { _permit: permit, address, from: self.from.clone() })
    }

    async fn serve(&self, incoming: Incoming) -> Result<(), String> {
        let text = |error: &dyn fmt::Display| error.to_string();
        let connecting = incoming.accept_with(self.config.clone()).map_err(|error| text(&error))?;
        let connection = connecting.await.map_err(|error| text(&error))?;
        let (mut sender, mut receiver) = connection.accept_bi().await.map_err(|error| text(&error))?;
        let judged = match read_request(&mut receiver).await {
            Some(join_request) => self.judge(&connection, join_request).await,
            None => Err(JoinRefusal::Invalid("application".into())),
        };
        if judged == Err(JoinRefusal::Token) {
            tokio::time::sleep(WRONG_TOKEN_PAUSE).await;
        }
        let refused = judged.as_ref().err().map(ToString::to_string);
        write_reply(&mut sender, &JoinReply(judged)).await?;
        // Closing at once would overtake the answer.
        drop(tokio::time::timeout(READ_TIMEOUT, sender.stopped()).await);
        connection.close(VarInt::from_u32(0), b"answered");
        refused.map_or(Ok(()), Err)
    }

    async fn judge(
        &self,
        connection: &Connection,
        join_request: JoinRequest,
    ) -> Result<super::Welcome, JoinRefusal> {
        let channel = proof::channel(connection).ok_or_else(|| JoinRefusal::Invalid("channel".into()))?;
        let service = self.service.upgrade().ok_or(JoinRefusal::NoLeader)?;
        service.admit(ForwardedRequest { join_request, channel }).await
    }
}

async fn read_request(stream: &mut RecvStream) -> Option<JoinRequest> {
    let bytes = stream.read_to_end(JOIN_REQUEST_BYTES_MAX).await.ok()?;
    codec::decode::<JOIN_REQUEST_BYTES_MAX, JoinRequest>(FORM, &bytes).ok()
}

async fn write_reply(stream: &mut SendStream, judged: &JoinReply) -> Result<(), String> {
    let bytes = codec::encode::<ANSWER_BYTES_MAX>(FORM, judged).map_err(|error| error.to_string())?;
    stream.write_all(&bytes).await.map_err(|error| error.to_string())?;
    stream.finish().map_err(|error| error.to_string())
}

/// Settings of a connection that carries one request and its reply.
pub(super) fn settings(silence_max: Duration) -> TransportConfig {
    let mut settings = TransportConfig::default();
    let silence_ms = u32::try_from(silence_max.as_millis()).unwrap_or(u32::MAX);
    let window = u32::try_from(ANSWER_BYTES_MAX).unwrap_or(u32::MAX);
    settings
        .max_idle_timeout(Some(VarInt::from_u32(silence_ms).into()))
        .max_concurrent_uni_streams(VarInt::from_u32(0))
        .max_concurrent_bidi_streams(VarInt::from_u32(1))
        .stream_receive_window(window.into())
        .receive_window(window.into())
        .send_window(window.into())
        .datagram_receive_buffer_size(None);
    settings
}
