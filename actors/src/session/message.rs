//! A session actor's messages and status.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{CommunityId, DeviceId, RoomId, UserId},
    op::Op,
    time::Timestamp,
};
use hubbub_trace::Span;
use ractor::RpcReplyPort;
use tokio::sync::oneshot;

use super::opening::{Opening, TakeOverOutcome};
use crate::{caller::Caller, connection::Connection};

/// The mailbox of a session.
#[derive(Debug)]
pub enum SessionMessage {
    Request {
        id: u32,
        op: Op,
        span: Span,
    },
    /// The client has connected.
    Attach {
        connection: Arc<dyn Connection>,
        caller: Caller,
        opening: Opening,
    },
    /// The connection is gone.
    Detach {
        connection: Arc<dyn Connection>,
    },
    /// The client did not reconnect in time.
    Expire {
        stay: u64,
    },
    /// Evicts the session if it is disconnected.
    LeaveIfAway,
    /// The user has lost access to these rooms; `done` is dropped once their delivery has stopped.
    Revoked {
        rooms: Vec<RoomId>,
        community: Option<CommunityId>,
        done: Option<oneshot::Sender<()>>,
    },
    /// The user shares no community with this one any more.
    StopWatching {
        user: UserId,
    },
    /// A watch has ended because the permission to it could not be read. The client must reconnect and watch again.
    WatchFailed,
    /// The device was signed out.
    SignOut,
    /// The client resumed on another node at `asked_at`, if known. The session ends here unless the client reconnected
    /// here later.
    TakeOver {
        asked_at: Option<Timestamp>,
        reply: oneshot::Sender<TakeOverOutcome>,
    },
    /// The node is going away.
    Drain {
        after_ms: u64,
    },
    /// Requests the actor's status.
    Observe(RpcReplyPort<SessionStatus>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionStatus {
    /// The device it signed in from.
    pub device: DeviceId,
    /// Whether a client is connected.
    pub connected: bool,
    /// Rooms it follows, or will when its client is back.
    pub rooms: usize,
    /// People whose presence it watches.
    pub watched: usize,
    /// Connections it has had.
    pub connections: u64,
}
