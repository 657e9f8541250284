//! Applies an archive's changes to previously imported messages: files, edits, deletions, reactions, pins, threads.
//!
//! # Invariants
//!
//! * Reactions and pins added by users of this community are kept.
//! * A change is stored with records of the states before and after it, so neither is mistaken for a newer state
//!   when its archive is imported again.

use std::collections::{BTreeMap, HashMap};

use futures_util::{StreamExt, TryStreamExt, stream};
use hubbub_actors::{peers::MetadataChange, room::ImportedEvent};
use hubbub_markup::parts;
use hubbub_protocol::{
    emoji::Emoji,
    error::Refusal,
    event::EventBody,
    ids::{RoomId, UserId},
    message::MessageState,
    room::{Parent, RoomKind},
    thread_title,
    time::Timestamp,
};
use hubbub_storage::{Effect, effect::ImportKind, metadata::Room};

use super::{
    completing::Completion,
    finding::Messages,
    import_notes,
    importer::Importer,
    matching::{ExistingMessage, Incoming},
    message_state::{ArchivedState, MessageChanges},
    name_cache,
    records::{import_record, new_room},
    storing::{ROOMS_AT_ONCE, archive_all},
};
use crate::{
    left_out::SkipReason,
    line::Line,
    names::{self, thread_name},
};

/// How a line differs from its stored message.
struct Change<'a> {
    incoming: &'a Incoming,
    existing: &'a ExistingMessage,
    state: &'a MessageState,
    archived: ArchivedState,
    changes: MessageChanges,
    completion: Option<Completion>,
    /// Whether the line's thread has to be started from the message.
    begins_thread: bool,
    /// What cannot be applied.
    left_out: Vec<SkipReason>,
}

/// The events and facts of all changes in one room.
#[derive(Default)]
struct StoredChanges {
    events: Vec<ImportedEvent>,
    effects: Vec<Effect>,
}

impl StoredChanges {
    fn event(&mut self, by: UserId, body: EventBody) {
        // The time of the change is unknown. The room keeps its newest message's timestamp, so that later imports
        // are not held back.
        self.events.push(ImportedEvent { by, ts: Timestamp::default(), key: None, body });
    }
}

impl Change<'_> {
    fn has_events(&self) -> bool {
        self.changes != MessageChanges::default() || self.begins_thread || self.completion.is_some()
    }
}

/// The first difference in a message's immutable fields.
fn immutable_difference(
    line: &Line,
    existing: &ExistingMessage,
    state: &MessageState,
    home: Option<RoomId>,
) -> Option<SkipReason> {
    if existing.user.as_ref().is_some_and(|user| *user != line.user) && !line.is_deleted() {
        return Some(SkipReason::Author);
    }
    // A local move takes precedence over the archive.
    if state.moved.is_some() {
        return None;
    }
    if home != Some(existing.parent_room) {
        return Some(SkipReason::Moved);
    }
    let from = state.imported.as_ref()?;
    let deleted = line.is_deleted() || from.kind.as_deref() == Some("deleted");
    let marks = from.reply_to != line.reply_to || from.bot != line.bot || from.kind != line.kind && !deleted;
    marks.then_some(SkipReason::Marks)
}

impl Importer {
    /// Applies lines to stored messages, each given with its index in `messages`.
    pub(super) async fn apply_changes(
        &mut self,
        mut known: Vec<(Incoming, usize)>,
        messages: &Messages,
    ) -> Result<(), Refusal> {
        let store = self.hub.store().clone();
        self.known.look_up_threads(&*store, known.iter().map(|(incoming, _)| &incoming.line)).await?;
        let (count, mut compared) = (known.len(), Vec::new());
        for (incoming, at) in &mut known {
            let Some((existing, state)) = messages.known.messages.get(*at).zip(messages.states.get(*at)) else {
                continue;
            };
            let completion = self.complete(incoming, existing, state).await?;
            let change = self.compare(incoming, existing, state, completion);
            if change.has_events() || !change.left_out.is_empty() {
                compared.push(change);
            }
        }
        let note = |change: &Change<'_>| change.archived.record_name(change.existing.room, change.existing.seq);
        let notes: Vec<String> = compared.iter().map(note).collect();
        // A repeated or older archive holds states that were applied before.
        let before = import_notes::recorded(&*store, self.community.id, &notes).await?;
        let mut changes = Vec::new();
        for (mut change, note) in compared.into_iter().zip(notes) {
            // The records say nothing about files, so the completion stays.
            if before.contains(&note) {
                (change.changes, change.begins_thread, change.left_out) = Default::default();
            }
            change.left_out.iter().for_each(|why| self.left_out.add(*why, change.incoming.number));
            if change.has_events() {
                changes.push(change);
            }
        }
        self.progress.skipped += (count - changes.len()) as u64;
        self.progress.changed += changes.len() as u64;
        if changes.is_empty() {
            return Ok(());
        }
        let named = |change: &Change<'_>| {
            let reacted = change.changes.added_reactions.iter().chain(&change.changes.removed_reactions);
            reacted.map(|(_, user)| user.clone()).collect::<Vec<_>>()
        };
        let people: Vec<String> = changes.iter().flat_map(named).collect();
        let people = name_cache::distinct(people.iter().map(String::as_str));
        let users = self.known.look_up_users(&*store, people).await?;
        self.make(name_cache::UnknownNames { rooms: Vec::new(), users }).await?;
        self.store_changes(changes).await
    }

    fn compare<'a>(
        &self,
        incoming: &'a Incoming,
        existing: &'a ExistingMessage,
        state: &'a MessageState,
        completion: Option<Completion>,
    ) -> Change<'a> {
        let line = &incoming.line;
        let mut left_out = Vec::new();
        let mut archived = ArchivedState::from_line(line);
        if state.imported.is_none() && !existing.written_here && !archived.deleted {
            // A replayed message was sent by a client, which sets no marks and splits long texts.
            let parts = parts::parts(&line.spelled_out());
            if parts.len() > 1 && parts.first() != Some(&existing.state.text) {
                left_out.push(SkipReason::InParts);
            }
            if parts.len() > 1 || [&*line.text, &line.spelled_out()].contains(&&*existing.state.text) {
                archived.text.clone_from(&existing.state.text);
                archived.edited = existing.state.edited;
            }
        }
        let mut changes = match &completion {
            Some(done) => ArchivedState { text: done.text.clone(), ..existing.state.clone() }.changes_to(&archived),
            None => existing.state.changes_to(&archived),
        };
        let mut begins_thread = false;
        let older = state.imported.as_ref().is_some_and(|from| from.edited) && !archived.edited;
        if existing.is_room_deleted {
            left_out = vec![SkipReason::RoomDeleted];
        } else if existing.written_here {
            left_out =
                if changes.deleted || changes.text.is_some() { vec![SkipReason::WrittenHere] } else { Vec::new() };
        } else if existing.state.deleted && !archived.deleted {
            left_out = vec![SkipReason::Deleted];
        } else if older && changes.text.is_some() {
            left_out = vec![SkipReason::Older];
        } else {
            left_out.extend(immutable_difference(line, existing, state, self.known.room(&line.room)));
            left_out.extend(changes.fewer_unnamed.then_some(SkipReason::FewerUnnamed));
            match self.begins_thread(line, existing, state) {
                Ok(begins) => begins_thread = begins,
                Err(why) if left_out.contains(&why) => {}
                Err(why) => left_out.push(why),
            }
            changes.fewer_unnamed = false;
            return Change { incoming, existing, state, archived, changes, completion, begins_thread, left_out };
        }
        let changes = MessageChanges::default();
        Change { incoming, existing, state, archived, changes, completion, begins_thread, left_out }
    }

    /// Whether the line's thread has to be started from its message.
    fn begins_thread(
        &self,
        line: &Line,
        existing: &ExistingMessage,
        state: &MessageState,
    ) -> Result<bool, SkipReason> {
        let from = state.imported.as_ref();
        if line.thread.is_none() || state.moved.is_some() || from.is_some_and(|from| from.thread == line.thread) {
            return Ok(false);
        }
        let current = state.thread.as_ref().map(|(thread, _)| *thread);
        match self.known.thread(line) {
            Some(thread) if thread == existing.room || Some(thread) == current => Ok(false),
            None if existing.room == existing.parent_room => Ok(!state.deleted && !line.is_deleted()),
            _ => Err(SkipReason::Moved),
        }
    }

    async fn store_changes(&mut self, changes: Vec<Change<'_>>) -> Result<(), Refusal> {
        let mut rooms: BTreeMap<RoomId, StoredChanges> = BTreeMap::new();
        let mut started = HashMap::new();
        let threads = changes.iter().filter(|change| change.begins_thread).map(|change| &change.incoming.line);
        let threads = threads.filter_map(|line| Some((line.room.as_str(), line.thread.as_deref()?)));
        let recorded = self.known.find_threads(&**self.hub.store(), ImportKind::Title, threads).await?;
        let mut prepared = HashMap::new();
        for (name, room) in recorded {
            prepared.insert(name, name_cache::room(&**self.hub.store(), room).await?);
        }
        for change in changes {
            let stored = rooms.entry(change.existing.room).or_default();
            self.add_events(&change, stored);
            if change.begins_thread {
                self.begin_thread(&change, stored, &mut started, &mut prepared);
            }
        }
        self.progress.threads += started.len() as u64;
        let hub = self.hub.clone();
        let renamed = rooms.values().flat_map(|stored| &stored.effects).filter_map(|effect| match effect {
            Effect::ForgetName { room, .. } | Effect::RetitleThread { thread: room, .. } => {
                Some(MetadataChange::Room { room: *room, community: Some(self.community.id) })
            }
            _ => None,
        });
        let renamed: Vec<MetadataChange> = renamed.collect();
        let stored = rooms.into_iter().map(|(room, stored)| {
            let hub = hub.clone();
            async move { archive_all(&hub, room, stored.events, stored.effects).await }
        });
        let _: Vec<()> = stream::iter(stored).buffer_unordered(ROOMS_AT_ONCE).try_collect().await?;
        if !renamed.is_empty() {
            self.communities.changed(renamed).await;
        }
        self.known.learn_threads(started);
        Ok(())
    }

    /// Adds a change's events, and the records that mark it as applied.
    fn add_events(&self, change: &Change<'_>, stored: &mut StoredChanges) {
        let Change { existing, state, archived, changes, completion, .. } = change;
        let (target, community) = (existing.seq, self.community.id);
        let stored_emoji = |wanted: &Emoji| state.as_reacted(wanted).clone();
        let user = |name: &String| self.known.user(name).unwrap_or(self.community.owner);
        if changes.deleted {
            stored.event(state.by, EventBody::MessageDeleted { target, reason: None, moved_to: None });
            if let Some((room, name)) = state.thread.clone().filter(|_| state.has_named_thread()) {
                stored.effects.push(Effect::ForgetName { room, name });
            }
        }
        if let Some(text) = changes.text.as_ref().or(completion.as_ref().map(|done| &done.text))
            && let Some((thread, from)) = state.thread.clone()
            && let Some(to) = thread_title::updated(&from, &[&state.text], text, |_| None)
        {
            let parent = Parent { room: existing.room, seq: target };
            stored.effects.push(Effect::RetitleThread { thread, parent, from, to });
        }
        if let Some(Completion { text, files }) = completion {
            stored
                .event(state.by, EventBody::MessageCompleted { target, text: text.clone(), files: files.clone() });
        }
        if let Some(text) = changes.text.clone() {
            stored.event(
                state.by,
                EventBody::MessageEdited { target, text, mentions: change.incoming.line.mentioned() },
            );
        }
        for (emoji, name) in &changes.removed_reactions {
            stored.event(user(name), EventBody::ReactionRemoved { target, emoji: stored_emoji(emoji) });
        }
        for (emoji, name) in &changes.added_reactions {
            stored.event(user(name), EventBody::ReactionAdded { target, emoji: stored_emoji(emoji), count: None });
        }
        for (emoji, count) in &changes.unnamed {
            let body = EventBody::ReactionAdded { target, emoji: stored_emoji(emoji), count: Some(*count) };
            stored.event(self.community.owner, body);
        }
        if let Some(pinned) = changes.pinned {
            let body = match pinned {
                true => EventBody::MessagePinned { target },
                false => EventBody::MessageUnpinned { target },
            };
            if state.pinned != pinned {
                stored.event(state.by, body);
            }
            stored.effects.push(import_notes::pin(community, existing.room, existing.seq, pinned));
        }
        for applied in [&existing.state, archived] {
            stored.effects.push(import_notes::state(
                community,
                applied.record_name(existing.room, existing.seq),
                existing.room,
            ));
        }
    }

    /// Starts a thread from a message, with the title that was imported before the thread, if there is one.
    fn begin_thread(
        &self,
        change: &Change<'_>,
        stored: &mut StoredChanges,
        started: &mut HashMap<String, RoomId>,
        prepared: &mut HashMap<String, Room>,
    ) {
        let Change { incoming, existing, state, .. } = change;
        let Some(thread) = &incoming.line.thread else { return };
        let name = thread_name(existing.parent_room, thread);
        if started.contains_key(&name) {
            return;
        }
        if let Some((current, _)) = &state.thread {
            // The message already has a thread, made here or by a replay: use it.
            started.insert(name.clone(), *current);
            stored.effects.push(import_record(&self.community, ImportKind::Thread, name, current.raw()));
            return;
        }
        let title = || names::title_of(&incoming.line.text);
        let new_thread = || new_room(&self.hub, &self.community, RoomKind::Thread, title(), None);
        let mut room = prepared.remove(&name).unwrap_or_else(new_thread);
        room.parent = Some(Parent { room: existing.room, seq: existing.seq });
        room.created_at = room.created_at.min(state.written_at());
        started.insert(name.clone(), room.id);
        let body = EventBody::ThreadCreated { target: existing.seq, room: room.id, title: room.name.clone() };
        stored.event(state.by, body);
        stored.effects.push(import_record(&self.community, ImportKind::Thread, name, room.id.raw()));
        stored.effects.push(Effect::PutRoom(Box::new(room)));
    }
}
