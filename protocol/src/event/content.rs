//! The content of a message when it was sent or imported.

use serde::{Deserialize, Serialize};

use crate::{attachment::Attachment, ids::Seq, text::Mentions, time::Timestamp};

/// Where a message of an archive came from: what an export needs to write it back unchanged.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Imported {
    /// The id it had.
    pub id: String,
    /// Its time, to the digit.
    pub ts: String,
    /// Name of its author there, when an account could not carry it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub user: Option<String>,
    /// The id there of the message it answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub reply_to: Option<String>,
    /// Its thread there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub thread: Option<String>,
    /// `join`, `system`, `action` or `deleted`; none for a plain message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub kind: Option<String>,
    /// Whether a bot wrote it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub bot: bool,
    /// Whether it had been edited.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub edited: bool,
    /// What the emoji of the reactions that came with it were called there, in their order; none when all were written as
    /// they are.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub emoji: Vec<String>,
}

impl Imported {
    /// Occurs in the push of an imported message and in no other `message.created`, since JSON escapes quotes in texts.
    pub const MARK: &'static [u8] = br#","imported":{"#;

    /// When the message was written.
    #[must_use]
    pub fn time(&self) -> Option<Timestamp> {
        Timestamp::parse(&self.ts).ok()
    }

    /// Whether the push of a `message.created` is that of an imported message, without decoding it.
    #[must_use]
    pub fn is_in(push: &[u8]) -> bool {
        push.windows(Self::MARK.len()).any(|window| window == Self::MARK)
    }
}

/// The content of `message.created`.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MessageContent {
    /// The text as it was sent.
    pub text: String,
    /// The message it answers, in the same room.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub reply_to: Option<Seq>,
    /// Its files.
    #[serde(default)]
    #[schema(required)]
    pub files: Vec<Attachment>,
    /// Whom it mentions.
    #[serde(default)]
    #[schema(required)]
    pub mentions: Mentions,
    /// Where it came from, for a message of an archive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub imported: Option<Imported>,
}
