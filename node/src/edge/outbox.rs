//! The outgoing frame queue of one connection, and its overflow policy.
//!
//! # Invariants
//!
//! * Frames are written in FIFO order, and a partly written frame is finished first.
//! * The queue holds at most [`OUTBOX_FRAMES_MAX`] live events of [`OUTBOX_BYTES_MAX`] in total, and
//!   [`REPLAY_QUEUE_MAX`] replayed events. Replies may take [`OUTBOX_BYTES_MAX`], plus those to requests in flight.
//!   Above that, no request is read and no history page is built.
//! * Each event is either written or covered by exactly one `gap`, which precedes the room's next event.

use std::{
    collections::{BTreeMap, VecDeque},
    io::IoSlice,
};

use bytes::{Buf, Bytes};
use hubbub_actors::connection::REPLAY_QUEUE_MAX;
use hubbub_protocol::{
    frame::{Format, Frame},
    ids::{RoomId, Seq},
    limits::{OUTBOX_BYTES_MAX, OUTBOX_FRAMES_MAX},
    push::Push,
};
use smallvec::SmallVec;

/// The byte limit for queued replays, at about 512 bytes per event.
const REPLAY_BYTES_MAX: usize = REPLAY_QUEUE_MAX * 512;
/// Frames per vectored write. Beyond this, the system call's overhead is negligible.
pub const SLICES_MAX: usize = 64;
/// Queue slots (40 bytes each) kept after catching up, so that a connection in a hot room can queue again without
/// allocating. Extra capacity is freed at once, and the rest when idle ([`Outbox::free_memory`]).
const IDLE_CAPACITY: usize = 64;

/// Decides which limit a queued frame counts against.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A reply, or a push about the connection itself: never dropped.
    Reply,
    /// A live event.
    Event,
    /// A replayed event.
    Replay,
}

/// The amount queued of one kind.
#[derive(Debug, Clone, Copy, Default)]
struct Usage {
    frames: usize,
    bytes: usize,
}

impl Usage {
    const fn reaches(self, frames: usize, bytes: usize) -> bool {
        self.frames >= frames || self.bytes >= bytes
    }
}

/// Frames waiting for one connection.
#[derive(Debug)]
pub struct Outbox {
    format: Format,
    waiting: VecDeque<(Bytes, Kind)>,
    /// Whether anything was queued since the last [`Outbox::free_memory`].
    used: bool,
    /// Whether a part of the first frame has been written.
    front_started: bool,
    replies: Usage,
    events: Usage,
    replays: Usage,
    /// Events dropped, by room: first and last.
    dropped: BTreeMap<RoomId, (Seq, Seq)>,
}

impl Outbox {
    /// An empty outbox for frames of `format`.
    #[must_use]
    pub const fn new(format: Format) -> Self {
        let empty = Usage { frames: 0, bytes: 0 };
        Self {
            format,
            waiting: VecDeque::new(),
            used: false,
            front_started: false,
            replies: empty,
            events: empty,
            replays: empty,
            dropped: BTreeMap::new(),
        }
    }

    /// Whether nothing is queued or dropped, so that a frame may be written directly.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.waiting.is_empty() && self.dropped.is_empty()
    }

    /// Whether live events are dropped for now.
    #[must_use]
    pub const fn is_full(&self) -> bool {
        self.events.reaches(OUTBOX_FRAMES_MAX, OUTBOX_BYTES_MAX)
    }

    /// Whether live events can be queued again, after it was full.
    #[must_use]
    pub const fn has_capacity(&self) -> bool {
        !self.events.reaches(OUTBOX_FRAMES_MAX / 2 + 1, OUTBOX_BYTES_MAX / 2 + 1)
    }

    /// Whether so many replies wait that no further request should be read.
    #[must_use]
    pub const fn replies_full(&self) -> bool {
        self.replies.bytes > OUTBOX_BYTES_MAX
    }

    /// Queues bytes that are never dropped.
    pub fn push_reply(&mut self, bytes: Bytes) {
        self.queue(bytes, Kind::Reply);
    }

    /// Queues the rest of a frame of which the socket took `written` bytes, whatever the bounds.
    pub fn push_partly_written(&mut self, mut bytes: Bytes, written: usize, kind: Kind) {
        bytes.advance(written);
        self.front_started = written > 0;
        self.queue(bytes, kind);
    }

    /// Queues an event, or drops it; returns whether it was queued.
    pub fn push_event(&mut self, room: RoomId, seq: Seq, frame: &Frame, kind: Kind) -> bool {
        let full = match kind {
            Kind::Replay => self.replays.reaches(REPLAY_QUEUE_MAX, REPLAY_BYTES_MAX),
            Kind::Event | Kind::Reply => self.is_full(),
        };
        if full {
            let (_, last) = self.dropped.entry(room).or_insert((seq, seq));
            *last = seq;
            return false;
        }
        if let Some((from, to)) = self.dropped.remove(&room) {
            self.gap(room, from, to);
        }
        self.queue(frame.wire(self.format).clone(), kind);
        true
    }

    /// Queues an ephemeral push unless the backlog is large; returns whether it was queued.
    pub fn push_ephemeral(&mut self, frame: &Frame) -> bool {
        let fits = self.has_capacity() && self.waiting.len() < 2 * OUTBOX_FRAMES_MAX;
        if fits {
            self.queue(frame.wire(self.format).clone(), Kind::Event);
        }
        fits
    }

    fn gap(&mut self, room: RoomId, from: Seq, to: Seq) {
        let frame = Frame::of(&Push::Gap { room, from, to });
        self.push_reply(frame.wire(self.format).clone());
    }

    /// Queues the gaps of all rooms, once the queue has drained to half its limit.
    fn push_gaps(&mut self) {
        if !self.dropped.is_empty() && self.has_capacity() && self.replays.frames <= REPLAY_QUEUE_MAX / 2 {
            for (room, (from, to)) in std::mem::take(&mut self.dropped) {
                self.gap(room, from, to);
            }
        }
    }

    /// The first queued frames, for one vectored write. Does not allocate.
    #[must_use]
    pub fn io_slices(&self) -> SmallVec<[IoSlice<'_>; SLICES_MAX]> {
        self.waiting.iter().take(SLICES_MAX).map(|(bytes, _)| IoSlice::new(bytes)).collect()
    }

    /// Removes what was written.
    pub fn advance(&mut self, mut bytes: usize) {
        while bytes > 0 {
            let Some((front, kind)) = self.waiting.front_mut() else { break };
            let (kind, taken) = (*kind, bytes.min(front.len()));
            front.advance(taken);
            bytes -= taken;
            let whole = front.is_empty();
            self.front_started = !whole;
            if whole {
                self.waiting.pop_front();
            }
            let load = self.usage(kind);
            load.bytes -= taken;
            load.frames -= usize::from(whole);
        }
        self.push_gaps();
        if self.waiting.is_empty() {
            self.waiting.shrink_to(IDLE_CAPACITY);
        }
    }

    /// Frees the queue's memory when no frame has waited since the last call.
    pub fn free_memory(&mut self) {
        if !std::mem::take(&mut self.used) && self.waiting.is_empty() {
            self.waiting = VecDeque::new();
        }
    }

    /// Drops everything but a frame that was written in part.
    pub fn clear(&mut self) {
        let front_started = self.waiting.pop_front().filter(|_| self.front_started);
        *self = Self::new(self.format);
        if let Some((rest, kind)) = front_started {
            self.front_started = true;
            self.queue(rest, kind);
        }
    }

    /// Whether any frame is queued.
    #[must_use]
    pub fn has_more(&self) -> bool {
        !self.waiting.is_empty()
    }

    fn queue(&mut self, bytes: Bytes, kind: Kind) {
        let load = self.usage(kind);
        load.frames += 1;
        load.bytes += bytes.len();
        self.used = true;
        self.waiting.push_back((bytes, kind));
    }

    const fn usage(&mut self, kind: Kind) -> &mut Usage {
        match kind {
            Kind::Reply => &mut self.replies,
            Kind::Event => &mut self.events,
            Kind::Replay => &mut self.replays,
        }
    }
}

#[cfg(test)]
mod tests;
