//! The notifications that are due to be pushed, with their content. The node sends them.

use std::collections::{BTreeSet, HashMap, hash_map::Entry};

use hubbub_actors::answer::{OrUnavailable, unless_refused};
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq},
    notification::Cause,
    permissions::Permissions,
    thread_title,
    time::Timestamp,
};
use hubbub_storage::{inbox::Notification, jobs::Lease, push::PushSubscription};
use serde::Serialize;

use super::{Notifications, batch::CHUNK};

/// A notification that could not be pushed for this long is dropped: an hour.
const PUSH_FOR_MS: u64 = 3_600_000;
/// How long a node's lease on pushes lasts.
pub const LEASE_MS: i64 = 30_000;
/// The number and size of extra pages read after a full first one. Each can skip one large audience.
const LATER_PAGES_MAX: usize = 16;
const LATER_PAGE: usize = 50;

/// The payload that a browser displays.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PushContent {
    pub reason: Cause,
    /// The message's room.
    pub room: RoomId,
    /// The message.
    pub seq: Seq,
    /// The name of the room; empty for a conversation without one.
    pub room_name: String,
    /// The author's display name.
    pub author: String,
    /// The first line of the message, as plain text.
    pub text: String,
}

/// One push to all devices of a user, for the notifications of one room.
#[derive(Debug)]
pub struct DuePush {
    /// The notifications, to be passed to [`Notifications::set_push_at`] afterwards.
    pub notifications: Vec<Notification>,
    /// The user's subscriptions.
    pub subscriptions: Vec<PushSubscription>,
    /// The content, taken from the newest of them.
    pub content: PushContent,
}

impl Notifications {
    /// Leases pushes that are due, and returns whether more may be waiting. Those whose message has been read or
    /// deleted, or can no longer be seen, are finished here.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn lease_pushes(&self) -> Result<(Vec<DuePush>, bool), Refusal> {
        let (store, now) = (&self.deps.env.store, self.deps.env.now());
        let (due, is_full) = self.lease_notifications(now).await?;
        if due.is_empty() {
            return Ok((Vec::new(), false));
        }
        let users = Vec::from_iter(due.iter().map(|one| one.recipient).collect::<BTreeSet<_>>());
        let subscriptions = store.push_subscriptions(&users, now).await.or_unavailable()?;
        let markers = store.markers_of(&users).await.or_unavailable()?;
        self.deps.metadata_cache.read_ahead(&users).await;
        let is_wanted = |one: &Notification| {
            let is_unread =
                one.cause == Cause::Reminder || markers.get(&(one.recipient, one.room)) < Some(&one.event_seq);
            is_unread && now.ms_since(one.ts) < PUSH_FOR_MS
        };
        let (mut due, mut dropped): (Vec<_>, Vec<_>) = due.into_iter().partition(is_wanted);
        let group =
            |one: &Notification| (one.room, one.recipient, (one.cause == Cause::Reminder).then_some(one.seq));
        due.sort_by_key(|one| (group(one), one.event_seq));
        let (mut pushes, mut contents) = (Vec::new(), HashMap::new());
        for notifications in due.chunk_by(|one, other| group(one) == group(other)) {
            let newest = notifications[notifications.len() - 1];
            let subscriptions: Vec<_> =
                subscriptions.iter().filter(|one| one.user == newest.recipient).cloned().collect();
            let access = unless_refused(self.deps.metadata_cache.access(newest.recipient, newest.room).await)?;
            let content = match contents.entry((newest.room, newest.seq)) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(unknown) => unknown.insert(self.content_of(&newest).await?),
            };
            // A reminder may be of a message from before the user lost the permission to read the history.
            let may_read = access.is_some_and(|access| {
                newest.cause != Cause::Reminder || access.permissions.has(Permissions::HISTORY)
            });
            match content.clone().filter(|_| may_read && !subscriptions.is_empty()) {
                Some(content) => pushes.push(DuePush {
                    notifications: notifications.to_vec(),
                    subscriptions,
                    content: PushContent { reason: newest.cause, ..content },
                }),
                None => dropped.extend(notifications),
            }
        }
        self.set_push_at(&dropped, None).await?;
        Ok((pushes, is_full))
    }

    /// The oldest due notifications, and whether there are more. Those of one message are due at the same time, so a
    /// few from each later time are taken too: they would otherwise wait until a whole crowd has been served.
    async fn lease_notifications(&self, now: Timestamp) -> Result<(Vec<Notification>, bool), Refusal> {
        let store = &self.deps.env.store;
        let mut lease = Lease::new(now, LEASE_MS, CHUNK);
        let mut due = store.lease_pushes(lease).await.or_unavailable()?;
        let is_full = due.len() == CHUNK;
        for _ in 0..if is_full { LATER_PAGES_MAX } else { 0 } {
            let Some(after) = store.next_push_at(lease.after).await.or_unavailable()? else { break };
            lease = Lease { after, limit: LATER_PAGE, ..lease };
            let page = store.lease_pushes(lease).await.or_unavailable()?;
            due.extend(&page);
            if page.len() < LATER_PAGE {
                break;
            }
        }
        Ok((due, is_full))
    }

    async fn content_of(&self, about: &Notification) -> Result<Option<PushContent>, Refusal> {
        let (metadata_cache, Notification { room, seq, cause, .. }) = (&self.deps.metadata_cache, *about);
        let message = self.deps.env.store.message(room, seq).await.or_unavailable()?;
        let (Some(message), Some(metadata)) =
            (message.filter(|message| !message.deleted), metadata_cache.room(room).await?)
        else {
            return Ok(None);
        };
        metadata_cache.read_names(&message.text).await;
        let shown =
            message.files.first().filter(|_| message.text.is_empty()).map_or(&message.text, |file| &file.name);
        let author = metadata_cache.appearances(metadata.community, &[message.by]).await?.pop();
        Ok(Some(PushContent {
            reason: cause,
            room,
            seq,
            room_name: metadata.name.clone(),
            author: author.map(|author| author.name()).unwrap_or_default(),
            text: thread_title::title_of(shown, |named| metadata_cache.cached_name(room, named)),
        }))
    }

    /// Records that notifications have been pushed, or with a time, when to try again.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn set_push_at(&self, notifications: &[Notification], at: Option<Timestamp>) -> Result<(), Refusal> {
        if notifications.is_empty() {
            return Ok(());
        }
        self.deps.env.store.set_push_at(notifications, at).await.or_unavailable()
    }
}
