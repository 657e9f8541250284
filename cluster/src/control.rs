//! The state that the whole cluster agrees on: its members, which node orders which shard, and who may join.
//!
//! This state is small and changes rarely; messages, presence and heartbeats are not part of it. A [`Command`] is a
//! proposed change; [`Control::apply`] applies it, or answers with a [`Refusal`] and changes nothing. The `raft`
//! module gives every node the same commands in the same order.
//!
//! # Invariants
//!
//! * The same commands at the same log indexes result in the same state and the same bytes, on every node and
//!   release: no clock, no randomness, no hash order.
//! * A shard's epoch only grows, and every change of owner raises it: no two nodes ever hold the same shard at the
//!   same epoch.
//! * Every shard has one owner, and the owner is a member.
//! * A node's number is the log index of its join, so it is never reused; once removed, it stays revoked.
//! * A token admits at most its stated number of nodes, and only before it expires; a used token stays used.
//! * A command sent twice with the same [`RequestId`] is applied once.
//!
//! All types here are written to the log and the snapshot, so their layout is a storage format: extending an enum
//! or a struct requires a new format version, and the golden vectors in `wire.rs` fail if that is forgotten.

mod apply;
mod apply_members;
mod apply_shards;
pub mod ca_facts;
pub mod command;
pub mod member;
pub mod shard;
pub mod state;
pub mod token;
pub mod wire;

#[cfg(test)]
mod properties;
#[cfg(any(test, feature = "probe"))]
#[cfg_attr(not(test), expect(dead_code, reason = "fuzzing needs a few of the samples"))]
pub(crate) mod samples;

pub use command::{Answer, Command, Refusal, Request, RequestId};
pub use member::{Member, MemberState, NewMember, Role, VersionRange};
pub use shard::{EpochRenewal, ShardMove, ShardPlacement, ShardState};
pub use state::Control;
pub use token::{Token, TokenId};
