//! Joining: concurrent use of an invite, joining twice, and conversations started from both sides.

use crate::support::World;
use hubbub_actors::Caller;
use hubbub_protocol::{
    error::ErrorCode,
    ids::{CommunityId, Seq},
    rest,
};
use hubbub_storage::{InviteStore as _, MemberStore as _, mem::AppendFault};

async fn closed_community(world: &World, owner: Caller) -> CommunityId {
    let request = rest::CreateCommunity { name: "closed".into(), description: String::new(), public: false };
    world.communities.create(owner, request).await.expect("a community").id
}

fn invite(max_uses: Option<u32>, expires_in_s: Option<u64>) -> rest::CreateInvite {
    rest::CreateInvite { max_uses, expires_in_s, roles: vec![] }
}

/// Types of the events of a community's log.
async fn log(world: &World, owner: Caller, community: CommunityId) -> Vec<String> {
    let (pushes, _) = world.hub.rooms().events(owner, community.log(), Seq(0), 100).await.expect("ada may look");
    let kind = |push: &bytes::Bytes| {
        let push: serde_json::Value = serde_json::from_slice(push).expect("a push");
        push["type"].as_str().expect("a type").to_owned()
    };
    pushes.iter().map(kind).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invite_use_limit_holds_under_concurrency() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let community = closed_community(&world, ada).await;
    let members = world.communities.members();
    members.create_invite(ada, community, invite(Some(3), None), "door".into()).await.expect("ada has permission");
    let mut trying = tokio::task::JoinSet::new();
    for n in 0..12 {
        let caller = world.user(&format!("user{n}")).await;
        let members = world.communities.members();
        trying.spawn(async move { members.accept_invite(caller, "door").await.map(|_| ()) });
    }
    let tried = trying.join_all().await;
    let refused: Vec<ErrorCode> = tried.iter().filter_map(|tried| tried.as_ref().err().map(|r| r.code)).collect();
    assert_eq!(refused, [ErrorCode::NotFound; 9]);
    assert_eq!(world.store.member_count(community).await.expect("a read"), 4);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn repeated_accept_consumes_no_invite_use() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let community = closed_community(&world, ada).await;
    let members = world.communities.members();
    members.create_invite(ada, community, invite(Some(1), None), "door".into()).await.expect("ada has permission");
    let mut trying = tokio::task::JoinSet::new();
    world.store.faults().hold_appends();
    for _ in 0..8 {
        let members = world.communities.members();
        trying.spawn(async move { members.accept_invite(bob, "door").await });
    }
    world.release_slowly().await;
    for tried in trying.join_all().await {
        let joined = tried.expect("bob joins or is already a member");
        assert_eq!(joined.rooms.len(), 1);
    }
    assert_eq!(log(&world, ada, community).await.iter().filter(|kind| *kind == "member.joined").count(), 2);
    let used = world.store.invite("door").await.expect("a read").expect("an invite");
    assert_eq!(used.uses, 1);
    assert_eq!(members.accept_invite(eve, "door").await.expect_err("used up").code, ErrorCode::NotFound);
    assert_eq!(members.preview_invite("door").await.expect_err("used up").code, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_join_refunds_invite_use() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let community = closed_community(&world, ada).await;
    let members = world.communities.members();
    members.create_invite(ada, community, invite(Some(1), None), "door".into()).await.expect("ada has permission");
    world.store.faults().next_append(AppendFault::TakenOver);
    let refused = members.accept_invite(bob, "door").await.expect_err("nothing was stored");
    assert_eq!(refused.code, ErrorCode::Unavailable);
    assert_eq!(members.preview_invite("door").await.expect("open again").code, "door");
    members.accept_invite(bob, "door").await.expect("the use was given back");
    assert_eq!(members.accept_invite(eve, "door").await.expect_err("used up").code, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn successful_join_with_lost_response_keeps_use_consumed() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let community = closed_community(&world, ada).await;
    let members = world.communities.members();
    members.create_invite(ada, community, invite(Some(1), None), "door".into()).await.expect("ada has permission");
    world.store.faults().hold_appends();
    let waiting = tokio::spawn({
        let members = members.clone();
        async move { members.accept_invite(bob, "door").await }
    });
    world.store.faults().until_held(1).await;
    waiting.abort();
    assert!(waiting.await.expect_err("bob went away").is_cancelled());
    world.store.faults().release_appends();
    let again = members.accept_invite(bob, "door").await.expect("bob is in");
    assert_eq!(again.community.id, community);
    assert_eq!(members.accept_invite(eve, "door").await.expect_err("used up").code, ErrorCode::NotFound);
    assert_eq!(world.store.member_count(community).await.expect("a read"), 2);
}

#[tokio::test]
async fn expired_or_revoked_invite_is_rejected() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let community = closed_community(&world, ada).await;
    let members = world.communities.members();
    members
        .create_invite(ada, community, invite(None, Some(60)), "short".into())
        .await
        .expect("ada has permission");
    members.create_invite(ada, community, invite(None, None), "gone".into()).await.expect("ada has permission");
    assert_eq!(members.preview_invite("short").await.expect("open").community.id, community);
    world.advance(61_000);
    members.revoke_invite(ada, community, "gone").await.expect("ada has permission");
    for code in ["short", "gone", "never"] {
        let refused = members.accept_invite(bob, code).await.expect_err(code);
        assert_eq!(refused.code, ErrorCode::NotFound, "{code}");
    }
    assert_eq!(members.join(bob, community).await.expect_err("not public").code, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_dm_creation_yields_one_conversation() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    world.community(ada, &[bob]).await;
    let mut trying = tokio::task::JoinSet::new();
    world.store.faults().hold_appends();
    for (from, to) in [(ada, bob), (bob, ada), (ada, bob), (bob, ada)] {
        let conversations = world.communities.conversations();
        trying.spawn(async move { conversations.create_dm(from, vec![to.user]).await.expect("acquainted").id });
    }
    world.release_slowly().await;
    let mut rooms = trying.join_all().await;
    rooms.dedup();
    assert_eq!(rooms.len(), 1);
    let stranger = world.user("eve").await;
    let refused = world.communities.conversations().create_dm(stranger, vec![ada.user]).await;
    assert_eq!(refused.expect_err("a stranger").code, ErrorCode::NotFound);
}

#[tokio::test]
async fn group_is_limited_to_ten_members() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let mut others = Vec::new();
    for n in 0..10 {
        others.push(world.user(&format!("user{n}")).await);
    }
    world.community(ada, &others).await;
    let communities = world.communities.clone();
    let users: Vec<_> = others.iter().map(|other| other.user).collect();
    assert_eq!(
        communities.conversations().create_dm(ada, users.clone()).await.expect_err("eleven").code,
        ErrorCode::BadRequest
    );
    let group = communities.conversations().create_dm(ada, users[..9].to_vec()).await.expect("ten").id;
    let refused = communities.members().add_room_member(ada, group, users[9]).await;
    assert_eq!(refused.expect_err("the eleventh").code, ErrorCode::Conflict);
    communities.members().remove_room_member(others[0], group, users[0]).await.expect("anyone may leave");
    communities.members().add_room_member(ada, group, users[9]).await.expect("the group is no longer full");
}

#[tokio::test]
async fn join_and_leave_notify_own_devices() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let phone = world.connect(bob).await;
    let (community, _) = world.community(ada, &[bob]).await;
    let of_it =
        |frame: &serde_json::Value| frame["ev"] == "community" && frame["community"] == community.to_string();
    phone.until("told of it", |frame| of_it(frame) && frame["name"] == "lab").await;
    world.communities.members().remove_member(bob, community, bob.user, None).await.expect("anyone may leave");
    phone.until("told of it", |frame| of_it(frame) && frame["removed"] == true).await;
    let expected = ["member.joined", "room.created", "member.joined", "member.left"];
    assert_eq!(log(&world, ada, community).await, expected);
}
