//! Accepts connections of other nodes.

use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};

use hubbub_protocol::ids::NodeId;
use parking_lot::Mutex;
use quinn::{Connection, Incoming, crypto::rustls::HandshakeData};
use rustls::pki_types::CertificateDer;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::{
    super::{
        limits::{CONNECT_TIMEOUT, HANDSHAKES_MAX},
        link::{Link, Origin},
        links::DuplicateLink,
        stream_id::Purpose,
    },
    PeerFault, endpoint,
    fault::{CLOSE_DUPLICATE, CLOSE_NOT_WELCOME, CLOSE_VIOLATION, HelloRefusal},
    hello::{self, Hello},
    serve,
    shared::Shared,
};
use crate::join;

/// How long a refused node may take to read the reason; then the connection is closed.
const REASON_TIMEOUT: Duration = Duration::from_secs(1);

/// How often the same fault is logged: a node that is refused dials again twice a second.
const LOG_INTERVAL: Duration = Duration::from_mins(1);
/// Maximum faults remembered; beyond that, all count as new again.
const LOGGED_MAX: usize = 64;

/// Faults that were logged, and when.
#[derive(Debug, Default)]
struct LoggedFaults(Mutex<HashMap<String, Instant>>);

impl LoggedFaults {
    /// Whether `fault` should be logged at `now`, because it has not been logged recently.
    fn is_due(&self, fault: &str, now: Instant) -> bool {
        let mut logged = self.0.lock();
        if logged.get(fault).is_some_and(|at| now.duration_since(*at) < LOG_INTERVAL) {
            return false;
        }
        if logged.len() >= LOGGED_MAX {
            logged.clear();
        }
        logged.insert(fault.to_owned(), now);
        true
    }
}

/// Accepts connections until the transport closes.
pub(super) async fn accept_all(shared: Arc<Shared>) {
    let (handshakes, logged) = (Arc::new(Semaphore::new(HANDSHAKES_MAX)), Arc::new(LoggedFaults::default()));
    loop {
        let incoming = tokio::select! {
            incoming = shared.endpoint.accept() => incoming,
            () = shared.closed.cancelled() => return,
        };
        let Some(incoming) = incoming else { return };
        if join::is_joiner(&incoming) {
            match shared.join_endpoint.get() {
                Some(endpoint) => endpoint.take(incoming),
                None => incoming.refuse(),
            }
            continue;
        }
        let crowded = handshakes.available_permits() < HANDSHAKES_MAX / 2;
        if crowded && !incoming.remote_address_validated() && incoming.may_retry() {
            drop(incoming.retry());
            continue;
        }
        let Ok(permit) = handshakes.clone().try_acquire_owned() else {
            incoming.refuse();
            continue;
        };
        tokio::spawn(accept(shared.clone(), incoming, permit, logged.clone()));
    }
}

async fn accept(
    shared: Arc<Shared>,
    incoming: Incoming,
    handshake: OwnedSemaphorePermit,
    logged: Arc<LoggedFaults>,
) {
    let from = incoming.remote_address();
    let accepted = tokio::time::timeout(CONNECT_TIMEOUT, exchange_hello(&shared, incoming));
    match accepted.await.unwrap_or(Err(PeerFault::Silent)) {
        Ok((connection, link, registration)) => {
            drop(handshake);
            serve::serve(&shared.links, &connection, &link, registration).await;
        }
        Err(PeerFault::NotWelcome(HelloRefusal::DuplicateLink)) => {}
        Err(fault) => {
            if logged.is_due(&fault.to_string(), Instant::now()) {
                tracing::warn!(port = from.port(), "refused a node that dialled: {fault}");
            }
        }
    }
}

type Accepted = (Connection, Arc<Link>, super::super::links::Registration);

async fn exchange_hello(shared: &Shared, incoming: Incoming) -> Result<Accepted, PeerFault> {
    let connection = incoming.await?;
    let purpose = purpose_of(&connection).ok_or(PeerFault::OtherProtocol)?;
    let peer = certified(shared, &connection).ok_or(PeerFault::OtherNode { ours: false })?;
    let (mut sender, mut receiver) = connection.accept_bi().await?;
    let received = hello::receive::<Hello>(&mut receiver).await;
    let theirs = received.inspect_err(|fault| {
        connection.close(CLOSE_VIOLATION.into(), fault.to_string().as_bytes());
    })?;
    let ours = Hello::new(shared.trust.cluster().to_string(), shared.me, shared.incarnation);
    let admitted = match check(shared, &ours, &theirs, peer) {
        Ok(()) => {
            let origin = Origin { dialled_by: peer, incarnation: theirs.incarnation };
            let link = Arc::new(Link::new(peer, purpose, origin, Box::new(connection.clone())));
            shared
                .links
                .register(link.clone())
                .await
                .map(|registration| (link, registration))
                .map_err(|DuplicateLink| HelloRefusal::DuplicateLink)
        }
        Err(refusal) => Err(refusal),
    };
    match admitted {
        // Revoked since the check: dropping the registration closes the link, and the inbox was not told of it.
        Ok(_) if shared.trust.is_revoked(peer) => Err(HelloRefusal::Revoked.into()),
        Ok((link, registration)) => {
            hello::send(&mut sender, &Ok::<Hello, HelloRefusal>(ours)).await?;
            Ok((connection, link, registration))
        }
        Err(refusal) => {
            hello::send(&mut sender, &Err::<Hello, HelloRefusal>(refusal.clone())).await?;
            // An immediate close could reach the peer before the reason does.
            drop(tokio::time::timeout(REASON_TIMEOUT, sender.stopped()).await);
            let kept = refusal == HelloRefusal::DuplicateLink;
            let code = if kept { CLOSE_DUPLICATE } else { CLOSE_NOT_WELCOME };
            connection.close(code.into(), refusal.to_string().as_bytes());
            Err(refusal.into())
        }
    }
}

fn check(shared: &Shared, ours: &Hello, theirs: &Hello, peer: NodeId) -> Result<(), HelloRefusal> {
    // It may have been revoked since its certificate was verified.
    if shared.trust.is_revoked(peer) {
        return Err(HelloRefusal::Revoked);
    }
    ours.check(theirs, peer)
}

fn purpose_of(connection: &Connection) -> Option<Purpose> {
    let data = connection.handshake_data()?.downcast::<HandshakeData>().ok()?;
    let protocol = data.protocol?;
    Purpose::ALL.into_iter().find(|purpose| endpoint::alpn(*purpose) == protocol)
}

/// The node that the peer's certificate names. TLS has verified it already.
pub(super) fn certified(shared: &Shared, connection: &Connection) -> Option<NodeId> {
    let chain = connection.peer_identity()?.downcast::<Vec<CertificateDer<'static>>>().ok()?;
    shared.trust.node_in(chain.first()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_refusal_is_logged_once_a_minute() {
        let (logged, begun) = (LoggedFaults::default(), Instant::now());
        let times = |fault: &str, from: u64| {
            let seconds = (from..from + 60).map(|second| begun + Duration::from_secs(second));
            seconds.filter(|now| logged.is_due(fault, *now)).count()
        };
        assert_eq!((times("a", 0), times("b", 0), times("a", 60)), (1, 1, 1));
        for fault in 0..=LOGGED_MAX {
            assert!(logged.is_due(&fault.to_string(), begun));
        }
        assert!(logged.0.lock().len() <= LOGGED_MAX);
    }
}
