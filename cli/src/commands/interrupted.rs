//! Lets a command that is ended from outside, as by Ctrl-C, take away what it has begun.

use tokio::signal::unix::{SignalKind, signal};

/// Waits for a signal to stop. From the first call on, such signals do no more than that.
pub(super) async fn interrupted() {
    let kinds = [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()];
    let waits = kinds.into_iter().filter_map(|kind| signal(kind).ok()).map(|mut signal| {
        Box::pin(async move {
            signal.recv().await;
        })
    });
    let waits: Vec<_> = waits.collect();
    if waits.is_empty() {
        return std::future::pending().await;
    }
    futures_util::future::select_all(waits).await;
}
