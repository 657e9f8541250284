#![doc = include_str!("../README.md")]

pub mod answer;
pub mod appender;
pub mod author_scan;
pub mod automod;
pub mod badge_changes;
pub mod bounded_cache;
pub mod briefs;
pub mod budget;
pub mod caller;
pub mod claims;
pub mod communities;
pub mod connection;
pub mod env;
pub mod heads;
pub mod hot;
pub mod hub;
pub mod invisible;
pub mod local_shards;
pub mod look_alike;
pub mod markers;
mod member_lists;
pub mod message_key;
pub mod metadata_cache;
pub mod meter;
pub mod notifications;
pub mod observed;
pub mod peers;
pub mod people;
pub mod permissions;
pub mod permit;
pub mod personal;
pub mod profiles;
pub mod registry;
pub mod relay;
pub mod room;
pub mod secrets;
pub mod session;
pub mod shard;
pub mod slots;
pub mod supervision;
pub mod sync;
pub mod tails;
pub mod testing;
pub mod user;
pub mod user_locks;

pub use caller::Caller;
pub use connection::Connection;
pub use env::{HubConfig, Ports};
pub use hub::{Hub, HubStatus};

/// The support code from `tests/`, shared with the unit tests.
#[cfg(test)]
#[path = "../tests/support/mod.rs"]
mod support;

#[cfg(test)]
extern crate self as hubbub_actors;
