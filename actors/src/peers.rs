//! The other nodes, as the actors of this one speak to them.
//!
//! * [`wire`] what is sent, with its numbers.
//! * [`inbox`] takes what others send, and hears of links that break.
//! * [`forward`] what is asked of rooms that another node orders, in order, through moves and failures; [`queues`] where
//!   it waits.
//! * [`room_links`] what a room's owner and the nodes that subscribe to the room send each other.
//! * [`tree`] who sends events on to whom, when very many nodes subscribe to a room.
//! * [`invalidator`] makes every node forget changed metadata and enforce lost permissions before a change is answered.
//! * [`homes`] where each user has a home, and which nodes have sessions of whom.
//! * [`reports`] what homes and the nodes that have their users tell each other, by way of an [`outbox`].
//! * [`notifier`] sends to users, wherever they are.
//! * `first_markers` where those who join begin to read.
//! * [`reachability`] which nodes cannot be reached.
//!
//! # Invariants
//!
//! * Nothing here is needed for the truth: the log and the metadata are in the store, and whoever missed a message of
//!   another node's reads them there.

pub(crate) mod first_markers;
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

/// How long a question to every node waits for the slowest. A node that is gone is known as down after about 2 s; one
/// that is cut off forgets what it knows by itself (see [`invalidator`]).
const REPLY_TIMEOUT: Duration = Duration::from_millis(1_500);

/// The stream for everything that concerns no single room.
pub(crate) const CONTROL: Stream = Class::Control.stream_for(0);

/// The answers of nodes, and the nodes that run an earlier release, which does not know the question.
type Answers<A> = (Vec<(NodeId, A)>, Vec<NodeId>);

/// Speaks to the other nodes.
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

    /// `message` as it is sent; `None` for one that is too large, which is told in the log.
    pub(crate) fn pack(&self, message: &impl PeerMessage) -> Option<Envelope> {
        Envelope::pack(self.placement.map_version(), message)
            .inspect_err(|error| tracing::error!(%error, "a message to another node could not be packed"))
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
                tracing::debug!(node.id = %node, %error, "could not tell a node");
            }
        }
    }

    /// Asks every other node, and waits up to [`REPLY_TIMEOUT`] for their answers; those that give none are left out.
    pub(crate) async fn request_all<A: PeerMessage>(&self, question: &impl PeerMessage) -> Vec<(NodeId, A)> {
        self.request_each(&self.live(), question).await.0
    }

    /// The same for a question that is new in this release. Also returns the nodes that do not know it.
    pub(crate) async fn request_all_or_older<A: PeerMessage>(&self, question: &impl PeerMessage) -> Answers<A> {
        self.request_each(&self.live(), question).await
    }

    /// The users with a session on one of `nodes`; with a community, its members among them.
    pub(crate) async fn connected_users(&self, nodes: &[NodeId], community: Option<CommunityId>) -> Vec<UserId> {
        let (answers, _) = self.request_each::<ConnectedUsers>(nodes, &GetConnectedUsers { community }).await;
        let users: BTreeSet<u64> = answers.into_iter().flat_map(|(_, there)| there.users).collect();
        users.into_iter().map(UserId::from_raw).collect()
    }

    /// Asks some of the other nodes.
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
            let asked = self.bus.request(*node, CONTROL, envelope.clone(), REPLY_TIMEOUT);
            let node = *node;
            async move {
                match asked.await {
                    Ok(answer) => answer.open::<A>().ok().map(|answer| Either::Left((node, answer))),
                    Err(RequestError::Rejected(Rejection::UnknownKind)) => Some(Either::Right(node)),
                    // That there is no link was logged when it went.
                    Err(error @ RequestError::Send(_)) => {
                        tracing::debug!(node.id = %node, %error, "a node could not be asked");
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
