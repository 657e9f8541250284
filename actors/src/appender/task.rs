//! The appender's task, which commits one fenced batch at a time.

use std::{
    collections::{BTreeMap, HashMap},
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};

use futures_util::FutureExt;
use hubbub_jobs::Jobs;
use hubbub_protocol::{
    ids::{Epoch, ShardSeq},
    ports::Placement,
    shard::ShardId,
};
use hubbub_storage::{
    Activation, AppendBatch, AppendOutcome, ErrorChain, LogStore, NewEvent, ShardAppend, Store, StoreError,
};
use tokio::sync::{Notify, mpsc};
use tracing::{error, info, warn};

use super::{
    gather::{collect, next_job},
    job::{Append, BetweenBatches, Job, LINGER_APPENDS},
    load::Load,
    pace::Pace,
};
use crate::{env::Env, meter::Meters};

/// Pause between attempts to resolve a batch's outcome.
const RESOLVE_PAUSE: Duration = Duration::from_millis(100);
/// How long a batch is tried before its authors get `unavailable`. This limits time rather than attempts, because an
/// attempt on an unavailable database may connect twice or hang.
const BATCH_TIMEOUT: Duration = Duration::from_secs(5);
/// Minimum timeout for one attempt to resolve a batch, even past the deadline.
const RESOLVE_MIN: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy)]
struct Fence {
    epoch: Epoch,
    head: ShardSeq,
}

pub(super) struct Task {
    store: Arc<dyn Store>,
    placement: Arc<dyn Placement>,
    fences: HashMap<ShardId, Fence>,
    appended: Arc<AtomicU64>,
    batches: Arc<AtomicU64>,
    meters: Arc<Meters>,
    background: Jobs,
}

impl Task {
    pub(super) fn new(env: &Env, appended: Arc<AtomicU64>, batches: Arc<AtomicU64>) -> Self {
        let (store, placement, meters) = (env.store.clone(), env.ports.placement.clone(), env.meters.clone());
        Self { store, placement, fences: HashMap::new(), appended, batches, meters, background: env.jobs.clone() }
    }

    pub(super) async fn run(mut self, mut queue: mpsc::Receiver<Job>, commit_now: Arc<Notify>) {
        let mut after = Vec::new();
        let (mut pace, mut load) = (Pace::new(), Load::of_this_runtime());
        let mut left = None;
        while let Some(first) = next_job(&mut left, &mut queue).await {
            let may_linger = queue.len() < LINGER_APPENDS
                && matches!(&first, Job::Append(a) if a.may_linger && a.events.len() < LINGER_APPENDS);
            let linger = if may_linger { pace.linger(load.share()) } else { None };
            let waited = match linger {
                Some(linger) => tokio::time::timeout(linger, commit_now.notified()).await.is_err(),
                None => false,
            };
            let appends;
            (appends, left) = collect(first, &mut queue, &mut after);
            let events = appends.iter().map(|append| append.events.len()).sum();
            pace.note(events);
            if let (Some(linger), Some(last)) = (linger.filter(|_| waited), appends.last()) {
                pace.waited(linger, last.submitted_at);
            }
            if !appends.is_empty() {
                self.commit(appends).await;
            }
            self.finish(std::mem::take(&mut after)).await;
        }
    }

    async fn commit(&mut self, appends: Vec<Append>) {
        let (mut alive, failed): (Vec<_>, Vec<_>) =
            appends.into_iter().partition(|append| !append.failed.load(Ordering::Acquire));
        failed.iter().for_each(|append| append.room.failed());
        alive.retain(|append| {
            let ours = self.fences.get(&append.shard).is_some_and(|fence| fence.epoch == append.epoch);
            if !ours {
                fail(append);
            }
            ours
        });
        if alive.is_empty() {
            return;
        }
        let (batch, events) = self.batch(&mut alive);
        let begun = self.meters.stamp();
        let outcomes = self.append(&batch).await;
        let at = self.meters.stamp();
        self.meters.batch.observe(begun, at);
        self.batches.fetch_add(1, Ordering::Relaxed);
        let mut committed: HashMap<ShardId, bool> = HashMap::new();
        for (part, outcome) in batch.shards.iter().zip(outcomes) {
            committed.insert(part.shard, self.settle(part, outcome));
        }
        self.appended.fetch_add(events, Ordering::Relaxed);
        let mut rooms: HashMap<*const AtomicBool, usize> = HashMap::new();
        for append in &alive {
            if committed.get(&append.shard).copied().unwrap_or(false) {
                *rooms.entry(Arc::as_ptr(&append.failed)).or_default() += append.events.len();
            } else {
                fail(append);
            }
        }
        // Notify each room once, so that it delivers the batch together. The map's order depends on addresses, which
        // the simulation cannot reproduce.
        for append in &alive {
            if let Some(events) = rooms.remove(&Arc::as_ptr(&append.failed)) {
                append.room.committed(events, at);
            }
        }
    }

    /// Runs the between-batches jobs, combining all activations.
    async fn finish(&mut self, after: Vec<BetweenBatches>) {
        let shard_ids: Vec<ShardId> = after.iter().filter_map(BetweenBatches::activates).collect();
        let activated = if shard_ids.is_empty() { Ok(()) } else { self.activate(shard_ids).await };
        if let Err(error) = &activated {
            error!(error = %ErrorChain(error), "could not activate shards; their rooms cannot be loaded");
        }
        for done in after {
            // The receiver may be gone.
            match done {
                BetweenBatches::Barrier(done) => {
                    let _: Result<(), ()> = done.send(());
                }
                BetweenBatches::Activate(shard, done) => {
                    let epoch = self.fences.get(&shard).map(|fence| fence.epoch);
                    let result = if epoch.is_none() && activated.is_err() { Err(untaken()) } else { Ok(epoch) };
                    drop(done.send(result));
                }
                BetweenBatches::Release(shards, done) => {
                    for (shard, newer) in shards {
                        if newer
                            .is_none_or(|newer| self.fences.get(&shard).is_some_and(|fence| fence.epoch < newer))
                        {
                            self.fences.remove(&shard);
                        }
                    }
                    let _: Result<(), ()> = done.send(());
                }
            }
        }
    }

    /// Activates those of `shards` that the map assigns to this node and that are not active yet.
    async fn activate(&mut self, mut shards: Vec<ShardId>) -> Result<(), StoreError> {
        shards.sort_unstable();
        shards.dedup();
        shards.retain(|shard| !self.fences.contains_key(shard));
        if shards.is_empty() {
            return Ok(());
        }
        self.store.check_continuity().await?;
        let stored = self.store.fences(&shards).await?;
        let requests = shards.iter().zip(stored).map(|(shard, (epoch, _))| {
            let fresh = self.placement.fresh_epoch(*shard, epoch);
            async move { fresh.await.map(|fresh| (*shard, fresh)) }
        });
        let shard_ids: Vec<_> = futures_util::future::join_all(requests).await.into_iter().flatten().collect();
        let activations = self.store.activate(&shard_ids, self.placement.this_node()).await?;
        for ((shard, epoch), activation) in shard_ids.into_iter().zip(activations) {
            match activation {
                Activation::Active { head } => {
                    self.fences.insert(shard, Fence { epoch, head });
                }
                Activation::Superseded { epoch: holder } => {
                    warn!(shard = %shard, epoch = %holder, "shard {shard} was taken over by epoch {holder}");
                }
            }
        }
        Ok(())
    }

    fn batch(&self, appends: &mut [Append]) -> (AppendBatch, u64) {
        let mut parts: BTreeMap<ShardId, ShardAppend> = BTreeMap::new();
        let mut events = 0;
        for append in appends {
            let Some(fence) = self.fences.get(&append.shard) else {
                continue;
            };
            let part = parts.entry(append.shard).or_insert_with(|| ShardAppend {
                shard: append.shard,
                epoch: fence.epoch,
                old_head: fence.head,
                events: Vec::new(),
                effects: Vec::new(),
            });
            for (event, frame) in &append.events {
                let shard_seq = part.new_head().next();
                part.events.push(NewEvent::of(event, shard_seq, frame.payload_bytes()));
                events += 1;
            }
            part.effects.append(&mut append.effects);
        }
        (AppendBatch { shards: parts.into_values().collect() }, events)
    }

    async fn append(&self, batch: &AppendBatch) -> Vec<AppendOutcome> {
        let store: &dyn LogStore = &*self.store;
        let begun = tokio::time::Instant::now();
        let tried = std::panic::AssertUnwindSafe(store.append(batch)).catch_unwind().await;
        match tried {
            Ok(Ok(outcomes)) if !outcomes.contains(&AppendOutcome::Ambiguous) => return outcomes,
            Ok(Ok(_)) => warn!("batch outcome is unknown"),
            Ok(Err(error)) => error!(error = %ErrorChain(&error), "an append failed"),
            Err(_) => error!("the store panicked in an append"),
        }
        loop {
            let left = BATCH_TIMEOUT.saturating_sub(begun.elapsed());
            match tokio::time::timeout(left.max(RESOLVE_MIN), store.resolve(batch)).await {
                // Nothing was stored, and this node still owns the shards.
                Ok(Ok(outcomes))
                    if outcomes.iter().zip(&batch.shards).all(|(outcome, part)| is_unstored(outcome, part)) =>
                {
                    match store.append(batch).await {
                        Ok(outcomes) if !outcomes.contains(&AppendOutcome::Ambiguous) => return outcomes,
                        Ok(_) => warn!("outcome of a retried batch is unknown"),
                        Err(error) => warn!(error = %ErrorChain(&error), "batch retry failed"),
                    }
                }
                Ok(Ok(outcomes)) => return outcomes,
                Ok(Err(error)) => {
                    warn!(error = %ErrorChain(&error), "could not resolve a batch's outcome yet")
                }
                Err(_) => warn!("timed out resolving a batch's outcome"),
            }
            if begun.elapsed() + RESOLVE_PAUSE >= BATCH_TIMEOUT {
                return vec![AppendOutcome::Ambiguous; batch.shards.len()];
            }
            tokio::time::sleep(RESOLVE_PAUSE).await;
        }
    }

    /// Brings the fence up to date; returns whether the part is committed.
    fn settle(&mut self, part: &ShardAppend, outcome: AppendOutcome) -> bool {
        match outcome {
            AppendOutcome::Committed => {
                if let Some(fence) = self.fences.get_mut(&part.shard) {
                    fence.head = part.new_head();
                }
                if let Some(witness) = self.store.witness() {
                    witness.committed(part.shard, part.new_head());
                }
                self.background.committed(part);
                return true;
            }
            AppendOutcome::Conflict { head } if head == part.old_head => {}
            AppendOutcome::Conflict { head } => {
                error!(shard = %part.shard, stored = %head, ours = %part.old_head, "fence has an unexpected head");
                self.fences.remove(&part.shard);
            }
            AppendOutcome::Fenced { epoch } => {
                info!(shard = %part.shard, epoch = %epoch, "lost shard {} to epoch {epoch}", part.shard);
                self.fences.remove(&part.shard);
            }
            AppendOutcome::Ambiguous => drop(self.fences.remove(&part.shard)),
        }
        false
    }
}

/// Whether `part` was not stored, and could still be.
fn is_unstored(outcome: &AppendOutcome, part: &ShardAppend) -> bool {
    matches!(outcome, AppendOutcome::Conflict { head } if *head == part.old_head)
}

impl BetweenBatches {
    const fn activates(&self) -> Option<ShardId> {
        match self {
            Self::Activate(shard, _) => Some(*shard),
            Self::Barrier(_) | Self::Release(..) => None,
        }
    }
}

fn untaken() -> StoreError {
    let source = "the store did not answer".into();
    StoreError::Write { what: "a shard's new owner", source }
}

fn fail(append: &Append) {
    append.failed.store(true, Ordering::Release);
    append.room.failed();
}
