//! A mailbox that counts its queued messages, since ractor's mailboxes are unbounded.

use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering},
};

use ractor::{ActorId, ActorRef, Message};

use crate::permit::{Full, Permit, QueuePlace};

/// An actor, and how many messages it has not handled yet.
#[derive(Debug)]
pub struct Mailbox<M> {
    actor: ActorRef<M>,
    queued: Arc<AtomicUsize>,
}

impl<M> Mailbox<M> {
    #[must_use]
    pub fn new(actor: ActorRef<M>) -> Self {
        Self { actor, queued: Arc::default() }
    }

    /// The actor.
    #[must_use]
    pub const fn actor(&self) -> &ActorRef<M> {
        &self.actor
    }

    /// Whether it is the mailbox of this actor.
    #[must_use]
    pub fn is_of(&self, actor: ActorId) -> bool {
        self.actor.get_id() == actor
    }

    /// How many messages are queued, with the one that is being handled.
    #[must_use]
    pub fn queued(&self) -> usize {
        self.queued.load(Ordering::Acquire)
    }

    /// Acquires a slot in the queue.
    ///
    /// # Errors
    /// [`Full`].
    pub fn permit(&self) -> Result<Permit, Full> {
        Permit::take(&self.queued)
    }
}

impl<M: Send + 'static> Mailbox<Queued<M>>
where
    Queued<M>: Message,
{
    /// Sends a message, which counts as queued until it is handled; returns whether the actor was there.
    pub(super) fn send(&self, message: M) -> bool {
        let queued = Queued::Message(message, Some(QueuePlace::take(&self.queued)));
        self.actor.cast(queued).is_ok()
    }

    /// Asks the actor to rest.
    pub(super) fn rest(&self) {
        // The actor may already have stopped.
        let _ = self.actor.cast(Queued::Rest(QueuePlace::take(&self.queued)));
    }
}

/// A mailbox entry of an actor that can rest.
#[derive(Debug)]
pub enum Queued<M> {
    /// A message. Timers and status queries are uncounted, so that they do not keep the actor alive.
    Message(M, Option<QueuePlace>),
    /// Nothing was sent for a while.
    Rest(QueuePlace),
}

impl<M> Queued<M> {
    /// A message that does not keep the actor alive.
    pub(crate) const fn uncounted(message: M) -> Self {
        Self::Message(message, None)
    }
}
