//! Initial data shared by the cases of several topics.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
    room::RoomKind,
    time::Timestamp,
};

use super::world::ADA;
use crate::{
    Effect, Store,
    metadata::{Community, Member, Room},
};

pub(super) const OWLS: CommunityId = CommunityId::from_raw(70);

pub(super) const CATS: CommunityId = CommunityId::from_raw(60);

pub(super) fn community(id: CommunityId, name: &str, at: i64) -> Community {
    Community { description: "about".into(), public: true, ..Community::new(id, name, ADA, Timestamp(at)) }
}

pub(super) fn member(community: CommunityId, user: UserId) -> Member {
    Member {
        extra_permissions: Permissions::ADMINISTRATOR | Permissions::VIEW,
        timed_out_until: Some(Timestamp(99)),
        ..Member::new(community, user, Timestamp(77))
    }
}

pub(super) fn puts(community: Community) -> Effect {
    Effect::PutCommunity(Box::new(community))
}

pub(super) const fn joins(member: Member) -> Effect {
    Effect::PutMember(member)
}

pub(super) async fn apply(store: &Arc<dyn Store>, effects: &[Effect]) {
    store.apply(effects).await.expect("a write");
}

pub(super) fn room(id: RoomId, community: Option<CommunityId>, kind: RoomKind) -> Room {
    Room { topic: "all and nothing".into(), ..Room::new(id, community, kind, format!("room {id}"), Timestamp(5)) }
}
