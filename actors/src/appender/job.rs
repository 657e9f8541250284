//! An appender's jobs and their limits.

use std::sync::{Arc, atomic::AtomicBool};

use hubbub_protocol::{event::Event, frame::Frame, ids::Epoch, shard::ShardId};
use hubbub_storage::{Effect, StoreError};
use tokio::{sync::oneshot, time::Instant};

use crate::room::RoomRef;

/// Events of one batch: at 400 bytes each, 400 KB and a few milliseconds to commit.
pub(super) const BATCH_EVENTS_MAX: usize = 1_024;
/// Appends that may wait for an appender: two batches of one event each, some ten milliseconds of work.
pub const APPENDER_QUEUE_MAX: usize = 2 * BATCH_EVENTS_MAX;
/// A batch with this many appends does not linger.
pub(super) const LINGER_APPENDS: usize = 32;

/// Events of one room on their way to the disk.
#[derive(Debug)]
pub struct Append {
    pub shard: ShardId,
    /// The activation of the room that accepted them.
    pub room: RoomRef,
    /// The activation of the shard that the room was loaded under.
    pub epoch: Epoch,
    /// Set once an append of this activation has failed.
    pub failed: Arc<AtomicBool>,
    /// The events with their pushes, in seq order.
    pub events: Vec<(Event, Arc<Frame>)>,
    /// Metadata that commits with them.
    pub effects: Vec<Effect>,
    /// Whether their batch may linger for more appends.
    pub may_linger: bool,
    /// When they were handed in.
    pub submitted_at: Instant,
}

/// An entry in an appender's queue.
pub(super) enum Job {
    Append(Box<Append>),
    /// Done once all earlier appends have settled.
    BetweenBatches(BetweenBatches),
}

/// A job that runs between two batches.
pub(super) enum BetweenBatches {
    /// Signal that all earlier appends have settled.
    Barrier(oneshot::Sender<()>),
    /// Take the shard over, unless it is ours already; answered with the epoch, `None` when it is another node's.
    Activate(ShardId, oneshot::Sender<Result<Option<Epoch>, StoreError>>),
    /// Release these shards; with an epoch, only older activations.
    Release(Vec<(ShardId, Option<Epoch>)>, oneshot::Sender<()>),
}
