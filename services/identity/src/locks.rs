//! Locks and rate limits that hold across all nodes.

use std::{sync::Arc, time::Duration};

use hubbub_base::{clock::millis, limits::Limit};
use hubbub_communities::secrets;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ports::Clock,
};
use hubbub_storage::{OrUnavailable as _, Store};

/// Maximum attempts under contention, and the pause between attempts at a lock.
const TRIES_MAX: usize = 50;
const PAUSE: Duration = Duration::from_millis(100);
/// How long a dead node's lock blocks [`Locks::with`].
const LOCK_TTL: Duration = Duration::from_secs(30);

/// Lock names are stored as hashes, so they may contain secrets. Every method can fail with `unavailable`.
#[derive(Debug, Clone)]
pub struct Locks {
    store: Arc<dyn Store>,
    clock: Arc<dyn Clock>,
}

fn contended() -> Refusal {
    Refusal::new(ErrorCode::Busy, "others change this at the same time").after_ms(1_000)
}

impl Locks {
    pub(crate) fn new(store: Arc<dyn Store>, clock: Arc<dyn Clock>) -> Self {
        Self { store, clock }
    }

    /// Returns `true` only to the first caller for `name` within `life`. Never unlocking makes a ticket single-use.
    pub(crate) async fn try_lock(&self, name: &str, life: Duration) -> Result<bool, Refusal> {
        let now = self.clock.now();
        self.store
            .try_lock(&secrets::hash(name), now, now.plus_ms(millis(life).cast_signed()))
            .await
            .or_unavailable()
    }

    /// Releases a lock. If that fails, it expires.
    pub(crate) async fn unlock(&self, name: &str) {
        drop(self.store.unlock(&secrets::hash(name)).await);
    }

    /// Does brief work under a lock. Fails with `busy` if that is not free within a few seconds.
    pub(crate) async fn with<T>(
        &self,
        name: &str,
        work: impl Future<Output = Result<T, Refusal>>,
    ) -> Result<T, Refusal> {
        for _ in 0..TRIES_MAX {
            if self.try_lock(name, LOCK_TTL).await? {
                let done = work.await;
                self.unlock(name).await;
                return done;
            }
            tokio::time::sleep(PAUSE).await;
        }
        Err(contended())
    }

    /// Counts a request against the bucket `name`. Fails with `rate_limited`.
    pub(crate) async fn count(&self, name: &str, limit: Limit) -> Result<(), Refusal> {
        for _ in 0..TRIES_MAX {
            let before = self.store.rate_limit(name).await.or_unavailable()?;
            let (after, decision) = limit.take(before, self.clock.now());
            decision.allowed()?;
            if self.store.set_rate_limit(name, before, after).await.or_unavailable()? {
                return Ok(());
            }
        }
        Err(contended())
    }
}
