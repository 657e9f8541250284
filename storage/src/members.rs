//! Members of communities, private rooms and conversations.
//!
//! They are written by [`Effect`](crate::Effect)s, together with the events that report the change.

use std::{collections::BTreeMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, RoleId, RoomId, UserId},
    permissions::Permissions,
};

use crate::{
    error::StoreError,
    metadata::{Member, Room, User},
};

/// What a member has been given in a community.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Grants {
    /// The member's roles, sorted.
    pub roles: Vec<RoleId>,
    /// The member's personal permissions.
    pub personal: Permissions,
}

impl Grants {
    /// Those of `member`.
    #[must_use]
    pub fn of(member: &Member) -> Self {
        Self { roles: member.roles.clone(), personal: member.extra_permissions }
    }
}

/// A user's account, and everything that the user is a member of.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Person {
    /// The account, if there is one.
    pub account: Option<User>,
    /// The memberships of communities, by community.
    pub communities: Vec<Member>,
    /// The private rooms and conversations, by id.
    pub rooms: Vec<RoomId>,
}

/// Members of communities, private rooms and conversations.
#[async_trait]
pub trait MemberStore: Send + Sync + Debug {
    /// All memberships of these users, ordered by community.
    async fn memberships(&self, users: &[UserId]) -> Result<Vec<Member>, StoreError>;
    /// A membership.
    async fn member(&self, community: CommunityId, user: UserId) -> Result<Option<Member>, StoreError>;
    /// Members by user id after `after`, at most `limit`; with `prefix`, only those whose name or display name starts
    /// with it, ignoring ASCII case.
    async fn members(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
        prefix: Option<&str>,
    ) -> Result<Vec<(Member, User)>, StoreError>;
    /// The number of members of a community.
    async fn member_count(&self, community: CommunityId) -> Result<u64, StoreError> {
        Ok(self.member_counts(&[community]).await?.remove(&community).unwrap_or_default())
    }
    /// The number of members of each community, at a cost that does not depend on it. Communities without members are
    /// left out.
    async fn member_counts(&self, ids: &[CommunityId]) -> Result<BTreeMap<CommunityId, u64>, StoreError>;
    /// Whether two users share a community or a conversation.
    async fn acquainted(&self, one: UserId, other: UserId) -> Result<bool, StoreError>;
    /// The private rooms and conversations that a user is a member of, by id.
    async fn own_rooms(&self, user: UserId) -> Result<Vec<Room>, StoreError>;
    /// Each of these users, known or not, in one read.
    async fn persons(&self, users: &[UserId]) -> Result<BTreeMap<UserId, Person>, StoreError>;
    /// All members of each conversation, by id. Rooms without members are left out.
    async fn participants(&self, rooms: &[RoomId]) -> Result<BTreeMap<RoomId, Vec<UserId>>, StoreError>;
    /// Whether a user is a member of a private room or conversation.
    async fn is_room_member(&self, room: RoomId, user: UserId) -> Result<bool, StoreError>;
    /// Members of a private room or conversation, paged and filtered like [`MemberStore::members`].
    async fn room_members(
        &self,
        room: RoomId,
        after: Option<UserId>,
        limit: usize,
        prefix: Option<&str>,
    ) -> Result<Vec<User>, StoreError>;
    /// The number of members of a private room or conversation.
    async fn room_member_count(&self, room: RoomId) -> Result<u64, StoreError>;

    /// The members by id after `after`, at most `limit`, with only what decides their permissions. Much cheaper for each
    /// member than [`MemberStore::members`].
    async fn member_grants(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(UserId, Grants)>, StoreError>;

    /// Up to `limit` members whose name starts with `prefix` and as many whose display name does, ignoring ASCII case:
    /// the first by that name. A member may come twice.
    async fn members_by_name(
        &self,
        community: CommunityId,
        prefix: &str,
        limit: usize,
    ) -> Result<Vec<User>, StoreError>;

    /// Records that a member has accepted the rules of the community.
    async fn accept_rules(&self, community: CommunityId, user: UserId) -> Result<(), StoreError>;
}
