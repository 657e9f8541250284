//! Batches reads by key: keys requested while a read is running are read together by the next one.
//!
//! When a node dies, thousands of clients reach another one within seconds, and each needs the same few kinds of metadata.
//! One statement for each of them would overload the database; in batches, a few statements serve them all.
//!
//! # Invariants
//!
//! * A request never joins a read that has already started, so its answer is never older than the request.
//! * A request that finds no read running starts one at once. Only a read that follows another waits for more keys,
//!   and never in an [eager](BatchLoader::eager) loader.

use std::{
    collections::HashMap,
    fmt,
    hash::Hash,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use tokio::{sync::oneshot, time::Instant};

use crate::error::StoreError;

/// Maximum keys of one batch.
const KEYS_MAX: usize = 1_000;
/// A batch is read once no new key has arrived for this long.
const QUIET_FOR: Duration = Duration::from_millis(3);
/// The same in a [patient](BatchLoader::patient) loader.
const PATIENT_QUIET_FOR: Duration = Duration::from_millis(8);
/// This many keys count as a burst. Bursts come in waves, so their quiet period is longer.
const BURST_KEYS: usize = 300;
const BURST_QUIET_FOR: Duration = Duration::from_millis(15);
/// After a batch of this many requests more are expected, so the next one is not read alone.
const STORM_REQUESTS: usize = 3;
/// Longest wait for more keys: at least ten reads a second, whatever arrives.
const WAIT_MAX: Duration = Duration::from_millis(100);

/// Why a batch could not be read; every request of the batch gets it.
#[derive(Debug, Clone, thiserror::Error)]
pub enum BatchLoadError {
    /// The store failed.
    #[error(transparent)]
    Store(Arc<StoreError>),
    /// The task that read the batch panicked.
    #[error("the read was given up")]
    Aborted,
}

type Read<K, V> = dyn Fn(Vec<K>) -> BoxFuture<'static, Result<Vec<(K, V)>, StoreError>> + Send + Sync;
type Reply<V> = Result<Option<V>, BatchLoadError>;
type Waiters<V> = Vec<oneshot::Sender<Reply<V>>>;

/// Loads values by key, in batches. The queue has no bound of its own: each entry belongs to a request, and those are
/// bounded.
pub struct BatchLoader<K, V>(Arc<Inner<K, V>>);

struct Inner<K, V> {
    read: Box<Read<K, V>>,
    queue: Mutex<Queue<K, V>>,
    reads: AtomicU64,
    /// Zero in an eager loader.
    quiet_for: Duration,
}

struct Queue<K, V> {
    waiters: HashMap<K, Waiters<V>>,
    /// Whether a task is reading batches.
    reading: bool,
    /// Requests since the last batch was taken.
    requests: usize,
}

impl<K, V> fmt::Debug for BatchLoader<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BatchLoader").field("reads", &self.0.reads).finish_non_exhaustive()
    }
}

impl<K, V> BatchLoader<K, V>
where
    K: Hash + Eq + Clone + Send + Sync + 'static,
    V: Clone + Send + Sync + 'static,
{
    /// Loads with `read`, which returns the values that exist for the keys it is given.
    pub fn new(
        read: impl Fn(Vec<K>) -> BoxFuture<'static, Result<Vec<(K, V)>, StoreError>> + Send + Sync + 'static,
    ) -> Self {
        Self::with(Box::new(read), QUIET_FOR)
    }

    /// A loader that waits a little longer for more keys. Meant for connecting clients: a reconnect storm is spread
    /// over all nodes, each of which would otherwise read only a few keys at a time.
    pub fn patient(
        read: impl Fn(Vec<K>) -> BoxFuture<'static, Result<Vec<(K, V)>, StoreError>> + Send + Sync + 'static,
    ) -> Self {
        Self::with(Box::new(read), PATIENT_QUIET_FOR)
    }

    /// A loader that never waits for more keys: a batch is what arrived during the previous one. For the steps of a
    /// request that passes through several loaders, whose waits would add up.
    pub fn eager(
        read: impl Fn(Vec<K>) -> BoxFuture<'static, Result<Vec<(K, V)>, StoreError>> + Send + Sync + 'static,
    ) -> Self {
        Self::with(Box::new(read), Duration::ZERO)
    }

    fn with(read: Box<Read<K, V>>, quiet_for: Duration) -> Self {
        let queue = Queue { waiters: HashMap::new(), reading: false, requests: 0 };
        Self(Arc::new(Inner { read, queue: Mutex::new(queue), reads: AtomicU64::new(0), quiet_for }))
    }

    /// The value of `key`, if there is one.
    ///
    /// # Errors
    /// The failure of the batch that the key was part of.
    pub async fn get(&self, key: K) -> Result<Option<V>, BatchLoadError> {
        Ok(self.get_all([key]).await?.pop().flatten())
    }

    /// The values of `keys`, in the same order.
    ///
    /// # Errors
    /// As [`BatchLoader::get`].
    pub async fn get_all(&self, keys: impl IntoIterator<Item = K>) -> Result<Vec<Option<V>>, BatchLoadError> {
        let replies = self.request(keys);
        let mut values = Vec::with_capacity(replies.len());
        for reply in replies {
            values.push(reply.await.unwrap_or(Err(BatchLoadError::Aborted))?);
        }
        Ok(values)
    }

    /// Number of batches read so far.
    #[must_use]
    pub fn reads(&self) -> u64 {
        self.0.reads.load(Ordering::Relaxed)
    }

    fn request(&self, keys: impl IntoIterator<Item = K>) -> Vec<oneshot::Receiver<Reply<V>>> {
        let keys: Vec<K> = keys.into_iter().collect();
        if keys.is_empty() {
            return Vec::new();
        }
        let mut queue = self.0.queue.lock();
        let wait = |key| {
            let (sender, reply) = oneshot::channel();
            queue.waiters.entry(key).or_default().push(sender);
            reply
        };
        let replies = keys.into_iter().map(wait).collect();
        queue.requests += 1;
        if !std::mem::replace(&mut queue.reading, true) {
            tokio::spawn(Inner::read_batches(self.0.clone()));
        }
        replies
    }
}

/// Held by the reading task until it finds the queue empty.
struct ReadingGuard<K, V>(Option<Arc<Inner<K, V>>>);

impl<K, V> Drop for ReadingGuard<K, V> {
    /// After a panic: fails all waiting requests, and lets the next request start a new task.
    fn drop(&mut self) {
        if let Some(inner) = &self.0 {
            let mut queue = inner.queue.lock();
            queue.reading = false;
            queue.waiters.clear();
        }
    }
}

impl<K, V> Inner<K, V>
where
    K: Hash + Eq + Clone + Send + Sync + 'static,
    V: Clone + Send + Sync + 'static,
{
    async fn read_batches(this: Arc<Self>) {
        let mut guard = ReadingGuard(Some(this.clone()));
        while let Some((batch, requests)) = this.next_batch() {
            let keys = batch.keys().cloned().collect();
            this.reads.fetch_add(1, Ordering::Relaxed);
            match (this.read)(keys).await {
                Ok(found) => send_values(batch, found),
                Err(error) => send_error(batch, &BatchLoadError::Store(Arc::new(error))),
            }
            if !this.quiet_for.is_zero() {
                this.wait_for_more(requests >= STORM_REQUESTS).await;
            }
        }
        // Another task may be reading already.
        guard.0 = None;
    }

    /// Takes up to [`KEYS_MAX`] keys from the queue, and says how many requests arrived; `None` ends the task.
    fn next_batch(&self) -> Option<(HashMap<K, Waiters<V>>, usize)> {
        let mut queue = self.queue.lock();
        let requests = std::mem::take(&mut queue.requests);
        if queue.waiters.len() <= KEYS_MAX {
            let batch = std::mem::take(&mut queue.waiters);
            // Under the lock, so that the next request starts a new task.
            queue.reading = !batch.is_empty();
            return queue.reading.then_some((batch, requests));
        }
        let keys: Vec<K> = queue.waiters.keys().take(KEYS_MAX).cloned().collect();
        Some((keys.into_iter().filter_map(|key| queue.waiters.remove_entry(&key)).collect(), requests))
    }

    /// Waits while keys keep arriving, if any are waiting or expected.
    async fn wait_for_more(&self, expects_more: bool) {
        let start = Instant::now();
        let mut waiting = self.queue.lock().waiters.len();
        while (waiting > 0 || expects_more) && waiting < KEYS_MAX && start.elapsed() < WAIT_MAX {
            tokio::time::sleep(if waiting < BURST_KEYS { self.quiet_for } else { BURST_QUIET_FOR }).await;
            let now = self.queue.lock().waiters.len();
            if now == waiting {
                return;
            }
            waiting = now;
        }
    }
}

fn send_values<K: Hash + Eq, V: Clone>(mut batch: HashMap<K, Waiters<V>>, found: Vec<(K, V)>) {
    for (key, value) in found {
        for waiter in batch.remove(&key).into_iter().flatten() {
            // The receiver is gone when the request was cancelled.
            let _ = waiter.send(Ok(Some(value.clone())));
        }
    }
    for waiter in batch.into_values().flatten() {
        let _ = waiter.send(Ok(None));
    }
}

fn send_error<K, V>(batch: HashMap<K, Waiters<V>>, error: &BatchLoadError) {
    for waiter in batch.into_values().flatten() {
        let _ = waiter.send(Err(error.clone()));
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;
    use tokio::sync::Semaphore;

    use super::*;

    /// The duration of a slow read.
    const READ_DURATION: Duration = Duration::from_millis(2);

    /// A gated loader that doubles even keys and records the size of each batch.
    fn doubles(permits: Arc<Semaphore>, sizes: Arc<Mutex<Vec<usize>>>, takes: Duration) -> BatchLoader<u32, u32> {
        BatchLoader::new(move |keys: Vec<u32>| {
            let (permits, sizes) = (permits.clone(), sizes.clone());
            async move {
                sizes.lock().push(keys.len());
                tokio::time::sleep(takes).await;
                permits.acquire().await.expect("open").forget();
                Ok(keys.into_iter().filter(|key| key % 2 == 0).map(|key| (key, 2 * key)).collect())
            }
            .boxed()
        })
    }

    #[tokio::test(start_paused = true)]
    async fn requests_during_a_read_form_the_next_batch() {
        let (permits, sizes) = (Arc::new(Semaphore::new(0)), Arc::default());
        let loader = Arc::new(doubles(permits.clone(), Arc::clone(&sizes), Duration::ZERO));
        let first = tokio::spawn({
            let loader = loader.clone();
            async move { loader.get(2).await }
        });
        while sizes.lock().is_empty() {
            tokio::task::yield_now().await;
        }
        let others = tokio::spawn({
            let loader = loader.clone();
            async move { loader.get_all([2, 3, 4, 4]).await }
        });
        tokio::task::yield_now().await;
        permits.add_permits(2);
        assert_eq!(first.await.expect("a task").expect("a value"), Some(4));
        let values = others.await.expect("a task").expect("values");
        assert_eq!(values, [Some(4), None, Some(8), Some(8)]);
        assert_eq!(*sizes.lock(), [1, 3], "the second read had each key once, the one that was being read too");
    }

    #[tokio::test(start_paused = true)]
    async fn sequential_requests_are_not_delayed() {
        let (permits, sizes) = (Arc::new(Semaphore::new(100)), Arc::default());
        let loader = doubles(permits, sizes, READ_DURATION);
        let began = tokio::time::Instant::now();
        for key in 0..100 {
            loader.get(key).await.expect("a value");
        }
        assert_eq!((began.elapsed(), loader.reads()), (100 * READ_DURATION, 100));
    }

    #[tokio::test(start_paused = true)]
    async fn sustained_burst_is_read_ten_times_a_second() {
        let (permits, sizes) = (Arc::new(Semaphore::new(1_000)), Arc::default());
        let loader = Arc::new(doubles(permits, sizes, READ_DURATION));
        let mut requests = Vec::new();
        for key in 0..4_000 {
            let loader = loader.clone();
            requests.push(tokio::spawn(async move { loader.get(key).await }));
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        for reply in requests {
            reply.await.expect("a task").expect("a value");
        }
        assert!(loader.reads() <= 45, "{} reads in 4 s", loader.reads());
    }

    #[tokio::test(start_paused = true)]
    async fn patient_loader_batches_keys_that_arrive_milliseconds_apart() {
        let loader = Arc::new(BatchLoader::patient(|keys: Vec<u32>| {
            tokio::time::sleep(READ_DURATION).map(|()| Ok(keys.into_iter().map(|key| (key, key)).collect())).boxed()
        }));
        let mut requests = tokio::task::JoinSet::new();
        for key in 0..400 {
            let loader = loader.clone();
            requests.spawn(async move { loader.get(key).await.expect("a value") });
            // The first two overlap; the others would each find a plain loader idle.
            tokio::time::sleep(Duration::from_millis(if key == 0 { 1 } else { 7 })).await;
        }
        requests.join_all().await;
        assert!(loader.reads() <= 35, "{} reads in 2.8 s", loader.reads());
    }

    #[tokio::test(start_paused = true)]
    async fn eager_loader_starts_next_batch_immediately() {
        let loader = BatchLoader::eager(|keys: Vec<u32>| {
            tokio::time::sleep(READ_DURATION).map(|()| Ok(keys.into_iter().map(|key| (key, key)).collect())).boxed()
        });
        let began = tokio::time::Instant::now();
        let later = tokio::time::sleep(READ_DURATION / 2).then(|()| loader.get_all(1..9));
        tokio::try_join!(loader.get(0), later).expect("values");
        assert_eq!((began.elapsed(), loader.reads()), (2 * READ_DURATION, 2));
    }

    #[tokio::test(start_paused = true)]
    async fn failed_read_fails_only_its_own_batch() {
        let fails = Arc::new(std::sync::atomic::AtomicBool::new(true));
        let loader: BatchLoader<u32, u32> = BatchLoader::new({
            let fails = fails.clone();
            move |keys| {
                let failed = fails.load(Ordering::Relaxed);
                async move {
                    match failed {
                        true => Err(StoreError::Read { what: "numbers", source: "gone".into() }),
                        false => Ok(keys.into_iter().map(|key| (key, key)).collect()),
                    }
                }
                .boxed()
            }
        });
        let reply = loader.get_all([1, 2]).await.expect_err("the store failed");
        assert_eq!(reply.to_string(), "could not read numbers");
        fails.store(false, Ordering::Relaxed);
        assert_eq!(loader.get(1).await.expect("a value"), Some(1));
    }

    #[tokio::test(start_paused = true)]
    async fn panicking_read_fails_all_waiters() {
        let first = Arc::new(std::sync::atomic::AtomicBool::new(true));
        let loader: BatchLoader<u32, u32> = BatchLoader::new(move |keys| {
            let panics = first.swap(false, Ordering::Relaxed);
            async move {
                assert!(!panics, "on purpose");
                Ok(keys.into_iter().map(|key| (key, key)).collect())
            }
            .boxed()
        });
        assert!(matches!(loader.get(1).await, Err(BatchLoadError::Aborted)));
        assert_eq!(loader.get(1).await.expect("a value"), Some(1));
    }
}
