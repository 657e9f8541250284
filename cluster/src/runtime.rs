//! A running member of a cluster: [`Cluster`] ties Raft, the transport and the state machine together.
//!
//! Started in three steps: a [`RuntimeInbox`], a transport that hands to it, [`Cluster::start`]. Then the actors get
//! the cluster as their [`Placement`](hubbub_protocol::ports::Placement), and the cluster gets them as its
//! [`ShardHost`](hubbub_protocol::ports::ShardHost) and its second inbox.
//!
//! Every node runs the same tasks: it registers its start, sends heartbeats to the leader, pings its peers, keeps its map
//! and its links up to date, and releases shards that move away. The leader also decides who is down, places shards, and
//! chooses the voters. The rules are pure and elsewhere: `liveness`, `moves`, `map`, `epochs`,
//! [`control`](crate::control), [`plan`](crate::plan), [`autopilot`](crate::autopilot).
//!
//! # Invariants
//!
//! * An epoch is handed out at most once, over all starts of a process.
//! * A lease is lengthened only by a leader that a majority confirmed after the heartbeat had arrived.
//! * A node that coasts goes on appending: safety is the fence's, this module only decides how soon others take over.
//!
//! # Failure
//!
//! Without a majority proposals fail and no shard gets another owner; owners go on. A member that was removed, or whose
//! Raft has stopped, asks to be shut down ([`Cluster::ended`]). One whose number another process uses says so in its log
//! and its status, and is refused by the others.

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
mod status;
mod stopping;
mod timing;
mod wire;

pub use cluster::{Bootstrap, BootstrapError, Cluster, Start, StartError};
pub use core::Report;
pub use core::StopReason;
pub use inbox::RuntimeInbox;
pub use leave::OperationError;
pub use map::{ClusterInfo, Map};
pub use propose::ProposeFailure;
pub use status::{ClusterStatus, HeartbeatStatus, MemberStatus};
pub use timing::RuntimeTiming;
#[cfg(any(test, feature = "probe"))]
pub(crate) use wire::probe;
pub use wire::{Load, RUNTIME_KINDS_END};
