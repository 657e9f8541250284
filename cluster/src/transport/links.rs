//! The links of this node, by peer; the [`PeerBus`] over them.

use std::{
    collections::{BTreeMap, BTreeSet},
    future::Future,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Class, Envelope, LinkState, PeerBus, PeerInbox, RequestError, SendError, Stream},
};
use parking_lot::{Mutex, RwLock};
use tokio::sync::watch;

use super::{PeerStatus, Traffic, limits::REQUEST_TIMEOUT_MAX, link::Link, stream_id::Purpose};

type Key = (NodeId, Purpose);

/// Pause before closing again: a link may have been registered while the others were closed.
const CLOSE_RETRY_DELAY: Duration = Duration::from_millis(20);

/// The table of links. A link is in it from before its `Up` until after its `Down`, so the next link to the same peer
/// begins when the last has wholly ended.
#[derive(Debug)]
pub(super) struct Links {
    me: NodeId,
    pub(super) inbox: Arc<dyn PeerInbox>,
    table: RwLock<BTreeMap<Key, Arc<Link>>>,
    changes: watch::Sender<u64>,
    /// Traffic of closed links, by peer.
    past_traffic: Mutex<BTreeMap<NodeId, Traffic>>,
    /// How often each class was full.
    busy_counts: [AtomicU64; Class::ALL.len()],
}

/// Another link to the same peer is kept instead.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct DuplicateLink;

/// A link's entry in the table; dropping it closes the link.
#[derive(Debug)]
pub(super) struct Registration {
    links: Arc<Links>,
    link: Arc<Link>,
    announced: bool,
}

impl Links {
    pub(super) fn new(me: NodeId, inbox: Arc<dyn PeerInbox>) -> Arc<Self> {
        Arc::new(Self {
            me,
            inbox,
            table: RwLock::default(),
            changes: watch::Sender::new(0),
            past_traffic: Mutex::default(),
            busy_counts: Default::default(),
        })
    }

    /// Registers `link` unless the one to the same peer is to be kept. Closes an older one, and waits for its end.
    pub(super) async fn register(self: &Arc<Self>, link: Arc<Link>) -> Result<Registration, DuplicateLink> {
        let mut changes = self.changes.subscribe();
        loop {
            {
                let mut table = self.table.write();
                match table.get(&(link.peer, link.purpose)) {
                    None => {
                        table.insert((link.peer, link.purpose), link.clone());
                        return Ok(Registration { links: self.clone(), link, announced: false });
                    }
                    Some(older) if link.replaces(older, self.me) => older.closed.cancel(),
                    Some(_) => return Err(DuplicateLink),
                }
            }
            changes.changed().await.map_err(|_| DuplicateLink)?;
        }
    }

    pub(super) fn link(&self, peer: NodeId, purpose: Purpose) -> Option<Arc<Link>> {
        let link = self.table.read().get(&(peer, purpose)).cloned();
        link.filter(|link| !link.closed.is_cancelled())
    }

    /// Whether both connections to `peer` are open.
    pub(super) fn is_linked(&self, peer: NodeId) -> bool {
        Purpose::ALL.into_iter().all(|purpose| self.link(peer, purpose).is_some())
    }

    /// Changes whenever a link is opened or closed.
    pub(super) fn changes(&self) -> watch::Receiver<u64> {
        self.changes.subscribe()
    }

    /// Closes the links to `peer` that are open now.
    pub(super) fn close(&self, peer: NodeId) {
        let table = self.table.read();
        Purpose::ALL
            .into_iter()
            .filter_map(|purpose| table.get(&(peer, purpose)))
            .for_each(|link| link.closed.cancel());
    }

    pub(super) fn close_all(&self) {
        self.table.read().values().for_each(|link| link.closed.cancel());
    }

    /// Waits until [`is_linked`](Self::is_linked); `false` when it is not within `timeout`.
    pub(super) async fn wait_linked(&self, peer: NodeId, timeout: Duration) -> bool {
        let mut changes = self.changes();
        let linked = changes.wait_for(|_| self.is_linked(peer));
        tokio::time::timeout(timeout, linked).await.is_ok_and(|changed| changed.is_ok())
    }

    /// Closes all links, also those that are just being opened, and waits until none is left.
    pub(super) async fn close_and_wait(&self) {
        loop {
            self.close_all();
            let mut changes = self.changes();
            let empty = changes.wait_for(|_| self.table.read().is_empty());
            if tokio::time::timeout(CLOSE_RETRY_DELAY, empty).await.is_ok() {
                return;
            }
        }
    }

    /// The peers that have a link.
    pub(super) fn peers(&self) -> BTreeSet<NodeId> {
        self.table.read().keys().map(|(peer, _)| *peer).collect()
    }

    /// The status of `node`, with `fault` only while it is not linked.
    pub(super) fn status(&self, node: NodeId, fault: Option<String>) -> PeerStatus {
        let queued = |class| self.link(node, Purpose::of(class)).map_or(0, |link| link.queued_bytes(class));
        let linked = self.is_linked(node);
        let waiting_by_class = Class::ALL.map(queued);
        let past = self.past_traffic.lock().get(&node).copied().unwrap_or_default();
        let links = Purpose::ALL.into_iter().filter_map(|purpose| self.link(node, purpose));
        PeerStatus {
            node,
            linked,
            waiting_bytes: waiting_by_class.iter().sum(),
            waiting_by_class,
            traffic: links.fold(past, |sum, link| sum.plus(link.traffic())),
            fault: fault.filter(|_| !linked),
        }
    }

    /// How often each class was full.
    pub(super) fn busy_counts(&self) -> [u64; Class::ALL.len()] {
        std::array::from_fn(|class| self.busy_counts[class].load(Ordering::Relaxed))
    }

    fn count_if_busy(&self, class: Class, error: &SendError) {
        if let (SendError::Busy { .. }, Some(at)) = (error, Class::ALL.iter().position(|known| *known == class)) {
            self.busy_counts[at].fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Forgets the traffic of a peer that is no member any more.
    pub(super) fn forget_traffic(&self, peer: NodeId) {
        self.past_traffic.lock().remove(&peer);
    }

    fn link_for(&self, to: NodeId, class: Class) -> Result<Arc<Link>, SendError> {
        self.link(to, Purpose::of(class)).ok_or(SendError::Unreachable { node: to })
    }
}

impl Registration {
    /// Notifies the inbox that the link is up, runs `work` until it ends or the link closes, then reports the link
    /// down.
    pub(super) async fn serve(mut self, work: impl Future<Output = ()> + Send) {
        if self.link.purpose == Purpose::Main {
            self.links.inbox.link_changed(self.link.peer, LinkState::Up);
            self.announced = true;
        }
        self.links.changes.send_modify(|changes| *changes += 1);
        tokio::select! {
            () = work => {}
            () = self.link.closed.cancelled() => {}
        }
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        self.link.closed.cancel();
        self.link.pending.close();
        let traffic = Traffic { rtt: None, ..self.link.traffic() };
        let mut past = self.links.past_traffic.lock();
        let sum = past.entry(self.link.peer).or_default();
        *sum = sum.plus(traffic);
        drop(past);
        if self.announced {
            self.links.inbox.link_changed(self.link.peer, LinkState::Down);
        }
        self.links.table.write().remove(&(self.link.peer, self.link.purpose));
        self.links.changes.send_modify(|changes| *changes += 1);
    }
}

impl PeerBus for Links {
    fn this_node(&self) -> NodeId {
        self.me
    }

    fn send(&self, to: NodeId, stream: Stream, envelope: Envelope) -> Result<(), SendError> {
        let sent = self.link_for(to, stream.class)?.send(stream, envelope);
        sent.inspect_err(|error| self.count_if_busy(stream.class, error))
    }

    fn request(
        &self,
        to: NodeId,
        stream: Stream,
        envelope: Envelope,
        timeout: Duration,
    ) -> BoxFuture<Result<Envelope, RequestError>> {
        let waited = timeout.min(REQUEST_TIMEOUT_MAX);
        let sent = self.link_for(to, stream.class).and_then(|link| link.request(stream, envelope, waited));
        let sent = sent.inspect_err(|error| self.count_if_busy(stream.class, error));
        Box::pin(async move {
            let mut pending = sent?;
            match tokio::time::timeout(waited, pending.reply()).await {
                Ok(Some(reply)) => Ok(reply?),
                Ok(None) => Err(RequestError::Lost { node: to }),
                Err(_) => Err(RequestError::TimedOut { node: to, waited }),
            }
        })
    }

    fn send_datagram(&self, to: NodeId, envelope: Envelope) -> Result<(), SendError> {
        self.link_for(to, Class::Control)?.send_datagram(envelope)
    }
}
