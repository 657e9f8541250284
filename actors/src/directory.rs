//! Caches facts and permissions, so that a message needs no query.
//!
//! # Invariants
//!
//! * A call that starts after `forget_…` has returned never sees the old fact: a value read from the store before
//!   the change is not cached after it.
//! * [`Directory::current_permissions`] returns the current permissions, never those from a membership that has
//!   ended: the version is incremented before a permission is removed.
//! * Permissions that end at a known time carry that time, so a cached [`Access`] expires without any event.

mod access;
mod batch_reads;
mod counted_cache;
mod forgetting;
mod heads;
mod memberships;
mod names;
mod newest;
mod of_user;

use std::{
    hash::Hash,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq, UserId},
    ports::{Clock, Placement},
    room::RoomKind,
};
use hubbub_storage::{
    BatchLoadError, ErrorChain, Store,
    facts::{Community, Member, Room, User},
};

use self::{batch_reads::BatchReads, counted_cache::CountedCache, heads::Heads, memberships::Memberships};
use crate::{
    answer::{OrUnavailable as _, unavailable},
    automod::CompiledPolicy,
    bounded_cache::BoundedCache,
};

pub use self::{
    access::Access,
    counted_cache::{CACHES, CacheStatus},
};

/// Limit on cached rooms, communities and users: about 500 bytes each, 50 MB in total.
const FACTS_MAX: u64 = 100_000;
/// How old a member count may be.
const COUNT_AGE_MAX: Duration = Duration::from_secs(2);

/// The cache of facts and permissions.
pub struct Directory {
    store: Arc<dyn Store>,
    reads: BatchReads,
    placement: Arc<dyn Placement>,
    clock: Arc<dyn Clock>,
    /// Incremented on every change of facts that may remove a permission.
    version: AtomicU64,
    rooms: CountedCache<RoomId, Option<Arc<Room>>>,
    communities: CountedCache<CommunityId, Option<Arc<Community>>>,
    policies: CountedCache<CommunityId, Arc<CompiledPolicy>>,
    /// For direct conversations: whether one participant has blocked the other.
    blocks: CountedCache<RoomId, bool>,
    users: CountedCache<UserId, Option<Arc<User>>>,
    lists: CountedCache<CommunityId, Arc<Vec<Arc<Room>>>>,
    memberships: CountedCache<UserId, Arc<Memberships>>,
    counts: CountedCache<RoomId, u64>,
    heads: Heads,
}

impl std::fmt::Debug for Directory {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Directory").field("version", &self.version).finish_non_exhaustive()
    }
}

impl Directory {
    /// An empty cache over `store`.
    #[must_use]
    pub fn new(store: Arc<dyn Store>, placement: Arc<dyn Placement>, clock: Arc<dyn Clock>) -> Self {
        Self {
            reads: BatchReads::of(&store),
            store,
            placement,
            clock,
            version: AtomicU64::new(0),
            rooms: CountedCache::with_capacity(FACTS_MAX),
            communities: CountedCache::with_capacity(FACTS_MAX),
            policies: CountedCache::with_capacity(FACTS_MAX / 10),
            blocks: CountedCache::with_capacity(FACTS_MAX),
            users: CountedCache::with_capacity(FACTS_MAX),
            lists: CountedCache::with_capacity(FACTS_MAX / 10),
            memberships: CountedCache::with_capacity(FACTS_MAX),
            counts: BoundedCache::new(FACTS_MAX).expiring_after(COUNT_AGE_MAX).into(),
            heads: Heads::default(),
        }
    }

    async fn cached<K, V, F, E>(
        &self,
        cache: &CountedCache<K, V>,
        key: K,
        read: impl Fn() -> F + Send,
    ) -> Result<V, Refusal>
    where
        F: Future<Output = Result<V, E>> + Send,
        E: std::error::Error + 'static,
        K: Hash + Eq + Send + Sync + Clone + 'static,
        V: Clone + Send + Sync + 'static,
    {
        if let Some(known) = cache.find(&key) {
            return Ok(known);
        }
        loop {
            let version = self.version.load(Ordering::Acquire);
            let value = read().await.map_err(|error| {
                tracing::warn!(error = %ErrorChain(&error), "could not read a fact");
                unavailable()
            })?;
            cache.insert(key.clone(), value.clone());
            if self.version.load(Ordering::Acquire) == version {
                return Ok(value);
            }
            cache.invalidate(&key);
        }
    }

    /// A room.
    ///
    /// # Errors
    /// `unavailable`, like every method here.
    pub async fn room(&self, id: RoomId) -> Result<Option<Arc<Room>>, Refusal> {
        self.cached(&self.rooms, id, || self.reads.rooms.get(id)).await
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

    /// A community.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn community(&self, id: CommunityId) -> Result<Option<Arc<Community>>, Refusal> {
        self.cached(&self.communities, id, || self.reads.communities.get(id)).await
    }

    /// A community's roles and rules.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn policy(&self, id: CommunityId) -> Result<Arc<CompiledPolicy>, Refusal> {
        let read =
            || async move { Ok::<_, BatchLoadError>(self.reads.policies.get(id).await?.unwrap_or_default()) };
        self.cached(&self.policies, id, read).await
    }

    /// Whether a room is a direct conversation in which one participant has blocked the other.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn is_blocked(&self, room: &Room) -> Result<bool, Refusal> {
        Ok(room.kind == RoomKind::Dm
            && self.cached(&self.blocks, room.id, || self.store.has_block(room.id)).await?)
    }

    /// A user.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn user(&self, id: UserId) -> Result<Option<Arc<User>>, Refusal> {
        self.cached(&self.users, id, || self.reads.users.get(id)).await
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
        let read = || async move { Ok::<_, BatchLoadError>(self.reads.lists.get(id).await?.unwrap_or_default()) };
        self.cached(&self.lists, id, read).await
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

    /// How many members a room has; at most two seconds old.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn member_count(&self, room: &Room) -> Result<u64, Refusal> {
        let read = || async move {
            match (room.own_membership(), room.community) {
                (false, Some(community)) => self.store.member_count(community).await,
                _ => self.store.room_member_count(room.id).await,
            }
        };
        self.cached(&self.counts, room.id, read).await
    }

    /// The newest seqs of rooms, in the order asked.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn heads(&self, rooms: &[RoomId]) -> Result<Vec<Seq>, Refusal> {
        let known = self.heads.of(rooms, |room| self.is_ordered_here(room));
        let missing: Vec<RoomId> =
            rooms.iter().zip(&known).filter(|(_, known)| known.is_none()).map(|(room, _)| *room).collect();
        if missing.is_empty() {
            return Ok(known.into_iter().map(Option::unwrap_or_default).collect());
        }
        let read = self.reads.heads.get_all(missing.iter().copied()).await.or_unavailable()?;
        let read: Vec<Seq> = read.into_iter().map(Option::unwrap_or_default).collect();
        let ordered_here = |(room, _): &(RoomId, Seq)| self.is_ordered_here(*room);
        self.heads.note_read(missing.iter().copied().zip(read.iter().copied()).filter(ordered_here));
        // A commit during the read is newer than the value read.
        let noted = self.heads.of(&missing, |room| self.is_ordered_here(room));
        let mut read = noted.into_iter().zip(read).map(|(noted, read)| noted.unwrap_or(read));
        Ok(known.into_iter().map(|known| known.or_else(|| read.next()).unwrap_or_default()).collect())
    }

    /// Reads a room's newest seq from the store, batched with concurrent reads for other rooms.
    ///
    /// # Errors
    /// When the read fails.
    pub(crate) async fn stored_head(&self, room: RoomId) -> Result<Seq, BatchLoadError> {
        Ok(self.reads.heads.get(room).await?.unwrap_or_default())
    }

    /// Whether this node orders a room, in which case every stored head is also recorded here.
    fn is_ordered_here(&self, room: RoomId) -> bool {
        let placement = &self.placement;
        placement.ownership(placement.shard_bits().shard_of(room)).owner == placement.this_node()
    }

    /// Clears the cached heads, because this node now orders rooms that it did not before.
    pub(crate) fn forget_heads(&self) {
        self.heads.forget();
    }

    /// Records that `head` is on disk.
    pub fn note_head(&self, room: RoomId, head: Seq) {
        self.heads.note(room, head);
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

    fn changed(&self, forget: impl FnOnce()) {
        self.version.fetch_add(1, Ordering::AcqRel);
        forget();
        // Increment again, so that a reader who got the old fact in between detects that it is stale.
        self.version.fetch_add(1, Ordering::AcqRel);
    }
}
