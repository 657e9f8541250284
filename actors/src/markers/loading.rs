//! Reads the markers and unread mentions of all users who arrive at the same time.

use std::{collections::HashMap, sync::Arc};

use hubbub_protocol::ids::{RoomId, Seq, UserId};
use hubbub_storage::{Store, StoreError};

/// Threads of one user whose mentions are counted, the newest: more than are listed, as some may be hidden from the user.
const THREADS_MAX: usize = 500;

/// A user whose markers are to be read, and the rooms whose mentions are to be counted.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct ReaderKey {
    pub(super) user: UserId,
    pub(super) rooms: Arc<[RoomId]>,
}

/// What the store keeps of a user.
#[derive(Debug, Default)]
pub(super) struct Stored {
    pub(super) read: Vec<(RoomId, Seq)>,
    /// The events that mention the user after the stored marker, in order.
    pub(super) mentions: Vec<(RoomId, Vec<Seq>)>,
}

pub(super) async fn read(
    store: Arc<dyn Store>,
    keys: Vec<ReaderKey>,
) -> Result<Vec<(ReaderKey, Arc<Stored>)>, StoreError> {
    let users: Vec<UserId> = keys.iter().map(|key| key.user).collect();
    let pairs = keys.iter().flat_map(|key| key.rooms.iter().map(|room| (key.user, *room)));
    let mut pairs: Vec<(UserId, RoomId)> = pairs.collect();
    for of_user in store.mentioned_threads(&users).await?.chunk_by(|one, other| one.user == other.user) {
        pairs.extend(of_user.iter().rev().take(THREADS_MAX).map(|found| (found.user, found.thread)));
    }
    // Markers last: one that is stored in between then clears the mentions before it.
    let mentions = store.unread_mentions(&pairs).await?;
    let mut stored: HashMap<UserId, Stored> = HashMap::new();
    for ((user, room), seq) in store.markers_of(&users).await? {
        stored.entry(user).or_default().read.push((room, seq));
    }
    for ((user, room), seqs) in mentions {
        stored.entry(user).or_default().mentions.push((room, seqs));
    }
    let stored: HashMap<UserId, Arc<Stored>> =
        stored.into_iter().map(|(user, stored)| (user, Arc::new(stored))).collect();
    let of = |key: ReaderKey| stored.get(&key.user).map(|stored| (key, stored.clone()));
    Ok(keys.into_iter().filter_map(of).collect())
}
