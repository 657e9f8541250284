//! A pre-encoded list as one member sees it, and the frames for the difference between two versions.
//!
//! A view's cursor is a hash of its contents. It therefore means the same on every node and after any restart or
//! restore, and says nothing about rooms that the member does not see.

use std::{collections::BTreeMap, sync::Arc};

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_protocol::{
    ids::{CommunityId, RoomId},
    sync::{Badge, SyncedPreferences},
};
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use sha2::{Digest as _, Sha256};

/// Bytes of the hash that a cursor keeps.
const CURSOR_BYTES: usize = 16;

/// Encoded once, and shared by all views that have it.
pub(super) type Json = Arc<RawValue>;

pub(super) fn json(value: &impl Serialize) -> Json {
    to_raw_value(value).expect("wire types always serialise to JSON").into()
}

/// The cursor that names the contents made of these parts.
pub(crate) fn cursor_of<'a>(parts: impl IntoIterator<Item = &'a str>) -> String {
    let mut hash = Sha256::new();
    parts.into_iter().for_each(|part| hash.update(part));
    URL_SAFE_NO_PAD.encode(&hash.finalize()[..CURSOR_BYTES])
}

/// What a community's view has beside its rooms.
#[derive(Debug)]
pub(super) struct CommunityParts {
    pub(super) id: CommunityId,
    pub(super) details: Json,
    pub(super) roles: Json,
    pub(super) categories: Json,
}

#[derive(Debug)]
pub(super) struct View {
    /// None for the conversations.
    parts: Option<CommunityParts>,
    /// Sorted by id.
    rooms: Vec<(RoomId, Json)>,
    /// The conversations that the user has declined, which have no badge. Sorted.
    pub(super) declined: Vec<RoomId>,
    pub(super) cursor: String,
}

impl View {
    pub(super) fn new(parts: Option<CommunityParts>, mut rooms: Vec<(RoomId, Json)>) -> Self {
        rooms.sort_unstable_by_key(|(room, _)| *room);
        let of_community = parts.iter().flat_map(|parts| [&parts.details, &parts.roles, &parts.categories]);
        let cursor = cursor_of(of_community.chain(rooms.iter().map(|(_, room)| room)).map(|part| part.get()));
        Self { parts, rooms, declined: Vec::new(), cursor }
    }

    pub(super) fn community(&self) -> Option<CommunityId> {
        self.parts.as_ref().map(|parts| parts.id)
    }

    pub(super) fn rooms(&self) -> impl ExactSizeIterator<Item = RoomId> {
        self.rooms.iter().map(|(room, _)| *room)
    }

    fn room(&self, id: RoomId) -> Option<&Json> {
        self.rooms.binary_search_by_key(&id, |(room, _)| *room).ok().map(|at| &self.rooms[at].1)
    }

    /// The rooms that `other` lacks.
    pub(super) fn rooms_beyond<'a>(&'a self, other: Option<&'a Self>) -> impl Iterator<Item = RoomId> {
        let rooms = if other.is_some_and(|other| other.cursor == self.cursor) { &[][..] } else { &self.rooms };
        rooms
            .iter()
            .map(|(room, _)| *room)
            .filter(move |room| other.is_none_or(|other| other.room(*room).is_none()))
    }

    /// The rooms that are new or different since `old`.
    pub(super) fn rooms_changed_since<'a>(
        &'a self,
        old: Option<&'a Self>,
    ) -> impl Iterator<Item = &'a (RoomId, Json)> {
        let rooms = if old.is_some_and(|old| old.cursor == self.cursor) { &[][..] } else { &self.rooms };
        let is_same = move |id: RoomId, room: &Json| old?.room(id).map(|old| old.get() == room.get());
        rooms.iter().filter(move |(id, room)| is_same(*id, room) != Some(true))
    }

    /// The changes that turn `old` into this view.
    pub(super) fn since<'a>(&'a self, old: Option<&'a Self>, member_count: Option<u64>) -> ListChange<'a> {
        let part = |of: fn(&CommunityParts) -> &Json| {
            let old = old.and_then(|old| old.parts.as_ref()).map(|parts| of(parts).get());
            self.parts.as_ref().map(|parts| &**of(parts)).filter(|new| Some(new.get()) != old)
        };
        ListChange {
            community: self.community(),
            cursor: &self.cursor,
            whole: old.is_none(),
            member_count,
            details: part(|parts| &parts.details),
            roles: part(|parts| &parts.roles),
            categories: part(|parts| &parts.categories),
            rooms: self.rooms_changed_since(old).map(|(_, room)| &**room).collect(),
            removed: old.into_iter().flat_map(|old| old.rooms_beyond(Some(self))).collect(),
        }
    }
}

/// The declined conversations of a user's views, whose last is that of the conversations.
pub(super) fn declined(views: &[Arc<View>]) -> &[RoomId] {
    views.last().map(|view| view.declined.as_slice()).unwrap_or_default()
}

/// The view among `views` of the same list as `view`.
pub(super) fn counterpart<'a>(views: &'a [Arc<View>], view: &View) -> Option<&'a View> {
    views.iter().find(|other| other.community() == view.community()).map(|other| &**other)
}

/// [`hubbub_protocol::sync::ListChange`], from parts that are encoded already.
#[derive(Debug, Serialize)]
pub(super) struct ListChange<'a> {
    community: Option<CommunityId>,
    cursor: &'a str,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    whole: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    member_count: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    details: Option<&'a RawValue>,
    #[serde(skip_serializing_if = "Option::is_none")]
    roles: Option<&'a RawValue>,
    #[serde(skip_serializing_if = "Option::is_none")]
    categories: Option<&'a RawValue>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    rooms: Vec<&'a RawValue>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    removed: Vec<RoomId>,
}

/// [`hubbub_protocol::sync::Synced`], likewise.
#[derive(Debug, Default, Serialize)]
pub(super) struct Synced<'a> {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) lists: Vec<ListChange<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) left: Vec<CommunityId>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) badges: BTreeMap<RoomId, Badge>,
    #[serde(flatten)]
    pub(super) preferences: SyncedPreferences,
}

/// The push that carries a [`Synced`].
#[derive(Debug, Serialize)]
#[serde(tag = "ev", rename_all = "snake_case")]
pub(super) enum Push<'a> {
    Sync(Synced<'a>),
}
