//! Reconnecting clients that send on a schedule: the load for reconnect storms.
//!
//! Only Hubbub has resumable sessions; other peers use [`clients`](crate::clients).

pub(crate) mod shared;

use std::{
    sync::{Arc, Mutex, PoisonError, atomic::Ordering},
    thread,
    time::{Duration, Instant},
};

use anyhow::{Context, Result};
use tokio::{sync::mpsc::channel, task::JoinSet, time::sleep};

use self::shared::{Counts, Shared, lock};
use crate::{
    ledger::{self, Ledger, Verdict},
    pacer,
    parallel::in_parallel,
    peer::hubbub::{HubbubPeer, Session},
    recorder::Recorder,
    resuming_client::{ClientConfig, ResumingClient},
    schedule::Schedule,
};

/// Sends queued per client: half a minute offline at 30 a second. Further sends are skipped.
const SENDS_MAX: usize = 1_024;
/// Extra wait after everything has arrived, to catch duplicates.
const SETTLE: Duration = Duration::from_millis(300);

/// Clients that have joined and are still idle.
#[derive(Debug)]
pub(crate) struct JoinedClients {
    peer: Arc<HubbubPeer>,
    rooms: Vec<Arc<str>>,
    /// The room of each client, and its session.
    assignments: Vec<(usize, Session)>,
}

#[derive(Debug)]
pub(crate) struct Participants {
    pub(crate) shared: Arc<Shared>,
    rooms: Vec<usize>,
    ledgers: Vec<Arc<Mutex<Ledger>>>,
    tasks: JoinSet<()>,
    clock: thread::JoinHandle<()>,
}

/// The result of a finished run.
#[derive(Debug)]
pub(crate) struct Outcome {
    pub(crate) verdict: Verdict,
    pub(crate) shared: Shared,
}

impl JoinedClients {
    /// Joins one client to each room in `assignments`, `at_once` at a time.
    pub(crate) async fn gather(
        peer: &Arc<HubbubPeer>,
        rooms: &[String],
        assignments: &[usize],
        at_once: usize,
    ) -> Result<Self> {
        let rooms: Vec<Arc<str>> = rooms.iter().map(|room| Arc::from(room.as_str())).collect();
        let places = places(assignments);
        let arrivals = in_parallel(assignments.len(), at_once, |number| {
            let (peer, room) = (Arc::clone(peer), Arc::clone(&rooms[assignments[number]]));
            let place = places[number];
            async move {
                let session = peer.identify(number, place, &room, None).await;
                session.with_context(|| format!("client {number} could not join"))
            }
        });
        let assignments = assignments.iter().copied().zip(arrivals.await?).collect();
        Ok(Self { peer: Arc::clone(peer), rooms, assignments })
    }

    /// Starts the clients, which send the messages of `schedule`.
    pub(crate) fn begin(self, schedule: Schedule) -> Result<Participants> {
        let shared = Arc::new(Shared {
            peer: self.peer,
            schedule,
            recorder: Mutex::new(Recorder::new()?),
            returns: Mutex::default(),
            counts: Counts::default(),
        });
        let (mut queues, mut ledgers, mut tasks) = (Vec::new(), Vec::new(), JoinSet::new());
        let rooms: Vec<usize> = self.assignments.iter().map(|(room, _)| *room).collect();
        let places = places(&rooms);
        for (number, (room, session)) in self.assignments.into_iter().enumerate() {
            let (queue, pending_sends) = channel(SENDS_MAX);
            let ledger = Arc::<Mutex<Ledger>>::default();
            let config = ClientConfig {
                number,
                place: places[number],
                room: Arc::clone(&self.rooms[room]),
                ledger: Arc::clone(&ledger),
                pending_sends,
                shared: Arc::clone(&shared),
            };
            queues.push(queue);
            ledgers.push(ledger);
            tasks.spawn(ResumingClient::new(config, session).run());
        }
        let state = Arc::clone(&shared);
        let keeper = thread::Builder::new().name("pacer".to_owned());
        let clock = keeper.spawn(move || pacer::keep_time(&state.schedule, &queues))?;
        Ok(Participants { shared, rooms, ledgers, tasks, clock })
    }
}

/// Assigns clients to nodes, round-robin within each room. Each room starts at a different node.
fn places(assignments: &[usize]) -> Vec<usize> {
    let mut next: Vec<usize> = (0..=assignments.iter().copied().max().unwrap_or_default()).collect();
    let place = |room: &usize| {
        next[*room] += 1;
        next[*room] - 1
    };
    assignments.iter().map(place).collect()
}

impl Participants {
    /// Waits up to `longest` for every message to reach everyone in its room, and then a little longer.
    pub(crate) async fn drain(&self, longest: Duration) {
        let schedule = &self.shared.schedule;
        let mut members = vec![0_u64; self.rooms.iter().max().map_or(0, |most| most + 1)];
        self.rooms.iter().for_each(|room| members[*room] += 1);
        let expected: u64 = (0..schedule.total()).map(|number| members[schedule.room(number)]).sum();
        let begun = Instant::now();
        let all = || lock(&self.shared.recorder).delivered() >= expected;
        while !all() && begun.elapsed() < longest {
            sleep(Duration::from_millis(20)).await;
        }
        sleep(SETTLE).await;
    }

    /// Clients that are currently disconnected.
    pub(crate) fn away(&self) -> usize {
        usize::try_from(self.shared.counts.away.load(Ordering::Relaxed)).unwrap_or(usize::MAX)
    }

    /// Ends the run and verifies what each client received.
    pub(crate) async fn finish(mut self) -> Result<Outcome> {
        self.tasks.shutdown().await;
        self.clock.join().map_err(|_| anyhow::anyhow!("the pacer panicked"))?;
        let ledgers = self.ledgers.into_iter().map(|ledger| {
            let ledger = Arc::into_inner(ledger).context("a client outlived the run")?;
            Ok(ledger.into_inner().unwrap_or_else(PoisonError::into_inner))
        });
        let ledgers: Vec<Ledger> = ledgers.collect::<Result<_>>()?;
        let shared = Arc::into_inner(self.shared).context("a client outlived the run")?;
        let sent: Vec<u32> = (0..shared.schedule.total()).collect();
        // Skipped sends count as lost and unanswered.
        let mut verdict = ledger::judge(&ledgers, |client| self.rooms[client], &shared.schedule, &sent, true);
        verdict.closed = shared.counts.away.load(Ordering::Relaxed);
        Ok(Outcome { verdict, shared })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_are_placed_round_robin_per_room() {
        assert_eq!(places(&[0, 1, 0, 1, 0, 2]), [0, 1, 1, 2, 2, 2]);
        assert_eq!(places(&[]), Vec::<usize>::new());
    }
}
