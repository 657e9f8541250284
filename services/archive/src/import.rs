//! Imports entries directly into the logs, with the same facts as if everything had happened here.
//!
//! | step | pure | with the store |
//! |---|---|---|
//! | look names up, create what is missing | [`records`] | [`name_cache`], [`creating`], [`community`] |
//! | tell stored messages from new ones | [`matching`] | [`finding`] |
//! | store new messages | [`plan`], [`group`], [`pace`] | [`storing`] |
//! | apply changes to stored ones | [`message_state`] | [`changes`], [`import_notes`] |
//! | apply room settings and thread titles | | [`rooms`], [`titles`] |
//! | apply details of people, emoji and conversations | | [`people`], [`pictures`], [`conversations`] |
//! | apply roles and rules | | [`policy`] |
//! | replace names in texts with mentions | | [`references`] |
//! | leave out what was removed here | | [`removed_authors`] |
//!
//! [`importer`] runs these steps for each batch. [`replay_lines`] handles the requests of a
//! [`replay`](crate::replay).

pub mod changes;
pub mod community;
mod completing;
mod conversations;
mod creating;
mod files;
pub mod finding;
pub mod group;
pub mod import_notes;
pub mod importer;
pub mod matching;
pub mod message_state;
pub mod name_cache;
mod pace;
mod people;
mod pictures;
pub mod plan;
mod policy;
mod profiles;
mod records;
mod references;
mod removed_authors;
pub mod replay_lines;
mod room_change;
pub mod rooms;
mod storing;
pub mod titles;
