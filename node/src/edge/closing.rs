//! Closes a connection: flushes queued frames, sends the close frame, and reads until EOF.
//!
//! # Failure
//!
//! A client that does not read, or does not stop writing, is waited for at most twice [`CLOSE_TIMEOUT`].

use std::{io, time::Duration};

use hubbub_protocol::error::CloseCode;

use super::socket::Socket;

/// The timeout for flushing, and again for the client to disconnect.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);

/// Closes with `code`, or without one because the client has gone.
pub async fn close(socket: &Socket, code: Option<CloseCode>) {
    let Some(code) = code else {
        socket.abort();
        return;
    };
    socket.begin_closing(code);
    // A client that does not read is not waited for.
    let _ = tokio::time::timeout(CLOSE_TIMEOUT, flush(socket)).await;
    socket.send_close_frame(code);
    // The system resets a connection that is dropped with unread bytes, and the client may lose our last frames.
    let _ = tokio::time::timeout(CLOSE_TIMEOUT, discard_input(socket)).await;
}

async fn flush(socket: &Socket) {
    while socket.backlog().has_more {
        if socket.stream().writable().await.and_then(|()| socket.flush()).is_err() {
            return;
        }
    }
}

async fn discard_input(socket: &Socket) {
    while socket.stream().readable().await.is_ok() && !client_closed(socket) {}
}

fn client_closed(socket: &Socket) -> bool {
    let mut bytes = [0; 4_096];
    match socket.stream().try_read(&mut bytes) {
        Ok(read) => read == 0,
        Err(error) => error.kind() != io::ErrorKind::WouldBlock,
    }
}
