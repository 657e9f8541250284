//! A lock-striped map, to reduce contention between senders.

use std::{collections::HashMap, fmt::Debug, hash::Hash};

use hubbub_protocol::ids::{RoomId, SessionId, UserId};
use parking_lot::{Mutex, MutexGuard};

/// Enough locks to make contention rare.
const STRIPES: usize = 64;

pub trait Key: Copy + Eq + Hash + Debug + Send + Sync + 'static {
    /// Selects the stripe. Consecutive keys should differ in the low bits, as ids do.
    fn number(self) -> u64;
}

impl Key for RoomId {
    fn number(self) -> u64 {
        self.raw()
    }
}

impl Key for UserId {
    fn number(self) -> u64 {
        self.raw()
    }
}

impl Key for SessionId {
    fn number(self) -> u64 {
        self.raw()
    }
}

type Stripe<K, V> = HashMap<K, V>;

#[derive(Debug)]
pub struct Stripes<K, V>(Vec<Mutex<Stripe<K, V>>>);

impl<K, V> Default for Stripes<K, V> {
    fn default() -> Self {
        Self((0..STRIPES).map(|_| Mutex::default()).collect())
    }
}

impl<K: Key, V> Stripes<K, V> {
    /// Locks the stripe for `key`.
    pub fn lock(&self, key: K) -> MutexGuard<'_, Stripe<K, V>> {
        self.0[usize::try_from(key.number() % STRIPES as u64).unwrap_or(0)].lock()
    }

    /// Locks every stripe, one after the other.
    pub fn all(&self) -> impl Iterator<Item = MutexGuard<'_, Stripe<K, V>>> {
        self.0.iter().map(Mutex::lock)
    }
}
