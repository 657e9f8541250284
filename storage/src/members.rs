//! Members of communities, private rooms and conversations.
//!
//! They are written by [`Effect`](crate::Effect)s, together with the events that report the change.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
    fmt::Debug,
};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, RoleId, RoomId, UserId},
    permissions::Permissions,
    rest::MemberSort,
    time::Timestamp,
};

use crate::{
    error::StoreError,
    metadata::{Member, Room, User},
};

/// A member's roles and personal permissions.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Grants {
    /// The member's roles, sorted.
    pub roles: Vec<RoleId>,
    /// The member's personal permissions.
    pub personal: Permissions,
}

impl Grants {
    #[must_use]
    pub fn of(member: &Member) -> Self {
        Self { roles: member.roles.clone(), personal: member.extra_permissions }
    }
}

/// Which members to list, and in which order. A field that is set must match.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MemberFilter {
    /// The order. User id is the default and breaks ties.
    pub sort: Option<MemberSort>,
    /// The only users to consider.
    pub users: Option<BTreeSet<UserId>>,
    /// A role that they have.
    pub role: Option<RoleId>,
    /// A time after which they joined.
    pub joined_after: Option<Timestamp>,
    /// A time at which they are in a timeout.
    pub timed_out_at: Option<Timestamp>,
    /// Whether they are imported people.
    pub imported: Option<bool>,
}

/// A position in a list of members. It stays valid when that member leaves.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberCursor {
    /// The member.
    pub user: UserId,
    /// When they joined; used by the orders by time.
    pub joined_at: Timestamp,
    /// Their nickname or else display name, in ASCII lower case; used by the order by name.
    pub name: String,
}

impl MemberCursor {
    /// The position of a member.
    #[must_use]
    pub fn of((member, user): &(Member, User)) -> Self {
        let name = member.nickname.as_ref().unwrap_or(&user.display).to_ascii_lowercase();
        Self { user: user.id, joined_at: member.joined_at, name }
    }

    /// A position in the order by user id.
    #[must_use]
    pub const fn at(user: UserId) -> Self {
        Self { user, joined_at: Timestamp(0), name: String::new() }
    }

    /// Which of two positions comes first in an order.
    #[must_use]
    pub fn compare(&self, other: &Self, sort: Option<MemberSort>) -> Ordering {
        match sort {
            None => self.user.cmp(&other.user),
            Some(MemberSort::Oldest) => (self.joined_at, self.user).cmp(&(other.joined_at, other.user)),
            Some(MemberSort::Newest) => (other.joined_at, other.user).cmp(&(self.joined_at, self.user)),
            Some(MemberSort::Name) => (&self.name, self.user).cmp(&(&other.name, other.user)),
        }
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

#[async_trait]
pub trait MemberStore: Send + Sync + Debug {
    /// All memberships of these users, ordered by community.
    async fn memberships(&self, users: &[UserId]) -> Result<Vec<Member>, StoreError>;
    /// A membership.
    async fn member(&self, community: CommunityId, user: UserId) -> Result<Option<Member>, StoreError>;
    /// Members by user id after `after`, at most `limit`.
    async fn members(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(Member, User)>, StoreError>;
    /// The members who match `filter`, in its order after `after`, at most `limit`.
    async fn find_members(
        &self,
        community: CommunityId,
        filter: &MemberFilter,
        after: Option<&MemberCursor>,
        limit: usize,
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
    /// Members of a private room or conversation, paged like [`MemberStore::members`].
    async fn room_members(
        &self,
        room: RoomId,
        after: Option<UserId>,
        limit: usize,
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

    /// Records that a member has accepted the rules of the community.
    async fn accept_rules(&self, community: CommunityId, user: UserId) -> Result<(), StoreError>;
}
