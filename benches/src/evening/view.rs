//! The ledger of the room that a member has on screen: every event must come once, and in order.
//!
//! Events may be handled before the response to `subscribe`, because another task waits for that.

use std::time::Instant;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Seen {
    /// The event is new; `lost` events before it were left out.
    New {
        lost: u64,
    },
    /// It is replayed because the member subscribed again.
    Replayed,
    Doubled,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct View {
    pub(crate) room: usize,
    /// The last event handled; unknown until the first response or event.
    pub(crate) cursor: Option<u64>,
    /// When the subscription was confirmed. Older messages are history and have no delivery time.
    pub(crate) live_since: Option<Instant>,
    /// The first event, if it came while the cursor was unknown.
    first: Option<u64>,
    /// Events up to this one may be replayed.
    replay_to: u64,
}

impl View {
    /// `cursor` is where the member left this room, if it was open before.
    pub(crate) fn new(room: usize, cursor: Option<u64>) -> Self {
        Self { room, cursor, live_since: None, first: None, replay_to: 0 }
    }

    /// Subscribing to a room that is live already replays the events that were on their way.
    pub(crate) fn subscribing(&mut self) {
        if self.live_since.is_some() {
            self.replay_to = u64::MAX;
        }
    }

    /// Takes the head from the response to `subscribe`; returns how many events after it were left out.
    pub(crate) fn subscribed(&mut self, head: u64, now: Instant) -> u64 {
        let cursor = *self.cursor.get_or_insert(head);
        self.replay_to = self.replay_to.min(head.max(cursor));
        self.live_since.get_or_insert(now);
        self.first.take().map_or(0, |first| first.saturating_sub(head + 1))
    }

    pub(crate) fn event(&mut self, seq: u64) -> Seen {
        let lost = match self.cursor {
            Some(cursor) if seq <= cursor.min(self.replay_to) => return Seen::Replayed,
            Some(cursor) if seq <= cursor => return Seen::Doubled,
            Some(cursor) => seq - cursor - 1,
            None => {
                self.first = Some(seq);
                0
            }
        };
        self.cursor = Some(seq);
        Seen::New { lost }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lost_and_duplicate_events_are_detected() {
        let mut view = View::new(0, None);
        view.subscribing();
        assert_eq!(view.subscribed(10, Instant::now()), 0);
        let seen = [11, 11, 14].map(|seq| view.event(seq));
        assert_eq!(seen, [Seen::New { lost: 0 }, Seen::Doubled, Seen::New { lost: 2 }]);
    }

    #[test]
    fn loss_before_subscribe_response_is_detected() {
        let mut view = View::new(0, None);
        view.event(12);
        assert_eq!(view.subscribed(10, Instant::now()), 1);
    }

    #[test]
    fn duplicates_are_allowed_only_after_resubscribing() {
        let mut view = View::new(0, Some(10));
        view.subscribed(10, Instant::now());
        view.subscribing();
        view.event(11);
        view.subscribed(11, Instant::now());
        let seen = [11, 12, 12].map(|seq| view.event(seq));
        assert_eq!(seen, [Seen::Replayed, Seen::New { lost: 0 }, Seen::Doubled]);
    }
}
