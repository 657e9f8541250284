//! What a session's actor is sent, and what it answers when it is observed.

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
    /// The client asks.
    Request { id: u32, op: Op, span: Span },
    /// The client is here.
    Attach { connection: Arc<dyn Connection>, caller: Caller, opening: Opening },
    /// The connection is gone.
    Detach { connection: Arc<dyn Connection> },
    /// The client has not come back.
    Expire { stay: u64 },
    /// Others need the place in memory.
    LeaveIfAway,
    /// The user has no right to these rooms any more; `done` is dropped once nothing more comes from there.
    Revoked { rooms: Vec<RoomId>, community: Option<CommunityId>, done: Option<oneshot::Sender<()>> },
    /// The user shares no community with this one any more.
    StopWatching { user: UserId },
    /// A watch has ended because the right to it could not be read. The client must reconnect and watch again.
    WatchFailed,
    /// The device was signed out.
    SignOut,
    /// The client was back on another node at that time, as far as is known: the session ends here, unless the client
    /// came here later.
    TakeOver { asked_at: Option<Timestamp>, reply: oneshot::Sender<TakeOverOutcome> },
    /// The node is going away.
    Drain { after_ms: u64 },
    /// Tells the status.
    Observe(RpcReplyPort<SessionStatus>),
}

/// The status of a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionStatus {
    /// The device it signed in from.
    pub device: DeviceId,
    /// Whether a client is connected, rather than waited for.
    pub connected: bool,
    /// Rooms it follows, or will when its client is back.
    pub rooms: usize,
    /// People whose presence it watches.
    pub watched: usize,
    /// Connections it has had.
    pub connections: u64,
}
