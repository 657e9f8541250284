//! Fault injection for the store in memory, while it is in use.
//!
//! Each append takes the next fault of a queue. Failing reads and writes, and paused appends and reads of single
//! messages, last until they are switched off.

use std::{
    collections::VecDeque,
    fmt,
    sync::{
        OnceLock,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};

use parking_lot::Mutex;
use tokio::sync::watch;

use crate::error::StoreError;

/// What happens to one append.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AppendFault {
    /// Writes nothing and returns [`StoreError::Append`].
    FailBefore,
    /// Writes as usual, but returns [`StoreError::Append`].
    FailAfter,
    /// Writes nothing and returns `Ambiguous` for each shard.
    AmbiguousBefore,
    /// Writes as usual, but returns `Ambiguous` for each shard.
    AmbiguousAfter,
    /// Another owner takes over each shard first, so nothing is written.
    TakenOver,
}

/// Whether operations are paused, and how many wait.
#[derive(Debug, Clone, Copy, Default)]
struct Pause {
    paused: bool,
    waiting: usize,
}

/// Says how long the next operation takes.
struct Delay(Box<dyn Fn() -> Duration + Send + Sync>);

impl fmt::Debug for Delay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Delay")
    }
}

/// The injected faults; none at first.
#[derive(Debug)]
pub struct Faults {
    appends: Mutex<VecDeque<AppendFault>>,
    pause: watch::Sender<Pause>,
    /// How many more appends bypass the pause.
    free_appends: AtomicU64,
    message_pause: watch::Sender<Pause>,
    reads: AtomicBool,
    reads_of: Mutex<Option<&'static str>>,
    writes: AtomicBool,
    call_count: AtomicU64,
    delay: OnceLock<Delay>,
}

impl Default for Faults {
    fn default() -> Self {
        Self {
            appends: Mutex::default(),
            pause: watch::Sender::new(Pause::default()),
            free_appends: AtomicU64::new(0),
            message_pause: watch::Sender::new(Pause::default()),
            reads: AtomicBool::new(false),
            reads_of: Mutex::default(),
            writes: AtomicBool::new(false),
            call_count: AtomicU64::new(0),
            delay: OnceLock::new(),
        }
    }
}

impl Faults {
    /// Queues `fault` for an upcoming append.
    pub fn next_append(&self, fault: AppendFault) {
        self.appends.lock().push_back(fault);
    }

    /// From now on appends wait before they write anything, until [`Faults::release_appends`].
    pub fn hold_appends(&self) {
        self.hold_appends_after(0);
    }

    /// The same after `count` further appends.
    pub fn hold_appends_after(&self, count: u64) {
        self.free_appends.store(count, Ordering::SeqCst);
        self.pause.send_modify(|pause| pause.paused = true);
    }

    /// Resumes held appends and stops holding new ones.
    pub fn release_appends(&self) {
        self.pause.send_modify(|pause| pause.paused = false);
    }

    /// Returns once at least `appends` are being held.
    pub async fn until_held(&self, appends: usize) {
        let mut pause = self.pause.subscribe();
        let _open = pause.wait_for(|pause| pause.waiting >= appends).await;
    }

    /// Whether reads of single messages wait from now on.
    pub fn hold_messages(&self, hold: bool) {
        self.message_pause.send_modify(|pause| pause.paused = hold);
    }

    /// Returns once at least `reads` of single messages are being held.
    pub async fn until_messages_held(&self, reads: usize) {
        let mut pause = self.message_pause.subscribe();
        let _open = pause.wait_for(|pause| pause.waiting >= reads).await;
    }

    /// Whether reads of log and metadata fail, with [`StoreError::Read`].
    pub fn fail_reads(&self, fail: bool) {
        self.reads.store(fail, Ordering::SeqCst);
    }

    /// Fails only reads whose [`StoreError::Read`] label is `what`.
    pub fn fail_reads_of(&self, what: Option<&'static str>) {
        *self.reads_of.lock() = what;
    }

    /// Whether activations and writes of metadata fail, with [`StoreError::Write`].
    pub fn fail_writes(&self, fail: bool) {
        self.writes.store(fail, Ordering::SeqCst);
    }

    /// Delays every operation by the result of `delay`. Only the first call has an effect.
    pub fn delay(&self, delay: impl Fn() -> Duration + Send + Sync + 'static) {
        let _ = self.delay.set(Delay(Box::new(delay)));
    }

    /// Sleeps for the injected delay.
    pub(super) async fn take_time(&self) {
        if let Some(Delay(delay)) = self.delay.get() {
            tokio::time::sleep(delay()).await;
        }
    }

    /// Waits while appends are paused, then returns the fault for this one.
    pub(super) async fn admit_append(&self) -> Option<AppendFault> {
        self.take_time().await;
        if self.free_appends.fetch_update(Ordering::SeqCst, Ordering::SeqCst, |free| free.checked_sub(1)).is_err() {
            wait_while_paused(&self.pause).await;
        }
        self.appends.lock().pop_front()
    }

    /// Waits while reads of single messages are paused.
    pub(super) async fn admit_message(&self) {
        wait_while_paused(&self.message_pause).await;
    }

    /// The number of reads so far.
    pub fn reads(&self) -> u64 {
        self.call_count.load(Ordering::SeqCst)
    }

    pub(super) fn check_read(&self, what: &'static str) -> Result<(), StoreError> {
        self.call_count.fetch_add(1, Ordering::SeqCst);
        if self.reads.load(Ordering::SeqCst) || *self.reads_of.lock() == Some(what) {
            let source = "a test asked reads to fail".into();
            return Err(StoreError::Read { what, source });
        }
        Ok(())
    }

    pub(super) fn check_write(&self, what: &'static str) -> Result<(), StoreError> {
        if self.writes.load(Ordering::SeqCst) {
            let source = "a test asked writes to fail".into();
            return Err(StoreError::Write { what, source });
        }
        Ok(())
    }
}

async fn wait_while_paused(pause: &watch::Sender<Pause>) {
    if pause.borrow().paused {
        let _waiting = Waiting::at(pause);
        let mut pause = pause.subscribe();
        let _open = pause.wait_for(|pause| !pause.paused).await;
    }
}

/// Counts a paused operation until it continues or is cancelled.
struct Waiting<'a>(&'a watch::Sender<Pause>);

impl<'a> Waiting<'a> {
    fn at(pause: &'a watch::Sender<Pause>) -> Self {
        pause.send_modify(|pause| pause.waiting += 1);
        Self(pause)
    }
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.0.send_modify(|pause| pause.waiting -= 1);
    }
}
