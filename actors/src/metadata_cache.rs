//! Caches metadata and permissions, so that a message needs no query.
//!
//! # Invariants
//!
//! * A call that starts after `forget_…` has returned never sees the old value: a value read from the store before
//!   the change is not cached after it.
//! * [`MetadataCache::current_permissions`] returns the current permissions, never those from a membership that has
//!   ended: the version is incremented before a permission is removed.
//! * A change of one user's memberships leaves what is cached about others valid, and their reads go on.
//! * Permissions that end at a known time carry that time, so a cached [`Access`] expires without any event.

mod access;
mod appearances;
mod batch_reads;
mod briefs;
mod counted_cache;
mod forgetting;
mod loading;
mod members;
mod memberships;
mod names;
mod of_user;

use std::{
    sync::{Arc, atomic::AtomicU64},
    time::Duration,
};

use futures_util::future::BoxFuture;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq, UserId},
    ports::Clock,
    room::RoomKind,
};
use hubbub_storage::{
    NewestMessage, Store,
    metadata::{Community, Member, Room, User},
};

use self::{batch_reads::BatchReads, counted_cache::CountedCache, memberships::Memberships};
use crate::{automod::CompiledPolicy, bounded_cache::BoundedCache, heads::Heads, name_index::NameIndexes};

pub use self::{
    access::Access,
    counted_cache::{CACHES, CacheStatus},
};

/// Limit on cached rooms, communities and users: about 500 bytes each, 50 MB in total.
const ENTRIES_MAX: u64 = 100_000;
/// A member count is read again after this, in case a change was stored and never announced.
const COUNT_AGE_MAX: Duration = Duration::from_secs(600);

/// The cache of metadata and permissions.
pub struct MetadataCache {
    store: Arc<dyn Store>,
    reads: BatchReads,
    clock: Arc<dyn Clock>,
    /// Incremented on every change of metadata.
    version: AtomicU64,
    /// Incremented on every change of a room or community.
    shared_version: AtomicU64,
    rooms: CountedCache<RoomId, Option<Arc<Room>>>,
    communities: CountedCache<CommunityId, Option<Arc<Community>>>,
    policies: CountedCache<CommunityId, Arc<CompiledPolicy>>,
    /// For conversations of two: whether a block or a ban stands between them.
    blocks: CountedCache<RoomId, bool>,
    users: CountedCache<UserId, Option<Arc<User>>>,
    lists: CountedCache<CommunityId, Arc<Vec<Arc<Room>>>>,
    memberships: CountedCache<UserId, Arc<Memberships>>,
    /// Members of private rooms, and of communities under the id of their log.
    counts: CountedCache<RoomId, u64>,
    participants: CountedCache<RoomId, Arc<[UserId]>>,
    name_indexes: NameIndexes,
    pub(crate) heads: Arc<Heads>,
}

impl std::fmt::Debug for MetadataCache {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Directory").field("version", &self.version).finish_non_exhaustive()
    }
}

impl MetadataCache {
    /// An empty cache over `store`.
    #[must_use]
    pub fn new(store: Arc<dyn Store>, heads: Arc<Heads>, clock: Arc<dyn Clock>) -> Self {
        Self {
            reads: BatchReads::of(&store),
            store,
            clock,
            version: AtomicU64::new(0),
            shared_version: AtomicU64::new(0),
            rooms: CountedCache::with_capacity(ENTRIES_MAX),
            communities: CountedCache::with_capacity(ENTRIES_MAX),
            policies: CountedCache::with_capacity(ENTRIES_MAX / 10),
            blocks: CountedCache::with_capacity(ENTRIES_MAX),
            users: CountedCache::with_capacity(ENTRIES_MAX),
            lists: CountedCache::with_capacity(ENTRIES_MAX / 10),
            memberships: CountedCache::with_capacity(ENTRIES_MAX),
            counts: BoundedCache::new(ENTRIES_MAX).expiring_after(COUNT_AGE_MAX).into(),
            participants: CountedCache::with_capacity(ENTRIES_MAX),
            name_indexes: NameIndexes::default(),
            heads,
        }
    }

    /// A room.
    ///
    /// # Errors
    /// `unavailable`, like every method here.
    pub async fn room(&self, id: RoomId) -> Result<Option<Arc<Room>>, Refusal> {
        self.cached(&self.rooms, id, Self::load_room).await
    }

    /// Whether a room accepts no more messages because it or its parent is archived.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn is_archived(&self, room: &Room) -> Result<bool, Refusal> {
        let above = match room.parent {
            Some(parent) if !room.archived => self.room(parent.room).await?,
            _ => None,
        };
        Ok(room.archived || above.is_some_and(|above| above.archived))
    }

    /// A room, if it is in memory.
    #[must_use]
    pub fn cached_room(&self, id: RoomId) -> Option<Arc<Room>> {
        self.rooms.get(&id).flatten()
    }

    /// Whether a room is in memory, and is a conversation that `user` has declined.
    pub(crate) fn is_known_to_be_declined(&self, user: UserId, room: RoomId) -> bool {
        self.cached_room(room).is_some_and(|room| room.is_declined_by(user))
    }

    /// A community.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn community(&self, id: CommunityId) -> Result<Option<Arc<Community>>, Refusal> {
        self.cached(&self.communities, id, Self::load_community).await
    }

    /// A community's roles and rules.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn policy(&self, id: CommunityId) -> Result<Arc<CompiledPolicy>, Refusal> {
        self.cached(&self.policies, id, Self::load_policy).await
    }

    /// Whether a room is a conversation of two people, between whom a block or a ban stands.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn is_blocked(&self, room: &Room) -> Result<bool, Refusal> {
        let is_pair = room.kind == RoomKind::Dm
            || room.kind == RoomKind::Group && self.participants(room.id).await?.len() == 2;
        Ok(is_pair && self.cached(&self.blocks, room.id, Self::load_block).await?)
    }

    /// A user.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn user(&self, id: UserId) -> Result<Option<Arc<User>>, Refusal> {
        self.cached(&self.users, id, Self::load_user).await
    }

    /// Whether the cached account of a user says that they are invisible.
    pub(crate) fn is_known_to_be_invisible(&self, id: UserId) -> bool {
        self.users.get(&id).flatten().is_some_and(|user| user.invisible)
    }

    /// The rooms of a community, excluding threads.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn rooms_of(&self, id: CommunityId) -> Result<Arc<Vec<Arc<Room>>>, Refusal> {
        self.cached(&self.lists, id, Self::load_room_list).await
    }

    /// A membership.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn member(&self, community: CommunityId, user: UserId) -> Result<Option<Arc<Member>>, Refusal> {
        Ok(self.memberships(user).await?.of(community))
    }

    /// Whether a user is a member of a room that has its own member list.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn room_member(&self, room: RoomId, user: UserId) -> Result<bool, Refusal> {
        Ok(self.memberships(user).await?.has(room))
    }

    /// The newest seqs of rooms, in the order given.
    ///
    /// # Errors
    /// `unavailable`.
    pub fn heads<'a>(&'a self, rooms: &'a [RoomId]) -> BoxFuture<'a, Result<Vec<Seq>, Refusal>> {
        Box::pin(self.heads.heads(rooms))
    }

    /// The newest messages of rooms, in the order given.
    ///
    /// # Errors
    /// `unavailable`.
    pub fn newest<'a>(&'a self, rooms: &'a [RoomId]) -> BoxFuture<'a, Result<Vec<NewestMessage>, Refusal>> {
        Box::pin(async move { Ok(self.heads.activity(rooms).await?.into_iter().map(|room| room.newest).collect()) })
    }

    /// Statistics for each cache.
    #[must_use]
    pub fn caches(&self) -> [CacheStatus; CACHES.len()] {
        let [rooms, communities, users, room_lists, memberships, member_counts] = CACHES;
        [
            self.rooms.status(rooms),
            self.communities.status(communities),
            self.users.status(users),
            self.lists.status(room_lists),
            self.memberships.status(memberships),
            self.counts.status(member_counts),
        ]
    }
}
