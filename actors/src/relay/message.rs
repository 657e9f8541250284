//! What a relay is sent, and what it answers.

use std::{collections::BTreeSet, sync::Arc};

use bytes::Bytes;
use hubbub_protocol::{
    error::Refusal,
    ids::{Seq, SessionId, UserId},
    op::{Intents, Mode},
    permissions::Permissions,
    push::Subscribed,
};
use hubbub_storage::{NewestMessage, StoreError, StoredEvent, metadata::Room};
use hubbub_trace::Span;
use ractor::RpcReplyPort;
use tokio::sync::oneshot;

use super::Delivery;
use crate::{
    answer::Answer,
    connection::{Connection, Visibility},
    metadata_cache::Access,
    permit::Permit,
};

/// A session that follows a room.
#[derive(Debug, Clone)]
pub struct Follower {
    /// The session.
    pub session: SessionId,
    /// Whose it is.
    pub user: UserId,
    /// The permissions by which it follows.
    pub access: Access,
    /// Where events go.
    pub connection: Arc<dyn Connection>,
    /// How it follows.
    pub mode: Mode,
    /// What it wants to be sent.
    pub intents: Intents,
    /// Whether anybody looks at its client.
    pub visibility: Visibility,
}

/// What the relay knows of a subscription that has just begun.
#[derive(Debug, Clone, Copy)]
pub struct Subscription {
    /// The room's newest seq.
    pub head: Seq,
    /// People who follow the room, on all nodes; who does on two of them counts twice.
    pub online: u64,
    /// Events that follow, when `after` was given.
    pub replay: u64,
    /// Whether events are left out.
    pub gap: bool,
}

impl Subscription {
    /// The answer to `subscribe`.
    #[must_use]
    pub const fn answer(self, (read, mentions): (Seq, u64), permissions: Permissions, members: u64) -> Subscribed {
        Subscribed { head: self.head, read, mentions, permissions, members, online: self.online, gap: self.gap }
    }
}

/// The mailbox of a relay.
pub enum RelayMessage {
    /// Somebody wants to follow; the answer is given ahead of the first event.
    Follow(Permit, Box<Follower>, Option<Seq>, Answer<Subscription>),
    /// The permissions of one who wants to follow were read.
    AccessRead { session: SessionId, read: Box<Result<Access, Refusal>> },
    /// Somebody stops following.
    Unfollow { session: SessionId },
    /// The room's owner has `head` on disk, and sends all that comes after.
    Subscribed { head: Seq },
    /// Events that are on disk, in order.
    Deliver(Vec<Delivery>),
    /// Spans that last until the events before this message have been fanned out.
    EndSpans(Vec<Span>),
    /// The newest events were read by way of the cache, or the cache did not help.
    RingFilled(Option<Vec<(Seq, Bytes)>>),
    /// Events read from the log to fill a hole.
    Healed(Result<Vec<StoredEvent>, StoreError>),
    /// Events after `after`, read from the log for those who subscribe and know what came before.
    Replayed { after: Seq, read: Result<Vec<StoredEvent>, StoreError> },
    /// The newest seq on disk was read for one who knows more than the relay has heard of.
    HeadRead { session: SessionId, read: Result<Seq, StoreError> },
    /// Tells who follows or is about to, or whether `only` does, with the room's metadata; `None` if nobody does.
    ListFollowers { only: Option<UserId>, reply: oneshot::Sender<Option<(Arc<Room>, BTreeSet<UserId>)>> },
    /// Hand nothing more to this user; answered when that is so.
    Revoke { user: UserId, done: oneshot::Sender<()> },
    /// So many people follow on other nodes; with what the room's owner knows of this one, if that was told.
    PeopleElsewhere { people: u64, reported: Option<u64> },
    /// The room's owner on another node is being asked: what it tells meanwhile is newer than its answer.
    Subscribing,
    /// Tell the room's owner how many people follow here.
    ReportPeople,
    /// Somebody is typing.
    Typing { user: UserId },
    /// Send the `typing` push that waits.
    FlushTyping,
    /// Send the `unread` pushes that wait.
    FlushUnread,
    /// Mentions that events up to `seq` made or took back were counted after those events had come.
    MentionsChanged { seq: Seq },
    /// The room's newest messages were read, or could not be.
    NewestRead(Option<NewestMessage>),
    /// Tell what the room cost.
    ReportCost,
    /// Whether to end.
    EmptyCheck,
    /// The room had reached `head` a while ago, so the relay should have too.
    CheckLag { head: Seq },
    /// Judge every follower anew, by metadata read now, and `then` go on to this seq.
    CheckFollowers { then: Option<Seq> },
    /// Tells how the relay stands.
    Observe(RpcReplyPort<RelayStatus>),
}

impl std::fmt::Debug for RelayMessage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("RelayMessage")
    }
}

/// How a relay stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RelayStatus {
    /// The newest seq handed on.
    pub head: Seq,
    /// Sessions that are sent events.
    pub live: usize,
    /// Sessions that are sent counts.
    pub unread: usize,
}
