//! Follows the logs to make room events searchable, first in the tail, then in the index.
//!
//! One task reads the shards' feeds in rounds, every quarter of a second and whenever a search requests one, and
//! passes the changes to the index every two seconds. Both happen less often while nobody searches.
//!
//! # Invariants
//!
//! * The index and the tail together reflect the logs up to the watermarks, even if events are read twice or late,
//!   because the current state of whatever an event changes is read from the store.
//! * Nothing here blocks log writers, and a full disk stops only the index.
//! * The runtime only fetches events, a few at a time. Decoding, analysis and writing run on [`crate::background`]
//!   threads, except while a search waits for them.

mod changes;
mod committing;
mod follower;
mod people;
mod places;
mod reading;
mod rounds;
mod shards;
mod task;
mod upkeep;

pub(crate) use self::follower::Follower;
use self::{rounds::Rounds, shards::Shards};
