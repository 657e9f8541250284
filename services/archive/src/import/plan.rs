//! Plans what to store for a batch of lines whose names have been resolved. Pure.
//!
//! A thread's first message stays in the parent room, and the thread starts from it; the other messages go to the
//! thread's own room. A batch therefore becomes one group per room, with thread groups last, because a thread must
//! exist before its messages.

use std::collections::HashMap;

use hubbub_communities::message_key;
use hubbub_protocol::ids::{CommunityId, MessageKey, RoomId, Seq, UserId};
use hubbub_storage::metadata::Room;

use super::matching::{self, Incoming};
use crate::{
    line::Line,
    names::{self, thread_name},
};

/// The message being replied to, if it comes earlier in the same room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplyTarget {
    /// A stored one.
    Stored(Seq),
    /// The item with this index in the same group.
    Within(usize),
}

/// A thread that starts from a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewThread {
    /// Its external id; none for a post that the archive has as a plain message.
    pub ext: Option<String>,
    /// Its room; the parent's seq is not known yet.
    pub room: Room,
}

/// A message to store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    pub line: Line,
    /// Its external ids.
    pub external_ids: Vec<String>,
    pub key: MessageKey,
    /// Its author.
    pub by: UserId,
    /// The message it replies to.
    pub reply_to: Option<ReplyTarget>,
    /// Who reacted, one for each of the line's reactions.
    pub reactors: Vec<UserId>,
    /// Who voted, one for each of the line's votes.
    pub voters: Vec<UserId>,
    /// The author of the text that it forwards.
    pub forwarded_from: Option<UserId>,
    /// The thread that begins with it.
    pub thread: Option<Box<NewThread>>,
}

/// The messages for one room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Group {
    pub community: CommunityId,
    pub room: RoomId,
    /// The messages, in order.
    pub items: Vec<Item>,
}

/// The names of a batch, all of them looked up or created.
#[derive(Debug, Clone, Default)]
pub struct Names {
    /// Rooms by name.
    pub rooms: HashMap<String, RoomId>,
    /// Users by name.
    pub users: HashMap<String, UserId>,
    /// Rooms of threads by external id.
    pub threads: HashMap<String, RoomId>,
    /// Rooms of threads that have a title and no message yet, by external id.
    pub titled_threads: HashMap<String, Room>,
    /// Positions of messages by external id.
    pub messages: HashMap<String, (RoomId, Seq)>,
}

/// A batch, by room.
#[derive(Debug, Default)]
pub struct Plan {
    /// Groups for rooms.
    pub rooms: Vec<Group>,
    /// Groups for threads, stored after the groups for rooms.
    pub threads: Vec<Group>,
}

/// Sorts new lines into groups. Each line comes with a flag that says whether its id is already in use. `new_room`
/// creates a thread's room from its parent and title.
#[must_use]
pub fn plan(
    community: CommunityId,
    lines: Vec<(Incoming, bool)>,
    names: &mut Names,
    unnamed_user: UserId,
    mut new_room: impl FnMut(RoomId, String) -> Room,
) -> Plan {
    let mut groups = Groups { community, groups: Vec::new(), indexes: HashMap::new() };
    let mut placed: HashMap<(RoomId, String), usize> = HashMap::new();
    for (Incoming { line, .. }, is_apart) in lines {
        let (Some(&home), Some(&by)) = (names.rooms.get(&line.room), names.users.get(&line.user)) else {
            unreachable!("the names of a batch are looked up or made before it is planned");
        };
        let ext = line.thread.as_deref().map(|thread| thread_name(home, thread));
        let existing = ext.as_ref().and_then(|ext| names.threads.get(ext).copied());
        let thread = match ext {
            Some(ext) if existing.is_none() => {
                let prepared = names.titled_threads.remove(&ext);
                let room = prepared.unwrap_or_else(|| new_room(home, names::title_of(&line.text)));
                names.threads.insert(ext.clone(), room.id);
                Some(Box::new(NewThread { ext: Some(ext), room }))
            }
            _ => None,
        };
        let room = existing.unwrap_or(home);
        let reply_to = line.reply_to.as_ref().and_then(|target| {
            let stored = |name: &str| names.messages.get(name).filter(|(at, _)| *at == room);
            let stored = stored(target).or_else(|| stored(&matching::in_room(target, home)));
            let within = || placed.get(&(room, target.clone())).map(|place| ReplyTarget::Within(*place));
            stored.map(|(_, seq)| ReplyTarget::Stored(*seq)).or_else(within)
        });
        let who = |reaction: &crate::line::Reaction| {
            reaction.user.as_ref().and_then(|user| names.users.get(user)).copied().unwrap_or(unnamed_user)
        };
        let reactors = line.reactions.iter().map(who).collect();
        let user = |name: &String| names.users.get(name).copied().unwrap_or(unnamed_user);
        let voters = line.votes().iter().map(|vote| user(&vote.user)).collect();
        let forwarded_from = line.forwarded.as_ref().map(|from| user(&from.user));
        let external_ids =
            if is_apart { matching::distinct_names(&line, Some(home)) } else { vec![line.id.clone()] };
        // An id belongs to the first message that has it.
        let external_ids: Vec<String> =
            external_ids.into_iter().filter(|name| !names.messages.contains_key(name)).collect();
        names.messages.extend(external_ids.iter().map(|name| (name.clone(), (RoomId::from_raw(0), Seq(0)))));
        let id = line.id.clone();
        let key = message_key::derive(community, &matching::name(&line, is_apart));
        let item = Item { line, external_ids, key, by, reply_to, reactors, voters, forwarded_from, thread };
        let place = groups.add(room, existing.is_some(), item);
        placed.entry((room, id)).or_insert(place);
    }
    groups.finish()
}

#[derive(Debug)]
struct Groups {
    community: CommunityId,
    groups: Vec<(bool, Group)>,
    indexes: HashMap<RoomId, usize>,
}

impl Groups {
    fn add(&mut self, room: RoomId, thread: bool, item: Item) -> usize {
        let at = *self.indexes.entry(room).or_insert_with(|| {
            self.groups.push((thread, Group { community: self.community, room, items: Vec::new() }));
            self.groups.len() - 1
        });
        let items = &mut self.groups[at].1.items;
        items.push(item);
        items.len() - 1
    }

    fn finish(self) -> Plan {
        let (threads, rooms): (Vec<_>, Vec<_>) = self.groups.into_iter().partition(|(thread, _)| *thread);
        let only = |groups: Vec<(bool, Group)>| groups.into_iter().map(|(_, group)| group).collect();
        Plan { rooms: only(rooms), threads: only(threads) }
    }
}
