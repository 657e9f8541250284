//! What a client knows from `sync`: the fold of its answers and pushes.

use std::collections::BTreeMap;

use crate::{
    ids::{CommunityId, RoomId, Seq},
    roles::{Category, Role},
    sync::{Badge, CommunityDetails, ListChange, ListCursors, ListedRoom, Synced},
};

/// A community, or the conversations.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct List {
    /// Names this state of the list.
    pub cursor: String,
    /// The community; none for the conversations.
    pub details: Option<CommunityDetails>,
    /// How many members it had at the last answer.
    pub member_count: u64,
    /// Its roles, by id.
    pub roles: Vec<Role>,
    /// Its stored categories, for a user who manages rooms or roles.
    pub categories: Vec<Category>,
    /// The rooms that the user sees.
    pub rooms: BTreeMap<RoomId, ListedRoom>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Lists {
    lists: BTreeMap<Option<CommunityId>, List>,
    badges: BTreeMap<RoomId, Badge>,
}

impl Lists {
    /// The user's communities, oldest first.
    pub fn communities(&self) -> impl Iterator<Item = &List> {
        self.lists.iter().filter(|(community, _)| community.is_some()).map(|(_, list)| list)
    }

    /// One community.
    #[must_use]
    pub fn community(&self, id: CommunityId) -> Option<&List> {
        self.lists.get(&Some(id))
    }

    /// The rooms of all lists, conversations first.
    pub fn rooms(&self) -> impl Iterator<Item = &ListedRoom> {
        self.lists.values().flat_map(|list| list.rooms.values())
    }

    /// A room of any list.
    #[must_use]
    pub fn room(&self, id: RoomId) -> Option<&ListedRoom> {
        self.lists.values().find_map(|list| list.rooms.get(&id))
    }

    /// The badge of a room or thread.
    #[must_use]
    pub fn badge(&self, room: RoomId) -> Badge {
        self.badges.get(&room).copied().unwrap_or_default()
    }

    /// What to send with the next `sync`.
    #[must_use]
    pub fn cursors(&self) -> ListCursors {
        self.lists.iter().map(|(community, list)| (*community, list.cursor.clone())).collect()
    }

    /// Takes the answer to `sync`, after which only the rooms that it has a badge for are unread.
    pub fn apply_answer(&mut self, answer: Synced) {
        self.badges.values_mut().for_each(|badge| *badge = Badge { read: badge.head, mentions: 0, ..*badge });
        self.badges.retain(|room, _| !answer.badges.contains_key(room));
        self.apply(answer);
    }

    /// Takes a `sync` push.
    pub fn apply(&mut self, Synced { lists, left, badges }: Synced) {
        for community in left {
            let rooms = self.lists.remove(&Some(community)).unwrap_or_default().rooms;
            self.badges.retain(|room, _| !rooms.contains_key(room));
        }
        lists.into_iter().for_each(|change| self.change(change));
        for (room, new) in badges {
            let old = self.badge(room);
            self.badges.insert(room, Badge { head: old.head.max(new.head), read: old.read.max(new.read), ..new });
        }
    }

    /// Takes a `read` push, or the client's own `read`.
    pub fn read(&mut self, room: RoomId, seq: Seq) {
        let badge = self.badges.entry(room).or_default();
        (badge.head, badge.read) = (badge.head.max(seq), badge.read.max(seq));
        if !badge.is_unread() {
            badge.mentions = 0;
        }
    }

    fn change(&mut self, change: ListChange) {
        let ListChange { community, cursor, whole, member_count, details, roles, categories, rooms, removed } =
            change;
        let list = self.lists.entry(community).or_default();
        let mut gone = if whole { std::mem::take(&mut list.rooms).into_keys().collect() } else { removed };
        gone.iter().for_each(|room| drop(list.rooms.remove(room)));
        list.rooms.extend(rooms.into_iter().map(|room| (room.id, room)));
        gone.retain(|room| !list.rooms.contains_key(room));
        gone.iter().for_each(|room| _ = self.badges.remove(room));
        list.cursor = cursor;
        list.member_count = member_count.unwrap_or(list.member_count);
        list.details = details.or(list.details.take());
        list.roles = roles.unwrap_or_else(|| std::mem::take(&mut list.roles));
        list.categories = categories.unwrap_or_else(|| std::mem::take(&mut list.categories));
    }
}
