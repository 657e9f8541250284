//! Mentions of everyone, counted on demand because most local users never need the count.

use std::{collections::HashMap, ops::RangeBounds};

use hubbub_protocol::ids::{RoomId, Seq, UserId};

/// Mentions kept per room, which caps how many a user accumulates after being loaded.
const PER_ROOM_MAX: usize = 100;
/// Rooms with such messages: at about 100 bytes each, 5 MB. Past it those of some room are forgotten.
const ROOMS_MAX: usize = 50_000;

#[derive(Debug, Default)]
pub(super) struct EveryoneMentions {
    /// Each mention has its exempt users, sorted, and the logical time at which it was added.
    rooms: HashMap<RoomId, Vec<(Seq, Vec<UserId>, u64)>>,
    added: u64,
}

impl EveryoneMentions {
    /// The logical time: positive, not before any existing mention, and before every later one.
    pub(super) const fn now(&self) -> u64 {
        self.added + 1
    }

    /// Event `seq` of `room` mentions everyone, in a message of `by`.
    pub(super) fn add(&mut self, room: RoomId, seq: Seq, by: UserId) {
        if self.rooms.len() >= ROOMS_MAX && !self.rooms.contains_key(&room) {
            let some = self.rooms.keys().next().copied();
            some.and_then(|some| self.rooms.remove(&some));
        }
        let mentions = self.rooms.entry(room).or_default();
        if let Err(at) = mentions.binary_search_by_key(&seq, |(known, ..)| *known) {
            self.added += 1;
            mentions.insert(at, (seq, vec![by], self.added + 1));
        }
        if mentions.len() > PER_ROOM_MAX {
            mentions.remove(0);
        }
    }

    /// Exempts these users from a mention.
    pub(super) fn exempt(&mut self, room: RoomId, seq: Seq, users: impl Iterator<Item = UserId>) {
        if let Some((_, exempt, _)) =
            self.rooms.get_mut(&room).into_iter().flatten().find(|(known, ..)| *known == seq)
        {
            exempt.extend(users);
            exempt.sort_unstable();
            exempt.dedup();
        }
    }

    /// Withdraws the mentions of these events.
    pub(super) fn remove(&mut self, room: RoomId, seqs: impl RangeBounds<Seq>) {
        if let Some(mentions) = self.rooms.get_mut(&room) {
            mentions.retain(|(known, ..)| !seqs.contains(known));
            if mentions.is_empty() {
                self.rooms.remove(&room);
            }
        }
    }

    /// The mentions after `read` that count for `user` and were added after the logical time `since`.
    pub(super) fn of(&self, room: RoomId, user: UserId, read: Seq, since: u64) -> impl Iterator<Item = Seq> {
        let mentions = self.rooms.get(&room).map_or(&[][..], Vec::as_slice);
        mentions
            .iter()
            .filter(move |(seq, exempt, at)| *seq > read && *at > since && exempt.binary_search(&user).is_err())
            .map(|(seq, ..)| *seq)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn everyone_mention_counts_for_others_until_read_or_withdrawn() {
        let (room, ada, bob) = (RoomId::from_raw(5), UserId::from_raw(1), UserId::from_raw(2));
        let mut mentions = EveryoneMentions::default();
        for seq in [4, 9, 4] {
            mentions.add(room, Seq(seq), ada);
        }
        let count = |mentions: &EveryoneMentions, user, read| mentions.of(room, user, Seq(read), 1).count();
        assert_eq!(mentions.of(room, bob, Seq(0), mentions.now()).count(), 0);
        assert_eq!([count(&mentions, bob, 0), count(&mentions, bob, 4), count(&mentions, ada, 0)], [2, 1, 0]);
        mentions.exempt(room, Seq(9), [bob].into_iter());
        assert_eq!([count(&mentions, bob, 0), count(&mentions, UserId::from_raw(3), 0)], [1, 2]);
        mentions.remove(room, Seq(9)..=Seq(9));
        assert_eq!(count(&mentions, bob, 0), 1);
        mentions.remove(room, ..=Seq(4));
        assert!(mentions.rooms.is_empty());
    }
}
