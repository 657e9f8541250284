//! A user's memberships and visible rooms, cached so that signing in needs no query.

use std::sync::{Arc, atomic::Ordering};

use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
    limits::GROUP_MEMBERS_MAX,
    permissions::Permissions,
};
use hubbub_storage::{
    BatchLoadError,
    facts::{Community, Room},
};

use super::{Directory, memberships::Memberships};
use crate::answer::OrUnavailable as _;

impl Directory {
    pub(super) async fn memberships(&self, user: UserId) -> Result<Arc<Memberships>, Refusal> {
        let read =
            || async move { Ok::<_, BatchLoadError>(self.reads.memberships.get(user).await?.unwrap_or_default()) };
        self.cached(&self.memberships, user, read).await
    }

    /// Prefetches the memberships of many users, so that looking each one up needs no query. If the read fails, the
    /// later lookup retries it or reports the error.
    pub async fn read_ahead(&self, users: &[UserId]) {
        let unknown: Vec<UserId> =
            users.iter().copied().filter(|user| !self.memberships.contains_key(user)).collect();
        let version = self.version.load(Ordering::Acquire);
        let Ok(read) = self.reads.memberships.get_all(unknown.iter().copied()).await else { return };
        for (user, read) in unknown.iter().zip(read) {
            self.memberships.insert(*user, read.unwrap_or_default());
        }
        if self.version.load(Ordering::Acquire) != version {
            unknown.iter().for_each(|user| self.memberships.invalidate(user));
        }
    }

    /// Whether two users are members of one community.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn share_a_community(&self, one: UserId, other: UserId) -> Result<bool, Refusal> {
        let (one, other) = (self.memberships(one).await?, self.memberships(other).await?);
        Ok(one.communities.iter().any(|member| other.of(member.community).is_some()))
    }

    /// The same, using only the cache.
    pub(crate) fn is_known_to_share_a_community(&self, one: UserId, other: UserId) -> Option<bool> {
        let (one, other) = (self.memberships.get(&one)?, self.memberships.get(&other)?);
        Some(one.communities.iter().any(|member| other.of(member.community).is_some()))
    }

    /// Whether a user may know who is viewing a room. In a conversation, every participant must share a community
    /// with the user.
    ///
    /// # Errors
    /// `unavailable`.
    pub(crate) async fn may_count_people(&self, user: UserId, room: &Room) -> Result<bool, Refusal> {
        if room.community.is_some() {
            return Ok(true);
        }
        let people = self.store.room_members(room.id, None, GROUP_MEMBERS_MAX, None).await.or_unavailable()?;
        let people: Vec<UserId> = people.iter().map(|person| person.id).filter(|person| *person != user).collect();
        self.read_ahead(&people).await;
        for person in people {
            if !self.share_a_community(user, person).await? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The communities that a user is a member of, by age.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn communities_of(&self, user: UserId) -> Result<Vec<Arc<Community>>, Refusal> {
        let mut communities = Vec::new();
        for member in &self.memberships(user).await?.communities {
            communities.extend(self.community(member.community).await?);
        }
        Ok(communities)
    }

    /// The same, each with the user's rights in it.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn communities_with_rights(
        &self,
        user: UserId,
    ) -> Result<Vec<(Arc<Community>, Permissions)>, Refusal> {
        let mut communities = Vec::new();
        for member in &self.memberships(user).await?.communities {
            let Some(context) = self.context(user, member.community).await? else { continue };
            communities.push((context.community.clone(), context.in_community()));
        }
        Ok(communities)
    }

    /// The rooms in which a user is an explicit member, by age.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn own_rooms(&self, user: UserId) -> Result<Vec<Arc<Room>>, Refusal> {
        let mut rooms = Vec::new();
        for id in &self.memberships(user).await?.rooms {
            rooms.extend(self.room(*id).await?);
        }
        Ok(rooms)
    }

    /// The rooms a user may see, excluding threads: community rooms and rooms in which the user is an explicit
    /// member.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn visible_rooms(&self, user: UserId) -> Result<Vec<Arc<Room>>, Refusal> {
        let (memberships, mut rooms) = (self.memberships(user).await?, Vec::new());
        for member in &memberships.communities {
            let Some(context) = self.context(user, member.community).await? else { continue };
            let all = self.rooms_of(member.community).await?;
            let seen = all.iter().filter(|room| context.sees(room, memberships.has(room.id))).cloned();
            let (private, open): (Vec<_>, Vec<_>) = seen.partition(|room| room.own_membership());
            rooms.extend(open.into_iter().chain(private));
        }
        rooms.extend(self.own_rooms(user).await?.into_iter().filter(|room| room.community.is_none()));
        Ok(rooms)
    }

    /// Those of a community's `rooms`, none of which is a thread, that a user cannot see.
    ///
    /// # Errors
    /// `unavailable`.
    pub(crate) async fn hidden_rooms(
        &self,
        user: UserId,
        community: CommunityId,
        rooms: &[Arc<Room>],
    ) -> Result<Vec<RoomId>, Refusal> {
        let (context, memberships) = (self.context(user, community).await?, self.memberships(user).await?);
        let rights = |room: &Room| {
            context.as_ref().map(|context| context.in_room(room.kind, room, memberships.has(room.id)))
        };
        let is_hidden = |room: &&Arc<Room>| !rights(room).is_some_and(|rights| rights.has(Permissions::VIEW));
        Ok(rooms.iter().filter(is_hidden).map(|room| room.id).collect())
    }
}
