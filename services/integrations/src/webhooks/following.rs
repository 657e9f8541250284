//! Turns the events of this node's shards into deliveries. The logs are read only while an outgoing webhook is
//! active.

use std::collections::{HashMap, hash_map::Entry};

use async_trait::async_trait;
use hubbub_jobs::{Follower, Positions};
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody, MessageContent},
    ids::{CommunityId, EntryId},
    rest::WebhookFilter,
    shard::ShardId,
};
use hubbub_storage::{
    OrUnavailable as _, StoredEvent,
    integrations::{Delivery, Integration, Outgoing},
    jobs::WEBHOOK_DELIVERY,
    metadata::Room,
};

use super::Webhooks;

/// A webhook is paused when this many deliveries are pending.
const PENDING_MAX: u64 = 10_000;

fn passes(outgoing: &Outgoing, event: &StoredEvent, room: &Room, shard: ShardId) -> bool {
    let WebhookFilter { events, rooms, words } = &outgoing.filter;
    let has_word = || {
        match Event::decode(&event.push).map(|event| event.body) {
            Ok(EventBody::MessageCreated(created)) => Some(created.words().into_owned()),
            Ok(EventBody::ThreadCreated { title, .. }) if !events.is_empty() => Some(title),
            Ok(EventBody::MessageEdited { text, .. }) => Some(text),
            _ => None,
        }
        .map(|text| text.to_lowercase())
        .is_some_and(|text| words.iter().any(|word| text.contains(&word.to_lowercase())))
    };
    outgoing.after.get(shard.0 as usize).map_or(event.ts >= outgoing.since, |head| event.shard_seq > *head)
        && (events.is_empty() || events.iter().any(|name| name == event.kind.as_str()))
        && (rooms.is_empty()
            || rooms.contains(&room.parent.map_or(room.id, |parent| parent.room))
            || rooms.contains(&room.id))
        && (words.is_empty() || has_word())
}

#[async_trait]
impl Follower for Webhooks {
    async fn positions(&self, _owned: &[ShardId], _gained: &[ShardId]) -> Result<Positions, Refusal> {
        self.hub.store().webhook_positions().await.or_unavailable()
    }

    async fn wants_events(&self) -> Result<bool, Refusal> {
        Ok(!self.hub.store().sending_communities().await.or_unavailable()?.is_empty())
    }

    async fn handle(
        &self,
        events: &[StoredEvent],
        positions: &Positions,
        must_store: bool,
    ) -> Result<bool, Refusal> {
        let deliveries = self.deliveries_for(events).await?;
        let stores = must_store || !deliveries.is_empty();
        if stores {
            self.hub
                .store()
                .add_deliveries(&deliveries, &Vec::from_iter(positions.clone()))
                .await
                .or_unavailable()?;
            self.hub.jobs().wake(WEBHOOK_DELIVERY);
        }
        Ok(stores)
    }
}

impl Webhooks {
    /// A community's active outgoing webhooks. They are read after the events, so that a new webhook misses none.
    async fn sending(&self, community: CommunityId) -> Result<Vec<Integration>, Refusal> {
        let (store, mut sending) = (self.hub.store(), Vec::new());
        for webhook in
            store.integrations(community).await.or_unavailable()?.into_iter().filter(|one| one.sending().is_some())
        {
            if store.pending_deliveries(webhook.id).await.or_unavailable()? < PENDING_MAX {
                sending.push(webhook);
            } else {
                self.pause(&webhook, "too many deliveries are waiting: repair the receiver, then resume").await?;
            }
        }
        Ok(sending)
    }

    /// Whether a move has only repeated a reaction, a vote or a thread in the new room.
    async fn is_carried_over(&self, event: &StoredEvent) -> Result<bool, Refusal> {
        let Ok(event) = Event::decode(&event.push) else { return Ok(false) };
        Ok(self.hub.rooms().carried_from(&event).await?.is_some())
    }

    async fn deliveries_for(&self, events: &[StoredEvent]) -> Result<Vec<Delivery>, Refusal> {
        let communities = self.hub.store().sending_communities().await.or_unavailable()?;
        // Another node may have advanced the stored positions while no webhook was active.
        let (stored, bits) =
            (self.hub.store().webhook_positions().await.or_unavailable()?, self.placement.shard_bits());
        let is_new = |event: &StoredEvent| stored.get(&bits.shard_of(event.room)) < Some(&event.shard_seq);
        let (mut webhooks, mut deliveries) = (HashMap::new(), Vec::new());
        for event in events.iter().filter(|event| is_new(event) && !MessageContent::is_backdated_in(&event.push)) {
            let Some(room) = self.hub.metadata_cache().room(event.room).await? else { continue };
            let Some(community) = room.community.filter(|id| communities.contains(id)) else { continue };
            if let Entry::Vacant(unread) = webhooks.entry(community) {
                unread.insert(self.sending(community).await?);
            }
            for webhook in webhooks.get(&community).into_iter().flatten() {
                if webhook.sending().is_some_and(|outgoing| passes(outgoing, event, &room, bits.shard_of(room.id)))
                    && self.may_send(webhook, room.id).await?
                    && !self.is_carried_over(event).await?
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
