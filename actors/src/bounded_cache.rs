//! An in-memory cache that is bounded by the number or the weight of its entries, and can let them expire.

use std::{
    fmt,
    hash::{Hash, RandomState},
    time::{Duration, Instant},
};

use quick_cache::{
    OptionsBuilder, Weighter,
    sync::{Cache, DefaultLifecycle},
};

/// The number of entries that a cache bounded by weight is tuned for.
const WEIGHTED_ENTRIES: usize = 1_000;

#[derive(Clone)]
struct Entry<V> {
    value: V,
    weight: u64,
    expires_at: Option<Instant>,
}

#[derive(Clone)]
struct ByWeight;

impl<K, V> Weighter<K, Entry<V>> for ByWeight {
    fn weight(&self, _: &K, entry: &Entry<V>) -> u64 {
        entry.weight
    }
}

/// A concurrent cache. When it is full, entries that are rarely used are evicted.
pub struct BoundedCache<K, V> {
    entries: Cache<K, Entry<V>, ByWeight, RandomState>,
    weigh: fn(&V) -> u64,
    lifetime: Option<Duration>,
}

impl<K, V> fmt::Debug for BoundedCache<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BoundedCache").field("lifetime", &self.lifetime).finish_non_exhaustive()
    }
}

impl<K: Hash + Eq + Clone, V: Clone> BoundedCache<K, V> {
    /// A cache of at most `entries` entries.
    #[must_use]
    pub fn new(entries: u64) -> Self {
        let expected = usize::try_from(entries).unwrap_or(usize::MAX);
        Self::with(OptionsBuilder::new().estimated_items_capacity(expected).weight_capacity(entries), |_| 1)
    }

    /// A cache whose entries have a total weight of at most `weight`.
    #[must_use]
    pub fn weighted(weight: u64, weigh: fn(&V) -> u64) -> Self {
        // One shard, because an entry that is heavier than its shard is never stored.
        let mut options = OptionsBuilder::new();
        Self::with(options.shards(1).estimated_items_capacity(WEIGHTED_ENTRIES).weight_capacity(weight), weigh)
    }

    fn with(options: &OptionsBuilder, weigh: fn(&V) -> u64) -> Self {
        let options = options.build().expect("both capacities are set");
        let entries = Cache::with_options(options, ByWeight, RandomState::new(), DefaultLifecycle::default());
        Self { entries, weigh, lifetime: None }
    }

    /// Makes each entry expire `lifetime` after it was inserted.
    #[must_use]
    pub fn expiring_after(self, lifetime: Duration) -> Self {
        Self { lifetime: Some(lifetime), ..self }
    }

    /// The value of `key`, unless it is missing or has expired.
    pub fn get(&self, key: &K) -> Option<V> {
        let entry = self.entries.get(key)?;
        entry.expires_at.is_none_or(|end| Instant::now() < end).then_some(entry.value)
    }

    /// Whether [`BoundedCache::get`] would find `key`.
    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }

    /// Stores or replaces the value of `key`.
    pub fn insert(&self, key: K, value: V) {
        // An entry without weight would never be evicted.
        let weight = (self.weigh)(&value).max(1);
        let expires_at = self.lifetime.map(|lifetime| Instant::now() + lifetime);
        self.entries.insert(key, Entry { value, weight, expires_at });
    }

    /// Removes `key`.
    pub fn invalidate(&self, key: &K) {
        self.entries.remove(key);
    }

    /// Removes everything.
    pub fn invalidate_all(&self) {
        self.entries.clear();
    }

    /// The number of entries, including expired ones that have not been evicted yet.
    pub fn entry_count(&self) -> u64 {
        self.entries.len() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entry_count_is_bounded() {
        let cache = BoundedCache::new(1_000);
        (0..10_000).for_each(|key| cache.insert(key, ()));
        assert!((500..=1_024).contains(&cache.entry_count()), "{}", cache.entry_count());
    }

    #[test]
    fn large_entry_is_stored_and_evicts_others() {
        let cache = BoundedCache::weighted(100, |weight: &u64| *weight);
        (0..1_000).for_each(|key| cache.insert(key, 0));
        assert!(cache.entry_count() <= 100, "weightless entries count as 1");
        cache.insert(-1, 60);
        assert_eq!(cache.get(&-1), Some(60));
        assert!(cache.entry_count() <= 41);
    }

    #[test]
    fn entry_expires_after_its_lifetime() {
        for (lifetime, found) in [(Duration::ZERO, None), (Duration::from_secs(3_600), Some("value"))] {
            let cache = BoundedCache::new(10).expiring_after(lifetime);
            cache.insert(1, "value");
            assert_eq!(cache.get(&1), found);
        }
    }
}
