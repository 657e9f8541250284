//! What members have in a thread moves with it: drafts, scheduled replies, levels, marks, and what they have not read.
//!
//! Each thing is stored in the new thread before it is removed from the old one, so every step can be repeated.

use std::collections::BTreeMap;

use futures_util::future::try_join_all;
use hubbub_actors::{
    Caller,
    answer::{OrUnavailable as _, unless_refused},
};
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq, UserId},
    message::MessageState,
    push::Push,
    rest::Draft,
};
use hubbub_storage::{StoreError, inbox::Decisions, metadata::Room, notifications::ChosenLevel, threads::Follow};

use super::MessageMoves;

/// Followers that are stored in one transaction.
const FOLLOWS_AT_ONCE: usize = 200;
/// Members whose things are moved at the same time: a part of the connections that read.
const USERS_AT_ONCE: usize = 4;

/// A reply that has moved with its thread, and can be unread.
pub(super) struct MovedReply {
    by: UserId,
    from: Seq,
    to: Seq,
    /// Whether it was written in the old thread, and not moved there.
    is_native: bool,
}

impl MovedReply {
    pub(super) fn of(reply: &MessageState, to: Seq) -> Option<Self> {
        reply.imported.is_none().then_some(Self {
            by: reply.by,
            from: reply.seq,
            to,
            is_native: reply.moved.is_none(),
        })
    }

    /// Whether it was unread for a user with this read marker and this mark in the old thread.
    fn was_unread(&self, user: UserId, read: Seq, mark: Option<Seq>) -> bool {
        let (is_new, is_marked) = (self.by != user && self.from > read, mark.is_some_and(|mark| mark <= self.from));
        if self.is_native { is_new || is_marked } else { is_new && is_marked }
    }
}

impl MessageMoves {
    /// Moves drafts, scheduled replies, levels and favourites.
    pub(super) async fn move_belongings(&self, old: RoomId, new: RoomId) -> Result<(), Refusal> {
        for user in self.shared.env.store.users_with_belongings(old).await.or_unavailable()? {
            self.move_texts(user, old, new).await.or_unavailable()?;
            self.move_choices(user, old, new).await.or_unavailable()?;
        }
        Ok(())
    }

    /// Drafts in two threads that are merged become one.
    async fn move_texts(&self, user: UserId, old: RoomId, new: RoomId) -> Result<(), StoreError> {
        let (store, notifier, updated_at) = (&self.shared.env.store, &self.shared.notifier, self.shared.env.now());
        let drafts = store.drafts(user).await?;
        let [moving, there] = [old, new]
            .map(|room| drafts.iter().find(|draft| draft.room == room).map_or("", |draft| draft.text.as_str()));
        if !moving.is_empty() {
            let text = match there {
                "" => moving.to_owned(),
                _ if there.ends_with(moving) => there.to_owned(),
                _ => format!("{there}\n\n{moving}"),
            };
            store.put_draft(user, &Draft { room: new, text: text.clone(), updated_at }, usize::MAX).await?;
            store.delete_draft(user, old, updated_at).await?;
            for (room, text) in [(new, text), (old, String::new())] {
                notifier.push(&[user], &Push::Draft { room, text, updated_at }, None);
            }
        }
        for mut scheduled in store.scheduled_messages(user).await? {
            if scheduled.message.room == old {
                scheduled.message.room = new;
                store.put_scheduled(&scheduled).await?;
                notifier.push_user_field(&[user], "scheduled_changed", true.into());
            }
        }
        Ok(())
    }

    /// A level that the user has chosen in the new thread stays.
    async fn move_choices(&self, user: UserId, old: RoomId, new: RoomId) -> Result<(), StoreError> {
        let (store, notifier, now) = (&self.shared.env.store, &self.shared.notifier, self.shared.env.now());
        let levels = store.levels_of(&[user], &[old, new]).await?;
        let [moving, there] =
            [old, new].map(|room| levels.iter().find(|one| one.room == room && one.is_active(now)).copied());
        if let Some(ChosenLevel { level, until, .. }) = moving {
            if there.is_none() {
                store.put_notification_level(ChosenLevel { user, room: new, level, until }).await?;
                notifier.push(&[user], &Push::NotificationLevel { room: new, level: Some(level), until }, None);
            }
            store.delete_notification_level(user, old).await?;
            notifier.push(&[user], &Push::NotificationLevel { room: old, level: None, until: None }, None);
        }
        let first = store.room_preferences(user, Some(RoomId::from_raw(old.raw() - 1)), 1).await?;
        if first.iter().any(|one| one.room == old && one.favourite) {
            store.set_favourite(user, new, true).await?;
            store.set_favourite(user, old, false).await?;
            notifier.push_user_field(&[user], "room_preferences_changed", true.into());
        }
        Ok(())
    }

    /// Followers follow the new thread, unless they have chosen otherwise there, and keep their unread replies.
    pub(super) async fn move_followers(
        &self,
        thread: &Room,
        new: RoomId,
        is_merge: bool,
        replies: &[MovedReply],
    ) -> Result<(), Refusal> {
        let (store, old) = (&self.shared.env.store, thread.id);
        // Authors follow, which is stored only a moment after they have written.
        let mut users: BTreeMap<UserId, bool> =
            replies.iter().filter(|reply| reply.is_native).map(|reply| (reply.by, true)).collect();
        users.extend(self.shared.rooms.first_author(thread).await?.map(|author| (author, true)));
        for author in Vec::from_iter(users.keys().copied()) {
            if self.shared.metadata_cache.user(author).await?.is_none_or(|user| user.imported || user.disabled) {
                users.remove(&author);
            }
        }
        for follow in store.follows(&[old], None).await.or_unavailable()? {
            users.insert(follow.user, follow.following);
        }
        let copy = |(&user, &following): (&UserId, &bool)| match following {
            true => Some(Follow::by_event(new, user, Seq(0))),
            false => (!is_merge).then(|| Follow::by_choice(new, user, false, Seq(0))),
        };
        let follows: Vec<Follow> = users.iter().filter_map(copy).collect();
        for some in follows.chunks(FOLLOWS_AT_ONCE) {
            store
                .record_decisions(&Decisions { follows: some.to_vec(), ..Decisions::default() })
                .await
                .or_unavailable()?;
        }
        users.retain(|_, following| *following);
        let mut readers = store.users_with_belongings(old).await.or_unavailable()?;
        readers.retain(|user| !users.contains_key(user));
        readers.extend(users.keys());
        for some in readers.chunks(USERS_AT_ONCE) {
            let moves: Vec<_> =
                some.iter().map(|user| self.move_unread(*user, (old, new), is_merge, replies)).collect();
            try_join_all(moves).await?;
            self.shared.notifier.push_user_field(some, "threads_changed", true.into());
        }
        Ok(())
    }

    /// Moved messages make nothing unread by themselves, so the thread is marked from the first unread reply on.
    async fn move_unread(
        &self,
        user: UserId,
        (old, new): (RoomId, RoomId),
        is_merge: bool,
        replies: &[MovedReply],
    ) -> Result<(), Refusal> {
        let (store, notifier) = (&self.shared.env.store, &self.shared.notifier);
        let marks = store.unread_marks(user, &[old, new]).await.or_unavailable()?;
        let (mark, read) = (marks.get(&old).copied(), notifier.read_markers(user).await?.remove(&old));
        let first = replies.iter().find(|reply| reply.was_unread(user, read.unwrap_or_default(), mark));
        if let Some(first) = first.filter(|_| !marks.contains_key(&new))
            && unless_refused(self.shared.metadata_cache.access(user, new).await)?.is_some()
        {
            store.set_unread_from(user, new, Some(first.to)).await.or_unavailable()?;
            if !is_merge {
                unless_refused(
                    self.shared.rooms.read(Caller::without_device(user), new, Seq(first.to.0 - 1)).await,
                )?;
            }
        }
        if mark.is_some() {
            store.set_unread_from(user, old, None).await.or_unavailable()?;
        }
        if first.is_some() || mark.is_some() {
            notifier.push_user_field(&[user], "room_preferences_changed", true.into());
        }
        Ok(())
    }
}
