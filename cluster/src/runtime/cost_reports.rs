//! What the shards cost, as their owners have reported to the leader.

use std::{collections::BTreeMap, time::Duration};

use hubbub_protocol::{ids::NodeId, shard::ShardId};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::{balance::Cost, control::Control};

/// Maximum age of a report; nodes report their shard costs with every heartbeat.
pub(super) const REPORT_AGE_MAX: Duration = Duration::from_secs(10);

/// The last report of a node, and when it came.
type CostReport = (Instant, Vec<(ShardId, Cost)>);

/// The last cost report of each member; complete only on the leader.
#[derive(Debug, Default)]
pub(super) struct CostReports(pub(super) Mutex<BTreeMap<NodeId, CostReport>>);

impl CostReports {
    /// What the shards of `control` cost, by their owners' recent reports.
    pub(super) fn costs(&self, control: &Control, now: Instant) -> BTreeMap<ShardId, Cost> {
        let mut reports = self.0.lock();
        reports.retain(|node, (at, _)| {
            control.members.contains_key(node) && now.saturating_duration_since(*at) < REPORT_AGE_MAX
        });
        let of_owner = |node: NodeId, shard: ShardId| control.shard(shard).is_some_and(|place| place.owner == node);
        let costs = reports
            .iter()
            .flat_map(|(node, (_, costs))| costs.iter().copied().filter(|(shard, _)| of_owner(*node, *shard)));
        costs.collect()
    }
}
