//! Notifies users' devices of communities and rooms that are new to them or have changed.

use std::collections::{BTreeMap, BTreeSet};

use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
    push::Push,
    room::RoomKind,
};
use hubbub_storage::facts;
use serde_json::{Map, Value};

use super::Communities;
use crate::{briefs::community_brief, peers::Fact};

impl Communities {
    /// Pushes a community to the devices of a new member.
    pub(super) fn push_community(&self, user: UserId, community: &facts::Community, rights: Permissions) {
        let Ok(Value::Object(mut changed)) = serde_json::to_value(community_brief(community, rights)) else {
            return;
        };
        changed.remove("id");
        let told = Push::Community { community: community.id, removed: false, changed };
        self.deps.notifier.push(&[user], &told, None);
    }

    /// Pushes the rooms that these facts are about to the people who may see them.
    pub(crate) async fn push_rooms_of(&self, facts: &[Fact]) {
        let mut public: BTreeMap<CommunityId, Vec<Value>> = BTreeMap::new();
        let mut private: BTreeMap<(CommunityId, RoomId), BTreeSet<UserId>> = BTreeMap::new();
        for fact in facts {
            let (Fact::Room { room, .. } | Fact::RoomMember { room, .. }) = fact else { continue };
            let Ok(Some(known)) = self.deps.directory.room(*room).await else { continue };
            let Some(community) = known.community.filter(|_| known.parent.is_none()) else { continue };
            match fact {
                Fact::RoomMember { user, .. } => _ = private.entry((community, *room)).or_default().insert(*user),
                _ if known.kind == RoomKind::Community => {}
                // Roles decide who else sees the room.
                _ if known.private || !known.overwrites.is_empty() => {
                    for user in self.deps.notifier.connected_users(Some(community)).await {
                        if self.deps.directory.access(user, *room).await.is_ok() {
                            private.entry((community, *room)).or_default().insert(user);
                        }
                    }
                }
                _ => public.entry(community).or_default().push(room.to_string().into()),
            }
        }
        for (community, rooms) in public {
            self.push_to_members(community, Map::from_iter([("rooms".to_owned(), rooms.into())])).await;
        }
        for ((community, room), users) in private {
            let changed = Map::from_iter([("room".to_owned(), room.to_string().into())]);
            let users: Vec<UserId> = users.into_iter().collect();
            self.deps.notifier.push(&users, &Push::Community { community, removed: false, changed }, None);
        }
    }

    /// Pushes a change to the devices of users who may see the room. Members who have lost access to it are told
    /// so.
    pub(super) async fn push_room_change(
        &self,
        community: CommunityId,
        room: RoomId,
        mut changed: Map<String, Value>,
        was_known: bool,
    ) {
        changed.insert("room".into(), room.to_string().into());
        let gone = [("room", room.to_string().into()), ("private", true.into())];
        let gone = gone.map(|(name, value): (&str, Value)| (name.to_owned(), value));
        let gone = Push::Community { community, removed: false, changed: Map::from_iter(gone) };
        let told = Push::Community { community, removed: false, changed };
        let (mut see_it, mut lost_it) = (Vec::new(), Vec::new());
        for user in self.deps.notifier.connected_users(Some(community)).await {
            match self.deps.directory.access(user, room).await {
                Ok(_) => see_it.push(user),
                Err(_) if was_known => lost_it.push(user),
                Err(_) => {}
            }
        }
        self.deps.notifier.push(&see_it, &told, None);
        self.deps.notifier.push(&lost_it, &gone, None);
    }

    /// Pushes a change to the devices of all members who are connected.
    pub(super) async fn push_to_members(&self, id: CommunityId, changed: Map<String, Value>) {
        let told = Push::Community { community: id, removed: false, changed };
        let members = self.deps.notifier.connected_users(Some(id)).await;
        self.deps.notifier.push(&members, &told, None);
    }
}
