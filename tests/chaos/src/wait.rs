//! Bounded waits.

use std::time::Duration;

use anyhow::{Context as _, Result};
use tokio::time::{Instant, sleep};

/// Repeats `attempt` until it succeeds; after `seconds`, returns its last error.
pub(crate) async fn within<T, F>(seconds: u64, mut attempt: impl FnMut() -> F) -> Result<T>
where
    F: Future<Output = Result<T>>,
{
    let begun = Instant::now();
    loop {
        match attempt().await {
            Err(_) if begun.elapsed().as_secs() < seconds => {
                sleep((begun.elapsed() / 10).clamp(Duration::from_millis(50), Duration::from_secs(2))).await;
            }
            done => return done.with_context(|| format!("after {seconds} s")),
        }
    }
}

/// Waits until `is_met`, and otherwise fails with `failure`.
pub(crate) async fn until(seconds: u64, failure: &str, mut is_met: impl FnMut() -> bool) -> Result<()> {
    within(seconds, || std::future::ready(is_met().then_some(()).context(failure.to_owned()))).await
}

pub(crate) async fn sleep_ms(milliseconds: u64) {
    sleep(Duration::from_millis(milliseconds)).await;
}
