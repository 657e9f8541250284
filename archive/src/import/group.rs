//! Builds the events for one room's part of a batch, once the first seq is known. Pure.
//!
//! # Invariants
//!
//! * A message is followed by its deletion, its reactions in archive order, its pin and its thread, with nothing
//!   else before the next message. This lets an export distinguish them from later changes.
//! * Each message comes with its import record, and each thread with its room.

use hubbub_actors::room::ImportedEvent;
use hubbub_protocol::{
    event::{EventBody, Imported, MessageContent},
    ids::Seq,
    room::Parent,
    time::Timestamp,
};
use hubbub_storage::{Effect, effect::ImportKind};

use super::{
    import_notes,
    plan::{Group, Item, ReplyTarget},
};
use crate::convert::emoji;

/// Builds the events of a group, with their facts.
#[must_use]
pub fn build(group: &Group, first: Seq) -> (Vec<ImportedEvent>, Vec<Effect>) {
    let mut events: Vec<ImportedEvent> = Vec::with_capacity(group.items.len());
    let mut effects = Vec::with_capacity(group.items.len());
    let mut seqs: Vec<Seq> = Vec::with_capacity(group.items.len());
    for item in &group.items {
        let seq = Seq(first.0 + events.len() as u64);
        let reply_to = item.reply_to.map(|answers| match answers {
            ReplyTarget::Stored(seq) => seq,
            ReplyTarget::Within(place) => seqs[place],
        });
        seqs.push(seq);
        let ts = Timestamp::parse(&item.line.ts).unwrap_or_default();
        events.push(ImportedEvent {
            by: item.by,
            ts,
            key: Some(item.key),
            body: EventBody::MessageCreated(Box::new(created(item, reply_to))),
        });
        effects.extend(item.external_ids.iter().map(|name| Effect::PutImported {
            community: group.community,
            kind: ImportKind::Message,
            ext: name.clone(),
            id: group.room.raw(),
            seq,
        }));
        if item.line.is_deleted() {
            // So that it counts neither as a reply nor as unread.
            let body = EventBody::MessageDeleted { target: seq, reason: None };
            events.push(ImportedEvent { by: item.by, ts, key: None, body });
        }
        for (reaction, by) in item.line.reactions.iter().zip(&item.reactors) {
            let emoji = emoji::resolve(&reaction.emoji);
            let body = EventBody::ReactionAdded { target: seq, emoji, count: reaction.count };
            events.push(ImportedEvent { by: *by, ts, key: None, body });
        }
        if item.line.pinned && !item.line.is_deleted() {
            events.push(ImportedEvent {
                by: item.by,
                ts,
                key: None,
                body: EventBody::MessagePinned { target: seq },
            });
            effects.push(import_notes::pin(group.community, group.room, seq, true));
        }
        if let Some(thread) = &item.thread {
            let mut room = thread.room.clone();
            room.parent = Some(Parent { room: group.room, seq });
            let body = EventBody::ThreadCreated { target: seq, room: room.id, title: room.name.clone() };
            events.push(ImportedEvent { by: item.by, ts, key: None, body });
            effects.push(Effect::PutImported {
                community: group.community,
                kind: ImportKind::Thread,
                ext: thread.ext.clone(),
                id: room.id.raw(),
                seq: Seq(0),
            });
            effects.push(Effect::PutRoom(Box::new(room)));
        }
    }
    (events, effects)
}

fn created(item: &Item, reply_to: Option<Seq>) -> MessageContent {
    let line = &item.line;
    let called = line.reactions.iter().map(|reaction| &reaction.emoji);
    let as_they_are = called.clone().all(|name| emoji::resolve(name).to_archive() == name);
    let imported = Imported {
        id: line.id.clone(),
        ts: line.ts.clone(),
        user: None,
        reply_to: line.reply_to.clone(),
        thread: line.thread.clone(),
        kind: line.kind.clone(),
        bot: line.bot,
        edited: line.edited,
        mentions: !line.mentions.is_empty(),
        emoji: if as_they_are { Vec::new() } else { called.cloned().collect() },
    };
    let files = line.files.iter().filter_map(|file| file.stored.clone()).collect();
    MessageContent {
        text: line.text.clone(),
        reply_to,
        files,
        mentions: line.mentioned(),
        imported: Some(imported),
        ..MessageContent::default()
    }
}
