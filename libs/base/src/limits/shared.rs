//! Rate limits across nodes: a few times a second, each node reports the requests it allowed to the cache and reads
//! back the combined level of the buckets.
//!
//! No request waits for this. For the length of one round, each node may allow the full limit, once. If the cache
//! loses data or does not respond, limits are less strict, but no node allows more than the limit.

use std::time::Duration;

use hubbub_protocol::{ids::UserId, ports::Clock, time::Timestamp};
use hubbub_storage::{HintCache, cache::USAGE_MAX};

use super::{
    ClientNetwork, Limits,
    buckets::{BucketKey, Buckets},
};

/// The interval between rounds, and so the delay before a burst across several nodes is detected.
const ROUND_INTERVAL: Duration = Duration::from_millis(100);
/// Cache calls per round for one kind of bucket, enough for 4,096 buckets. The rest wait for the next round.
const CALLS_MAX: usize = 8;

impl BucketKey for UserId {
    fn name(&self) -> Vec<u8> {
        named(b'u', &self.raw().to_be_bytes())
    }
}

impl BucketKey for String {
    fn name(&self) -> Vec<u8> {
        named(b't', self.as_bytes())
    }
}

impl BucketKey for ClientNetwork {
    fn name(&self) -> Vec<u8> {
        named(b'a', &self.0.to_be_bytes())
    }
}

impl BucketKey for (ClientNetwork, String) {
    fn name(&self) -> Vec<u8> {
        let mut name = named(b'n', &self.0.0.to_be_bytes());
        name.extend_from_slice(self.1.as_bytes());
        name
    }
}

fn named(kind: u8, name: &[u8]) -> Vec<u8> {
    [&[kind], name].concat()
}

impl Limits {
    /// Runs one round. `now` gives the time at which a response arrives.
    pub async fn round(&self, now: impl Fn() -> Timestamp + Sync) {
        count(&self.user, &*self.cache, &now).await;
        count(&self.login_by_address, &*self.cache, &now).await;
        count(&self.login_by_name, &*self.cache, &now).await;
    }
}

async fn count<K: BucketKey>(buckets: &Buckets<K>, cache: &dyn HintCache, now: &(impl Fn() -> Timestamp + Sync)) {
    for _ in 0..CALLS_MAX {
        let (keys, spent): (Vec<K>, Vec<_>) = buckets.passed(USAGE_MAX).into_iter().unzip();
        if keys.is_empty() {
            return;
        }
        let Some(left) = cache.add_usage(&spent).await else { return };
        let now = now();
        for (key, left_ms) in keys.iter().zip(left) {
            buckets.learn(key, left_ms, now);
        }
    }
}

/// Runs one round, and returns the pause before the next.
pub async fn share_counts(limits: &Limits, clock: &dyn Clock) -> Duration {
    limits.round(|| clock.now()).await;
    ROUND_INTERVAL
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use hubbub_actors::testing::SingleNode;
    use hubbub_storage::cache::mem::MemCache;

    use super::*;
    use crate::limits::Decision;

    const NOW: Timestamp = Timestamp(1_800_000_000_000);

    fn asks(limits: &Limits, times: usize) -> Vec<bool> {
        let address = Some("192.0.2.1".parse().expect("an address"));
        let passed = |decision: Decision| decision.retry_after_ms.is_none();
        (0..times).filter_map(|_| limits.anonymous(address, Some("ada"), NOW).map(passed)).collect()
    }

    fn passed(limits: &Limits, times: usize) -> usize {
        asks(limits, times).into_iter().filter(|passed| *passed).count()
    }

    fn two_nodes() -> (Arc<MemCache>, Limits, Limits) {
        let cache = Arc::new(MemCache::new());
        let node = || Limits::shared(true, cache.clone(), Arc::new(SingleNode { shard_bits: 8 }));
        (cache.clone(), node(), node())
    }

    async fn round(nodes: [&Limits; 2]) {
        for node in nodes {
            node.round(|| NOW).await;
        }
    }

    #[tokio::test]
    async fn login_limit_is_shared_across_nodes() {
        let (_cache, one, two) = two_nodes();
        let mut all = 0;
        for _ in 0..10 {
            all += passed(&one, 1) + passed(&two, 1);
            round([&one, &two]).await;
        }
        assert!((10..=11).contains(&all), "{all} guesses");
    }

    #[tokio::test]
    async fn cache_failure_never_raises_local_limit() {
        let (cache, one, two) = two_nodes();
        let mut all = [0, 0];
        for turn in 0..10 {
            all[0] += passed(&one, 2);
            all[1] += passed(&two, 2);
            cache.flush();
            cache.set_unavailable(turn % 3 == 0);
            round([&one, &two]).await;
        }
        assert!(all.iter().all(|passed| *passed <= 10), "{all:?}");
    }
}
