//! Collects the kinds of work of a node, and runs each in tasks of its own.

use std::{fmt, sync::Arc, time::Duration};

use futures_util::{FutureExt as _, future::BoxFuture};
use hubbub_protocol::time::Timestamp;
use hubbub_storage::{Store, StoreError};
use tokio::{task::JoinSet, time::Instant};
use tokio_util::sync::CancellationToken;

use crate::{
    attempt::Work,
    error::{JobError, catch_panic},
    handle::Jobs,
    kind::{Backoff, Payload, Periodic, Queue, Shape},
    meter::Meter,
    worker::Worker,
};

/// How often the store is asked which kinds have due jobs, and how often for the backlogs that metrics show.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const BACKLOGS_INTERVAL: Duration = Duration::from_secs(5);
/// How often the schedules of periodic jobs are checked.
const SCHEDULE_INTERVAL: Duration = Duration::from_mins(10);
/// The pauses after failed rounds of a loop.
const ROUND_BACKOFF: Backoff = Backoff { first: Duration::from_secs(1), max: Duration::from_secs(5) };
/// How often old rows are deleted, how many in one transaction, and the pause that lets other writers in between.
const PRUNE_INTERVAL: Duration = Duration::from_mins(10);
const PRUNE_AT_ONCE: usize = 2_000;
const PRUNE_PAUSE: Duration = Duration::from_millis(100);
/// How long a job that was given up can be retried.
const GIVEN_UP_KEPT: Duration = Duration::from_hours(14 * 24);

type Round = Box<dyn Fn() -> BoxFuture<'static, Result<Duration, JobError>> + Send + Sync>;

/// Deletes up to a given number of rows older than a given time, and returns how many.
type Prune = for<'a> fn(&'a dyn Store, Timestamp, usize) -> BoxFuture<'a, Result<u64, StoreError>>;

/// Each handler gets a clone of the service that it was registered with.
pub struct Runner {
    jobs: Jobs,
    workers: Vec<Arc<Worker>>,
    loops: Vec<(Arc<Meter>, Round)>,
}

impl fmt::Debug for Runner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Runner").field("workers", &self.workers).finish_non_exhaustive()
    }
}

impl Runner {
    /// A runner that has only its own upkeep to do.
    #[must_use]
    pub fn new(jobs: &Jobs) -> Self {
        let mut runner = Self { jobs: jobs.clone(), workers: Vec::new(), loops: Vec::new() };
        runner.prune("prune_jobs", GIVEN_UP_KEPT, |store, before, limit| store.prune_jobs(before, limit));
        runner.repeat("count_jobs", jobs, |jobs: Jobs| async move {
            jobs.read_status().await?;
            Ok(jobs.0.placement.shared_pause(BACKLOGS_INTERVAL))
        });
        runner
    }

    fn register(&self, name: &'static str, shape: Shape, periodic_key: Option<String>) -> Arc<Meter> {
        let meter = self.jobs.meter(name);
        let mut state = meter.state.lock();
        (state.shape, state.periodic_key) = (Some(shape), periodic_key);
        drop(state);
        meter
    }

    fn add_worker(
        &mut self,
        queue: Queue,
        periodic: Option<Periodic>,
        handler: Box<dyn Fn(String) -> Work + Send + Sync>,
    ) {
        let shape = if periodic.is_some() { Shape::Periodic } else { Shape::Queue };
        self.register(queue.name, shape, periodic.as_ref().map(|periodic| periodic.key.clone()));
        self.workers.push(Arc::new(Worker { jobs: self.jobs.clone(), queue, periodic, handler }));
    }

    /// Runs the stored jobs of one kind.
    pub fn queue<S, P, F>(&mut self, service: &S, handler: fn(S, P) -> F)
    where
        S: Clone + Send + Sync + 'static,
        P: Payload,
        F: Future<Output = Result<(), JobError>> + Send + 'static,
    {
        let service = service.clone();
        let attempt = move |payload: String| {
            let service = service.clone();
            Box::pin(async move {
                let unreadable = |_| JobError::transient("this release cannot read the job: upgrade all nodes");
                let payload = serde_json::from_str(&payload).map_err(unreadable)?;
                handler(service, payload).await.map(|()| None)
            }) as Work
        };
        self.add_worker(P::QUEUE, None, Box::new(attempt));
    }

    /// Runs a job at intervals, once in the cluster. The handler may return a shorter pause than the usual one.
    pub fn periodic<S, F>(&mut self, periodic: Periodic, service: &S, handler: fn(S) -> F)
    where
        S: Clone + Send + Sync + 'static,
        F: Future<Output = Result<Option<Duration>, JobError>> + Send + 'static,
    {
        let (service, every) = (service.clone(), periodic.every);
        let attempt = move |_| {
            let service = service.clone();
            Box::pin(async move { Ok(Some(handler(service).await?.unwrap_or(every).min(every))) }) as Work
        };
        let queue = Queue { backoff: periodic.backoff, ..Queue::new(periodic.name, 1) };
        self.add_worker(queue, Some(periodic), Box::new(attempt));
    }

    /// Deletes the rows that are older than `kept` every ten minutes, once in the cluster.
    pub fn prune(&mut self, name: &'static str, kept: Duration, prune: Prune) {
        let service = (self.jobs.clone(), i64::try_from(kept.as_millis()).unwrap_or(i64::MAX), prune);
        self.periodic(Periodic::new(name, PRUNE_INTERVAL), &service, |(jobs, kept_ms, prune)| async move {
            let before = jobs.now().plus_ms(-kept_ms);
            while prune(&*jobs.0.store, before, PRUNE_AT_ONCE).await? >= PRUNE_AT_ONCE as u64 {
                tokio::time::sleep(PRUNE_PAUSE).await;
            }
            Ok(None)
        });
    }

    /// Runs rounds on this node. Each returns the pause before the next, which [`Meter::wake`] cuts short.
    pub fn repeat<S, F>(&mut self, name: &'static str, service: &S, round: fn(S) -> F)
    where
        S: Clone + Send + Sync + 'static,
        F: Future<Output = Result<Duration, JobError>> + Send + 'static,
    {
        let (meter, service) = (self.register(name, Shape::Loop, None), service.clone());
        self.loops.push((meter, Box::new(move || round(service.clone()).boxed())));
    }

    /// Makes attempts at stored jobs, one after another, until none is due. For tests, which move the clock themselves.
    ///
    /// # Errors
    /// Those of the store.
    pub async fn run_due(&self) -> Result<(), StoreError> {
        let mut workers = self.workers.iter();
        while let Some(worker) = workers.clone().next() {
            match worker.lease(1).await?.pop() {
                Some(job) => {
                    worker.clone().attempt(job, CancellationToken::new()).await;
                    workers = self.workers.iter();
                }
                None => _ = workers.next(),
            }
        }
        Ok(())
    }

    /// Runs everything until the node stops. Dropping the future ends all work at once, as a crash would.
    pub async fn run(self, stopping: CancellationToken) {
        let mut tasks = JoinSet::new();
        for worker in &self.workers {
            tasks.spawn(worker.clone().run(stopping.clone()));
        }
        let dispatcher = Arc::new(Dispatcher {
            jobs: self.jobs.clone(),
            workers: self.workers.clone(),
            scheduled_at: None.into(),
        });
        let mut runner = self;
        runner.repeat("dispatch_jobs", &dispatcher, Dispatcher::round);
        for (meter, round) in runner.loops {
            tasks.spawn(stopping.clone().run_until_cancelled_owned(repeat(meter, round)).map(drop));
        }
        while tasks.join_next().await.is_some() {}
    }
}

async fn repeat(meter: Arc<Meter>, round: Round) {
    let mut failures = 0;
    loop {
        match catch_panic(async { round().await }).await {
            Ok(pause) => {
                failures = 0;
                meter.round_succeeded();
                tokio::task::yield_now().await;
                if !pause.is_zero() {
                    let _ = tokio::time::timeout(pause, meter.wake.notified()).await;
                }
            }
            Err(error) => {
                failures += 1;
                meter.round_failed(&error);
                tokio::time::sleep(ROUND_BACKOFF.after(failures)).await;
            }
        }
    }
}

/// Wakes the workers whose jobs are due, with one statement for all of them.
struct Dispatcher {
    jobs: Jobs,
    workers: Vec<Arc<Worker>>,
    scheduled_at: tokio::sync::Mutex<Option<Instant>>,
}

impl Dispatcher {
    async fn round(self: Arc<Self>) -> Result<Duration, JobError> {
        let kinds: Vec<String> = self.workers.iter().map(|worker| worker.queue.name.to_owned()).collect();
        for kind in self.jobs.0.store.due_job_kinds(&kinds, self.jobs.now()).await? {
            self.jobs.wake(&kind);
        }
        let mut scheduled_at = self.scheduled_at.lock().await;
        if scheduled_at.is_none_or(|at| at.elapsed() >= SCHEDULE_INTERVAL) {
            for worker in &self.workers {
                worker.schedule(scheduled_at.is_none()).await?;
            }
            *scheduled_at = Some(Instant::now());
            return Ok(Duration::ZERO);
        }
        Ok(self.jobs.0.placement.shared_pause(POLL_INTERVAL))
    }
}
