//! The rules for changing an existing message: edit, delete, react, pin.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::UserId,
    limits::{PINS_MAX, REACTIONS_DISTINCT_MAX},
    message::MessageState,
    permissions::Permissions,
    text::{Mentions, Text},
    time::Timestamp,
};

use super::{poll, request::Change};

/// What should happen to a change.
#[derive(Debug, Clone, PartialEq)]
pub enum Verdict {
    Store(EventBody),
    /// The change is already in effect.
    Repeat,
}

/// Decides on a `change` to `message` by `user`, who has `permissions` in the room. `pins` is the room's pin count.
///
/// # Errors
/// The refusals of the op; a deleted message is `not_found`.
pub fn decide(
    change: &Change,
    user: UserId,
    permissions: Permissions,
    message: &MessageState,
    pins: usize,
    now: Timestamp,
) -> Result<Verdict, Refusal> {
    if message.deleted {
        return Err(Refusal::not_found("message"));
    }
    let (target, is_author) = (message.seq, message.by == user);
    let may = || match needed_permission(change, is_author) {
        Some((permission, what)) if !permissions.has(permission) => Err(Refusal::forbidden(what)),
        _ => Ok(()),
    };
    Ok(Verdict::Store(match change {
        Change::Edit(_) if !is_author => {
            return Err(Refusal::new(ErrorCode::NotAuthor, "only its author may edit a message"));
        }
        Change::Edit(_) if message.poll.is_some() || message.forwarded.is_some() => {
            return Err(Refusal::new(
                ErrorCode::Forbidden,
                "polls and forwarded messages cannot be edited: delete it instead",
            ));
        }
        Change::Vote(answers) => {
            may()?;
            return Ok(poll::vote(message, user, answers, now)?.map_or(Verdict::Repeat, Verdict::Store));
        }
        Change::ClosePoll => {
            may()?;
            return Ok(poll::close(message, now)?.map_or(Verdict::Repeat, Verdict::Store));
        }
        Change::Edit(text) => {
            may()?;
            let parse = if message.files.is_empty() { Text::parse } else { Text::parse_caption };
            let text = parse(text.clone())?.into_string();
            let mentions = Mentions::allowed(&text, permissions);
            EventBody::MessageEdited { target, text, mentions }
        }
        Change::Delete(reason) => {
            may()?;
            EventBody::MessageDeleted { target, reason: reason.clone(), moved_to: None }
        }
        Change::React(emoji) if message.has_reacted(message.as_reacted(emoji), user) => return Ok(Verdict::Repeat),
        Change::React(emoji) => {
            may()?;
            let emoji = message.as_reacted(emoji);
            let is_known = message.reactions.iter().any(|reacted| reacted.emoji == *emoji);
            if !is_known && message.reactions.len() >= REACTIONS_DISTINCT_MAX {
                let text = format!("a message has at most {REACTIONS_DISTINCT_MAX} different reactions");
                return Err(Refusal::new(ErrorCode::TooManyReactions, text));
            }
            EventBody::ReactionAdded { target, emoji: emoji.clone(), count: None }
        }
        Change::Unreact(emoji) if !message.has_reacted(message.as_reacted(emoji), user) => {
            return Ok(Verdict::Repeat);
        }
        Change::Unreact(emoji) => EventBody::ReactionRemoved { target, emoji: message.as_reacted(emoji).clone() },
        Change::Pin | Change::Unpin => {
            may()?;
            let pins_it = matches!(change, Change::Pin);
            if message.pinned == pins_it {
                return Ok(Verdict::Repeat);
            }
            if pins_it && pins >= PINS_MAX {
                return Err(Refusal::new(ErrorCode::TooManyPins, format!("a room has at most {PINS_MAX} pins")));
            }
            if pins_it { EventBody::MessagePinned { target } } else { EventBody::MessageUnpinned { target } }
        }
    }))
}

/// The permission that a change needs, and its description for refusals. Removing one's own content needs none.
const fn needed_permission(change: &Change, is_author: bool) -> Option<(Permissions, &'static str)> {
    match change {
        Change::Edit(_) => Some((Permissions::SEND, "send here")),
        Change::Delete(_) if !is_author => Some((Permissions::MANAGE_MESSAGES, "delete messages of others")),
        Change::ClosePoll if !is_author => Some((Permissions::MANAGE_MESSAGES, "close polls of others")),
        Change::Delete(_) | Change::Unreact(_) | Change::ClosePoll => None,
        Change::Vote(_) => Some((Permissions::REACT, "vote here")),
        Change::React(_) => Some((Permissions::REACT, "react here")),
        Change::Pin | Change::Unpin => Some((Permissions::PIN, "pin messages")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hubbub_protocol::{
        emoji::Emoji,
        event::{Event, MessageContent},
        ids::{RoomId, Seq},
        message::EmojiReactions,
        time::Timestamp,
    };

    const ADA: UserId = UserId::from_raw(1);
    const BOB: UserId = UserId::from_raw(2);

    fn message() -> MessageState {
        let created = MessageContent { text: "hi".into(), ..MessageContent::default() };
        let body = EventBody::MessageCreated(Box::new(created));
        let room = RoomId::from_raw(5);
        let event = Event { room, seq: Seq(1), ts: Timestamp(0), by: ADA, key: None, body };
        MessageState::begin(&event).expect("a message")
    }

    fn judge(change: Change, user: UserId, message: &MessageState) -> Result<Verdict, ErrorCode> {
        decide(&change, user, Permissions::MEMBER, message, 0, Timestamp(0)).map_err(|refusal| refusal.code)
    }

    #[test]
    fn editing_needs_authorship_and_deleting_others_needs_permission() {
        let message = message();
        assert_eq!(judge(Change::Edit("x".into()), BOB, &message), Err(ErrorCode::NotAuthor));
        assert_eq!(judge(Change::Edit(" ".into()), ADA, &message), Err(ErrorCode::Empty));
        assert!(judge(Change::Edit("x".into()), ADA, &message).is_ok());
        assert_eq!(judge(Change::Delete(None), BOB, &message), Err(ErrorCode::Forbidden));
        assert!(judge(Change::Delete(None), ADA, &message).is_ok());
        let moderator = Permissions::MEMBER | Permissions::MANAGE_MESSAGES;
        assert!(decide(&Change::Delete(None), BOB, moderator, &message, 0, Timestamp(0)).is_ok());
    }

    #[test]
    fn distinct_reactions_are_limited_to_twenty() {
        let mut message = message();
        let emoji = |n: usize| Emoji::from_archive(&format!("e{n}"));
        message.reactions =
            (0..20).map(|n| EmojiReactions { emoji: emoji(n), users: vec![ADA], unnamed: 0 }).collect();
        assert_eq!(judge(Change::React(emoji(20)), BOB, &message), Err(ErrorCode::TooManyReactions));
        assert!(matches!(judge(Change::React(emoji(3)), BOB, &message), Ok(Verdict::Store(_))));
        assert_eq!(judge(Change::React(emoji(3)), ADA, &message), Ok(Verdict::Repeat));
        assert_eq!(judge(Change::Unreact(emoji(3)), BOB, &message), Ok(Verdict::Repeat));
    }

    #[test]
    fn legacy_named_reaction_equals_its_emoji() {
        let mut message = message();
        let stored = Emoji::from(":+1:".to_owned());
        message.reactions = vec![EmojiReactions { emoji: stored.clone(), users: vec![ADA], unnamed: 0 }];
        let thumb = Emoji::parse("👍").expect("an emoji");
        assert_eq!(judge(Change::React(thumb.clone()), ADA, &message), Ok(Verdict::Repeat));
        let (target, emoji) = (message.seq, stored);
        let joins = EventBody::ReactionAdded { target, emoji: emoji.clone(), count: None };
        assert_eq!(judge(Change::React(thumb.clone()), BOB, &message), Ok(Verdict::Store(joins)));
        let goes = EventBody::ReactionRemoved { target, emoji };
        assert_eq!(judge(Change::Unreact(thumb), ADA, &message), Ok(Verdict::Store(goes)));
    }

    #[test]
    fn pins_need_permission_and_are_limited_to_100() {
        let message = message();
        assert_eq!(judge(Change::Pin, ADA, &message), Err(ErrorCode::Forbidden));
        let permissions = Permissions::MEMBER | Permissions::PIN;
        assert!(decide(&Change::Pin, ADA, permissions, &message, 99, Timestamp(0)).is_ok());
        let full = decide(&Change::Pin, ADA, permissions, &message, 100, Timestamp(0)).expect_err("full");
        assert_eq!(full.code, ErrorCode::TooManyPins);
        assert_eq!(decide(&Change::Unpin, ADA, permissions, &message, 1, Timestamp(0)), Ok(Verdict::Repeat));
    }

    #[test]
    fn deleted_message_is_not_found() {
        let gone = MessageState { deleted: true, ..message() };
        assert_eq!(judge(Change::React(Emoji::from_archive("a")), ADA, &gone), Err(ErrorCode::NotFound));
    }
}
