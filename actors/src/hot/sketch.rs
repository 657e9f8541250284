//! Finds the most expensive rooms in bounded memory, with the *Space-Saving* sketch.
//!
//! It tracks [`ROOMS_COUNTED`] rooms. An untracked room replaces the cheapest entry, and inherits that entry's cost as
//! its error bound.
//!
//! # Invariants
//!
//! With K entries and a total cost of N:
//!
//! * A tracked room's true cost is between its counted cost and [`Counted::may_have_cost`].
//! * A room's error is at most N / K.
//! * Every room that cost more than N / K is tracked.

use std::collections::HashMap;

use hubbub_protocol::ids::RoomId;
use serde::{Deserialize, Serialize};

use super::cost::{Cost, Measure};

/// Entries per sketch, enough for any room with 1/128 of a node's work. At 48 bytes each, three measures in two windows
/// take 36 KiB. Finding the cheapest takes about 100 ns.
pub const ROOMS_COUNTED: usize = 128;

/// A tracked room and its cost since tracking began.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counted {
    pub room: RoomId,
    pub cost: Cost,
    /// The maximum undercount, in the sketch's measure.
    pub unsure: u64,
}

impl Counted {
    /// The upper bound on the room's cost.
    #[must_use]
    pub const fn may_have_cost(&self, by: Measure) -> u64 {
        self.cost.by(by).saturating_add(self.unsure)
    }
}

#[derive(Debug, Clone)]
pub struct Sketch {
    by: Measure,
    places: Vec<Counted>,
    at: HashMap<RoomId, usize>,
}

impl Sketch {
    #[must_use]
    pub fn new(by: Measure) -> Self {
        Self { by, places: Vec::new(), at: HashMap::new() }
    }

    /// Adds to a room's cost.
    pub fn add(&mut self, room: RoomId, cost: Cost) {
        if let Some(&at) = self.at.get(&room) {
            self.places[at].cost += cost;
        } else if cost.by(self.by) == 0 {
            // No cost in this sketch's measure.
        } else if self.places.len() < ROOMS_COUNTED {
            self.at.insert(room, self.places.len());
            self.places.push(Counted { room, cost, unsure: 0 });
        } else if let Some(at) = self.cheapest() {
            let left = self.places[at];
            self.at.remove(&left.room);
            self.at.insert(room, at);
            self.places[at] = Counted { room, cost, unsure: left.may_have_cost(self.by) };
        }
    }

    fn cheapest(&self) -> Option<usize> {
        let costs = self.places.iter().map(|counted| counted.may_have_cost(self.by));
        costs.enumerate().min_by_key(|(_, cost)| *cost).map(|(at, _)| at)
    }

    /// The tracked rooms, unordered.
    #[must_use]
    pub fn rooms(&self) -> &[Counted] {
        &self.places
    }

    /// The upper bound on an untracked room's cost.
    #[must_use]
    pub fn unseen(&self) -> u64 {
        if self.places.len() < ROOMS_COUNTED {
            return 0;
        }
        self.cheapest().map_or(0, |at| self.places[at].may_have_cost(self.by))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn bytes(bytes: u64) -> Cost {
        Cost { bytes, deliveries: 1, ..Cost::default() }
    }

    fn counted(work: &[(u64, u64)]) -> (Sketch, HashMap<RoomId, Cost>) {
        let (mut sketch, mut truth) = (Sketch::new(Measure::Bytes), HashMap::<_, Cost>::new());
        for (room, cost) in work {
            let (room, cost) = (RoomId::from_raw(*room), bytes(*cost));
            sketch.add(room, cost);
            *truth.entry(room).or_default() += cost;
        }
        (sketch, truth)
    }

    /// Far more rooms than entries, with skewed costs.
    fn work() -> impl Strategy<Value = Vec<(u64, u64)>> {
        let room = prop_oneof![0..2_000_u64, 0..200_u64, 0..5_u64];
        prop::collection::vec((room, 0..10_000_u64), 0..4_000)
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn sketch_never_overcounts_and_error_is_bounded(work in work()) {
            let (sketch, truth) = counted(&work);
            let all: u64 = truth.values().map(|cost| cost.bytes).sum();
            let bound = all / ROOMS_COUNTED as u64;
            prop_assert!(sketch.rooms().len() <= ROOMS_COUNTED);
            for known in sketch.rooms() {
                let really = truth[&known.room];
                prop_assert!(known.cost.bytes <= really.bytes && known.cost.deliveries <= really.deliveries);
                prop_assert!(really.bytes <= known.may_have_cost(Measure::Bytes));
                prop_assert!(known.unsure <= bound);
            }
            prop_assert!(sketch.unseen() <= bound);
        }

        #[test]
        fn room_above_cost_threshold_is_always_tracked(work in work()) {
            let (sketch, truth) = counted(&work);
            let all: u64 = truth.values().map(|cost| cost.bytes).sum();
            for (room, cost) in truth {
                let there = sketch.rooms().iter().any(|known| known.room == room);
                prop_assert!(there || cost.bytes <= all / ROOMS_COUNTED as u64, "{room} cost {} of {all}", cost.bytes);
                prop_assert!(there || cost.bytes <= sketch.unseen());
            }
        }
    }

    #[test]
    fn few_rooms_are_counted_exactly() {
        let work: Vec<(u64, u64)> = (0..10_000).map(|step| (step % ROOMS_COUNTED as u64, step + 1)).collect();
        let (sketch, truth) = counted(&work);
        assert_eq!(sketch.rooms().len(), ROOMS_COUNTED);
        assert!(sketch.rooms().iter().all(|known| known.unsure == 0 && known.cost == truth[&known.room]));
    }

    #[test]
    fn zero_cost_in_tracked_measure_evicts_nothing() {
        let mut sketch = Sketch::new(Measure::Deliveries);
        sketch.add(RoomId::from_raw(1), Cost { events: 5, cpu_ns: 9, ..Cost::default() });
        assert!(sketch.rooms().is_empty());
    }
}
