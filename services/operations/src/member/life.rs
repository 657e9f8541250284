//! A member at work: it reports its state, serves the actors, and leaves.

use std::{sync::Arc, time::Duration};

use hubbub_actors::Hub;
use hubbub_base::failure::Failure;
use hubbub_cluster::runtime::{Cluster, Load, Report, StopReason};
use hubbub_protocol::peer::PeerInbox;
use hubbub_storage::ErrorChain;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::{Member, quorum::problem};
use crate::membership::address::misplaced;

/// How often the node reports its state.
const REPORT_EVERY: Duration = Duration::from_millis(500);
/// How often it reports the cost of its shards, in reports of its state: every 5 s, of averages over 30 s or more.
const COSTS_EVERY: u32 = 10;
/// Time limit for the store's health check.
const STORE_WITHIN: Duration = Duration::from_secs(2);
/// How often a node that waits for its cluster checks whom it waits for.
const WAITING_LOOKED_AT_EVERY: Duration = Duration::from_secs(5);
/// How often it logs that while nothing changes.
const WAITING_TOLD_EVERY: Duration = Duration::from_mins(1);
/// How long a stopping node takes to hand over what it orders: service managers kill after 60 s or more.
const LEAVE_WITHIN: Duration = Duration::from_secs(30);

impl Member {
    /// Waits until the cluster knows this start of the node.
    ///
    /// # Errors
    /// It never will: see [`Member::ended`].
    pub async fn wait_until_known(&self) -> Result<(), Failure> {
        tokio::select! {
            () = self.report_waiting() => Ok(()),
            failure = self.ended() => Err(failure),
        }
    }

    /// Returns when this node cannot go on as a member, with what its process ends with.
    pub async fn ended(&self) -> Failure {
        let ending = self.cluster.ended().await;
        match ending {
            StopReason::Removed(_) => self.membership.end(),
            StopReason::RaftStopped(_) => Failure::Failed(format!("{ending}; start it again once that is mended")),
        }
    }

    /// Logs whom it waits for: when that changes, and again after a while.
    async fn report_waiting(&self) {
        let mut reported: Option<(String, Instant)> = None;
        while !self.cluster.ready(WAITING_LOOKED_AT_EVERY).await {
            let problem = problem(&self.cluster.status());
            let problem = problem.unwrap_or_else(|| "the leader takes this node in".to_owned());
            if reported.as_ref().is_none_or(|(last, at)| *last != problem || at.elapsed() >= WAITING_TOLD_EVERY) {
                tracing::warn!("waiting for the cluster: {problem}");
                reported = Some((problem, Instant::now()));
            }
        }
        let status = self.cluster.status();
        let all = status.members.iter().map(|known| (known.node, &known.member.about.addresses));
        let all = all.filter_map(|(node, addresses)| Some((node, addresses.first()?.as_str())));
        for (node, address) in misplaced(all) {
            tracing::warn!(
                "node {node} tells nodes on other machines that it is at {address}, where they find themselves: set its \
                 `cluster.advertise` to how they reach it"
            );
        }
    }

    /// Lets other nodes speak to `inbox`, and the map to the actors, and tells the cluster how the node is, until
    /// `stopping`.
    pub fn serve(&self, hub: &Hub, inbox: Arc<dyn PeerInbox>, stopping: CancellationToken) {
        self.inbox.set_actors_inbox(inbox);
        self.cluster.set_shard_host(Arc::new(hub.clone()));
        tokio::spawn(report(self.cluster.clone(), hub.clone(), stopping));
    }

    /// Hands over what the node orders, while it still serves its clients.
    pub async fn leave(&self) {
        if let Err(error) = self.cluster.leave(LEAVE_WITHIN).await {
            tracing::warn!(
                error = %ErrorChain(&error),
                "not everything was handed over; others take it once this node is gone"
            );
        }
    }
}

/// Reports the state of this node to the cluster.
async fn report(cluster: Arc<Cluster>, hub: Hub, stopping: CancellationToken) {
    let (mut appended, mut delivered) = (0, 0);
    for round in 0_u32.. {
        if round.is_multiple_of(COSTS_EVERY) {
            cluster.report_costs(hub.shard_costs());
        }
        let checked = tokio::time::timeout(STORE_WITHIN, hub.store().check_writes()).await;
        let status = hub.observe();
        let load = Load {
            sessions: u32::try_from(status.sessions).unwrap_or(u32::MAX),
            appends_per_s: per_s(status.appended, appended),
            deliveries_per_s: per_s(status.delivered, delivered),
        };
        (appended, delivered) = (status.appended, status.delivered);
        cluster.report(Report { storage_ok: checked.is_ok_and(|checked| checked.is_ok()), load });
        tokio::select! {
            () = tokio::time::sleep(REPORT_EVERY) => {}
            () = stopping.cancelled() => return,
        }
    }
}

fn per_s(now: u64, before: u64) -> u32 {
    let every_ms = u64::try_from(REPORT_EVERY.as_millis()).unwrap_or(1);
    u32::try_from(now.saturating_sub(before) * 1_000 / every_ms).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn load_is_told_by_the_second() {
        assert_eq!((per_s(600, 500), per_s(500, 600)), (200, 0));
    }
}
