//! A thread title derived from a message reads like the message and tracks changes to it.

use std::sync::Arc;

use hubbub_actors::{Caller, HubConfig};
use hubbub_protocol::{
    event::EventBody,
    ids::{RoomId, Seq},
    op::{Mode, Op},
    text::Mentions,
};
use hubbub_storage::{Effect, LogStore, NoCache, RoomStore as _, SecretStore as _};
use serde_json::Value;

use crate::support::World;

/// The title of the thread on message `seq`, which its room, history and the log have to agree on.
async fn title(world: &World, reader: Caller, room: RoomId, seq: Seq) -> String {
    let thread = world.hub.rooms().message(reader, room, seq).await.expect("a message").thread.expect("a thread");
    assert_eq!(
        world.communities.room_manager().room(reader, thread.room).await.expect("a room").name,
        thread.title
    );
    let late = world.connect(reader).await;
    late.call(2, Op::Subscribe { room, after: Some(Seq(0)), mode: Mode::Live }).await;
    let is_created = |frame: &Value| frame["type"] == "thread.created" && frame["data"]["target"] == seq.0;
    assert_eq!(late.until("replayed", is_created).await["data"]["title"], thread.title);
    thread.title
}

async fn start_thread(world: &World, by: Caller, room: RoomId, text: &str, title: Option<&str>) -> (Seq, RoomId) {
    let seq = world.say(by, room, text).await;
    (seq, world.hub.rooms().thread(by, room, seq, title.map(str::to_owned)).await.expect("a thread").room)
}

#[tokio::test]
async fn title_renders_message_without_leaking_hidden_names() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, room) = world.community(ada, &[bob]).await;
    let private = world.private_room(ada, community).await.id;
    for (text, expected) in [
        (format!("<@{}> is **high** tide\nand more", bob.user), "@bob is high tide".to_owned()),
        (format!("see <#{room}> or <#{private}>"), "see #general or #room".to_owned()),
        (format!("it was ||{}again||", "the butler ".repeat(20)), "it was (spoiler)".to_owned()),
        ("---".to_owned(), "thread".to_owned()),
    ] {
        let (seq, _) = start_thread(&world, ada, room, &text, None).await;
        assert_eq!(title(&world, bob, room, seq).await, expected);
    }
}

#[tokio::test]
async fn only_derived_title_follows_edits_and_deletion() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let rooms = world.hub.rooms();
    // A follower keeps the newest events in memory.
    world.connect(ada).await.follow(2, room).await;
    let text = format!("<@{}>, my password is SWORDFISH", bob.user);
    let (taken, thread) = start_thread(&world, ada, room, &text, None).await;
    let (chosen, _) = start_thread(&world, ada, room, &text, Some("Access")).await;
    for (text, expected) in [
        (format!("<@{}>, my password is ||SWORDFISH||", bob.user), "@bob, my password is (spoiler)"),
        ("my \"password\" is TUNA".to_owned(), "my \"password\" is TUNA"),
        (format!("ask <@{}>", ada.user), "ask @ada"),
    ] {
        for (seq, expected) in [(taken, expected), (chosen, "Access")] {
            rooms.edit(ada, room, seq, text.clone()).await.expect("an edit");
            assert_eq!(title(&world, bob, room, seq).await, expected);
        }
    }
    assert_eq!(rooms.edits(bob, room, taken).await.expect("its texts")[0].text, text, "earlier texts are kept");
    rooms.delete(ada, room, taken, None).await.expect("her own");
    assert_eq!(world.communities.room_manager().room(bob, thread).await.expect("a room").name, "thread");
}

#[tokio::test]
async fn thread_created_during_edit_uses_new_text() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let (rooms, faults) = (world.hub.rooms(), world.store.faults());
    let seq = world.say(ada, room, "my password is SWORDFISH").await;
    faults.hold_appends();
    let start = async {
        faults.until_held(1).await;
        tokio::join!(rooms.thread(ada, room, seq, None), world.release_slowly()).0
    };
    let (edited, started) = tokio::join!(rooms.edit(ada, room, seq, "never mind".into()), start);
    assert!(edited.is_ok() && started.is_ok());
    assert_eq!(title(&world, ada, room, seq).await, "never mind");
}

#[tokio::test]
async fn community_log_omits_deleted_thread_text() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (community, room) = world.community(ada, &[]).await;
    let (_, thread) = start_thread(&world, ada, room, "my password is SWORDFISH", None).await;
    world.communities.room_manager().delete_room(ada, thread).await.expect("ada owns it");
    let log = world.store.events(community.log(), Seq(0), 100).await.expect("a read");
    let last = String::from_utf8_lossy(&log.last().expect("events").push).into_owned();
    assert!(last.contains("room.deleted") && !last.contains("SWORDFISH"), "{last}");
}

#[tokio::test]
async fn legacy_titles_are_corrected_at_startup() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let (rooms, metadata) = (world.hub.rooms(), world.store.room(room).await.expect("a read").expect("a room"));
    let raw = format!("<@{}> is **high** tide", ada.user);
    let cases = [
        (raw.as_str(), raw.as_str(), None, "@ada is high tide"),
        ("it was ||the butler||", "it was ||the butler||", None, "it was (spoiler)"),
        ("my password is SWORDFISH", "my password is SWORDFISH", Some("never mind"), "never mind"),
        ("my password is SWORDFISH", "Access", Some("never mind"), "Access"),
        ("high tides today", "Tides!", None, "Tides!"),
    ];
    let mut expected = Vec::new();
    for (text, old_title, edit, new_title) in cases {
        let target = world.say(ada, room, text).await;
        let thread = rooms.new_thread(&metadata, target, old_title.to_owned());
        let created = EventBody::ThreadCreated { target, room: thread.id, title: old_title.to_owned() };
        rooms.record(room, ada.user, created, vec![Effect::PutRoom(Box::new(thread))]).await.expect("an event");
        if let Some(text) = edit {
            let edited = EventBody::MessageEdited { target, text: text.into(), mentions: Mentions::default() };
            rooms.record(room, ada.user, edited, Vec::new()).await.expect("an event");
        }
        expected.push((target, new_title));
    }
    world.hub.drain(0).await;
    world.store.delete_secret("thread_titles_corrected").await.expect("a write");
    let world = World::with_cache(HubConfig::default(), world.store.clone(), Arc::new(NoCache)).await;
    for (seq, expected) in expected {
        assert_eq!(title(&world, ada, room, seq).await, expected);
    }
}
