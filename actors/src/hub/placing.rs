//! What the actors do when the shard map changes.

use std::time::Duration;

use futures_util::future::join_all;
use hubbub_protocol::{
    peer::BoxFuture,
    ports::{Placement, ShardHost},
    shard::ShardId,
};
use tokio::sync::oneshot;

use super::Hub;
use crate::{appender::ShardsToRelease, room::RoomMessage};

/// How long rooms that are released may take to settle what is under way; what is left then is refused by the fence,
/// and its authors repeat it.
const SETTLED_WITHIN: Duration = Duration::from_secs(3);

impl Hub {
    /// Takes the rooms of these shards out, so that what comes next starts them anew, elsewhere or, under the newer
    /// epoch, here.
    fn end_rooms(&self, shards: &ShardsToRelease) -> Vec<oneshot::Receiver<()>> {
        let (env, slots) = (&self.parts.env, &self.parts.slots);
        let rooms = slots.rooms().into_iter().map(|(room, _)| room);
        let taken = rooms.filter_map(|room| slots.take_room(room, *shards.get(&env.shard_of(room))?));
        let ended = taken.filter_map(|actor| {
            let (done, wait) = oneshot::channel();
            actor.cast(RoomMessage::Release { done: Some(done) }).ok().map(|()| wait)
        });
        ended.collect()
    }

    /// Relays of these shards' rooms subscribe at whoever orders them now.
    fn subscribe_again(&self, shards: &ShardsToRelease) {
        let relays = self.parts.slots.relays().into_iter().map(|(room, _)| room);
        let theirs = relays.filter(|room| shards.contains_key(&self.parts.env.shard_of(*room)));
        theirs.for_each(|room| self.parts.rooms.wake(room));
    }
}

impl ShardHost for Hub {
    fn map_changed(&self, shards: &[ShardId]) {
        let parts = &self.parts;
        let placement: &dyn Placement = &*parts.env.ports.placement;
        let mut placed = ShardsToRelease::new();
        for shard in shards {
            let place = placement.ownership(*shard);
            // A shard that is to be handed over keeps its rooms until it is released.
            if !place.moving {
                placed.insert(*shard, (place.owner == placement.this_node()).then_some(place.epoch));
            }
        }
        parts.metadata_cache.heads.map_changed(shards);
        parts.users.map_changed(shards);
        // They settle what is under way by themselves, or are refused by the fence.
        drop(self.end_rooms(&placed));
        let released = parts.appenders.release(&placed);
        let hub = self.clone();
        tokio::spawn(async move {
            released.await;
            let all: Vec<ShardId> = placed.keys().copied().collect();
            hub.parts.shards.map_changed(&all);
            hub.subscribe_again(&placed);
        });
    }

    fn release(&self, shards: Vec<ShardId>) -> BoxFuture<()> {
        self.parts.shards.begin_release(&shards);
        let hub = self.clone();
        Box::pin(async move {
            let shards: ShardsToRelease = shards.into_iter().map(|shard| (shard, None)).collect();
            let ended = hub.end_rooms(&shards);
            if tokio::time::timeout(SETTLED_WITHIN, join_all(ended)).await.is_err() {
                tracing::warn!(
                    "rooms that are handed over did not settle in {SETTLED_WITHIN:?}; the fence refuses the rest"
                );
            }
            hub.parts.appenders.release(&shards).await;
        })
    }
}
