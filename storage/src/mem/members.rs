//! [`MemberStore`] in memory.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound::{Excluded, Included},
};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    room::RoomKind,
};

use super::{
    MemStore,
    metadata::{USER_MAX, USER_MIN},
};
use crate::{
    error::StoreError,
    members::{Grants, MemberCursor, MemberFilter, MemberStore, Person},
    metadata::{Member, Room, User},
};

#[async_trait]
impl MemberStore for MemStore {
    async fn memberships(&self, users: &[UserId]) -> Result<Vec<Member>, StoreError> {
        let metadata = &self.read("memberships").await?.metadata;
        let users: BTreeSet<&UserId> = users.iter().collect();
        let theirs = metadata.members.values().filter(|member| users.contains(&member.user));
        Ok(theirs.cloned().collect())
    }

    async fn member(&self, community: CommunityId, user: UserId) -> Result<Option<Member>, StoreError> {
        let metadata = &self.read("a membership").await?.metadata;
        Ok(metadata.members.get(&(community, user)).cloned())
    }

    async fn members(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(Member, User)>, StoreError> {
        let metadata = &self.read("members").await?.metadata;
        let first = Included((community, USER_MIN));
        let from = after.map_or(first, |user| Excluded((community, user)));
        let rows = metadata.members.range((from, Included((community, USER_MAX))));
        let named = rows.filter_map(|((_, user), member)| Some((member, metadata.users.get(user)?)));
        Ok(named.take(limit).map(|(member, user)| (member.clone(), user.clone())).collect())
    }

    async fn find_members(
        &self,
        community: CommunityId,
        filter: &MemberFilter,
        after: Option<&MemberCursor>,
        limit: usize,
    ) -> Result<Vec<(Member, User)>, StoreError> {
        let mut found = self.members(community, None, usize::MAX).await?;
        found.retain(|row @ (member, user)| {
            filter.role.is_none_or(|role| member.roles.contains(&role))
                && filter.users.as_ref().is_none_or(|users| users.contains(&user.id))
                && Some(member.joined_at) > filter.joined_after
                && filter.timed_out_at.is_none_or(|now| member.timed_out_until > Some(now))
                && filter.imported.is_none_or(|imported| imported == user.imported)
                && after.is_none_or(|after| MemberCursor::of(row).compare(after, filter.sort).is_gt())
        });
        found.sort_by(|one, other| MemberCursor::of(one).compare(&MemberCursor::of(other), filter.sort));
        found.truncate(limit);
        Ok(found)
    }

    async fn member_counts(&self, ids: &[CommunityId]) -> Result<BTreeMap<CommunityId, u64>, StoreError> {
        let metadata = &self.read("members").await?.metadata;
        let count =
            |&id: &CommunityId| (id, metadata.members.range((id, USER_MIN)..=(id, USER_MAX)).count() as u64);
        Ok(ids.iter().map(count).filter(|(_, count)| *count > 0).collect())
    }

    async fn acquainted(&self, one: UserId, other: UserId) -> Result<bool, StoreError> {
        let metadata = &self.read("members").await?.metadata;
        let share = |&id: &CommunityId| metadata.is_member(id, one) && metadata.is_member(id, other);
        let talk = |room: &Room| {
            matches!(room.kind, RoomKind::Dm | RoomKind::Group)
                && metadata.is_room_member(room.id, one)
                && metadata.is_room_member(room.id, other)
        };
        Ok(metadata.communities.keys().any(share) || metadata.rooms.values().any(talk))
    }

    async fn own_rooms(&self, user: UserId) -> Result<Vec<Room>, StoreError> {
        let metadata = &self.read("rooms").await?.metadata;
        let rooms = metadata.rooms.values();
        let own = rooms.filter(|room| metadata.is_room_member(room.id, user));
        Ok(own.cloned().collect())
    }

    async fn persons(&self, users: &[UserId]) -> Result<BTreeMap<UserId, Person>, StoreError> {
        let metadata = &self.read("memberships").await?.metadata;
        let account =
            |user: &UserId| (*user, Person { account: metadata.users.get(user).cloned(), ..Person::default() });
        let mut persons: BTreeMap<UserId, Person> = users.iter().map(account).collect();
        for member in metadata.members.values() {
            persons.entry(member.user).and_modify(|person| person.communities.push(member.clone()));
        }
        for (room, user) in &metadata.room_members {
            persons.entry(*user).and_modify(|person| person.rooms.push(*room));
        }
        Ok(persons)
    }

    async fn participants(&self, rooms: &[RoomId]) -> Result<BTreeMap<RoomId, Vec<UserId>>, StoreError> {
        let all = &self.read("members").await?.metadata.room_members;
        let of = |&room: &RoomId| {
            let users: Vec<UserId> =
                all.range((room, USER_MIN)..=(room, USER_MAX)).map(|(_, user)| *user).collect();
            (!users.is_empty()).then_some((room, users))
        };
        Ok(rooms.iter().filter_map(of).collect())
    }

    async fn is_room_member(&self, room: RoomId, user: UserId) -> Result<bool, StoreError> {
        Ok(self.read("members").await?.metadata.is_room_member(room, user))
    }

    async fn room_members(
        &self,
        room: RoomId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<User>, StoreError> {
        let metadata = &self.read("members").await?.metadata;
        Ok(metadata.room_users(room, after).take(limit).cloned().collect())
    }

    async fn room_member_count(&self, room: RoomId) -> Result<u64, StoreError> {
        let metadata = &self.read("members").await?.metadata;
        let range = (room, USER_MIN)..=(room, USER_MAX);
        Ok(metadata.room_members.range(range).count() as u64)
    }

    async fn member_grants(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(UserId, Grants)>, StoreError> {
        let all = &self.read("members").await?.metadata.members;
        let theirs = all.values().filter(|member| member.community == community && Some(member.user) > after);
        Ok(theirs.take(limit).map(|member| (member.user, Grants::of(member))).collect())
    }

    async fn accept_rules(&self, community: CommunityId, user: UserId) -> Result<(), StoreError> {
        self.write("a member")
            .await?
            .metadata
            .members
            .entry((community, user))
            .and_modify(|member| member.rules_pending = false);
        Ok(())
    }
}
