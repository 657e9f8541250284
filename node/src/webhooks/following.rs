//! Turns the events of this node's shards into deliveries. While no webhook sends, the logs are not read.

use std::{
    collections::{BTreeMap, HashMap, hash_map::Entry},
    time::{Duration, Instant},
};

use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody, Imported},
    ids::{CommunityId, EntryId, ShardSeq},
    rest::WebhookFilter,
    shard::ShardId,
};
use hubbub_storage::{
    StoredEvent,
    facts::Room,
    feed,
    integrations::{Delivery, Integration, Outgoing},
};

use super::{Webhooks, stored};

/// Events read from one shard at a time.
const PAGE: usize = 500;
/// The pause between rounds, while a webhook sends and while none does. Both grow with the number of nodes.
const PAUSE: Duration = Duration::from_millis(200);
const IDLE_PAUSE: Duration = Duration::from_secs(1);
/// How often positions are stored when no delivery is. After a crash, events that gave none are read again.
const SAVE_EVERY: Duration = Duration::from_secs(30);
/// A webhook with so many waiting deliveries is paused.
const PENDING_MAX: u64 = 10_000;

/// What is remembered between rounds.
#[derive(Debug, Default)]
pub(super) struct Follower {
    positions: BTreeMap<ShardId, ShardSeq>,
    saved_at: Option<Instant>,
}

fn passes(outgoing: &Outgoing, event: &StoredEvent, room: &Room) -> bool {
    let WebhookFilter { events, rooms, words } = &outgoing.filter;
    let has_word = || {
        match Event::decode(&event.push).map(|event| event.body) {
            Ok(EventBody::MessageCreated(created)) => Some(created.text),
            Ok(EventBody::MessageEdited { text, .. }) => Some(text),
            _ => None,
        }
        .map(|text| text.to_lowercase())
        .is_some_and(|text| words.iter().any(|word| text.contains(&word.to_lowercase())))
    };
    event.ts >= outgoing.since
        && (events.is_empty() || events.iter().any(|name| name == event.kind.as_str()))
        && (rooms.is_empty()
            || rooms.contains(&room.parent.map_or(room.id, |parent| parent.room))
            || rooms.contains(&room.id))
        && (words.is_empty() || has_word())
}

impl Webhooks {
    /// Makes one attempt at everything that has happened and is due.
    ///
    /// # Errors
    /// `unavailable`.
    #[cfg(test)]
    pub(crate) async fn catch_up(&self) -> Result<(), Refusal> {
        self.follow_once(&mut Follower::default()).await?;
        self.deliver_once().await.map(drop)
    }

    pub(super) async fn follow(&self) {
        let mut follower = Follower::default();
        loop {
            let pause = Box::pin(self.follow_once(&mut follower)).await.unwrap_or_else(|refusal| {
                tracing::debug!(%refusal, "webhooks are delayed");
                IDLE_PAUSE
            });
            tokio::time::sleep(pause).await;
        }
    }

    /// Reads a page of each shard that has new events, and says how long to wait before the next round.
    pub(super) async fn follow_once(&self, follower: &mut Follower) -> Result<Duration, Refusal> {
        let store = &**self.hub.store();
        if stored(store.sending_communities().await)?.is_empty() {
            return Ok(self.placement.shared_pause(IDLE_PAUSE));
        }
        let all = (0..self.placement.shard_bits().count()).map(ShardId);
        let owned: Vec<ShardId> =
            all.filter(|shard| self.placement.ownership(*shard).owner == self.placement.this_node()).collect();
        let (saved, mut pause) = (stored(store.webhook_positions().await)?, self.placement.shared_pause(PAUSE));
        for (shard, head) in stored(feed::heads(store, &owned).await)? {
            let position = saved.get(&shard).max(follower.positions.get(&shard)).copied().unwrap_or_default();
            let events =
                if position < head { stored(store.feed(shard, position, PAGE).await)? } else { Vec::new() };
            let Some(reached) = events.last().map(|last| last.shard_seq) else { continue };
            let deliveries = self.deliveries_for(&events).await?;
            if !deliveries.is_empty() {
                stored(store.add_deliveries(&deliveries, &[(shard, reached)]).await)?;
                self.due.notify_one();
            }
            follower.positions.insert(shard, reached);
            pause = if reached < head { Duration::ZERO } else { pause };
        }
        let ahead: Vec<_> =
            follower.positions.clone().into_iter().filter(|(shard, seq)| saved.get(shard) < Some(seq)).collect();
        if !ahead.is_empty() && follower.saved_at.is_none_or(|at| at.elapsed() >= SAVE_EVERY) {
            stored(store.add_deliveries(&[], &ahead).await)?;
            follower.saved_at = Some(Instant::now());
        }
        Ok(pause)
    }

    /// The webhooks of a community that send. They are read after the events, so that a new one misses none.
    async fn sending(&self, community: CommunityId) -> Result<Vec<Integration>, Refusal> {
        let (store, mut sending) = (self.hub.store(), Vec::new());
        for webhook in
            stored(store.integrations(community).await)?.into_iter().filter(|one| one.sending().is_some())
        {
            if stored(store.pending_deliveries(webhook.id).await)? < PENDING_MAX {
                sending.push(webhook);
            } else {
                self.pause(&webhook, "too many deliveries are waiting: repair the receiver, then resume").await?;
            }
        }
        Ok(sending)
    }

    async fn deliveries_for(&self, events: &[StoredEvent]) -> Result<Vec<Delivery>, Refusal> {
        let communities = stored(self.hub.store().sending_communities().await)?;
        let (mut webhooks, mut deliveries) = (HashMap::new(), Vec::new());
        for event in events.iter().filter(|event| !Imported::is_in(&event.push)) {
            let Some(room) = self.hub.directory().room(event.room).await? else { continue };
            let Some(community) = room.community.filter(|id| communities.contains(id)) else { continue };
            if let Entry::Vacant(unread) = webhooks.entry(community) {
                unread.insert(self.sending(community).await?);
            }
            for webhook in webhooks.get(&community).into_iter().flatten() {
                if webhook.sending().is_some_and(|outgoing| passes(outgoing, event, &room))
                    && self.may_send(webhook, room.id).await?
                {
                    deliveries.push(Delivery {
                        id: EntryId::from_raw(self.hub.next_id()),
                        webhook: webhook.id,
                        room: room.id,
                        seq: event.seq,
                        event: event.kind.as_str().to_owned(),
                        created_at: event.ts,
                        attempts: 0,
                        due_at: Some(self.hub.now()),
                        status: None,
                        error: None,
                    });
                }
            }
        }
        Ok(deliveries)
    }
}
