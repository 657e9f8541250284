//! A subscription never ends in silence: the node restores it, or closes the connection so that the client resumes.

use std::{sync::Arc, time::Duration};

use hubbub_actors::{
    Caller, Connection,
    peers::wire::{MetadataChange, MetadataChanged, Recheck, Scope, Unsubscribe},
    session::SessionHandle,
};
use hubbub_protocol::{
    error::CloseCode,
    ids::{CommunityId, NodeId, RoomId},
    op::{Op, WatchTarget},
    peer::{Class, Envelope, PeerInbox as _},
};
use tokio::time::sleep;

use super::{cluster::Nodes, texts};
use crate::support::{Client, Recorder};

/// Bob follows a room that the first node owns.
struct Scene {
    nodes: Nodes,
    ada: Caller,
    bob: Caller,
    community: CommunityId,
    general: RoomId,
    phone: Client,
}

impl Scene {
    async fn with_bob_on(node: usize) -> Self {
        let nodes = Nodes::new(3).await;
        let one = nodes.node(1);
        let (ada, bob) = (one.user("ada").await, one.user("bob").await);
        let (community, general) = one.community(ada, &[bob]).await;
        let phone = nodes.node(node).connect(bob).await;
        assert!(phone.follow(2, general).await["ok"].is_object());
        // The session is stored meanwhile.
        sleep(Duration::from_secs(5)).await;
        Self { nodes, ada, bob, community, general, phone }
    }

    /// Without cursors, so that only the session knows the room.
    async fn resume(&self, node: usize) -> (Arc<Recorder>, SessionHandle) {
        let world = self.nodes.node(node);
        let recorder = world.recorder();
        let connection: Arc<dyn Connection> = recorder.clone();
        let (sessions, token) = (world.hub.sessions(), self.phone.session().0);
        let resumed = sessions.resume(connection, world.hub.now(), 9, self.bob, &token, Vec::new()).await;
        (recorder, resumed.expect("the session is known"))
    }

    async fn assert_restored(&self, recorder: &Recorder) {
        let response = recorder.until("a response", |frame| frame["re"] == 9).await;
        assert!(response["ok"]["rooms"][self.general.to_string()].is_object(), "{response}");
        self.nodes.node(2).say(self.ada, self.general, "#0").await;
        recorder.until("the message", |frame| frame["data"]["text"] == "#0").await;
    }

    /// Makes the second node forget the room's metadata.
    async fn invalidate(&self) {
        let metadata = vec![MetadataChange::Room { room: self.general, community: Some(self.community) }];
        self.request(Envelope::pack(0, &MetadataChanged { metadata }).expect("small")).await;
    }

    async fn request(&self, envelope: Envelope) {
        let inbox = self.nodes.node(2).hub.inbox();
        inbox.handle_request(NodeId(1), Class::Control.stream_for(0), envelope).await.expect("a known kind");
    }
}

/// The `Unsubscribe` of a relay that had ended could reach the owner after its successor's `Subscribe`.
#[tokio::test(start_paused = true)]
async fn relay_resubscribes_after_owner_drops_it() {
    let Scene { nodes, ada, general, phone, .. } = Scene::with_bob_on(2).await;
    let late = Envelope::pack(0, &Unsubscribe { room: general }).expect("small");
    nodes.node(1).hub.inbox().handle_message(NodeId(2), Class::Deliver.stream_for(general.raw()), late).await;
    nodes.node(1).say(ada, general, "#0").await;
    sleep(Duration::from_secs(5)).await;
    assert_eq!(texts(&phone, general), ["#0"]);
    nodes.node(1).say(ada, general, "#1").await;
    sleep(Duration::from_millis(100)).await;
    assert_eq!(texts(&phone, general), ["#0", "#1"], "later events arrive at once");
}

/// A node forgets its metadata when another dies, and the relay dropped the followers that waited for the new owner.
#[tokio::test(start_paused = true)]
async fn resume_keeps_room_despite_invalidation_during_failover() {
    let scene = Scene::with_bob_on(1).await;
    scene.nodes.kill(1);
    let (recorder, _handle) = scene.resume(2).await;
    sleep(Duration::from_millis(100)).await;
    scene.invalidate().await;
    scene.nodes.fail_over(1, || 3);
    scene.assert_restored(&recorder).await;
}

#[tokio::test(start_paused = true)]
async fn resume_with_unreadable_permissions_fails_and_keeps_rooms() {
    let scene = Scene::with_bob_on(2).await;
    scene.invalidate().await;
    scene.nodes.store.faults().fail_reads(true);
    let (refused, _handle) = scene.resume(2).await;
    sleep(Duration::from_secs(1)).await;
    assert_eq!(refused.closed(), Some(CloseCode::GoingAway));
    assert!(refused.frames().iter().all(|frame| frame["re"] != 9), "{:?}", refused.frames());
    scene.nodes.store.faults().fail_reads(false);
    let (recorder, _handle) = scene.resume(2).await;
    scene.assert_restored(&recorder).await;
}

#[tokio::test(start_paused = true)]
async fn failed_recheck_disconnects_follower_until_resume() {
    let scene = Scene::with_bob_on(2).await;
    scene.nodes.store.faults().fail_reads(true);
    scene.invalidate().await;
    let recheck = Recheck { scope: Scope::Room(scene.general), user: None, has_left: false };
    scene.request(Envelope::pack(0, &recheck).expect("small")).await;
    assert_eq!(scene.phone.closed(), Some(CloseCode::GoingAway));
    scene.nodes.store.faults().fail_reads(false);
    let (recorder, _handle) = scene.resume(2).await;
    scene.assert_restored(&recorder).await;
}

#[tokio::test(start_paused = true)]
async fn failed_membership_read_disconnects_watcher() {
    let Scene { nodes, ada, bob, community, phone, .. } = Scene::with_bob_on(1).await;
    assert!(phone.call(3, Op::Watch(WatchTarget::Users(vec![ada.user]))).await["ok"].is_object());
    phone.call(4, Op::Visibility { hidden: true }).await;
    nodes.node(1).hub.metadata_cache().forget_member(community, bob.user);
    nodes.store.faults().fail_reads(true);
    phone.call(5, Op::Visibility { hidden: false }).await;
    assert_eq!(phone.closed(), Some(CloseCode::GoingAway));
}

#[tokio::test(start_paused = true)]
async fn failed_recheck_after_user_leaves_disconnects_watcher() {
    let scene = Scene::with_bob_on(2).await;
    let (ada, community) = (scene.ada.user, scene.community);
    assert!(scene.phone.call(3, Op::Watch(WatchTarget::Users(vec![ada]))).await["ok"].is_object());
    scene.nodes.node(2).hub.metadata_cache().forget_member(community, ada);
    scene.nodes.store.faults().fail_reads(true);
    let recheck = Recheck { scope: Scope::Community(community), user: Some(ada), has_left: true };
    scene.request(Envelope::pack(0, &recheck).expect("small")).await;
    sleep(Duration::from_secs(1)).await;
    assert_eq!(scene.phone.closed(), Some(CloseCode::GoingAway));
}
