//! The free text in events other than messages, which goes when its author is erased.

use super::EventBody;
use crate::{emoji::Emoji, room::THREAD_NAME};

/// The name that an erased reaction keeps, so that its adding and its removal still cancel out.
const ERASED_EMOJI: &str = "erased";

impl EventBody {
    /// Removes the words that the event's author chose. Texts of messages go by [`super::redaction`] instead, and the
    /// settings of a community and of its rooms belong to the community.
    ///
    /// Every field is named here, so that whoever adds one must decide what becomes of it.
    pub fn erase_own_words(&mut self, is_thread_or_conversation: bool) {
        match self {
            Self::MessageDeleted { reason, target: _, moved_to: _ }
            | Self::MemberRemoved { reason, user: _, by: _ }
            | Self::MemberBanned { reason, user: _, until: _ }
            | Self::MemberTimedOut { reason, user: _, until: _ } => *reason = None,
            Self::ReactionAdded { emoji, target: _, count: _ } | Self::ReactionRemoved { emoji, target: _ } => {
                if emoji.is_custom() {
                    *emoji = Emoji::from_archive(ERASED_EMOJI);
                }
            }
            Self::ThreadCreated { title, target: _, room: _ } => {
                if !title.is_empty() {
                    THREAD_NAME.clone_into(title);
                }
            }
            Self::RoomUpdated { changed } => {
                for (field, value) in changed.iter_mut().filter(|_| is_thread_or_conversation) {
                    if matches!(field.as_str(), "name" | "topic" | "category") && *value != THREAD_NAME {
                        *value = "".into();
                    }
                }
            }
            // Messages, and what is about their files.
            Self::MessageCreated(_)
            | Self::MessageEdited { target: _, text: _, mentions: _ }
            | Self::MessageCompleted { target: _, text: _, files: _ }
            | Self::FileUpdated { target: _, file: _, state: _, size: _ }
            | Self::FileRemoved { target: _, file: _, reason: _ }
            // These belong to the community.
            | Self::RoomCreated { room: _, name: _, kind: _ }
            | Self::RoomDeleted { room: _, name: _ }
            | Self::CommunityUpdated { changed: _ }
            | Self::OverwritesUpdated { room: _, category: _ }
            // Without free text.
            | Self::MessagesPurged { user: _, from: _, to: _ }
            | Self::MessagePinned { target: _ }
            | Self::MessageUnpinned { target: _ }
            | Self::MemberJoined { user: _ }
            | Self::MemberLeft { user: _ }
            | Self::MemberUpdated { user: _, roles: _ }
            | Self::MemberUnbanned { user: _ }
            | Self::InviteUpdated { code: _, revoked: _ }
            | Self::RoleUpdated { role: _, deleted: _ }
            | Self::AutomodUpdated { rule: _, deleted: _ }
            | Self::PollVoted { target: _, answers: _, counts: _, voters: _ }
            | Self::PollClosed { target: _ } => {}
        }
    }
}
