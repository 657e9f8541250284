//! A page that is folded from a tail equals the page from the store.

use hubbub_protocol::{
    emoji::Emoji,
    event::{Event, EventBody, MessageContent},
    frame::Frame,
    ids::{Epoch, MessageKey, NodeId, ShardSeq, UserId},
    shard::ShardId,
    text::Mentions,
    time::Timestamp,
};
use hubbub_storage::{AppendBatch, AppendOutcome, LogStore as _, MemStore, NewEvent, ShardAppend, Window};
use proptest::prelude::*;

use super::*;

/// A generated operation: a new message, or a change to an earlier one.
#[derive(Debug, Clone, Copy)]
enum Operation {
    Posted,
    Edited(usize),
    Deleted(usize),
    Reacted(usize),
    Unreacted(usize),
    Purged(usize, usize),
}

fn operation() -> impl Strategy<Value = Operation> {
    let back = 0..12_usize;
    prop_oneof![
        4 => Just(Operation::Posted),
        1 => back.clone().prop_map(Operation::Edited),
        1 => back.clone().prop_map(Operation::Deleted),
        1 => back.clone().prop_map(Operation::Reacted),
        1 => back.clone().prop_map(Operation::Unreacted),
        1 => (back.clone(), back).prop_map(|(one, other)| Operation::Purged(one, other)),
    ]
}

const ROOM: RoomId = RoomId::from_raw(5);

fn body(operation: Operation, messages: &[Seq]) -> EventBody {
    let at = |back: usize| messages.iter().rev().nth(back).copied().unwrap_or(Seq(1));
    let emoji = || Emoji::parse("👍").expect("an emoji");
    match operation {
        Operation::Posted => {
            EventBody::MessageCreated(Box::new(MessageContent { text: "hi".into(), ..MessageContent::default() }))
        }
        Operation::Edited(back) => {
            EventBody::MessageEdited { target: at(back), text: "edited".into(), mentions: Mentions::default() }
        }
        Operation::Deleted(back) => EventBody::MessageDeleted { target: at(back), reason: None, moved_to: None },
        Operation::Reacted(back) => EventBody::ReactionAdded { target: at(back), emoji: emoji(), count: None },
        Operation::Unreacted(back) => EventBody::ReactionRemoved { target: at(back), emoji: emoji() },
        Operation::Purged(one, other) => {
            EventBody::MessagesPurged { user: None, from: at(one.max(other)), to: at(one.min(other)) }
        }
    }
}

async fn pages_agree(all: Vec<Operation>, from: usize, limit: usize) {
    let store = MemStore::new();
    store.activate(&[(ShardId(0), Epoch(1))], NodeId(1)).await.expect("a write");
    let (mut messages, mut events) = (Vec::new(), Vec::new());
    for (seq, operation) in (1..).map(Seq).zip(all) {
        let body = body(operation, &messages);
        if matches!(operation, Operation::Posted) {
            messages.push(seq);
        }
        let ts = Timestamp(i64::try_from(seq.0).expect("few"));
        let key = Some(MessageKey(uuid::Uuid::now_v7())).filter(|_| matches!(operation, Operation::Posted));
        let event = Event { room: ROOM, seq, ts, by: UserId::from_raw(1), key, body };
        let push = Frame::event(&event).payload_bytes();
        events.push((seq, push.clone()));
        let batch = AppendBatch {
            shards: vec![ShardAppend {
                shard: ShardId(0),
                epoch: Epoch(1),
                old_head: ShardSeq(seq.0 - 1),
                events: vec![NewEvent::of(&event, ShardSeq(seq.0), push)],
                effects: vec![],
            }],
        };
        let outcome = store.append(&batch).await.expect("a write");
        assert!(matches!(outcome[..], [AppendOutcome::Committed]), "{outcome:?}");
    }
    let from = from.min(events.len().saturating_sub(1));
    if let Some(page) = page::newest(&events[from..], limit) {
        assert_eq!(page, store.messages(ROOM, Window::Newest, limit).await.expect("a read"));
    } else {
        assert!(messages.iter().filter(|seq| seq.0 > from as u64).count() <= limit, "enough events for a page");
    }
}

proptest! {
    #[test]
    fn page_folded_from_any_suffix_matches_store(
        all in prop::collection::vec(operation(), 1..80), from in 0..80_usize, limit in 1..12_usize,
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
        runtime.block_on(pages_agree(all, from, limit));
    }
}
