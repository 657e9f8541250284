//! What a room's actor is sent, and what it answers when it is observed.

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

/// A request at the room that carries it out.
#[derive(Debug)]
pub struct PendingRequest {
    /// What is asked.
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
    /// Somebody asks something.
    Request(Permit, Box<PendingRequest>),
    /// The room's log was read; for a thread also what it allows as long as its room stands as it does.
    Loaded(Box<Result<Loaded, LoadError>>, Option<Rules>),
    /// The log was searched for the key of the author's oldest waiting post.
    KeySearched { author: UserId, found: Result<Option<RecentKey>, StoreError> },
    /// The permissions of the author of the oldest waiting post were read.
    AccessRead { author: UserId, key_searched: bool, access: Box<Result<Access, Refusal>> },
    /// A message that requests are about was read, and the pins.
    MessageRead { seq: Seq, read: Box<Result<MessageRead, StoreError>> },
    /// The oldest events in flight are on disk, since this moment.
    Committed { events: usize, at: Stamp },
    /// An append failed.
    AppendFailed,
    /// Another node turned out to own the room: ends it, once what came before is given back.
    NotOwner,
    /// The relay of this node wants the room's events from now on.
    Subscribe(ActorRef<RelayMessage>),
    /// A relay of another node wants them too, and is told the seq before the first.
    SubscribeNode { node: NodeId, reply: oneshot::Sender<Seq> },
    /// It does not any more.
    UnsubscribeNode { node: NodeId },
    /// Send the newest seq to the nodes that missed events, and soon to these, which may have.
    SendHead(Vec<NodeId>),
    /// Tell subscriber nodes how many people follow elsewhere: it has changed, or the `timer` has fired.
    SendPeople { timer: bool },
    /// Another node will order the room, or this one anew: settle what is under way, and end.
    Release { done: Option<oneshot::Sender<()>> },
    /// The room's settings changed.
    Rules(Rules),
    /// Report what the room cost.
    ReportCost,
    /// Whether to leave memory.
    IdleCheck,
    /// Tells how the room stands.
    Observe(RpcReplyPort<RoomStatus>),
}

/// A message's state, and the room's pins.
pub type MessageRead = (Option<MessageState>, Vec<Seq>, Option<Claims>);

/// How a room stands.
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
    /// The store did not answer.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// Nor did it when asked together with others.
    #[error(transparent)]
    BatchLoad(#[from] BatchLoadError),
    /// Another node orders the room.
    #[error("another node orders the room")]
    NotOwner,
}

/// An append of a room failed: it reads its log anew.
#[derive(Debug, thiserror::Error)]
#[error("an append failed; the log must be read anew")]
pub struct AppendFailed;

/// The room turned out to be ordered elsewhere when it was loaded.
#[derive(Debug, thiserror::Error)]
#[error("another node orders the room")]
pub struct NotOwner;

/// What an activation starts from.
#[derive(Debug)]
pub struct Loaded {
    pub(super) epoch: Epoch,
    pub(super) head: Seq,
    pub(super) last: Option<StoredEvent>,
    pub(super) keys: KeyWindow,
    pub(super) rules: Rules,
    /// Of a thread, its accepted answer and the author of that.
    pub(super) accepted_answer: Option<(Seq, UserId)>,
}

/// One activation of a room, for those that only report to it.
#[derive(Debug, Clone)]
pub struct RoomRef(pub(crate) ActorRef<RoomMessage>);

impl RoomRef {
    /// Tells the room that its oldest `events` are on disk since `at`.
    pub fn committed(&self, events: usize, at: Stamp) {
        // A room that has died meanwhile is loaded anew, with these events in its log.
        let _ = self.0.cast(RoomMessage::Committed { events, at });
    }

    /// Tells the room that an append of its failed.
    pub fn failed(&self) {
        let _ = self.0.cast(RoomMessage::AppendFailed);
    }
}
