//! Messages that a moderator has moved, in exports and under later imports.

use hubbub_actors::{Caller, room::NewPost};
use hubbub_protocol::{
    ids::{MessageKey, RoomId, Seq},
    rest::MoveMessages,
};
use hubbub_storage::Window;
use serde_json::{Value, json};

use super::{COMMUNITY, export, import, world::World};
use crate::import::community;

const ARCHIVE: &str = r#"{"id":"1","room":"a","user":"ana","ts":"2015-06-06T10:00:00Z","text":"stray"}
{"id":"2","room":"b","user":"bob","ts":"2015-06-06T11:00:00Z","text":"question","thread":"t"}
{"id":"3","room":"b","user":"bob","ts":"2015-06-06T12:00:00Z","text":"aside","reply_to":"2","thread":"t"}
"#;

/// The owner, the room `a` and the thread.
async fn set_up(world: &World) -> (Caller, RoomId, RoomId) {
    let owner = world.owner("root").await;
    import(world, ARCHIVE.as_bytes(), 9).await.expect("an import");
    let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("it is there");
    let rooms = world.store.rooms_of(community.id, true).await.expect("a store");
    let named = |name| rooms.iter().find(|room| room.name == name).expect("a room").id;
    (owner, named("a"), named("question"))
}

async fn move_text(world: &World, by: Caller, text: &str, from: RoomId, to: RoomId) {
    let all = world.store.messages(from, Window::Newest, 9).await.expect("a store").messages;
    let seqs: Vec<Seq> = all.iter().filter(|message| message.text == text).map(|message| message.seq).collect();
    world
        .communities
        .moves()
        .move_messages(by, from, MoveMessages { seqs, to, confirm: true })
        .await
        .expect("a move");
}

async fn columns(world: &World, fields: &[&str]) -> Value {
    let archive = export(world).await;
    let lines = serde_json::Deserializer::from_slice(&archive).into_iter::<Value>().map(|line| line.expect("JSON"));
    let row = |line: Value| fields.iter().map(|field| line[field].clone()).collect::<Value>();
    lines.filter(|line| line["id"].is_string()).map(row).collect()
}

#[tokio::test]
async fn moved_message_is_exported_once_after_thread_start() {
    let world = World::new().await;
    let (owner, room, thread) = set_up(&world).await;
    move_text(&world, owner, "stray", room, thread).await;
    move_text(&world, owner, "aside", thread, room).await;
    let expected = json!([
        ["2", "b", "t", null, "2015-06-06T11:00:00Z"],
        ["1", "b", "t", null, "2015-06-06T10:00:00Z"],
        ["3", "a", null, null, "2015-06-06T12:00:00Z"],
    ]);
    assert_eq!(columns(&world, &["id", "room", "thread", "reply_to", "ts"]).await, expected);
    for archive in [ARCHIVE.into(), export(&world).await] {
        let again = import(&world, &archive, 9).await.expect("an import");
        assert_eq!((again.messages, again.changed, again.left_out), (0, 0, Vec::new()));
    }
    import(&world, ARCHIVE.replace("stray", "edited").as_bytes(), 9).await.expect("an import");
    assert_eq!(
        columns(&world, &["text", "room"]).await,
        json!([["question", "b"], ["edited", "b"], ["aside", "a"]])
    );
}

#[tokio::test]
async fn local_message_keeps_id_and_time_through_moves() {
    let world = World::new().await;
    let (owner, room, thread) = set_up(&world).await;
    let post = NewPost::of(MessageKey(uuid::Uuid::from_u128(7)), "ours".to_owned());
    world.hub.rooms().post(owner, room, post).await.expect("a message");
    let before = columns(&world, &["id", "ts", "text"]).await;
    for (from, to) in [(room, thread), (thread, room)] {
        world.clock.advance(std::time::Duration::from_secs(60));
        move_text(&world, owner, "ours", from, to).await;
        assert_eq!(import(&world, &export(&world).await, 9).await.expect("an import").messages, 0);
        assert_eq!(columns(&world, &["id", "ts", "text"]).await, before);
    }
}

#[tokio::test]
async fn moved_thread_exports_in_new_room_without_reimport() {
    let world = World::new().await;
    let (owner, room, thread) = set_up(&world).await;
    let parent =
        world.store.room(thread).await.expect("a store").and_then(|thread| thread.parent).expect("a thread");
    move_text(&world, owner, "question", parent.room, room).await;
    let expected = json!([["1", "a"], ["2", "a"], ["3", "a"]]);
    assert_eq!(columns(&world, &["id", "room"]).await, expected);
    let exported = export(&world).await;
    for archive in [ARCHIVE.as_bytes(), &exported] {
        let again = import(&world, archive, 9).await.expect("an import");
        assert_eq!((again.messages, again.changed, again.left_out), (0, 0, Vec::new()));
    }
    let other = World::new().await;
    other.owner("root").await;
    let copied = import(&other, &exported, 9).await.expect("an import");
    assert_eq!((copied.messages, copied.threads, copied.titles), (3, 1, 0));
}
