//! The streams between two nodes, and their priority classes.

use std::fmt::Debug;

use serde::{Deserialize, Serialize};

/// What a stream carries, which sets its priority and its queue limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Class {
    /// Consensus: elections, heartbeats, log entries. Highest priority.
    Raft,
    /// Placement, joins, handoffs, subscriptions.
    Control,
    /// Client writes on their way to the room's owner.
    Append,
    /// Events that rooms fan out to subscribed nodes.
    Deliver,
    /// History, snapshots: large and not urgent. Uses its own connection.
    Bulk,
}

impl Class {
    /// All classes, most urgent first.
    pub const ALL: [Self; 5] = [Self::Raft, Self::Control, Self::Append, Self::Deliver, Self::Bulk];

    /// Number of streams: 8 where rooms share a class, so that one room's burst delays only an eighth of the
    /// others. Raft has 2, so that heartbeats (stream 0) do not wait behind log entries (stream 1).
    #[must_use]
    pub const fn streams(self) -> u8 {
        match self {
            Self::Raft => 2,
            Self::Control | Self::Bulk => 1,
            Self::Append | Self::Deliver => 8,
        }
    }

    /// The stream for a key's `hash`: a room always gets the same one, so its messages keep their order.
    #[must_use]
    pub const fn stream_for(self, hash: u64) -> Stream {
        #[expect(clippy::cast_possible_truncation, reason = "the remainder is below a u8")]
        Stream { class: self, number: (hash % self.streams() as u64) as u8 }
    }
}

/// An ordered stream of messages from one node to another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Stream {
    /// What it carries.
    pub class: Class,
    /// Which of the class's streams, below [`Class::streams`].
    pub number: u8,
}
