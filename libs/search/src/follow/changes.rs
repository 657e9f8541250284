//! Maps events to the current state of the messages that they changed.

use std::{
    collections::{BTreeSet, HashMap},
    panic::{AssertUnwindSafe, catch_unwind},
    sync::Arc,
};

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{RoomId, Seq},
    message::MessageState,
    thread_title::RETITLED,
};
use hubbub_storage::{StoreError, StoredEvent, Window};

use super::Follower;
use crate::{
    document::{Document, Key, Place},
    source::MessageSource,
};

/// Messages read at once.
const PAGE: usize = 100;
/// Minimum number of nearby messages in a room to read as one page.
const NEAR_MIN: usize = 3;

/// A message that changed.
#[derive(Debug)]
pub(super) struct Changed {
    pub(super) key: Key,
    /// Its current searchable form.
    pub(super) document: Option<Document>,
    /// Whether an older version may be indexed.
    pub(super) replaces: bool,
}

/// The combined effect of a run of events.
#[derive(Debug, Default)]
struct Effects {
    /// New messages, with later events applied.
    created: HashMap<Key, MessageState>,
    /// Older messages that changed.
    touched: BTreeSet<Key>,
    /// Ranges of messages that were deleted together.
    purged: Vec<(RoomId, Seq, Seq)>,
    /// Where retention has cut rooms. Their messages may have left the store already.
    cuts: Vec<(RoomId, Seq)>,
    renamed: Vec<RoomId>,
}

impl Effects {
    fn of(events: &[StoredEvent]) -> Self {
        let mut effects = Self::default();
        for stored in events {
            match Event::decode(&stored.push) {
                Ok(event) => effects.add(&event),
                Err(error) => {
                    tracing::debug!(room.id = %stored.room, seq = %stored.seq, %error, "skipping an undecodable event");
                }
            }
        }
        effects
    }

    fn add(&mut self, event: &Event) {
        let room = event.room;
        match &event.body {
            EventBody::MessageCreated(_) => {
                self.created.extend(MessageState::begin(event).map(|message| ((room, event.seq), message)));
            }
            EventBody::MessagesPurged { from, to, .. } => {
                self.created
                    .values_mut()
                    .filter(|message| message.room == room)
                    .for_each(|message| message.apply(event));
                match event.body.cut() {
                    Some(to) => self.cuts.push((room, to)),
                    None => self.purged.push((room, *from, *to)),
                }
            }
            EventBody::RoomUpdated { changed }
                if ["name", RETITLED].into_iter().any(|key| changed.contains_key(key)) =>
            {
                self.renamed.push(room)
            }
            body => {
                let Some(target) = body.target() else { return };
                match self.created.get_mut(&(room, target)) {
                    Some(message) => message.apply(event),
                    None => {
                        self.touched.insert((room, target));
                    }
                }
            }
        }
    }
}

impl Follower {
    /// The messages that `events` changed, and the rooms that they renamed.
    pub(super) async fn changes(
        &self,
        events: Vec<StoredEvent>,
    ) -> Result<(Vec<Changed>, Vec<RoomId>), StoreError> {
        let mut effects = self.compute(move || Effects::of(&events)).await?;
        let renamed = std::mem::take(&mut effects.renamed);
        self.cuts.lock().extend(std::mem::take(&mut effects.cuts));
        Ok((self.changed_by(effects).await?, renamed))
    }

    /// Reads the current state of these messages.
    pub(super) async fn reread(&self, touched: BTreeSet<Key>) -> Result<Vec<Changed>, StoreError> {
        self.changed_by(Effects { touched, ..Effects::default() }).await
    }

    async fn changed_by(&self, effects: Effects) -> Result<Vec<Changed>, StoreError> {
        let (store, Effects { created, mut touched, purged, .. }) = (&*self.store, effects);
        touched.retain(|key| !created.contains_key(key));
        let mut changed: Vec<Changed> = Vec::new();
        let mut messages: Vec<(MessageState, bool)> =
            created.into_values().map(|message| (message, false)).collect();
        for (key, message) in present(store, touched).await? {
            match message {
                Some(message) => messages.push((message, true)),
                None => changed.push(Changed { key, document: None, replaces: true }),
            }
        }
        for (room, from, to) in purged {
            messages.extend(range(store, room, from, to).await?.into_iter().map(|message| (message, true)));
        }
        let states: Vec<&MessageState> = messages.iter().map(|(message, _)| message).collect();
        let places = self.places.of(store, &states).await?;
        let documents = move || -> Vec<Changed> {
            let placed = messages.iter().zip(&places);
            placed.map(|((message, replaces), place)| document(message, place.as_ref(), *replaces)).collect()
        };
        changed.extend(self.compute(documents).await?);
        Ok(changed)
    }

    /// Runs `work` at the lowest priority. As soon as a search waits for it, it is run again at normal priority: a busy
    /// machine may not get to the first run for a long time.
    async fn compute<T: Send + 'static>(
        &self,
        work: impl Fn() -> T + Send + Sync + 'static,
    ) -> Result<T, StoreError> {
        let work = Arc::new(work);
        let in_background = work.clone();
        let done = tokio::select! {
            biased;
            () = self.rounds.urgent() => None,
            done = self.analysing.run(move || in_background()) => done,
        };
        if let Some(done) = done {
            return Ok(done);
        }
        let done = tokio::task::spawn_blocking(move || work()).await;
        done.map_err(|panic| StoreError::Read { what: "the texts of messages", source: panic.into() })
    }
}

/// The searchable form of a message. A failure to analyse one must not stop the others from being indexed.
fn document(message: &MessageState, place: Option<&Place>, replaces: bool) -> Changed {
    let key = (message.room, message.seq);
    let document = catch_unwind(AssertUnwindSafe(|| place.and_then(|place| Document::of(message, place))));
    let document = document.unwrap_or_else(|_| {
        tracing::error!(room.id = %key.0, seq = %key.1, "a message cannot be searched: please report its text");
        None
    });
    Changed { key, document, replaces }
}

/// The present state of each message.
async fn present(
    store: &dyn MessageSource,
    keys: BTreeSet<Key>,
) -> Result<Vec<(Key, Option<MessageState>)>, StoreError> {
    let keys: Vec<Key> = keys.into_iter().collect();
    let (mut present, mut rest) = (Vec::with_capacity(keys.len()), &keys[..]);
    while let Some(&(room, first)) = rest.first() {
        let is_near = |key: &Key| key.0 == room && key.1.0 < first.0 + PAGE as u64;
        let (near, after) = rest.split_at(rest.partition_point(is_near));
        rest = after;
        if near.len() < NEAR_MIN {
            for key in near {
                present.push((*key, store.message(key.0, key.1).await?));
            }
            continue;
        }
        let page = store.messages(room, Window::After(Seq(first.0.saturating_sub(1))), PAGE).await?;
        let mut page: HashMap<Seq, MessageState> =
            page.messages.into_iter().map(|message| (message.seq, message)).collect();
        present.extend(near.iter().map(|key| (*key, page.remove(&key.1))));
    }
    Ok(present)
}

/// The messages of a room from one seq to another.
async fn range(
    store: &dyn MessageSource,
    room: RoomId,
    from: Seq,
    to: Seq,
) -> Result<Vec<MessageState>, StoreError> {
    let (mut messages, mut after) = (Vec::new(), Seq(from.0.saturating_sub(1)));
    loop {
        let page = store.messages(room, Window::After(after), PAGE).await?.messages;
        let Some(last) = page.last().map(|message| message.seq) else { return Ok(messages) };
        messages.extend(page.into_iter().filter(|message| message.seq <= to));
        if last >= to {
            return Ok(messages);
        }
        after = last;
    }
}
