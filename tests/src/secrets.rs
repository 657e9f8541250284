//! Collects the tests' secrets and the nodes' logs, to check that no secret is logged.
//!
//! If `$HUBBUB_TEST_LOGS` names a folder, as in `tests/run`, nodes log there at trace level and tests record their
//! passwords, tokens and texts there. `tests/planted-secrets check` then searches the logs for them. Otherwise nothing
//! is kept, and nodes use the default level.

use std::{
    fs::{File, OpenOptions},
    io::Write,
    path::PathBuf,
    sync::atomic::{AtomicU32, Ordering},
};

/// The prefix of message texts that must never be logged.
pub const TEXT: &str = "canary-of-a-text-5e1d";

/// The most verbose log filter.
pub const ALL_LEVELS: &str = "trace";

/// The environment variable for a node's log filter.
pub const LEVELS_VARIABLE: &str = "HUBBUB__LOG__FILTER";

/// Numbers this process's log files.
static LOGS: AtomicU32 = AtomicU32::new(0);

/// The folder for logs and secrets, if set.
#[must_use]
pub fn folder() -> Option<PathBuf> {
    std::env::var_os("HUBBUB_TEST_LOGS").filter(|folder| !folder.is_empty()).map(PathBuf::from)
}

/// The levels for a node under test, when its log is kept.
#[must_use]
pub fn levels() -> Option<&'static str> {
    folder().map(|_| ALL_LEVELS)
}

/// A file for the log of one more node.
///
/// # Panics
/// When the folder cannot be written to.
#[must_use]
pub fn log() -> Option<File> {
    let name = format!("{}-{}.log", std::process::id(), LOGS.fetch_add(1, Ordering::Relaxed));
    folder().map(|folder| File::create(folder.join(name)).expect("the folder of logs can be written to"))
}

/// Notes a secret of a kind: `password`, `access-token`, `refresh-token`, `session`, `text`.
///
/// # Panics
/// When the folder cannot be written to.
pub fn plant(kind: &str, secret: &str) {
    let Some(folder) = folder() else { return };
    let file = folder.join(format!("{}.{kind}.secrets", std::process::id()));
    let mut file = OpenOptions::new().create(true).append(true).open(file).expect("the folder can be written to");
    file.write_all(format!("{secret}\n").as_bytes()).expect("enough disk space");
}
