//! What makes a room unread, and which mentions count.

use hubbub_actors::Caller;
use hubbub_protocol::{
    emoji::Emoji,
    ids::{RoomId, Seq},
    op::{Mode, Op},
    rest::UpdateRoom,
};
use serde_json::{Value, json};

use crate::support::{Client, World};

/// A room's head, read marker and mention count, as a new session of `whom` gets them.
pub(crate) async fn told(world: &World, whom: Caller, room: RoomId) -> [u64; 3] {
    let device = world.connect(whom).await;
    let rooms = device.frames()[0]["ok"]["rooms"].as_array().expect("rooms").clone();
    device.disconnect();
    let of_room = rooms.iter().find(|told| told["room"] == room.to_string().as_str()).expect("a room of theirs");
    ["head", "read", "mentions"].map(|field| of_room[field].as_u64().expect("a number"))
}

/// The answer to resuming the session of `client`.
pub(crate) async fn resumed(world: &World, whom: Caller, client: &Client) -> Value {
    let (back, token) = (world.recorder(), client.session().0);
    world
        .hub
        .sessions()
        .resume(back.clone(), world.hub.now(), 7, whom, &token, vec![])
        .await
        .expect("the batch lingers");
    back.until("resumed", |frame| frame["re"] == 7).await["ok"].clone()
}

fn thumb() -> Emoji {
    Emoji::parse("👍").expect("an emoji")
}

#[tokio::test]
async fn only_messages_from_others_make_room_unread() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let rooms = world.hub.rooms();
    let first = world.say(ada, room, "hi").await;
    assert_eq!(told(&world, bob, room).await, [1, 0, 0]);
    rooms.read(bob, room, first).await.expect("bob sees it");
    rooms.react(ada, room, first, thumb()).await.expect("a reaction");
    rooms.react(bob, room, first, thumb()).await.expect("a reaction");
    rooms.edit(ada, room, first, "hi!".into()).await.expect("an edit");
    rooms.pin(ada, room, first).await.expect("a pin");
    assert_eq!(told(&world, bob, room).await, [5, 5, 0], "nothing was said");
    let device = world.connect(bob).await;
    assert_eq!(device.follow(2, room).await["ok"]["read"], 5, "opening the room shows nothing unread");
    world.say(bob, room, "hello").await;
    assert_eq!(told(&world, bob, room).await, [6, 6, 0], "one's own");
    let gone = world.say(ada, room, "never mind").await;
    assert_eq!(told(&world, bob, room).await[1], 1);
    assert_eq!(device.follow(3, room).await["ok"]["read"], 1, "there is");
    rooms.delete(ada, room, gone, None).await.expect("her own");
    assert_eq!(told(&world, bob, room).await, [8, 8, 0], "deleted messages are not unread");
}

#[tokio::test]
async fn new_member_starts_with_rooms_read() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, room) = world.community(ada, &[]).await;
    let private = world.private_room(ada, community).await.id;
    for room in [room, private] {
        world.say(ada, room, "@everyone, it is long ago").await;
    }
    let _of_bob = world.connect(bob).await;
    for whom in [bob, eve] {
        world.communities.members().join(whom, community).await.expect("it is public");
        world.communities.members().add_room_member(ada, private, whom.user).await.expect("ada owns it");
        assert_eq!(told(&world, whom, room).await, [1, 1, 0]);
        let [head, read, mentions] = told(&world, whom, private).await;
        assert_eq!((read, mentions), (head, 0));
    }
    world.say(ada, room, "@everyone, welcome").await;
    assert_eq!(told(&world, eve, room).await, [2, 1, 1]);
}

#[tokio::test]
async fn newly_opened_private_room_starts_read() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, _) = world.community(ada, &[bob, eve]).await;
    let private = world.private_room(ada, community).await.id;
    let _of_bob = world.connect(bob).await;
    world.say(ada, private, "@everyone, between us").await;
    let open = UpdateRoom { private: Some(false), ..UpdateRoom::default() };
    world.communities.room_manager().update_room(ada, private, open).await.expect("it is hers");
    for whom in [bob, eve] {
        let [head, read, mentions] = told(&world, whom, private).await;
        assert_eq!((read, mentions), (head, 0));
    }
    world.say(ada, private, "@everyone, welcome").await;
    for whom in [bob, eve] {
        let [head, read, mentions] = told(&world, whom, private).await;
        assert!(read < head && mentions == 1);
    }
}

#[tokio::test]
async fn unread_follower_is_notified_of_messages_from_others() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let first = world.say(ada, room, "hi").await;
    let client = world.connect(bob).await;
    client.call(2, Op::Read { room, seq: first }).await;
    client.call(3, Op::Subscribe { room, after: None, mode: Mode::Unread }).await;
    world.hub.rooms().react(ada, room, first, thumb()).await.expect("a reaction");
    world.say(bob, room, "from another device").await;
    let news = world.say(ada, room, "news").await;
    let unread = client.until("told", |frame| frame["ev"] == "unread").await;
    assert_eq!(unread["head"], news.0, "the push is for the first unread message");
}

#[tokio::test]
async fn resume_reports_unread_rooms() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let quiet = world.public_room(ada, community, "quiet").await;
    let phone = world.connect(bob).await;
    for (id, room) in [(10, general), (20, quiet)] {
        let seq = world.say(ada, room, "hi").await;
        phone.call(id, Op::Read { room, seq }).await;
        phone.call(id + 1, Op::Subscribe { room, after: None, mode: Mode::Unread }).await;
    }
    phone.disconnect();
    world.hub.rooms().react(ada, quiet, Seq(1), thumb()).await.expect("a reaction");
    world.say(ada, general, &format!("<@{}>, there?", bob.user)).await;

    let back = world.recorder();
    let (token, sessions) = (phone.session().0, world.hub.sessions());
    sessions.resume(back.clone(), world.hub.now(), 7, bob, &token, vec![]).await.expect("the batch lingers");
    back.until("resumed", |frame| frame["ev"] == "resumed").await;
    let of = |room: RoomId| {
        let frames = back.frames();
        let pushed = frames.into_iter().find(|frame| frame["room"] == room.to_string().as_str()).expect("a push");
        [pushed["ev"].clone(), pushed["head"].clone(), pushed["mentions"].clone(), pushed["seq"].clone()]
    };
    assert_eq!(of(general), [json!("unread"), json!(2), json!(1), json!(null)]);
    assert_eq!(of(quiet), [json!("read"), json!(null), json!(null), json!(2)]);
}

#[tokio::test]
async fn mention_counts_while_message_contains_it() {
    // Mentions are counted in memory for connected users, and from the store at sign-in.
    for stays in [true, false] {
        let world = World::new().await;
        let (ada, bob) = (world.user("ada").await, world.user("bob").await);
        let (_, room) = world.community(ada, &[bob]).await;
        let _here = if stays { Some(world.connect(bob).await) } else { None };
        let rooms = world.hub.rooms();
        let mentions = async || told(&world, bob, room).await[2];
        let name = format!("<@{}>", bob.user);
        world.say(ada, room, &format!("`{name}` is how to write it, ```@everyone``` too")).await;
        assert_eq!(mentions().await, 0, "code mentions nobody");
        let edited = world.say(ada, room, "hi").await;
        rooms.edit(ada, room, edited, format!("hi {name}")).await.expect("an edit");
        rooms.edit(ada, room, edited, format!("hello {name}, {name}")).await.expect("an edit");
        assert_eq!(mentions().await, 1, "stays: {stays}");
        let deleted = world.say(ada, room, &format!("{name}?")).await;
        assert_eq!(mentions().await, 2);
        rooms.delete(ada, room, deleted, None).await.expect("her own");
        assert_eq!(mentions().await, 1, "stays: {stays}");
        rooms.edit(ada, room, edited, "hello all".into()).await.expect("an edit");
        assert_eq!(mentions().await, 0, "stays: {stays}");
    }
}

#[tokio::test]
async fn everyone_mention_counts_for_online_and_offline_members() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (_, room) = world.community(ada, &[bob, eve]).await;
    let (_of_ada, _of_bob) = (world.connect(ada).await, world.connect(bob).await);
    world.say(bob, room, "first").await;
    let call = world.say(ada, room, "@everyone look").await;
    for (whom, mentions) in [(ada, 0), (bob, 1), (eve, 1)] {
        assert_eq!(told(&world, whom, room).await[2], mentions);
    }
    world.hub.rooms().read(bob, room, call).await.expect("he sees it");
    assert_eq!(told(&world, bob, room).await, [2, 2, 0]);
    world.hub.rooms().delete(ada, room, call, None).await.expect("her own");
    assert_eq!(told(&world, eve, room).await[2], 0);
}

#[tokio::test]
async fn self_mentions_do_not_count() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let seq = world.say(ada, room, "hi").await;
    world.hub.rooms().react(ada, room, seq, thumb()).await.expect("a reaction");
    world.say(ada, room, "@everyone").await;
    assert_eq!(told(&world, ada, room).await, [3, 3, 0]);
}

/// Every text and title in what a client was sent.
fn words(frames: &[Value]) -> Vec<String> {
    let told = |frame: &Value| {
        [&frame["data"]["text"], &frame["data"]["title"]].map(|word| word.as_str().map(String::from))
    };
    frames.iter().flat_map(told).flatten().collect()
}

#[tokio::test]
async fn s4_deleted_text_is_not_sent_to_later_readers() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let rooms = world.hub.rooms();
    // Somebody who follows keeps the newest events of the room in memory.
    let here = world.connect(ada).await;
    here.follow(2, room).await;
    let seq = world.say(ada, room, "it is SWORDFISH").await;
    rooms.edit(ada, room, seq, "it was SWORDFISH".into()).await.expect("an edit");
    let thread = rooms.thread(bob, room, seq, None).await.expect("a thread").room;
    rooms.delete(ada, room, seq, None).await.expect("her own");
    world.say(ada, room, "good").await;
    here.until("told", |frame| frame["data"]["text"] == "good").await;

    let late = world.connect(bob).await;
    late.call(2, Op::Subscribe { room, after: Some(Seq(0)), mode: Mode::Live }).await;
    late.until("told", |frame| frame["data"]["text"] == "good").await;
    assert_eq!(words(&late.frames()), ["", "", "", "good"]);
    let shown = rooms.message(bob, room, seq).await.expect("its place");
    assert_eq!(shown.thread.map(|thread| thread.title).as_deref(), Some("thread"));
    let history = late.call(3, Op::Subscribe { room: thread, after: None, mode: Mode::Live }).await;
    assert!(history["ok"].is_object(), "{history}");
    assert!(!json!(late.frames()).to_string().contains("SWORDFISH"), "{:#?}", late.frames());
}

#[tokio::test]
async fn sending_message_ends_typing() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let (typist, reader) = (world.connect(ada).await, world.connect(bob).await);
    reader.follow(2, room).await;
    typist.call(2, Op::Typing { room }).await;
    reader.until("told who types", |frame| frame["ev"] == "typing" && frame["users"] == json!([ada.user])).await;
    world.say(ada, room, "there").await;
    reader.until("told that nobody does", |frame| frame["ev"] == "typing" && frame["users"] == json!([])).await;
}

/// Regression: mentions that had been read counted again at sign-in if the room had later events.
#[tokio::test]
async fn recently_read_mentions_stay_read_after_later_events() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, room) = world.community(ada, &[]).await;
    let call = world.say(ada, room, "@everyone, it is long ago").await;
    world.communities.members().join(bob, community).await.expect("it is public");
    world.hub.rooms().react(ada, room, call, thumb()).await.expect("a reaction");
    assert_eq!(told(&world, bob, room).await, [2, 2, 0]);
    world.say(ada, room, "@everyone, welcome").await;
    assert_eq!(told(&world, bob, room).await, [3, 1, 1]);
}

/// Mentions from before a sign-in were only a number, which stayed until the room was read to its end.
#[tokio::test]
async fn partial_read_clears_earlier_mention() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let first = world.say(ada, room, &format!("<@{}>", bob.user)).await;
    world.say(ada, room, "@everyone").await;
    world.say(ada, room, "and more").await;
    let phone = world.connect(bob).await;
    phone.call(2, Op::Read { room, seq: first }).await;
    assert_eq!(told(&world, bob, room).await, [3, 1, 1]);
    phone.call(3, Op::Read { room, seq: first.next() }).await;
    assert_eq!(phone.follow(4, room).await["ok"]["mentions"], 0);
}
