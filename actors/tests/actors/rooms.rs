//! Rooms of a community: their names, and concurrent changes.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, RoomId},
    rest,
    room::Room,
};
use hubbub_storage::{Effect, EffectStore as _, RoomStore as _};

use crate::support::World;

pub(crate) fn called(name: &str) -> rest::CreateRoom {
    rest::CreateRoom { name: name.into(), kind: None, topic: String::new(), private: false, category: None }
}

fn renamed(name: &str) -> rest::UpdateRoom {
    rest::UpdateRoom { name: Some(name.into()), ..rest::UpdateRoom::default() }
}

fn archived(archived: bool) -> rest::UpdateRoom {
    rest::UpdateRoom { archived: Some(archived), ..rest::UpdateRoom::default() }
}

fn code(refused: Result<Room, Refusal>) -> ErrorCode {
    refused.expect_err("refused").code
}

#[tokio::test]
async fn equivalent_room_names_conflict_within_community() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (community, general) = world.community(ada, &[]).await;
    let room_manager = world.communities.room_manager();
    let create = |name: &str| room_manager.create_room(ada, community, called(name));
    let cafe = create("Caf\u{e9} talk").await.expect("a free name").id;
    for same in ["general", "General", " general", "gen\u{200b}eral", "cafe\u{301}  TALK"] {
        assert_eq!(code(create(same).await), ErrorCode::Conflict, "{same:?}");
    }
    assert_eq!(code(room_manager.update_room(ada, general, renamed("café talk")).await), ErrorCode::Conflict);
    room_manager.update_room(ada, general, renamed("GENERAL")).await.expect("a variant of its own name is allowed");
    let private = world.private_room(ada, community).await;
    assert_eq!(code(create(&private.name).await), ErrorCode::Conflict);
    room_manager.delete_room(ada, cafe).await.expect("ada owns it");
    create("CAFÉ talk").await.expect("the name is free again");
    let (other, _) = world.community(ada, &[]).await;
    room_manager.create_room(ada, other, called("café talk")).await.expect("names are unique per community");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_creation_of_same_name_succeeds_once() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (community, _) = world.community(ada, &[]).await;
    for round in 0..10 {
        let name = format!("room {round}");
        let room_manager = world.communities.room_manager();
        let made = (0..8).map(|_| Box::pin(room_manager.create_room(ada, community, called(&name))));
        let made = futures_util::future::join_all(made).await;
        assert_eq!(made.iter().filter(|made| made.is_ok()).count(), 1);
        for refused in made.into_iter().filter(Result::is_err) {
            assert_eq!(code(refused), ErrorCode::Conflict);
        }
    }
}

/// An earlier release allowed two rooms to have the same name.
#[tokio::test]
async fn existing_duplicate_room_names_remain_usable() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (community, general) = world.community(ada, &[]).await;
    let other = world.public_room(ada, community, "other").await;
    let metadata = world.store.room(other).await.expect("a read").expect("it is there");
    let metadata = hubbub_storage::metadata::Room { name: "general".into(), ..metadata };
    world.store.apply(&[Effect::PutRoom(Box::new(metadata))]).await.expect("a write");
    world.hub.metadata_cache().forget_room(other, Some(community));
    let room_manager = world.communities.room_manager();
    for room in [general, other] {
        let change = rest::UpdateRoom { topic: Some("t".into()), ..renamed("General") };
        let changed = room_manager.update_room(ada, room, change).await.expect("the folded name is unchanged");
        assert_eq!((changed.name.as_str(), changed.topic.as_str()), ("General", "t"));
        world.say(ada, room, "hi").await;
    }
    assert_eq!(room_manager.rooms(ada, community).await.expect("a list").len(), 2);
    room_manager.update_room(ada, other, renamed("lobby")).await.expect("a free name");
    assert_eq!(code(room_manager.update_room(ada, other, renamed("general")).await), ErrorCode::Conflict);
}

#[tokio::test]
async fn unchanged_settings_are_not_reported_as_changes() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, general) = world.community(ada, &[]).await;
    let client = world.connect(ada).await;
    client.follow(2, general).await;
    let all = rest::UpdateRoom {
        topic: Some("Tides".into()),
        slow_mode_s: Some(0),
        private: Some(false),
        ..archived(false)
    };
    for change in [all.clone(), all, renamed("harbour")] {
        world.communities.room_manager().update_room(ada, general, change).await.expect("it is hers");
    }
    client.until("told of the name", |frame| frame["data"]["name"] == "harbour").await;
    let frames = client.frames();
    let pushed: Vec<_> =
        frames.iter().filter(|frame| frame["type"] == "room.updated").map(|frame| &frame["data"]).collect();
    assert_eq!(pushed, [&serde_json::json!({ "topic": "Tides" }), &serde_json::json!({ "name": "harbour" })]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_room_updates_are_all_applied() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, general) = world.community(ada, &[]).await;
    for round in 1..=10 {
        let text = format!("round {round}");
        let changes = [
            renamed(&text),
            rest::UpdateRoom { topic: Some(text.clone()), ..rest::UpdateRoom::default() },
            rest::UpdateRoom { category: Some(text.clone()), ..rest::UpdateRoom::default() },
            rest::UpdateRoom { position: Some(round), ..rest::UpdateRoom::default() },
        ];
        let room_manager = world.communities.room_manager();
        let changes = changes.map(|change| Box::pin(room_manager.update_room(ada, general, change)));
        for changed in futures_util::future::join_all(changes).await {
            changed.expect("ada owns it");
        }
        let room = room_manager.room(ada, general).await.expect("it is there");
        assert_eq!(
            (&room.name, &room.topic, room.category.as_ref(), room.position),
            (&text, &text, Some(&text), round)
        );
    }
}

async fn may_write(world: &World, by: hubbub_actors::Caller, room: RoomId) -> Result<(), ErrorCode> {
    let key = hubbub_protocol::ids::MessageKey(uuid::Uuid::now_v7());
    let post = hubbub_actors::room::NewPost {
        key,
        text: "hi".into(),
        reply_to: None,
        files: vec![],
        retry: false,
        extras: None,
    };
    world.hub.rooms().post(by, room, post).await.map(drop).map_err(|refusal| refusal.code)
}

#[tokio::test]
async fn threads_are_archived_and_restored_with_their_room() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, general) = world.community(ada, &[bob]).await;
    let (rooms, room_manager) = (world.hub.rooms(), world.communities.room_manager());
    let mut threads = Vec::new();
    for text in ["used", "asleep", "closed"] {
        let seq = world.say(ada, general, text).await;
        threads.push(rooms.thread(bob, general, seq, None).await.expect("a thread").room);
    }
    let [used, asleep, closed] = threads[..] else { panic!("three threads") };
    assert_eq!(may_write(&world, bob, used).await, Ok(()), "this one is in memory");
    room_manager.update_room(ada, closed, archived(true)).await.expect("ada owns it");
    room_manager.update_room(ada, general, archived(true)).await.expect("ada owns it");
    for thread in [used, asleep, closed] {
        assert_eq!(may_write(&world, bob, thread).await, Err(ErrorCode::Archived));
        assert!(room_manager.room(bob, thread).await.expect("a member may read").archived);
    }
    let alone = room_manager.update_room(ada, used, archived(false)).await;
    assert_eq!(code(alone), ErrorCode::Archived, "the room comes back first");
    room_manager.update_room(ada, general, archived(false)).await.expect("ada owns it");
    assert_eq!(may_write(&world, bob, used).await, Ok(()));
    assert_eq!(may_write(&world, bob, asleep).await, Ok(()));
    assert_eq!(may_write(&world, bob, closed).await, Err(ErrorCode::Archived), "it was closed by itself");
}

/// The number of rooms with this name in a community.
pub(crate) async fn count(world: &World, community: CommunityId, name: &str) -> usize {
    let rooms = world.store.rooms_of(community, false).await.expect("a read");
    rooms.iter().filter(|room| room.name == name).count()
}
