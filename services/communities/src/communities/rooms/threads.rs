//! Lists of threads, following them, and starting the posts of forums.
//!
//! A thread is never archived by a timer: one that has been idle for its room's `auto_archive_s` is merely listed as
//! archived, so its next message brings it back.

use futures_util::future::try_join_all;
use hubbub_actors::{
    Caller,
    answer::{OrUnavailable, unless_refused},
    claims::Claims,
    room::NewPost,
};
use hubbub_protocol::{
    error::Refusal,
    ids::{MessageKey, RoomId, Seq, UserId},
    names,
    permissions::Permissions,
    rest::{CreatePost, ListedThread, Thread},
    room::RoomKind,
    time::Timestamp,
};
use hubbub_storage::{
    metadata::Room,
    moves::start_of,
    threads::{Follow, ThreadCursor, ThreadFilter},
};

use super::{RoomManager, rest_room_with, settings};

/// Seconds without a message after which a thread is listed as archived, unless its room says otherwise: a week.
const AUTO_ARCHIVE_S: u32 = 7 * 24 * 3_600;
/// Threads of a list whose messages are read at the same time.
const READS_AT_ONCE: usize = 4;

/// A page of threads, and where the next one begins.
pub type ThreadPage = (Vec<ListedThread>, ThreadCursor);

impl RoomManager {
    /// The threads of a room, by their last activity. The filter's `idle_before` is set here.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `forbidden`, `unavailable`.
    pub async fn threads(
        &self,
        caller: Caller,
        room: RoomId,
        filter: ThreadFilter,
        after: ThreadCursor,
        limit: usize,
    ) -> Result<ThreadPage, Refusal> {
        let (metadata, permissions) = self.shared.room_metadata(caller, room).await?;
        // A title would reveal its message.
        if !permissions.has(Permissions::HISTORY) {
            return Err(Refusal::forbidden("read what was said before"));
        }
        let idle_before = match metadata.auto_archive_s.unwrap_or(AUTO_ARCHIVE_S) {
            0 => Timestamp(i64::MIN),
            seconds => self.shared.env.now().plus_ms(-i64::from(seconds) * 1_000),
        };
        let filter = ThreadFilter { idle_before, ..filter };
        let found = self.shared.env.store.threads_by_activity(room, &filter, after, limit + 1).await;
        self.thread_page(caller, found.or_unavailable()?, limit).await
    }

    /// The threads that the caller follows and can still see, by their last activity.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn followed_threads(
        &self,
        caller: Caller,
        after: ThreadCursor,
        limit: usize,
    ) -> Result<ThreadPage, Refusal> {
        let found = self.shared.env.store.followed_threads(caller.user, after, limit + 1).await;
        self.thread_page(caller, found.or_unavailable()?, limit).await
    }

    async fn thread_page(
        &self,
        caller: Caller,
        mut found: Vec<(Room, Timestamp)>,
        limit: usize,
    ) -> Result<ThreadPage, Refusal> {
        let has_more = found.len() > limit;
        found.truncate(limit);
        let next = found.last().filter(|_| has_more).map(|(room, at)| (*at, room.id));
        Ok((self.listed_threads(caller, &found).await?, next))
    }

    /// Those of these threads that the caller can see and that have not moved. Each comes with its last activity.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn listed_threads(
        &self,
        caller: Caller,
        found: &[(Room, Timestamp)],
    ) -> Result<Vec<ListedThread>, Refusal> {
        let (store, metadata_cache) = (&self.shared.env.store, &self.shared.metadata_cache);
        let ids: Vec<RoomId> = found.iter().map(|(room, _)| room.id).collect();
        let follows = store.follows(&ids, Some(caller.user)).await.or_unavailable()?;
        let markers = self.shared.notifier.read_markers(caller.user).await?;
        let ends = metadata_cache.heads(&ids).await?.into_iter().zip(metadata_cache.newest(&ids).await?);
        let mut threads = Vec::with_capacity(found.len());
        for ((room, active_at), (head, newest)) in found.iter().zip(ends) {
            let Some(access) = unless_refused(metadata_cache.access(caller.user, room.id).await)? else { continue };
            if room.archived
                && store.recorded_move(start_of(room.id)).await.or_unavailable()?.is_some()
                && matches!(store.counts(&[room.id]).await.or_unavailable()?[..], [(0, _)])
            {
                continue;
            }
            let read = markers.get(&room.id).copied().unwrap_or_default();
            threads.push(ListedThread {
                room: rest_room_with(room, head, metadata_cache.is_archived(room).await?, Some(access.permissions)),
                message: None,
                active_at: *active_at,
                following: follows.iter().any(|follow| follow.thread == room.id && follow.following),
                read,
                unread: newest.for_reader(caller.user) > read,
                last_reply: None,
                new_replies: None,
            });
        }
        let marks = store.unread_marks(caller.user, &ids).await.or_unavailable()?;
        for some in threads.chunks_mut(READS_AT_ONCE) {
            let reads: Vec<_> = some
                .iter_mut()
                .map(|thread| self.add_messages(caller, marks.get(&thread.room.id).copied(), thread))
                .collect();
            try_join_all(reads).await?;
        }
        let has_moved = |thread: &ListedThread| {
            thread.last_reply.is_none() && thread.message.as_ref().is_some_and(|first| first.moved_to.is_some())
        };
        threads.retain(|thread| !has_moved(thread));
        Ok(threads)
    }

    /// Adds the fields that need the `history` permission.
    async fn add_messages(
        &self,
        caller: Caller,
        mark: Option<Seq>,
        thread: &mut ListedThread,
    ) -> Result<(), Refusal> {
        let (rooms, room) = (&self.shared.rooms, &thread.room);
        let Some(parent) = room.parent else { return Ok(()) };
        thread.message = unless_refused(rooms.message(caller, parent.room, parent.seq).await)?;
        let read = if thread.unread || mark.is_some() { thread.read } else { room.head };
        if let Some(replies) = unless_refused(rooms.replies(caller, room.id, read, room.head, mark).await)? {
            thread.unread |= replies.new > 0;
            thread.last_reply = replies.last;
            thread.new_replies = Some(replies.new).filter(|new| *new > 0);
        }
        Ok(())
    }

    /// The author of a thread's first message, once the thread has moved or retention has shortened it.
    pub(super) async fn recorded_author(
        &self,
        room: &Room,
        permissions: Permissions,
    ) -> Result<Option<UserId>, Refusal> {
        if room.parent.is_none() || !permissions.has(Permissions::HISTORY) {
            return Ok(None);
        }
        let origin = self.shared.env.store.thread_origin(room.id).await.or_unavailable()?;
        let Some(author) = origin.and_then(|origin| origin.first_by) else { return Ok(None) };
        Ok(Some(Claims::of(&self.shared.metadata_cache, [author]).await.shown(author)))
    }

    async fn check_is_thread(&self, caller: Caller, thread: RoomId) -> Result<(), Refusal> {
        let (metadata, _) = self.shared.room_metadata(caller, thread).await?;
        metadata.parent.map(drop).ok_or_else(|| Refusal::field("room", "only threads can be followed"))
    }

    /// Whether the caller follows a thread.
    ///
    /// # Errors
    /// `bad_request` for any other room, `not_found`, `not_member`, `unavailable`.
    pub async fn is_following(&self, caller: Caller, thread: RoomId) -> Result<bool, Refusal> {
        self.check_is_thread(caller, thread).await?;
        let follows = self.shared.env.store.follows(&[thread], Some(caller.user)).await.or_unavailable()?;
        Ok(follows.iter().any(|follow| follow.following))
    }

    /// Follows a thread, or stops until the caller next writes or is mentioned there.
    ///
    /// # Errors
    /// Those of [`Self::is_following`].
    pub async fn follow(&self, caller: Caller, thread: RoomId, following: bool) -> Result<(), Refusal> {
        self.check_is_thread(caller, thread).await?;
        let follow = Follow::by_choice(thread, caller.user, following, self.shared.rooms.head(thread).await?);
        self.shared.env.store.put_follow(follow).await.or_unavailable()?;
        self.shared.notifier.push_user_field(&[caller.user], "threads_changed", true.into());
        Ok(())
    }

    /// Starts a post in a forum: a message, and its thread with a title and tags.
    ///
    /// # Errors
    /// `bad_request`, and the refusals of `send` and `thread`.
    pub async fn create_post(
        &self,
        caller: Caller,
        forum: RoomId,
        key: MessageKey,
        request: CreatePost,
    ) -> Result<Thread, Refusal> {
        let access = self.shared.metadata_cache.access(caller.user, forum).await?;
        if access.room.kind != RoomKind::Forum {
            return Err(Refusal::field("room", "only forums have posts"));
        }
        if !access.permissions.has(Permissions::SEND | Permissions::CREATE_THREAD | Permissions::HISTORY) {
            return Err(Refusal::forbidden("post in this forum"));
        }
        let title = names::checked("title", request.title)?;
        settings::check_post_tags(&access.room, &request.tags, &[])?;
        let post = NewPost { files: request.files, ..NewPost::of(key, request.text) };
        self.shared.rooms.start_post(caller, access, post, title, request.tags).await
    }
}
