//! A user who loses a permission receives nothing committed after the response, and no further notifications.

use std::sync::atomic::{AtomicBool, Ordering};

use hubbub_actors::Caller;
use hubbub_protocol::{
    error::ErrorCode,
    ids::RoomId,
    op::{Mode, Op},
    permissions::Permissions,
    rest,
};
use hubbub_storage::{Effect, EffectStore as _, MemberStore as _, metadata};

use crate::support::World;

fn private(private: bool) -> rest::UpdateRoom {
    rest::UpdateRoom { private: Some(private), ..rest::UpdateRoom::default() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kicked_member_receives_nothing_after_response() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let phone = world.connect(bob).await;
    assert!(phone.follow(2, general).await["ok"].is_object());
    world.say(ada, general, "before").await;
    phone.until("told of it", |frame| frame["data"]["text"] == "before").await;

    let (communities, busy) = (world.communities.clone(), AtomicBool::new(true));
    let talk = async {
        while busy.load(Ordering::Relaxed) {
            world.say(ada, general, "during").await;
        }
    };
    // Keep the session busy, so that only the relay's unsubscription is tested.
    phone.keep_busy(100);
    let kick = async {
        communities
            .members()
            .remove_member(ada, community, bob.user, Some("spam".into()))
            .await
            .expect("ada owns it");
        let seen = phone.events_of(general).len();
        busy.store(false, Ordering::Relaxed);
        seen
    };
    let (seen, ()) = tokio::join!(kick, talk);
    for _ in 0..20 {
        world.say(ada, general, "after").await;
    }
    phone.until("told of the removal", |frame| frame["ev"] == "community" && frame["removed"] == true).await;
    phone.settle(3).await;
    assert_eq!(phone.events_of(general).len(), seen, "events after the answer");
    let refused = phone.follow(4, general).await;
    assert_eq!(refused["error"]["code"], "not_member", "it is public, so it may be known");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn member_kicked_while_subscribing_receives_nothing() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (community, general) = world.community(ada, &[]).await;
    for round in 0..40 {
        let bob = world.user(&format!("bob{round}")).await;
        world.communities.members().join(bob, community).await.expect("it is public");
        let phone = world.connect(bob).await;
        let follow = phone.follow(2, general);
        let kick = world.communities.members();
        let kick = async {
            kick.remove_member(ada, community, bob.user, None).await.expect("ada owns it");
            world.say(ada, general, "after").await;
        };
        tokio::join!(follow, kick);
        phone.settle(3).await;
        assert!(!phone.events_of(general).contains(&"after".to_owned()), "round {round}");
    }
}

#[tokio::test]
async fn kick_needs_permission_and_cannot_target_owner() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (community, _) = world.community(ada, &[bob, eve]).await;
    let members = world.communities.members();
    let code = |refused: Result<(), hubbub_protocol::error::Refusal>| refused.expect_err("no permission").code;
    assert_eq!(code(members.remove_member(bob, community, eve.user, None).await), ErrorCode::Forbidden);
    promote(&world, community, bob).await;
    promote(&world, community, eve).await;
    assert_eq!(code(members.remove_member(bob, community, ada.user, None).await), ErrorCode::Forbidden);
    assert_eq!(code(members.remove_member(bob, community, eve.user, None).await), ErrorCode::Forbidden);
    assert_eq!(code(members.remove_member(ada, community, ada.user, None).await), ErrorCode::Forbidden);
    members.remove_member(ada, community, eve.user, None).await.expect("the owner has permission");
    assert_eq!(code(members.remove_member(ada, community, eve.user, None).await), ErrorCode::NotFound);
    assert_eq!(code(members.remove_member(eve, community, bob.user, None).await), ErrorCode::Forbidden);
    members.remove_member(bob, community, bob.user, None).await.expect("anyone may leave");
}

async fn promote(world: &World, community: hubbub_protocol::ids::CommunityId, who: Caller) {
    let member = metadata::Member {
        extra_permissions: Permissions::KICK | Permissions::MANAGE_ROOM,
        ..metadata::Member::new(community, who.user, world.hub.now())
    };
    world.store.apply(&[Effect::PutMember(member)]).await.expect("the store works");
    world.hub.metadata_cache().forget_member(community, who.user);
}

#[tokio::test]
async fn failed_kick_changes_nothing() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let phone = world.connect(bob).await;
    phone.follow(2, general).await;
    // From here on, permissions are checked from the cache.
    world.hub.metadata_cache().access(ada.user, general).await.expect("ada is a member");
    world.store.faults().fail_reads(true);
    let refused = world.communities.members().remove_member(ada, community, bob.user, None).await;
    world.store.faults().fail_reads(false);
    assert_eq!(refused.expect_err("nothing can be read").code, ErrorCode::Unavailable);
    // Refused before anything was committed: bob is still a member and still receives events.
    assert!(world.store.member(community, bob.user).await.expect("a read").is_some());
    world.say(ada, general, "still here").await;
    phone.until("told", |frame| frame["data"]["text"] == "still here").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn making_room_private_unsubscribes_others_before_response() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, general) = world.community(ada, &[bob]).await;
    let seq = world.say(ada, general, "a topic").await;
    let thread = world.hub.rooms().thread(ada, general, seq, None).await.expect("a thread").room;
    let (phone, desk) = (world.connect(bob).await, world.connect(ada).await);
    for (client, id) in [(&phone, 2), (&desk, 2)] {
        assert!(client.follow(id, general).await["ok"].is_object());
        assert!(client.follow(id + 1, thread).await["ok"].is_object());
    }
    let change = rest::UpdateRoom { name: Some("hidden".into()), ..private(true) };
    world.communities.room_manager().update_room(ada, general, change).await.expect("ada owns it");
    world.say(ada, general, "secret").await;
    world.say(ada, thread, "secret too").await;
    desk.until("told", |frame| frame["data"]["text"] == "secret too").await;
    desk.until("told", |frame| frame["data"]["text"] == "secret").await;
    phone.settle(9).await;
    for room in [general, thread] {
        assert!(!phone.events_of(room).iter().any(|text| text.starts_with("secret")), "{:?}", phone.frames());
    }
    phone.until("told it is gone", |frame| frame["ev"] == "community" && frame["private"] == true).await;
    let pushes = phone.frames().into_iter().filter(|frame| frame["ev"] == "community");
    assert!(pushes.into_iter().all(|push| push["name"] != "hidden"), "bob must not see the new name");
    for room in [general, thread] {
        let refused = world.hub.rooms().message(bob, room, seq).await.expect_err("no permission");
        assert_eq!(refused.code, ErrorCode::NotFound);
    }
}

#[tokio::test]
async fn making_room_private_again_resets_members() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, _) = world.community(ada, &[bob]).await;
    let room = world.private_room(ada, community).await.id;
    let communities = world.communities.clone();
    communities.members().add_room_member(ada, room, bob.user).await.expect("bob is a community member");
    world.hub.metadata_cache().access(bob.user, room).await.expect("a member now");
    communities.room_manager().update_room(ada, room, private(false)).await.expect("ada owns it");
    communities.room_manager().update_room(ada, room, private(true)).await.expect("ada owns it");
    let refused = world.hub.metadata_cache().access(bob.user, room).await.expect_err("nobody let bob in");
    assert_eq!(refused.code, ErrorCode::NotFound);
    let members = communities.members().room_members(ada, room, None, 10, None).await.expect("ada sees them");
    assert_eq!(members.iter().map(|member| member.user.id).collect::<Vec<_>>(), [ada.user]);
}

#[tokio::test]
async fn private_room_is_not_announced_to_outsiders() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, _) = world.community(ada, &[bob]).await;
    let phone = world.connect(bob).await;
    let room = world.private_room(ada, community).await.id;
    let room_manager = world.communities.room_manager();
    let change = rest::UpdateRoom { topic: Some("very secret".into()), ..rest::UpdateRoom::default() };
    room_manager.update_room(ada, room, change).await.expect("ada owns it");
    room_manager.delete_room(ada, room).await.expect("ada owns it");
    phone.settle(2).await;
    let id = room.to_string();
    assert!(!phone.frames().iter().any(|frame| frame.to_string().contains(&id)), "{:?}", phone.frames());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removal_is_last_event_sent_to_removed_member() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, _) = world.community(ada, &[bob]).await;
    let room: RoomId = world.private_room(ada, community).await.id;
    for round in 0..10 {
        world.communities.members().add_room_member(ada, room, bob.user).await.expect("bob is a community member");
        let phone = world.connect(bob).await;
        assert!(phone.follow(2, room).await["ok"].is_object());
        let tablet = world.connect(bob).await;
        tablet.call(2, Op::Subscribe { room, after: None, mode: Mode::Unread }).await;
        let (communities, busy) = (world.communities.clone(), AtomicBool::new(true));
        let talk = async {
            while busy.load(Ordering::Relaxed) {
                world.say(ada, room, "talk").await;
            }
        };
        let remove = async {
            tokio::task::yield_now().await;
            communities.members().remove_room_member(ada, room, bob.user).await.expect("ada owns it");
            busy.store(false, Ordering::Relaxed);
        };
        tokio::join!(remove, talk);
        phone.until("told", |frame| frame["type"] == "member.removed").await;
        phone.settle(3).await;
        let last = phone.events_of(room).pop();
        assert_eq!(last.as_deref(), Some("member.removed"), "round {round}");
        tablet.until("told, though it shows another room", |frame| frame["type"] == "member.removed").await;
        let refused = phone.follow(4, room).await;
        assert_eq!(refused["error"]["code"], "not_found");
    }
}

#[tokio::test]
async fn owner_stays_subscribed_after_leaving_private_room() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (community, _) = world.community(ada, &[]).await;
    let room = world.private_room(ada, community).await.id;
    let desk = world.connect(ada).await;
    desk.follow(2, room).await;
    world.communities.members().remove_room_member(ada, room, ada.user).await.expect("anyone may leave");
    world.say(ada, room, "I own the place").await;
    desk.until("told", |frame| frame["data"]["text"] == "I own the place").await;
}

#[tokio::test]
async fn deleted_community_is_gone_for_everyone() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let phone = world.connect(bob).await;
    phone.follow(2, general).await;
    let communities = world.communities.clone();
    assert_eq!(communities.delete(bob, community).await.expect_err("not his").code, ErrorCode::Forbidden);
    communities.delete(ada, community).await.expect("hers");
    phone.until("told", |frame| frame["ev"] == "community" && frame["removed"] == true).await;
    for caller in [ada, bob] {
        assert_eq!(communities.get(caller, community).await.expect_err("gone").code, ErrorCode::NotFound);
        assert_eq!(
            communities.room_manager().room(caller, general).await.expect_err("gone").code,
            ErrorCode::NotFound
        );
    }
}

#[tokio::test]
async fn cached_access_expires_when_timeout_ends() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let (metadata_cache, now) = (world.hub.metadata_cache(), world.hub.now());
    let member = metadata::Member {
        timed_out_until: Some(now.plus_ms(60_000)),
        ..metadata::Member::new(community, bob.user, now)
    };
    world.store.apply(&[Effect::PutMember(member)]).await.expect("the store works");
    metadata_cache.forget_member(community, bob.user);

    let access = metadata_cache.access(bob.user, general).await.expect("bob may still read");
    assert_eq!(metadata_cache.current_permissions(&access, bob.user), Some(Permissions::TIMED_OUT));
    world.advance(60_000);
    assert_eq!(metadata_cache.current_permissions(&access, bob.user), Some(Permissions::MEMBER));
    world.say(bob, general, "back again").await;
}
