//! What a user's actor is sent, and what it answers when it is observed.

use std::sync::Arc;

use hubbub_protocol::{
    emoji::Emoji,
    frame::Frame,
    ids::{CommunityId, Epoch, NodeId, SessionId, UserId},
    op::Intents,
    push::{Presence, Status},
};
use ractor::RpcReplyPort;
use tokio::sync::oneshot;

use super::presence::{NodePresence, UserPresence};
use crate::{
    answer::Answer,
    connection::Connection,
    registry::{ActorMessage, Registry},
};

/// The users in memory here.
pub type UserRegistry = Registry<UserMessage>;

/// The mailbox of a user.
#[derive(Debug)]
pub enum UserMessage {
    /// A session is about to have a connection; `known` is told once the user's home knows that devices are here.
    Expect { session: SessionId, known: oneshot::Sender<()> },
    /// A session has a connection.
    Attach { session: SessionId, connection: Arc<dyn Connection>, intents: Intents },
    /// It has none any more.
    Detach { session: SessionId },
    /// The user chooses a status.
    SetStatus { status: Status, text: Option<String>, emoji: Option<Emoji> },
    /// A session wants to know the presence, and its changes.
    Watch { session: SessionId, connection: Arc<dyn Connection>, answer: Answer<Presence> },
    /// It does not any more.
    Unwatch { session: SessionId },
    /// The user has left a community: watchers who share none with them any more are removed, and then `done` is dropped.
    RecheckWatchers { done: oneshot::Sender<()> },
    /// The user's nickname has changed: watchers who are members of that community are told.
    NicknameChanged { community: CommunityId },
    /// Removes these watchers, and then drops `done`.
    RemoveWatchers { sessions: Vec<SessionId>, done: oneshot::Sender<()> },
    /// Send to every device but that of one session.
    Push { frame: Arc<Frame>, except: Option<SessionId> },
    /// Tell watchers what has changed since they were told last.
    PublishChanges,
    /// An absence has lasted for long enough to be shown: from this node, or from another one that is gone.
    AbsenceTimeout { node: Option<NodeId>, absence: u64 },
    /// The home has not told the presence in time.
    HomeTimeout,
    /// The home may be another one, or have forgotten: report anew.
    ReportAgain,
    /// To the home: what another node has of the user, under the epoch of the home's shard that the node knows.
    NodeReport { node: NodeId, presence: NodePresence, epoch: Epoch },
    /// From the home: the user's presence.
    HomeReport { home: NodeId, presence: UserPresence },
    /// A node cannot be reached any more.
    NodeLost { node: NodeId },
    /// This node has been the home for long enough for every other one to report.
    HomeSettled,
    /// Tells the status.
    Observe(RpcReplyPort<UserStatus>),
}

/// The status of a user's actor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UserStatus {
    /// What the user chose last; not what others are shown while the user is away.
    pub status: Status,
    /// Devices that are connected here.
    pub devices: usize,
    /// Sessions that are told of the user's presence.
    pub watchers: usize,
    /// Whether the last device has gone, and not for long enough to say so.
    pub away: bool,
}

impl ActorMessage for UserMessage {
    type Key = UserId;
    type Info = ();
    type Index = ();
    type Status = UserStatus;

    fn observe(reply: RpcReplyPort<UserStatus>) -> Self {
        Self::Observe(reply)
    }
}
