//! One client's socket as the actors see it: [`Connection`] over TCP.
//!
//! When nothing is queued, a frame is written immediately on the caller's thread, so a delivery wakes no task. Data
//! that the socket does not accept is queued, and the connection's task writes it when the socket is writable.
//!
//! # Invariants
//!
//! * Frames are written in call order: each call holds the lock while it writes or queues.
//! * A partly written frame is finished before anything else is written.

mod backlog;
mod closing;

use std::{
    io::{self, IoSlice},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use bytes::Bytes;
use futures_util::{FutureExt, future::BoxFuture};
use hubbub_actors::{Connection, meter::Stamp};
use hubbub_app::meters::EdgeMeters;
use hubbub_base::net::Stream;
use hubbub_protocol::{
    error::CloseCode,
    frame::{Format, Frame},
    ids::{RoomId, Seq},
    limits::OUTBOX_STUCK_MS,
};
use parking_lot::Mutex;
use tokio::{sync::Notify, time::Instant};

pub use self::backlog::Backlog;
use super::{
    in_flight::InFlight,
    outbox::{Kind, Outbox, SLICES_MAX},
};

/// How long the outbox may stay full, or replies may stall in it, before the connection is closed as too slow.
const STALL_TIMEOUT: Duration = Duration::from_millis(OUTBOX_STUCK_MS);

#[derive(Debug)]
struct WriteState {
    outbox: Outbox,
    /// When the oldest queued event was accepted, for measuring delivery latency.
    behind_since: Stamp,
    /// When events started being dropped: the outbox filled up and has had no capacity since.
    full_since: Option<Instant>,
    /// When the reply backlog grew too large, if no byte has been written since.
    replies_full_since: Option<Instant>,
    /// The close code, once it is decided; nothing more is queued after it.
    closing: Option<CloseCode>,
    broken: bool,
}

impl WriteState {
    /// Records how full the outbox is. Returns whether the client has just become too slow.
    fn update_stuck(&mut self) -> bool {
        let before = self.stuck_at().is_some();
        if self.outbox.is_full() {
            self.full_since.get_or_insert_with(Instant::now);
        } else if self.outbox.has_capacity() {
            self.full_since = None;
        }
        if self.outbox.replies_full() {
            self.replies_full_since.get_or_insert_with(Instant::now);
        } else {
            self.replies_full_since = None;
        }
        !before && self.stuck_at().is_some()
    }

    /// Starts measuring latency from `frame`, unless an earlier event is still queued.
    fn time_oldest(&mut self, frame: &Frame) {
        if self.behind_since.is_none() && self.outbox.has_more() {
            self.behind_since = Stamp::from_raw(frame.since());
        }
    }

    fn stuck_at(&self) -> Option<Instant> {
        self.full_since.into_iter().chain(self.replies_full_since).min().map(|since| since + STALL_TIMEOUT)
    }
}

/// One client's socket.
#[derive(Debug)]
pub struct Socket {
    stream: Stream,
    format: Format,
    writing: Mutex<WriteState>,
    /// Wakes the connection's task: there is something to write, or the connection is over.
    wake: Notify,
    /// Wakes requests that are waiting to build a long reply, when a reply is written or the connection ends.
    drained: Notify,
    in_flight: InFlight,
    is_over: AtomicBool,
}

impl Socket {
    /// The client behind `stream`.
    #[must_use]
    pub fn new(stream: Stream, format: Format, meters: Arc<EdgeMeters>) -> Arc<Self> {
        let outbox = Outbox::new(format);
        let (behind_since, closing) = (Stamp::NONE, None);
        let writing =
            WriteState { outbox, behind_since, full_since: None, replies_full_since: None, closing, broken: false };
        Arc::new(Self {
            stream,
            format,
            writing: Mutex::new(writing),
            wake: Notify::new(),
            drained: Notify::new(),
            in_flight: InFlight::new(meters),
            is_over: AtomicBool::new(false),
        })
    }

    /// The socket, for reading.
    #[must_use]
    pub const fn stream(&self) -> &Stream {
        &self.stream
    }

    /// The format of its frames.
    #[must_use]
    pub const fn format(&self) -> Format {
        self.format
    }

    /// The requests in flight.
    #[must_use]
    pub const fn in_flight(&self) -> &InFlight {
        &self.in_flight
    }

    /// Sends a frame that is not a reply to a request in flight.
    pub fn send(&self, frame: &Frame) {
        self.send_bytes(frame.wire(self.format).clone());
    }

    /// Sends a WebSocket frame that is not a message, namely a pong.
    pub fn send_raw(&self, bytes: Vec<u8>) {
        self.send_bytes(Bytes::from(bytes));
    }

    fn send_bytes(&self, bytes: Bytes) {
        let mut writing = self.writing.lock();
        if writing.closing.is_some() || writing.broken {
            return;
        }
        if writing.outbox.is_idle() {
            self.try_write(&mut writing, &bytes, Kind::Reply);
        } else {
            writing.outbox.push_reply(bytes);
        }
        self.update_stuck(&mut writing);
    }

    fn deliver(&self, room: RoomId, seq: Seq, frame: &Frame, kind: Kind) {
        let mut writing = self.writing.lock();
        if writing.closing.is_some() || writing.broken {
            return;
        }
        if writing.outbox.is_idle() {
            self.try_write(&mut writing, frame.wire(self.format), kind);
        } else {
            self.queue(&mut writing, room, seq, frame, kind);
            self.update_stuck(&mut writing);
        }
        writing.time_oldest(frame);
    }

    /// Appends an event to the queue, or drops it.
    fn queue(&self, writing: &mut WriteState, room: RoomId, seq: Seq, frame: &Frame, kind: Kind) {
        if !writing.outbox.push_event(room, seq, frame, kind) {
            self.in_flight.meters().count_dropped(kind == Kind::Replay);
        }
    }

    /// Writes as many of `events` as the socket accepts in one go, and queues the rest.
    fn deliver_all(&self, room: RoomId, events: &[(Seq, Arc<Frame>)]) {
        let mut writing = self.writing.lock();
        if writing.closing.is_some() || writing.broken {
            return;
        }
        let mut left = events;
        while writing.outbox.is_idle() && !left.is_empty() {
            let (now, later) = left.split_at(left.len().min(SLICES_MAX));
            self.try_write_all(&mut writing, room, now);
            left = later;
        }
        for (seq, frame) in left {
            self.queue(&mut writing, room, *seq, frame, Kind::Event);
        }
        if let Some((_, first)) = events.first() {
            writing.time_oldest(first);
        }
        self.update_stuck(&mut writing);
    }

    fn try_write_all(&self, writing: &mut WriteState, room: RoomId, events: &[(Seq, Arc<Frame>)]) {
        // On the stack, to avoid an allocation for every subscriber.
        let mut slices = [IoSlice::new(&[]); SLICES_MAX];
        for (slice, (_, frame)) in slices.iter_mut().zip(events) {
            *slice = IoSlice::new(frame.wire(self.format));
        }
        let mut written = match self.stream.try_write_vectored(&slices[..events.len().min(SLICES_MAX)]) {
            Ok(written) => written,
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => 0,
            Err(_) => {
                writing.broken = true;
                self.end();
                return;
            }
        };
        for (seq, frame) in events {
            let bytes = frame.wire(self.format);
            if written >= bytes.len() {
                written -= bytes.len();
            } else if written > 0 || writing.outbox.is_idle() {
                writing.outbox.push_partly_written(bytes.clone(), std::mem::take(&mut written), Kind::Event);
                self.wake.notify_one();
            } else {
                self.queue(writing, room, *seq, frame, Kind::Event);
            }
        }
    }

    /// Has the connection's task flush any data that TLS has buffered.
    fn flush_soon(&self) {
        if self.stream.has_more() {
            self.wake.notify_one();
        }
    }

    fn update_stuck(&self, writing: &mut WriteState) {
        if writing.update_stuck() {
            // Wake the connection's task so that it sets its timer.
            self.wake.notify_one();
        }
        self.flush_soon();
    }

    /// Writes as much as the socket accepts, and queues the rest.
    fn try_write(&self, writing: &mut WriteState, bytes: &Bytes, kind: Kind) {
        let written = match self.stream.try_write(bytes) {
            Ok(written) if written == bytes.len() => {
                self.flush_soon();
                return;
            }
            Ok(written) => written,
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => 0,
            Err(_) => {
                writing.broken = true;
                self.end();
                return;
            }
        };
        writing.outbox.push_partly_written(bytes.clone(), written, kind);
        self.wake.notify_one();
    }

    /// `None` while the connection is open. Otherwise holds the close code, if the node is the one closing it.
    #[must_use]
    pub fn closed_with(&self) -> Option<Option<CloseCode>> {
        self.is_over.load(Ordering::Acquire).then(|| self.writing.lock().closing)
    }

    fn end(&self) {
        self.is_over.store(true, Ordering::Release);
        self.wake.notify_one();
        self.drained.notify_waiters();
    }

    /// Waits until there is something to write or the connection is over.
    pub async fn write_needed(&self) {
        self.wake.notified().await;
    }

    /// Writes as much queued data as the socket accepts.
    ///
    /// # Errors
    /// The connection is broken.
    pub fn flush(&self) -> io::Result<()> {
        let mut writing = self.writing.lock();
        let begun = Instant::now();
        self.stream.flush()?;
        while writing.outbox.has_more() {
            let written = self.stream.try_write_vectored(&writing.outbox.io_slices());
            match written {
                Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
                Ok(bytes) => {
                    writing.outbox.advance(bytes);
                    writing.replies_full_since = None;
                }
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
                Err(error) => return Err(error),
            }
        }
        self.in_flight.meters().observe_late_write(begun.elapsed());
        writing.update_stuck();
        if !writing.outbox.has_more() && !writing.behind_since.is_none() {
            let times = &self.in_flight.meters().times;
            times.delivery.observe(std::mem::take(&mut writing.behind_since), times.stamp());
        }
        if !writing.outbox.replies_full() {
            self.drained.notify_waiters();
        }
        Ok(())
    }
}

impl Connection for Socket {
    fn reply(&self, frame: Frame) {
        self.in_flight.end(&frame);
        self.send(&frame);
    }

    fn control(&self, frame: Frame) {
        self.send(&frame);
    }

    fn event(&self, room: RoomId, seq: Seq, frame: &Arc<Frame>) {
        self.deliver(room, seq, frame, Kind::Event);
    }

    fn events(&self, room: RoomId, events: &[(Seq, Arc<Frame>)]) {
        match events {
            [(seq, frame)] => self.event(room, *seq, frame),
            _ => self.deliver_all(room, events),
        }
    }

    fn replay(&self, room: RoomId, seq: Seq, frame: &Arc<Frame>) {
        self.deliver(room, seq, frame, Kind::Replay);
    }

    fn ephemeral(&self, frame: &Arc<Frame>) {
        if !self.offer(frame) {
            self.in_flight.meters().count_dropped_ephemeral();
        }
    }

    fn offer(&self, frame: &Arc<Frame>) -> bool {
        let mut writing = self.writing.lock();
        if writing.closing.is_some() || writing.broken {
            return true;
        }
        if writing.outbox.is_idle() {
            self.try_write(&mut writing, frame.wire(self.format), Kind::Event);
            return true;
        }
        let is_queued = writing.outbox.push_ephemeral(frame);
        self.update_stuck(&mut writing);
        is_queued
    }

    fn space_for_answer(&self) -> BoxFuture<'_, bool> {
        async {
            loop {
                // Created before the check, so that a write in between is not missed.
                let drained = self.drained.notified();
                let (is_over, replies_full) = {
                    let writing = self.writing.lock();
                    (writing.closing.is_some() || writing.broken, writing.outbox.replies_full())
                };
                if is_over || !replies_full {
                    return !is_over;
                }
                drained.await;
            }
        }
        .boxed()
    }

    fn close(&self, code: CloseCode) {
        self.writing.lock().closing.get_or_insert(code);
        self.end();
    }
}

#[cfg(test)]
mod tests;
