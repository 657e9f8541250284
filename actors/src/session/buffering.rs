//! A connection that buffers events until the response that must precede them has been sent.

use std::{
    fmt,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{RoomId, Seq},
};
use parking_lot::Mutex;

use crate::connection::Connection;

/// An event that waits, and whether it is a replayed one.
type BufferedEvent = (RoomId, Seq, Arc<Frame>, bool);

/// Buffers events until [`BufferingConnection::flush`], and passes other frames through. The caller's replay limit
/// bounds the buffer.
pub struct BufferingConnection {
    inner: Arc<dyn Connection>,
    flushed: AtomicBool,
    buffered: Mutex<Vec<BufferedEvent>>,
}

impl fmt::Debug for BufferingConnection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("BufferingConnection").field(&self.inner).finish()
    }
}

impl BufferingConnection {
    /// Buffers events for `inner`.
    #[must_use]
    pub fn new(inner: Arc<dyn Connection>) -> Self {
        Self { inner, flushed: AtomicBool::new(false), buffered: Mutex::default() }
    }

    /// Sends the buffered events in order, and stops buffering.
    pub fn flush(&self) {
        // The lock is held throughout, so that no later event overtakes a buffered one.
        let mut buffered = self.buffered.lock();
        for (room, seq, frame, replay) in buffered.drain(..) {
            if replay { self.inner.replay(room, seq, &frame) } else { self.inner.event(room, seq, &frame) }
        }
        self.flushed.store(true, Ordering::Release);
    }

    fn pass(&self, room: RoomId, seq: Seq, frame: &Arc<Frame>, replay: bool) {
        if !self.flushed.load(Ordering::Acquire) {
            let mut buffered = self.buffered.lock();
            if !self.flushed.load(Ordering::Acquire) {
                buffered.push((room, seq, frame.clone(), replay));
                return;
            }
        }
        if replay { self.inner.replay(room, seq, frame) } else { self.inner.event(room, seq, frame) }
    }
}

impl Connection for BufferingConnection {
    fn reply(&self, frame: Frame) {
        self.inner.reply(frame);
    }
    fn control(&self, frame: Frame) {
        self.inner.control(frame);
    }
    fn event(&self, room: RoomId, seq: Seq, frame: &Arc<Frame>) {
        self.pass(room, seq, frame, false);
    }
    fn replay(&self, room: RoomId, seq: Seq, frame: &Arc<Frame>) {
        self.pass(room, seq, frame, true);
    }
    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.inner.ephemeral(frame);
    }
    fn close(&self, code: CloseCode) {
        self.inner.close(code);
    }
}
