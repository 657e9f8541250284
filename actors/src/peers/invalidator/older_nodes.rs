//! Revokes on nodes of an earlier release, which reject a `Recheck` and must be told who has lost which rooms.
//!
//! This reads all threads in the scope and the memberships of those nodes' users, but only during a rolling upgrade.

use std::{collections::BTreeMap, time::Duration};

use hubbub_protocol::ids::{NodeId, RoomId, UserId};
use hubbub_storage::{ErrorChain, StoreError};

use super::Invalidator;
use crate::peers::wire::{Ack, Recheck, Revoke, Scope};

/// Attempts to read the rooms, and the pause between them: a minute in all, which outlasts the request.
const TRIES_MAX: u32 = 120;
const PAUSE: Duration = Duration::from_millis(500);

/// Rooms, each with its threads.
type Threads = BTreeMap<RoomId, Vec<RoomId>>;

impl Invalidator {
    pub(super) async fn revoke_on_older_nodes(&self, nodes: &[NodeId], recheck: &Recheck, deleted: &[RoomId]) {
        if nodes.is_empty() {
            return;
        }
        let Some(threads) = self.read_threads(recheck.scope, deleted).await else { return };
        let community = match recheck.scope {
            Scope::Community(id) => Some(id),
            Scope::Room(_) => None,
        };
        let users = match recheck.user {
            Some(user) => vec![user],
            None => self.peers.connected_users(nodes, community).await,
        };
        let mut hidden: BTreeMap<UserId, Vec<RoomId>> =
            recheck.user.map(|user| (user, Vec::new())).into_iter().collect();
        for room in threads.keys() {
            for user in self.outsiders(*room, users.clone()).await {
                hidden.entry(user).or_default().push(*room);
            }
        }
        let mut groups: BTreeMap<Vec<RoomId>, Vec<UserId>> = BTreeMap::new();
        hidden.into_iter().for_each(|(user, rooms)| groups.entry(rooms).or_default().push(user));
        for (rooms, users) in groups {
            let rooms =
                rooms.iter().filter_map(|room| threads.get(room)).flatten().chain(&rooms).copied().collect();
            let revoke = Revoke { users, rooms, community: community.filter(|_| recheck.has_left) };
            self.peers.request_each::<Ack>(nodes, &revoke).await;
        }
    }

    async fn read_threads(&self, scope: Scope, deleted: &[RoomId]) -> Option<Threads> {
        for _ in 0..TRIES_MAX {
            match self.threads_in(scope, deleted).await {
                Ok(threads) => return Some(threads),
                Err(error) => tracing::debug!(error = %ErrorChain(&error), "could not read the rooms to revoke"),
            }
            tokio::time::sleep(PAUSE).await;
        }
        tracing::error!("could not revoke permissions on nodes of an earlier release: upgrade them now");
        None
    }

    async fn threads_in(&self, scope: Scope, deleted: &[RoomId]) -> Result<Threads, StoreError> {
        let (mut threads, rooms) = match scope {
            Scope::Community(id) => (Threads::new(), self.env.store.rooms_of(id, true).await?),
            Scope::Room(id) => {
                (Threads::from([(id, deleted.to_vec())]), self.env.store.threads_of(id, None, usize::MAX).await?)
            }
        };
        for room in rooms {
            let of_room = threads.entry(room.parent.map_or(room.id, |parent| parent.room)).or_default();
            of_room.extend(room.parent.map(|_| room.id));
        }
        Ok(threads)
    }
}
