//! Storage usage, and removal of the oldest events.

use std::sync::Arc;

use hubbub_protocol::{
    event::EventBody,
    ids::{Seq, ShardSeq},
};

use super::world::{ADA, BOB, MANY, Owner, ROOM, SHARD, START_TIME, edits, key, pins, says};
use crate::{Effect, NewestMessage, Store, Window};

pub async fn retention_removes_old_events_and_log_continues(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    for number in 1..=100 {
        owner.stage_keyed(ROOM, ADA, Some(key(number)), says(if number <= 90 { "expired" } else { "kept" }));
    }
    owner.commit().await;
    let edit = owner.put(ROOM, ADA, edits(Seq(3), "expired too")).await;
    let mentions = [Seq(5), Seq(95), edit].map(|seq| Effect::AddMention { user: Some(BOB), room: ROOM, seq });
    store.apply(&mentions).await.expect("a write");
    owner.put(ROOM, BOB, pins(Seq(4))).await;
    assert_eq!(store.counts(&[ROOM]).await.expect("a read")[0].0, 100);
    let head = owner.put(ROOM, BOB, EventBody::cut_at(Seq(90))).await;

    let mut steps = 1;
    while !store.remove_events(ROOM, Seq(90), 40).await.expect("a write") {
        steps += 1;
    }
    assert_eq!(steps, 3);
    assert!(store.remove_events(ROOM, Seq(90), 40).await.expect("a write"), "it can be repeated");

    let events = store.events(ROOM, Seq(0), MANY).await.expect("a read");
    assert_eq!(events.iter().map(|event| event.seq.0).collect::<Vec<_>>(), (91..=head.0).collect::<Vec<_>>());
    assert_eq!(store.feed(SHARD, ShardSeq(0), MANY).await.expect("a read"), events);
    assert!(events.iter().all(|event| !String::from_utf8_lossy(&event.push).contains("expired")));
    let page = store.messages(ROOM, Window::Newest, 50).await.expect("a read");
    assert!(page.messages.len() == 10 && !page.more_before && page.messages.iter().all(|kept| kept.text == "kept"));
    assert_eq!(store.counts(&[ROOM]).await.expect("a read")[0].0, 10);
    assert_eq!(store.pins(ROOM).await.expect("a read"), []);
    let found = store.find_key(ROOM, ADA, key(95), START_TIME).await.expect("a read");
    assert_eq!(found.map(|found| found.seq), Some(Seq(95)), "a repeat of what is kept is still found");
    assert_eq!(store.heads(&[ROOM]).await.expect("a read"), [head]);
    assert_eq!(owner.put(ROOM, ADA, says("on")).await, head.next());

    assert_eq!(store.texts_after_cut(ROOM, Seq(90), MANY).await.expect("a read"), [edit]);
    assert_eq!(store.unread_mentions(&[(BOB, ROOM)]).await.expect("a read")[&(BOB, ROOM)], [Seq(95)]);
    let last = owner.put(ROOM, BOB, says("last")).await;
    let only_last = NewestMessage { seq: last, by: BOB, by_others: Seq(0) };
    for (to, newest) in [(head.next(), only_last), (last, NewestMessage::default())] {
        owner.put(ROOM, ADA, EventBody::cut_at(to)).await;
        assert_eq!(store.newest(&[ROOM]).await.expect("a read"), [newest], "a cut counts before its rows go");
    }
}

pub async fn usage_is_summed_by_room_and_author(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    owner.put(ROOM, ADA, says(&"a".repeat(1_000))).await;
    owner.put(ROOM, ADA, edits(Seq(1), &"b".repeat(1_000))).await;
    owner.put(ROOM, BOB, says("short")).await;
    let mut usage = store.log_usage(SHARD, ShardSeq(0), ShardSeq(3)).await.expect("a read");
    usage.sort_by_key(|(.., amount)| amount.bytes);
    let [(ROOM, BOB, short), (ROOM, ADA, long)] = usage[..] else { panic!("{usage:?}") };
    assert!(short.count == 1 && short.bytes < 1_000 && long.count == 1 && long.bytes > 2_000, "{usage:?}");
    assert_eq!(store.log_usage(SHARD, ShardSeq(2), ShardSeq(9)).await.expect("a read"), [(ROOM, BOB, short)]);
    assert_eq!(store.file_usage().await.expect("a read"), Default::default());
    store.size().await.expect("a read");
}
