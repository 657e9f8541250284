//! Import progress, reported line by line.

use hubbub_protocol::error::Refusal;
use serde::{Deserialize, Serialize};

use super::left_out::LeftOut;

/// Counts of an import.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Progress {
    /// Raw bytes read from the archive.
    pub bytes: u64,
    /// Lines processed.
    pub lines: u64,
    /// Messages stored.
    pub messages: u64,
    /// Messages that were already stored.
    pub skipped: u64,
    /// Existing messages and rooms that were updated to match the archive.
    #[serde(default)]
    pub changed: u64,
    /// Thread titles set.
    pub titles: u64,
    /// Accounts created.
    pub users: u64,
    /// Rooms created.
    pub rooms: u64,
    /// Threads started.
    pub threads: u64,
    /// What was not imported; reported at the end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<LeftOut>,
}

/// One line of the answer to `POST /v1/admin/import`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Report {
    /// Still running.
    Progress(Progress),
    /// Everything is stored.
    Done(Progress),
    /// The import failed; what it stored is kept.
    Error(Refusal),
}
