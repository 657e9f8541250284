//! Mentions in threads reach people who do not follow the thread.

use hubbub_actors::Caller;
use hubbub_protocol::{
    ids::{RoomId, Seq},
    op::{Mode, Op},
};
use serde_json::{Value, json};

use super::reading::resumed;
use crate::support::World;

async fn thread_with(world: &World, by: Caller, room: RoomId, reply: &str) -> RoomId {
    let seq = world.say(by, room, "Tides").await;
    let thread = world.hub.rooms().thread(by, room, seq, None).await.expect("a thread").room;
    world.say(by, thread, reply).await;
    thread
}

async fn threads_at_sign_in(world: &World, whom: Caller) -> Value {
    world.connect(whom).await.frames()[0]["ok"]["threads"].clone()
}

#[tokio::test]
async fn sign_in_lists_threads_with_unread_mentions() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, room) = world.community(ada, &[bob]).await;
    let private = world.private_room(ada, community).await.id;
    let name = format!("<@{}>", bob.user);
    let by_name = thread_with(&world, ada, room, &name).await;
    let for_all = thread_with(&world, ada, room, "@everyone").await;
    thread_with(&world, ada, room, "nobody").await;
    thread_with(&world, ada, private, &name).await;
    let entry = |thread: RoomId, seq: u64| {
        json!({"room": thread, "community": community, "kind": "thread", "name": "Tides", "head": 1, "read": 0,
            "mentions": 1, "mode": "unread", "parent": {"room": room, "seq": seq}})
    };
    assert_eq!(threads_at_sign_in(&world, bob).await, json!([entry(for_all, 3), entry(by_name, 1)]));
    assert_eq!(threads_at_sign_in(&world, ada).await, json!([]));

    let phone = world.connect(bob).await;
    let answer = phone.call(2, Op::Subscribe { room: by_name, after: None, mode: Mode::Unread }).await;
    assert_eq!(answer["ok"]["mentions"], 1);
    phone.call(3, Op::Read { room: by_name, seq: Seq(1) }).await;
    world.hub.rooms().delete(ada, for_all, Seq(1), None).await.expect("her own");
    assert_eq!(threads_at_sign_in(&world, bob).await, json!([]));
}

#[tokio::test]
async fn resume_lists_threads_with_new_mentions() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let (phone, laptop) = (world.connect(bob).await, world.connect(bob).await);
    phone.disconnect();
    let by_name = thread_with(&world, ada, room, &format!("<@{}>", bob.user)).await;
    let for_all = thread_with(&world, ada, room, "@everyone").await;
    let push = laptop.until("told", |frame| frame["ev"] == "unread").await;
    assert_eq!(push, json!({"ev": "unread", "room": for_all, "head": 1, "mentions": 1}));
    let threads = resumed(&world, bob, &phone).await["threads"].clone();
    assert_eq!([&threads[0]["room"], &threads[1]["room"]], [&json!(for_all), &json!(by_name)]);
}

#[tokio::test]
async fn thread_mentions_before_join_do_not_count() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, room) = world.community(ada, &[]).await;
    let private = world.private_room(ada, community).await.id;
    let thread = thread_with(&world, ada, room, "@everyone").await;
    world.communities.members().join(bob, community).await.expect("it is public");
    thread_with(&world, ada, private, "@everyone").await;
    world.communities.members().add_room_member(ada, private, bob.user).await.expect("ada owns it");
    assert_eq!(threads_at_sign_in(&world, bob).await, json!([]));
    world.say(ada, thread, "@everyone, once more").await;
    assert_eq!(threads_at_sign_in(&world, bob).await[0]["mentions"], 1);
}
