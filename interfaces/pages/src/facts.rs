//! The facts that a page shows, stored with it so that it can be validated.

use std::{collections::BTreeMap, sync::Arc};

use futures_util::future::try_join_all;
use hubbub_actors::metadata_cache::MetadataCache;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
};
use hubbub_storage::{
    StoreError,
    metadata::{Community, Room, User},
    refusal::store_refusal,
};

use super::people::{Published, published};

type Rooms = Arc<Vec<Arc<Room>>>;

/// Facts as they were when read, including those that were missing.
#[derive(Debug, Default)]
pub(super) struct Facts {
    communities: BTreeMap<CommunityId, Option<Arc<Community>>>,
    rooms: BTreeMap<RoomId, Option<Arc<Room>>>,
    lists: BTreeMap<CommunityId, Rooms>,
    users: BTreeMap<UserId, Option<Arc<User>>>,
    people: BTreeMap<(CommunityId, UserId), Option<Published>>,
}

impl Facts {
    pub(super) async fn community(
        &mut self,
        metadata_cache: &MetadataCache,
        id: CommunityId,
    ) -> Result<Option<Arc<Community>>, Refusal> {
        let found = metadata_cache.community(id).await?;
        self.communities.insert(id, found.clone());
        Ok(found)
    }

    pub(super) async fn room(
        &mut self,
        metadata_cache: &MetadataCache,
        id: RoomId,
    ) -> Result<Option<Arc<Room>>, Refusal> {
        let found = metadata_cache.room(id).await?;
        self.rooms.insert(id, found.clone());
        Ok(found)
    }

    /// The rooms of a community, excluding threads.
    pub(super) async fn rooms_of(
        &mut self,
        metadata_cache: &MetadataCache,
        id: CommunityId,
    ) -> Result<Rooms, Refusal> {
        let found = metadata_cache.rooms_of(id).await?;
        self.lists.insert(id, found.clone());
        Ok(found)
    }

    /// Reads accounts in one batch, in the order requested.
    pub(super) async fn users(
        &mut self,
        metadata_cache: &MetadataCache,
        ids: &[UserId],
    ) -> Result<Vec<Option<Arc<User>>>, Refusal> {
        let found = try_join_all(ids.iter().map(|id| metadata_cache.user(*id))).await?;
        self.users.extend(ids.iter().copied().zip(found.iter().cloned()));
        Ok(found)
    }

    /// How people appear on the pages of `community`, in the order requested.
    pub(super) async fn people(
        &mut self,
        metadata_cache: &MetadataCache,
        community: CommunityId,
        ids: &[UserId],
    ) -> Result<Vec<Option<Published>>, Refusal> {
        let found = try_join_all(ids.iter().map(|id| published(metadata_cache, community, *id))).await?;
        self.people.extend(ids.iter().map(|id| (community, *id)).zip(found.iter().cloned()));
        Ok(found)
    }

    /// Whether all the facts are unchanged.
    pub(super) async fn are_current(&self, metadata_cache: &MetadataCache) -> Result<bool, Refusal> {
        for (id, known) in &self.communities {
            if metadata_cache.community(*id).await? != *known {
                return Ok(false);
            }
        }
        for (id, known) in &self.rooms {
            if metadata_cache.room(*id).await? != *known {
                return Ok(false);
            }
        }
        for (id, known) in &self.lists {
            if metadata_cache.rooms_of(*id).await? != *known {
                return Ok(false);
            }
        }
        for (id, known) in &self.users {
            if metadata_cache.user(*id).await? != *known {
                return Ok(false);
            }
        }
        for ((community, user), known) in &self.people {
            if published(metadata_cache, *community, *user).await? != *known {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

pub(super) fn read<T>(read: Result<T, StoreError>) -> Result<T, Refusal> {
    read.map_err(|error| store_refusal(&error))
}
