//! The appender commits accepted events in fenced batches and notifies their rooms.
//!
//! An appender serves a fixed set of shards and has one batch in flight. An append that finds it idle is committed at
//! once, and whatever arrives meanwhile makes up the next batch. A commit of one or two events costs as much as one of
//! a hundred, so on a busy node a batch *lingers* for more appends, as long as [`pace::Pace::linger`] says.
//!
//! # Invariants
//!
//! * A shard's appends are committed in submission order, and only under the epoch that their room was loaded under, so
//!   an event accepted before a shard was lost is never stored afterwards.
//! * After one append of a room has failed, none of that activation's later ones is tried: its seqs
//!   would leave a gap.
//! * A room receives `Committed` only after the store confirms the commit.
//!
//! # Failure
//!
//! When a batch's outcome is unknown, the appender polls [`hubbub_storage::LogStore::resolve`] and resends the unstored
//! parts once, which is safe because the batch is immutable. A fenced shard is released; its rooms reload, and
//! reactivate it at a fresh epoch if this node still owns it.

mod gather;
mod job;
mod load;
mod pace;
mod task;

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use futures_util::future::join_all;
use hubbub_protocol::{ids::Epoch, shard::ShardId};
use hubbub_storage::StoreError;
use tokio::sync::{Notify, mpsc, oneshot};

pub use self::job::{APPENDER_QUEUE_MAX, Append};
use self::{
    job::{BetweenBatches, Job, LINGER_APPENDS},
    task::Task,
};
use crate::env::Env;

/// A handle to an appender.
#[derive(Debug, Clone)]
pub struct Appender {
    jobs: mpsc::Sender<Job>,
    /// Ends the lingering of a batch.
    commit_now: Arc<Notify>,
    appended: Arc<AtomicU64>,
    batches: Arc<AtomicU64>,
}

impl Appender {
    /// Starts the appender's task, which ends once all handles are dropped and all appends have settled.
    #[must_use]
    fn start(env: &Env) -> Self {
        let (jobs, queue) = mpsc::channel(APPENDER_QUEUE_MAX);
        let (appended, batches) = (Arc::new(AtomicU64::new(0)), Arc::new(AtomicU64::new(0)));
        let commit_now = Arc::new(Notify::new());
        let appender =
            Self { jobs, commit_now: commit_now.clone(), appended: appended.clone(), batches: batches.clone() };
        tokio::spawn(Task::new(env, appended, batches).run(queue, commit_now));
        appender
    }

    /// Submits `append`, or returns it if the queue is full.
    pub fn submit(&self, append: Box<Append>) -> Result<(), Box<Append>> {
        let is_urgent = !append.may_linger;
        self.jobs.try_send(Job::Append(append)).map_err(|refused| match refused.into_inner() {
            Job::Append(append) => append,
            Job::BetweenBatches(_) => unreachable!("an append was handed in"),
        })?;
        if is_urgent {
            self.commit_now.notify_one();
        } else if self.waiting() >= LINGER_APPENDS {
            // If no batch is lingering yet, the next append notifies again.
            self.commit_now.notify_waiters();
        }
        Ok(())
    }

    /// Whether the queue is full.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.jobs.capacity() == 0
    }

    /// The queue length, at most [`APPENDER_QUEUE_MAX`].
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.jobs.max_capacity() - self.jobs.capacity()
    }

    /// Waits until all earlier appends have settled.
    pub async fn barrier(&self) {
        let (done, wait) = oneshot::channel();
        if self.jobs.send(Job::BetweenBatches(BetweenBatches::Barrier(done))).await.is_ok() {
            self.commit_now.notify_one();
            // The appender drops a barrier only when it is gone, and then nothing is in flight.
            let _ = wait.await;
        }
    }

    /// Records this node as the owner of `shard` in the store, if the map agrees. Returns the epoch, or `None` if
    /// another node has a newer one. Earlier appends settle first, and previous owners are fenced.
    ///
    /// # Errors
    /// [`StoreError`].
    pub async fn activate(&self, shard: ShardId) -> Result<Option<Epoch>, StoreError> {
        let (done, wait) = oneshot::channel();
        if self.jobs.send(Job::BetweenBatches(BetweenBatches::Activate(shard, done))).await.is_err() {
            return Ok(None);
        }
        self.commit_now.notify_one();
        wait.await.unwrap_or(Ok(None))
    }

    /// Releases shards; where an epoch is given, only if held under an older one. The job is queued immediately if
    /// there is space. When the future resolves, earlier appends have settled and no event accepted earlier can be
    /// stored.
    pub fn release(&self, shards: Vec<(ShardId, Option<Epoch>)>) -> impl Future<Output = ()> + Send + use<> {
        let (done, wait) = oneshot::channel();
        let refused = self.jobs.try_send(Job::BetweenBatches(BetweenBatches::Release(shards, done))).err();
        self.commit_now.notify_one();
        let (jobs, commit_now) = (self.jobs.clone(), self.commit_now.clone());
        async move {
            let sent = match refused {
                None => true,
                Some(refused) => jobs.send(refused.into_inner()).await.is_ok(),
            };
            if sent {
                commit_now.notify_one();
                // A dropped sender means that the appender is gone, with nothing in flight.
                let _ = wait.await;
            }
        }
    }

    /// Events appended and batches committed since the start.
    #[must_use]
    pub fn counts(&self) -> (u64, u64) {
        (self.appended.load(Ordering::Relaxed), self.batches.load(Ordering::Relaxed))
    }
}

/// Shards to release. With an epoch, only an older activation is released.
pub type ShardsToRelease = BTreeMap<ShardId, Option<Epoch>>;

/// A node's appenders. Shards are assigned by their number modulo the appender count.
#[derive(Debug)]
pub struct Appenders {
    all: Vec<Appender>,
}

impl Appenders {
    /// Starts the configured number of appenders.
    #[must_use]
    pub fn start(env: &Env) -> Self {
        let all = (0..env.config.appenders.max(1)).map(|_| Appender::start(env)).collect();
        Self { all }
    }

    fn number(&self, shard: ShardId) -> usize {
        usize::try_from(shard.0).unwrap_or(0) % self.all.len()
    }

    /// The appender of a shard.
    #[must_use]
    pub fn of(&self, shard: ShardId) -> &Appender {
        &self.all[self.number(shard)]
    }

    /// Waits until earlier appends have settled in all appenders.
    pub async fn barrier(&self) {
        for appender in &self.all {
            appender.barrier().await;
        }
    }

    /// Starts releasing shards; resolves once their appends have settled.
    pub fn release(&self, shards: &ShardsToRelease) -> impl Future<Output = ()> + Send + use<> {
        let of = |number: usize| -> Vec<(ShardId, Option<Epoch>)> {
            let its = shards.iter().filter(|(shard, _)| self.number(**shard) == number);
            its.map(|(shard, newer)| (*shard, *newer)).collect()
        };
        let parts = self.all.iter().enumerate().map(|(number, appender)| (appender, of(number)));
        let released: Vec<_> = parts
            .filter(|(_, shards)| !shards.is_empty())
            .map(|(appender, shards)| appender.release(shards))
            .collect();
        async move { drop(join_all(released).await) }
    }

    /// The number of queued appends.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.all.iter().map(Appender::waiting).sum()
    }

    /// Events appended and batches committed since the start.
    #[must_use]
    pub fn counts(&self) -> (u64, u64) {
        self.all.iter().map(Appender::counts).fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1))
    }
}
