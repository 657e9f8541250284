//! Removed members get no further updates, and member list watchers see joins and leaves.

use std::time::Duration;

use hubbub_actors::Caller;
use hubbub_protocol::{
    ids::RoomId,
    op::{Op, WatchTarget},
    push::Status,
    rest::UpdateRoom,
};
use serde_json::{Value, json};

use crate::support::{Client, World};

fn shown(answer: &Value) -> Vec<String> {
    let users = answer["ok"]["users"].as_array().unwrap_or_else(|| panic!("refused: {answer}"));
    users.iter().map(|user| user["user"].as_str().expect("an id").to_owned()).collect()
}

async fn watch(client: &Client, id: u32, whom: &[Caller]) -> Vec<String> {
    let whom = whom.iter().map(|caller| caller.user).collect();
    shown(&client.call(id, Op::Watch(WatchTarget::Users(whom))).await)
}

async fn look_at(client: &Client, id: u32, room: RoomId) -> Vec<String> {
    shown(&client.call(id, Op::Watch(WatchTarget::Members { room, from: 0, to: 50 })).await)
}

async fn is_now(client: &Client, id: u32, status: Status) {
    let _ = client.call(id, Op::Presence { status, text: None, emoji: None }).await;
}

fn presences(client: &Client) -> usize {
    client.frames().iter().filter(|frame| frame["ev"] == "presence").count()
}

/// Regression: after a kick, Bob still saw Ada's presence because they had a conversation.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removed_member_receives_no_presence() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, _) = world.community(ada, &[bob, eve]).await;
    let (elsewhere, _) = world.community(eve, &[bob]).await;
    let communities = world.communities.clone();
    let conversation =
        communities.conversations().create_dm(ada, vec![bob.user]).await.expect("they know each other").id;
    let (of_ada, of_bob, of_eve) = (world.connect(ada).await, world.connect(bob).await, world.connect(eve).await);
    assert_eq!(watch(&of_bob, 2, &[ada, eve]).await, [ada.user.to_string(), eve.user.to_string()]);
    assert_eq!(watch(&of_ada, 2, &[bob]).await, [bob.user.to_string()]);
    communities.members().remove_member(ada, community, bob.user, None).await.expect("ada owns it");
    let seen = presences(&of_bob);
    is_now(&of_ada, 3, Status::Dnd).await;
    is_now(&of_eve, 2, Status::Dnd).await;
    let news = of_bob.until("told of eve", |frame| frame["users"][0]["status"] == "dnd").await;
    assert_eq!(news["users"][0]["user"], json!(eve.user), "whom bob still shares a community with");
    assert_eq!(presences(&of_bob), seen + 1);
    assert_eq!(watch(&of_bob, 3, &[ada, eve]).await, [eve.user.to_string()]);
    assert_eq!(watch(&of_ada, 4, &[bob]).await, Vec::<String>::new(), "nor does ada see bob");
    world.say(ada, conversation, "what they said to each other goes on").await;
    communities.members().remove_member(eve, elsewhere, bob.user, None).await.expect("eve owns it");
    assert_eq!(watch(&of_bob, 4, &[ada, eve]).await, Vec::<String>::new());
}

/// Regression: after a kick, Bob still saw Ada online and typing in their conversation.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_conversations_do_not_leak_presence() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, _) = world.community(ada, &[bob, eve]).await;
    let communities = world.communities.clone();
    let group = communities
        .conversations()
        .create_dm(ada, vec![bob.user, eve.user])
        .await
        .expect("they know each other")
        .id;
    let (of_ada, of_bob, of_eve) = (world.connect(ada).await, world.connect(bob).await, world.connect(eve).await);
    let typing = |client: &Client, whom: Caller| {
        let frames = client.frames().into_iter().filter(|frame| frame["ev"] == "typing");
        frames.filter(|frame| frame["users"] == json!([whom.user])).count()
    };
    for client in [&of_ada, &of_bob, &of_eve] {
        client.follow(2, group).await;
    }
    assert_eq!(of_bob.follow(3, group).await["ok"]["online"], 3);
    let _ = of_ada.call(3, Op::Typing { room: group }).await;
    of_bob.until("told who types", |frame| frame["ev"] == "typing").await;
    world.say(ada, group, "hi").await;
    of_bob.until("told that nobody does", |frame| frame["ev"] == "typing" && frame["users"] == json!([])).await;

    communities.members().remove_member(ada, community, bob.user, None).await.expect("ada owns it");
    let seen = of_bob.frames().iter().filter(|frame| frame["ev"] == "typing").count();
    let _ = of_ada.call(4, Op::Typing { room: group }).await;
    world.until("eve is told", || typing(&of_eve, ada) == 2).await;
    world.say(ada, group, "bye").await;
    of_bob.until("told what she says", |frame| frame["data"]["text"] == "bye").await;
    assert_eq!(of_bob.follow(4, group).await["ok"]["online"], 1, "bob himself");
    of_bob.settle(5).await;
    assert_eq!(of_bob.frames().iter().filter(|frame| frame["ev"] == "typing").count(), seen);
}

fn news(client: &Client) -> Vec<Value> {
    client.frames().into_iter().filter(|frame| frame["ev"] == "members").collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn member_list_watcher_sees_joins_and_leaves() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let communities = world.communities.clone();
    let (of_ada, of_bob) = (world.connect(ada).await, world.connect(bob).await);
    assert_eq!(look_at(&of_ada, 2, general).await.len(), 2);
    assert_eq!(look_at(&of_bob, 2, general).await.len(), 2);
    communities.members().join(eve, community).await.expect("it is public");
    for client in [&of_ada, &of_bob] {
        let pushed = client.until("told that eve came", |frame| frame["ev"] == "members").await;
        assert_eq!(pushed, json!({"ev": "members", "room": general, "joined": [eve.user], "left": []}));
    }
    communities.members().remove_member(ada, community, bob.user, None).await.expect("ada owns it");
    let pushed = json!({"ev": "members", "room": general, "joined": [], "left": [bob.user]});
    of_ada.until("told that bob went", |frame| *frame == pushed).await;
    let seen = news(&of_bob);
    communities.members().remove_member(eve, community, eve.user, None).await.expect("anyone may leave");
    let pushed = json!({"ev": "members", "room": general, "joined": [], "left": [eve.user]});
    of_ada.until("told that eve went", |frame| *frame == pushed).await;
    assert_eq!(news(&of_bob), seen, "bob is no longer a member");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn private_room_and_its_threads_use_own_member_list() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, _) = world.community(ada, &[bob, eve]).await;
    let cellar = world.private_room(ada, community).await.id;
    let seq = world.say(ada, cellar, "a topic").await;
    let thread = world.hub.rooms().thread(ada, cellar, seq, None).await.expect("a thread").room;
    let (in_room, in_thread) = (world.connect(ada).await, world.connect(ada).await);
    assert_eq!(look_at(&in_room, 2, cellar).await, [ada.user.to_string()]);
    assert_eq!(look_at(&in_thread, 2, thread).await, [ada.user.to_string()], "not the whole community");
    world.communities.members().add_room_member(ada, cellar, bob.user).await.expect("bob is a community member");
    for (client, room) in [(&in_room, cellar), (&in_thread, thread)] {
        let pushed = client.until("told that bob came", |frame| frame["ev"] == "members").await;
        assert_eq!(pushed, json!({"ev": "members", "room": room, "joined": [bob.user], "left": []}));
    }
}

/// Regression: the watcher kept getting the community's joins instead of the private room's.
#[tokio::test(start_paused = true)]
async fn member_list_watch_follows_room_turning_private() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let communities = world.communities.clone();
    let of_ada = world.connect(ada).await;
    assert_eq!(look_at(&of_ada, 2, general).await.len(), 2);
    let turn = |private| UpdateRoom { private: Some(private), ..UpdateRoom::default() };
    let names = |frame: &Value, field: &str, who: Caller| {
        frame["ev"] == "members" && frame[field].as_array().is_some_and(|users| users.contains(&json!(who.user)))
    };
    communities.room_manager().update_room(ada, general, turn(true)).await.expect("ada owns it");
    communities.members().join(eve, community).await.expect("it is public");
    communities.members().add_room_member(ada, general, bob.user).await.expect("bob is a community member");
    of_ada.until("told that bob came", |frame| names(frame, "joined", bob)).await;
    // Changes are published in batches. Once the room is open again, eve is a member of it and may be announced.
    tokio::time::sleep(Duration::from_secs(5)).await;
    assert!(!news(&of_ada).iter().any(|frame| names(frame, "joined", eve)), "she never was in the private room");
    communities.room_manager().update_room(ada, general, turn(false)).await.expect("ada owns it");
    communities.members().remove_member(ada, community, eve.user, None).await.expect("ada owns it");
    of_ada.until("told that eve went", |frame| names(frame, "left", eve)).await;
}

/// Regression: watchers were unsubscribed in the background, after the leave was acknowledged.
#[tokio::test(start_paused = true)]
async fn remaining_members_get_no_updates_about_former_member() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let (by_name, by_list, of_bob) = (world.connect(ada).await, world.connect(ada).await, world.connect(bob).await);
    assert_eq!(watch(&by_name, 2, &[bob]).await.len(), 1);
    assert_eq!(look_at(&by_list, 2, general).await.len(), 2);
    world.store.faults().delay(|| Duration::from_millis(50));
    world.communities.members().remove_member(bob, community, bob.user, None).await.expect("anyone may leave");
    of_bob.call(2, Op::Presence { status: Status::Dnd, text: Some("at the doctor".into()), emoji: None }).await;
    tokio::time::sleep(Duration::from_secs(5)).await;
    assert_eq!([presences(&by_name), presences(&by_list)], [0, 0]);
}
