//! The state of a client's task, which outlives its connections.

use std::{sync::Arc, time::Duration};

use hubbub_protocol::{lists::Lists, op::Op};
use serde_json::Value;
use tokio::sync::{mpsc, oneshot, watch};

use crate::{config::Config, core::Core, error::RequestError, update_queue::UpdateQueue};

/// Where an answer goes.
pub(crate) type Reply = oneshot::Sender<Result<Value, RequestError>>;

/// A request from a handle.
#[derive(Debug)]
pub(crate) struct Command {
    pub(crate) op: Op,
    /// [`Shared::restores`] at the time of the request.
    pub(crate) restores: u32,
    pub(crate) reply: Reply,
}

/// State that handles can read.
#[derive(Debug, Clone, Default)]
pub(crate) struct Shared {
    /// The answer to the last `identify`.
    pub(crate) identified: Option<Arc<Value>>,
    /// The lists from `sync`, once its response has arrived.
    pub(crate) lists: Option<Arc<Lists>>,
    /// The close code of the node's permanent refusal.
    pub(crate) ended: Option<u16>,
    /// How many restores of the node's store have been detected.
    pub(crate) restores: u32,
}

/// One client.
#[derive(Debug)]
pub(crate) struct Task {
    pub(crate) config: Config,
    pub(crate) core: Core,
    pub(crate) updates: UpdateQueue,
    pub(crate) commands: mpsc::Receiver<Command>,
    pub(crate) shared: watch::Sender<Shared>,
    /// The delay that `reconnect` requested.
    pub(crate) reconnect_after: Option<Duration>,
}
