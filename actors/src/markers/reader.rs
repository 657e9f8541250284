//! One local user's markers and mentions, in 16 bytes per room because a node holds them for all its users.

use hubbub_protocol::ids::{RoomId, Seq};

use super::unread::Unread;

#[derive(Debug, Default)]
pub(super) struct Reader {
    pub(super) sessions: usize,
    /// Whether the store has been read, and no link was broken since.
    pub(super) is_current: bool,
    /// Mentions of everyone up to this moment have come from the store; 0 before it was read.
    pub(super) loaded_at: u64,
    /// Sorted by room.
    markers: Vec<(RoomId, Seq)>,
    /// Mentions after the markers, except mentions of everyone. Sorted by room.
    mentions: Vec<(RoomId, Unread)>,
}

fn find<T>(entries: &[(RoomId, T)], room: RoomId) -> Result<usize, usize> {
    entries.binary_search_by_key(&room, |(room, _)| *room)
}

fn entry<T: Default>(entries: &mut Vec<(RoomId, T)>, room: RoomId) -> &mut T {
    let at = find(entries, room).unwrap_or_else(|at| {
        // Doubling would waste up to half of the memory of every reader.
        if entries.len() == entries.capacity() {
            entries.reserve_exact(entries.len() / 8 + 1);
        }
        entries.insert(at, (room, T::default()));
        at
    });
    &mut entries[at].1
}

impl Reader {
    pub(super) fn rooms(&self) -> impl Iterator<Item = RoomId> {
        self.markers.iter().map(|(room, _)| *room)
    }

    pub(super) fn marker(&self, room: RoomId) -> Seq {
        find(&self.markers, room).map_or(Seq(0), |at| self.markers[at].1)
    }

    pub(super) fn unread(&self, room: RoomId) -> Option<&Unread> {
        find(&self.mentions, room).ok().map(|at| &self.mentions[at].1)
    }

    /// Changes the mentions in a room, if there are any.
    fn change_mentions(&mut self, room: RoomId, change: impl FnOnce(&mut Unread)) {
        let Ok(at) = find(&self.mentions, room) else { return };
        change(&mut self.mentions[at].1);
        if self.mentions[at].1.is_empty() {
            self.mentions.remove(at);
        }
    }

    /// Moves a marker forward; returns whether it did. The room is among [`Reader::rooms`] afterwards in any case.
    pub(super) fn read(&mut self, room: RoomId, seq: Seq) -> bool {
        let marker = entry(&mut self.markers, room);
        if seq <= *marker {
            return false;
        }
        *marker = seq;
        self.change_mentions(room, |unread| unread.read(seq));
        true
    }

    /// Moves many markers forward.
    pub(super) fn read_all(&mut self, mut markers: Vec<(RoomId, Seq)>) {
        markers.sort_unstable();
        if self.markers.is_empty() {
            self.markers.reserve_exact(markers.len());
        }
        markers.into_iter().for_each(|(room, seq)| _ = self.read(room, seq));
    }

    /// Counts a mention that is unread.
    pub(super) fn mention(&mut self, room: RoomId, seq: Seq) {
        if seq > *entry(&mut self.markers, room) {
            entry(&mut self.mentions, room).add(seq);
        }
    }

    /// Withdraws an unread mention.
    pub(super) fn remove_mention(&mut self, room: RoomId, seq: Seq) {
        if seq > self.marker(room) {
            self.change_mentions(room, |unread| unread.remove(seq));
        }
    }

    /// Withdraws the mentions up to `to`.
    pub(super) fn cut_mentions(&mut self, room: RoomId, to: Seq) {
        self.change_mentions(room, |unread| unread.read(to));
    }

    pub(super) fn mentions(&self) -> Vec<(RoomId, Unread)> {
        self.mentions.clone()
    }

    /// Forgets the mentions that were `counted` earlier, to count them again.
    pub(super) fn forget_mentions(&mut self, room: RoomId, counted: &Unread) {
        self.change_mentions(room, |unread| unread.forget(counted));
    }
}
