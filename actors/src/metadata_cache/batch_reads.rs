//! The reads behind the caches. Concurrent reads of one kind share a query.

use std::{hash::Hash, sync::Arc};

use futures_util::{FutureExt as _, StreamExt as _, TryStreamExt as _, stream};
use hubbub_protocol::ids::{CommunityId, RoomId, UserId};
use hubbub_storage::{
    BatchLoader, Store, StoreError,
    members::Person,
    metadata::{Community, Room, User},
};

use super::memberships::Memberships;
use crate::automod::CompiledPolicy;

/// Concurrent reads of room lists or counts per batch, a fraction of the read pool.
const LISTS_AT_ONCE: usize = 4;

type Rooms = Arc<Vec<Arc<Room>>>;
type AccountAndMemberships = (Option<Arc<User>>, Arc<Memberships>);

pub(super) struct BatchReads {
    pub(super) rooms: BatchLoader<RoomId, Arc<Room>>,
    pub(super) communities: BatchLoader<CommunityId, Arc<Community>>,
    pub(super) policies: BatchLoader<CommunityId, Arc<CompiledPolicy>>,
    pub(super) persons: BatchLoader<UserId, AccountAndMemberships>,
    pub(super) lists: BatchLoader<CommunityId, Rooms>,
    pub(super) participants: BatchLoader<RoomId, Arc<[UserId]>>,
    pub(super) community_counts: BatchLoader<CommunityId, u64>,
    pub(super) room_counts: BatchLoader<RoomId, u64>,
}

impl BatchReads {
    pub(super) fn of(store: &Arc<dyn Store>) -> Self {
        Self {
            rooms: together(store, |store, ids| async move {
                Ok(store.rooms(&ids).await?.into_iter().map(|room| (room.id, Arc::new(room))).collect())
            }),
            communities: together(store, |store, ids| async move {
                let found = store.communities(&ids).await?.into_iter();
                Ok(found.map(|community| (community.id, Arc::new(community))).collect())
            }),
            policies: together(store, |store, ids| async move {
                Ok(store
                    .policies(&ids)
                    .await?
                    .into_iter()
                    .map(|(id, policy)| (id, Arc::new(policy.into())))
                    .collect())
            }),
            persons: together(store, |store, ids| async move {
                Ok(store.persons(&ids).await?.into_iter().map(|(user, person)| (user, split(person))).collect())
            }),
            lists: together(store, |store, ids| async move {
                let read = |id| {
                    let store = store.clone();
                    async move { Ok((id, rooms_of(&*store, id).await?)) }
                };
                stream::iter(ids).map(read).buffer_unordered(LISTS_AT_ONCE).try_collect().await
            }),
            participants: together(store, |store, ids| async move {
                Ok(store.participants(&ids).await?.into_iter().map(|(room, users)| (room, users.into())).collect())
            }),
            community_counts: together(store, |store, ids| async move {
                Ok(store.member_counts(&ids).await?.into_iter().collect())
            }),
            room_counts: together(store, |store, ids| async move {
                let read = |id| {
                    let store = store.clone();
                    async move { Ok((id, store.room_member_count(id).await?)) }
                };
                stream::iter(ids).map(read).buffer_unordered(LISTS_AT_ONCE).try_collect().await
            }),
        }
    }
}

fn together<K, V, F>(
    store: &Arc<dyn Store>,
    read: impl Fn(Arc<dyn Store>, Vec<K>) -> F + Send + Sync + 'static,
) -> BatchLoader<K, V>
where
    F: Future<Output = Result<Vec<(K, V)>, StoreError>> + Send + 'static,
    K: Hash + Eq + Clone + Send + Sync + 'static,
    V: Clone + Send + Sync + 'static,
{
    let store = store.clone();
    BatchLoader::new(move |keys| read(store.clone(), keys).boxed())
}

async fn rooms_of(store: &dyn Store, community: CommunityId) -> Result<Rooms, StoreError> {
    let rooms = store.rooms_of(community, false).await?;
    Ok(Arc::new(rooms.into_iter().map(Arc::new).collect()))
}

fn split(Person { account, communities, rooms }: Person) -> AccountAndMemberships {
    let communities = communities.into_iter().map(Arc::new).collect();
    (account.map(Arc::new), Arc::new(Memberships { communities, rooms }))
}
