//! A bounded connection pool. Callers wait for a connection in order, for at most [`WAIT_MAX`].
//!
//! Work runs in its own task, so it completes even if the caller is cancelled; the connection returns to the pool only
//! after the server has answered.
//!
//! # Failure
//!
//! A firewall may drop an idle connection without telling either end. So an idle connection is pinged before it is used,
//! and long-running work is checked from another connection ([`watch`]). When one connection turns out to be dead, all
//! that have not answered since are dropped, too.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use parking_lot::Mutex;
use sqlx::{Connection, PgConnection};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::{
    failure::WorkError,
    hosts::Hosts,
    position,
    session::{Session, no_answer},
    watch,
};
use crate::{pool::PoolStatus, witness::Witness};

/// Longest wait for a connection when all are in use.
const WAIT_MAX: Duration = Duration::from_secs(10);
/// How long an idle connection may take to answer a ping.
const PING_TIMEOUT: Duration = Duration::from_secs(1);
/// How long the check of a new connection may take.
const CHECK_TIMEOUT: Duration = Duration::from_secs(4);
/// Pause between connection attempts.
const CONNECT_PAUSE: Duration = Duration::from_millis(100);
/// How long to wait for sessions of lost connections to end, and how often to check.
const END_TIMEOUT: Duration = Duration::from_secs(1);
const END_PAUSE: Duration = Duration::from_millis(10);
/// Longest wait for running work when the pool is closed.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(15);

/// Work on a connection.
pub(super) trait Work<T>: Send + 'static {
    /// Whether its statements are [planned once](crate::sql::statement::Statement::planned_once).
    fn plans_once(&self) -> bool {
        false
    }

    fn run(self, connection: &mut PgConnection) -> impl Future<Output = Result<T, WorkError>> + Send;
}

#[derive(Debug, Default)]
struct Counts {
    open: AtomicUsize,
    waits: AtomicU64,
    waited_us: AtomicU64,
    lost: AtomicU64,
}

/// When a connection was last found dead. Others that have not responded since are assumed dead too. Shared by a
/// store's pools.
#[derive(Debug, Default)]
pub(super) struct Outage(Mutex<Option<Instant>>);

impl Outage {
    /// A request sent at `requested_at` never reached the server.
    fn record(&self, requested_at: Instant) {
        let mut since = self.0.lock();
        *since = (*since).max(Some(requested_at));
    }

    fn affects(&self, session: &Session) -> bool {
        self.0.lock().is_some_and(|since| session.last_answer < since)
    }
}

#[derive(Debug)]
struct Inner {
    name: &'static str,
    max: usize,
    options: Hosts,
    /// How long a request keeps trying to connect while the server is unreachable. Its time in the queue counts, or
    /// the waits of queued requests would add up.
    retry_connect: Duration,
    /// A connection that has been idle for longer is pinged before it is used.
    trusted_idle: Duration,
    outage: Arc<Outage>,
    watch: watch::Watch,
    /// For a pool that writes.
    witness: Option<Arc<Witness>>,
    permits: Arc<Semaphore>,
    idle: Mutex<Vec<Session>>,
    /// Names of sessions whose connection was lost; they may still be running on the server.
    orphaned: Mutex<Vec<String>>,
    counts: Counts,
}

/// A bounded connection pool. Clones share it.
#[derive(Debug, Clone)]
pub(super) struct Pool(Arc<Inner>);

impl Pool {
    pub(super) fn new(
        name: &'static str,
        options: Hosts,
        max: usize,
        (retry_connect, trusted_idle): (Duration, Duration),
        outage: &Arc<Outage>,
        witness: Option<Arc<Witness>>,
    ) -> Self {
        let outage = outage.clone();
        let permits = Arc::new(Semaphore::new(max));
        let (idle, orphaned, counts) = (Mutex::default(), Mutex::default(), Counts::default());
        Self(Arc::new(Inner {
            name,
            max,
            options,
            retry_connect,
            trusted_idle,
            outage,
            watch: watch::Watch::default(),
            witness,
            permits,
            idle,
            orphaned,
            counts,
        }))
    }

    pub(super) fn status(&self) -> PoolStatus {
        let Inner { name, max, counts, idle, .. } = &*self.0;
        PoolStatus {
            name,
            max: *max,
            open: counts.open.load(Ordering::Relaxed),
            idle: idle.lock().len(),
            waits: counts.waits.load(Ordering::Relaxed),
            waited_ms: counts.waited_us.load(Ordering::Relaxed) / 1_000,
            lost: counts.lost.load(Ordering::Relaxed),
        }
    }

    /// The options used to open its connections.
    pub(super) fn options(&self) -> &Hosts {
        &self.0.options
    }

    /// Waits for a permit to use a connection.
    pub(super) async fn acquire(&self) -> Result<Permit, WorkError> {
        self.acquire_since(Instant::now()).await
    }

    /// The same, for another attempt at a request that was made at `requested`.
    pub(super) async fn acquire_since(&self, requested: Instant) -> Result<Permit, WorkError> {
        let permits = self.0.permits.clone();
        if let Ok(permit) = permits.clone().try_acquire_owned() {
            return Ok(Permit { pool: self.0.clone(), permit, requested });
        }
        self.0.counts.waits.fetch_add(1, Ordering::Relaxed);
        let begun = Instant::now();
        let permit = tokio::time::timeout(WAIT_MAX, permits.acquire_owned()).await;
        let waited_us = u64::try_from(begun.elapsed().as_micros()).unwrap_or(u64::MAX);
        self.0.counts.waited_us.fetch_add(waited_us, Ordering::Relaxed);
        match permit {
            Ok(Ok(permit)) => Ok(Permit { pool: self.0.clone(), permit, requested }),
            Ok(Err(_)) => Err(sqlx::Error::PoolClosed.into()),
            Err(_) => Err(WorkError::Failed(
                format!("all {} connections of the {} were at work for {WAIT_MAX:?}", self.0.max, self.0.name)
                    .into(),
            )),
        }
    }

    /// Runs `work` on the next free connection.
    pub(super) async fn run<T: Send + 'static>(&self, work: impl Work<T>) -> Result<T, WorkError> {
        self.acquire().await?.run(work).await
    }

    /// Names of sessions that may still be running on the server although their connections are lost.
    pub(super) fn orphaned(&self) -> Vec<String> {
        self.0.orphaned.lock().clone()
    }

    pub(super) async fn close(&self) {
        let everyone = u32::try_from(self.0.max).unwrap_or(u32::MAX);
        // Work that takes longer is cut off when the process exits.
        let _ = tokio::time::timeout(CLOSE_TIMEOUT, self.0.permits.acquire_many(everyone)).await;
        self.0.permits.close();
        let idle = std::mem::take(&mut *self.0.idle.lock());
        for session in idle {
            self.0.counts.open.fetch_sub(1, Ordering::Relaxed);
            let _ = session.connection.close().await;
        }
    }
}

/// A permit to use a connection.
#[derive(Debug)]
pub(super) struct Permit {
    pool: Arc<Inner>,
    permit: OwnedSemaphorePermit,
    /// When its request was made.
    pub(super) requested: Instant,
}

impl Permit {
    /// Runs `work` to completion, even if the caller is cancelled.
    pub(super) async fn run<T: Send + 'static>(self, work: impl Work<T>) -> Result<T, WorkError> {
        let Self { pool, permit, requested } = self;
        let task = tokio::spawn(async move {
            let done = pool.run(work, requested).await;
            drop(permit);
            done
        });
        task.await.unwrap_or_else(|panicked| Err(WorkError::Failed(panicked.into())))
    }
}

impl Inner {
    async fn run<T>(self: &Arc<Self>, work: impl Work<T>, requested: Instant) -> Result<T, WorkError> {
        let plans_once = work.plans_once();
        let session = self.session(requested, plans_once).await?;
        let mut lease = Lease { pool: self.clone(), session: Some(session) };
        let Some(session) = lease.session.as_mut() else { unreachable!("it was just lent") };
        let (requested_at, name) = (Instant::now(), session.name.clone());
        let working = async {
            session.set_planning(plans_once).await?;
            work.run(&mut session.connection).await
        };
        let done = tokio::select! {
            biased;
            done = working => done,
            lost = self.watch.wait_until_lost(&self.options, &name) => {
                if lost.is_network() {
                    self.outage.record(requested_at);
                }
                return Err(lost.into());
            }
        };
        if !done.as_ref().is_err_and(WorkError::breaks_connection) {
            lease.release();
        }
        done
    }

    /// The most recently used idle session, preferring one that already has the right planning mode.
    fn take_idle(&self, plans_once: bool) -> Option<Session> {
        let mut idle = self.idle.lock();
        match idle.iter().rposition(|session| session.plans_once == plans_once) {
            Some(at) => Some(idle.remove(at)),
            None => idle.pop(),
        }
    }

    async fn session(&self, requested: Instant, plans_once: bool) -> Result<Session, WorkError> {
        self.witness.as_deref().map_or(Ok(()), Witness::ensure_intact)?;
        loop {
            let Some(mut session) = self.take_idle(plans_once) else { break };
            let requested_at = Instant::now();
            if !self.outage.affects(&session) {
                if session.last_answer.elapsed() < self.trusted_idle {
                    return Ok(session);
                }
                match tokio::time::timeout(PING_TIMEOUT, session.connection.ping()).await {
                    Ok(Ok(())) => return Ok(session),
                    Ok(Err(_)) => {}
                    Err(_) => self.outage.record(requested_at),
                }
            }
            self.counts.open.fetch_sub(1, Ordering::Relaxed);
            self.orphaned.lock().push(session.name);
        }
        loop {
            let tried = self.connect().await;
            let may_retry = requested.elapsed() < self.retry_connect && !self.permits.is_closed();
            match tried {
                Err(failure) if failure.is_transient() && may_retry => tokio::time::sleep(CONNECT_PAUSE).await,
                tried => return tried,
            }
        }
    }

    async fn connect(&self) -> Result<Session, WorkError> {
        let mut session = Session::connect(&self.options, self.name).await?;
        self.end_orphaned(&mut session).await?;
        if let Some(witness) = &self.witness {
            let checked = tokio::time::timeout(CHECK_TIMEOUT, position::check(&mut session.connection, witness));
            checked.await.map_err(|_| no_answer())??;
        }
        self.counts.open.fetch_add(1, Ordering::Relaxed);
        Ok(session)
    }

    /// Terminates the server sessions of lost connections, or waits for them to end. Fewer than `max` may be left
    /// running, which bounds their number.
    async fn end_orphaned(&self, session: &mut Session) -> Result<(), WorkError> {
        let begun = Instant::now();
        loop {
            let orphaned = self.orphaned.lock().clone();
            let left = match session.end_others(&orphaned).await {
                Ok(left) => left,
                Err(error) => {
                    // Even if the server does not let us terminate our own sessions, the statement timeout ends
                    // them, and the fence keeps appends safe until then.
                    tracing::warn!(%error, "could not terminate the sessions of lost connections");
                    Vec::new()
                }
            };
            self.orphaned
                .lock()
                .retain(|name| !orphaned.contains(name) || left.iter().any(|other| other.name == *name));
            if left.len() < self.max {
                return Ok(());
            }
            if left.iter().all(|other| other.awaits_standby) {
                return Err(watch::LostReason::Standby.into());
            }
            if begun.elapsed() >= END_TIMEOUT {
                return Err(no_answer().into());
            }
            tokio::time::sleep(END_PAUSE).await;
        }
    }
}

/// A session in use; counted as lost unless it is released.
struct Lease {
    pool: Arc<Inner>,
    session: Option<Session>,
}

impl Lease {
    fn release(mut self) {
        if let Some(mut session) = self.session.take() {
            session.last_answer = Instant::now();
            self.pool.idle.lock().push(session);
        }
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        if let Some(session) = self.session.take() {
            self.pool.counts.open.fetch_sub(1, Ordering::Relaxed);
            self.pool.counts.lost.fetch_add(1, Ordering::Relaxed);
            self.pool.orphaned.lock().push(session.name);
        }
    }
}

/// How long a reader or writer keeps trying to connect. Lanes leave retrying to their caller.
pub(super) const RETRY_CONNECT: Duration = Duration::from_secs(3);
