//! Drafts, which a user's devices share.

use serde::{Deserialize, Serialize};

use crate::{ids::RoomId, time::Timestamp};

/// `PUT /v1/users/@me/drafts/{room}`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SaveDraft {
    /// The text, at most as long as a message. An empty one removes the draft.
    pub text: String,
}

/// The unsent text of a user in a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Draft {
    /// The room or thread.
    pub room: RoomId,
    /// The text.
    pub text: String,
    /// When it was saved.
    pub updated_at: Timestamp,
}
