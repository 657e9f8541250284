//! Tracks the actors of moved rooms until they have handed back their requests.

use hubbub_protocol::ids::RoomId;
use ractor::ActorId;

use super::Slots;

impl Slots {
    /// Removes an actor that is about to hand back its unstarted requests.
    pub fn leave_room(&self, room: RoomId, actor: ActorId) {
        self.change(room, |slot| {
            if slot.has_room(actor) {
                slot.room = None;
                slot.leaving.push(actor);
            }
        });
    }

    /// Whether a removed actor of the room still has requests to hand back.
    #[must_use]
    pub fn is_leaving(&self, room: RoomId) -> bool {
        self.rooms.lock(room).get(&room).is_some_and(|slot| !slot.leaving.is_empty())
    }

    /// Records that a removed actor has handed back all its requests.
    pub fn note_given_back(&self, room: RoomId, actor: ActorId) {
        self.change(room, |slot| slot.leaving.retain(|leaving| *leaving != actor));
    }
}
