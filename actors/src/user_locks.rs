//! Per-user locks for read-then-write operations, such as joining or starting a conversation, which would otherwise
//! create duplicates.
//!
//! # Invariants
//!
//! * A holder never takes a second lock, so there are no deadlocks.
//! * Locks are local to a node; the store enforces cluster-wide guarantees.

use hubbub_protocol::ids::UserId;
use tokio::sync::{Mutex, MutexGuard};

/// Lock stripes, 160 KB. Of 1,000 concurrent joins, about 100 wait for another user's.
const LOCKS: usize = 4_096;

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

    /// Acquires the lock for `user`.
    pub async fn lock(&self, user: UserId) -> MutexGuard<'_, ()> {
        // The low bits of an id count within a millisecond; those above tell when it was made.
        let mixed = user.raw() ^ (user.raw() >> 12) ^ (user.raw() >> 22);
        let lock = usize::try_from(mixed % LOCKS as u64).unwrap_or(0);
        self.0[lock].lock().await
    }
}
