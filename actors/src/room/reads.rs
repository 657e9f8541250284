//! History and similar reads. They query the store, which has every acknowledged message, rather than the room's actor.

mod replies;
mod shown;
mod threads;

use std::collections::HashSet;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use hubbub_protocol::{
    emoji::Emoji,
    error::Refusal,
    event::{Event, EventBody},
    ids::{RoomId, Seq, UserId},
    message::{Message, MessageState, ThreadSummary},
    op::Page,
    permissions::Permissions,
    rest::{Edit, History, User},
};
use hubbub_storage::{MessagePage, Window};

use super::Rooms;
use crate::{answer::OrUnavailable as _, caller::Caller, claims::Claims, tails};

/// Attempts to read a page at a stable head, after which the last result is used.
const STEADY_TRIES: u32 = 3;
/// Accounts that come with a page: as many as it can have authors.
const USERS_MAX: usize = 100;
/// Limit on the versions returned for one message.
const EDITS_MAX: usize = 100;

impl Rooms {
    async fn may_read(&self, caller: Caller, room: RoomId) -> Result<(), Refusal> {
        let access = self.metadata_cache().access(caller.user, room).await?;
        if access.permissions.has(Permissions::HISTORY) {
            Ok(())
        } else {
            Err(Refusal::forbidden("read what was said before"))
        }
    }

    /// A page of messages.
    ///
    /// # Errors
    /// The refusals of `history`.
    pub fn history(
        &self,
        caller: Caller,
        room: RoomId,
        page: Page,
        limit: usize,
    ) -> BoxFuture<'_, Result<History, Refusal>> {
        Box::pin(async move {
            self.may_read(caller, room).await?;
            let window = match page {
                Page::Newest => Window::Newest,
                Page::Before(seq) => Window::Before(seq),
                Page::After(seq) => Window::After(seq),
                Page::Around(seq) => Window::Around(seq),
            };
            let hot = if window == Window::Newest { self.newest_from_tail(room, limit).await } else { None };
            let (head, page) = match hot {
                Some(page) => page,
                None => self.page_at_a_head(room, window, limit).await?,
            };
            let messages = self.seen_by(caller.user, page.messages).await?;
            let users = self.people_of(caller.user, &messages).await;
            Ok(History { messages, more_before: page.more_before, more_after: page.more_after, head, users })
        })
    }

    /// The authors of these messages, then the mentioned users. Accounts that cannot be read are skipped.
    async fn people_of(&self, viewer: UserId, messages: &[Message]) -> Vec<User> {
        let authors = messages.iter().map(|message| message.by);
        let mentioned = messages.iter().flat_map(|message| message.mentions.users.iter().copied());
        let mut seen = HashSet::new();
        let people = authors.chain(mentioned).filter(|user| seen.insert(*user)).take(USERS_MAX);
        let people: Vec<UserId> = people.collect();
        self.metadata_cache().readable_user_briefs(viewer, &people).await
    }

    /// Builds the newest page from the room's hot tail, at the store's head; `None` if the tail is unusable.
    async fn newest_from_tail(&self, room: RoomId, limit: usize) -> Option<(Seq, MessagePage)> {
        let events = tails::read(self.store(), &*self.env().ports.cache, room).await?;
        let (head, _) = events.last()?;
        Some((*head, tails::page::newest(&events, limit)?))
    }

    /// Reads a page with its head, so that applying later events gives the same result as a fresh read. If the head
    /// changes during all [`STEADY_TRIES`] attempts, the page may be slightly newer than it.
    async fn page_at_a_head(
        &self,
        room: RoomId,
        window: Window,
        limit: usize,
    ) -> Result<(Seq, MessagePage), Refusal> {
        let mut head = self.store().heads(&[room]).await.or_unavailable()?.first().copied().unwrap_or_default();
        for tries in 1.. {
            let page = self.store().messages(room, window, limit).await.or_unavailable()?;
            let after = self.store().heads(&[room]).await.or_unavailable()?.first().copied().unwrap_or_default();
            if after == head || tries == STEADY_TRIES {
                return Ok((head, page));
            }
            head = after;
        }
        Err(crate::answer::unavailable())
    }

    /// One message.
    ///
    /// # Errors
    /// The refusals of `history`; `not_found`.
    pub fn message(&self, caller: Caller, room: RoomId, seq: Seq) -> BoxFuture<'_, Result<Message, Refusal>> {
        Box::pin(async move {
            let state = self.state(caller, room, seq).await?;
            self.seen_by(caller.user, vec![state]).await?.pop().ok_or_else(|| Refusal::not_found("message"))
        })
    }

    async fn state(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<MessageState, Refusal> {
        self.may_read(caller, room).await?;
        let read = self.store().message(room, seq).await;
        read.or_unavailable()?.ok_or_else(|| Refusal::not_found("message"))
    }

    /// The texts a message had, oldest first; none of a deleted one.
    ///
    /// # Errors
    /// The refusals of `history`; `not_found`.
    pub async fn edits(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Vec<Edit>, Refusal> {
        if self.state(caller, room, seq).await?.deleted {
            return Ok(Vec::new());
        }
        let read = self.store().edits(room, seq, EDITS_MAX).await;
        let mut edits = Vec::new();
        for stored in read.or_unavailable()? {
            let text = match Event::decode(&stored.push).map(|event| event.body) {
                Ok(EventBody::MessageCreated(created)) => created.text,
                Ok(EventBody::MessageEdited { text, .. }) => text,
                Ok(_) | Err(_) => continue,
            };
            edits.push(Edit { seq: stored.seq, ts: stored.ts, text });
        }
        Ok(edits)
    }

    /// The pinned messages of a room, oldest pin first.
    ///
    /// # Errors
    /// The refusals of `history`.
    pub async fn pins(&self, caller: Caller, room: RoomId) -> Result<Vec<Message>, Refusal> {
        self.may_read(caller, room).await?;
        let read = self.store().pins(room).await;
        let mut states = Vec::new();
        for seq in read.or_unavailable()? {
            let read = self.store().message(room, seq).await;
            states.extend(read.or_unavailable()?);
        }
        self.seen_by(caller.user, states).await
    }

    /// Who reacted to a message with an emoji, first to last.
    ///
    /// # Errors
    /// The refusals of `history`; `not_found`.
    pub async fn reactors(
        &self,
        caller: Caller,
        room: RoomId,
        seq: Seq,
        emoji: &Emoji,
    ) -> Result<Vec<UserId>, Refusal> {
        let mut state = self.state(caller, room, seq).await?;
        Claims::in_messages(self.metadata_cache(), std::slice::from_ref(&state)).await.apply(&mut state);
        let emoji = state.as_reacted(emoji).clone();
        let reacted = state.reactions.into_iter().find(|reacted| reacted.emoji == emoji);
        Ok(reacted.map(|reacted| reacted.users).unwrap_or_default())
    }

    /// Who chose an answer of a poll, by id.
    ///
    /// # Errors
    /// The refusals of `history`; `not_found`.
    pub async fn voters(
        &self,
        caller: Caller,
        room: RoomId,
        seq: Seq,
        answer: u32,
    ) -> Result<Vec<UserId>, Refusal> {
        let state = self.state(caller, room, seq).await?.poll.ok_or_else(|| Refusal::not_found("poll"))?;
        if answer as usize >= state.poll.answers.len() {
            return Err(Refusal::not_found("answer"));
        }
        Ok(state.votes().filter(|(_, answers)| answers.contains(&answer)).map(|(user, _)| user).collect())
    }

    /// Up to `limit` events after `after`, as pushes, and where to go on if there may be more. `room` may be a
    /// community's log, for those with the permission to view it.
    ///
    /// # Errors
    /// The refusals of `history`.
    pub async fn events(
        &self,
        caller: Caller,
        room: RoomId,
        after: Seq,
        limit: usize,
    ) -> Result<(Vec<Bytes>, Option<Seq>), Refusal> {
        self.may_read(caller, room).await?;
        let read = self.store().events(room, after, limit).await;
        let events = read.or_unavailable()?;
        events.iter().try_for_each(hubbub_storage::StoredEvent::check).or_unavailable()?;
        let next = (events.len() == limit).then(|| events.last().map(|event| event.seq)).flatten();
        Ok((events.into_iter().map(|event| event.push).collect(), next))
    }

    /// Messages as `user` sees them, with their thread summaries.
    async fn seen_by(&self, user: UserId, states: Vec<MessageState>) -> Result<Vec<Message>, Refusal> {
        let threads: Vec<RoomId> =
            states.iter().filter_map(|state| state.thread.as_ref().map(|(room, _)| *room)).collect();
        let counts =
            if threads.is_empty() { Vec::new() } else { self.store().counts(&threads).await.or_unavailable()? };
        let counts: std::collections::HashMap<_, _> = threads.into_iter().zip(counts).collect();
        let mut seen = Vec::with_capacity(states.len());
        let claims = Claims::in_messages(self.metadata_cache(), &states).await;
        for mut state in states {
            claims.apply(&mut state);
            let mut thread = None;
            if let Some(room) = state.thread.as_ref().map(|(room, _)| *room)
                && let Some(metadata) = self.metadata_cache().room(room).await?
            {
                let title = metadata.name.clone();
                let (replies, last_ts) = counts.get(&room).copied().unwrap_or_default();
                thread = Some(ThreadSummary { room, title, replies, last_ts });
            }
            seen.push(state.seen_by(user, thread));
        }
        Ok(seen)
    }
}
