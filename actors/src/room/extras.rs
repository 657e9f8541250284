//! Polls, forwards, posts of forums, and replies in a thread that also go to its room.

use hubbub_protocol::{
    attachment::Attachment,
    error::Refusal,
    event::Forwarded,
    ids::{MessageKey, RoomId, Seq, UserId},
    limits::POLL_ANSWERS_MAX,
    message::{Message, MessageState},
    permissions::Permissions,
    rest::{ForwardMessage, Thread},
    room::RoomKind,
};
use hubbub_storage::metadata;

use super::{
    Change, NewPost, PostExtras, Rooms,
    json::Json,
    request::{Heading, NewThread, RoomRequest},
};
use crate::{caller::Caller, metadata_cache::Access};

impl Rooms {
    /// Checks a post's extras and looks its files up. Replying to a message request accepts it.
    pub(super) async fn prepared(&self, user: UserId, access: &Access, post: NewPost) -> Result<NewPost, Refusal> {
        let is_forum = access.room.kind == RoomKind::Forum;
        let post = if is_forum { Box::pin(self.as_post(access, post)).await? } else { post };
        self.check_extras(user, access, &post).await?;
        if access.room.is_request_to(user) && access.permissions.has(Permissions::SEND) {
            Box::pin(self.set_request(user, access.room.id, None)).await?;
        }
        self.with_files(user, access, post).await
    }

    /// Checks the permissions that a post's extras need; the room checks the rest.
    async fn check_extras(&self, user: UserId, access: &Access, post: &NewPost) -> Result<(), Refusal> {
        let Some(extras) = &post.extras else { return Ok(()) };
        if extras.poll.is_some()
            && access.room.community.is_some()
            && !access.permissions.has(Permissions::CREATE_POLL)
        {
            return Err(Refusal::forbidden("create polls here"));
        }
        if !extras.also_to_room {
            return Ok(());
        }
        let Some(parent) = access.room.parent.filter(|_| extras.poll.is_none()) else {
            return Err(Refusal::field(
                "also_to_room",
                "`also_to_room` is for replies in a thread, other than polls",
            ));
        };
        let above = self.metadata_cache().access(user, parent.room).await?;
        if above.room.kind == RoomKind::Forum {
            return Err(Refusal::field("also_to_room", "a forum holds only posts: leave out `also_to_room`"));
        }
        // The copy is sent later, when a slow mode refusal could not reach the author.
        let must_wait = above.room.slow_mode_s > 0 && !above.permissions.has(Permissions::BYPASS_SLOW_MODE);
        let may_attach = post.files.is_empty() || above.permissions.has(Permissions::ATTACH);
        if must_wait || !may_attach || !above.permissions.has(Permissions::SEND) {
            return Err(Refusal::forbidden("also send replies to this thread's room"));
        }
        Ok(())
    }

    /// Chooses answers of a poll, in place of the caller's earlier vote.
    ///
    /// # Errors
    /// `not_found`, `forbidden`, `conflict`, `bad_request`, `archived`, `unavailable`.
    pub async fn vote(&self, caller: Caller, room: RoomId, seq: Seq, answers: Vec<u32>) -> Result<(), Refusal> {
        if answers.len() > POLL_ANSWERS_MAX {
            return Err(Refusal::field("answers", format!("a poll has at most {POLL_ANSWERS_MAX} answers")));
        }
        self.change(caller, room, seq, Change::Vote(answers)).await.map(drop)
    }

    /// Closes a poll before its time.
    ///
    /// # Errors
    /// `not_found`, `forbidden`, `archived`, `unavailable`.
    pub async fn close_poll(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<(), Refusal> {
        self.change(caller, room, seq, Change::ClosePoll).await.map(drop)
    }

    /// Sends a copy of a message that the caller can read to `room`; returns it and whether it had already been sent.
    ///
    /// # Errors
    /// The refusals of `history` for the original, and those of `send`.
    pub async fn forward(
        &self,
        caller: Caller,
        room: RoomId,
        key: MessageKey,
        from: ForwardMessage,
    ) -> Result<(Message, bool), Refusal> {
        let original = self.message_after_moves(caller, from.room, from.seq).await?;
        if original.deleted {
            return Err(Refusal::not_found("message"));
        }
        if original.poll.is_some() {
            return Err(Refusal::field("seq", "a poll cannot be forwarded: send a link to it instead"));
        }
        let first = Forwarded {
            room: original.room,
            seq: original.seq,
            by: original.by,
            ts: original.written_at(),
            from_thread: false,
        };
        let forwarded = Some(Forwarded { from_thread: false, ..original.forwarded.unwrap_or(first) });
        let extras = PostExtras { forwarded, ..PostExtras::default() }.if_any();
        self.post_and_show(
            caller,
            room,
            NewPost { extras, files: ids_of(&original.files), ..NewPost::of(key, original.text) },
        )
        .await
    }

    /// Sends a message to a forum and starts its thread, whose `title` and `tags` are valid.
    pub async fn start_post(
        &self,
        caller: Caller,
        access: Access,
        post: NewPost,
        title: String,
        tags: Vec<String>,
    ) -> Result<Thread, Refusal> {
        let forum = access.room.id;
        if let Some(screening) = &access.screening {
            self.shared().deps.check_title(screening, forum, &title).await?;
        }
        let post = self.with_files(caller.user, &access, post).await?;
        let post = post.headed(Heading { title: Some(title.clone()), tags: tags.clone() });
        let sent = self.call(forum, RoomRequest::Post { caller, post }, Some(access.clone())).await?.sent()?;
        let seq = sent.seq;
        // This finds the thread, or starts it if an owner of an earlier release has stored only the message.
        let room = metadata::Room { tags, ..self.new_thread(&access.room, seq, title) };
        let thread = Json::Value(Box::new(NewThread { room, is_untitled: false, replaces: None }));
        let request = RoomRequest::Thread { by: caller.user, seq, thread };
        let Thread { room, created } = self.call(forum, request, Some(access)).await?.thread()?;
        Ok(Thread { room, created: created || !sent.repeat })
    }

    /// Sends the copy of a reply to `parent`. It has the reply's key, so it is sent once however often this is called.
    pub async fn send_copy(&self, parent: RoomId, reply: MessageState) -> Result<(), Refusal> {
        let Some(key) = reply.key else { return Ok(()) };
        let forwarded =
            Some(Forwarded { room: reply.room, seq: reply.seq, by: reply.by, ts: reply.ts, from_thread: true });
        let post = NewPost {
            extras: PostExtras { forwarded, ..PostExtras::default() }.if_any(),
            files: ids_of(&reply.files),
            ..NewPost::of(key, reply.text)
        };
        self.post(Caller::without_device(reply.by), parent, post).await.map(drop)
    }
}

fn ids_of(files: &[Attachment]) -> Vec<String> {
    files.iter().map(|file| file.id.to_string()).collect()
}
