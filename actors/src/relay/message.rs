//! A relay's messages and responses.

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
    pub session: SessionId,
    pub user: UserId,
    /// The permissions by which it follows.
    pub access: Access,
    pub connection: Arc<dyn Connection>,
    pub mode: Mode,
    pub intents: Intents,
    /// Whether the client is visible.
    pub visibility: Visibility,
}

/// The initial state of a subscription.
#[derive(Debug, Clone, Copy)]
pub struct Subscription {
    /// The room's newest seq.
    pub head: Seq,
    /// The online count over all nodes. A user on two nodes counts twice.
    pub online: u64,
    /// The number of events to be replayed, if `after` was given.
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
    /// Subscribes a session. The response precedes the first event.
    Follow(Permit, Box<Follower>, Option<Seq>, Answer<Subscription>),
    /// A pending follower's permissions were read.
    AccessRead {
        session: SessionId,
        read: Box<Result<Access, Refusal>>,
    },
    Unfollow {
        session: SessionId,
    },
    /// The room's owner has `head` on disk, and sends all that comes after.
    Subscribed {
        head: Seq,
    },
    /// Events that are on disk, in order.
    Deliver(Vec<Delivery>),
    /// Spans that last until the events before this message have been fanned out.
    EndSpans(Vec<Span>),
    /// The newest events were read via the cache, or the cache did not help.
    RingFilled(Option<Vec<(Seq, Bytes)>>),
    /// Events read from the log to fill a gap.
    Healed(Result<Vec<StoredEvent>, StoreError>),
    /// The events after `after`, read from the log for replay.
    Replayed {
        after: Seq,
        read: Result<Vec<StoredEvent>, StoreError>,
    },
    /// The head was read for a follower whose cursor is ahead of the relay.
    HeadRead {
        session: SessionId,
        read: Result<Seq, StoreError>,
    },
    /// Lists current and pending followers, optionally limited to `only`, with the room's metadata; `None` if there are
    /// none.
    ListFollowers {
        only: Option<UserId>,
        reply: oneshot::Sender<Option<(Arc<Room>, BTreeSet<UserId>)>>,
    },
    /// Stops delivering to this user, then signals `done`.
    Revoke {
        user: UserId,
        done: oneshot::Sender<()>,
    },
    /// The online count on other nodes and, if given, the count that the owner has for this node.
    PeopleElsewhere {
        people: u64,
        reported: Option<u64>,
    },
    /// A subscription request is in flight. Counts pushed meanwhile are newer than its response.
    Subscribing,
    /// Tell the room's owner how many people follow here.
    ReportPeople,
    /// Somebody is typing.
    Typing {
        user: UserId,
    },
    /// Send the `typing` push that waits.
    FlushTyping,
    /// Send the `unread` pushes that wait.
    FlushUnread,
    /// Mention changes by events up to `seq` were counted after those events arrived.
    MentionsChanged {
        seq: Seq,
    },
    /// The room's newest messages were read, or could not be.
    NewestRead(Option<NewestMessage>),
    /// Reports the room's cost.
    ReportCost,
    /// Stops the relay if it has no followers.
    EmptyCheck,
    /// The room had reached `head` a while ago, so the relay should have too.
    CheckLag {
        head: Seq,
    },
    /// Rechecks every follower against fresh metadata, then advances to the seq `then`.
    CheckFollowers {
        then: Option<Seq>,
    },
    /// Requests the actor's status.
    Observe(RpcReplyPort<RelayStatus>),
}

impl std::fmt::Debug for RelayMessage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("RelayMessage")
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RelayStatus {
    /// The newest seq delivered.
    pub head: Seq,
    /// Sessions that are sent events.
    pub live: usize,
    /// Sessions that are sent counts.
    pub unread: usize,
}
