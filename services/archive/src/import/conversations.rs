//! Direct and group conversations in an archive. They belong to no community, so not even its owner can read them.

use hubbub_actors::peers::MetadataChange;
use hubbub_protocol::{error::Refusal, ids::RoomId, room::RoomKind};
use hubbub_storage::{Effect, effect::ImportKind, metadata::Room};

use super::{importer::Importer, records::import_record};
use crate::{line::RoomLine, refusals::or_unavailable};

impl Importer {
    /// Creates a conversation unless it is known, and returns its room.
    pub(super) async fn make_conversation(&mut self, line: &RoomLine) -> Result<RoomId, Refusal> {
        let (store, names) = (self.hub.store().clone(), std::slice::from_ref(&line.room));
        let known = or_unavailable(store.imported(self.community.id, ImportKind::Conversation, names).await)?;
        let room = RoomId::from_raw(known.get(&line.room).map_or_else(|| self.hub.next_id(), |(room, _)| *room));
        if known.is_empty() {
            let kind = if line.members.len() == 2 { line.kind.unwrap_or(RoomKind::Group) } else { RoomKind::Group };
            let metadata = Room { private: true, ..Room::new(room, None, kind, "", self.hub.now()) };
            let record = import_record(&self.community, ImportKind::Conversation, line.room.clone(), room.raw());
            or_unavailable(store.apply(&[Effect::PutRoom(Box::new(metadata)), record]).await)?;
            self.communities.changed(vec![MetadataChange::Room { room, community: None }]).await;
            self.progress.rooms += 1;
        }
        self.known.learn_room(line.room.clone(), room);
        Ok(room)
    }
}
