//! The life cycle of a running member: reporting its state, serving the actors, and leaving.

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
const REPORT_INTERVAL: Duration = Duration::from_millis(500);
/// Shard costs are included in every nth report: every 5 s, averaged over 30 s or more.
const REPORTS_PER_COST_REPORT: u32 = 10;
/// Time limit for the store's health check.
const STORE_TIMEOUT: Duration = Duration::from_secs(2);
/// How often a waiting node checks which members are missing.
const WAITING_POLL_INTERVAL: Duration = Duration::from_secs(5);
/// How often the same missing members are logged again.
const WAITING_LOG_INTERVAL: Duration = Duration::from_mins(1);
/// Timeout for handing over shards at shutdown: service managers kill after 60 s or more.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(30);

impl Member {
    /// Waits until the cluster has registered this incarnation of the node.
    ///
    /// # Errors
    /// The membership has ended: see [`Member::ended`].
    pub async fn wait_until_known(&self) -> Result<(), Failure> {
        tokio::select! {
            () = self.report_waiting() => Ok(()),
            failure = self.ended() => Err(failure),
        }
    }

    /// Waits until the membership ends, and returns the failure to exit with.
    pub async fn ended(&self) -> Failure {
        let ending = self.cluster.ended().await;
        match ending {
            StopReason::Removed(_) => self.membership.end(),
            StopReason::RaftStopped(_) => Failure::Failed(format!("{ending}; start it again once that is mended")),
        }
    }

    /// Logs the missing members on each change, and periodically.
    async fn report_waiting(&self) {
        let mut reported: Option<(String, Instant)> = None;
        while !self.cluster.ready(WAITING_POLL_INTERVAL).await {
            let problem = problem(&self.cluster.status());
            let problem = problem.unwrap_or_else(|| "the leader takes this node in".to_owned());
            if reported.as_ref().is_none_or(|(last, at)| *last != problem || at.elapsed() >= WAITING_LOG_INTERVAL) {
                tracing::warn!("waiting for the cluster: {problem}");
                reported = Some((problem, Instant::now()));
            }
        }
        let status = self.cluster.status();
        let all = status.members.iter().map(|known| (known.node, &known.member.about.addresses));
        let all = all.filter_map(|(node, addresses)| Some((node, addresses.first()?.as_str())));
        for (node, address) in misplaced(all) {
            tracing::warn!(
                "node {node} advertises the loopback address {address}, which other machines cannot reach: set its \
                 `cluster.advertise` to how they reach it"
            );
        }
    }

    /// Routes peer messages to `inbox` and shard map changes to the actors, and reports the node's state, until
    /// `stopping`.
    pub fn serve(&self, hub: &Hub, inbox: Arc<dyn PeerInbox>, stopping: CancellationToken) {
        self.inbox.set_actors_inbox(inbox);
        self.cluster.set_shard_host(Arc::new(hub.clone()));
        tokio::spawn(report(self.cluster.clone(), hub.clone(), stopping));
    }

    /// Hands over the node's shards while it still serves its clients.
    pub async fn leave(&self) {
        if let Err(error) = self.cluster.leave(LEAVE_TIMEOUT).await {
            tracing::warn!(
                error = %ErrorChain(&error),
                "handover is incomplete; other nodes take over once this node is gone"
            );
        }
    }
}

/// Reports the state of this node to the cluster.
async fn report(cluster: Arc<Cluster>, hub: Hub, stopping: CancellationToken) {
    let (mut appended, mut delivered) = (0, 0);
    for round in 0_u32.. {
        if round.is_multiple_of(REPORTS_PER_COST_REPORT) {
            cluster.report_costs(hub.shard_costs());
        }
        let checked = tokio::time::timeout(STORE_TIMEOUT, hub.store().check_writes()).await;
        let status = hub.observe();
        let load = Load {
            sessions: u32::try_from(status.sessions).unwrap_or(u32::MAX),
            appends_per_s: per_s(status.appended, appended),
            deliveries_per_s: per_s(status.delivered, delivered),
        };
        (appended, delivered) = (status.appended, status.delivered);
        cluster.report(Report { storage_ok: checked.is_ok_and(|checked| checked.is_ok()), load });
        tokio::select! {
            () = tokio::time::sleep(REPORT_INTERVAL) => {}
            () = stopping.cancelled() => return,
        }
    }
}

fn per_s(now: u64, before: u64) -> u32 {
    let every_ms = u64::try_from(REPORT_INTERVAL.as_millis()).unwrap_or(1);
    u32::try_from(now.saturating_sub(before) * 1_000 / every_ms).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn load_is_reported_per_second() {
        assert_eq!((per_s(600, 500), per_s(500, 600)), (200, 0));
    }
}
