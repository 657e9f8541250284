//! Builds the events for one room's part of a batch, once the first seq is known. Pure.
//!
//! # Invariants
//!
//! * A message is followed by its deletion, its reactions in archive order, its votes, its pin and its thread, with nothing
//!   else before the next message. This lets an export distinguish them from later changes.
//! * Each message comes with its import record, and each thread with its room.

use hubbub_actors::room::ImportedEvent;
use hubbub_protocol::{
    event::{EventBody, Forwarded, Imported, MessageContent},
    ids::{RoomId, Seq},
    poll::{Poll, PollState},
    room::Parent,
    time::Timestamp,
};
use hubbub_storage::{Effect, effect::ImportKind};

use super::{
    import_notes,
    plan::{Group, Item, ReplyTarget},
};
use crate::convert::emoji;

/// The seqs of these messages when the first gets `first`.
pub fn seqs(items: &[Item], first: Seq) -> impl Iterator<Item = Seq> {
    items.iter().scan(first, |next, Item { line, thread, .. }| {
        let events = 1
            + usize::from(line.is_deleted() || line.pinned)
            + line.reactions.len()
            + line.votes().len()
            + usize::from(thread.is_some());
        Some(std::mem::replace(next, Seq(next.0 + events as u64)))
    })
}

/// Builds the events of `count` messages of a group, with their facts. `stored` has the seqs of the messages before them.
#[must_use]
pub fn build_part(group: &Group, stored: &[Seq], count: usize, first: Seq) -> (Vec<ImportedEvent>, Vec<Effect>) {
    let items = &group.items[stored.len()..][..count];
    let mut events: Vec<ImportedEvent> = Vec::with_capacity(count);
    let mut effects = Vec::with_capacity(count);
    let seqs: Vec<Seq> = stored.iter().copied().chain(seqs(items, first)).collect();
    for (item, &seq) in items.iter().zip(&seqs[stored.len()..]) {
        debug_assert_eq!(seq.0, first.0 + events.len() as u64);
        let reply_to = item.reply_to.map(|answers| match answers {
            ReplyTarget::Stored(seq) => seq,
            ReplyTarget::Within(place) => seqs[place],
        });

        let ts = Timestamp::parse(&item.line.ts).unwrap_or_default();
        let content = created(item, (group.room, seq), reply_to);
        let mut poll = content.poll.clone().map(PollState::new);
        events.push(ImportedEvent {
            by: item.by,
            ts,
            key: Some(item.key),
            body: EventBody::MessageCreated(Box::new(content)),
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
            let body = EventBody::MessageDeleted { target: seq, reason: None, moved_to: None };
            events.push(ImportedEvent { by: item.by, ts, key: None, body });
        }
        for (reaction, by) in item.line.reactions.iter().zip(&item.reactors) {
            let emoji = emoji::resolve(&reaction.emoji);
            let body = EventBody::ReactionAdded { target: seq, emoji, count: reaction.count };
            events.push(ImportedEvent { by: *by, ts, key: None, body });
        }
        for (vote, by) in item.line.votes().iter().zip(&item.voters) {
            let Some(poll) = &mut poll else { break };
            let (counts, voters) = poll.totals_with(*by, &vote.answers);
            poll.vote(*by, &vote.answers);
            let body = EventBody::PollVoted { target: seq, answers: vote.answers.clone(), counts, voters };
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
            // Lists of threads go by this time until there is a reply.
            room.created_at = room.created_at.min(ts);
            let body = EventBody::ThreadCreated { target: seq, room: room.id, title: room.name.clone() };
            events.push(ImportedEvent { by: item.by, ts, key: None, body });
            effects.extend(thread.ext.clone().map(|ext| Effect::PutImported {
                community: group.community,
                kind: ImportKind::Thread,
                ext,
                id: room.id.raw(),
                seq: Seq(0),
            }));
            effects.push(Effect::PutRoom(Box::new(room)));
        }
    }
    (events, effects)
}

fn created(item: &Item, (room, seq): (RoomId, Seq), reply_to: Option<Seq>) -> MessageContent {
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
    let poll = line.poll.as_ref().map(|poll| Poll {
        answers: poll.answers.clone(),
        multiple: poll.multiple,
        closes_at: poll.closes_at,
    });
    // The original may not be in the archive, so a forward points to itself.
    let forwarded = line.forwarded.as_ref().zip(item.forwarded_from).map(|(from, by)| Forwarded {
        room,
        seq,
        by,
        ts: Timestamp::parse(&from.ts).unwrap_or_default(),
        from_thread: false,
    });
    MessageContent {
        poll,
        forwarded,
        text: line.text.clone(),
        reply_to,
        files,
        mentions: line.mentioned(),
        imported: Some(imported),
        ..MessageContent::default()
    }
}
