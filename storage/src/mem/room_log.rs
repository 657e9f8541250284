//! One room's log in memory, with indexes for folding its messages quickly.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound::{Excluded, Included, Unbounded},
};

use hubbub_protocol::{
    event::{Event, EventBody, EventKind, MessageContent},
    ids::{MessageKey, Seq, UserId},
    message::MessageState,
    time::Timestamp,
};

use crate::{
    append::NewEvent,
    error::StoreError,
    log::{MessagePage, NewestMessage, RecentKey, StoredEvent, Window},
};

/// The log of one room.
#[derive(Debug, Default)]
pub(super) struct RoomLog {
    events: BTreeMap<Seq, StoredEvent>,
    messages: BTreeSet<Seq>,
    /// Events by the message they are about.
    about: BTreeMap<Seq, Vec<Seq>>,
    purges: Vec<Seq>,
    keys: BTreeMap<(UserId, MessageKey), Seq>,
    /// The same keys indexed by message, for reading them newest first.
    keyed: BTreeMap<Seq, (UserId, MessageKey)>,
}

impl RoomLog {
    pub(super) fn head(&self) -> Seq {
        self.events.last_key_value().map_or(Seq(0), |(&seq, _)| seq)
    }

    pub(super) fn push(&mut self, event: &NewEvent) {
        let seq = event.seq;
        match event.kind {
            EventKind::MessageCreated => {
                self.messages.insert(seq);
            }
            EventKind::MessagesPurged => self.purges.push(seq),
            _ => {}
        }
        if let Some(target) = event.target {
            self.about.entry(target).or_default().push(seq);
        }
        if let Some(key) = event.key {
            self.keys.insert((event.by, key), seq);
            self.keyed.insert(seq, (event.by, key));
        }
        self.events.insert(seq, StoredEvent::from(event));
    }

    /// Replaces the title in the `thread.created` of a message, if it is `from`.
    pub(super) fn retitle(&mut self, message: Seq, from: &str, to: &str) {
        for seq in self.about.get(&message).into_iter().flatten() {
            if let Some(stored) = self.events.get_mut(seq)
                && let Ok(mut event) = decode(stored)
                && let EventBody::ThreadCreated { title, .. } = &mut event.body
                && title == from
            {
                to.clone_into(title);
                stored.push = event.encode();
            }
        }
    }

    /// Removes up to `limit` of the oldest events, none after `to`. Returns the seq up to which none is left.
    pub(super) fn remove_oldest(&mut self, to: Seq, limit: usize) -> Seq {
        let first = self.events.first_key_value().map_or(0, |(seq, _)| seq.0);
        let until = to.min(Seq(first.saturating_add(limit.max(1) as u64 - 1)));
        let later = self.about.range(..=until).flat_map(|(_, later)| later).filter_map(|seq| self.events.get(seq));
        let later: Vec<Event> = later.filter_map(|stored| decode(stored).ok()).collect();
        later.into_iter().for_each(|event| self.rewrite(&event.redacted()));
        self.events.retain(|seq, _| *seq > until);
        self.messages.retain(|seq| *seq > until);
        self.about.retain(|seq, _| *seq > until);
        self.purges.retain(|seq| *seq > until);
        self.keys.retain(|_, seq| *seq > until);
        self.keyed.retain(|seq, _| *seq > until);
        until
    }

    /// The events after `to` that gave a text or a title to a message up to `to`, newest first.
    pub(super) fn texts_after_cut(&self, to: Seq) -> Vec<Seq> {
        let later = self.events.values().rev().filter(|event| event.seq > to && event.kind.has_text());
        later.filter_map(|event| (decode(event).ok()?.target()? <= to).then_some(event.seq)).collect()
    }

    pub(super) fn rewrite(&mut self, event: &Event) {
        if let Some(stored) = self.events.get_mut(&event.seq) {
            stored.push = event.encode();
        }
    }

    /// An event as it was appended.
    pub(super) fn get(&self, seq: Seq) -> Option<&StoredEvent> {
        self.events.get(&seq)
    }

    /// An event as readers get it: without the text of a deleted message.
    pub(super) fn redacted(&self, seq: Seq) -> Option<StoredEvent> {
        let event = self.events.get(&seq)?;
        let words = Event::decode(&event.push).ok().filter(|_| event.kind.has_text());
        let gone = words.filter(|words| self.is_deleted(words.target().unwrap_or(seq), seq));
        let push = gone.map_or_else(|| event.push.clone(), |words| words.redacted().encode());
        Some(StoredEvent { push, ..event.clone() })
    }

    /// Whether the message text set by event `said` is gone, because the message was deleted or has since been
    /// purged.
    fn is_deleted(&self, message: Seq, said: Seq) -> bool {
        let about = self.about.get(&message).into_iter().flatten();
        let mut deletions = about.filter(|seq| self.events[seq].kind == EventKind::MessageDeleted);
        deletions.any(|seq| *seq > message) || self.is_purged(message, said)
    }

    fn is_purged(&self, message: Seq, since: Seq) -> bool {
        let Some(author) =
            self.events.get(&message).map(|event| event.by).filter(|_| self.messages.contains(&message))
        else {
            return false;
        };
        let later = self.purges.iter().filter(|purge| **purge > since.max(message));
        let mut bodies = later.filter_map(|purge| Event::decode(&self.events[purge].push).ok());
        bodies.any(|purge| match purge.body {
            EventBody::MessagesPurged { user, from, to } => {
                (from..=to).contains(&message) && user.is_none_or(|user| user == author)
            }
            _ => false,
        })
    }

    pub(super) fn after(&self, after: Seq, limit: usize) -> Vec<StoredEvent> {
        let range = self.events.range((Excluded(after), Unbounded));
        range.take(limit).filter_map(|(seq, _)| self.redacted(*seq)).collect()
    }

    pub(super) fn page(&self, window: Window, limit: usize) -> Result<MessagePage, StoreError> {
        // Positions before `split` are read backwards, the rest forwards.
        let (split, before_max, after_max) = match window {
            Window::Newest => (Unbounded, limit, 0),
            Window::Before(seq) => (Included(seq), limit, 0),
            Window::After(seq) => (Excluded(seq), 0, limit),
            Window::Around(seq) => (Included(seq), limit / 2, limit),
        };
        let until = match split {
            Included(seq) => Excluded(seq),
            Excluded(seq) => Included(seq),
            Unbounded => Unbounded,
        };
        let mut before = self.messages.range((Unbounded, until)).rev();
        let mut seqs: Vec<Seq> = before.by_ref().take(before_max).copied().collect();
        let more_before = before.next().is_some();
        seqs.reverse();
        let more_after = if split == Unbounded {
            false
        } else {
            let mut after = self.messages.range((split, Unbounded));
            seqs.extend(after.by_ref().take(after_max.min(limit - seqs.len())));
            after.next().is_some()
        };
        let messages = seqs.into_iter().filter_map(|seq| self.message(seq).transpose());
        Ok(MessagePage { messages: messages.collect::<Result<_, _>>()?, more_before, more_after })
    }

    pub(super) fn message(&self, seq: Seq) -> Result<Option<MessageState>, StoreError> {
        Ok(self.fold(seq)?.map(|(state, _)| state))
    }

    /// The message, and the event that pinned it if it is pinned.
    fn fold(&self, seq: Seq) -> Result<Option<(MessageState, Option<Seq>)>, StoreError> {
        let Some(event) = self.events.get(&seq).filter(|_| self.messages.contains(&seq)) else {
            return Ok(None);
        };
        let Some(mut state) = MessageState::begin(&decode(event)?) else {
            return Ok(None);
        };
        let mut pinned_by = None;
        let about = self.about.get(&seq).into_iter().flatten();
        let later: BTreeSet<Seq> = about.chain(&self.purges).copied().filter(|&later| later > seq).collect();
        for later in later {
            let was_pinned = state.pinned;
            state.apply(&decode(&self.events[&later])?);
            if !state.pinned {
                pinned_by = None;
            } else if !was_pinned {
                pinned_by = Some(later);
            }
        }
        Ok(Some((state, pinned_by)))
    }

    pub(super) fn pins(&self) -> Result<Vec<Seq>, StoreError> {
        let pinned = |seq: &Seq| self.events[seq].kind == EventKind::MessagePinned;
        let mut pins = BTreeMap::new();
        for (&message, about) in &self.about {
            if !about.iter().any(pinned) {
                continue;
            }
            if let Some((_, Some(by))) = self.fold(message)? {
                pins.insert(by, message);
            }
        }
        Ok(pins.into_values().collect())
    }

    pub(super) fn edits(&self, seq: Seq, limit: usize) -> Vec<StoredEvent> {
        if !self.messages.contains(&seq) {
            return Vec::new();
        }
        let about = self.about.get(&seq).into_iter().flatten();
        let edits = about.filter(|seq| self.events[seq].kind == EventKind::MessageEdited);
        let seqs = std::iter::once(&seq).chain(edits).take(limit);
        seqs.filter_map(|seq| self.redacted(*seq)).collect()
    }

    pub(super) fn recent_keys(&self, since: Timestamp, limit: usize) -> Vec<RecentKey> {
        let newest = self.keyed.iter().rev();
        let recent = newest.map(|(&seq, &(by, key))| self.recent_key(seq, by, key));
        recent.take_while(|known| known.ts >= since).take(limit).collect()
    }

    pub(super) fn latest_keys(&self, since: Timestamp, before: Seq, limit: usize) -> Vec<(UserId, MessageKey)> {
        let mut latest = BTreeMap::new();
        for known in self.recent_keys(since, usize::MAX) {
            if known.seq < before && known.key.unix_ms().is_some() {
                let key = latest.entry(known.by).or_insert(known.key.0);
                *key = known.key.0.max(*key);
            }
        }
        latest.into_iter().map(|(by, key)| (by, MessageKey(key))).take(limit).collect()
    }

    pub(super) fn find_key(&self, by: UserId, key: MessageKey, since: Timestamp) -> Option<RecentKey> {
        let seq = *self.keys.get(&(by, key))?;
        Some(self.recent_key(seq, by, key)).filter(|known| known.ts >= since)
    }

    fn recent_key(&self, seq: Seq, by: UserId, key: MessageKey) -> RecentKey {
        let ts = self.events[&seq].ts;
        RecentKey { by, key, seq, ts }
    }

    /// Messages that are not deleted, newest first.
    fn not_deleted(&self) -> impl Iterator<Item = &StoredEvent> {
        let not_deleted = self.messages.iter().rev().filter(|seq| !self.is_deleted(**seq, **seq));
        not_deleted.map(|seq| &self.events[seq])
    }

    pub(super) fn count(&self) -> (u64, Option<Timestamp>) {
        let last = self.not_deleted().next().and_then(|last| self.message(last.seq).ok()?);
        let page = || self.page(Window::Newest, MessagePage::DATED_BY).ok()?.last_written_at();
        let earlier = last.as_ref().filter(|last| last.written_at() != last.ts).and_then(|_| page());
        (self.not_deleted().count() as u64, last.as_ref().map(MessageState::written_at).max(earlier))
    }

    pub(super) fn newest(&self) -> NewestMessage {
        let mut not_deleted = self.not_deleted().filter(|message| !MessageContent::is_backdated_in(&message.push));
        let Some(StoredEvent { seq, by, .. }) = not_deleted.next() else { return NewestMessage::default() };
        let other = not_deleted.map_while(|other| (other.seq.0 + NewestMessage::REACH > seq.0).then_some(other));
        let other = other.filter(|other| other.by != *by).map(|other| other.seq).next();
        NewestMessage { seq: *seq, by: *by, by_others: other.unwrap_or_default() }
    }
}

fn decode(event: &StoredEvent) -> Result<Event, StoreError> {
    Event::decode(&event.push).map_err(|source| StoreError::Undecodable {
        room: event.room,
        seq: event.seq,
        source: source.into(),
    })
}
