//! Recovery after the node's store was restored from a backup.
//!
//! A room's head says too little: the log may have grown past the cursor again. So each followed room is held back until
//! its cut is found ([`crate::restore`]), and then followed anew from there.

use hubbub_protocol::{
    ids::{RoomId, Seq},
    op::Mode,
    time::Timestamp,
};

use super::{Core, Effect, Follow};
use crate::{track::Track, update::Update};

impl Core {
    /// Records the time of the last restore from `hello`; returns whether there was one since the last connection.
    pub(crate) fn hello(&mut self, restored_at: Option<Timestamp>) -> bool {
        let is_restored = self.has_connected && self.restored_at != restored_at;
        (self.has_connected, self.restored_at) = (true, restored_at);
        if is_restored {
            self.live.values_mut().for_each(|track| track.search_cut(restored_at));
        }
        // A `resume` would name cursors that are still in doubt.
        if is_restored || self.live.values().any(Track::is_searching) {
            self.forget_session();
        }
        is_restored
    }

    /// Reads the logs of the rooms whose cut is not known yet.
    pub(super) fn search_cuts(&mut self, effects: &mut Vec<Effect>) {
        let searching = self.live.iter().filter(|(_, track)| track.is_searching());
        let rooms: Vec<RoomId> = searching.map(|(room, _)| *room).collect();
        for room in rooms {
            self.heal(room, effects);
        }
    }

    /// Continues after `cut`, the last seen event that survived the restore.
    pub(super) fn found_cut(&mut self, room: RoomId, cut: Seq, effects: &mut Vec<Effect>) {
        let Some(track) = self.live.get_mut(&room) else { return };
        if cut < track.seen() {
            effects.push(Effect::Notify(Update::Rewound { room, head: cut }));
        }
        track.rewind(cut);
        self.queue.push_back(Follow { room, after: Some(cut), mode: Mode::Live, asked: false });
        self.pump(effects);
    }
}

#[cfg(test)]
mod tests;
