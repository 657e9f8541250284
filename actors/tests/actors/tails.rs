//! Responses are the same without a cache and with a valid, wrong, empty or stale one.

use std::sync::Arc;

use bytes::Bytes;
use hubbub_actors::{Caller, HubConfig, tails::tail::Tail};
use hubbub_protocol::{
    emoji::Emoji,
    ids::{RoomId, Seq},
    op::{Mode, Op, Page},
    rest::History,
};
use hubbub_storage::{
    HintCache as _, LogStore as _, MemStore,
    cache::{Hint, mem::MemCache},
};

use crate::support::World;

async fn node(store: &Arc<MemStore>, cache: &Arc<MemCache>) -> World {
    World::with_cache(HubConfig::default(), store.clone(), cache.clone()).await
}

async fn puts(world: &World, cache: &MemCache, room: RoomId) -> Tail {
    world.hub.tails().put(cache).await;
    Tail::decode(&cache.peek(Hint::Tail(room)).expect("put")).expect("a tail")
}

async fn newest(world: &World, caller: Caller, room: RoomId, limit: usize) -> History {
    world.hub.rooms().history(caller, room, Page::Newest, limit).await.expect("members have permission")
}

/// The newest page as a node without a cache gives it.
async fn plain(world: &World, caller: Caller, room: RoomId, limit: usize) -> History {
    let cache = Arc::new(MemCache::new());
    cache.set_unavailable(true);
    newest(&node(&world.store, &cache).await, caller, room, limit).await
}

/// Writes a mix of event kinds to a room.
async fn talk(world: &World, ada: Caller, room: RoomId, messages: u32) {
    let client = world.connect(ada).await;
    for at in 0..messages {
        let seq = world.say(ada, room, &format!("message {at}")).await;
        let emoji = Emoji::parse("👍").expect("an emoji");
        let change = match at % 5 {
            0 => Op::Edit { room, seq, text: format!("edited {at}") },
            1 => Op::React { room, seq, emoji },
            2 => Op::Delete { room, seq, reason: None },
            3 => Op::Pin { room, seq },
            _ => Op::Thread { room, seq, title: Some(format!("about {at}")) },
        };
        let answer = client.call(100 + at, change).await;
        assert!(answer["ok"].is_object(), "{answer}");
    }
}

#[tokio::test]
async fn newest_page_from_tail_matches_store_at_any_length() {
    let (store, cache) = (Arc::new(MemStore::new()), Arc::new(MemCache::new()));
    let world = node(&store, &cache).await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    talk(&world, ada, room, 40).await;
    puts(&world, &cache, room).await;
    world.say(ada, room, "after the tail was put").await;
    for limit in [1, 10, 30, 41, 50, 100] {
        let hits = cache.status().hits;
        assert_eq!(newest(&world, ada, room, limit).await, plain(&world, ada, room, limit).await, "{limit}");
        assert_eq!(cache.status().hits, hits + 1, "by the tail");
    }
}

#[tokio::test]
async fn stale_missing_or_frozen_tail_does_not_affect_reads() {
    let (store, cache) = (Arc::new(MemStore::new()), Arc::new(MemCache::new()));
    let world = node(&store, &cache).await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    talk(&world, ada, room, 10).await;
    puts(&world, &cache, room).await;
    cache.freeze();
    for _ in 0..6 {
        talk(&world, ada, room, 30).await;
        world.hub.tails().put(&*cache).await;
        assert_eq!(newest(&world, ada, room, 20).await, plain(&world, ada, room, 20).await);
    }
    cache.flush();
    assert_eq!(newest(&world, ada, room, 20).await, plain(&world, ada, room, 20).await);
}

#[tokio::test]
async fn tail_of_diverged_log_is_discarded() {
    let (store, cache) = (Arc::new(MemStore::new()), Arc::new(MemCache::new()));
    let world = node(&store, &cache).await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let (mut other, head) = {
        for at in 0..30 {
            world.say(ada, room, &format!("message {at}")).await;
        }
        let events = store.events(room, Seq(0), 100).await.expect("a read");
        let mut other: Option<Tail> = None;
        for event in &events {
            let text = String::from_utf8(event.push.to_vec()).expect("JSON").replace("message", "never said");
            match &mut other {
                Some(other) => assert!(other.push(event.seq, text.into())),
                None => other = Some(Tail::of(event.seq, text.into())),
            }
        }
        (other.expect("events"), events.last().expect("events").seq)
    };
    cache.freeze();
    for extra in [0, 1, 5] {
        for seq in head.0 + 1..=head.0 + extra {
            other.push(Seq(seq), "ahead of the store".into());
        }
        cache.force(Hint::Tail(room), other.encode());
        let page = newest(&world, ada, room, 10).await;
        assert_eq!(page, plain(&world, ada, room, 10).await);
        assert!(page.messages.iter().all(|message| message.text.starts_with("message")), "{page:?}");
    }
    cache.force(Hint::Tail(room), Bytes::from_static(b"no tail at all"));
    assert_eq!(newest(&world, ada, room, 10).await, plain(&world, ada, room, 10).await);
}

#[tokio::test]
async fn new_owner_continues_previous_tail() {
    let (store, cache) = (Arc::new(MemStore::new()), Arc::new(MemCache::new()));
    let first = node(&store, &cache).await;
    let ada = first.user("ada").await;
    let (_, room) = first.community(ada, &[]).await;
    for at in 0..20 {
        first.say(ada, room, &format!("message {at}")).await;
    }
    let before = puts(&first, &cache, room).await;
    let second = node(&store, &cache).await;
    second.say(ada, room, "of the next owner").await;
    let after = puts(&second, &cache, room).await;
    let mut expected = before;
    let last = store.events(room, after.before_last(), 1).await.expect("a read").remove(0);
    assert!(expected.push(last.seq, last.push));
    assert_eq!(after, expected);
}

#[tokio::test]
async fn reading_tail_requires_room_access() {
    let (store, cache) = (Arc::new(MemStore::new()), Arc::new(MemCache::new()));
    let world = node(&store, &cache).await;
    let (ada, eve) = (world.user("ada").await, world.user("eve").await);
    let (community, _) = world.community(ada, &[eve]).await;
    let room = world.private_room(ada, community).await.id;
    world.say(ada, room, "a secret").await;
    puts(&world, &cache, room).await;
    let refused = world.hub.rooms().history(eve, room, Page::Newest, 10).await.expect_err("eve is no member");
    assert_eq!(refused.code, hubbub_protocol::error::ErrorCode::NotFound);
}

#[tokio::test]
async fn new_relay_serves_all_replays_from_one_tail() {
    let (store, cache) = (Arc::new(MemStore::new()), Arc::new(MemCache::new()));
    let first = node(&store, &cache).await;
    let (ada, bob) = (first.user("ada").await, first.user("bob").await);
    let (_, room) = first.community(ada, &[bob]).await;
    for at in 0..50 {
        first.say(ada, room, &format!("message {at}")).await;
    }
    puts(&first, &cache, room).await;
    let second = node(&store, &cache).await;
    let clients = [second.connect(ada).await, second.connect(bob).await];
    let missed = |after: u64| Op::Subscribe { room, after: Some(Seq(after)), mode: Mode::Live };
    let head = store.heads(&[room]).await.expect("a read")[0].0;
    let answer = clients[0].call(2, missed(head - 20)).await;
    assert_eq!((&answer["ok"]["gap"], &answer["ok"]["head"]), (&serde_json::Value::Null, &head.into()), "{answer}");
    // The relay must not reread events that it already has.
    store.faults().fail_reads(true);
    let answer = clients[1].call(2, missed(head - 40)).await;
    store.faults().fail_reads(false);
    assert_eq!((&answer["ok"]["gap"], &answer["ok"]["head"]), (&serde_json::Value::Null, &head.into()), "{answer}");
    second.say(ada, room, "live").await;
    for (client, missed) in clients.iter().zip([20, 40]) {
        client.until("live", |frame| frame["data"]["text"] == "live").await;
        let mut expected: Vec<String> = (50 - missed..50).map(|at| format!("message {at}")).collect();
        expected.push("live".to_owned());
        assert_eq!(client.events_of(room), expected);
    }
}

#[tokio::test]
async fn resume_on_other_node_ignores_stale_hint() {
    let (store, cache) = (Arc::new(MemStore::new()), Arc::new(MemCache::new()));
    let first = node(&store, &cache).await;
    let ada = first.user("ada").await;
    let (community, room) = first.community(ada, &[]).await;
    let later = first.public_room(ada, community, "later").await;
    let client = first.connect(ada).await;
    client.follow(2, room).await;
    let (token, session) = client.session();
    let hub = &first.hub;
    hub.save_sessions().await.expect("saved");
    hub.snapshots().put_hints().await;
    let old = cache.peek(Hint::Session(session)).expect("put");
    client.follow(3, later).await;
    hub.save_sessions().await.expect("saved");
    hub.snapshots().put_hints().await;
    assert_ne!(cache.peek(Hint::Session(session)), Some(old.clone()));
    cache.force(Hint::Session(session), old);
    let second = node(&store, &cache).await;
    let recorder = second.recorder();
    let resumed =
        second.hub.sessions().resume(recorder.clone(), second.hub.now(), 9, ada, &token, Vec::new()).await;
    let _session = resumed.expect("its token");
    let answer = recorder.until("resumed", |frame| frame["re"] == 9).await;
    let rooms = answer["ok"]["rooms"].as_object().expect("rooms");
    assert!(rooms.contains_key(&room.to_string()) && rooms.contains_key(&later.to_string()), "{answer}");
}
