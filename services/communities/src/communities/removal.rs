//! Removes what a person has put into rooms. A ban's purge and an erasure differ only in their [`Reach`].
//!
//! It goes through the person's events and undoes what each has left. Every step is idempotent.

mod titles;

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
    sync::Arc,
    time::Duration,
};

use futures_util::future::BoxFuture;
use hubbub_actors::answer::{OrUnavailable as _, unless_refused};
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{CommunityId, RoomId, Seq, UserId},
    time::Timestamp,
};

use super::shared::Shared;
use crate::author_scan::AuthorScan;

/// Time for requests accepted before an erasure to commit.
const SETTLE_DELAY: Duration = Duration::from_millis(250);
/// Limit on rescans for concurrent writes. The person is signed out, so the first finds nearly all.
const ROUNDS_MAX: usize = 20;
/// Limits on events rewritten per transaction, and on pending rewrites.
const REWRITES_AT_ONCE: usize = 200;
const REWRITES_MAX: usize = 100_000;

/// The scope of a removal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Messages, reactions and titles, in one community and one span of time.
    Purge(CommunityId, RangeInclusive<Timestamp>),
    /// The person's name where it is quoted.
    Name,
    /// The name and all of the person's content, including forwards by others.
    Everything,
}

/// What a removal has found.
#[derive(Debug, Default)]
pub(crate) struct Removed {
    /// The person's messages that it has deleted.
    pub(crate) messages: u64,
    /// The communities in which the person has changed webhooks or bots.
    pub(crate) with_integrations: BTreeSet<CommunityId>,
}

pub(crate) struct Removal {
    shared: Arc<Shared>,
    /// The user to whom the removal's events are attributed.
    by: UserId,
    user: UserId,
    reach: Reach,
    removed: Removed,
    /// Redacted events. They are stored last, so that a reaction and its removal change together.
    rewritten: Vec<Event>,
    /// The person's threads, which are deleted if they have no replies.
    threads: Vec<RoomId>,
}

impl Removal {
    pub(crate) fn new(shared: &Arc<Shared>, by: UserId, user: UserId, reach: Reach) -> Self {
        let (removed, rewritten, threads) = Default::default();
        Self { shared: shared.clone(), by, user, reach, removed, rewritten, threads }
    }

    pub(crate) fn run(mut self) -> BoxFuture<'static, Result<Removed, Refusal>> {
        Box::pin(async move {
            let is_purge = matches!(self.reach, Reach::Purge(..));
            let mut scan = AuthorScan::begin(&self.shared.env, self.user, !is_purge).await?;
            if let Reach::Purge(_, time) = &self.reach {
                scan.skip_to(*time.start()).await?;
            }
            for round in 0..ROUNDS_MAX {
                let before = self.removed.messages;
                while let Some(stored) = scan.next().await? {
                    self.remove(stored.iter().filter_map(|event| Event::decode(&event.push).ok()).collect())
                        .await?;
                }
                if self.reach != Reach::Everything || round > 0 && self.removed.messages == before {
                    break;
                }
                tokio::time::sleep(SETTLE_DELAY).await;
                scan.extend().await?;
            }
            self.rewrite().await?;
            Box::pin(self.forget_recorded_names()).await?;
            for thread in std::mem::take(&mut self.threads) {
                self.delete_if_unanswered(thread).await?;
            }
            Ok(self.removed)
        })
    }

    async fn remove(&mut self, events: Vec<Event>) -> Result<(), Refusal> {
        let (mut own, mut messages) = (Vec::new(), BTreeMap::<(RoomId, UserId), Vec<Seq>>::new());
        for event in events {
            let is_message = matches!(event.body, EventBody::MessageCreated(_));
            if self.is_in_reach(&event).await? {
                if is_message {
                    messages.entry((event.room, event.by)).or_default().push(event.seq);
                } else {
                    own.push(event);
                }
            } else if !matches!(self.reach, Reach::Purge(..)) {
                self.note_integration(&event);
                self.retitle_after_mention(&event).await?;
            }
        }
        for ((room, author), mut seqs) in messages {
            seqs.reverse();
            // One event deletes all of an author's messages between its ends, so forwards go one by one.
            for seqs in seqs.chunks(if author == self.user { seqs.len() } else { 1 }) {
                let count = self.shared.purge_room(self.by, author, room, seqs.to_vec(), self.since()).await?;
                self.removed.messages += if author == self.user { count } else { 0 };
            }
        }
        for event in own {
            self.note_integration(&event);
            if let Some(since) = self.since()
                && self.shared.rooms.carried_from(&event).await?.is_some_and(|acted_at| acted_at < since)
            {
                continue;
            }
            Box::pin(self.undo(event)).await?;
        }
        if self.rewritten.len() >= REWRITES_MAX { self.rewrite().await } else { Ok(()) }
    }

    /// The start of a purge's time.
    fn since(&self) -> Option<Timestamp> {
        if let Reach::Purge(_, time) = &self.reach { Some(*time.start()) } else { None }
    }

    async fn is_in_reach(&self, event: &Event) -> Result<bool, Refusal> {
        Ok(match (&self.reach, &event.body) {
            (Reach::Name, _) => false,
            (Reach::Everything, EventBody::MessageCreated(created)) if event.by != self.user => {
                created.forwarded.is_some_and(|from| from.by == self.user)
            }
            (Reach::Everything, _) => event.by == self.user,
            (Reach::Purge(community, time), _) => {
                time.contains(&event.ts)
                    && self
                        .shared
                        .metadata_cache
                        .room(event.room)
                        .await?
                        .is_some_and(|room| room.community == Some(*community))
            }
        })
    }

    fn note_integration(&mut self, event: &Event) {
        if matches!(&event.body, EventBody::CommunityUpdated { changed } if changed.contains_key("integration")) {
            self.removed.with_integrations.insert(event.room.as_community());
        }
    }

    /// Undoes one of the person's events that is not a message.
    async fn undo(&mut self, event: Event) -> Result<(), Refusal> {
        let (shared, room) = (self.shared.clone(), event.room);
        let is_own_room = shared
            .metadata_cache
            .room(room)
            .await?
            .is_none_or(|room| room.parent.is_some() || room.community.is_none());
        let mut is_rewritten = self.reach == Reach::Everything;
        match &event.body {
            EventBody::ReactionAdded { target, emoji, .. } => {
                let message = shared.env.store.message(room, *target).await.or_unavailable()?;
                if message.is_some_and(|message| message.has_reacted(emoji, self.user)) {
                    let body = EventBody::ReactionRemoved { target: *target, emoji: emoji.clone() };
                    unless_refused(shared.rooms.record(room, self.user, body, Vec::new()).await)?;
                }
            }
            EventBody::ThreadCreated { target, room: thread, title } => {
                let message = shared.env.store.message(room, *target).await.or_unavailable()?;
                is_rewritten = self.forget_first_name(*thread, title, message.as_ref()).await?;
                self.threads.push(*thread);
            }
            // A group's first member is its creator.
            EventBody::MemberJoined { .. } if event.seq == Seq(1) && is_own_room => {
                self.forget_first_name(room, "", None).await?;
            }
            EventBody::RoomUpdated { changed } if is_own_room => {
                self.forget_settings(room, changed).await?;
                is_rewritten = true;
            }
            _ => {}
        }
        let mut without = event.clone();
        without.body.erase_own_words(is_own_room);
        self.rewritten.extend((is_rewritten && without != event).then_some(without));
        Ok(())
    }

    async fn rewrite(&mut self) -> Result<(), Refusal> {
        for events in std::mem::take(&mut self.rewritten).chunks(REWRITES_AT_ONCE) {
            self.shared.env.store.rewrite_events(events).await.or_unavailable()?;
        }
        Ok(())
    }
}
