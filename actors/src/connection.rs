//! The actors' interface to a client's connection: a non-blocking sink for frames.
//!
//! The edge implements it over a socket. Every call returns at once; what the socket cannot take is
//! queued within [`OUTBOX_FRAMES_MAX`](hubbub_protocol::limits::OUTBOX_FRAMES_MAX) and
//! [`OUTBOX_BYTES_MAX`](hubbub_protocol::limits::OUTBOX_BYTES_MAX), and beyond that events turn into
//! a `gap`, and ephemeral frames are dropped.

use std::{
    fmt::Debug,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use futures_util::{FutureExt, future::BoxFuture};
use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{RoomId, Seq},
};

/// Replayed events queued per connection: four rooms with a maximal replay, about 1.6 MB.
pub const REPLAY_QUEUE_MAX: usize = 4_096;

/// Whether a client has reported that it is hidden. Clones share the flag.
#[derive(Debug, Clone, Default)]
pub struct Visibility(Arc<AtomicBool>);

impl Visibility {
    pub(crate) fn is_hidden(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    /// Returns whether the value changed.
    pub(crate) fn set_hidden(&self, is_hidden: bool) -> bool {
        self.0.swap(is_hidden, Ordering::Relaxed) != is_hidden
    }
}

/// One client's connection.
pub trait Connection: Send + Sync + Debug {
    /// Answers request `re` and frees its place among the requests in flight. Always queued: the
    /// limit on requests in flight bounds it.
    fn reply(&self, frame: Frame);

    /// Pushes something that is neither an answer nor an event of a room, and must not be dropped:
    /// `resumed`, `reconnect`, `gap`.
    fn control(&self, frame: Frame);

    /// Pushes the event `seq` of `room`. A full queue drops the event; one `gap` for all dropped events is then sent
    /// before the room's next event, or as soon as there is space.
    fn event(&self, room: RoomId, seq: Seq, frame: &Arc<Frame>);

    /// Pushes `events` of `room`, in the order of their seqs, as [`Connection::event`] pushes each.
    fn events(&self, room: RoomId, events: &[(Seq, Arc<Frame>)]) {
        for (seq, frame) in events {
            self.event(room, *seq, frame);
        }
    }

    /// Pushes an event that a `subscribe` or `resume` replays. Such events do not count against the
    /// bounds of live ones; [`REPLAY_QUEUE_MAX`] of them may wait, and more become a `gap`.
    fn replay(&self, room: RoomId, seq: Seq, frame: &Arc<Frame>) {
        self.event(room, seq, frame);
    }

    /// Pushes a frame that may safely be dropped.
    fn ephemeral(&self, frame: &Arc<Frame>);

    /// Like [`Connection::ephemeral`], but returns whether the frame was accepted, so that the caller can retry.
    fn offer(&self, frame: &Arc<Frame>) -> bool {
        self.ephemeral(frame);
        true
    }

    /// Waits until the client's backlog has room for another large response; `false` if the connection has closed.
    fn space_for_answer(&self) -> BoxFuture<'_, bool> {
        std::future::ready(true).boxed()
    }

    /// Closes the connection with `code` after trying to flush its queue.
    fn close(&self, code: CloseCode);
}
