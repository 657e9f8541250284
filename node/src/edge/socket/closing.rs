//! Closing a socket, and flushing or dropping its queue.

use std::net::Shutdown;

use hubbub_protocol::error::CloseCode;

use super::{Outbox, Socket};

impl Socket {
    /// Stops queuing. Queued frames may still be flushed, except events for a client that is too slow.
    pub fn begin_closing(&self, code: CloseCode) {
        let mut writing = self.writing.lock();
        writing.closing = Some(code);
        self.drained.notify_waiters();
        if code == CloseCode::TooSlow {
            writing.outbox.clear();
        }
    }

    /// Tries to send the close frame, unless it would land inside a partly written frame.
    pub fn send_close_frame(&self, code: CloseCode) {
        let mut writing = self.writing.lock();
        writing.outbox.clear();
        if !writing.outbox.has_more() && !writing.broken {
            let mut wire = vec![0x88, 0];
            wire.extend(code.code().to_be_bytes());
            wire.extend(code.reason().as_bytes());
            wire[1] = u8::try_from(wire.len() - 2).unwrap_or(0);
            // The client may have stopped reading.
            let _ = self.stream.try_write(&wire);
        }
        writing.broken = true;
        self.drained.notify_waiters();
        // Send EOF now, since actors may still hold this socket.
        self.stream.shutdown(Shutdown::Write);
    }

    /// Drops queued frames after the client has disconnected.
    pub fn abort(&self) {
        let mut writing = self.writing.lock();
        writing.broken = true;
        writing.outbox = Outbox::new(self.format);
        self.drained.notify_waiters();
        self.stream.shutdown(Shutdown::Both);
    }
}
