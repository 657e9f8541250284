//! Updates users when homes move and links change.

use std::{collections::HashSet, time::Duration};

use hubbub_protocol::{
    ids::{NodeId, UserId},
    shard::ShardId,
};

use super::{UserMessage, Users};
use crate::peers::homes::NewShards;

/// Minimum time for which a new home broadcasts updates; other nodes report within a second or two. Its presence stays
/// provisional for [`HubConfig::offline_after`].
///
/// [`HubConfig::offline_after`]: crate::env::HubConfig::offline_after
const SETTLING_MIN: Duration = Duration::from_secs(2);

impl Users {
    /// Starts the settling period, since a restarted node has lost its state as a home.
    pub(crate) fn start(&self) {
        self.settle_later(self.0.homes.start());
    }

    /// Reports the users of these changed shards to their new homes.
    pub(crate) fn map_changed(&self, shards: &[ShardId]) {
        let got = self.0.homes.map_changed(shards);
        let changed: HashSet<ShardId> = shards.iter().copied().collect();
        self.report_again(|user| changed.contains(&self.0.homes.shard_of(user)));
        self.settle_later(got);
    }

    /// Marks shards as settled once every node has had time to report.
    fn settle_later(&self, got: NewShards) {
        if got.is_empty() {
            return;
        }
        let (users, settling) = (self.clone(), self.0.env.config.offline_after.max(SETTLING_MIN));
        tokio::spawn(async move {
            tokio::time::sleep(settling).await;
            let settled = users.0.homes.settle(&got);
            for user in users.0.registry.keys() {
                if settled.contains(&users.0.homes.shard_of(user)) {
                    users.send_if_here(user, UserMessage::HomeSettled);
                }
            }
        });
    }

    /// Resends the reports of the local users that match `predicate`.
    fn report_again(&self, predicate: impl Fn(UserId) -> bool) {
        // A disconnected session may have no user actor, but the home must still know of it.
        let with_session = self.0.sessions.users();
        let users: HashSet<UserId> = self.0.registry.keys().into_iter().chain(with_session).collect();
        for user in users.into_iter().filter(|user| predicate(*user)) {
            self.send(user, UserMessage::ReportAgain);
        }
    }

    /// Reports the users homed on a newly linked node.
    pub(crate) fn node_found(&self, node: NodeId) {
        let link = self.0.homes.node_found(node);
        self.report_again(|user| self.0.homes.home_of(user) == node);
        let homes = self.0.homes.clone();
        tokio::spawn(async move {
            tokio::time::sleep(SETTLING_MIN).await;
            homes.node_settled(node, link);
        });
    }

    /// Discards the reports of a node whose link broke.
    pub(crate) fn node_lost(&self, node: NodeId) {
        self.0.homes.node_lost(node);
        for user in self.0.registry.keys() {
            self.send_if_here(user, UserMessage::NodeLost { node });
        }
    }
}
