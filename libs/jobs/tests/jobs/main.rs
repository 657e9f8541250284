//! Runners of several nodes over one store in memory, with a clock that jumps to the next timer.

#![allow(clippy::unwrap_used, reason = "a test stops at the first thing that is not as it must be")]

mod followers;
mod schedules;
mod stored;

use std::{sync::Arc, time::Duration};

use hubbub_jobs::{Jobs, KindStatus, Runner};
use hubbub_protocol::{
    ids::{Epoch, NodeId, TsidGenerator},
    peer::BoxFuture,
    ports::{Clock, Ownership, Placement},
    shard::{ShardBits, ShardId},
    time::Timestamp,
};
use hubbub_storage::MemStore;
use parking_lot::Mutex;
use tokio::{task::JoinHandle, time::Instant};
use tokio_util::sync::CancellationToken;

#[derive(Debug)]
struct TokioClock(Instant);

impl Clock for TokioClock {
    fn now(&self) -> Timestamp {
        Timestamp(1_800_000_000_000).plus_ms(self.0.elapsed().as_millis().try_into().unwrap())
    }
}

/// A node that owns the only shard.
#[derive(Debug)]
struct Owner(NodeId);

impl Placement for Owner {
    fn this_node(&self) -> NodeId {
        self.0
    }
    fn shard_bits(&self) -> ShardBits {
        ShardBits::new(0)
    }
    fn ownership(&self, _: ShardId) -> Ownership {
        Ownership { owner: self.0, epoch: Epoch(1), moving: false }
    }
    fn map_version(&self) -> u64 {
        1
    }
    fn live_peers(&self) -> Arc<[NodeId]> {
        Arc::default()
    }
    fn fresh_epoch(&self, _: ShardId, _: Epoch) -> BoxFuture<Option<Epoch>> {
        Box::pin(std::future::ready(None))
    }
}

/// What handlers have done.
type Log = Arc<Mutex<Vec<u64>>>;

struct Cluster {
    store: Arc<MemStore>,
    clock: Arc<TokioClock>,
    log: Log,
}

struct Node {
    jobs: Jobs,
    task: JoinHandle<()>,
    stopping: CancellationToken,
}

impl Cluster {
    fn new() -> Self {
        Self { store: Arc::default(), clock: Arc::new(TokioClock(Instant::now())), log: Log::default() }
    }

    fn start(&self, number: u16, register: impl FnOnce(&mut Runner, &Jobs, &Log)) -> Node {
        let (placement, ids) = (Arc::new(Owner(NodeId(number.into()))), Arc::new(TsidGenerator::new(number)));
        let jobs = Jobs::new(self.store.clone(), self.clock.clone(), placement, ids);
        let (mut runner, stopping) = (Runner::new(&jobs), CancellationToken::new());
        register(&mut runner, &jobs, &self.log);
        Node { task: tokio::spawn(runner.run(stopping.clone())), jobs, stopping }
    }

    /// The log after so many more seconds.
    async fn after(&self, seconds: u64) -> Vec<u64> {
        tokio::time::sleep(Duration::from_secs(seconds)).await;
        self.log.lock().clone()
    }
}

impl Node {
    async fn status(&self, kind: &str) -> KindStatus {
        self.jobs.read_status().await.unwrap().into_iter().find(|status| status.kind == kind).unwrap()
    }
}
