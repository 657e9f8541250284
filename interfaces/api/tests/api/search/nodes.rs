//! Several nodes that search over one store, each a part of the shards.

use std::{
    collections::BTreeSet,
    sync::{Arc, OnceLock, Weak},
    time::Duration,
};

use hubbub_actors::Caller;
use hubbub_base::config::SearchSettings;
use hubbub_protocol::{
    ids::{DeviceId, Epoch, NodeId, RoomId},
    peer::{BoxFuture, Envelope, PeerBus, RequestError, SendError, Stream},
    ports::{Ownership, Placement},
    rest::{SearchAnswer, SearchQuestion},
    shard::{ShardBits, ShardId},
};
use hubbub_search_service::{SearchService, SearchState};
use parking_lot::Mutex;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;

use super::{Scene, typed};

const NODES: u64 = 3;

/// The simulated network: all nodes, and those that are down.
#[derive(Debug, Default)]
struct Wires {
    services: OnceLock<Vec<Weak<SearchService>>>,
    down: Mutex<BTreeSet<NodeId>>,
    /// Those that the cluster has declared down.
    declared_down: Mutex<BTreeSet<NodeId>>,
}

/// One node's view of the network.
#[derive(Debug, Clone)]
struct OneOf {
    me: NodeId,
    wires: Arc<Wires>,
}

impl Placement for OneOf {
    fn this_node(&self) -> NodeId {
        self.me
    }
    fn shard_bits(&self) -> ShardBits {
        ShardBits::new(8)
    }
    fn ownership(&self, _: ShardId) -> Ownership {
        Ownership { owner: NodeId(1), epoch: Epoch(0), moving: false }
    }
    fn map_version(&self) -> u64 {
        1
    }
    fn live_peers(&self) -> Arc<[NodeId]> {
        let down = self.wires.declared_down.lock();
        (1..=NODES).map(NodeId).filter(|node| *node != self.me && !down.contains(node)).collect()
    }
    fn fresh_epoch(&self, _: ShardId, stored: Epoch) -> BoxFuture<Option<Epoch>> {
        Box::pin(std::future::ready(Some(stored.next())))
    }
}

impl PeerBus for OneOf {
    fn this_node(&self) -> NodeId {
        self.me
    }
    fn send(&self, to: NodeId, _: Stream, _: Envelope) -> Result<(), SendError> {
        Err(SendError::Unreachable { node: to })
    }
    fn request(
        &self,
        to: NodeId,
        _: Stream,
        envelope: Envelope,
        timeout: Duration,
    ) -> BoxFuture<Result<Envelope, RequestError>> {
        let wires = self.wires.clone();
        Box::pin(async move {
            let at = usize::try_from(to.0 - 1).expect("few nodes");
            let service = wires.services.get().and_then(|all| all[at].upgrade());
            match service.filter(|_| !wires.down.lock().contains(&to)) {
                Some(service) => Ok(service.take_request(&envelope).await?),
                None => {
                    tokio::time::sleep(timeout).await;
                    Err(RequestError::TimedOut { node: to, waited: timeout })
                }
            }
        })
    }
    fn send_datagram(&self, to: NodeId, _: Envelope) -> Result<(), SendError> {
        Err(SendError::Unreachable { node: to })
    }
}

fn caller(signed_in: &Value) -> Caller {
    let user = signed_in["user"]["id"].as_str().and_then(|id| id.parse().ok()).expect("an id");
    Caller { user, device: DeviceId::from_raw(1) }
}

async fn found(service: &SearchService, caller: Caller) -> SearchAnswer {
    let question = SearchQuestion { limit: Some(100), counts: Some(true), ..typed("tides") };
    service.answer(caller, &question).await.expect("a response")
}

/// A thread and its parent message may be indexed on different nodes.
async fn threads_are_found_by_their_new_titles(scene: &Scene, by: &Value, services: &[Arc<SearchService>]) {
    let caller = caller(by);
    let all_find = async |word: &str| {
        for service in services {
            let answer = service.answer(caller, &typed(word)).await.expect("a response");
            assert_eq!(answer.items.len(), 12, "{word}: {answer:?}");
        }
    };
    let mut threads = Vec::new();
    for hit in found(&services[0], caller).await.items.iter().take(12) {
        let path = format!("/v1/rooms/{}/messages/{}/thread", hit.room, hit.seq);
        let begun = scene.send_request(by, "POST", &path, json!({"title": "Quay"})).await;
        threads.push(begun.text("room").to_owned());
    }
    all_find("quay").await;
    for thread in &threads {
        scene.send_request(by, "PATCH", &format!("/v1/rooms/{thread}"), json!({"name": "Harbour"})).await;
        let room: RoomId = thread.parse().expect("an id");
        // The test's hub notifies a different service.
        services.iter().for_each(|service| service.room_changed(room));
    }
    all_find("harbour").await;
}

#[tokio::test]
async fn search_survives_lost_nodes_and_reports_shards_until_reindexed() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let (community, _) = scene.community(&ada, "Lab").await;
    for number in 0..30 {
        let body = json!({"name": format!("room {number}")});
        let made = scene.send_request(&ada, "POST", &format!("/v1/communities/{community}/rooms"), body).await;
        scene.say(&ada, made.text("id"), &format!("tides of <#{}>", made.text("id"))).await;
    }
    let (wires, folder, stopping) =
        (Arc::<Wires>::default(), TempDir::new().expect("a folder"), CancellationToken::new());
    let mut services = Vec::new();
    for node in (1..=NODES).map(NodeId) {
        let one = Arc::new(OneOf { me: node, wires: wires.clone() });
        services.push(SearchService::new(
            &scene.world.app.hub,
            &scene.world.app.communities,
            one.clone(),
            one,
            false,
            &SearchSettings::default(),
        ));
    }
    wires.services.set(services.iter().map(Arc::downgrade).collect()).expect("set once");
    for (number, service) in services.iter().enumerate() {
        super::follow(&scene.world, service, folder.path().join(number.to_string()), &stopping);
    }
    while services.iter().any(|service| service.status().state != SearchState::Following) {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    let shards: u32 = services.iter().map(|service| service.status().shards).sum();
    assert_eq!(shards, 2 * 256, "each shard is searched by two nodes");

    let caller = caller(&ada);
    for service in &services {
        let answer = found(service, caller).await;
        let rooms: BTreeSet<_> = answer.items.iter().map(|hit| hit.room).collect();
        assert_eq!((answer.items.len(), rooms.len(), answer.total, answer.complete), (30, 30, 30, true));
        assert!(answer.indexed_through.is_empty(), "{answer:?}");
        let by_name = service.answer(caller, &typed("room")).await.expect("a response");
        assert_eq!(by_name.total, 30, "the names of rooms reach the other nodes");
    }
    threads_are_found_by_their_new_titles(&scene, &ada, &services).await;
    wires.down.lock().insert(NodeId(2));
    let answer = found(&services[0], caller).await;
    assert_eq!((answer.items.len(), answer.complete), (30, true), "the others have what it had");
    wires.down.lock().insert(NodeId(3));
    let answer = found(&services[0], caller).await;
    assert!(!answer.complete && !answer.indexed_through.is_empty() && answer.items.len() < 30, "{answer:?}");
    wires.declared_down.lock().extend([NodeId(2), NodeId(3)]);
    let reindexed = async {
        while found(&services[0], caller).await.items.len() < 30 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(Duration::from_mins(1), reindexed).await.expect("the last node takes over at once");
    stopping.cancel();
}
