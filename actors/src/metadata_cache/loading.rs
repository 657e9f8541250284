//! Cache misses. Their futures are boxed, so that callers compile and hold only the path of a hit.

use std::sync::Arc;

use futures_util::{TryFutureExt as _, future::BoxFuture};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
};
use hubbub_storage::{
    BatchLoadError,
    metadata::{Community, Room, User},
};

use super::{
    MetadataCache,
    counted_cache::{CountedCache, Key},
    memberships::Memberships,
};
use crate::{answer::OrUnavailable as _, automod::CompiledPolicy};

type Load<'a, V> = BoxFuture<'a, Result<V, Refusal>>;

impl MetadataCache {
    pub(super) async fn cached<K: Key, V: Clone + Send + Sync + 'static>(
        &self,
        cache: &CountedCache<K, V>,
        key: K,
        on_miss: fn(&Self, K) -> Load<'_, V>,
    ) -> Result<V, Refusal> {
        if let Some(hit) = cache.find(&key) {
            return Ok(hit);
        }
        on_miss(self, key).await
    }

    pub(super) fn load_room(&self, id: RoomId) -> Load<'_, Option<Arc<Room>>> {
        load(&self.rooms, id, move || self.reads.rooms.get(id))
    }

    pub(super) fn load_community(&self, id: CommunityId) -> Load<'_, Option<Arc<Community>>> {
        load(&self.communities, id, move || self.reads.communities.get(id))
    }

    pub(super) fn load_policy(&self, id: CommunityId) -> Load<'_, Arc<CompiledPolicy>> {
        load(&self.policies, id, move || self.reads.policies.get(id).map_ok(Option::unwrap_or_default))
    }

    pub(super) fn load_block(&self, id: RoomId) -> Load<'_, bool> {
        load(&self.blocks, id, move || self.store.has_block(id))
    }

    pub(super) fn load_room_list(&self, id: CommunityId) -> Load<'_, Arc<Vec<Arc<Room>>>> {
        load(&self.lists, id, move || self.reads.lists.get(id).map_ok(Option::unwrap_or_default))
    }

    pub(super) fn load_participants(&self, id: RoomId) -> Load<'_, Arc<[UserId]>> {
        load(&self.participants, id, move || self.reads.participants.get(id).map_ok(Option::unwrap_or_default))
    }

    pub(super) fn load_memberships(&self, id: UserId) -> Load<'_, Arc<Memberships>> {
        load(&self.memberships, id, move || self.reads.persons.get(id).map_ok(|found| found.unwrap_or_default().1))
    }

    pub(super) fn load_user(&self, id: UserId) -> Load<'_, Option<Arc<User>>> {
        load(&self.users, id, move || async move {
            // Opening the page needs the memberships next, and the same read has them.
            let stamp = self.memberships.stamp(id);
            let (account, memberships) = self.reads.persons.get(id).await?.unwrap_or_default();
            self.memberships.fill(id, stamp, memberships);
            Ok::<_, BatchLoadError>(account)
        })
    }
}

/// Reads a value and caches it. The read is repeated if the key was invalidated meanwhile.
fn load<'a, K, V, F, E>(cache: &'a CountedCache<K, V>, key: K, read: impl Fn() -> F + Send + 'a) -> Load<'a, V>
where
    F: Future<Output = Result<V, E>> + Send + 'a,
    E: std::error::Error + 'static,
    K: Key,
    V: Clone + Send + Sync + 'static,
{
    Box::pin(async move {
        loop {
            let stamp = cache.stamp(key);
            let value = read().await.or_unavailable()?;
            if cache.fill(key, stamp, value.clone()) {
                return Ok(value);
            }
        }
    })
}
