//! Which list and badge updates a syncing session receives.

mod declined;
pub(crate) mod device;
mod preferences;

use std::{sync::atomic::Ordering, time::Duration};

use hubbub_actors::Caller;
use hubbub_communities::Action;
use hubbub_protocol::{
    ids::{CommunityId, RoleId, RoomId, Seq},
    op::{Mode, Op, WatchTarget},
    permissions::Permissions,
    push::Status,
    rest::{SetOverwrite, UpdateRoom},
};
use serde_json::{Value, json};

use self::device::Device;
use crate::support::World;

struct Stage {
    world: World,
    ada: Caller,
    bob: Caller,
    community: CommunityId,
    general: RoomId,
}

/// Ada owns a community that Bob has joined.
async fn stage() -> Stage {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    Stage { world, ada, bob, community, general }
}

/// A new room that only the holders of a new role see.
pub(crate) async fn room_for_a_role(world: &World, owner: Caller, community: CommunityId) -> (RoomId, RoleId) {
    let (roles, action) = (world.communities.roles(), Action { by: owner.user, community, reason: None });
    let request = serde_json::from_value(json!({"name": "crew", "permissions": "0"})).expect("a request");
    let role = roles.create_role(&action, request).await.expect("a role").id;
    let room = world.public_room(owner, community, "bridge").await;
    let (view, none) = (Permissions::VIEW, Permissions::NONE);
    for (subject, allow, deny) in [(role, view, none), (community.everyone(), none, view)] {
        let set = roles.set_overwrite(owner, room, subject.into(), SetOverwrite { allow, deny }, None);
        set.await.expect("the owner has permission");
    }
    (room, role)
}

impl Stage {
    fn action(&self) -> Action {
        Action { by: self.ada.user, community: self.community, reason: None }
    }

    async fn rename(&self, room: RoomId, name: &str) {
        let change = UpdateRoom { name: Some(name.to_owned()), ..UpdateRoom::default() };
        self.world
            .communities
            .room_manager()
            .update_room(self.ada, room, change)
            .await
            .expect("the owner has permission");
    }
}

fn of_kind(frames: &[Value], ev: &str) -> usize {
    frames.iter().filter(|frame| frame["ev"] == ev).count()
}

#[tokio::test(start_paused = true)]
async fn unread_badge_is_pushed_once() {
    let Stage { world, ada, bob, general, .. } = stage().await;
    let device = Device::open(&world, bob, false).await;
    device.take_frames();
    let mut last = Seq(0);
    for _ in 0..5 {
        last = world.say(ada, general, "news").await;
        tokio::time::sleep(Duration::from_secs(5)).await;
    }
    assert_eq!(device.settled().await, [json!({"ev": "sync", "badges": {general.to_string(): [1, 0, 0]}})]);

    let mention = world.say(ada, general, &format!("<@{}>", bob.user)).await;
    assert_eq!((of_kind(&device.settled().await, "sync"), device.badge(general)), (1, (true, 1)));
    world.hub.rooms().delete(ada, general, mention, None).await.expect("her own");
    device.settled().await;
    assert_eq!(device.badge(general), (true, 0));
    device.call(Op::Read { room: general, seq: last }).await;
    device.settled().await;
    assert_eq!(device.badge(general), (false, 0));
}

/// The other device's head is old, so the `read` push alone would make it show the room as read.
#[tokio::test(start_paused = true)]
async fn partial_read_keeps_room_unread_on_other_devices() {
    let Stage { world, ada, bob, general, .. } = stage().await;
    let (phone, laptop) = (Device::open(&world, bob, false).await, Device::open(&world, bob, true).await);
    for _ in 0..3 {
        world.say(ada, general, "news").await;
        laptop.settled().await;
    }
    phone.call(Op::Read { room: general, seq: Seq(2) }).await;
    laptop.settled().await;
    assert_eq!(laptop.badge(general), (true, 0));
}

#[tokio::test(start_paused = true)]
async fn live_room_gets_badge_on_unsubscribe() {
    let Stage { world, ada, bob, general, .. } = stage().await;
    let device = Device::open(&world, bob, false).await;
    device.call(Op::Subscribe { room: general, after: None, mode: Mode::Live }).await;
    world.say(ada, general, "news").await;
    let frames = device.settled().await;
    assert_eq!((of_kind(&frames, "room"), of_kind(&frames, "sync")), (1, 0));
    device.call(Op::Unsubscribe { room: general }).await;
    device.settled().await;
    assert_eq!(device.badge(general), (true, 0));
}

#[tokio::test(start_paused = true)]
async fn pushes_and_resume_carry_only_changed_contents() {
    let stage = stage().await;
    let Stage { world, ada, bob, community, general } = &stage;
    let other = world.public_room(*ada, *community, "other").await;
    let mut device = Device::open(world, *bob, false).await;
    assert_eq!(
        device.lists().community(*community).map(|list| (list.rooms.len(), list.member_count)),
        Some((2, 2))
    );
    device.take_frames();
    stage.rename(*general, "lobby").await;
    let frames = device.settled().await;
    let fields = |list: &Value| list.as_object().expect("a list").keys().cloned().collect::<Vec<_>>();
    assert_eq!(
        (frames.len(), fields(&frames[0]["lists"][0])),
        (1, ["community", "cursor", "rooms"].map(String::from).to_vec())
    );
    assert_eq!(device.lists().room(*general).map(|room| room.name.clone()), Some("lobby".to_owned()));

    device.disconnect();
    let unchanged = device.resume(world, false).await;
    assert_eq!(fields(&unchanged["lists"][0]), ["community", "cursor", "member_count"]);
    device.disconnect();
    world.communities.room_manager().delete_room(*ada, other).await.expect("the owner has permission");
    let changed = device.resume(world, false).await;
    assert_eq!((&changed["lists"][0]["removed"], &changed["lists"][0]["rooms"]), (&json!([other]), &Value::Null));
    device.disconnect();
    world
        .communities
        .members()
        .remove_member(*ada, *community, bob.user, None)
        .await
        .expect("the owner has permission");
    assert_eq!(device.resume(world, false).await["left"], json!([community]));
}

#[tokio::test(start_paused = true)]
async fn hidden_room_is_never_synced() {
    let stage = stage().await;
    let Stage { world, ada, bob, community, .. } = &stage;
    let (room, role) = room_for_a_role(world, *ada, *community).await;
    let device = Device::open(world, *bob, false).await;
    let names_it = |frames: Vec<Value>| json!(frames).to_string().contains(&room.to_string());
    assert!(!names_it(device.take_frames()));
    let first = world.say(*ada, room, &format!("@everyone <@{}>", bob.user)).await;
    let thread = world.hub.rooms().thread(*ada, room, first, None).await.expect("a thread").room;
    world.say(*ada, thread, "@everyone").await;
    stage.rename(room, "secret").await;
    assert_eq!(device.settled().await, [] as [Value; 0], "not even the cursor changes");

    let roles = world.communities.roles();
    roles.set_member_role(&stage.action(), bob.user, role, true).await.expect("the owner has permission");
    device.settled().await;
    assert_eq!(
        (device.badge(room), device.badge(thread)),
        ((false, 0), (false, 0)),
        "the mention predates his join"
    );
    world.say(*ada, room, "@everyone").await;
    world.say(*ada, thread, "@everyone").await;
    device.settled().await;
    assert_eq!((device.badge(room), device.badge(thread)), ((true, 1), (true, 1)));

    roles.set_member_role(&stage.action(), bob.user, role, false).await.expect("the owner has permission");
    world.say(*ada, room, "@everyone").await;
    world.say(*ada, thread, "@everyone").await;
    let frames = device.settled().await;
    assert_eq!((frames.len(), &frames[0]["lists"][0]["removed"]), (1, &json!([room])), "{frames:?}");
    assert!(frames[0].get("badges").is_none());
}

/// Until a follower has new views, the old ones still list the room.
#[tokio::test(start_paused = true)]
async fn revoked_room_gets_no_badge_while_list_is_pending() {
    let stage = stage().await;
    let Stage { world, ada, bob, community, .. } = &stage;
    let (room, role) = room_for_a_role(world, *ada, *community).await;
    let roles = world.communities.roles();
    roles.set_member_role(&stage.action(), bob.user, role, true).await.expect("the owner has permission");
    let device = Device::open(world, *bob, false).await;
    device.settled().await;
    device.line.is_full.store(true, Ordering::SeqCst);
    roles.set_member_role(&stage.action(), bob.user, role, false).await.expect("the owner has permission");
    tokio::time::sleep(Duration::from_millis(50)).await;
    device.line.is_full.store(false, Ordering::SeqCst);
    world.say(*ada, room, &format!("<@{}>", bob.user)).await;
    let frames = device.settled().await;
    assert!(frames.iter().all(|frame| frame.get("badges").is_none()), "{frames:?}");
    assert_eq!(device.lists().room(room), None);
}

#[tokio::test(start_paused = true)]
async fn slow_client_gets_its_badges_later() {
    let Stage { world, ada, bob, general, .. } = stage().await;
    let device = Device::open(&world, bob, false).await;
    device.line.is_full.store(true, Ordering::SeqCst);
    world.say(ada, general, "@everyone").await;
    device.settled().await;
    assert_eq!(device.badge(general), (false, 0));
    device.line.is_full.store(false, Ordering::SeqCst);
    device.settled().await;
    assert_eq!(device.badge(general), (true, 1));
}

#[tokio::test(start_paused = true)]
async fn timeout_expiry_is_pushed() {
    let stage = stage().await;
    let device = Device::open(&stage.world, stage.bob, false).await;
    let may_send = || device.lists().room(stage.general).map(|room| room.permissions.has(Permissions::SEND));
    stage
        .world
        .communities
        .moderation()
        .time_out(&stage.action(), stage.bob.user, 600)
        .await
        .expect("the owner has permission");
    device.settled().await;
    assert_eq!(may_send(), Some(false));
    stage.world.advance(600_000);
    device.settled().await;
    assert_eq!(may_send(), Some(true));
}

#[tokio::test(start_paused = true)]
async fn new_conversation_includes_participants_and_badge() {
    let Stage { world, ada, bob, .. } = stage().await;
    let device = Device::open(&world, bob, false).await;
    let room =
        world.communities.conversations().create_dm(ada, vec![bob.user]).await.expect("they share a community").id;
    world.say(ada, room, "hello").await;
    device.settled().await;
    let listed = || device.lists().room(room).cloned().expect("it is listed");
    assert_eq!((listed().people, device.badge(room)), (vec![ada.user, bob.user], (true, 0)));
    world.communities.conversations().set_block(ada, bob.user, true).await.expect("no permission is needed");
    device.settled().await;
    assert!(!listed().permissions.has(Permissions::SEND));
}

#[tokio::test(start_paused = true)]
async fn typing_and_presence_pause_while_client_is_hidden() {
    let Stage { world, ada, bob, community, general } = stage().await;
    let (writer, device) = (Device::open(&world, ada, false).await, Device::open(&world, bob, false).await);
    device.call(Op::Subscribe { room: general, after: None, mode: Mode::Live }).await;
    device.call(Op::Watch(WatchTarget::Users(vec![ada.user]))).await;
    let mut rooms = Vec::new();
    for number in 0..10 {
        rooms.push(world.public_room(ada, community, &format!("room {number}")).await);
    }
    device.call(Op::Visibility { hidden: true }).await;
    device.settled().await;

    writer.call(Op::Typing { room: general }).await;
    writer.call(Op::Presence { status: Status::Dnd, text: None, emoji: None }).await;
    for room in &rooms {
        world.say(ada, *room, "news").await;
        tokio::time::sleep(Duration::from_millis(300)).await;
    }
    let frames = device.settled().await;
    assert!((1..=2).contains(&frames.len()) && of_kind(&frames, "sync") == frames.len(), "{frames:?}");
    assert!(rooms.iter().all(|room| device.badge(*room).0));

    device.call(Op::Visibility { hidden: false }).await;
    world.advance(10_000);
    writer.call(Op::Typing { room: general }).await;
    let frames = device.settled().await;
    assert_eq!(frames[0], json!({"ev": "presence", "users": [{"user": ada.user, "status": "dnd"}]}));
    assert_eq!(of_kind(&frames, "typing"), 1);
}

#[tokio::test(start_paused = true)]
async fn sync_handles_over_a_thousand_rooms() {
    let Stage { world, ada, bob, community, .. } = stage().await;
    let room = |number| {
        let (id, kind) = (RoomId::from_raw(world.hub.next_id()), hubbub_protocol::room::RoomKind::Text);
        hubbub_storage::metadata::Room::new(id, Some(community), kind, format!("room {number}"), world.hub.now())
    };
    let rooms: Vec<_> = (0..1_200).map(room).collect();
    let last = rooms[1_199].id;
    let effects: Vec<_> = rooms.into_iter().map(|room| hubbub_storage::Effect::PutRoom(Box::new(room))).collect();
    world.hub.store().apply(&effects).await.expect("a store in memory works");
    world.hub.changed(vec![hubbub_actors::peers::MetadataChange::Community(community)]).await;
    let device = Device::open(&world, bob, false).await;
    world.say(ada, last, "news").await;
    device.settled().await;
    assert_eq!((device.lists().rooms().count(), device.badge(last)), (1_201, (true, 0)));
}
