//! A room: an ordered log of events, one owner that numbers them, and its followers.
//!
//! * [`handle`] [`Rooms`], which checks permissions and finds the room's actor or its owner on another node.
//! * [`request`] a room's requests and replies; [`message`] its actor's mailbox.
//! * [`actor`] the shell: mailbox → rules → appender → relay.
//! * [`core`] the rules: pure, no async, no clock, no randomness; [`change`] the rules for changing a message;
//!   [`keys`] the remembered message keys.
//! * `extras` polls, forwards and replies that also go to the room; [`poll`] the rules for votes.
//! * `posts` makes each message to a forum a post.
//! * `bulk` moves and deletes several messages, by the rules in [`moving`]; `message_requests` are from strangers.
//! * `places` follows a message over its moves; `copies` keeps a reply and its copy in the room together.
//! * [`mentions`] how events change who is mentioned; [`side_effects`] the other effects of events.
//! * [`reads`] history and similar reads, which query the store instead of the actor.

pub mod actor;
mod bulk;
pub mod change;
pub mod contact;
mod copies;
pub mod core;
mod dependencies;
mod extras;
pub mod files;
pub mod handle;
pub mod json;
pub mod keys;
pub mod mentions;
pub mod message;
mod message_requests;
pub mod moving;
mod places;
pub mod poll;
mod posts;
pub mod reads;
pub mod request;
pub mod side_effects;

pub use self::{
    dependencies::Dependencies,
    handle::Rooms,
    message::{RoomMessage, RoomRef, RoomStatus},
    request::{Change, ImportedEvent, NewPost, PostExtras, RoomReply, RoomRequest},
};
