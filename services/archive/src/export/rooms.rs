//! Names and settings of rooms for an export.

use std::collections::{HashMap, HashSet};

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
    names,
    room::RoomKind,
};
use hubbub_storage::{effect::ImportKind, metadata::Room};

use super::{
    super::{
        line::{RoomLine, one_line},
        room_names::FIRST,
    },
    exporter::Exporter,
};
use crate::refusals::or_unavailable;

/// Members read at once.
const PAGE: usize = 1_000;

/// A unique name for each room other than threads. If several share a name, the oldest keeps it.
pub(super) fn labels(rooms: &HashMap<RoomId, Room>) -> HashMap<RoomId, String> {
    let mut listed: Vec<&Room> = rooms.values().filter(|room| room.parent.is_none()).collect();
    // The names must not depend on whether private rooms are exported too.
    listed.sort_by_key(|room| (room.private, room.id));
    let mut taken: HashSet<String> = HashSet::new();
    let mut labels = HashMap::new();
    for room in &listed {
        let name = one_line(&room.name).into_owned();
        let name = if names::shows_nothing(&name) { room.id.to_string() } else { name };
        if taken.insert(name.clone()) {
            labels.insert(room.id, name);
        }
    }
    for room in listed {
        labels.entry(room.id).or_insert_with(|| {
            let numbered = (2..).map(|number: u64| format!("{} ({number})", one_line(&room.name)));
            numbered.into_iter().find(|name| taken.insert(name.clone())).unwrap_or_default()
        });
    }
    labels
}

impl Exporter {
    /// A line for each room that importing its messages alone would not recreate correctly, in room list order.
    pub(super) async fn room_lines(&mut self) -> Result<Vec<RoomLine>, Refusal> {
        let mut rooms: Vec<Room> = self.rooms.values().filter(|room| room.parent.is_none()).cloned().collect();
        rooms.sort_by_key(|room| (room.position, room.id));
        let raw: Vec<u64> = rooms.iter().map(|room| room.id.raw()).collect();
        let mut sources =
            or_unavailable(self.store.imported_names(self.community, ImportKind::RoomId, &raw).await)?;
        let with_threads: HashSet<RoomId> =
            self.rooms.values().filter_map(|thread| Some(thread.parent?.room)).collect();
        let mut lines = Vec::new();
        for room in rooms {
            let mut line = RoomLine {
                room: self.label(room.id),
                kind: Some(room.kind).filter(|kind| *kind != RoomKind::Text),
                topic: room.topic.clone(),
                category: room.category.clone(),
                position: u32::try_from(room.position).unwrap_or_default(),
                slow_mode_s: room.slow_mode_s,
                archived: room.archived,
                private: room.private,
                members: Vec::new(),
                source_id: sources.remove(&room.id.raw()),
            };
            let is_plain = line == RoomLine { room: line.room.clone(), ..RoomLine::default() };
            // A thread's messages or title name its parent room.

            let is_named = self.rooms_with_messages.contains(&room.id) || with_threads.contains(&room.id);
            // In a whole export, a message may mention a room before anything is written there.
            if is_plain && if is_named { !self.is_whole } else { line.room == FIRST } {
                continue;
            }
            if room.private {
                line.members = self.members(room.id).await?;
            }
            lines.push(line);
        }
        if self.is_whole {
            // The ids of rooms, and so their order, differ after an import.
            lines.sort_by(|one, other| (one.position, &one.room).cmp(&(other.position, &other.room)));
        }
        Ok(lines)
    }

    /// Names of the members of a private room.
    async fn members(&mut self, room: RoomId) -> Result<Vec<String>, Refusal> {
        let mut members: Vec<UserId> = Vec::new();
        loop {
            let page = or_unavailable(self.store.room_members(room, members.last().copied(), PAGE).await)?;
            members.extend(page.iter().map(|user| user.id));
            if page.len() < PAGE {
                break;
            }
        }
        self.load_user_names(members.iter().copied()).await?;
        let mut names: Vec<String> = members.into_iter().map(|user| self.user(user)).collect();
        names.sort();
        names.dedup();
        Ok(names)
    }
}
