//! Moving and deleting several messages at once.

use serde::{Deserialize, Serialize};

use crate::ids::{RoomId, Seq};

/// `POST /v1/rooms/{r}/moves`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct MoveMessages {
    /// From 1 to 100 messages. They keep the order that they have in their room, and take their threads along.
    pub seqs: Vec<Seq>,
    /// A room or thread of the same community.
    pub to: RoomId,
    /// Moves them even if more people can read them there, or its retention removes them.
    #[serde(default)]
    pub confirm: bool,
}

/// The result of a move.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Moves {
    /// The messages in order, without any that were deleted during the move.
    pub moved: Vec<MessageMove>,
}

/// The old and the new place of a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MessageMove {
    /// Its position in the old room.
    pub from: Seq,
    /// Its new room.
    pub room: RoomId,
    /// Its position there.
    pub seq: Seq,
}

/// `POST /v1/rooms/{r}/deletions`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct DeleteMessages {
    /// From 1 to 100 messages.
    pub seqs: Vec<Seq>,
    /// The reason, for the audit log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}
