//! A user's memberships and visible rooms, cached so that signing in needs no query.

use std::sync::Arc;

use futures_util::future::try_join_all;
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
    permissions::Permissions,
    room::RoomKind,
};
use hubbub_storage::metadata::{Community, Room};

use super::{MetadataCache, memberships::Memberships};
use crate::answer::OrUnavailable as _;

impl MetadataCache {
    pub(super) async fn memberships(&self, user: UserId) -> Result<Arc<Memberships>, Refusal> {
        self.cached(&self.memberships, user, Self::load_memberships).await
    }

    /// Prefetches the memberships of many users, so that looking each one up needs no query. If the read fails, the
    /// later lookup retries it or reports the error.
    pub async fn read_ahead(&self, users: &[UserId]) {
        let unknown = users.iter().copied().filter(|user| self.memberships.get(user).is_none());
        let unknown: Vec<(UserId, u64)> = unknown.map(|user| (user, self.memberships.stamp(user))).collect();
        let users: Vec<UserId> = unknown.iter().map(|(user, _)| *user).collect();
        let Ok(read) = self.reads.persons.get_all(users).await else { return };
        for ((user, stamp), read) in unknown.into_iter().zip(read) {
            self.memberships.fill(user, stamp, read.unwrap_or_default().1);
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

    /// Those among `users` whom a message of `author` in `room` does not notify: they have blocked the author, or the
    /// room is a group that began before a ban parted them.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn shielded_from(
        &self,
        users: &[UserId],
        author: UserId,
        room: RoomId,
    ) -> Result<Vec<UserId>, Refusal> {
        let mut shielded = self.store.blockers(users, author).await.or_unavailable()?;
        if self.room(room).await?.is_some_and(|room| room.kind == RoomKind::Group) {
            for &user in users {
                if self.are_parted_by_ban(user, author).await? {
                    shielded.push(user);
                }
            }
        }
        Ok(shielded)
    }

    /// Whether one of two users is banned for good from a community of the other, and they share none.
    pub(crate) async fn are_parted_by_ban(&self, one: UserId, other: UserId) -> Result<bool, Refusal> {
        Ok(!self.share_a_community(one, other).await?
            && self.store.are_parted_by_ban(one, other).await.or_unavailable()?)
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
        let people = self.participants(room.id).await?;
        let people: Vec<UserId> = people.iter().copied().filter(|person| *person != user).collect();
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

    /// The same, each with the user's permissions in it.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn communities_with_permissions(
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
        let memberships = self.memberships(user).await?;
        let rooms = try_join_all(memberships.rooms.iter().map(|id| self.room(*id))).await?;
        Ok(rooms.into_iter().flatten().collect())
    }

    /// The ids of the same rooms, sorted.
    pub async fn own_room_ids(&self, user: UserId) -> Result<Vec<RoomId>, Refusal> {
        Ok(self.memberships(user).await?.rooms.clone())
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
}
