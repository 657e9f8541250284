//! A user's permissions in a community or room, from cached metadata.

use std::{borrow::Cow, sync::Arc};

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
    room::RoomKind,
    time::Timestamp,
};
use hubbub_storage::metadata::{Community, Member, Room};

use super::MetadataCache;
use crate::{
    automod::{CompiledPolicy, EXEMPTING_PERMISSION, Screening},
    permissions::{MemberContext, in_conversation, is_open, with_lock},
};

/// What a user may do in a room.
#[derive(Debug, Clone)]
pub struct Access {
    pub room: Arc<Room>,
    pub permissions: Permissions,
    /// The automod rules that the user's texts must pass, if there are any.
    pub screening: Option<Arc<Screening>>,
    version: u64,
    /// When the permissions change even if no metadata does.
    expires_at: Option<Timestamp>,
}

impl Access {
    fn to_conversation(room: Arc<Room>, permissions: Permissions, version: u64) -> Self {
        Self { room, permissions, screening: None, version, expires_at: None }
    }
}

/// A room of a community, with the metadata that decides a user's access to it.
struct CommunityRoom {
    room: Arc<Room>,
    /// The room itself or, for a thread, its parent.
    above: Arc<Room>,
    is_listed: bool,
    context: MemberContext,
    policy: Arc<CompiledPolicy>,
}

impl CommunityRoom {
    fn access(&self, version: u64) -> Access {
        let Self { room, above, is_listed, context, policy } = self;
        let is_screened = policy.has_rules() && !context.granted().has(EXEMPTING_PERMISSION);
        let screening =
            |member: &Arc<Member>| Screening { policy: policy.clone(), member: member.clone(), room: above.id };
        Access {
            room: room.clone(),
            permissions: with_lock(room, context.in_room(room.kind, above, *is_listed)),
            screening: context.member.as_ref().filter(|_| is_screened).map(screening).map(Arc::new),
            version,
            expires_at: context.restricted_until(),
        }
    }

    /// The answer to a user who cannot see the room.
    fn refusal(&self) -> Refusal {
        let community = &self.context.community;
        if self.context.is_member() && self.room.kind == RoomKind::Community {
            Refusal::forbidden("view the community's log")
        } else if !self.context.is_member()
            && community.public
            && is_open(&self.above, community, Permissions::VIEW)
        {
            Refusal::new(ErrorCode::NotMember, "join the community first")
        } else {
            Refusal::not_found("room")
        }
    }
}

impl MetadataCache {
    pub(super) fn context_of(
        &self,
        community: Arc<Community>,
        policy: &CompiledPolicy,
        user: UserId,
        member: Option<Arc<Member>>,
    ) -> MemberContext {
        MemberContext { community, policy: policy.policy.clone(), user, member, now: self.clock.now() }
    }

    /// The metadata that decides a user's permissions in a community; `None` if there is no such community.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn context(&self, user: UserId, id: CommunityId) -> Result<Option<MemberContext>, Refusal> {
        let Some(community) = self.community(id).await? else { return Ok(None) };
        let (policy, member) = (self.policy(id).await?, self.member(id, user).await?);
        Ok(Some(self.context_of(community, &policy, user, member)))
    }

    /// [`MetadataCache::context`] for a membership that the caller has just stored.
    pub async fn context_of_member(&self, member: Arc<Member>) -> Result<MemberContext, Refusal> {
        let community = self.community(member.community).await?.ok_or_else(|| Refusal::not_found("community"))?;
        let policy = self.policy(member.community).await?;
        Ok(self.context_of(community, &policy, member.user, Some(member)))
    }

    /// A user's community-wide permissions; none for a non-member.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn permissions(&self, user: UserId, community: CommunityId) -> Result<Permissions, Refusal> {
        Ok(self.context(user, community).await?.ok_or_else(|| Refusal::not_found("community"))?.in_community())
    }

    /// The room itself or, for a thread, its parent.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn above(&self, room: &Arc<Room>) -> Result<Arc<Room>, Refusal> {
        match room.parent {
            Some(parent) => self.room(parent.room).await?.ok_or_else(|| Refusal::not_found("room")),
            None => Ok(room.clone()),
        }
    }

    /// What a user may do in a room.
    ///
    /// # Errors
    /// `not_found` if the room is hidden from the user, `not_member` if it is not hidden but the user is not a
    /// member, `forbidden` if a member lacks permission to read the community's log, `unavailable`.
    pub async fn access(&self, user: UserId, room: RoomId) -> Result<Access, Refusal> {
        let version = self.version_for(user);
        let missing = || Refusal::not_found("room");
        let room = self.room(room).await?.ok_or_else(missing)?;
        let above = self.above(&room).await?;
        let memberships = self.memberships(user).await?;
        let is_listed = memberships.has(above.id);
        let Some(id) = above.community else {
            if !is_listed {
                return Err(missing());
            }
            let permissions = in_conversation(true, self.is_blocked(&room).await?);
            return Ok(Access::to_conversation(room, permissions, version));
        };
        let (community, policy) = (self.community(id).await?.ok_or_else(missing)?, self.policy(id).await?);
        let context = self.context_of(community, &policy, user, memberships.of(id));
        let found = CommunityRoom { room, above, is_listed, context, policy };
        Some(found.access(version))
            .filter(|access| access.permissions.has(Permissions::VIEW))
            .ok_or_else(|| found.refusal())
    }

    /// The current state of `access`, without waiting. Returns `None` if it must be reloaded: the user has lost
    /// the room, or metadata has changed and is not cached yet.
    #[must_use]
    pub fn current<'a>(&self, access: &'a Access, user: UserId) -> Option<Cow<'a, Access>> {
        let version = self.version_for(user);
        if version == access.version && access.expires_at.is_none_or(|end| end > self.clock.now()) {
            return Some(Cow::Borrowed(access));
        }
        let room = self.cached_room(access.room.id)?;
        let current = if room.community.is_some() {
            self.cached_community_room(user, room)?.access(version)
        } else {
            let is_pair = room.kind == RoomKind::Dm || self.participants.get(&room.id)?.len() == 2;
            let is_blocked = is_pair && self.blocks.get(&room.id)?;
            let permissions = in_conversation(self.memberships.get(&user)?.has(room.id), is_blocked);
            Access::to_conversation(room, permissions, version)
        };
        current.permissions.has(Permissions::VIEW).then_some(Cow::Owned(current))
    }

    /// The permissions of [`MetadataCache::current`].
    #[must_use]
    pub fn current_permissions(&self, access: &Access, user: UserId) -> Option<Permissions> {
        self.current(access, user).map(|current| current.permissions)
    }

    /// Whether, according to the cache, a user sees a private room without being on its member list.
    #[must_use]
    pub fn is_known_to_see_unlisted(&self, user: UserId, room: RoomId) -> bool {
        let found = self.cached_room(room).and_then(|room| self.cached_community_room(user, room));
        found
            .is_some_and(|found| found.context.in_room(found.room.kind, &found.above, false).has(Permissions::VIEW))
    }

    fn cached_community_room(&self, user: UserId, room: Arc<Room>) -> Option<CommunityRoom> {
        let above = room.parent.map_or_else(|| Some(room.clone()), |parent| self.cached_room(parent.room))?;
        let (id, memberships) = (above.community?, self.memberships.get(&user)?);
        let policy = self.policies.get(&id)?;
        let context = self.context_of(self.communities.get(&id)??, &policy, user, memberships.of(id));
        Some(CommunityRoom { is_listed: memberships.has(above.id), room, above, context, policy })
    }
}
