//! Which actors are evicted when the budget is exceeded, and that eviction loses nothing.

use std::sync::Arc;

use crate::support::World;
use hubbub_actors::{Caller, Connection, HubConfig, observed::Observed, room::NewPost};
use hubbub_protocol::ids::{CommunityId, MessageKey, RoomId, Seq};

/// A node with a budget of `actors_max`; eviction starts at four fifths of it.
async fn small_world(actors_max: usize) -> World {
    World::with(HubConfig { actors_max, ..HubConfig::default() }).await
}

async fn rooms(world: &World, owner: Caller, community: CommunityId, count: usize) -> Vec<RoomId> {
    let mut rooms = Vec::new();
    for n in 0..count {
        rooms.push(world.public_room(owner, community, &format!("room {n}")).await);
    }
    rooms
}

/// Those of `rooms` that are in memory.
async fn in_memory(world: &World, rooms: &[RoomId]) -> Vec<RoomId> {
    let mut here = Vec::new();
    for room in rooms {
        if world.hub.observe_room(*room).await.room != Observed::NotHere {
            here.push(*room);
        }
    }
    here
}

#[tokio::test]
async fn least_recently_used_rooms_are_evicted_and_reload() {
    let world = small_world(10).await;
    let ada = world.user("ada").await;
    let (community, _) = world.community(ada, &[]).await;
    let rooms = rooms(&world, ada, community, 12).await;
    let mut heads = Vec::new();
    for room in &rooms {
        heads.push(world.say(ada, *room, "first").await);
    }
    let key = MessageKey(uuid::Uuid::now_v7());
    let post = NewPost { key, text: "once".into(), reply_to: None, files: vec![], retry: false, extras: None };
    let once = world.hub.rooms().post(ada, rooms[0], post.clone()).await.expect("stored");

    let gone = world.hub.sweep().expect("the budget is exceeded");
    assert!(gone > 0, "{gone}");
    let stayed = in_memory(&world, &rooms).await;
    let expected: Vec<RoomId> = [rooms[0]].into_iter().chain(rooms[rooms.len() - 7..].iter().copied()).collect();
    assert_eq!(stayed, expected, "the one used again, and the last");
    assert_eq!(u64::try_from(gone).ok(), Some(world.hub.observe().passivated));

    for (room, head) in rooms.iter().zip(&heads).skip(1) {
        assert_eq!(world.say(ada, *room, "again").await, Seq(head.0 + 1));
    }
    let _ = world.hub.sweep();
    assert!(!in_memory(&world, &rooms).await.contains(&rooms[0]));
    let repeat = world.hub.rooms().post(ada, rooms[0], post).await.expect("known");
    assert_eq!((repeat.seq, repeat.repeat), (once.seq, true), "a duplicate is detected after eviction");
    assert_eq!(world.hub.observe().actors_failed, 0);
}

#[tokio::test]
async fn actors_in_use_survive_exceeded_budget() {
    let world = small_world(1).await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, room) = world.community(ada, &[bob]).await;
    let client = world.connect(bob).await;
    client.follow(2, room).await;
    world.say(ada, room, "one").await;
    while world.hub.sweep() != Some(0) {
        tokio::task::yield_now().await;
    }
    let observed = world.hub.observe_room(room).await;
    assert!(matches!(observed.relay, Observed::Here(relay) if relay.live == 1), "{observed:?}");
    assert_eq!(in_memory(&world, &[room, community.log()]).await, [room], "nobody follows the community's log");
    let user = world.hub.observe_user(bob.user).await;
    assert!(matches!(user.sessions[..], [Observed::Here(session)] if session.connected), "{user:?}");
    world.say(ada, room, "two").await;
    client.until("told", |frame| frame["data"]["text"] == "two").await;
    assert_eq!(client.events_of(room), ["one", "two"]);
}

#[tokio::test]
async fn longest_disconnected_sessions_are_evicted_and_resume_losslessly() {
    let world = small_world(10).await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (_, room) = world.community(ada, &[bob, eve]).await;
    let (first, second) = (world.connect(bob).await, world.connect(eve).await);
    first.follow(2, room).await;
    second.follow(2, room).await;
    let head = world.say(ada, room, "seen by both").await;
    for client in [&first, &second] {
        client.until("told", |frame| frame["seq"] == head.0).await;
    }
    // In memory: two sessions, two users, the room, its relay and the community's log.
    first.disconnect();
    assert!(matches!(world.hub.observe_user(bob.user).await.sessions[..], [Observed::Here(s)] if !s.connected));
    second.disconnect();
    assert!(matches!(world.hub.observe_user(eve.user).await.sessions[..], [Observed::Here(s)] if !s.connected));
    let third = world.connect(ada).await;
    assert_eq!(world.hub.sweep(), Some(1), "{:?}", world.hub.observe());
    let gone = async {
        while world.hub.sessions().count() != 2 {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(std::time::Duration::from_secs(5), gone).await.expect("one session ends");
    assert_eq!(world.hub.observe_user(bob.user).await.sessions, [], "the first to disconnect is evicted first");
    assert_eq!(world.hub.observe_user(eve.user).await.sessions.len(), 1);
    third.settle(9).await;

    let missed = world.say(ada, room, "missed").await;
    let back = world.recorder();
    let connection: Arc<dyn Connection> = back.clone();
    let (token, _) = first.session();
    world
        .hub
        .sessions()
        .resume(connection, world.hub.now(), 1, bob, &token, vec![(room, head)])
        .await
        .expect("restored");
    back.until("sent what was missed", |frame| frame["seq"] == missed.0).await;
}

#[tokio::test]
async fn evicted_room_acknowledges_in_flight_appends() {
    let world = small_world(0).await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let head = world.say(ada, room, "first").await;
    world.store.faults().hold_appends();
    let (second, third) = tokio::join!(world.say(ada, room, "second"), async {
        world.store.faults().until_held(1).await;
        assert!(world.hub.sweep() > Some(0));
        assert_eq!(in_memory(&world, &[room]).await, []);
        // A successor started meanwhile continues after the held appends.
        let (third, ()) = tokio::join!(world.say(ada, room, "third"), async {
            tokio::time::sleep(std::time::Duration::from_millis(100)).await;
            world.store.faults().release_appends();
        });
        third
    });
    assert_eq!((second, third), (Seq(head.0 + 1), Seq(head.0 + 2)));
    assert_eq!(world.hub.observe().actors_failed, 0);
}
