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

/// How long released rooms may take to finish pending appends. The fence refuses the rest, and their authors retry.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(3);

impl Hub {
    /// Removes these shards' rooms, so that the next request starts them at the current owner and epoch.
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

    /// Resubscribes these shards' relays at the current owner.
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
        // The rooms finish their pending appends, or the fence refuses them.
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
            if tokio::time::timeout(RELEASE_TIMEOUT, join_all(ended)).await.is_err() {
                tracing::warn!(
                    "released rooms did not finish in {RELEASE_TIMEOUT:?}; the fence refuses their appends"
                );
            }
            hub.parts.appenders.release(&shards).await;
        })
    }
}
