//! Receives from other nodes: the runtime's own kinds are handled here, the others go to the actors.

use std::{
    collections::BTreeSet,
    sync::{Arc, OnceLock, Weak},
};

use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Envelope, LinkState, PeerInbox, PeerMessage as _, Rejection, Stream},
};
use parking_lot::Mutex;

use super::{
    core::Core,
    map::MapDelta,
    shared_map::DeltaResult,
    wire::{Heartbeat, MapRequest, Ping, Propose, RAFT_CALL, RUNTIME_KINDS_END, ShardCosts},
};

/// Retry delay for requests that arrive before this node is ready.
const NOT_READY_RETRY_MS: u32 = 200;

/// The inbox of a node: made first, since the transport needs it, and completed as the node starts.
#[derive(Default)]
pub struct RuntimeInbox {
    core: OnceLock<Weak<Core>>,
    actors: OnceLock<Arc<dyn PeerInbox>>,
    /// The peers with a link, for actors that are set later.
    up: Mutex<BTreeSet<NodeId>>,
}

impl std::fmt::Debug for RuntimeInbox {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("RuntimeInbox")
    }
}

const BUSY: Rejection = Rejection::Busy { retry_after_ms: NOT_READY_RETRY_MS };

impl RuntimeInbox {
    /// An inbox that answers everything with "busy" at first.
    #[must_use]
    pub fn new() -> Arc<Self> {
        Arc::default()
    }

    /// Forwards to `actors` from now on, and tells them of the present links. A second call does nothing.
    pub fn set_actors_inbox(&self, actors: Arc<dyn PeerInbox>) {
        let up = self.up.lock();
        if self.actors.set(actors.clone()).is_ok() {
            up.iter().for_each(|node| actors.link_changed(*node, LinkState::Up));
        }
    }

    pub(super) fn set_core(&self, core: &Arc<Core>) {
        let _ = self.core.set(Arc::downgrade(core));
    }

    fn core(&self) -> Option<Arc<Core>> {
        self.core.get().and_then(Weak::upgrade)
    }

    /// Records that `from` is alive.
    fn note_contact(&self, from: NodeId) -> Option<Arc<Core>> {
        self.core().inspect(|core| core.reachability.record_contact(from))
    }
}

impl PeerInbox for RuntimeInbox {
    fn handle_message(&self, from: NodeId, stream: Stream, envelope: Envelope) -> BoxFuture<()> {
        let core = self.note_contact(from);
        if envelope.kind >= RUNTIME_KINDS_END {
            return match self.actors.get() {
                Some(actors) => actors.handle_message(from, stream, envelope),
                None => Box::pin(std::future::ready(())),
            };
        }
        if let Some(core) = core {
            core.handle_message(from, &envelope);
        }
        Box::pin(std::future::ready(()))
    }

    fn handle_request(
        &self,
        from: NodeId,
        stream: Stream,
        envelope: Envelope,
    ) -> BoxFuture<Result<Envelope, Rejection>> {
        let core = self.note_contact(from);
        if envelope.kind >= RUNTIME_KINDS_END {
            return match self.actors.get() {
                Some(actors) => actors.handle_request(from, stream, envelope),
                None => Box::pin(std::future::ready(Err(BUSY))),
            };
        }
        match core {
            Some(core) => Box::pin(async move { core.handle_request(from, envelope).await }),
            None => Box::pin(std::future::ready(Err(BUSY))),
        }
    }

    fn handle_datagram(&self, from: NodeId, envelope: Envelope) {
        let core = self.note_contact(from);
        if envelope.kind >= RUNTIME_KINDS_END {
            if let Some(actors) = self.actors.get() {
                actors.handle_datagram(from, envelope);
            }
        } else if let (Some(core), Ok(ping)) = (core, envelope.open::<Ping>()) {
            core.handle_ping(from, ping);
        }
    }

    fn link_changed(&self, node: NodeId, change: LinkState) {
        let mut up = self.up.lock();
        match change {
            LinkState::Up => up.insert(node),
            LinkState::Down => up.remove(&node),
        };
        if let Some(actors) = self.actors.get() {
            actors.link_changed(node, change);
        }
    }
}

fn pack<M: hubbub_protocol::peer::PeerMessage>(version: u64, message: &M) -> Result<Envelope, Rejection> {
    Envelope::pack(version, message).map_err(|_| Rejection::Malformed)
}

impl Core {
    /// Handles a message to the runtime.
    fn handle_message(&self, from: NodeId, envelope: &Envelope) {
        if let Ok(delta) = envelope.open::<MapDelta>() {
            let version = delta.to;
            if self.shared_map.apply_delta(delta) == DeltaResult::Gap {
                self.request_map(from, version);
            }
        } else if let Ok(ShardCosts { costs }) = envelope.open() {
            self.handle_costs(from, costs);
        }
    }

    /// Handles a request to the runtime.
    async fn handle_request(&self, from: NodeId, envelope: Envelope) -> Result<Envelope, Rejection> {
        let version = self.shared_map.version();
        match envelope.kind {
            RAFT_CALL => self.handle_raft(from, envelope).await,
            Propose::KIND => pack(version, &self.propose_locally(envelope.open::<Propose>()?.request).await),
            Heartbeat::KIND => pack(version, &self.handle_heartbeat(from, envelope.open::<Heartbeat>()?).await),
            MapRequest::KIND => {
                let MapRequest { from, at } = envelope.open()?;
                pack(version, &self.shared_map.delta(from, at))
            }
            _ => Err(Rejection::UnknownKind),
        }
    }
}
