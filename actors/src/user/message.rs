//! A user actor's messages and status.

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
    /// A session is about to connect; `known` is signalled once the home has registered the device.
    Expect {
        session: SessionId,
        known: oneshot::Sender<()>,
    },
    /// A session has a connection.
    Attach {
        session: SessionId,
        connection: Arc<dyn Connection>,
        intents: Intents,
    },
    /// A session has disconnected.
    Detach {
        session: SessionId,
    },
    /// The user chooses a status.
    SetStatus {
        status: Status,
        text: Option<String>,
        emoji: Option<Emoji>,
    },
    /// Subscribes a session to the user's presence.
    Watch {
        session: SessionId,
        connection: Arc<dyn Connection>,
        answer: Answer<Presence>,
    },
    Unwatch {
        session: SessionId,
    },
    /// The user has left a community: watchers who share none with them any more are removed, and then `done` is
    /// dropped.
    RecheckWatchers {
        done: oneshot::Sender<()>,
    },
    /// The user's nickname has changed: watchers who are members of that community are told.
    NicknameChanged {
        community: CommunityId,
    },
    /// Removes these watchers, and then drops `done`.
    RemoveWatchers {
        sessions: Vec<SessionId>,
        done: oneshot::Sender<()>,
    },
    /// A push for all devices except one session's.
    Push {
        frame: Arc<Frame>,
        except: Option<SessionId>,
    },
    /// Publishes batched changes to watchers.
    PublishChanges,
    /// The grace period has expired, for local devices or for a lost node.
    AbsenceTimeout {
        node: Option<NodeId>,
        absence: u64,
    },
    /// The home did not send the presence in time.
    HomeTimeout,
    /// Resend the report, since the home may have changed or lost it.
    ReportAgain,
    /// To the home: another node's state for the user, with the epoch that it knows for the home's shard.
    NodeReport {
        node: NodeId,
        presence: NodePresence,
        epoch: Epoch,
    },
    /// From the home: the user's presence.
    HomeReport {
        home: NodeId,
        presence: UserPresence,
    },
    /// A node cannot be reached any more.
    NodeLost {
        node: NodeId,
    },
    /// This node has been the home for long enough forevery other one to report.
    HomeSettled,
    /// Requests the actor's status.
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
    /// The last device has disconnected, and the grace period is still running.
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
