//! Checks the clients' recorded history against the product's promises.
//!
//! A history is JSONL with one [`Record`] per line. Each client's lines are in order. The order between clients is
//! irrelevant, so files may be concatenated. A client is one session across its connections. Keys are unique UUIDs.
//!
//! | `op` | fields besides `client`, `room` | written when |
//! |---|---|---|
//! | `send` | `key` | before a message is sent, and again before each repeat |
//! | `ack` | `key`, `seq` | it was acknowledged |
//! | `fail`, `unknown` | `key` | it was refused, or nobody answered; the log shows the outcome |
//! | `begin` | `seq` | the client follows the room, from after `seq` |
//! | `event` | `seq`, `key` or none | an event was delivered; only messages have a key |
//! | `gap` | `from`, `to` | the client was told that it was not sent these |
//! | `resume` | `seq` | a new connection goes on after `seq` |
//! | `read` | | before a read of history that runs to the room's head |
//! | `history` | `from`, `to`, `events`: `[seq, key]` | its answer: all messages of that range |
//! | `quiet` | | at the end, still following, when nothing more comes |
//! | `log` | `seq`, `key` or none | once for each event of the room, read at the end from the store |
//!
//! Any line may have `ts`, in Unix milliseconds. The checker ignores it.
//!
//! # Invariants that are checked
//!
//! Numbered as in `docs/verification.md`: 1 what was acknowledged or seen stays; 2 a key has one seq; 3 sends of one
//! client to one room are stored in the order sent; 4 events come in order, and a hole is announced; 5 the same over a
//! resume; 7 a read begun after an answer contains it; 8 seqs are dense and name one event.
//!
//! The checker uses none of the product's crates, so it cannot share their bugs.

use std::fmt;

use serde::{Deserialize, Serialize};

mod check;

pub use check::check;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "described in the module's table")]
pub enum Op {
    Send,
    Ack,
    Fail,
    Unknown,
    Begin,
    Event,
    Gap,
    Resume,
    Read,
    History,
    Quiet,
    Log,
}

/// One line of a history. The module's table lists the fields of each operation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Record {
    /// The recording client; for `log`, the reader.
    pub client: String,
    pub op: Op,
    pub room: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
    /// The first of a range.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<u64>,
    /// The last of a range.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<u64>,
    /// Messages of a range.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<(u64, String)>,
    /// When, in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ts: Option<u64>,
}

/// A promise that was broken.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding {
    /// The promise's number in docs/verification.md.
    pub promise: u8,
    /// A description of the violation.
    pub story: String,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "promise {}: {}", self.promise, self.story)
    }
}

/// Parses a whole history into memory, at about 150 bytes per line.
///
/// # Errors
/// The number of the malformed line, and the reason.
pub fn read(text: &str) -> Result<Vec<Record>, String> {
    let lines = (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty());
    lines
        .map(|(number, line)| serde_json::from_str(line).map_err(|error| format!("line {number}: {error}")))
        .collect()
}
