//! One change at a time per user: for what is read from the store first and written after, where two at once would both
//! find nothing, such as joining twice or beginning the same conversation twice.
//!
//! # Invariants
//!
//! * Whoever holds a lock takes no second one, so nobody waits in a circle.
//! * A lock is good on this node only; what must hold over all nodes is the store's to promise.

use hubbub_protocol::ids::UserId;
use tokio::sync::{Mutex, MutexGuard};

/// Locks there are: of a thousand who join at once, about a hundred wait for another's join. 160 KB.
const LOCKS: usize = 4_096;

/// The locks of a node.
#[derive(Debug)]
pub struct UserLocks(Vec<Mutex<()>>);

impl Default for UserLocks {
    fn default() -> Self {
        Self((0..LOCKS).map(|_| Mutex::default()).collect())
    }
}

impl UserLocks {
    /// How many are held now, of [`LOCKS`].
    #[must_use]
    pub fn held(&self) -> usize {
        self.0.iter().filter(|lock| lock.try_lock().is_err()).count()
    }

    /// Waits until nobody else holds the lock of `user`, and holds it.
    pub async fn lock(&self, user: UserId) -> MutexGuard<'_, ()> {
        // The low bits of an id count within a millisecond; those above tell when it was made.
        let mixed = user.raw() ^ (user.raw() >> 12) ^ (user.raw() >> 22);
        let lock = usize::try_from(mixed % LOCKS as u64).unwrap_or(0);
        self.0[lock].lock().await
    }
}
