//! Handing shards over: when the map says that a shard of ours is moving, the actors release it, and then its next owner
//! gets it.
//!
//! Each shard is released on its own, so that a slow one holds up no other; those that are ready together are finished in
//! one command. The leader ends a move that takes too long: the fence refuses what the old owner might still append.

use std::{collections::HashMap, sync::Arc};

use hubbub_protocol::{ids::Epoch, shard::ShardId};

use super::core::Core;
use crate::control::{Command, ShardState, shard::MOVES_MAX};

impl Core {
    /// Releases this node's moving shards, once for each move.
    pub(super) async fn release_moving_shards(self: Arc<Self>) {
        let mut releasing: HashMap<ShardId, Epoch> = HashMap::new();
        let mut versions = self.shared_map.versions();
        loop {
            versions.borrow_and_update();
            let moving: HashMap<ShardId, Epoch> = self.shared_map.read(|map| {
                let ours = map
                    .each_shard()
                    .filter(|(_, place)| place.owner == self.me && place.state != ShardState::Stable);
                ours.map(|(shard, place)| (shard, place.epoch)).collect()
            });
            releasing.retain(|shard, epoch| moving.get(shard) == Some(epoch));
            for (shard, epoch) in moving {
                if releasing.insert(shard, epoch).is_none() {
                    tokio::spawn(self.clone().release_shard(shard, epoch));
                }
            }
            if versions.changed().await.is_err() {
                return;
            }
        }
    }

    async fn release_shard(self: Arc<Self>, shard: ShardId, epoch: Epoch) {
        if let Some(shard_host) = self.shared_map.shard_host() {
            tokio::select! {
                () = shard_host.release(vec![shard]) => {}
                () = self.stop.cancelled() => return,
            }
        }
        self.handovers.ready.lock().push((shard, epoch));
        self.handovers.more.notify_one();
    }

    /// Proposes the end of moves, one batch at a time.
    pub(super) async fn finish_moves(self: Arc<Self>) {
        loop {
            self.handovers.more.notified().await;
            loop {
                let shards: Vec<(ShardId, Epoch)> = {
                    let mut ready = self.handovers.ready.lock();
                    let count = ready.len().min(MOVES_MAX);
                    ready.drain(..count).collect()
                };
                if shards.is_empty() {
                    break;
                }
                if let Err(error) = self.propose(Command::FinishMoves { shards }).await {
                    tracing::warn!(%error, "cannot finish a handover; leaving it to the leader");
                }
            }
        }
    }
}
