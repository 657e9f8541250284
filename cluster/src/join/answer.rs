//! Replies of the join service.

use std::fmt;

use hubbub_protocol::ids::NodeId;
use serde::{Deserialize, Serialize};

use super::request::kinds;
use crate::control::{Refusal, Role, Token, TokenId, VersionRange};

/// What a node is given when it becomes a member.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Welcome {
    pub node: NodeId,
    /// See [`Member::election_slot`](crate::control::Member::election_slot).
    pub election_slot: u8,
    /// See [`Member::id_slot`](crate::control::Member::id_slot).
    pub id_slot: u16,
    pub role: Role,
    /// Its certificate, DER.
    pub certificate: Vec<u8>,
    /// The roots it must trust, DER.
    pub roots: Vec<Vec<u8>>,
    /// Members, with their addresses: those that are up first.
    pub members: Vec<(NodeId, Vec<String>)>,
    /// The number of shards, as a power of two.
    pub shard_bits: u8,
    /// The cluster's number.
    pub cluster: u128,
    /// The sealing key, wrapped for the joiner; only for one that may vote.
    pub wrapped_sealing_key: Option<Vec<u8>>,
}

impl fmt::Debug for Welcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Welcome").field("node", &self.node).field("role", &self.role).finish_non_exhaustive()
    }
}

/// Why a cluster does not admit a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum JoinRefusal {
    /// The token is unknown, used up or expired, or the proof is wrong; the joiner is not told which.
    #[error("{}", Refusal::TokenRefused)]
    Token,
    /// The joiner supports only older or only newer formats.
    #[error(
        "this program speaks the cluster's formats {} to {}, and the cluster uses {cluster}: install the release \
         that the cluster runs", theirs.min, theirs.max
    )]
    Version {
        /// The versions that the joiner supports.
        theirs: VersionRange,
        /// The version that the cluster uses.
        cluster: u32,
    },
    /// Another member has the same name.
    #[error("a member has the name `{0}` already: choose another one with --name")]
    Name(String),
    /// Another member has the same data directory or key.
    #[error(
        "a member has the same {0} already: this directory was copied or used before, choose an empty --data-dir"
    )]
    Identity(String),
    /// The application is invalid.
    #[error("the cluster cannot use what this node says of itself: its {0} is wrong")]
    Invalid(String),
    /// The join violates another rule of the cluster.
    #[error("the cluster does not admit this node: {0}")]
    Rule(Refusal),
    /// An election is under way, or a majority is unreachable.
    #[error(
        "the cluster has no leader that can be reached: try again in a few seconds, or see `hubbub status` there"
    )]
    NoLeader,
    /// The leader could not sign.
    #[error("the leader cannot sign certificates ({0}): restore its `sealing.key`, or let another voter lead")]
    CannotSign(String),
    /// A certificate is renewed only for the key that the member joined with.
    #[error("the certificate of a member is renewed for the key it joined with alone")]
    OtherKey,
}

impl JoinRefusal {
    /// Whether a retry may help.
    #[must_use]
    pub const fn is_transient(&self) -> bool {
        matches!(self, Self::NoLeader | Self::Rule(Refusal::OneJoinPerEntry))
    }

    pub(super) fn of(refusal: Refusal, name: &str, theirs: VersionRange) -> Self {
        match refusal {
            Refusal::TokenRefused => Self::Token,
            Refusal::Taken(what) if what == "name" => Self::Name(name.to_owned()),
            Refusal::Taken(what) => Self::Identity(what),
            Refusal::Invalid(what) => Self::Invalid(what),
            Refusal::Version(cluster) => Self::Version { theirs, cluster },
            other => Self::Rule(other),
        }
    }
}

/// The join service's answer to a join request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct JoinReply(pub(super) Result<Welcome, JoinRefusal>);

/// A renewed certificate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct RenewalReply(pub(super) Result<Vec<u8>, JoinRefusal>);

/// The tokens, without secrets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TokensReply(pub(super) Result<Vec<TokenFacts>, JoinRefusal>);

kinds! {
    JoinReply = 61,
    RenewalReply = 63,
    TokensReply = 65,
}

/// A token as operators see it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenFacts {
    /// Its public half.
    pub id: TokenId,
    /// The highest role that it grants.
    pub role: Role,
    /// How many nodes it may still admit.
    pub uses_left: u32,
    /// When it expires, in Unix milliseconds.
    pub expires_ms: u64,
}

impl TokenFacts {
    pub(super) const fn of(id: TokenId, token: &Token) -> Self {
        Self { id, role: token.role, uses_left: token.uses_left, expires_ms: token.expires_ms }
    }
}
