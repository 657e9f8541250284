//! Computes disk usage by community, room and person.

use std::{cmp::Reverse, collections::HashMap, hash::Hash};

use hubbub_protocol::{
    ids::{CommunityId, RoomId, ShardSeq, UserId},
    room::RoomKind,
    shard::{ShardBits, ShardId},
};
use hubbub_storage::{Store, StoreError, feed, metadata::Room, retention::Amount};
use serde::{Deserialize, Serialize};

/// Events that one query sums up: well under a second's work.
const EVENTS_PER_QUERY: u64 = 20_000;
const ROOMS_AT_ONCE: usize = 1_000;

/// Storage used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Usage {
    /// Messages in the store, deleted ones included.
    pub messages: u64,
    /// The bytes of all events, without indexes.
    pub message_bytes: u64,
    /// Files.
    pub files: u64,
    /// Their bytes as uploaded. Equal files are stored once, and count each time.
    pub file_bytes: u64,
}

impl Usage {
    const fn of_messages(Amount { count, bytes }: Amount) -> Self {
        Self { messages: count, message_bytes: bytes, files: 0, file_bytes: 0 }
    }

    const fn of_files(Amount { count, bytes }: Amount) -> Self {
        Self { messages: 0, message_bytes: 0, files: count, file_bytes: bytes }
    }

    const fn add(&mut self, more: Self) {
        self.messages += more.messages;
        self.message_bytes += more.message_bytes;
        self.files += more.files;
        self.file_bytes += more.file_bytes;
    }

    /// Messages and files together.
    #[must_use]
    pub const fn bytes(&self) -> u64 {
        self.message_bytes + self.file_bytes
    }
}

/// A community, a room with its threads, or a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NamedUsage {
    /// Its id.
    pub id: String,
    /// Its name.
    pub name: String,
    /// The name of a room's community.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub community: Option<String>,
    /// Its storage usage.
    #[serde(flatten)]
    pub usage: Usage,
}

/// Disk usage. Each list is sorted largest first.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct StorageReport {
    /// The size of the database, with indexes and free space inside it.
    pub store_bytes: u64,
    /// All messages and all files.
    pub total: Usage,
    /// All direct and group conversations together.
    pub conversations: Usage,
    /// The logs of deleted rooms and communities.
    pub deleted_rooms: Usage,
    /// Communities.
    pub communities: Vec<NamedUsage>,
    /// Rooms of communities.
    pub rooms: Vec<NamedUsage>,
    /// People, with all files that they have uploaded.
    pub people: Vec<NamedUsage>,
}

fn add<K: Eq + Hash>(sums: &mut HashMap<K, Usage>, key: K, usage: Usage) {
    sums.entry(key).or_default().add(usage);
}

fn largest<K: Copy + Ord>(sums: HashMap<K, Usage>, limit: usize) -> Vec<(K, Usage)> {
    let mut all: Vec<(K, Usage)> = sums.into_iter().collect();
    all.sort_unstable_by_key(|(key, usage)| (Reverse(usage.bytes()), *key));
    all.truncate(limit);
    all
}

/// Measures the usage of each log and each person.
async fn measure(
    store: &dyn Store,
    bits: ShardBits,
) -> Result<(HashMap<RoomId, Usage>, HashMap<UserId, Usage>), StoreError> {
    let (mut logs, mut people) = (HashMap::new(), HashMap::new());
    let shards: Vec<ShardId> = (0..bits.count()).map(ShardId).collect();
    for (shard, head) in feed::heads(store, &shards).await? {
        for after in (0..head.0.div_ceil(EVENTS_PER_QUERY)).map(|stretch| stretch * EVENTS_PER_QUERY) {
            for (room, by, amount) in
                store.log_usage(shard, ShardSeq(after), ShardSeq(after + EVENTS_PER_QUERY)).await?
            {
                add(&mut logs, room, Usage::of_messages(amount));
                add(&mut people, by, Usage::of_messages(amount));
            }
        }
    }
    let files = store.file_usage().await?;
    files.by_room.into_iter().for_each(|(room, amount)| add(&mut logs, room, Usage::of_files(amount)));
    files.by_owner.into_iter().for_each(|(owner, amount)| add(&mut people, owner, Usage::of_files(amount)));
    Ok((logs, people))
}

/// The report, with up to `limit` entries in each list.
///
/// # Errors
/// [`StoreError::Read`].
pub async fn report(store: &dyn Store, bits: ShardBits, limit: usize) -> Result<StorageReport, StoreError> {
    let (mut logs, people) = measure(store, bits).await?;
    let mut report = StorageReport { store_bytes: store.size().await?, ..StorageReport::default() };
    people.values().for_each(|usage| report.total.add(*usage));

    let (mut communities, mut rooms) = (HashMap::<CommunityId, Usage>::new(), HashMap::new());
    for ids in logs.keys().copied().collect::<Vec<_>>().chunks(ROOMS_AT_ONCE) {
        for Room { id, community, parent, kind, .. } in store.rooms(ids).await? {
            let usage = logs.remove(&id).unwrap_or_default();
            let Some(community) = community else {
                report.conversations.add(usage);
                continue;
            };
            add(&mut communities, community, usage);
            if kind != RoomKind::Community {
                add(&mut rooms, (parent.map_or(id, |parent| parent.room), community), usage);
            }
        }
    }
    logs.into_values().for_each(|usage| report.deleted_rooms.add(usage));

    let community_name = async |id| Ok::<_, StoreError>(store.community(id).await?.map(|community| community.name));
    for (id, usage) in largest(communities, limit) {
        let name = community_name(id).await?.unwrap_or_default();
        report.communities.push(NamedUsage { id: id.to_string(), name, community: None, usage });
    }
    for ((id, community), usage) in largest(rooms, limit) {
        let name = store.room(id).await?.map(|room| room.name).unwrap_or_default();
        report.rooms.push(NamedUsage {
            id: id.to_string(),
            name,
            community: community_name(community).await?,
            usage,
        });
    }
    for (id, usage) in largest(people, limit) {
        let name = store.user(id).await?.map(|user| user.name).unwrap_or_default();
        report.people.push(NamedUsage { id: id.to_string(), name, community: None, usage });
    }
    Ok(report)
}
