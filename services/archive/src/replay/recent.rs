//! Positions of a replay's newest messages, so that replies can refer to them.

use std::collections::{HashMap, VecDeque};

use hubbub_protocol::ids::{MessageKey, RoomId, Seq};

/// Messages remembered: a million at about 60 bytes each take 60 MB. A reply to an older one is sent without the
/// reference.
pub const RECENT_MAX: usize = 1_000_000;

/// The newest messages, by key.
#[derive(Debug)]
pub struct Recent {
    positions: HashMap<MessageKey, (RoomId, Seq)>,
    order: VecDeque<MessageKey>,
    capacity: usize,
}

impl Recent {
    /// Remembers up to `capacity` messages.
    #[must_use]
    pub fn new(capacity: usize) -> Self {
        Self { positions: HashMap::new(), order: VecDeque::new(), capacity }
    }

    /// Adds a message, and forgets the oldest when there are too many.
    pub fn insert(&mut self, key: MessageKey, room: RoomId, seq: Seq) {
        if self.positions.insert(key, (room, seq)).is_none() {
            self.order.push_back(key);
        }
        if self.order.len() > self.capacity
            && let Some(oldest) = self.order.pop_front()
        {
            self.positions.remove(&oldest);
        }
    }

    /// The seq of a message, if it went to `room`.
    #[must_use]
    pub fn in_room(&self, key: MessageKey, room: RoomId) -> Option<Seq> {
        self.positions.get(&key).filter(|(there, _)| *there == room).map(|(_, seq)| *seq)
    }
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;

    #[test]
    fn lookup_is_per_room_and_oldest_is_evicted() {
        let (here, there) = (RoomId::from_raw(1), RoomId::from_raw(2));
        let key = |number: u128| MessageKey(Uuid::from_u128(number));
        let mut recent = Recent::new(2);
        for number in [1, 2, 2, 3] {
            let seq = u64::try_from(number).expect("small");
            recent.insert(key(number), here, Seq(seq));
        }
        assert_eq!(recent.in_room(key(1), here), None, "forgotten");
        assert_eq!(recent.in_room(key(2), here), Some(Seq(2)));
        assert_eq!(recent.in_room(key(3), there), None);
        assert_eq!(recent.in_room(key(3), here), Some(Seq(3)));
    }
}
