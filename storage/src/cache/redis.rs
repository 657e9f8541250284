//! The cache in Redis: one shared connection, a limit on concurrent calls, a timeout, and a circuit breaker.
//!
//! # Failure
//!
//! A call that fails, times out or is skipped returns `None` and is counted. Only the opening and closing of the
//! breaker are logged. An unresponsive connection is replaced before the next attempt, since it may be half-open.

use std::{
    fmt,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use ::redis::{
    Client, Cmd, FromRedisValue, Pipeline, RedisError,
    aio::{ConnectionLike, ConnectionManager, ConnectionManagerConfig},
};
use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use tokio::{
    sync::Semaphore,
    time::{Instant, timeout},
};

use super::{
    BucketUsage, CacheStatus, HINT_BYTES_MAX, Hint, HintCache, PUT_BYTES_MAX, RESPONSE_TIMEOUT, USAGE_MAX,
    breaker::{After, Breaker, Decision},
    seal::{HEAD_BYTES, Sealer},
    url::RedisUrl,
};

/// Maximum concurrent calls; the next is skipped. At 1 ms a call they are 64,000 calls a second.
const CALLS_MAX: usize = 64;
/// The timeout for connecting. Callers still wait no longer than for a response.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// The timeout of a probe at startup or by an operator.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// Automatic reconnection attempts; after these, the next call reconnects.
const CONNECT_TRIES: usize = 1;

/// Adds each cost to its bucket, exceeding the capacity by at most one cost, and returns the drain times. Uses the
/// server's clock. The key of an empty bucket expires.
const ADD_USAGE: &str = "
local t = redis.call('TIME')
local now = t[1] * 1000 + math.floor(t[2] / 1000)
local left = {}
for i, key in ipairs(KEYS) do
  local cost, full = tonumber(ARGV[2 * i - 1]), tonumber(ARGV[2 * i])
  local filled = math.max(tonumber(redis.call('GET', key)) or 0, now)
  filled = math.min(filled + cost, now + full + cost)
  left[i] = filled - now
  redis.call('SET', key, string.format('%.0f', filled), 'PX', math.max(left[i], 1))
end
return left";

/// The cache in Redis.
pub struct RedisCache {
    url: RedisUrl,
    client: Client,
    manager: RwLock<ConnectionManager>,
    sealer: Sealer,
    prefix: String,
    response_timeout: Duration,
    begun: Instant,
    breaker: Mutex<Breaker>,
    calls: Arc<Semaphore>,
    counts: Counts,
}

#[derive(Debug, Default)]
struct Counts {
    hits: AtomicU64,
    misses: AtomicU64,
    unfit: AtomicU64,
    failures: AtomicU64,
    skipped: AtomicU64,
}

fn count(count: &AtomicU64) {
    count.fetch_add(1, Ordering::Relaxed);
}

impl fmt::Debug for RedisCache {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RedisCache").field("url", &self.url).field("status", &self.status()).finish_non_exhaustive()
    }
}

impl RedisCache {
    /// A cache scoped to `cluster` and the installation's `secret`. Connects on first use.
    ///
    /// # Errors
    /// A sentence, when the driver refuses the URL.
    pub fn new(url: RedisUrl, cluster: &str, secret: &[u8]) -> Result<Self, String> {
        Self::with_timeout(url, cluster, secret, RESPONSE_TIMEOUT)
    }

    pub(super) fn with_timeout(
        url: RedisUrl,
        cluster: &str,
        secret: &[u8],
        response_timeout: Duration,
    ) -> Result<Self, String> {
        // The driver's error may quote the URL.
        let refused = |_: RedisError| format!("no client can be made for {url}: check its URL");
        let client = Client::open(url.info().clone()).map_err(refused)?;
        let manager = RwLock::new(connection_manager(&client, response_timeout).map_err(refused)?);
        let sealer = Sealer::new(secret);
        let prefix = format!("hubbub:{cluster}:{}:", sealer.hidden(b"installation"));
        Ok(Self {
            url,
            client,
            manager,
            sealer,
            prefix,
            response_timeout,
            begun: Instant::now(),
            breaker: Mutex::default(),
            calls: Arc::new(Semaphore::new(CALLS_MAX)),
            counts: Counts::default(),
        })
    }

    /// The server's URL, which is displayed without its password.
    #[must_use]
    pub const fn url(&self) -> &RedisUrl {
        &self.url
    }

    fn key(&self, hint: Hint) -> String {
        format!("{}{}", self.prefix, hint.name())
    }

    /// Sends a request, subject to the concurrency limit, breaker and timeout.
    async fn execute<T: FromRedisValue>(&self, request: Request<'_>) -> Option<T> {
        let Ok(_call) = self.calls.try_acquire() else {
            count(&self.counts.skipped);
            return None;
        };
        let decision = self.breaker.lock().decide(self.begun.elapsed());
        if decision == Decision::Skip {
            count(&self.counts.skipped);
            return None;
        }
        let mut manager = self.manager.read().clone();
        match timeout(self.response_timeout, request.execute::<T>(&mut manager)).await {
            Ok(Ok(answer)) => {
                if self.breaker.lock().answered(decision) {
                    tracing::info!(redis = %self.url, "Redis is reachable again");
                }
                Some(answer)
            }
            Ok(Err(error)) => self.failed(decision, &error.to_string()),
            Err(_) => {
                if decision == Decision::Probe
                    && let Ok(fresh) = connection_manager(&self.client, self.response_timeout)
                {
                    *self.manager.write() = fresh;
                }
                self.failed(decision, &format!("no answer within {} ms", self.response_timeout.as_millis()))
            }
        }
    }

    fn failed<T>(&self, decision: Decision, why: &str) -> Option<T> {
        count(&self.counts.failures);
        if self.breaker.lock().failed(decision, self.begun.elapsed()) == After::Opened {
            tracing::warn!(redis = %self.url, why, "Redis does not answer: the node goes on without it, and tries again");
        }
        None
    }
}

fn connection_manager(client: &Client, response_timeout: Duration) -> Result<ConnectionManager, RedisError> {
    let config = ConnectionManagerConfig::new()
        .set_response_timeout(Some(response_timeout))
        .set_connection_timeout(Some(CONNECT_TIMEOUT))
        .set_number_of_retries(CONNECT_TRIES)
        .set_max_delay(CONNECT_TIMEOUT)
        .set_pipeline_buffer_size(CALLS_MAX);
    ConnectionManager::new_lazy_with_config(client.clone(), config)
}

/// A single command or a pipeline.
enum Request<'a> {
    One(&'a Cmd),
    Many(&'a Pipeline),
}

impl Request<'_> {
    async fn execute<T: FromRedisValue>(&self, connection: &mut impl ConnectionLike) -> Result<T, RedisError> {
        match self {
            Self::One(command) => command.query_async(connection).await,
            Self::Many(commands) => commands.query_async(connection).await,
        }
    }
}

#[async_trait]
impl HintCache for RedisCache {
    async fn get(&self, hint: Hint) -> Option<Bytes> {
        let key = self.key(hint);
        let bytes_max = HEAD_BYTES + HINT_BYTES_MAX;
        // The stored value may have any length, so read a bounded range.
        let mut command = Cmd::new();
        command.arg("GETRANGE").arg(&key).arg(0).arg(bytes_max);
        let value = Bytes::from(self.execute::<Vec<u8>>(Request::One(&command)).await?);
        if value.is_empty() {
            count(&self.counts.misses);
            return None;
        }
        let body = Some(value).filter(|value| value.len() <= bytes_max);
        let body = body.and_then(|value| self.sealer.open(&key, &value));
        count(if body.is_some() { &self.counts.hits } else { &self.counts.unfit });
        body
    }

    async fn put(&self, hints: &[(Hint, Bytes)]) -> Option<()> {
        let mut commands = Pipeline::new();
        let mut bytes = 0;
        for (hint, body) in hints.iter().filter(|(_, body)| body.len() <= HINT_BYTES_MAX) {
            bytes += body.len();
            if bytes > PUT_BYTES_MAX {
                break;
            }
            let key = self.key(*hint);
            let value = self.sealer.seal(&key, body);
            let ms = u64::try_from(hint.kept_for().as_millis()).unwrap_or(u64::MAX);
            commands.cmd("SET").arg(&key).arg(value).arg("PX").arg(ms).ignore();
        }
        if commands.is_empty() {
            return Some(());
        }
        self.execute(Request::Many(&commands)).await
    }

    async fn add_usage(&self, usage: &[BucketUsage]) -> Option<Vec<u64>> {
        let usage = &usage[..usage.len().min(USAGE_MAX)];
        if usage.is_empty() {
            return Some(Vec::new());
        }
        let mut command = Cmd::new();
        command.arg("EVAL").arg(ADD_USAGE).arg(usage.len());
        for one in usage {
            command.arg(format!("{}limit:{}", self.prefix, self.sealer.hidden(&one.bucket)));
        }
        for one in usage {
            command.arg(one.cost_ms).arg(one.full_ms);
        }
        let left: Vec<u64> = self.execute(Request::One(&command)).await?;
        (left.len() == usage.len()).then_some(left)
    }

    async fn probe(&self) -> Result<Duration, String> {
        let begun = Instant::now();
        // Over a new connection: the shared one may be from before a restart of the server.
        let mut manager =
            connection_manager(&self.client, self.response_timeout).map_err(|error| error.to_string())?;
        let mut command = Cmd::new();
        command.arg("PING");
        match timeout(PROBE_TIMEOUT, Request::One(&command).execute::<String>(&mut manager)).await {
            Ok(Ok(_)) => {
                let took = begun.elapsed();
                *self.manager.write() = manager;
                Ok(took)
            }
            Ok(Err(error)) => Err(error.to_string()),
            Err(_) => Err(format!("no answer within {} s", PROBE_TIMEOUT.as_secs())),
        }
    }

    fn status(&self) -> CacheStatus {
        let read = |count: &AtomicU64| count.load(Ordering::Relaxed);
        let counts = &self.counts;
        CacheStatus {
            configured: true,
            open: self.breaker.lock().is_open(),
            hits: read(&counts.hits),
            misses: read(&counts.misses),
            unfit: read(&counts.unfit),
            failures: read(&counts.failures),
            skipped: read(&counts.skipped),
        }
    }
}
