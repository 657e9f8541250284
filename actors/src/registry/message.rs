//! The traits that a registry needs from its actors.

use std::{fmt::Debug, sync::Arc};

use hubbub_protocol::frame::Frame;
use ractor::{ActorRef, RpcReplyPort};
use smallvec::SmallVec;

use super::{mailbox::Queued, stripes::Key};
use crate::connection::Connection;

/// An actor's message type, with the associated types that the registry needs.
pub trait ActorMessage: Debug + Send + Sized + 'static {
    type Key: Key;
    /// Data that is readable without messaging the actor.
    type Info: Debug + Send;
    /// The secondary index.
    type Index: Index<Self::Key, Self::Info>;
    /// The response to a status query.
    type Status: Debug + Send + 'static;

    /// The message that asks for the status.
    fn observe(reply: RpcReplyPort<Self::Status>) -> Self;
}

/// A secondary index, updated under the entry's lock on every insertion and removal.
pub trait Index<K, I>: Debug + Default + Send + Sync {
    fn insert(&self, key: K, info: &I);
    fn remove(&self, key: K, info: &I);
}

impl<K, I> Index<K, I> for () {
    fn insert(&self, _: K, _: &I) {}
    fn remove(&self, _: K, _: &I) {}
}

/// There is no such actor in memory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NotHere;

/// Frames from a resting state, to be sent outside the lock.
pub type Pushes = SmallVec<[(Arc<dyn Connection>, Arc<Frame>); 2]>;

/// A type-erased resting state.
pub trait Resting<M: ActorMessage>: Debug + Send {
    fn status(&self) -> M::Status;
    /// Handles a read-only message without an actor; returns the pushes to send.
    fn handle_resting(&self, message: &M) -> Option<Pushes>;
    /// Starts an actor with the state.
    fn wake(self: Box<Self>) -> ActorRef<Queued<M>>;
}
