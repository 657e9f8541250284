//! Communication with the actors of other nodes.
//!
//! * [`wire`] the messages and their kind numbers.
//! * [`inbox`] handles incoming messages and link changes.
//! * [`forward`] forwards requests to remote rooms, in order despite moves and failures; [`queues`] holds them
//!   meanwhile.
//! * [`room_links`] traffic between a room's owner and its subscriber nodes.
//! * [`tree`] the forwarding tree for rooms with many subscriber nodes.
//! * [`invalidator`] makes every node forget changed metadata and enforce lost permissions before a change is answered.
//! * [`homes`] each user's home node, and the nodes with the user's sessions.
//! * [`reports`] presence reports between homes and other nodes, queued in an [`outbox`].
//! * [`notifier`] sends to users, wherever they are.
//! * `first_markers` the initial read markers of new members.
//! * [`reachability`] which nodes cannot be reached.
//!
//! # Invariants
//!
//! * The store is the source of truth: a node that misses a message recovers from the stored log and metadata.

pub mod first_markers;
pub mod forward;
pub mod homes;
pub mod inbox;
pub mod invalidator;
pub mod notifier;
mod outbox;
pub mod queues;
pub mod reachability;
pub mod reports;
pub mod room_links;
#[cfg(any(test, feature = "probe"))]
pub mod samples;
pub mod tree;
pub mod wire;

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use futures_util::future::{Either, join_all};
use hubbub_protocol::{
    ids::{CommunityId, NodeId, UserId},
    peer::{Class, Envelope, PeerBus, PeerMessage, Rejection, RequestError, Stream},
    ports::Placement,
};

use self::wire::{ConnectedUsers, GetConnectedUsers};
pub use self::{
    inbox::HubInbox, invalidator::Invalidator, notifier::Notifier, reachability::Reachability, wire::MetadataChange,
};

/// Timeout for a broadcast request. A dead node is marked down after about 2 s, and a partitioned one invalidates its
/// own cache (see [`invalidator`]).
const REPLY_TIMEOUT: Duration = Duration::from_millis(1_500);

/// The stream foreverything that concerns no single room.
pub(crate) const CONTROL: Stream = Class::Control.stream_for(0);

/// The responses, and the nodes whose earlier release does not support the request.
type Answers<A> = (Vec<(NodeId, A)>, Vec<NodeId>);

/// Sends messages and requests to other nodes.
#[derive(Debug, Clone)]
pub struct Peers {
    bus: Arc<dyn PeerBus>,
    placement: Arc<dyn Placement>,
}

impl Peers {
    pub(crate) fn new(bus: Arc<dyn PeerBus>, placement: Arc<dyn Placement>) -> Self {
        Self { bus, placement }
    }

    pub(crate) fn bus(&self) -> &dyn PeerBus {
        &*self.bus
    }

    /// The version of the shard map here.
    pub(crate) fn map_version(&self) -> u64 {
        self.placement.map_version()
    }

    /// The other members that are not down.
    pub(crate) fn live(&self) -> Arc<[NodeId]> {
        self.placement.live_peers()
    }

    /// Encodes `message`. Logs an error and returns `None` if it is too large.
    pub(crate) fn pack(&self, message: &impl PeerMessage) -> Option<Envelope> {
        Envelope::pack(self.placement.map_version(), message)
            .inspect_err(|error| tracing::error!(%error, "could not encode a peer message"))
            .ok()
    }

    /// Sends `message` to every other node that can be reached now.
    pub(crate) fn send_to_all(&self, message: &impl PeerMessage) {
        let others = self.live();
        if others.is_empty() {
            return;
        }
        let Some(envelope) = self.pack(message) else { return };
        for node in others.iter() {
            if let Err(error) = self.bus.send(*node, CONTROL, envelope.clone()) {
                tracing::debug!(node.id = %node, %error, "could not send to a node");
            }
        }
    }

    /// Sends a request to all other nodes, and returns the responses that arrive within [`REPLY_TIMEOUT`].
    pub(crate) async fn request_all<A: PeerMessage>(&self, question: &impl PeerMessage) -> Vec<(NodeId, A)> {
        self.request_each(&self.live(), question).await.0
    }

    /// Like [`Self::request_all`], but also returns the nodes whose release does not support the request.
    pub(crate) async fn request_all_or_older<A: PeerMessage>(&self, question: &impl PeerMessage) -> Answers<A> {
        self.request_each(&self.live(), question).await
    }

    /// The users with a session on one of `nodes`; with a community, its members among them.
    pub(crate) async fn connected_users(&self, nodes: &[NodeId], community: Option<CommunityId>) -> Vec<UserId> {
        let (answers, _) = self.request_each::<ConnectedUsers>(nodes, &GetConnectedUsers { community }).await;
        let users: BTreeSet<u64> = answers.into_iter().flat_map(|(_, there)| there.users).collect();
        users.into_iter().map(UserId::from_raw).collect()
    }

    /// Sends a request to the given nodes.
    pub(crate) async fn request_each<A: PeerMessage>(
        &self,
        nodes: &[NodeId],
        question: &impl PeerMessage,
    ) -> Answers<A> {
        if nodes.is_empty() {
            return Answers::default();
        }
        let Some(envelope) = self.pack(question) else { return Answers::default() };
        let asks = nodes.iter().map(|node| {
            let request = self.bus.request(*node, CONTROL, envelope.clone(), REPLY_TIMEOUT);
            let node = *node;
            async move {
                match request.await {
                    Ok(answer) => answer.open::<A>().ok().map(|answer| Either::Left((node, answer))),
                    Err(RequestError::Rejected(Rejection::UnknownKind)) => Some(Either::Right(node)),
                    // The loss of the link was already logged.
                    Err(error @ RequestError::Send(_)) => {
                        tracing::debug!(node.id = %node, %error, "could not send a request to a node");
                        None
                    }
                    Err(error) => {
                        tracing::warn!(node.id = %node, %error, "a node did not answer");
                        None
                    }
                }
            }
        });
        let (mut answers, mut older) = Answers::default();
        for outcome in join_all(asks).await.into_iter().flatten() {
            match outcome {
                Either::Left(answer) => answers.push(answer),
                Either::Right(node) => older.push(node),
            }
        }
        (answers, older)
    }
}
