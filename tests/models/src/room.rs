//! One room under crashes, retries and key expiry, using the product's [`RoomCore::decide_post`], [`RoomCore::apply`]
//! and [`KeyWindow`].
//!
//! Clients send any message any number of times to the room's one owner. Accepted messages are written in order. After
//! a crash or a failed append, any prefix of those in flight may have been stored. The successor loads the keys of the
//! last ten minutes from the log. An older key is looked up in the log, and the result arrives some time after the
//! read. Store calls time out within seconds, so neither a lookup nor an append outlasts the key window.
//!
//! # Bounds
//!
//! [`KEYS`] messages: one of ada's; one of bob's under the same key; one of ada's under a key that is an hour old. [`TIMES`]
//! times, each [`STEP_MS`] after the other and so beyond what a room remembers; [`CRASHES`] crashes.

use std::collections::{BTreeMap, BTreeSet};

use hubbub_actors::room::{
    NewPost,
    core::{Decision, RoomCore, Rules},
    keys::KeyWindow,
};
use hubbub_protocol::{
    event::Event,
    ids::{MessageKey, RoomId, Seq, UserId},
    limits::KEY_WINDOW_MS,
    permissions::Permissions,
    time::Timestamp,
};
use stateright::{Model, Property};

/// Messages that clients send.
pub const KEYS: u8 = 3;
/// Crashes in all.
pub const CRASHES: u8 = 2;
/// The number of clock values.
pub const TIMES: u8 = 3;
/// The clock's step: eleven minutes.
pub const STEP_MS: i64 = 660_000;

const NOON: Timestamp = Timestamp(1_800_000_000_000);
const ROOM: RoomId = RoomId::from_raw(5);

/// Promise 2, first half.
pub const ONCE: &str = "a key of an author is stored at most once";
/// Promise 2, second half.
pub const SAME_ANSWER: &str = "a repeat is given the first number";
/// Promise 1.
pub const READABLE: &str = "what was acknowledged is stored under its number";
/// Timestamps are monotonic.
pub const FORWARD: &str = "times never go back";
/// Shows that the model can reach its goal.
pub const ALL_ACKED: &str = "all messages are acknowledged";
/// Shows that the key window is exercised.
pub const FOUND: &str = "a repeat that was forgotten is found in the log";

/// A variant of the design with one change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mutant {
    /// The design as it is.
    None,
    /// A successor does not load recent keys.
    NoKeysLoaded,
    /// A key older than the window is not looked up.
    NoSearch,
    /// A message is acknowledged when it is accepted.
    AckAtAccept,
    /// A retry of a message in flight is acknowledged immediately.
    AckRepeatAtOnce,
    /// An append or a lookup may outlast the key window.
    NoTimeout,
}

/// A message in the log, or on its way there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Stored {
    key: u8,
    ts: i64,
}

/// A key lookup: its lower time bound, and its result once the log has been read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Search {
    since: i64,
    read: Option<Option<u8>>,
}

/// The complete model state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct State {
    time: u8,
    crashes: u8,
    log: Vec<Stored>,
    /// The log's length when the owner loaded it.
    loaded: usize,
    loaded_at: u8,
    /// Accepted, and not on disk.
    flying: Vec<Stored>,
    searches: BTreeMap<u8, Search>,
    acked: [BTreeSet<u8>; KEYS as usize],
    found: bool,
}

/// What may happen next.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// Time passes.
    Later,
    /// A client sends a message, for the first time or again.
    Send { key: u8 },
    /// The log is read for a key.
    Look { key: u8 },
    /// The owner receives a lookup's result.
    Hear { key: u8 },
    /// The oldest event in flight is committed.
    Commit,
    /// The owner crashes or an append fails, after `landed` events in flight were stored.
    Crash { landed: u8 },
}

/// The model of one design.
#[derive(Debug, Clone)]
pub struct Room {
    pub mutant: Mutant,
}

const fn author(key: u8) -> UserId {
    UserId::from_raw(if key == 1 { 2 } else { 1 })
}

fn post(key: u8) -> NewPost {
    // Version 7: 48 bits of milliseconds, then the version and the variant.
    let made = if key == 2 { NOON.plus_ms(-3_600_000) } else { NOON };
    let bits = (u128::try_from(made.0).unwrap_or(0) << 80) | (7 << 76) | (2 << 62) | 1;
    let key = MessageKey(uuid::Uuid::from_u128(bits));
    NewPost { key, text: "hi".into(), reply_to: None, files: Vec::new(), retry: false, extras: None }
}

fn small(n: u64) -> u8 {
    u8::try_from(n).unwrap_or(u8::MAX)
}

impl State {
    fn now(&self) -> Timestamp {
        NOON.plus_ms(i64::from(self.time) * STEP_MS)
    }

    fn number_of(&self, at: usize) -> u8 {
        small(at as u64 + 1)
    }
}

impl Room {
    /// The owner's memory: what it loaded, as `actors/src/room/actor/loading.rs` does, and what it accepted since.
    fn core(&self, state: &State) -> RoomCore {
        let began = NOON.plus_ms(i64::from(state.loaded_at) * STEP_MS);
        let since = began.plus_ms(-KEY_WINDOW_MS.cast_signed());
        let mut keys = KeyWindow::new(since);
        let (known, after) = state.log.split_at(state.loaded);
        for (seq, stored) in (1..).zip(known) {
            if stored.ts >= since.0 && self.mutant != Mutant::NoKeysLoaded {
                keys.insert(author(stored.key), post(stored.key).key, Seq(seq), Timestamp(stored.ts));
            }
        }
        let last = known.last().map_or(Timestamp(0), |stored| Timestamp(stored.ts));
        let mut core = RoomCore::new(ROOM, Seq(known.len() as u64), last, keys, Rules::default());
        for stored in after.iter().chain(&state.flying) {
            let decided = Self::decide(&core, stored.key, Timestamp(stored.ts), true);
            match decided {
                Decision::Accept(event) => core.apply(&event),
                other => panic!("it was accepted before: {other:?}"),
            }
        }
        core
    }

    fn decide(core: &RoomCore, key: u8, now: Timestamp, searched: bool) -> Decision {
        let decided = core.decide_post(author(key), Permissions::MEMBER, &post(key), now, searched);
        decided.expect("members may send")
    }

    /// What `actors/src/room/actor/posting.rs` does with a decision.
    fn post(&self, state: &mut State, key: u8, searched: bool) {
        let searched = searched || self.mutant == Mutant::NoSearch;
        match Self::decide(&self.core(state), key, state.now(), searched) {
            Decision::Accept(event) => self.accept(state, key, &event),
            Decision::Repeat(seq, _) => self.repeat(state, key, small(seq.0)),
            Decision::Search(since) => {
                state.searches.entry(key).or_insert(Search { since: since.0, read: None });
            }
        }
    }

    fn accept(&self, state: &mut State, key: u8, event: &Event) {
        assert_eq!(event.seq.0, (state.log.len() + state.flying.len() + 1) as u64, "numbered without a gap");
        state.flying.push(Stored { key, ts: event.ts.0 });
        if self.mutant == Mutant::AckAtAccept {
            state.acked[usize::from(key)].insert(small(event.seq.0));
        }
    }

    /// A retry of a message in flight is acknowledged only after the commit.
    fn repeat(&self, state: &mut State, key: u8, number: u8) {
        let on_disk = usize::from(number) <= state.log.len();
        if on_disk || self.mutant == Mutant::AckRepeatAtOnce {
            state.acked[usize::from(key)].insert(number);
        }
    }

    fn hear(&self, state: &mut State, key: u8) {
        match state.searches.remove(&key).and_then(|search| search.read) {
            Some(Some(number)) => {
                state.found = true;
                self.repeat(state, key, number);
            }
            _ => self.post(state, key, true),
        }
    }

    fn commit(state: &mut State) {
        let stored = state.flying.remove(0);
        let number = state.number_of(state.log.len());
        state.log.push(stored);
        state.acked[usize::from(stored.key)].insert(number);
    }

    fn crash(state: &mut State, landed: u8) {
        let landed: Vec<Stored> = state.flying.drain(..).take(usize::from(landed)).collect();
        state.log.extend(landed);
        state.searches.clear();
        (state.loaded, state.loaded_at, state.crashes) = (state.log.len(), state.time, state.crashes + 1);
    }
}

impl Model for Room {
    type State = State;
    type Action = Step;

    fn init_states(&self) -> Vec<State> {
        vec![State::default()]
    }

    fn actions(&self, state: &State, steps: &mut Vec<Step>) {
        let waits = !state.flying.is_empty() || !state.searches.is_empty();
        if state.time + 1 < TIMES && (!waits || self.mutant == Mutant::NoTimeout) {
            steps.push(Step::Later);
        }
        // Bound the log: one more entry than there are keys already shows a duplicate.
        if state.log.len() + state.flying.len() < usize::from(KEYS) + 1 {
            steps.extend((0..KEYS).map(|key| Step::Send { key }));
        }
        for (key, search) in &state.searches {
            steps.push(if search.read.is_none() { Step::Look { key: *key } } else { Step::Hear { key: *key } });
        }
        if !state.flying.is_empty() {
            steps.push(Step::Commit);
        }
        if state.crashes < CRASHES {
            steps.extend((0..=small(state.flying.len() as u64)).map(|landed| Step::Crash { landed }));
        }
    }

    fn next_state(&self, state: &State, step: Step) -> Option<State> {
        let mut next = state.clone();
        match step {
            Step::Later => next.time += 1,
            Step::Send { key } => self.post(&mut next, key, false),
            Step::Look { key } => {
                let is_it = |stored: &Stored, since: i64| stored.key == key && stored.ts >= since;
                if let Some(search) = next.searches.get_mut(&key) {
                    let at = state.log.iter().position(|stored| is_it(stored, search.since));
                    search.read = Some(at.map(|at| state.number_of(at)));
                }
            }
            Step::Hear { key } => self.hear(&mut next, key),
            Step::Commit => Self::commit(&mut next),
            Step::Crash { landed } => Self::crash(&mut next, landed),
        }
        (next != *state).then_some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(ONCE, |_, state: &State| {
                (0..KEYS).all(|key| state.log.iter().filter(|stored| stored.key == key).count() <= 1)
            }),
            Property::always(SAME_ANSWER, |_, state: &State| state.acked.iter().all(|numbers| numbers.len() <= 1)),
            Property::always(READABLE, |_, state: &State| {
                (0..).zip(&state.acked).all(|(key, numbers)| {
                    numbers.iter().all(|number| {
                        state.log.get(usize::from(*number) - 1).is_some_and(|stored| stored.key == key)
                    })
                })
            }),
            Property::always(FORWARD, |_, state: &State| state.log.is_sorted_by_key(|stored| stored.ts)),
            Property::sometimes(ALL_ACKED, |_, state: &State| {
                state.acked.iter().all(|numbers| !numbers.is_empty())
            }),
            Property::sometimes(FOUND, |_, state: &State| state.found),
        ]
    }
}
