//! Follows the logs: what happens in rooms becomes searchable here, first in the tail, then in the index.
//!
//! One task reads the feeds of the shards in rounds, every quarter of a second and whenever a search asks for it, and hands
//! what changed to the index every two seconds; less often while nobody searches.
//!
//! # Invariants
//!
//! * Index and tail together are the state of the logs up to the watermarks, whatever was read twice or late: what an event
//!   changes is read from the store as it is now.
//! * Nothing here holds up those who write into the logs, and a disk that is full stops the index alone.
//! * The runtime only fetches events, a few at a time. Decoding, analysis and writing run on [`crate::background`] threads,
//!   except while a search waits for them.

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
