//! Caches facts and permissions, so that a message needs no query.
//!
//! # Invariants
//!
//! * A call that starts after `forget_…` has returned never sees the old fact: a value read from the store before
//!   the change is not cached after it.
//! * [`Directory::current_permissions`] returns the current permissions, never those from a membership that has
//!   ended: the version is incremented before a permission is removed.
//! * Permissions that end at a known time carry that time, so a cached [`Access`] expires without any event.

mod batch_reads;
mod counted_cache;
mod forgetting;
mod heads;
mod memberships;
mod names;
mod newest;
mod of_user;
mod rights;

use std::{
    hash::Hash,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, RoomId, Seq, UserId},
    permissions::Permissions,
    ports::{Clock, Placement},
    room::RoomKind,
    time::Timestamp,
};
use hubbub_storage::{
    BatchLoadError, ErrorChain, Store,
    facts::{Community, Member, Room, User},
};

use self::{
    batch_reads::BatchReads,
    counted_cache::CountedCache,
    heads::Heads,
    memberships::Memberships,
    rights::{permissions_in, rights_change_at},
};
use crate::{
    answer::{OrUnavailable as _, unavailable},
    bounded_cache::BoundedCache,
};

pub use self::{
    counted_cache::{CACHES, CacheStatus},
    rights::{community_rights, is_listed, is_published, room_rights},
};

/// Limit on cached rooms, communities and users: about 500 bytes each, 50 MB in total.
const FACTS_MAX: u64 = 100_000;
/// How old a member count may be.
const COUNT_AGE_MAX: Duration = Duration::from_secs(2);

/// What a user may do in a room.
#[derive(Debug, Clone)]
pub struct Access {
    /// The room.
    pub room: Arc<Room>,
    /// The rights.
    pub permissions: Permissions,
    version: u64,
    /// When the permissions change even if no fact does.
    expires_at: Option<Timestamp>,
}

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

    /// A user.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn user(&self, id: UserId) -> Result<Option<Arc<User>>, Refusal> {
        self.cached(&self.users, id, || self.reads.users.get(id)).await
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

    /// A user's community-wide permissions; none for a non-member.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn rights(&self, user: UserId, community: CommunityId) -> Result<Permissions, Refusal> {
        let facts = self.community(community).await?.ok_or_else(|| Refusal::not_found("community"))?;
        let member = self.member(community, user).await?;
        Ok(community_rights(&facts, user, member.as_deref(), self.clock.now()))
    }

    /// What a user may do in a room.
    ///
    /// # Errors
    /// `not_found` if the room is hidden from the user, `not_member` if it is not hidden but the user is not a
    /// member, `forbidden` if a member lacks permission to read the community's log, `unavailable`.
    pub async fn access(&self, user: UserId, room: RoomId) -> Result<Access, Refusal> {
        let version = self.version.load(Ordering::Acquire);
        let facts = self.room(room).await?.ok_or_else(|| Refusal::not_found("room"))?;
        let above = match facts.parent {
            Some(parent) => self.room(parent.room).await?.ok_or_else(|| Refusal::not_found("room"))?,
            None => facts.clone(),
        };
        let in_room = if above.own_membership() { self.room_member(above.id, user).await? } else { true };
        let (rights, expires_at, is_public) = match above.community {
            Some(id) => {
                let community = self.community(id).await?.ok_or_else(|| Refusal::not_found("room"))?;
                let member = self.member(id, user).await?;
                let now = self.clock.now();
                let rights = community_rights(&community, user, member.as_deref(), now);
                (
                    Some(rights),
                    member.and_then(|member| rights_change_at(&member, now)),
                    community.public && !above.private,
                )
            }
            None => (None, None, false),
        };
        let permissions = permissions_in(&facts, rights, in_room);
        let is_log = facts.kind == RoomKind::Community;
        if is_log && permissions == Permissions::NONE && rights.is_some_and(|rights| rights.has(Permissions::VIEW))
        {
            return Err(Refusal::forbidden("view the community's log"));
        }
        granted(Access { room: facts, permissions, version, expires_at }, is_public)
    }

    /// The current permissions for `access`, without waiting. Returns `None` if they must be reloaded because
    /// someone's permissions have changed and these are no longer cached.
    #[must_use]
    pub fn current_permissions(&self, access: &Access, user: UserId) -> Option<Permissions> {
        let has_expired = access.expires_at.is_some_and(|end| end <= self.clock.now());
        if self.version.load(Ordering::Acquire) == access.version && !has_expired {
            return Some(access.permissions);
        }
        let facts = self.rooms.get(&access.room.id)??;
        let above = match facts.parent {
            Some(parent) => self.rooms.get(&parent.room)??,
            None => facts.clone(),
        };
        let in_room = if above.own_membership() { self.memberships.get(&user)?.has(above.id) } else { true };
        let rights = match above.community {
            Some(community) => Some(self.cached_rights(user, community)?),
            None => None,
        };
        let permissions = permissions_in(&facts, rights, in_room);
        permissions.has(Permissions::VIEW).then_some(permissions)
    }

    /// Whether, according to the cache, a user administers a room's community and so sees the room without being a
    /// member.
    #[must_use]
    pub fn is_known_admin(&self, user: UserId, room: RoomId) -> bool {
        let community = self.cached_room(room).and_then(|room| room.community);
        let rights = community.and_then(|community| self.cached_rights(user, community));
        rights.is_some_and(|rights| rights.has(Permissions::ADMINISTRATOR))
    }

    /// What a user may do in a community, according to the cache.
    fn cached_rights(&self, user: UserId, community: CommunityId) -> Option<Permissions> {
        let member = self.memberships.get(&user)?.of(community);
        let community = self.communities.get(&community)??;
        Some(community_rights(&community, user, member.as_deref(), self.clock.now()))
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

fn granted(access: Access, is_public: bool) -> Result<Access, Refusal> {
    if access.permissions.has(Permissions::VIEW) {
        return Ok(access);
    }
    Err(if is_public {
        Refusal::new(ErrorCode::NotMember, "join the community first")
    } else {
        Refusal::not_found("room")
    })
}
