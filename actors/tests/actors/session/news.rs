//! Messages that do not count as unread: those deleted before they were read, and imported ones.

use std::time::Duration;

use hubbub_actors::{Caller, room::ImportedEvent};
use hubbub_protocol::{
    event::{EventBody, Imported, MessageContent},
    ids::{RoomId, Seq},
    op::{Mode, Op},
    time::Timestamp,
};
use serde_json::{Value, json};

use super::reading::told;
use crate::support::{Client, World};

const LONG_AGO: &str = "2020-04-20T10:00:00.000Z";

async fn counting(world: &World, whom: Caller, room: RoomId) -> Client {
    let client = world.connect(whom).await;
    client.call(2, Op::Subscribe { room, after: None, mode: Mode::Unread }).await;
    client
}

/// The pushes about unread rooms, once those that are coalesced have been sent.
async fn pushes(client: &Client) -> Vec<Value> {
    tokio::time::sleep(Duration::from_secs(12)).await;
    let is_wanted = |frame: &Value| ["unread", "read", "notify"].iter().any(|kind| frame["ev"] == *kind);
    client.frames().into_iter().filter(is_wanted).collect()
}

async fn import(world: &World, by: Caller, room: RoomId) {
    let imported = Some(Imported { id: "1".into(), ts: LONG_AGO.into(), ..Imported::default() });
    let content = MessageContent { text: "@everyone, long ago".into(), imported, ..MessageContent::default() };
    let ts = Timestamp::parse(LONG_AGO).expect("a time");
    let event = ImportedEvent { by: by.user, ts, key: None, body: EventBody::MessageCreated(Box::new(content)) };
    world.hub.rooms().import(room, move |_| (vec![event.clone()], Vec::new())).await.expect("an import");
}

#[tokio::test(start_paused = true)]
async fn deleting_last_unread_message_notifies_followers() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (_, room) = world.community(ada, &[bob, eve]).await;
    let rooms = world.hub.rooms();
    let first = world.say(ada, room, "hi").await;
    rooms.read(bob, room, first).await.expect("bob sees it");
    let (of_bob, of_eve) = (counting(&world, bob, room).await, counting(&world, eve, room).await);
    let seq = world.say(ada, room, "@everyone, oops").await;
    of_bob.until("told", |frame| frame["ev"] == "unread" && frame["mentions"] == 1).await;
    rooms.delete(ada, room, seq, None).await.expect("her own");
    let uncounted = json!({"ev": "unread", "room": room, "head": 3, "mentions": 0});
    assert_eq!(pushes(&of_bob).await[1..], [uncounted.clone(), json!({"ev": "read", "room": room, "seq": 3})]);
    assert_eq!(pushes(&of_eve).await[1..], [uncounted], "she has not read the first message");
}

#[tokio::test(start_paused = true)]
async fn message_deleted_before_push_is_not_announced() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let client = counting(&world, bob, room).await;
    world.say(bob, room, "this starts the pause between two pushes").await;
    let seq = world.say(ada, room, "oops").await;
    world.hub.rooms().delete(ada, room, seq, None).await.expect("her own");
    let pushes = pushes(&client).await;
    assert!(pushes.iter().all(|push| push["ev"] == "read"), "{pushes:?}");
}

#[tokio::test(start_paused = true)]
async fn import_preserves_unread_state() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, room) = world.community(ada, &[bob, eve]).await;
    let first = world.say(ada, room, &format!("<@{}>, hi", eve.user)).await;
    world.hub.rooms().read(bob, room, first).await.expect("bob sees it");
    let of_bob = counting(&world, bob, room).await;
    import(&world, ada, room).await;
    assert_eq!(pushes(&of_bob).await, [json!({"ev": "read", "room": room, "seq": 2})]);
    assert_eq!(told(&world, bob, room).await, [2, 2, 0]);
    assert_eq!(told(&world, eve, room).await, [2, 0, 1]);
    world.hub.rooms().read(eve, room, first).await.expect("eve sees it");
    assert_eq!(told(&world, eve, room).await, [2, 2, 0]);

    let new = world.public_room(ada, community, "from an archive").await;
    import(&world, ada, new).await;
    let answer = of_bob.call(3, Op::Subscribe { room: new, after: None, mode: Mode::Unread }).await;
    assert_eq!([&answer["ok"]["head"], &answer["ok"]["read"]], [1, 1]);
}

#[tokio::test]
async fn imported_last_reply_keeps_original_date() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let rooms = world.hub.rooms();
    let seq = world.say(ada, room, "tides").await;
    let thread = rooms.thread(ada, room, seq, None).await.expect("a thread").room;
    world.say(ada, thread, "today").await;
    import(&world, ada, thread).await;
    let last_reply = async || rooms.message(ada, room, seq).await.expect("a message").thread?.last_ts;
    assert_eq!(last_reply().await, Some(rooms.message(ada, thread, Seq(1)).await.expect("a reply").ts));
    rooms.delete(ada, thread, Seq(1), None).await.expect("her own");
    assert_eq!(last_reply().await, Timestamp::parse(LONG_AGO).ok());
}
