//! Checks that the room of [`append`](crate::append) is linearizable.
//!
//! A send is one operation from its first attempt to its first response, and a read returns the whole log. Stateright's
//! [`LinearizabilityTester`] looks for a sequential order of the operations that respects real time.
//!
//! # Bounds
//!
//! As in `append`, but only [`EPOCHS`] epochs, [`CRASHES`] crash and [`READS`] read, since states include history.

use stateright::{
    Model, Property,
    semantics::{ConsistencyTester as _, LinearizabilityTester, SequentialSpec},
};

use crate::append::{Append, Mutant, State, Step};

/// Times the shard is given to a node.
pub const EPOCHS: usize = 2;
/// Crashes in all.
pub const CRASHES: u8 = 1;
/// Reads in all.
pub const READS: u8 = 1;
/// The reader's thread id. Each message is another thread.
const READER: u8 = u8::MAX;

/// The history can be put in one order.
pub const LINEAR: &str = "answers and reads are those of one log";
/// Shows that the model can reach its goal.
pub const READ_BOTH: &str = "both messages are read";

/// The sequential reference log: keys in order.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Log(Vec<u8>);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum LogRequest {
    /// Store a message, unless it is there.
    Send(u8),
    /// Read the whole log.
    Read,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum LogReply {
    /// The message's number.
    Number(u8),
    /// The messages.
    Keys(Vec<u8>),
}

impl SequentialSpec for Log {
    type Op = LogRequest;
    type Ret = LogReply;

    fn invoke(&mut self, request: &LogRequest) -> LogReply {
        let LogRequest::Send(key) = request else { return LogReply::Keys(self.0.clone()) };
        let at = self.0.iter().position(|stored| stored == key).unwrap_or_else(|| {
            self.0.push(*key);
            self.0.len() - 1
        });
        LogReply::Number(u8::try_from(at + 1).unwrap_or(u8::MAX))
    }
}

/// The append model's state, with the clients' history.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct ModelState {
    state: State,
    history: LinearizabilityTester<u8, Log>,
    /// Messages that were tried.
    tried: u8,
    reads: u8,
    read_both: bool,
}

/// What may happen next.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ModelAction {
    /// A step of the append model.
    Step(Step),
    /// Somebody reads the log.
    Read,
}

/// The model of one design.
#[derive(Debug, Clone)]
pub struct Linear {
    pub mutant: Mutant,
}

impl Linear {
    const fn within(&self) -> Append {
        Append { mutant: self.mutant }
    }
}

/// Records the first attempt to send a message.
fn tried(lived: &mut ModelState, step: &Step) {
    if let Step::Send { key, .. } = step
        && lived.tried & (1 << key) == 0
    {
        lived.tried |= 1 << key;
        lived.history.on_invoke(*key, LogRequest::Send(*key)).expect("one operation a thread");
    }
}

/// Records each message's first response. Later ones belong to retries.
fn answered(lived: &mut ModelState, before: &State) {
    for (key, (numbers, known)) in (0..).zip(lived.state.acked.iter().zip(&before.acked)) {
        for number in numbers.difference(known) {
            if !known.is_empty() {
                lived.history.on_invoke(key, LogRequest::Send(key)).expect("the first try has its answer");
            }
            lived.history.on_return(key, LogReply::Number(*number)).expect("it was tried");
        }
    }
}

impl Model for Linear {
    type State = ModelState;
    type Action = ModelAction;

    fn init_states(&self) -> Vec<ModelState> {
        let lived = |state| ModelState {
            state,
            history: LinearizabilityTester::new(Log::default()),
            tried: 0,
            reads: 0,
            read_both: false,
        };
        self.within().init_states().into_iter().map(lived).collect()
    }

    fn actions(&self, lived: &ModelState, deeds: &mut Vec<ModelAction>) {
        let mut steps = Vec::new();
        self.within().actions(&lived.state, &mut steps);
        let crashed = lived.state.starts.iter().sum::<u8>();
        steps.retain(|step| match step {
            Step::Give { .. } => lived.state.given.len() < EPOCHS,
            Step::Crash { .. } => crashed < CRASHES,
            _ => true,
        });
        deeds.extend(steps.into_iter().map(ModelAction::Step));
        if lived.reads < READS {
            deeds.push(ModelAction::Read);
        }
    }

    fn next_state(&self, lived: &ModelState, deed: ModelAction) -> Option<ModelState> {
        let mut next = lived.clone();
        match deed {
            ModelAction::Step(step) => {
                next.state = self.within().next_state(&lived.state, step.clone())?;
                tried(&mut next, &step);
                answered(&mut next, &lived.state);
            }
            ModelAction::Read => {
                let keys: Vec<u8> = lived.state.log.iter().map(|(_, key)| *key).collect();
                next.reads += 1;
                next.read_both |= keys.len() == 2;
                next.history
                    .on_invret(READER, LogRequest::Read, LogReply::Keys(keys))
                    .expect("one operation a thread");
            }
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(LINEAR, |_, lived: &ModelState| lived.history.is_consistent()),
            Property::sometimes(READ_BOTH, |_, lived: &ModelState| lived.read_both),
        ]
    }
}
