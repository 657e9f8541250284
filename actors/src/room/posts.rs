//! Every message that is sent to a forum starts a post: the room stores it and its thread in one transaction.

use hubbub_protocol::{
    error::Refusal, ids::UserId, message::MessageState, permissions::Permissions, rest::Thread, room::RoomKind,
    thread_title::is_beginning_of,
};
use hubbub_storage::{metadata::Room, moves::ThreadOrigin};

use super::{
    NewPost, Rooms,
    json::Json,
    request::{Heading, NewThread, RoomRequest},
};
use crate::{answer::OrUnavailable as _, metadata_cache::Access};

impl Rooms {
    /// Makes a message for a forum start a post, which is named after it.
    pub(super) async fn as_post(&self, forum: &Access, post: NewPost) -> Result<NewPost, Refusal> {
        if forum.room.require_tag && !forum.room.tags.is_empty() {
            return Err(Refusal::field("room", "posts in this forum need a title and a tag: start a post instead"));
        }
        if !forum.permissions.has(Permissions::CREATE_THREAD) {
            return Err(Refusal::forbidden("post in this forum"));
        }
        self.metadata_cache().read_names(&post.text).await;
        Ok(post.headed(Heading::default()))
    }

    /// Answers a request to start `thread`, which exists. Programs make a post by sending or moving a message and then
    /// starting its thread, so an unnamed post in which nothing has happened is started again with their title.
    pub(super) async fn start_again(
        &self,
        by: UserId,
        access: Access,
        (first, thread): (MessageState, Room),
        title: Option<String>,
    ) -> Result<Thread, Refusal> {
        let has_brought = first.by == by || first.moved.is_some_and(|moved| moved.by == by);
        let required = if has_brought { Permissions::CREATE_THREAD } else { Permissions::MANAGE_THREADS };
        let may_name = access.room.kind == RoomKind::Forum
            && access.permissions.has(required)
            && !first.deleted
            && is_beginning_of(&thread.name, &first.text);
        let existing = Thread { room: thread.id, created: false };
        let Some(name) = title.filter(|title| may_name && *title != thread.name) else { return Ok(existing) };
        if self.head(thread.id).await?.0 > 0 {
            return Ok(existing);
        }
        let named = Room { name, ..thread };
        let new = NewThread { room: named.clone(), is_untitled: false, replaces: Some(named.id) };
        let request = RoomRequest::Thread { by, seq: first.seq, thread: Json::Value(Box::new(new)) };
        let started = self.call(first.room, request, Some(access)).await?.thread()?;
        self.settings_changed(&named).await;
        if first.moved.is_some() {
            let origin = ThreadOrigin { first_by: Some(first.by), named_by: Some(by), named_at: self.env().now() };
            self.store().put_thread_origin(named.id, origin).await.or_unavailable()?;
        }
        Ok(started)
    }
}
