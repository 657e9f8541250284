//! A running member of a cluster: [`Cluster`] ties Raft, the transport and the state machine together.
//!
//! Startup has three steps: create a [`RuntimeInbox`], start a transport that delivers to it, and call
//! [`Cluster::start`]. Then the actors get the cluster as their [`Placement`](hubbub_protocol::ports::Placement),
//! and the cluster gets them as its [`ShardHost`](hubbub_protocol::ports::ShardHost) and its second inbox.
//!
//! Every node runs the same tasks: it registers its start, sends heartbeats to the leader, pings its peers, keeps
//! its map and its links up to date, and releases shards that move away. The leader also decides which nodes are
//! down, places shards, and chooses the voters. The rules are pure functions in other modules: `liveness`, `moves`,
//! `map`, `epochs`, [`control`](crate::control), [`plan`](crate::plan), [`autopilot`](crate::autopilot).
//!
//! # Invariants
//!
//! * An epoch is issued at most once, even across restarts.
//! * A lease is extended only by a leader that a majority confirmed after the heartbeat arrived.
//! * A coasting node keeps appending: the fence ensures safety, and this module only decides how soon others take
//!   over.
//!
//! # Failure
//!
//! Without a majority, proposals fail and no shard changes owner; the current owners keep working. A member that
//! was removed, or whose Raft has stopped, asks to be shut down ([`Cluster::ended`]). A member whose number is in
//! use by another process reports that in its log and status, and is refused by the others.

mod acks;
mod balancer;
mod cluster;
mod core;
mod cost_reports;
mod epoch_requests;
mod epochs;
mod follow;
mod handover;
mod heartbeat;
mod inbox;
mod incarnation;
mod lead;
mod lease;
mod leave;
mod liveness;
mod map;
mod moves;
mod propose;
mod raft_wire;
mod reachability;
mod request_ids;
mod shared_map;
mod start;
mod status;
mod stopping;
mod succession;
mod timing;
mod wire;

pub use cluster::Cluster;
pub use core::Report;
pub use core::StopReason;
pub use inbox::RuntimeInbox;
pub use leave::OperationError;
pub use map::{ClusterInfo, Map};
pub use propose::ProposeFailure;
pub use start::{Bootstrap, BootstrapError, Start, StartError};
pub use status::{ClusterStatus, HeartbeatStatus, MemberStatus};
pub use timing::RuntimeTiming;
#[cfg(any(test, feature = "probe"))]
pub(crate) use wire::probe;
pub use wire::{Load, RUNTIME_KINDS_END};
