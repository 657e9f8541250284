//! Notifies users' devices of communities and rooms that are new to them or have changed.
//!
//! Sessions with the intent `sync` learn of most changes from the metadata, so users who have no other are left out.

use std::collections::{BTreeMap, BTreeSet};

use hubbub_actors::{
    briefs::community_brief,
    peers::{
        MetadataChange,
        wire::{GetAudience, Who},
    },
};
use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
    push::Push,
    room::RoomKind,
};
use hubbub_storage::metadata;
use serde_json::{Map, Value};

use super::{Shared, about_room};

impl Shared {
    /// Pushes a community to the devices of a new member.
    pub(crate) fn push_community(&self, user: UserId, community: &metadata::Community, permissions: Permissions) {
        let Ok(Value::Object(mut changed)) = serde_json::to_value(community_brief(community, permissions)) else {
            return;
        };
        changed.remove("id");
        let push = Push::Community { community: community.id, removed: false, changed };
        self.notifier.push(&[user], &push, None);
    }

    /// Pushes all of a user's nicknames to their devices. If they cannot be read now, the next `sync` has them.
    pub(crate) async fn push_nicknames(&self, user: UserId) {
        if let Ok(nicknames) = self.metadata_cache.nicknames(user).await {
            self.notifier.push_user_field(&[user], "nicknames", serde_json::json!(nicknames));
        }
    }

    /// Pushes the rooms that this metadata is about to the people who may see them.
    pub(crate) async fn push_rooms_of(&self, metadata: &[MetadataChange]) {
        let mut public: BTreeMap<CommunityId, Vec<Value>> = BTreeMap::new();
        let mut listed: BTreeMap<(CommunityId, RoomId), BTreeSet<UserId>> = BTreeMap::new();
        let mut restricted: BTreeSet<(CommunityId, RoomId)> = BTreeSet::new();
        for changed_item in metadata {
            let (MetadataChange::Room { room, .. } | MetadataChange::RoomMember { room, .. }) = changed_item else {
                continue;
            };
            let Ok(Some(known)) = self.metadata_cache.room(*room).await else { continue };
            let Some(community) = known.community.filter(|_| known.parent.is_none()) else { continue };
            match changed_item {
                MetadataChange::RoomMember { user, .. } => {
                    _ = listed.entry((community, *room)).or_default().insert(*user)
                }
                _ if known.kind == RoomKind::Community => {}
                // Roles decide who else sees the room.
                _ if known.private || !known.overwrites.is_empty() => _ = restricted.insert((community, *room)),
                _ => public.entry(community).or_default().push(room.to_string().into()),
            }
        }
        for (community, rooms) in public {
            let changed = Map::from_iter([("rooms".to_owned(), rooms.into())]);
            self.push_without_sync(community, Who::Members, changed).await;
        }
        let mut push: BTreeMap<(CommunityId, RoomId), BTreeSet<UserId>> = BTreeMap::new();
        let listed = listed.into_iter().map(|(place, users)| (place, Who::Users(users.into_iter().collect())));
        let audiences: Vec<_> =
            listed.chain(restricted.into_iter().map(|place| (place, Who::Viewers(place.1)))).collect();
        for (place, who) in audiences {
            push.entry(place).or_default().extend(self.without_sync(place.0, who).await);
        }
        for ((community, room), users) in push {
            self.push_changed(&Vec::from_iter(users), community, about_room(room, None));
        }
    }

    /// Pushes a change to the devices of users who may see the room. Members who have lost access to it are told
    /// so.
    pub(crate) async fn push_room_change(
        &self,
        community: CommunityId,
        room: RoomId,
        mut changed: Map<String, Value>,
        was_known: bool,
    ) {
        changed.extend(about_room(room, None));
        self.push_without_sync(community, Who::Viewers(room), changed).await;
        if was_known {
            self.push_without_sync(community, Who::Outsiders(room), about_room(room, Some("private"))).await;
        }
    }

    /// Pushes a change that `sync` covers to connected members without that intent.
    pub(crate) async fn push_without_sync(&self, community: CommunityId, who: Who, changed: Map<String, Value>) {
        self.push_changed(&self.without_sync(community, who).await, community, changed);
    }

    /// Those of `who` that have a session without the intent `sync`.
    pub(crate) async fn without_sync(&self, community: CommunityId, who: Who) -> Vec<UserId> {
        self.notifier.audience(GetAudience { community, who, without_sync: true }).await
    }

    /// Pushes any other change to the connected members that it concerns.
    pub(crate) async fn push_to_members(&self, community: CommunityId, who: Who, changed: Map<String, Value>) {
        let users = self.notifier.audience(GetAudience { community, who, without_sync: false }).await;
        self.push_changed(&users, community, changed);
    }

    pub(crate) fn push_changed(&self, users: &[UserId], community: CommunityId, changed: Map<String, Value>) {
        self.notifier.push(users, &Push::Community { community, removed: false, changed }, None);
    }
}
