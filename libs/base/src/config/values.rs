//! The types of settings that have their own small vocabulary. The components that use them are in higher layers.

use std::fmt::Debug;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

/// Who may make an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Serialize, Deserialize, clap::ValueEnum)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Registration {
    /// Anyone.
    Open,
    /// Whoever has an invite.
    Invite,
    /// Operators alone.
    Closed,
}

/// The format of log lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum LogFormat {
    /// For people.
    Human,
    /// One JSON object a line, for programs.
    Json,
}

/// File descriptors that a node reserves for itself: 15 for the store, 64 for operators' connections, 64 for
/// refusing connections, and the rest for a concurrent import or export.
const FILES_OF_OUR_OWN: u64 = 256;

/// The highest configurable connection limit: 200 GB of memory at 20 KiB each.
pub(crate) const CONNECTIONS_MAX: u64 = 10_000_000;

/// How many connections an operator allows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd)]
pub enum Connections {
    /// As many as the open-file limit allows.
    Auto,
    /// This many.
    AtMost(u64),
}

impl Connections {
    /// Whether the number is within the supported range.
    #[must_use]
    pub fn is_sensible(&self) -> bool {
        match self {
            Self::Auto => true,
            Self::AtMost(connections) => (1..=CONNECTIONS_MAX).contains(connections),
        }
    }

    /// The connection limit for a process whose open-file limit is `files` (`None` for unlimited).
    #[must_use]
    pub fn of(self, files: Option<u64>) -> u64 {
        // With a very low open-file limit, clients get half of it.
        let left =
            files.map_or(CONNECTIONS_MAX, |files| files.saturating_sub(FILES_OF_OUR_OWN).max(files / 2).max(1));
        match self {
            Self::Auto => left.min(CONNECTIONS_MAX),
            Self::AtMost(connections) => connections.min(left),
        }
    }
}

pub const MINUTE_MS: i64 = 60 * 1_000;

/// A time of day as `03:00`, in milliseconds after midnight.
#[must_use]
pub fn time_of_day(text: &str) -> Option<i64> {
    let (hour, minute) = text.split_once(':')?;
    let number = |text: &str, below: i64| {
        let digits = text.len() == 2 && text.bytes().all(|byte| byte.is_ascii_digit());
        text.parse::<i64>().ok().filter(|number| digits && *number < below)
    };
    Some((number(hour, 24)? * 60 + number(minute, 60)?) * MINUTE_MS)
}

/// What a backup holds of uploaded files.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum BackupFiles {
    /// `Include` for a folder, and `Name` for a bucket.
    Auto,
    /// Their bytes.
    Include,
    /// Their hashes and sizes.
    Name,
}

/// A setting that is never shown.
#[derive(Clone, PartialEq, Eq, PartialOrd, Default)]
pub struct Password(pub String);

impl std::fmt::Debug for Password {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Password")
    }
}
