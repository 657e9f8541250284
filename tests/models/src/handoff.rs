//! Shard handoff: from `Moving` to the next owner, without losing, duplicating or reordering a message.
//!
//! The model has one shard with one room, two nodes, and an edge through which one session sends its messages in
//! order. A second sender sends one message, to either node, any number of times. The control plane is the
//! product's [`Control::apply`]. It begins moves, cancels them, and finishes them when the owner reports that it
//! has released the shard or stays silent for too long. Each node and the edge learn of map changes after an
//! arbitrary delay.
//!
//! The edge has one batch of requests in flight at a time. It keeps resending them, with the same keys, to the node
//! it considers the owner, until every request in the batch is answered (`actors/src/peers/forward.rs`). A request
//! may arrive at any later time, any number of times, or never. A statement may arrive at any later time or never,
//! unless the owner has resolved it as not committed.
//!
//! # Bounds
//!
//! [`KEYS`] messages from the session plus one other, [`EPOCHS`] epochs, [`CANCELS`] cancelled moves.

use std::collections::BTreeSet;

pub use self::map::Placed;
use hubbub_cluster::control::Control;
use stateright::{Model, Property};

mod map;
mod steps;

/// The number of messages the session sends, in key order starting at 1.
pub const KEYS: u8 = 2;
/// The key of the second sender's message.
pub const OTHER: u8 = KEYS + 1;
/// The number of epochs: one more than the number of moves.
pub const EPOCHS: u8 = 3;
/// The number of cancelled moves.
pub const CANCELS: u8 = 1;

/// Promises 1 and 17.
pub const KEPT: &str = "what was acknowledged is readable under its number";
/// Promises 2 and 17.
pub const ONCE: &str = "a key is stored once and answered with one number";
/// Promise 3.
pub const IN_ORDER: &str = "the session's messages are stored in the order it sent them";
/// Promise 9.
pub const FENCED: &str = "an append is accepted only at the fence's epoch";
/// Promise 10.
pub const ONE_OWNER: &str = "no two nodes own the shard at one epoch";
/// Shows that the model can reach its goal.
pub const ALL_MOVED: &str = "all is acknowledged after two moves, and both nodes stored some of it";
/// Shows that the fence is exercised.
pub const LATE: &str = "an append of the old owner is under way when the new one owns the shard";

/// Which parts of the design are enabled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Design {
    /// An owner waits for the append in flight before it releases the shard.
    pub waits: bool,
    /// The store compares epoch and head. The primary key always applies.
    pub fence: bool,
    /// The leader finishes a move if the owner is silent.
    pub ends_silent_moves: bool,
    /// The edge waits for the answers to one batch before it sends the next.
    pub one_batch: bool,
}

impl Design {
    /// The complete design.
    pub const WHOLE: Self = Self { waits: true, fence: true, ends_silent_moves: true, one_batch: true };
}

/// What an owner knows.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Owner {
    /// The epoch it raised the fence to.
    pub epoch: u8,
    /// The room's head.
    pub head: u8,
    /// The seq of each stored key, or 0 if it is not stored.
    pub keys: [u8; OTHER as usize],
    /// The key in flight to the store.
    pub sent: Option<u8>,
}

/// A statement in flight to the store, which appends `key` at `seq`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Statement {
    /// The sending node.
    pub node: u8,
    /// The sender's epoch.
    pub epoch: u8,
    /// The message key.
    pub key: u8,
    /// The seq to store it at.
    pub seq: u8,
}

/// A batch of requests in flight to `node`, with the keys from `first` to `last`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EdgeRequest {
    /// The destination node.
    pub node: u8,
    /// The first key.
    pub first: u8,
    /// The last key.
    pub last: u8,
}

/// The complete model state.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct State {
    /// What the control plane has decided.
    pub place: Placed,
    /// The view of each node, followed by the edge's. Of a shard owned by another, they know only who owns it.
    pub views: [Placed; 3],
    /// The nodes that own the shard, or think they do.
    pub owners: [Option<Owner>; 2],
    /// Epochs whose owner has reported releasing the shard.
    pub released: BTreeSet<u8>,
    /// Moves cancelled so far.
    pub cancels: u8,
    /// The fence's epoch.
    pub fence: u8,
    /// The log in seq order: each key, and the node that stored it.
    pub log: Vec<(u8, u8)>,
    /// Every statement that may still arrive.
    pub statements: BTreeSet<Statement>,
    /// Every batch that may still arrive.
    pub asks: BTreeSet<EdgeRequest>,
    /// The edge's batch in flight.
    pub batch: Option<(u8, u8)>,
    /// The seq that each key was acknowledged with, or 0 for none.
    pub acked: [u8; OTHER as usize],
    /// Whether any key was acknowledged with two different seqs.
    pub two_answers: bool,
    /// Whether an append was accepted at an epoch other than the fence's.
    pub unfenced: bool,
}

/// What may happen next.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// The leader begins a move to the other node.
    Begin,
    /// The leader cancels the move.
    Cancel,
    /// The leader finishes the move without the owner's confirmation.
    EndSilent,
    /// The command from an owner that released the shard at `epoch` is applied.
    Finish { epoch: u8 },
    /// A node, or the edge (number 2), receives the current map.
    Learn { who: u8 },
    /// The node named in the map raises the fence, loads the log, and takes ownership of the shard.
    Activate { node: u8 },
    /// An owner releases the shard and reports it.
    Release { node: u8 },
    /// The edge sends or resends the keys up to `last`.
    EdgeRequest { last: u8 },
    /// The other message reaches a node.
    Other { node: u8 },
    /// A batch reaches a node.
    Take { ask: EdgeRequest },
    /// The edge has every answer to its batch.
    Answered,
    /// A statement reaches the store. `heard`: its answer reaches the node.
    Execute { statement: Statement, heard: bool },
    /// An owner that is unsure of an append's outcome queries the store.
    Resolve { node: u8 },
}

/// The model of one design.
#[derive(Clone)]
pub struct Handoff {
    /// The design being checked.
    pub design: Design,
    /// A founded cluster with both nodes, to apply the product's rules to.
    control: Control,
}

impl std::fmt::Debug for Handoff {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.design.fmt(f)
    }
}

impl Handoff {
    /// The model of `design`.
    #[must_use]
    pub fn new(design: Design) -> Self {
        Self { design, control: map::founded() }
    }
}

impl Model for Handoff {
    type State = State;
    type Action = Step;

    fn init_states(&self) -> Vec<State> {
        let place = Placed { owner: 0, epoch: 1, moving: false };
        vec![State {
            place,
            views: [place, Placed { epoch: 0, ..place }, Placed { epoch: 0, ..place }],
            owners: [None, None],
            released: BTreeSet::new(),
            cancels: 0,
            fence: 0,
            log: Vec::new(),
            statements: BTreeSet::new(),
            asks: BTreeSet::new(),
            batch: None,
            acked: [0; OTHER as usize],
            two_answers: false,
            unfenced: false,
        }]
    }

    fn actions(&self, state: &State, steps: &mut Vec<Step>) {
        self.possible(state, steps);
    }

    fn next_state(&self, state: &State, step: Step) -> Option<State> {
        let mut next = state.clone();
        self.carry_out(&mut next, step);
        (next != *state).then_some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(KEPT, |_, state: &State| {
                (1..)
                    .zip(state.acked)
                    .filter(|(_, seq)| *seq > 0)
                    .all(|(key, seq)| state.log.get(usize::from(seq) - 1).is_some_and(|stored| stored.0 == key))
            }),
            Property::always(ONCE, |_, state: &State| {
                let keys: BTreeSet<u8> = state.log.iter().map(|stored| stored.0).collect();
                keys.len() == state.log.len() && !state.two_answers
            }),
            Property::always(IN_ORDER, |_, state: &State| {
                state.log.iter().map(|stored| stored.0).filter(|key| *key <= KEYS).is_sorted()
            }),
            Property::always(FENCED, |_, state: &State| !state.unfenced),
            Property::always(ONE_OWNER, |_, state: &State| match &state.owners {
                [Some(one), Some(other)] => one.epoch != other.epoch,
                _ => true,
            }),
            Property::sometimes(ALL_MOVED, |_, state: &State| {
                let nodes: BTreeSet<u8> = state.log.iter().map(|stored| stored.1).collect();
                state.place.epoch == EPOCHS && state.acked.iter().all(|seq| *seq > 0) && nodes.len() == 2
            }),
            Property::sometimes(LATE, |_, state: &State| {
                let next = u8::try_from(state.log.len() + 1).unwrap_or(u8::MAX);
                state.statements.iter().any(|late| late.epoch < state.fence && late.seq == next)
            }),
        ]
    }
}
