//! Deterministic simulation of nodes, clients and faults, on a virtual clock.
//!
//! Everything runs on one thread, and the clock jumps to the next timer when all tasks are idle, so a simulated minute
//! takes a few seconds. Messages between nodes have latency and are lost with their links. Faults are injected while
//! clients send, and the [`oracle`] checks deliveries and logs against the invariants. Finally all faults are cleared,
//! and the cluster must recover.
//!
//! [`seeds`] has the tests, and [`process`] makes a run reproducible.

mod nemesis;
mod oracle;
mod person;
mod process;
mod seeds;
mod tap;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use hubbub_actors::{Caller, room::NewPost};
use hubbub_protocol::ids::{CommunityId, MessageKey, RoomId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep, timeout};

use self::{oracle::Oracle, person::Person};
use super::{cluster::Nodes, dice::Dice};
use crate::support::World;

/// How long faults are injected, in simulated time.
const FAULT_DURATION: Duration = Duration::from_secs(30);
/// Time limit for full recovery after the last fault.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(20);
/// How often the logs are read.
const INSPECT_INTERVAL: Duration = Duration::from_millis(500);
/// The step by which the nodes' clocks advance.
const TICK: Duration = Duration::from_millis(10);
/// Where those clocks begin.
const BEGINNING_MS: u64 = 1_800_000_000_000;
/// The index of the user who gets kicked.
const VICTIM: usize = 1;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    Broken,
    Healing,
    Over,
}

struct State {
    phase: Phase,
    quiet: bool,
    /// How often `quiet` changed.
    changes: u64,
    isolated: BTreeSet<u64>,
    barred: bool,
    /// The number of kicks so far.
    removals: u64,
    unsettled: BTreeSet<usize>,
    /// The end of the latest time in which reads fail.
    reads_fail_until: Option<Instant>,
}

/// One run.
struct Trial {
    nodes: Nodes,
    count: u64,
    people: Vec<Caller>,
    community: CommunityId,
    rooms: Vec<RoomId>,
    oracle: Mutex<Oracle>,
    begun: Instant,
    state: Mutex<State>,
}

impl Trial {
    async fn new(dice: &mut Dice) -> Arc<Self> {
        let count = 3 + dice.below(3);
        let nodes = Nodes::new(u16::try_from(count).expect("a few")).await;
        let first = nodes.node(1);
        let mut people = Vec::new();
        for who in 0..4 + dice.below(4) {
            people.push(first.user(&format!("person-{who}")).await);
        }
        let (community, general) = first.community(people[0], &people[1..]).await;
        let mut rooms = vec![general];
        for number in 0..1 + dice.below(3) {
            rooms.push(first.public_room(people[0], community, &format!("room-{number}")).await);
        }
        for room in rooms.iter().chain([&community.log()]) {
            nodes.give(*room, 1 + dice.below(count));
        }
        nodes.lag(dice.fork());
        let unsettled = (0..people.len()).collect();
        let (phase, isolated) = (Phase::Broken, BTreeSet::new());
        let state = State {
            phase,
            quiet: false,
            changes: 0,
            isolated,
            barred: false,
            removals: 0,
            unsettled,
            reads_fail_until: None,
        };
        let (oracle, state) = (Mutex::new(Oracle::new()), Mutex::new(state));
        let trial = Self { nodes, count, people, community, rooms, oracle, begun: Instant::now(), state };
        trial.note(|| format!("{count} nodes, {} people, {} rooms", trial.people.len(), trial.rooms.len()));
        Arc::new(trial)
    }

    fn note(&self, what: impl FnOnce() -> String) {
        self.oracle.lock().note(&what());
    }

    fn node(&self, number: u64) -> &World {
        self.nodes.node(usize::try_from(number).expect("a few"))
    }

    /// A node that is not cut off.
    fn any_node(&self, dice: &mut Dice) -> u64 {
        let state = self.state.lock();
        let there: Vec<u64> = (1..=self.count).filter(|node| !state.isolated.contains(node)).collect();
        dice.pick(&there)
    }

    fn now_ms(&self) -> u64 {
        BEGINNING_MS + u64::try_from(self.begun.elapsed().as_millis()).expect("a minute")
    }

    fn phase(&self) -> Phase {
        self.state.lock().phase
    }

    fn is_isolated(&self, node: u64) -> bool {
        self.state.lock().isolated.contains(&node)
    }

    /// Whether a node may be cut off: a majority has to be left.
    fn isolates(&self, node: u64) -> bool {
        let mut state = self.state.lock();
        (state.isolated.len() as u64 + 1) * 2 < self.count && state.isolated.insert(node)
    }

    fn rejoins(&self, node: u64) {
        self.state.lock().isolated.remove(&node);
    }

    fn something_is_broken(&self, broken: bool) {
        let mut state = self.state.lock();
        (state.quiet, state.changes) = (!broken, state.changes + 1);
    }

    fn is_quiet(&self) -> bool {
        self.state.lock().quiet
    }

    fn changes(&self) -> u64 {
        self.state.lock().changes
    }

    fn bar(&self, barred: bool) {
        let mut state = self.state.lock();
        state.barred = barred;
        state.removals += u64::from(barred);
    }

    /// How often a user was kicked. A kick ends the connection's subscriptions, even if the user rejoins.
    fn removals(&self, who: usize) -> u64 {
        if who == VICTIM { self.state.lock().removals } else { 0 }
    }

    fn is_barred(&self, who: usize) -> bool {
        who == VICTIM && self.state.lock().barred
    }

    fn settled(&self, who: usize) {
        self.state.lock().unsettled.remove(&who);
    }

    /// The newest seq of each room. Checks the events that are new in the store.
    fn inspect(&self) -> BTreeMap<RoomId, u64> {
        let mut oracle = self.oracle.lock();
        self.rooms.iter().map(|room| (*room, oracle.catch_up(&self.nodes.store, *room))).collect()
    }

    /// A message key from the seeded generator.
    fn key(&self, dice: &mut Dice) -> MessageKey {
        let mut random = [0; 10];
        random[..8].copy_from_slice(&dice.throw().to_le_bytes());
        MessageKey(uuid::Builder::from_unix_timestamp_millis(self.now_ms(), &random).into_uuid())
    }

    /// Checks that every node accepts a message for every room.
    async fn probe(&self, mut dice: Dice) {
        for node in 1..=self.count {
            for room in &self.rooms {
                let text = format!("probe of {room} through {node}");
                let key = self.key(&mut dice);
                self.oracle.lock().tries(&text);
                let sent = loop {
                    let post = NewPost {
                        key,
                        text: text.clone(),
                        reply_to: None,
                        files: vec![],
                        retry: true,
                        extras: None,
                    };
                    match self.node(node).hub.rooms().post(self.people[0], *room, post).await {
                        Ok(sent) => break sent.seq.0,
                        Err(_) => sleep(Duration::from_millis(250)).await,
                    }
                };
                self.oracle.lock().acknowledged(&self.nodes.store, *room, sent, &text);
            }
        }
    }
}

#[derive(Default, Serialize, Deserialize)]
struct Outcome {
    broken: Vec<String>,
    acked: usize,
    delivered: u64,
    healed_in: Duration,
}

async fn run(seed: u64) -> Outcome {
    let mut dice = Dice::new(seed);
    let trial = Trial::new(&mut dice).await;
    let clocks = trial.clone();
    tokio::spawn(async move {
        loop {
            sleep(TICK).await;
            clocks.nodes.node(1).advance(10);
        }
    });
    let mut cursors = Vec::new();
    for who in 0..trial.people.len() {
        let person = Person::new(trial.clone(), who, dice.fork());
        cursors.push(person.cursors());
        tokio::spawn(person.live());
    }
    let nemeses = [
        tokio::spawn(nemesis::strike(trial.clone(), dice.fork())),
        tokio::spawn(nemesis::move_rooms(trial.clone(), dice.fork())),
        tokio::spawn(nemesis::kick(trial.clone(), dice.fork())),
    ];
    while trial.begun.elapsed() < FAULT_DURATION {
        sleep(INSPECT_INTERVAL).await;
        trial.inspect();
    }
    trial.state.lock().phase = Phase::Healing;
    // Each nemesis clears its faults before it ends.
    for nemesis in nemeses {
        if timeout(RECOVERY_TIMEOUT * 2, nemesis).await.is_err() {
            trial.oracle.lock().broken("somebody cannot be let in again, or a room cannot be moved".into());
        }
    }
    let mended = Instant::now();
    trial.note(|| "all is mended".into());
    let has_all = || {
        let heads = trial.inspect();
        let behind = |at: usize| {
            let seen = cursors[at].lock();
            heads.iter().any(|(room, head)| seen.get(room) != Some(head))
        };
        (0..cursors.len()).filter(|at| behind(*at)).collect::<Vec<_>>()
    };
    let healing = async {
        trial.probe(dice.fork()).await;
        while !trial.state.lock().unsettled.is_empty() || !has_all().is_empty() {
            sleep(Duration::from_millis(50)).await;
        }
    };
    if timeout(RECOVERY_TIMEOUT, healing).await.is_err() {
        let (behind, waiting) = (has_all(), trial.state.lock().unsettled.clone());
        let what =
            format!("{RECOVERY_TIMEOUT:?} after the last fault {behind:?} miss events, {waiting:?} an answer");
        trial.oracle.lock().broken(what);
    }
    let healed_in = mended.elapsed();
    trial.inspect();
    trial.state.lock().phase = Phase::Over;
    let mut oracle = trial.oracle.lock();
    oracle.reread(&trial.nodes.store);
    let broken = std::mem::take(&mut oracle.broken);
    Outcome { broken, acked: oracle.acked.len(), delivered: oracle.delivered, healed_in }
}
