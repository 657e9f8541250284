//! The view of a message that is returned to its author after a post or edit.
//!
//! Nothing may fail once the message is on disk: an error would imply that nothing was written, and the client
//! would write it again. So required reads happen before the write, and if a read fails afterwards, the result is
//! built from the request.

use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{RoomId, Seq},
    message::{Message, MessageState},
    permissions::Permissions,
    rest::{Changed, Sent},
    text::Mentions,
};

use super::Rooms;
use crate::{
    answer::OrUnavailable as _,
    caller::Caller,
    room::core::text_of,
    room::request::RoomRequest,
    room::{NewPost, core::content_of},
};

impl Rooms {
    /// Sends a message; returns it and whether it had already been sent.
    ///
    /// # Errors
    /// The refusals of `send`. The message was then either not sent, or a retry with the same key finds it.
    pub async fn post_and_show(
        &self,
        caller: Caller,
        room: RoomId,
        post: NewPost,
    ) -> Result<(Message, bool), Refusal> {
        let access = self.metadata_cache().access(caller.user, room).await?;
        let (permissions, asked) = (access.permissions, self.prepared(caller.user, &access, post).await?);
        let sent =
            self.call(room, RoomRequest::Post { caller, post: asked.clone() }, Some(access)).await?.sent()?;
        let has_thread = asked.extras.as_ref().is_some_and(|extras| extras.heading.is_some());
        if (sent.repeat || has_thread)
            && let Ok(message) = self.read_for_author(caller, room, sent.seq).await
        {
            return Ok((message, sent.repeat));
        }
        Ok((as_sent(caller, room, asked, sent, permissions), sent.repeat))
    }

    /// Edits the text of the caller's message and returns the updated message.
    ///
    /// # Errors
    /// The refusals of `edit`; `not_found`, `unavailable` before anything is changed.
    pub async fn edit_and_show(
        &self,
        caller: Caller,
        room: RoomId,
        seq: Seq,
        text: String,
    ) -> Result<Message, Refusal> {
        let permissions = self.metadata_cache().access(caller.user, room).await?.permissions;
        let before = self.read_for_author(caller, room, seq).await?;
        let changed = self.edit(caller, room, seq, text.clone()).await?;
        if let Ok(message) = self.read_for_author(caller, room, seq).await {
            return Ok(message);
        }
        Ok(match changed {
            Changed::Repeat { .. } => before,
            Changed::Event { .. } => {
                let mentions = Mentions::allowed(&text, permissions);
                Message { text, mentions, edited_at: Some(self.env().now()), ..before }
            }
        })
    }

    /// Reads a message for its author, who may have permission to write in the room but not to read its history.
    async fn read_for_author(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Message, Refusal> {
        let gone = || Refusal::not_found("message");
        let read = self.store().message(room, seq).await;
        let state = read.or_unavailable()?.ok_or_else(gone)?;
        self.seen_by(caller.user, vec![state]).await?.pop().ok_or_else(gone)
    }
}

fn as_sent(caller: Caller, room: RoomId, post: NewPost, sent: Sent, permissions: Permissions) -> Message {
    // The room has accepted the post, so its content is valid.
    let content = text_of(&post).and_then(|text| content_of(&post, text.into_string(), permissions, sent.ts));
    let content = content.unwrap_or_default();
    let body = EventBody::MessageCreated(Box::new(content));
    let event = Event { room, seq: sent.seq, ts: sent.ts, by: caller.user, key: Some(post.key), body };
    MessageState::begin(&event).expect("the event creates a message").seen_by(caller.user, None)
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{
        event::{Event, EventBody, MessageContent},
        ids::{DeviceId, MessageKey, UserId},
        time::Timestamp,
    };

    use super::*;

    #[test]
    fn message_built_from_post_matches_history() {
        let (room, user, key) = (RoomId::from_raw(5), UserId::from_raw(1), MessageKey(uuid::Uuid::from_u128(7)));
        let text = "hi @everyone and <@0000000000009>".to_owned();
        let permissions = Permissions::MEMBER.without(Permissions::MENTION_EVERYONE);
        let sent = Sent { seq: Seq(3), ts: Timestamp(1_000), repeat: false };
        let mentions = Mentions::allowed(&text, permissions);
        assert!(!mentions.everyone && mentions.users == [UserId::from_raw(9)]);
        let created =
            MessageContent { text: text.clone(), reply_to: Some(Seq(1)), mentions, ..MessageContent::default() };
        let body = EventBody::MessageCreated(Box::new(created));
        let event = Event { room, seq: sent.seq, ts: sent.ts, by: user, key: Some(key), body };
        let state = MessageState::begin(&event).expect("a message").seen_by(user, None);
        let post = NewPost { key, text, reply_to: Some(Seq(1)), files: Vec::new(), retry: false, extras: None };
        let caller = Caller { user, device: DeviceId::from_raw(1) };
        assert_eq!(as_sent(caller, room, post, sent, permissions), state);
    }
}
