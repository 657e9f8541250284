//! A room: an ordered log of events, one owner that numbers them, and everyone who follows it.
//!
//! * [`handle`] [`Rooms`], which checks rights, and finds the room's actor or its owner on another node.
//! * [`request`] what is asked of a room and what it replies; [`message`] the mailbox of its actor.
//! * [`actor`] the shell: mailbox → rules → appender → relay.
//! * [`core`] the rules: pure, no async, no clock, no randomness; [`change`] those for changing a
//!   message, [`keys`] what is remembered of keys.
//! * [`mentions`] whom messages mention, as events change it; [`side_effects`] what else follows from events.
//! * [`reads`] history and its kin, which ask the store and not the actor.

pub mod actor;
pub mod change;
pub mod core;
mod dependencies;
pub mod handle;
pub mod json;
pub mod keys;
pub mod mentions;
pub mod message;
pub mod reads;
pub mod request;
pub mod side_effects;

pub use self::{
    dependencies::Dependencies,
    handle::Rooms,
    message::{RoomMessage, RoomRef, RoomStatus},
    request::{Change, ImportedEvent, NewPost, RoomReply, RoomRequest},
};
