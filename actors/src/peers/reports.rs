//! Sends presence reports between homes and other nodes, retrying until they are acknowledged.
//!
//! Only the newest report per node and user is queued. One batch per node is in flight while the next accumulates, so a
//! burst of connections costs few messages. A report is resent if the receiver's map does not yet make it the user's
//! home.
//!
//! # Invariants
//!
//! * A report is removed only when it is acknowledged, superseded or left without a receiver, or when the link breaks.
//!   Everything is reported again over a new link.
//! * Bound: one report for each node, user and kind, of the users with an actor here.

use std::{sync::Arc, time::Duration};

use hubbub_protocol::ids::{NodeId, UserId};

use super::{
    CONTROL,
    homes::Homes,
    wire::{Report, UserReports, UserReportsReply},
};
use crate::user::{UserMessage, Users};

/// How long a node may take to acknowledge a batch.
const REPLY_TIMEOUT: Duration = Duration::from_secs(2);
/// First pause before sending again, doubled up to [`PAUSE_MAX`].
const PAUSE_MIN: Duration = Duration::from_millis(20);
const PAUSE_MAX: Duration = Duration::from_secs(1);
/// Consecutive failures before giving up on a node: half a minute. Everything is reported again over a new link.
const FAILURES_MAX: u32 = 30;

impl Homes {
    /// Queues a report, which is resent until it is acknowledged.
    pub(crate) fn report(self: &Arc<Self>, to: NodeId, user: UserId, report: Report) {
        if self.outbox.put(to, user, report) {
            tokio::spawn(self.clone().send_reports(to));
        }
    }

    /// Drains the reports queued for a node.
    async fn send_reports(self: Arc<Self>, to: NodeId) {
        let (mut pause, mut failures) = (PAUSE_MIN, 0);
        while let Some(mut batch) = self.outbox.next(to) {
            // Drop reports for users whose home node has changed.
            batch.retain(|(user, report)| matches!(report, Report::OfHome(_)) || self.home_of(*user) == to);
            let refused = match self.send_batch(to, &batch).await {
                Some(not_home) => {
                    failures = 0;
                    batch.retain(|(user, report)| matches!(report, Report::OfNode(..)) && not_home.contains(user));
                    batch
                }
                None => {
                    failures += 1;
                    batch
                }
            };
            if failures >= FAILURES_MAX {
                self.outbox.forget(to);
                continue;
            }
            let all_taken = refused.is_empty();
            self.outbox.put_back(to, refused);
            self.outbox.taken(to);
            if all_taken {
                pause = PAUSE_MIN;
            } else {
                tokio::time::sleep(pause).await;
                pause = (pause * 2).min(PAUSE_MAX);
            }
        }
    }

    /// Sends a batch. Returns the users who are not homed on the receiver, or `None` without a response.
    async fn send_batch(&self, to: NodeId, batch: &[(UserId, Report)]) -> Option<Vec<UserId>> {
        if batch.is_empty() {
            return Some(Vec::new());
        }
        let envelope = self.peers.pack(&UserReports { reports: batch.to_vec() })?;
        let answer = self.peers.bus().request(to, CONTROL, envelope, REPLY_TIMEOUT).await;
        Some(answer.ok()?.open::<UserReportsReply>().ok()?.not_home)
    }
}

impl Users {
    /// Applies another node's reports; returns the users who are not homed here.
    pub(super) fn take_reports(&self, homes: &Homes, from: NodeId, reports: UserReports) -> UserReportsReply {
        let mut not_home = Vec::new();
        for (user, report) in reports.reports {
            match report {
                Report::OfHome(presence) => {
                    self.send_if_here(user, UserMessage::HomeReport { home: from, presence });
                }
                Report::OfNode(..) if !homes.is_local(user) => not_home.push(user),
                Report::OfNode(presence, epoch) => {
                    homes.node_reported(user, from, &presence, epoch);
                    let is_empty = presence.is_empty();
                    let report = UserMessage::NodeReport { node: from, presence, epoch };
                    if is_empty {
                        self.send_if_here(user, report);
                    } else {
                        self.send(user, report);
                    }
                }
            }
        }
        UserReportsReply { not_home }
    }
}
