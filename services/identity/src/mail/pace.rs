//! Pauses bulk mail while the server's quota is exhausted. Otherwise thousands of queued mails would each fail, and
//! compete for the quota with mails that a user is waiting for.

use std::time::Duration;

use hubbub_jobs::Backoff;
use parking_lot::Mutex;
use tokio::time::Instant;

/// Backoff from one second, for per-second quotas, to five minutes, for daily ones.
const PAUSES: Backoff = Backoff { first: Duration::from_secs(1), max: Duration::from_mins(5) };

/// The number of consecutive refusals, and the end of the current pause.
#[derive(Debug, Default)]
pub(super) struct Pace(Mutex<Option<(u32, Instant)>>);

impl Pace {
    pub(super) async fn wait(&self) {
        let pause = *self.0.lock();
        if let Some((_, end)) = pause {
            tokio::time::sleep_until(end).await;
        }
    }

    pub(super) fn slow_down(&self) {
        let mut pause = self.0.lock();
        let refusals = pause.map_or(1, |(refusals, _)| refusals.saturating_add(1));
        *pause = Some((refusals, Instant::now() + PAUSES.after(refusals)));
    }

    pub(super) fn reset(&self) {
        *self.0.lock() = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn backoff_grows_until_mail_is_accepted() {
        let (pace, mut pauses) = (Pace::default(), Vec::new());
        for is_refused in [true, true, true, false, true] {
            if is_refused {
                pace.slow_down()
            } else {
                pace.reset()
            }
            let begun = Instant::now();
            pace.wait().await;
            pauses.push(begun.elapsed().as_secs());
        }
        assert_eq!(pauses, [1, 2, 4, 0, 1]);
    }
}
