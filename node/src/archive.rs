//! Archives: import and export of communities as lines of JSON.
//!
//! An archive is a file of lines, plain or gzipped: a message each ([`line::Line`]), a title of a thread
//! ([`line::Title`]), or the settings of a room. Importing makes the log and facts that there would be if it had
//! happened here; exporting an imported community gives the same bytes.
//!
//! * [`line`](mod@line): the form of a line. [`source`], [`objects`]: bytes into numbered lines.
//! * [`matching`]: which lines are stored messages, and which are new (pure). [`finding`]: reads the stored ones.
//! * [`plan`]: new lines into what is to be stored (pure). [`group`]: a plan for one room, into events (pure).
//! * [`message_state`]: how two states of a message differ (pure). [`changes`]: stores the difference.
//! * [`importer`]: the order of all this. [`rooms`], [`titles`]: settings of rooms, titles of threads.
//! * [`replay_lines`]: the requests of a replay.
//! * [`export`]: logs into lines. [`sort`]: lines into order, in bounded memory.
//!
//! # Invariants
//!
//! * A line's message is stored together with its import record, so a line is imported once, however often an import
//!   is interrupted and repeated.
//! * A state that a message or room already had is not applied again, so an older archive changes nothing.
//! * Fields that the product has no place for stay with the message, so nothing is lost.

pub mod changes;
pub mod community;
mod creating;
pub mod emoji;
pub mod export;
pub mod export_names;
pub mod finding;
mod foreign;
pub mod group;
pub mod import_notes;
pub mod importer;
pub mod left_out;
mod lenient;
pub mod line;
pub mod matching;
pub mod message_state;
pub mod name_cache;
pub mod names;
pub mod objects;
pub mod plan;
pub mod progress;
pub mod reactions;
pub mod replay_lines;
mod room_names;
pub mod rooms;
pub mod seen_ids;
pub mod sort;
pub mod source;
mod storing;
mod timestamps;
pub mod titles;

#[cfg(test)]
mod tests;

/// The external id of a thread: threads are named per room.
#[must_use]
pub fn thread_name(room: impl std::fmt::Display, thread: &str) -> String {
    format!("{room}\n{thread}")
}

/// The external id of a room: that of a thread without a name, which no thread has.
#[must_use]
pub fn room_name(room: &str) -> String {
    thread_name(room, "")
}
