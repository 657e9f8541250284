//! The facts that an import creates: rooms, accounts, and the records of their external names. Pure.

use hubbub_actors::Hub;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    names::shows_nothing,
    room::{Parent, RoomKind},
    time::Timestamp,
};
use hubbub_storage::{
    Effect,
    effect::ImportKind,
    metadata::{self, Community},
};

use crate::names;

/// Records which room, thread or user an external id became.
pub(super) fn import_record(community: &Community, kind: ImportKind, ext: String, id: u64) -> Effect {
    Effect::PutImported { community: community.id, kind, ext, id, seq: Seq(0) }
}

pub(super) fn new_room(
    hub: &Hub,
    community: &Community,
    kind: RoomKind,
    name: String,
    parent: Option<Parent>,
) -> metadata::Room {
    metadata::Room {
        parent,
        ..metadata::Room::new(RoomId::from_raw(hub.next_id()), Some(community.id), kind, name, hub.now())
    }
}

/// The account of an archive's author: nobody can sign in to it.
pub(super) fn imported_account(
    community: &Community,
    id: UserId,
    name: &str,
    bot: bool,
    now: Timestamp,
) -> [Effect; 3] {
    let user = metadata::User {
        display: if shows_nothing(name) { names::account_name(name, id) } else { name.to_owned() },
        imported: true,
        bot,
        ..metadata::User::new(id, names::account_name(name, id), now)
    };
    let member = metadata::Member::new(community.id, id, now);
    let note = import_record(community, ImportKind::User, name.to_owned(), id.raw());
    [Effect::PutUser(Box::new(user)), Effect::PutMember(member), note]
}
