//! Keeps this node's map and links up to date.
//!
//! The map comes from the node's own state machine where it takes part in Raft, from the leader, which pushes changes at
//! once, and from any peer whose ping names a newer version: a node that cannot reach the leader stays up to date.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, Envelope, Stream},
};
use tokio::task::JoinSet;

use super::{
    core::Core,
    map::{Cursor, Map, MapDelta},
    propose::CONTROL,
    wire::MapRequest,
};

/// How long a peer may take for one part of the map.
const PART_TIMEOUT: Duration = Duration::from_secs(2);
/// Parts of a whole map: 65,536 shards make 8, 10,000 members 79, and 100,000 removed nodes 7.
const PARTS_MAX: usize = 128;
/// How often names of peers without a link are looked up again.
const RESOLVE_INTERVAL: Duration = Duration::from_secs(5);
/// Timeout of one DNS lookup.
const RESOLVE_TIMEOUT: Duration = Duration::from_secs(3);

impl Core {
    /// Updates the map from this node's own Raft state machine.
    pub(super) async fn follow_facts(self: Arc<Self>) {
        let mut changes = self.raft.facts().changes();
        loop {
            changes.borrow_and_update();
            let known = self.shared_map.version();
            let newer = self.raft.facts().read(|control| (control.map_version > known).then(|| Map::of(control)));
            if let Some(map) = newer {
                self.shared_map.replace_if_newer(map);
            }
            if changes.changed().await.is_err() {
                return;
            }
        }
    }

    /// Fetches the map from a peer that has a newer one.
    pub(super) async fn fetch_maps(self: Arc<Self>) {
        loop {
            self.map_requested.notified().await;
            let Some((peer, version)) = self.newer_map.lock().take() else { continue };
            if version > self.shared_map.version()
                && let Some(deltas) = self.fetch_map(peer).await
            {
                self.shared_map.apply_deltas(deltas);
            }
        }
    }

    async fn fetch_map(&self, peer: NodeId) -> Option<Vec<MapDelta>> {
        let (from, mut at, mut deltas) = (self.shared_map.version(), Cursor::default(), Vec::new());
        while deltas.len() < PARTS_MAX {
            let request = Envelope::pack(from, &MapRequest { from, at }).ok()?;
            let delta: MapDelta =
                self.transport.request(peer, CONTROL, request, PART_TIMEOUT).await.ok()?.open().ok()?;
            let next = delta.next;
            deltas.push(delta);
            match next {
                Some(next) => at = next,
                None => return Some(deltas),
            }
        }
        None
    }

    /// While this node leads, pushes each change of the map to all members.
    pub(super) async fn push_maps(self: Arc<Self>) {
        let mut versions = self.shared_map.versions();
        let mut pushed = *versions.borrow_and_update();
        while versions.changed().await.is_ok() {
            let version = *versions.borrow_and_update();
            let from = std::mem::replace(&mut pushed, version);
            if !self.is_leader() {
                continue;
            }
            let delta = self.shared_map.delta(from, Cursor::default());
            // The first of several parts makes the receiver fetch the rest.
            let Ok(envelope) = Envelope::pack(version, &delta) else { continue };
            for node in self.shared_map.others().iter() {
                let _ = self.transport.send(*node, Stream { class: Class::Control, number: 0 }, envelope.clone());
            }
        }
    }

    /// Keeps links to all members and refuses those that were removed, until the end.
    pub(super) async fn keep_links(self: Arc<Self>, seeds: BTreeMap<NodeId, Vec<String>>) {
        let mut versions = self.shared_map.versions();
        let (mut known, mut revoked) = (BTreeMap::<NodeId, Vec<String>>::new(), BTreeSet::new());
        let mut request = seeds;
        loop {
            let map = self.shared_map.current();
            if map.version > 0 {
                request =
                    map.members.iter().map(|(node, member)| (*node, member.about.addresses.clone())).collect();
            }
            request.remove(&self.me);
            for node in map.revoked.difference(&revoked) {
                self.transport.revoke(*node);
            }
            revoked.clone_from(&map.revoked);
            for node in known.keys().filter(|node| !request.contains_key(node)) {
                self.transport.remove_peer(*node);
            }
            let linked: BTreeSet<NodeId> =
                self.transport.peers().into_iter().filter(|peer| peer.linked).map(|peer| peer.node).collect();
            let mut lookups = JoinSet::new();
            for (node, addresses) in &request {
                if known.get(node) != Some(addresses) || !linked.contains(node) {
                    let (node, addresses) = (*node, addresses.clone());
                    lookups.spawn(async move { (node, resolve(&addresses).await) });
                }
            }
            for (node, addresses) in lookups.join_all().await {
                self.transport.add_peer(node, addresses);
            }
            known.clone_from(&request);
            self.track_peers();
            let changed = tokio::time::timeout(RESOLVE_INTERVAL, versions.changed()).await;
            if matches!(changed, Ok(Err(_))) {
                return;
            }
        }
    }
}

/// The socket addresses behind `addresses`. Those that a node has stated itself come first, since DNS may still give
/// those of its last start. A name that is not known now is left out.
async fn resolve(addresses: &[String]) -> Vec<SocketAddr> {
    let mut found: Vec<SocketAddr> = addresses.iter().filter_map(|address| address.parse().ok()).collect();
    for address in addresses.iter().filter(|address| address.parse::<SocketAddr>().is_err()) {
        match tokio::time::timeout(RESOLVE_TIMEOUT, tokio::net::lookup_host(address)).await {
            Ok(Ok(sockets)) => found.extend(sockets.filter(|socket| !found.contains(socket)).collect::<Vec<_>>()),
            Ok(Err(error)) => tracing::debug!(%address, %error, "cannot resolve a peer's address"),
            Err(_) => tracing::debug!(%address, "resolving a peer's address timed out"),
        }
    }
    found
}
