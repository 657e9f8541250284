//! A room actor's messages and status.

use hubbub_protocol::{
    error::Refusal,
    ids::{Epoch, NodeId, Seq, UserId},
    message::MessageState,
};
use hubbub_storage::{BatchLoadError, RecentKey, StoreError, StoredEvent};
use ractor::{ActorRef, RpcReplyPort};
use tokio::sync::oneshot;

use super::{
    core::Rules,
    keys::KeyWindow,
    request::{RoomReply, RoomRequest},
};
use crate::{
    answer::Answer, claims::Claims, metadata_cache::Access, meter::Stamp, permit::Permit, relay::RelayMessage,
};

/// A request that awaits execution by its room.
#[derive(Debug)]
pub struct PendingRequest {
    pub request: RoomRequest,
    /// The author's permissions, if they were read before.
    pub access: Option<Access>,
    /// Given once it is on disk, or refused.
    pub answer: Answer<RoomReply>,
}

impl PendingRequest {
    /// Answers with a refusal.
    pub fn refuse(self, refusal: Refusal) {
        self.answer.give(Err(refusal));
    }
}

/// The mailbox of a room.
#[derive(Debug)]
pub enum RoomMessage {
    Request(Permit, Box<PendingRequest>),
    /// The room was loaded. For a thread, includes the rules derived from its parent.
    Loaded(Box<Result<Loaded, LoadError>>, Option<Rules>),
    /// The log was searched for the key of the author's oldest waiting post.
    KeySearched {
        author: UserId,
        found: Result<Option<RecentKey>, StoreError>,
    },
    /// The permissions of the author of the oldest waiting post were read.
    AccessRead {
        author: UserId,
        key_searched: bool,
        access: Box<Result<Access, Refusal>>,
    },
    /// A message that requests are about was read, and the pins.
    MessageRead {
        seq: Seq,
        read: Box<Result<MessageRead, StoreError>>,
    },
    /// The oldest events in flight are on disk, since this moment.
    Committed {
        events: usize,
        at: Stamp,
    },
    /// An append failed.
    AppendFailed,
    /// Another node owns the room. Stops the actor after earlier requests are handed back.
    NotOwner,
    /// Subscribes the local relay.
    Subscribe(ActorRef<RelayMessage>),
    /// Subscribes another node's relay; replies with the seq after which delivery starts.
    SubscribeNode {
        node: NodeId,
        reply: oneshot::Sender<Seq>,
    },
    UnsubscribeNode {
        node: NodeId,
    },
    /// Sends the head to nodes that missed events, and schedules it for the listed ones.
    SendHead(Vec<NodeId>),
    /// Tell subscriber nodes how many people follow elsewhere: it has changed, or the `timer` has fired.
    SendPeople {
        timer: bool,
    },
    /// The room is changing owner or epoch: settle in-flight appends, then stop.
    Release {
        done: Option<oneshot::Sender<()>>,
    },
    /// The room's settings changed.
    Rules(Rules),
    /// Reports the room's cost.
    ReportCost,
    /// Unloads the room if it is idle.
    IdleCheck,
    /// Requests the actor's status.
    Observe(RpcReplyPort<RoomStatus>),
}

/// A message's state, and the room's pins.
pub type MessageRead = (Option<MessageState>, Vec<Seq>, Option<Claims>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomStatus {
    /// The newest seq on disk.
    pub head: Seq,
    /// Events on their way to the disk.
    pub in_flight: usize,
    /// Requests that wait for something to be read.
    pub held: usize,
}

/// Why a room was not loaded.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    /// A store operation failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A batched read failed.
    #[error(transparent)]
    BatchLoad(#[from] BatchLoadError),
    /// Another node orders the room.
    #[error("another node orders the room")]
    NotOwner,
}

/// An append failed, so the room must reload.
#[derive(Debug, thiserror::Error)]
#[error("an append failed; the log must be read anew")]
pub struct AppendFailed;

/// The room turned out to be ordered elsewhere when it was loaded.
#[derive(Debug, thiserror::Error)]
#[error("another node orders the room")]
pub struct NotOwner;

/// The initial state of an activation.
#[derive(Debug)]
pub struct Loaded {
    pub(super) epoch: Epoch,
    pub(super) head: Seq,
    pub(super) last: Option<StoredEvent>,
    pub(super) keys: KeyWindow,
    pub(super) rules: Rules,
    /// A thread's accepted answer and its author.
    pub(super) accepted_answer: Option<(Seq, UserId)>,
}

/// A handle for reporting append outcomes to one activation of a room.
#[derive(Debug, Clone)]
pub struct RoomRef(pub(crate) ActorRef<RoomMessage>);

impl RoomRef {
    /// Tells the room that its oldest `events` are on disk since `at`.
    pub fn committed(&self, events: usize, at: Stamp) {
        // A room that has died meanwhile is loaded again, with these events in its log.
        let _ = self.0.cast(RoomMessage::Committed { events, at });
    }

    /// Notifies the room of a failed append.
    pub fn failed(&self) {
        let _ = self.0.cast(RoomMessage::AppendFailed);
    }
}
