//! Initial read markers for new members of a community or room, so that earlier messages do not show as unread.
//!
//! The owner of the log stores them for all who joined together, then tells every node with one message, and only then
//! answers the joins. A session that is on a node by then has them from the message, and a later one from the store, so
//! no node keeps anything for users who are not there.
//!
//! # Failure
//!
//! Markers that cannot be stored are written behind, like any others. If they cannot be worked out, rooms look unread.

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
    time::Duration,
};

use futures_util::{FutureExt as _, future::join_all};
use hubbub_protocol::ids::{NodeId, RoomId, Seq, UserId};
use hubbub_storage::{
    BatchLoader, ErrorChain, Store,
    read_state::{ReadState, put_markers},
};

use super::{
    CONTROL, Peers,
    wire::{BeganToRead, MovedMarkers},
};
use crate::{markers::Markers, metadata_cache::MetadataCache};

/// How long a join waits for a node to acknowledge its markers. They still arrive after a timeout.
const REPLY_TIMEOUT: Duration = Duration::from_millis(1_000);
/// Markers in one statement: at most 0.1 s of the database.
const WRITE_MAX: usize = 10_000;

/// A user, the joined log, and the seq of the join event.
type Join = (UserId, RoomId, Seq);

#[derive(Debug)]
pub struct FirstMarkers {
    batches: BatchLoader<Join, ()>,
    markers: Arc<Markers>,
}

struct Parts {
    store: Arc<dyn Store>,
    peers: Peers,
    metadata_cache: Arc<MetadataCache>,
    markers: Arc<Markers>,
}

impl FirstMarkers {
    pub(crate) fn new(
        store: Arc<dyn Store>,
        peers: Peers,
        metadata_cache: Arc<MetadataCache>,
        markers: Arc<Markers>,
    ) -> Self {
        let parts = Arc::new(Parts { store, peers, metadata_cache, markers: markers.clone() });
        let batches = BatchLoader::eager(move |joins| parts.clone().set(joins).map(|()| Ok(Vec::new())).boxed());
        Self { batches, markers }
    }

    /// Sets a new member's markers: to the join event `seq` in a room, or to the heads of all rooms in a community.
    pub async fn joined(&self, user: UserId, log: RoomId, seq: Seq) {
        if let Err(error) = self.batches.get((user, log, seq)).await {
            tracing::warn!(user.id = %user, %error, "could not mark rooms as read for a new member");
        }
    }

    /// Applies first markers that another node has stored.
    pub(super) fn take(&self, began: &BeganToRead) {
        note(&self.markers, began);
    }
}

impl Parts {
    async fn set(self: Arc<Self>, joins: Vec<Join>) {
        let users: Vec<UserId> = joins.iter().map(|(user, ..)| *user).collect();
        let states = self.store.read_states(&users).await.unwrap_or_else(|error| {
            tracing::warn!(error = %ErrorChain(&error), "could not clear old thread mentions for new members");
            HashMap::new()
        });
        let mut of_log: BTreeMap<RoomId, Vec<(UserId, Seq)>> = BTreeMap::new();
        joins.into_iter().for_each(|(user, log, seq)| of_log.entry(log).or_default().push((user, seq)));
        let groups = join_all(of_log.iter().map(|(log, joined)| self.groups(*log, joined, &states))).await;
        let groups: Vec<BeganToRead> = groups.into_iter().flatten().collect();
        self.store(&groups, &states).await;
        groups.iter().for_each(|began| note(&self.markers, began));
        let (nodes, mut notified) = (self.peers.live(), Vec::new());
        for began in &groups {
            notified.extend(nodes.iter().map(|node| self.notify(*node, began)));
        }
        join_all(notified).await;
    }

    /// The markers of those who joined one log. In a community they are the same for nearly everyone.
    async fn groups(
        &self,
        log: RoomId,
        joined: &[(UserId, Seq)],
        states: &HashMap<UserId, ReadState>,
    ) -> Vec<BeganToRead> {
        let heads = self.heads_of_community(log).await;
        let mut groups: BTreeMap<Vec<(RoomId, Seq)>, Vec<UserId>> = BTreeMap::new();
        for (user, seq) in joined {
            let mut markers = heads.clone().unwrap_or_else(|| vec![(log, *seq)]);
            let threads = states.get(user).map(|state| in_threads(state, &markers)).unwrap_or_default();
            markers.extend(threads);
            groups.entry(markers).or_default().push(*user);
        }
        groups.into_iter().map(|(markers, users)| BeganToRead { users, markers }).collect()
    }

    /// The heads of the non-empty open rooms; `None` if `log` is not a community's.
    async fn heads_of_community(&self, log: RoomId) -> Option<Vec<(RoomId, Seq)>> {
        let rooms =
            self.metadata_cache.rooms_of(log.as_community()).await.ok().filter(|rooms| !rooms.is_empty())?;
        let open: Vec<RoomId> = rooms.iter().filter(|room| !room.own_membership()).map(|room| room.id).collect();
        let heads = self.metadata_cache.heads(&open).await.unwrap_or_default();
        Some(open.into_iter().zip(heads).filter(|(_, head)| *head > Seq(0)).collect())
    }

    async fn store(&self, groups: &[BeganToRead], states: &HashMap<UserId, ReadState>) {
        let exists = |(user, room, _): &(UserId, RoomId, Seq)| {
            states
                .get(user)
                .is_some_and(|state| state.markers.binary_search_by_key(room, |(room, _)| *room).is_ok())
        };
        let all: Vec<_> = groups.iter().flat_map(each).collect();
        let mut has_failed = false;
        for some in all.chunks(WRITE_MAX) {
            let write = async {
                if some.iter().any(exists) {
                    self.store.apply(&put_markers(some)).await
                } else {
                    self.store.put_new_markers(some).await
                }
            };
            if !has_failed && let Err(error) = write.await {
                tracing::warn!(error = %ErrorChain(&error), "could not store the markers of new members yet");
                has_failed = true;
            }
            if has_failed {
                some.iter().for_each(|&(user, room, seq)| _ = self.markers.read(user, room, seq));
            }
        }
    }

    async fn notify(&self, node: NodeId, began: &BeganToRead) {
        let Some(envelope) = self.peers.pack(began) else { return };
        let answer = self.peers.bus().request(node, CONTROL, envelope, REPLY_TIMEOUT).await;
        if !answer.is_err_and(|error| error.is_safe_to_retry()) {
            return;
        }
        // A node of an earlier release takes only one user's markers at a time.
        for user in &began.users {
            let moved = self.peers.pack(&MovedMarkers { user: *user, markers: began.markers.clone() });
            if moved.is_none_or(|moved| self.peers.bus().send(node, CONTROL, moved).is_err()) {
                return;
            }
        }
    }
}

fn each(began: &BeganToRead) -> impl Iterator<Item = (UserId, RoomId, Seq)> {
    began.users.iter().flat_map(|user| began.markers.iter().map(|(room, seq)| (*user, *room, *seq)))
}

/// The markers that clear the mentions in the threads of the rooms that a user has `entered`.
fn in_threads(state: &ReadState, entered: &[(RoomId, Seq)]) -> Vec<(RoomId, Seq)> {
    let threads =
        state.mentioned.iter().filter(|found| entered.iter().any(|(room, _)| found.parent == Some(*room)));
    threads.filter_map(|found| Some((found.room, *found.seqs.last()?))).collect()
}

fn note(markers: &Markers, began: &BeganToRead) {
    for user in began.users.iter().filter(|user| markers.has_session(**user)) {
        began.markers.iter().for_each(|(room, seq)| _ = markers.moved_elsewhere(*user, *room, *seq));
    }
}
