//! A metadata cache that counts hits and misses, and rejects a value read before its key was invalidated.
//!
//! Each key has a *stamp*, which changes on invalidation. Keys share [`STRIPES`] counters, so invalidating one key
//! affects almost no other.

use std::{
    hash::Hash,
    sync::atomic::{AtomicU64, Ordering},
};

use hubbub_protocol::ids::{CommunityId, RoomId, UserId};
use parking_lot::Mutex;

use crate::bounded_cache::BoundedCache;

/// One cache's statistics since startup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CacheStatus {
    pub name: &'static str,
    /// Lookups served from the cache.
    pub hits: u64,
    /// Lookups that had to read the store.
    pub misses: u64,
    /// Approximate number of entries.
    pub entries: u64,
}

/// Counters of one cache, 32 KB. At 500 joins a second, one read of 10 ms in 800 is repeated needlessly.
const STRIPES: usize = 4_096;

/// An id that metadata is cached by.
pub(super) trait Key: Hash + Eq + Copy + Send + Sync + 'static {
    fn number(self) -> u64;
}

macro_rules! keys {
    ($($id:ty),*) => {
        $(impl Key for $id {
            fn number(self) -> u64 {
                self.raw()
            }
        })*
    };
}

keys!(CommunityId, RoomId, UserId);

pub(super) struct CountedCache<K, V> {
    cache: BoundedCache<K, V>,
    stamps: Box<[AtomicU64]>,
    /// Held from checking a stamp to storing the value, and while forgetting. Lookups do not take it.
    changing: Mutex<()>,
    hits: AtomicU64,
    misses: AtomicU64,
}

impl<K, V> From<BoundedCache<K, V>> for CountedCache<K, V> {
    fn from(cache: BoundedCache<K, V>) -> Self {
        let stamps = (0..STRIPES).map(|_| AtomicU64::new(0)).collect();
        Self { cache, stamps, changing: Mutex::new(()), hits: AtomicU64::new(0), misses: AtomicU64::new(0) }
    }
}

impl<K: Key, V: Clone + Send + Sync + 'static> CountedCache<K, V> {
    pub(super) fn with_capacity(entries: u64) -> Self {
        BoundedCache::new(entries).into()
    }

    fn stripe(&self, key: K) -> &AtomicU64 {
        // Fibonacci hashing: the high bits of the product depend on all bits of the id.
        let mixed = key.number().wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (u64::BITS - STRIPES.ilog2());
        &self.stamps[usize::try_from(mixed).unwrap_or(0)]
    }

    /// The stamp of `key`, to be taken before its value is read.
    pub(super) fn stamp(&self, key: K) -> u64 {
        self.stripe(key).load(Ordering::Acquire)
    }

    /// Stores a value, unless its key may have been forgotten since `stamp`; returns whether it did.
    pub(super) fn fill(&self, key: K, stamp: u64, value: V) -> bool {
        let _changing = self.changing.lock();
        let is_current = self.stamp(key) == stamp;
        if is_current {
            self.cache.insert(key, value);
        }
        is_current
    }

    pub(super) fn forget(&self, key: K) {
        let _changing = self.changing.lock();
        between_increments(std::slice::from_ref(self.stripe(key)), || self.cache.invalidate(&key));
    }

    pub(super) fn forget_all(&self) {
        let _changing = self.changing.lock();
        between_increments(&self.stamps, || self.cache.invalidate_all());
    }

    /// Looks up an entry without counting.
    pub(super) fn get(&self, key: &K) -> Option<V> {
        self.cache.get(key)
    }

    /// Looks up an entry and counts the hit or miss.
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

/// Increments counters before `forget`, and again after it, so that a reader who got the old value in between detects
/// that it is stale.
pub(super) fn between_increments(counters: &[AtomicU64], forget: impl FnOnce()) {
    let increment = || counters.iter().for_each(|counter| _ = counter.fetch_add(1, Ordering::AcqRel));
    increment();
    forget();
    increment();
}

/// The names of the caches.
pub const CACHES: [&str; 6] = ["rooms", "communities", "users", "room_lists", "memberships", "member_counts"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalidation_rejects_stale_fill_for_that_key_only() {
        let cache = CountedCache::with_capacity(10);
        let [ada, bob] = [1, 2].map(UserId::from_raw);
        let stamps = [ada, bob].map(|user| cache.stamp(user));
        cache.forget(ada);
        assert_eq!([cache.fill(ada, stamps[0], "old"), cache.fill(bob, stamps[1], "bob")], [false, true]);
        assert_eq!([cache.get(&ada), cache.get(&bob)], [None, Some("bob")]);
        cache.forget_all();
        assert!(!cache.fill(bob, stamps[1], "old"));
        assert_eq!(cache.get(&bob), None);
    }
}
