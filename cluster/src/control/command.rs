//! Commands and their answers.
//!
//! New variants go to the end: the log stores a variant's number.

use std::collections::BTreeMap;

use hubbub_protocol::{
    ids::{Epoch, NodeId},
    shard::ShardId,
};
use serde::{Deserialize, Serialize};

use super::{
    ca_facts::CaFacts,
    member::{MemberState, NewMember, VersionRange},
    shard::{EpochRenewal, ShardMove},
    token::{Token, TokenId},
};

/// Identifies one request of one proposer, so that a retry after a lost answer is not applied twice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestId {
    /// The proposer, identified by a random number that it keeps for its lifetime.
    pub proposer: u128,
    /// Counts its requests from 1; it has one in flight at a time.
    pub n: u64,
}

/// A command, with an id if a retry must not apply it twice.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// `None` for commands that are idempotent.
    pub id: Option<RequestId>,
    pub command: Command,
}

/// A change to what the cluster agrees on. Times are the proposer's, in Unix milliseconds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Creates the cluster; its node is [`FOUNDER`](super::member::FOUNDER) and owns every shard at epoch 1.
    Bootstrap { cluster: u128, shard_bits: u8, version: u32, ca: CaFacts, founder: NewMember },
    /// Admits a node whose proof the leader has checked. A retry with the same key returns the same number.
    Join { token: TokenId, node: NewMember, now_ms: u64 },
    /// A member's process has started.
    Register { node: NodeId, incarnation: u64, addresses: Vec<String>, versions: VersionRange },
    /// Changes the state of a member, if it still has this incarnation.
    SetState { node: NodeId, incarnation: u64, state: MemberState },
    /// Removes a member permanently and revokes its certificate. The node must own no shards.
    Remove { node: NodeId },
    /// Creates a token.
    CreateToken { id: TokenId, token: Token, now_ms: u64 },
    /// Revokes a token.
    DropToken { id: TokenId },
    /// Assigns shards to nodes immediately, at new epochs: for orphaned shards, and for a node that has restarted.
    Assign { moves: Vec<ShardMove> },
    /// Tells the owners to hand shards over.
    BeginMoves { moves: Vec<ShardMove> },
    /// The owner has released the shard or timed out: the new owner gets it at the next epoch.
    FinishMove { shard: ShardId, epoch: Epoch },
    /// Cancels a move; the shard stays.
    CancelMove { shard: ShardId, epoch: Epoch },
    /// Changes settings, unless they were changed in the meantime; `None` removes a setting.
    Configure { version: u64, changes: BTreeMap<String, Option<String>> },
    /// Reserves the number of a command that was never used. Always refused.
    Unused,
    /// Registers a database. A new generation means that it may have lost its latest commits.
    SetCell { cell: u16, reference: String, generation: u64 },
    /// Lets every node use the formats of `version`. Irreversible.
    Finalize { version: u32 },
    /// The current owner reactivates these shards, at epochs above those stored in a database.
    Renew { node: NodeId, shards: Vec<EpochRenewal> },
    /// A batch of [`Command::FinishMove`].
    FinishMoves { shards: Vec<(ShardId, Epoch)> },
    /// Tells a member to hand over all its shards, or cancels that.
    Leave { node: NodeId, leaving: bool },
}

impl Command {
    /// The format version that introduced this command. A command newer than the cluster's version is refused, so
    /// that a node on the previous release never sees one that it does not know.
    #[must_use]
    pub const fn since(&self) -> u32 {
        1
    }
}

/// The answer to a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// It was applied.
    Done,
    /// The node is a member under this number, with this election slot.
    Joined { node: NodeId, election_slot: u8 },
    /// This many of the moves were made; the others were out of date, or to a node that accepts no shards.
    Moved { moves: u32 },
    /// Nothing was changed.
    Refused(Refusal),
}

/// Why nothing was changed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// Only [`Command::Bootstrap`] can come first.
    #[error("there is no cluster yet: run `hubbub init` on its first node")]
    NotBootstrapped,
    /// The cluster can be bootstrapped only once.
    #[error("this cluster has been founded already")]
    AlreadyBootstrapped,
    /// The proposer has sent a later request since.
    #[error("a later request of the same proposer was answered already")]
    OutOfDate,
    /// No such member; it may have been removed.
    #[error("node {0} is not a member: a removed node joins again with a new token and an empty data directory")]
    NoSuchNode(NodeId),
    /// The command refers to a process that has since restarted.
    #[error("node {node} has been started again since: its incarnation is {incarnation}")]
    OldIncarnation { node: NodeId, incarnation: u64 },
    /// See [`MemberState::may_become`].
    #[error("a node that is {from:?} cannot become {to:?}")]
    InvalidTransition { from: MemberState, to: MemberState },
    /// The node's shards must be moved away first.
    #[error("node {node} still owns {shards} shards: drain it first")]
    OwnsShards { node: NodeId, shards: u32 },
    /// A cluster needs a member.
    #[error("the last member cannot be removed")]
    LastMember,
    /// The token is unknown, used up, expired or for a lesser role; the joining node is not told which.
    #[error("this token admits nobody: make a new one with `hubbub token create`")]
    TokenRefused,
    /// The id of a new token is taken.
    #[error("a token with this id exists already")]
    TokenExists,
    /// Another member already uses this value.
    #[error("a member has the same {0} already")]
    Taken(String),
    /// A value is out of its bounds.
    #[error("its {0} is wrong")]
    Invalid(String),
    /// A limit has been reached.
    #[error("there are as many {0} as there may be")]
    TooMany(String),
    /// The node, or one of the members, does not support this version.
    #[error("not every node speaks format version {0}")]
    Version(u32),
    /// The settings were changed in the meantime.
    #[error("the settings have been changed since: they are at version {0}")]
    ConfigChanged(u64),
    /// The shard is at another epoch, not moving, or there is no such shard.
    #[error("the shard is not at that epoch, or not on its way")]
    NotMoving,
    /// A joining node's number is the entry's log index, so an entry can hold only one join.
    #[error("one entry of the log can admit one node only: try again")]
    OneJoinPerEntry,
}
