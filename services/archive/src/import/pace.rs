//! How many messages an import commits at once. Other writers wait for a commit in progress, so commits are small while
//! there are any; otherwise they are large, which suits a disk that is slow to sync.

use std::time::Duration;

use tokio::time::Instant;

/// Messages in flight beside other writers: two commits of about 2 ms each in the embedded store.
const SHARED: usize = 200;
/// How long commits stay small after somebody else has written.
const SHARED_FOR: Duration = Duration::from_secs(10);

/// Watches for other writers. At first it assumes that there are some.
#[derive(Debug)]
pub(super) struct Pace {
    live_appends: u64,
    shared_until: Instant,
}

impl Pace {
    pub(super) fn new() -> Self {
        Self { live_appends: 0, shared_until: Instant::now() + SHARED_FOR }
    }

    /// Maximum messages in flight, given the node's count of other appends.
    pub(super) fn messages_max(&mut self, live_appends: u64) -> usize {
        if std::mem::replace(&mut self.live_appends, live_appends) != live_appends {
            self.shared_until = Instant::now() + SHARED_FOR;
        }
        if Instant::now() < self.shared_until { SHARED } else { usize::MAX }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn commits_are_small_while_others_write() {
        let mut pace = Pace::new();
        assert_eq!(pace.messages_max(0), SHARED);
        tokio::time::advance(SHARED_FOR).await;
        assert_eq!(pace.messages_max(0), usize::MAX);
        assert_eq!(pace.messages_max(1), SHARED);
    }
}
