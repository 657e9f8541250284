//! Finds actors by key and routes messages to them.
//!
//! An actor that is idle for a few seconds *rests*: it stops, which frees most of its memory, and its state is kept.
//! The next message starts a new actor with that state, unless the state can handle it alone. This is transparent to
//! senders.
//!
//! * [`actor`] the actor that holds such a state.
//! * [`Mailbox`] and [`Stripes`] serve rooms and relays too, which never rest.
//!
//! # Invariants
//!
//! * A key has at most one actor: it is started, sent to, put to rest and removed under one lock.
//! * Messages of one sender arrive in the order in which they were sent.
//! * An actor rests or retires only while nothing is queued for it, so nothing is sent to one that has decided to end.

pub mod actor;
mod mailbox;
pub mod message;
mod stripes;

use std::{
    collections::hash_map::Entry as Place,
    fmt::Debug,
    sync::atomic::{AtomicU32, Ordering},
};

use ractor::{ActorId, ActorRef};

use self::message::{Index, Resting};
pub use self::{
    mailbox::{Mailbox, Queued},
    message::{ActorMessage, NotHere, Pushes},
    stripes::{Key, Stripes},
};
use crate::observed::{self, Observed};

/// Idle rounds, one per second, before an actor rests. Waking costs about 30 µs, which an occasional sender should not
/// pay for every message.
const IDLE_ROUNDS: u32 = 5;

fn send_all(pushes: &Pushes) {
    pushes.iter().for_each(|(connection, frame)| connection.ephemeral(frame));
}

/// A running actor or its resting state.
#[derive(Debug)]
struct Entry<M: ActorMessage> {
    info: M::Info,
    active: Option<Mailbox<Queued<M>>>,
    resting: Option<Box<dyn Resting<M>>>,
    /// The round of its last message.
    used: u32,
}

impl<M: ActorMessage> Entry<M> {
    fn new(info: M::Info, state: Box<dyn Resting<M>>) -> Self {
        Self { info, active: None, resting: Some(state), used: 0 }
    }

    /// Sends to the actor, which is started first unless the state handles the message alone.
    fn send(&mut self, round: u32, message: M) -> Result<Pushes, NotHere> {
        self.used = round;
        if let Some(pushes) = self.resting.as_ref().and_then(|state| state.handle_resting(&message)) {
            return Ok(pushes);
        }
        if let Some(state) = self.resting.take() {
            self.active = Some(Mailbox::new(state.wake()));
        }
        // It fails only when the actor has just died: its supervisor clears the entry.
        let sent = self.active.as_ref().is_some_and(|active| active.send(message));
        if sent { Ok(Pushes::new()) } else { Err(NotHere) }
    }

    fn is_of(&self, actor: ActorId) -> bool {
        self.active.as_ref().is_some_and(|active| active.is_of(actor))
    }
}

#[derive(Debug)]
pub struct Registry<M: ActorMessage> {
    entries: Stripes<M::Key, Entry<M>>,
    /// Its lock is taken after that of an entry, never before.
    index: M::Index,
    round: AtomicU32,
}

impl<M: ActorMessage> Default for Registry<M> {
    fn default() -> Self {
        Self { entries: Stripes::default(), index: M::Index::default(), round: AtomicU32::new(0) }
    }
}

impl<M: ActorMessage> Registry<M> {
    /// Inserts a state unless the key exists; returns whether it did. The first message starts the actor.
    #[must_use]
    pub(crate) fn insert(&self, key: M::Key, info: M::Info, state: Box<dyn Resting<M>>) -> bool {
        let mut entries = self.entries.lock(key);
        let Place::Vacant(place) = entries.entry(key) else { return false };
        self.index.insert(key, &info);
        place.insert(Entry::new(info, state));
        true
    }

    /// Removes a finished actor, even if messages are queued.
    pub(crate) fn remove(&self, key: M::Key) {
        let mut entries = self.entries.lock(key);
        if let Some(entry) = entries.remove(&key) {
            self.index.remove(key, &entry.info);
        }
    }

    /// Removes an actor if its queue is empty; returns whether it did.
    pub(crate) fn retire(&self, key: M::Key) -> bool {
        let mut entries = self.entries.lock(key);
        if entries.get(&key).and_then(|entry| entry.active.as_ref()).map_or(0, Mailbox::queued) > 0 {
            return false;
        }
        if let Some(entry) = entries.remove(&key) {
            self.index.remove(key, &entry.info);
        }
        true
    }

    /// Removes a failed actor.
    pub(crate) fn failed(&self, actor: ActorId) {
        for mut entries in self.entries.all() {
            let key = entries.iter().find(|(_, entry)| entry.is_of(actor)).map(|(key, _)| *key);
            if let Some((key, entry)) = key.and_then(|key| Some((key, entries.remove(&key)?))) {
                self.index.remove(key, &entry.info);
                return;
            }
        }
    }

    /// Sends to an actor that is in memory.
    ///
    /// # Errors
    /// [`NotHere`].
    pub fn send(&self, key: M::Key, message: M) -> Result<(), NotHere> {
        let sent = match self.entries.lock(key).get_mut(&key) {
            Some(entry) => entry.send(self.round(), message),
            None => Err(NotHere),
        };
        sent.map(|pushes| send_all(&pushes))
    }

    /// Sends to an actor; one that is not in memory begins with the state that `fresh` makes.
    pub(crate) fn send_or_insert(
        &self,
        key: M::Key,
        fresh: impl FnOnce() -> (M::Info, Box<dyn Resting<M>>),
        message: M,
    ) {
        let mut entries = self.entries.lock(key);
        let entry = entries.entry(key).or_insert_with(|| {
            let (info, state) = fresh();
            self.index.insert(key, &info);
            Entry::new(info, state)
        });
        let sent = entry.send(self.round(), message);
        drop(entries);
        // A resting state has no queue, so these pushes overtake nothing.
        let _ = sent.map(|pushes| send_all(&pushes));
    }

    /// Stores the state of a stopping actor, or returns it if further messages are queued.
    fn rest<S: Resting<M> + 'static>(&self, key: M::Key, state: Box<S>) -> Result<(), Box<S>> {
        let mut entries = self.entries.lock(key);
        let Some(entry) = entries.get_mut(&key) else { return Err(state) };
        if entry.active.take_if(|active| active.queued() <= 1).is_none() {
            return Err(state);
        }
        entry.resting = Some(state);
        Ok(())
    }

    /// Puts actors to rest that have been idle for [`IDLE_ROUNDS`] and pass `may_rest`. Called once per round.
    pub(crate) fn rest_if_idle(&self, may_rest: impl Fn(&M::Info) -> bool) {
        let round = self.round.fetch_add(1, Ordering::Relaxed).wrapping_add(1);
        for mut entries in self.entries.all() {
            for entry in entries.values_mut().filter(|entry| round.wrapping_sub(entry.used) >= IDLE_ROUNDS) {
                if let Some(active) = entry.active.as_ref().filter(|_| may_rest(&entry.info)) {
                    entry.used = round;
                    active.rest();
                }
            }
        }
    }

    fn round(&self) -> u32 {
        self.round.load(Ordering::Relaxed)
    }

    /// The secondary index.
    pub(crate) const fn index(&self) -> &M::Index {
        &self.index
    }

    /// Applies `read` to an actor's info.
    pub(crate) fn with_info<T>(&self, key: M::Key, read: impl FnOnce(&M::Info) -> T) -> Option<T> {
        self.entries.lock(key).get(&key).map(|entry| read(&entry.info))
    }

    /// Applies `read` to every actor's info, and collects the `Some` results.
    pub(crate) fn filter_map<T>(&self, read: impl Fn(M::Key, &M::Info) -> Option<T>) -> Vec<T> {
        let mut found = Vec::new();
        for entries in self.entries.all() {
            found.extend(entries.iter().filter_map(|(key, entry)| read(*key, &entry.info)));
        }
        found
    }

    /// The keys of all in memory.
    #[must_use]
    pub fn keys(&self) -> Vec<M::Key> {
        self.filter_map(|key, _| Some(key))
    }

    /// The number of entries, including resting ones.
    #[must_use]
    pub fn count(&self) -> usize {
        self.entries.all().map(|entries| entries.len()).sum()
    }

    /// The number of running actors.
    #[must_use]
    pub fn awake(&self) -> usize {
        self.entries.all().map(|entries| entries.values().filter(|entry| entry.active.is_some()).count()).sum()
    }

    /// An entry's status, from its resting state or its actor.
    pub async fn observe(&self, key: M::Key) -> Observed<M::Status> {
        let actor = match self.status_or_actor(key) {
            Ok(status) => return status,
            Err(actor) => actor,
        };
        match observed::query_actor(Some(actor), |reply| Queued::uncounted(M::observe(reply))).await {
            // The actor stopped or went to rest during the query.
            Observed::NotHere => self.status_or_actor(key).unwrap_or(Observed::Silent),
            status => status,
        }
    }

    fn status_or_actor(&self, key: M::Key) -> Result<Observed<M::Status>, ActorRef<Queued<M>>> {
        let entries = self.entries.lock(key);
        let Some(entry) = entries.get(&key) else { return Ok(Observed::NotHere) };
        match (&entry.resting, &entry.active) {
            (Some(state), _) => Ok(Observed::Here(state.status())),
            (None, Some(active)) => Err(active.actor().clone()),
            (None, None) => Ok(Observed::NotHere),
        }
    }
}
