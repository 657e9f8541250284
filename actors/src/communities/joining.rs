//! Joining a community.
//!
//! The data for the response is read before the membership is stored, so that a failed read cannot turn a success
//! into an error: the caller would retry and find the invite used up.

use hubbub_protocol::{
    error::Refusal, event::EventBody, ids::CommunityId, permissions::Permissions, rest, room::Room,
};
use hubbub_storage::{Effect, facts};

use super::{Communities, rest_community_with};
use crate::{
    answer::OrUnavailable as _,
    caller::Caller,
    directory::{community_rights, is_listed},
    peers::Fact,
};

impl Communities {
    /// Joins a public community.
    ///
    /// # Errors
    /// `not_found` if it is not public, `unavailable`.
    pub async fn join(&self, caller: Caller, id: CommunityId) -> Result<rest::Joined, Refusal> {
        self.rights(caller, id).await?;
        self.admit(caller, id).await
    }

    /// Makes the caller a member, unless they already are one, and returns what they joined.
    pub(super) async fn admit(&self, caller: Caller, id: CommunityId) -> Result<rest::Joined, Refusal> {
        let _lock = self.deps.user_locks.lock(caller.user).await;
        self.add_member(caller, id).await
    }

    /// [`Communities::admit`], with the caller's lock already held.
    pub(super) async fn add_member(&self, caller: Caller, id: CommunityId) -> Result<rest::Joined, Refusal> {
        let community = self.facts(id).await?;
        if self.deps.directory.member(id, caller.user).await?.is_some() {
            return Ok(rest::Joined {
                community: self.get(caller, id).await?,
                rooms: self.rooms(caller, id).await?,
            });
        }
        let member = facts::Member::new(id, caller.user, self.deps.env.now());
        let count = self.deps.env.store.member_count(id).await.or_unavailable()?;
        let rights = community_rights(&community, caller.user, Some(&member), member.joined_at);
        let open = self.open_rooms(id, rights).await?;
        let body = EventBody::MemberJoined { user: caller.user };
        self.deps.rooms.record(id.log(), caller.user, body, vec![Effect::PutMember(member)]).await?;
        self.deps.invalidator.facts_changed(vec![Fact::Member { community: id, user: caller.user }]).await;
        self.push_community(caller.user, &community, rights);
        let shown =
            self.rest_community(&community).await.unwrap_or_else(|_| rest_community_with(&community, count + 1));
        let rooms = match self.rooms(caller, id).await {
            Ok(rooms) => rooms,
            Err(_) => self.rest_new_rooms(caller, &open).await,
        };
        Ok(rest::Joined { community: rest::Community { permissions: Some(rights), ..shown }, rooms })
    }

    /// The rooms that a new member with these rights will see.
    async fn open_rooms(&self, id: CommunityId, rights: Permissions) -> Result<Vec<facts::Room>, Refusal> {
        let rooms = self.deps.directory.rooms_of(id).await?;
        let open = rooms.iter().filter(|room| !room.own_membership() && is_listed(room, rights));
        Ok(open.map(|room| (**room).clone()).collect())
    }

    async fn rest_new_rooms(&self, caller: Caller, rooms: &[facts::Room]) -> Vec<Room> {
        let mut shown = Vec::with_capacity(rooms.len());
        for room in rooms {
            shown.push(self.rest_new_room(caller, room).await);
        }
        shown
    }
}
