//! Facts kept outside the log: which room governs access to a message, and the title of the thread it started.

use std::collections::{BTreeSet, HashMap};

use hubbub_protocol::{ids::RoomId, message::MessageState};
use hubbub_storage::{StoreError, metadata::Room};
use parking_lot::Mutex;

use crate::{document::Place, source::MessageSource};

/// Maximum rooms cached; a thread's parent never changes.
const ROOMS_MAX: usize = 100_000;
/// Maximum depth of nested threads to resolve.
const DEPTH_MAX: usize = 8;

/// Caches each room's scope: the room whose members may read it.
#[derive(Debug, Default)]
pub(super) struct Places {
    scopes: Mutex<HashMap<RoomId, RoomId>>,
}

impl Places {
    /// The place of each message; `None` if its room is gone, since nobody can read it then.
    pub(super) async fn of(
        &self,
        store: &dyn MessageSource,
        messages: &[&MessageState],
    ) -> Result<Vec<Option<Place>>, StoreError> {
        let scopes = self.scopes(store, messages.iter().map(|message| message.room).collect()).await?;
        let threads: BTreeSet<RoomId> =
            messages.iter().filter_map(|message| message.thread.as_ref()).map(|(room, _)| *room).collect();
        let threads = if threads.is_empty() { Vec::new() } else { store.rooms(&Vec::from_iter(threads)).await? };
        let titles: HashMap<RoomId, String> = threads.into_iter().map(|room| (room.id, room.name)).collect();
        let place = |message: &&MessageState| {
            let title = message.thread.as_ref().and_then(|(room, _)| titles.get(room).cloned());
            Some(Place { scope: *scopes.get(&message.room)?, title })
        };
        Ok(messages.iter().map(place).collect())
    }

    /// For each of `rooms` that exists, the room whose members may read it.
    async fn scopes(
        &self,
        store: &dyn MessageSource,
        rooms: BTreeSet<RoomId>,
    ) -> Result<HashMap<RoomId, RoomId>, StoreError> {
        let (mut scopes, mut open) = (HashMap::new(), Vec::new());
        {
            let known = self.scopes.lock();
            for room in rooms {
                match known.get(&room) {
                    Some(scope) => scopes.extend([(room, *scope)]),
                    None => open.push((room, room)),
                }
            }
        }
        for _ in 0..DEPTH_MAX {
            if open.is_empty() {
                break;
            }
            let requested: BTreeSet<RoomId> = open.iter().map(|(_, at)| *at).collect();
            let metadata: HashMap<RoomId, Room> =
                store.rooms(&Vec::from_iter(requested)).await?.into_iter().map(|room| (room.id, room)).collect();
            let mut further = Vec::new();
            for (room, at) in open {
                match metadata.get(&at).map(|metadata| metadata.parent) {
                    Some(Some(parent)) => further.push((room, parent.room)),
                    Some(None) => scopes.extend([(room, at)]),
                    None => {}
                }
            }
            open = further;
        }
        let mut known = self.scopes.lock();
        if known.len() > ROOMS_MAX {
            known.clear();
        }
        known.extend(&scopes);
        Ok(scopes)
    }
}
