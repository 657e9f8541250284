//! Lets a command clean up its unfinished work when interrupted, for example by Ctrl-C.

use tokio::signal::unix::{SignalKind, signal};

/// Waits for a stop signal. After the first call, these signals no longer terminate the process.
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
