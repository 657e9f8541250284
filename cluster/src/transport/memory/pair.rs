//! The connection between two nodes in memory: two links for each purpose, and the tasks that carry frames across.

use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::join_all;
use hubbub_protocol::ids::NodeId;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use super::{
    super::{
        dispatch::{Dispatcher, Violation},
        frame,
        limits::{DATAGRAM_BUFFER_BYTES, DATAGRAM_BYTES_MAX},
        link::{Link, Origin, Wire},
        links::Links,
        queue::QueueReader,
        stream_id::{Purpose, StreamId},
    },
    network::{Network, Node, pair},
};

/// Maximum datagrams in flight: as many full-size ones as fit in a socket's buffer.
const DATAGRAMS_MAX: usize = DATAGRAM_BUFFER_BYTES / DATAGRAM_BYTES_MAX;

#[derive(Debug)]
struct Datagrams {
    network: Arc<Network>,
    out: mpsc::Sender<Bytes>,
}

impl Wire for Datagrams {
    fn transmit(&self, datagram: Bytes) {
        if !self.network.loses_datagram() {
            drop(self.out.try_send(datagram));
        }
    }
}

/// One end of a connection: its own link, and what the peer's link sends to it.
struct End {
    me: NodeId,
    links: Arc<Links>,
    link: Arc<Link>,
    arriving: Vec<(StreamId, QueueReader)>,
    datagrams: mpsc::Receiver<Bytes>,
    network: Arc<Network>,
}

/// Links `dialler` and `dialled` until one of the links is closed. The network counts them as paired until then.
pub(super) fn link(network: Arc<Network>, dialler: Arc<Node>, dialled: Arc<Node>) {
    let key = pair(dialler.me, dialled.me);
    let ends: Vec<End> =
        Purpose::ALL.into_iter().flat_map(|purpose| ends(&network, &dialler, &dialled, purpose)).collect();
    tokio::spawn(async move {
        let links: Vec<Arc<Link>> = ends.iter().map(|end| end.link.clone()).collect();
        let served = ends.into_iter().map(|end| {
            let links = links.clone();
            async move {
                end.serve().await;
                links.iter().for_each(|link| link.closed.cancel());
            }
        });
        join_all(served).await;
        network.state.lock().paired.remove(&key);
        network.changed();
    });
}

fn ends(network: &Arc<Network>, dialler: &Node, dialled: &Node, purpose: Purpose) -> [End; 2] {
    let one_way = |from: &Node, to: &Node| {
        let (out, datagrams) = mpsc::channel(DATAGRAMS_MAX);
        let origin = Origin { dialled_by: dialler.me, incarnation: to.incarnation };
        let wire = Box::new(Datagrams { network: network.clone(), out });
        (Arc::new(Link::new(to.me, purpose, origin, wire)), datagrams, from.links.clone())
    };
    let (there, datagrams_there, links_here) = one_way(dialler, dialled);
    let (back, datagrams_here, links_there) = one_way(dialled, dialler);
    let (arriving_here, arriving_there) = (back.take_readers(), there.take_readers());
    let end = |me, links, link, arriving, datagrams| End {
        me,
        links,
        link,
        arriving,
        datagrams,
        network: network.clone(),
    };
    [
        end(dialler.me, links_here, there, arriving_here, datagrams_here),
        end(dialled.me, links_there, back, arriving_there, datagrams_there),
    ]
}

impl End {
    async fn serve(self) {
        let Self { me, links, link, arriving, mut datagrams, network } = self;
        let Ok(registration) = links.register(link.clone()).await else { return };
        // A revocation since the link was dialled found nothing to close.
        let node = network.state.lock().node(me);
        if node.is_some_and(|node| node.refuses(link.peer)) {
            return;
        }
        let dispatcher = Dispatcher::new(link.clone(), links.inbox.clone());
        let streams = arriving.into_iter().map(|(id, queue)| carry(id, queue, &dispatcher, &network));
        let read_datagrams = async {
            while let Some(datagram) = datagrams.recv().await {
                dispatcher.dispatch_datagram(&datagram)?;
            }
            Ok::<(), Violation>(())
        };
        let work = async {
            let ended = futures_util::future::join(join_all(streams), read_datagrams);
            if let (_, Err(violation)) = ended.await {
                tracing::warn!(node.id = %link.peer, %violation, "closed a link");
            }
        };
        registration.serve(work).await;
    }
}

/// Carries the frames of one stream to the other end, batch by batch.
async fn carry(id: StreamId, mut queue: QueueReader, dispatcher: &Dispatcher, network: &Network) {
    while let Some(mut batch) = queue.next_batch().await {
        let latency = network.latency();
        if !latency.is_zero() {
            tokio::time::sleep(latency).await;
        }
        while let Ok(Some(frame)) = frame::take(&mut batch) {
            if let Err(violation) = dispatcher.dispatch(id, frame).await {
                tracing::error!(%violation, "protocol violation on an in-memory link");
                return;
            }
        }
    }
}

impl Node {
    /// Keeps a link to `peer` whenever possible, until `forgotten` is cancelled.
    pub(super) async fn keep_linked(self: Arc<Self>, peer: NodeId, forgotten: CancellationToken) {
        let mut changes = self.network.changes.subscribe();
        loop {
            self.try_link(peer);
            tokio::select! {
                changed = changes.changed() => if changed.is_err() { return },
                () = forgotten.cancelled() => return,
                () = self.closed.cancelled() => return,
            }
        }
    }

    fn try_link(self: &Arc<Self>, peer: NodeId) {
        let other = {
            let mut state = self.network.state.lock();
            let Some(other) = state.node(peer) else { return };
            let closed = self.closed.is_cancelled() || other.closed.is_cancelled();
            let key = pair(self.me, peer);
            if closed || self.refuses(peer) || state.cuts.contains(&key) {
                return;
            }
            if other.refuses(self.me) {
                self.removed.cancel();
                return;
            }
            if !state.paired.insert(key) {
                return;
            }
            other
        };
        link(self.network.clone(), self.clone(), other);
    }
}
