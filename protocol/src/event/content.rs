//! The content of a message when it was sent, imported or moved.

use serde::{Deserialize, Serialize};

use crate::{
    attachment::Attachment,
    ids::{RoomId, Seq, UserId},
    poll::Poll,
    text::Mentions,
    time::Timestamp,
};

/// The origin of an imported message: what an export needs to write it back unchanged.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Imported {
    /// Its id in the archive.
    pub id: String,
    /// Its time, exactly as the archive wrote it.
    pub ts: String,
    /// Its author's name in the archive, if that could not be used as an account name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub user: Option<String>,
    /// The archive's id of the message it replies to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub reply_to: Option<String>,
    /// Its thread in the archive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub thread: Option<String>,
    /// `join`, `system`, `action` or `deleted`; none for a plain message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub kind: Option<String>,
    /// Whether a bot wrote it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub bot: bool,
    /// Whether it had been edited.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub edited: bool,
    /// The archive's names for the emoji of its reactions, in order; empty when all were written literally.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub emoji: Vec<String>,
    /// Whether the archive's names in its text were replaced with mentions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mentions: bool,
}

impl Imported {
    /// Occurs in the push of an imported message and in no other `message.created`, since JSON escapes quotes in texts.
    pub const MARK: &'static [u8] = br#","imported":{"#;

    /// When the message was written.
    #[must_use]
    pub fn time(&self) -> Option<Timestamp> {
        Timestamp::parse(&self.ts).ok()
    }

    /// Whether a `message.created` push is for an imported message, without decoding it.
    #[must_use]
    pub fn is_in(push: &[u8]) -> bool {
        push.windows(Self::MARK.len()).any(|window| window == Self::MARK)
    }
}

/// The content of `message.created`.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MessageContent {
    /// The text as it was sent.
    pub text: String,
    /// The message it replies to, in the same room.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub reply_to: Option<Seq>,
    /// Its files.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub files: Vec<Attachment>,
    /// Whom it mentions.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub mentions: Mentions,
    /// Its origin, if it was imported from an archive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub imported: Option<Imported>,
    /// Its poll; the text is the question.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub poll: Option<Poll>,
    /// The message whose text it repeats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub forwarded: Option<Forwarded>,
    /// In a thread: whether a copy appears in the thread's parent room.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub also_to_room: bool,
    /// Where it was before, if it was moved here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub moved: Option<Moved>,
}

impl MessageContent {
    /// One of these occurs in the push of every backdated message, and in no other `message.created`.
    pub const BACKDATED_MARKS: [&'static [u8]; 2] = [Imported::MARK, br#","moved":{"#];

    /// Whether it was written before its event: imported or moved. It then notifies nobody and makes nothing unread.
    #[must_use]
    pub const fn is_backdated(&self) -> bool {
        self.imported.is_some() || self.moved.is_some()
    }

    /// The same for a `message.created` push, without decoding it.
    #[must_use]
    pub fn is_backdated_in(push: &[u8]) -> bool {
        (0..push.len())
            .filter(|at| push[*at] == b',')
            .any(|at| Self::BACKDATED_MARKS.iter().any(|mark| push[at..].starts_with(mark)))
    }
}

/// The origin of a message that was moved from another room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Moved {
    /// The room that it was in.
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
    /// When it was written.
    pub ts: Timestamp,
    /// Who moved it.
    pub by: UserId,
    /// When it was last edited before the move.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub edited_at: Option<Timestamp>,
}

/// Where a moved or imported message is now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MovedMessage {
    /// Its room.
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
}

/// The message that a forwarded message was copied from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Forwarded {
    /// Its room.
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
    /// Its author.
    pub by: UserId,
    /// When it was written.
    pub ts: Timestamp,
    /// Whether it is a thread's reply that was also sent to the room. Such a copy follows edits and the deletion of
    /// the reply.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub from_thread: bool,
}
