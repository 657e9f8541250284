//! What the load generator needs from a server: start it, create rooms, join them, send a text, and parse its
//! frames.
//!
//! Everything else (reading pushes, the ledger, the clock) is shared. A peer is one running server, with one
//! process or many; successive runs on it use fresh rooms. A new peer needs a [`Kind`], a file under `peer/` and an
//! arm in `launch::start`.

pub(crate) mod accounts;
pub(crate) mod floor;
pub(crate) mod hubbub;
pub(crate) mod installed;
pub(crate) mod launch;
mod rest;
mod socketio;
mod spec;

use std::fmt::Debug;

use anyhow::Result;
use async_trait::async_trait;
use uuid::Uuid;

use crate::{
    link::Link,
    processes::Part,
    scan::{self, Incoming},
    ws::Inbox,
};

pub(crate) use self::spec::{Kind, Spec};

/// How a client learns that its message was accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Acknowledgement {
    /// A reply carries the request's id.
    Reply,
    /// The sender's own copy of the message is all it gets.
    Echo,
}

#[async_trait]
pub(crate) trait Peer: Send + Sync + Debug + 'static {
    /// Its name on the command line and in tables, including its settings.
    fn name(&self) -> &str;

    fn acknowledgement(&self) -> Acknowledgement;

    /// The heartbeat that a client sends every 20 s, if the server needs one.
    fn heartbeat(&self) -> Option<&'static str> {
        None
    }

    /// The processes that count towards the server's CPU time and memory.
    fn parts(&self) -> Vec<Part>;

    /// Creates `rooms` empty rooms, and whatever `clients` clients need to join them.
    async fn prepare(&self, rooms: usize, clients: usize) -> Result<Vec<String>>;

    /// How many users have joined, where clients have accounts.
    async fn users(&self) -> Option<usize> {
        None
    }

    /// Connects client number `client` and joins `room`. `place` selects the node, modulo the number of nodes; the
    /// members of a room have consecutive places.
    async fn join(&self, client: usize, place: usize, room: &str) -> Result<(Link, Inbox)>;

    /// Builds the frame that sends `text` to `room`; the response will refer to `id`.
    fn say(&self, id: u32, room: &str, key: Uuid, text: &str) -> String;

    /// Interprets a text frame for a client in `room`. Called for every frame, so it must be cheap.
    fn hear(&self, frame: &[u8], room: &str) -> Incoming {
        scan::hear(frame, room)
    }

    /// Stops the server and checks that it exited cleanly.
    async fn stop(&self) -> Result<()>;
}
