//! The signals that stop a node.

use std::future::pending;

use tokio::signal::unix::{Signal, SignalKind, signal};

/// The signals that a node handles.
#[derive(Debug)]
pub(super) struct Signals {
    stop: Option<(Signal, Signal)>,
    /// Handled so that a write beyond the limit on the size of files fails, as on a full disk, and does not end the
    /// process.
    _file_size: Option<Signal>,
}

impl Signals {
    /// Installs the handlers. PID 1 in a container ignores signals that it does not handle.
    pub(super) fn listen() -> Self {
        let stop = signal(SignalKind::terminate()).and_then(|ends| Ok((ends, signal(SignalKind::interrupt())?)));
        if stop.is_err() {
            tracing::error!("cannot wait for signals: stop the node with kill -9");
        }
        let file_size = SignalKind::from_raw(rustix::process::Signal::XFSZ.as_raw());
        Self { stop: stop.ok(), _file_size: signal(file_size).ok() }
    }

    /// Returns when the node is told to stop.
    pub(super) async fn stop(&mut self) {
        let Some((terminate, interrupt)) = &mut self.stop else { return pending().await };
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    }
}
