//! Requests that clients send over their WebSocket.
//!
//! A frame without `id` and `op` cannot be answered and closes the connection ([`MalformedFrame`]). Every other
//! frame gets a response, even if only a refusal that names the invalid field.
//!
//! * `read` turns a frame's fields into an [`Op`], as a node does.
//! * `write` turns an [`Op`] into a frame's fields, as a client does.

mod intents;
mod kind;
mod read;
mod write;

use serde_json::Value;

use crate::{
    emoji::Emoji,
    error::Refusal,
    fields::Fields,
    frame::Format,
    ids::{MessageKey, RoomId, Seq, UserId},
    push::Status,
    rest::SearchQuestion,
    secret::Secret,
    sync::ListCursors,
};

pub use self::{intents::Intents, kind::OpKind};

/// A frame without `id` and `op`: it cannot be answered, and the connection is closed with 4001.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the frame is no object with a number `id` and a string `op`")]
pub struct MalformedFrame;

/// A request, with the id that its response will carry.
#[derive(Debug, Clone, PartialEq)]
pub struct Request {
    /// The request id, chosen by the client.
    pub id: u32,
    /// The operation, or why it is invalid.
    pub op: Result<Op, Refusal>,
}

/// How a session follows a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Mode {
    /// Every event.
    #[default]
    Live,
    /// Only the room's newest seq.
    Unread,
}

impl Mode {
    /// The name on the wire.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Live => "live",
            Self::Unread => "unread",
        }
    }
}

/// Which page of history is requested.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Page {
    /// The newest.
    Newest,
    /// Before a seq.
    Before(Seq),
    /// After a seq.
    After(Seq),
    /// Around a seq.
    Around(Seq),
}

/// Whose presence to watch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WatchTarget {
    /// These people.
    Users(Vec<UserId>),
    /// These people, plus joins and leaves in a room's member list.
    UsersAndList { users: Vec<UserId>, room: RoomId },
    /// A range of a room's member list.
    Members {
        room: RoomId,
        /// Start position, from 0.
        from: u64,
        /// End position, exclusive.
        to: u64,
    },
}

/// An operation that a client can request.
#[derive(Debug, Clone, PartialEq)]
#[expect(missing_docs, reason = "the fields are those of the contract, docs/protocol.md")]
pub enum Op {
    /// Begins a session.
    Identify { token: Secret, device: String, intents: Intents },
    /// Resumes a session.
    Resume { token: Secret, session: Secret, cursors: Vec<(RoomId, Seq)> },
    /// Signals that the client is alive.
    Heartbeat,
    /// Supplies a fresh access token.
    Reauth { token: Secret },
    /// Follows a room.
    Subscribe { room: RoomId, after: Option<Seq>, mode: Mode },
    /// Stops following a room.
    Unsubscribe { room: RoomId },
    /// Sends a message.
    Send {
        room: RoomId,
        key: MessageKey,
        text: String,
        reply_to: Option<Seq>,
        files: Vec<String>,
        retry: bool,
        also_to_room: bool,
    },
    /// Edits the user's own message.
    Edit { room: RoomId, seq: Seq, text: String },
    /// Deletes a message.
    Delete { room: RoomId, seq: Seq, reason: Option<String> },
    /// Reacts.
    React { room: RoomId, seq: Seq, emoji: Emoji },
    /// Removes a reaction.
    Unreact { room: RoomId, seq: Seq, emoji: Emoji },
    /// Pins a message.
    Pin { room: RoomId, seq: Seq },
    /// Unpins a message.
    Unpin { room: RoomId, seq: Seq },
    /// Reads a page of messages.
    History { room: RoomId, page: Page, limit: usize },
    /// Creates a thread, or returns the existing one.
    Thread { room: RoomId, seq: Seq, title: Option<String> },
    /// Says that the user is typing.
    Typing { room: RoomId },
    /// Moves the read marker.
    Read { room: RoomId, seq: Seq },
    /// Sets the user's presence.
    Presence { status: Status, text: Option<String>, emoji: Option<Emoji> },
    /// Fetches people's presence and subscribes to changes.
    Watch(WatchTarget),
    /// Searches messages.
    Search(Box<SearchQuestion>),
    /// Follows the user's communities and conversations, from the lists that the cursors name. `preferences` asks for
    /// those too, with the cursor of the ones that the client has.
    Sync { cursors: ListCursors, hidden: bool, preferences: Option<String> },
    /// Says whether the client is in the background.
    Visibility { hidden: bool },
}

impl Request {
    /// Reads a client's frame, JSON or MessagePack.
    ///
    /// # Errors
    /// [`MalformedFrame`].
    pub fn decode(payload: &[u8], format: Format) -> Result<Self, MalformedFrame> {
        let value = format.read(payload).ok_or(MalformedFrame)?;
        let object = value.as_object().ok_or(MalformedFrame)?;
        let id =
            object.get("id").and_then(Value::as_u64).and_then(|id| u32::try_from(id).ok()).ok_or(MalformedFrame)?;
        let op = object.get("op").and_then(Value::as_str).ok_or(MalformedFrame)?;
        Ok(Self { id, op: Op::read(op, Fields(object)) })
    }
}

/// The window that `before`, `after` or `around` asks for.
///
/// # Errors
/// `bad_request` when more than one is given.
pub fn page(fields: Fields<'_>) -> Result<Page, Refusal> {
    let given = (fields.maybe_seq("before")?, fields.maybe_seq("after")?, fields.maybe_seq("around")?);
    match given {
        (None, None, None) => Ok(Page::Newest),
        (Some(seq), None, None) => Ok(Page::Before(seq)),
        (None, Some(seq), None) => Ok(Page::After(seq)),
        (None, None, Some(seq)) => Ok(Page::Around(seq)),
        (None, ..) => Err(Refusal::field("around", "only one of `before`, `after` and `around` may be given")),
        _ => Err(Refusal::field("before", "only one of `before`, `after` and `around` may be given")),
    }
}

#[cfg(test)]
mod tests;
