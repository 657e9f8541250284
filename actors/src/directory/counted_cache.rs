//! A cache that counts hits and misses.

use std::{
    hash::Hash,
    ops::Deref,
    sync::atomic::{AtomicU64, Ordering},
};

use crate::bounded_cache::BoundedCache;

/// One cache's statistics since startup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CacheStatus {
    /// What it caches.
    pub name: &'static str,
    /// Lookups served from the cache.
    pub hits: u64,
    /// Lookups that had to read the store.
    pub misses: u64,
    /// Approximate number of entries.
    pub entries: u64,
}

/// A cache with its counters. Direct access to the inner cache is not counted.
pub(super) struct CountedCache<K, V> {
    cache: BoundedCache<K, V>,
    hits: AtomicU64,
    misses: AtomicU64,
}

impl<K, V> From<BoundedCache<K, V>> for CountedCache<K, V> {
    fn from(cache: BoundedCache<K, V>) -> Self {
        Self { cache, hits: AtomicU64::new(0), misses: AtomicU64::new(0) }
    }
}

impl<K, V> Deref for CountedCache<K, V> {
    type Target = BoundedCache<K, V>;

    fn deref(&self) -> &BoundedCache<K, V> {
        &self.cache
    }
}

impl<K, V> CountedCache<K, V>
where
    K: Hash + Eq + Clone + Send + Sync + 'static,
    V: Clone + Send + Sync + 'static,
{
    pub(super) fn with_capacity(entries: u64) -> Self {
        BoundedCache::new(entries).into()
    }

    /// Looks up a fact and counts the hit or miss.
    pub(super) fn find(&self, key: &K) -> Option<V> {
        let found = self.cache.get(key);
        let count = if found.is_some() { &self.hits } else { &self.misses };
        count.fetch_add(1, Ordering::Relaxed);
        found
    }

    pub(super) fn status(&self, name: &'static str) -> CacheStatus {
        let count = |count: &AtomicU64| count.load(Ordering::Relaxed);
        CacheStatus {
            name,
            hits: count(&self.hits),
            misses: count(&self.misses),
            entries: self.cache.entry_count(),
        }
    }
}

/// The names of the caches.
pub const CACHES: [&str; 6] = ["rooms", "communities", "users", "room_lists", "memberships", "member_counts"];
