//! Concurrent joins share reads and messages, but each is checked individually.

use std::{borrow::Cow, time::Duration};

use futures_util::{FutureExt as _, future::join_all};
use hubbub_actors::{
    Caller,
    peers::wire::{BeganToRead, MetadataChanged, MovedMarkers},
};
use hubbub_communities::Action;
use hubbub_protocol::{
    error::ErrorCode,
    ids::{CommunityId, RoomId, Seq},
    op::{Mode, Op},
    peer::PeerMessage as _,
    rest,
};
use hubbub_storage::{InviteStore as _, MemberStore as _, ReadStateStore as _};

use super::cluster::Nodes;
use crate::session::reading::told;

/// The latency of every store operation.
const STORE_LATENCY: Duration = Duration::from_millis(2);

/// Ada's community, in whose room `general` she has mentioned everyone, and people who are not members yet.
pub(super) struct Crowd {
    pub(super) nodes: Nodes,
    pub(super) ada: Caller,
    pub(super) community: CommunityId,
    pub(super) general: RoomId,
    pub(super) people: Vec<Caller>,
}

impl Crowd {
    pub(super) async fn of(size: usize) -> Self {
        let nodes = Nodes::new(3).await;
        let ada = nodes.node(1).user("ada").await;
        let (community, general) = nodes.node(1).community(ada, &[]).await;
        nodes.node(1).say(ada, general, "@everyone, it is long ago").await;
        let mut people = Vec::new();
        for number in 0..size {
            people.push(nodes.node(1).user(&format!("user{number}")).await);
        }
        nodes.store.faults().delay(|| STORE_LATENCY);
        Self { nodes, ada, community, general, people }
    }

    /// All join at once, spread over the nodes; with a code, by that invite.
    pub(super) async fn join(&self, code: Option<&str>) -> Vec<Result<rest::Joined, ErrorCode>> {
        let join = async |(at, caller): (usize, &Caller)| {
            let members = self.nodes.node(1 + at % 3).communities.members();
            let joined = match code {
                Some(code) => members.accept_invite(*caller, code).await,
                None => members.join(*caller, self.community).await,
            };
            joined.map_err(|refusal| refusal.code)
        };
        join_all(self.people.iter().enumerate().map(join)).await
    }

    pub(super) fn reads(&self) -> u64 {
        self.nodes.store.faults().reads()
    }

    async fn invite(&self, max_uses: Option<u32>) {
        let request = rest::CreateInvite { max_uses, expires_in_s: None, roles: vec![] };
        let members = self.nodes.node(1).communities.members();
        members.create_invite(self.ada, self.community, request, "door".into()).await.expect("ada has permission");
    }

    fn action(&self) -> Action {
        Action { by: self.ada.user, community: self.community, reason: None }
    }
}

#[tokio::test(start_paused = true)]
async fn concurrent_joins_share_reads_and_announcements() {
    for code in [None, Some("door")] {
        let crowd = Crowd::of(600).await;
        let Crowd { nodes, ada, community, general, .. } = &crowd;
        crowd.invite(None).await;
        let thread = nodes.node(1).hub.rooms().thread(*ada, *general, Seq(1), None).await.expect("a thread").room;
        nodes.node(1).say(*ada, thread, "@everyone").await;
        nodes.sent(&[]);
        let before = crowd.reads();
        for joined in crowd.join(code).await {
            assert_eq!(joined.expect("it is open").rooms[0].head, Seq(2));
        }
        let reads = crowd.reads() - before;
        let messages = nodes.sent(&[MetadataChanged::KIND, BeganToRead::KIND, MovedMarkers::KIND]).len();
        assert!(reads < 200 && messages < 200, "{reads} reads and {messages} messages for 600 joins");
        for caller in &crowd.people {
            let markers = nodes.store.markers(caller.user).await.expect("a read");
            assert_eq!([markers[general], markers[&thread]], [Seq(2), Seq(1)]);
        }
        for world in &nodes.worlds {
            assert_eq!(world.communities.get(*ada, *community).await.expect("hers").member_count, 601);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn invite_use_limit_holds_across_nodes() {
    let crowd = Crowd::of(90).await;
    crowd.invite(Some(47)).await;
    let refused: Vec<ErrorCode> = crowd.join(Some("door")).await.into_iter().filter_map(Result::err).collect();
    assert_eq!(refused, [ErrorCode::NotFound; 43]);
    assert_eq!(crowd.nodes.store.invite("door").await.expect("a read").expect("an invite").uses, 47);
    assert_eq!(crowd.nodes.store.member_count(crowd.community).await.expect("a read"), 48);
}

#[tokio::test(start_paused = true)]
async fn ban_during_concurrent_joins_rejects_only_banned_user() {
    for after_ms in 0..40 {
        let crowd = Crowd::of(9).await;
        let (banned, communities) = (crowd.people[4], crowd.nodes.node(3).communities.clone());
        let ban = async {
            tokio::time::sleep(Duration::from_millis(after_ms)).await;
            communities
                .moderation()
                .ban(&crowd.action(), banned.user, &rest::CreateBan::default())
                .await
                .expect("ada has permission");
        };
        let late = tokio::time::sleep(Duration::from_millis(20));
        let (mut joined, ()) = tokio::join!(late.then(|()| crowd.join(None)), ban);
        assert!(matches!(joined.remove(4), Ok(_) | Err(ErrorCode::Forbidden)));
        assert!(joined.iter().all(Result::is_ok), "after {after_ms} ms");
        let stored = crowd.nodes.store.member(crowd.community, banned.user).await.expect("a read");
        assert_eq!(stored, None, "after {after_ms} ms");
        assert_eq!(communities.get(crowd.ada, crowd.community).await.expect("hers").member_count, 9);
    }
}

#[tokio::test(start_paused = true)]
async fn no_join_commits_after_invite_revocation() {
    for after_ms in 0..40 {
        let crowd = Crowd::of(9).await;
        crowd.invite(None).await;
        let hub = &crowd.nodes.node(2).hub;
        let communities = &crowd.nodes.node(2).communities;
        let revoke = async {
            tokio::time::sleep(Duration::from_millis(after_ms)).await;
            communities
                .members()
                .revoke_invite(crowd.ada, crowd.community, "door")
                .await
                .expect("ada has permission");
        };
        tokio::join!(crowd.join(Some("door")), revoke);
        let (events, _) = hub.rooms().events(crowd.ada, crowd.community.log(), Seq(0), 100).await.expect("hers");
        let last: serde_json::Value = serde_json::from_slice(events.last().expect("events")).expect("a push");
        assert_eq!(last["data"]["revoked"], true, "after {after_ms} ms: {last}");
    }
}

#[tokio::test(start_paused = true)]
async fn first_markers_reach_every_node_before_join_response() {
    for is_older in [false, true] {
        let crowd = Crowd::of(1).await;
        if is_older {
            crowd.nodes.downgrade(3);
        }
        let phone = crowd.nodes.node(3).connect(crowd.people[0]).await;
        crowd.join(None).await.remove(0).expect("it is open");
        let answer = phone.call(2, Op::Subscribe { room: crowd.general, after: None, mode: Mode::Unread }).await;
        assert_eq!([&answer["ok"]["read"], &answer["ok"]["mentions"]], [1, 0], "{answer}");
        assert_eq!(told(crowd.nodes.node(2), crowd.people[0], crowd.general).await, [1, 1, 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn first_markers_fall_back_to_write_behind() {
    let crowd = Crowd::of(1).await;
    let (store, bob) = (&crowd.nodes.store, crowd.people[0]);
    store.faults().fail_writes(true);
    crowd.join(None).await.remove(0).expect("appends still work");
    store.faults().fail_writes(false);
    tokio::time::sleep(Duration::from_secs(2)).await;
    assert_eq!(store.markers(bob.user).await.expect("a read")[&crowd.general], Seq(1));
}

#[tokio::test(start_paused = true)]
async fn membership_change_invalidates_only_own_access() {
    let crowd = Crowd::of(1).await;
    let (hub, ada, bob) = (&crowd.nodes.node(2).hub, crowd.ada, crowd.people[0]);
    let communities = &crowd.nodes.node(2).communities;
    let of_ada = hub.metadata_cache().access(ada.user, crowd.general).await.expect("hers");
    crowd.join(None).await.remove(0).expect("it is open");
    assert!(matches!(hub.metadata_cache().current(&of_ada, ada.user), Some(Cow::Borrowed(_))));
    let of_bob = hub.metadata_cache().access(bob.user, crowd.general).await.expect("a member");
    communities.members().remove_member(ada, crowd.community, bob.user, None).await.expect("ada owns it");
    assert!(hub.metadata_cache().current(&of_bob, bob.user).is_none());
}
