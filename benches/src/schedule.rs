//! When each message of a run is to be sent, whether or not the server keeps up.
//!
//! The load is an open loop: message `n` is due at `start + n × interval`, and its latency counts from then, so a
//! server that stalls is charged for every message it made wait (no coordinated omission).
//!
//! Even arrivals favour a server that responds immediately. After a pause longer than the retransmission timeout
//! (just over 200 ms), a client's TCP acknowledges the next segment and 16 more without delay; on loopback that adds
//! about 4 µs to the server's `send`. A room of `fan5k` gets a message every 200 ms, so the floor stays just below
//! the timeout, while a server that waits for a disk sometimes exceeds it. Random arrivals affect all servers
//! equally.
//!
//! # Invariants
//! - A message's number determines its sender, room and time, and whether it is in the window.
//! - Client `c` is in room `c % rooms`, and sender `s` is client `s`.

use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

/// One workload, as named on the command line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Case {
    pub(crate) name: &'static str,
    pub(crate) rooms: usize,
    pub(crate) members_per_room: usize,
    pub(crate) senders: usize,
    pub(crate) messages_per_s: u32,
}

/// Length of every message's text.
pub(crate) const BODY_BYTES: usize = 120;

/// The cases of docs/benchmarks.md. `small` has two senders a room, so that the order between senders is tried too.
pub(crate) const CASES: [Case; 9] = [
    case("fan5k", [10, 100, 20], 50),
    case("fan20k", [10, 100, 20], 200),
    case("small", [100, 10, 200], 500),
    case("hot", [1, 500, 20], 100),
    case("big", [1, 1_000, 20], 1),
    // Except in `busy125`, rooms evict message keys within a minute; a window of minutes shows the cost.
    case("busy125", [1, 20, 20], 125),
    case("busy180", [1, 20, 20], 180),
    case("event", [10, 20, 200], 2_000),
    // Only for testing the load generator.
    case("tiny", [2, 5, 4], 20),
];

const fn case(name: &'static str, [rooms, members_per_room, senders]: [usize; 3], messages_per_s: u32) -> Case {
    Case { name, rooms, members_per_room, senders, messages_per_s }
}

impl Case {
    pub(crate) fn named(name: &str) -> Option<Self> {
        CASES.into_iter().find(|case| case.name == name)
    }

    pub(crate) fn clients(&self) -> usize {
        self.rooms * self.members_per_room
    }

    pub(crate) fn room_of_client(&self, client: usize) -> usize {
        client % self.rooms
    }
}

/// How messages are spaced in time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Arrivals {
    /// One every so many milliseconds, as by a clock
    #[default]
    Even,
    /// Each at a random moment, as people write who know nothing of each other; the same moments for every server
    Random,
}

/// How long a run warms up, is then measured, and drains.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Timing {
    pub(crate) arrivals: Arrivals,
    pub(crate) warm_up: Duration,
    pub(crate) window: Duration,
    /// Longest wait for in-flight deliveries after the last send.
    pub(crate) drain: Duration,
}

#[derive(Debug, Clone)]
pub(crate) struct Schedule {
    start: Instant,
    case: Case,
    /// Sorted offsets from `start` for random arrivals; `None` for even ones.
    offsets: Option<Arc<[Duration]>>,
    total: u32,
    window: Range<u32>,
}

impl Schedule {
    pub(crate) fn new(case: Case, timing: Timing, start: Instant) -> Self {
        let count = |time: Duration| (time.as_secs_f64() * f64::from(case.messages_per_s)).round() as u32;
        let warm = count(timing.warm_up);
        let total = warm + count(timing.window);
        let offsets = (timing.arrivals == Arrivals::Random).then(|| moments(total, timing.warm_up + timing.window));
        Self { start, case, offsets, total, window: warm..total }
    }

    pub(crate) fn start(&self) -> Instant {
        self.start
    }

    /// Messages of the whole run; their numbers are `0..total`.
    pub(crate) fn total(&self) -> u32 {
        self.total
    }

    pub(crate) fn due(&self, number: u32) -> Instant {
        match &self.offsets {
            None => self.start + Duration::from_secs(1) * number / self.case.messages_per_s,
            Some(offsets) => {
                self.start + offsets.get(number as usize).or(offsets.last()).copied().unwrap_or_default()
            }
        }
    }

    /// First instant of the measured window.
    pub(crate) fn window_start(&self) -> Instant {
        self.due(self.window.start)
    }

    /// First instant after the window.
    pub(crate) fn window_end(&self) -> Instant {
        self.due(self.window.end)
    }

    pub(crate) fn is_measured(&self, number: u32) -> bool {
        self.window.contains(&number)
    }

    pub(crate) fn sender(&self, number: u32) -> usize {
        number as usize % self.case.senders
    }

    pub(crate) fn room(&self, number: u32) -> usize {
        self.case.room_of_client(self.sender(number))
    }
}

/// `count` sorted random offsets within `time`: a Poisson process with a fixed count.
fn moments(count: u32, time: Duration) -> Arc<[Duration]> {
    let mut rng = StdRng::seed_from_u64(count.into());
    let mut moments: Vec<Duration> = (0..count).map(|_| time.mul_f64(rng.random())).collect();
    moments.sort_unstable();
    moments.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn schedule(name: &str) -> Schedule {
        let timing = Timing {
            arrivals: Arrivals::Even,
            warm_up: Duration::from_secs(2),
            window: Duration::from_secs(6),
            drain: Duration::ZERO,
        };
        let case = Case::named(name).expect("a known case");
        Schedule::new(case, timing, Instant::now())
    }

    #[test]
    fn window_follows_warm_up() {
        let schedule = schedule("fan5k");
        assert_eq!(schedule.total(), 400);
        assert!(!schedule.is_measured(99));
        assert!(schedule.is_measured(100));
        assert!(schedule.is_measured(399));
        assert!(!schedule.is_measured(400));
        assert_eq!(schedule.window_end() - schedule.window_start(), Duration::from_secs(6));
    }

    #[test]
    fn even_arrivals_have_fixed_interval() {
        let schedule = schedule("fan20k");
        let gap = schedule.due(1_001) - schedule.due(1_000);
        assert_eq!(gap, Duration::from_millis(5));
    }

    #[test]
    fn random_arrivals_are_sorted_reproducible_and_poisson() {
        let case = Case::named("fan5k").expect("a known case");
        let (warm_up, window) = (Duration::from_secs(2), Duration::from_secs(6));
        let timing = Timing { arrivals: Arrivals::Random, warm_up, window, drain: Duration::ZERO };
        let start = Instant::now();
        let [one, other] = [(); 2].map(|()| Schedule::new(case, timing, start));
        let dues: Vec<Instant> = (0..one.total()).map(|number| one.due(number)).collect();
        assert_eq!(dues.len(), 400);
        assert!(dues.is_sorted() && dues[399] <= start + warm_up + window);
        assert!((0..400).all(|number| other.due(number) == dues[number as usize]));
        let gaps = dues.windows(2).map(|pair| pair[1] - pair[0]);
        let long = gaps.filter(|gap| *gap > Duration::from_millis(20)).count();
        // In a Poisson process, a gap exceeds the mean with probability 1/e: 147 of 399.
        assert!((100..200).contains(&long), "{long}");
    }

    #[test]
    fn every_case_sends_to_every_room() {
        for case in CASES {
            let schedule = schedule(case.name);
            assert!(case.senders <= case.clients(), "{}", case.name);
            let rooms: std::collections::BTreeSet<_> =
                (0..schedule.total()).map(|number| schedule.room(number)).collect();
            assert_eq!(rooms.len(), case.rooms, "{}", case.name);
        }
        assert_eq!(Case::named("nonsense"), None);
    }
}
