//! Fresh epochs: each is issued at most once, whatever the map says and however often the process restarts.
//!
//! The control plane gives each epoch of a shard to one owner only. Two activations on that owner must not share an
//! epoch either, or an append from the earlier one could pass the later one's fence. So this process remembers the
//! epochs it has issued, and uses only a map that names its own incarnation: registering a new incarnation raises
//! the epochs of all the node's shards above any that an earlier process could have issued.
//!
//! When the map has no fresh epoch, the owner proposes a higher one, for many shards in one command.

use std::collections::{BTreeMap, HashMap};

use hubbub_protocol::{
    ids::{Epoch, NodeId},
    shard::ShardId,
};
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::map::Map;
use crate::control::{EpochRenewal, ShardState};

/// The newest epoch that this process has issued, by shard.
#[derive(Debug, Default)]
pub(super) struct IssuedEpochs(HashMap<ShardId, Epoch>);

/// The answer to a request for an epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Offer {
    /// Use this epoch; it is never issued again.
    Fresh(Epoch),
    /// A higher one is needed.
    Renew(EpochRenewal),
    /// This process is not known to the cluster yet.
    NotYet,
    /// The shard belongs to another node, or is moving to one.
    NotOurs,
}

impl IssuedEpochs {
    /// Decides from `map` which epoch to offer this `incarnation` of node `me`.
    pub(super) fn offer(
        &mut self,
        map: &Map,
        me: NodeId,
        incarnation: u64,
        shard: ShardId,
        stored: Epoch,
    ) -> Offer {
        let registered = map.members.get(&me).is_some_and(|member| member.incarnation == incarnation);
        let Some(place) = map.shard(shard).filter(|_| registered) else { return Offer::NotYet };
        if place.owner != me || place.state != ShardState::Stable {
            return Offer::NotOurs;
        }
        let issued = self.0.entry(shard).or_default();
        if place.epoch > stored && place.epoch > *issued {
            *issued = place.epoch;
            return Offer::Fresh(place.epoch);
        }
        Offer::Renew(EpochRenewal { shard, epoch: place.epoch, floor: stored.max(*issued) })
    }
}

/// Issued epochs, and shards that need a higher one.
#[derive(Debug, Default)]
pub(super) struct Epochs {
    pub(super) issued: Mutex<IssuedEpochs>,
    /// One for each shard, so never more than there are shards.
    pub(super) wanted: Mutex<BTreeMap<ShardId, EpochRenewal>>,
    pub(super) asked: Notify,
}

#[cfg(test)]
#[path = "epochs_tests.rs"]
mod tests;
