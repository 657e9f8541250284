//! A new relay fills its ring from the room's hot tail if a waiting follower needs a replay.
//!
//! After a node has died, thousands resume elsewhere at once, and each of their rooms has a relay that has seen
//! nothing. With a tail, the relay reads a few rows once; without one, it reads what each of them missed from the
//! store.

use std::{collections::VecDeque, time::Duration};

use bytes::Bytes;
use hubbub_protocol::{event::Event, ids::Seq};

use super::{Delivery, RING_MAX, RelayMessage, RelayState};
use crate::tails;

/// How long followers wait for the ring: the cache answers within 50 ms, and the store in a few more.
const FILL_TIMEOUT: Duration = Duration::from_millis(500);

impl RelayState {
    /// Whether the ring has all events after `after` as the store has them.
    pub(super) fn ring_serves(&self, after: Seq) -> bool {
        let mut missed = self.ring.iter().rev().take_while(|delivery| delivery.seq > after);
        self.ring.front().is_some_and(|oldest| oldest.seq <= after.next())
            && !missed.any(Delivery::may_be_rewritten)
    }

    /// Starts filling the ring if there is a cache and a follower's cursor is before `head`. Returns whether the relay
    /// must wait for that.
    pub(super) fn fill_ring(&mut self, head: Seq) -> bool {
        if let Some((_, newest)) = &mut self.filling_ring {
            *newest = head;
            return true;
        }
        let misses = |after: Option<Seq>| after.is_some_and(|after| after < head);
        if !self.deps.env.ports.cache.status().configured
            || !self.waiting.iter().any(|pending| misses(pending.after))
        {
            return false;
        }
        self.filling_ring = Some((head, head));
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        tokio::spawn(async move {
            let read =
                tokio::time::timeout(FILL_TIMEOUT, tails::read(&*deps.env.store, &*deps.env.ports.cache, room))
                    .await;
            let _ = me.cast(RelayMessage::RingFilled(read.ok().flatten()));
        });
        true
    }

    /// Puts the events read into the ring and starts the relay.
    pub(super) async fn ring_filled(&mut self, read: Option<Vec<(Seq, Bytes)>>) {
        let Some((head, newest)) = self.filling_ring.take() else { return };
        self.ring = read.and_then(|events| ring_of(&events, head)).unwrap_or_default();
        self.begin_at(head).await;
        if newest > head {
            self.heal();
        }
    }
}

/// Builds a ring that ends at `head`; `None` if the events do not reach it or cannot be decoded.
fn ring_of(events: &[(Seq, Bytes)], head: Seq) -> Option<VecDeque<Delivery>> {
    let seen = events.iter().filter(|(seq, _)| *seq <= head);
    let past = |(_, push): &(Seq, Bytes)| Some(Delivery::past(&Event::decode(push).ok()?, push));
    let mut ring: VecDeque<Delivery> = seen.map(past).collect::<Option<_>>()?;
    if ring.back()?.seq != head {
        return None;
    }
    ring.drain(..ring.len().saturating_sub(RING_MAX));
    Some(ring)
}
