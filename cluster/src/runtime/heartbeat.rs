//! Registers this node's start, and sends heartbeats to the leader and pings to its peers.

use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use hubbub_protocol::{ids::NodeId, peer::Envelope};
use tokio::{sync::Semaphore, time::Instant};

use super::{
    core::{Core, Report},
    incarnation,
    propose::CONTROL,
    wire::{Heartbeat, HeartbeatReply},
};
use crate::control::{Answer, Command, MemberState, Refusal};

/// Timeout of a heartbeat: four rounds of confirming. A later reply would extend the lease by little.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);
/// Heartbeats in flight: four at the usual rate, and three times as many that report changes, so that those to a dead
/// leader do not hold up the first to the next one.
const HEARTBEATS_MAX: usize = 16;
/// Pause before registering again.
const REGISTER_RETRY_DELAY: Duration = Duration::from_millis(200);

impl Core {
    /// Registers this start of the process. Before that this node gets no epochs.
    pub(super) async fn register(self: &Arc<Self>) {
        loop {
            let command = Command::Register {
                node: self.me,
                incarnation: self.incarnation(),
                addresses: self.addresses.clone(),
                versions: self.versions,
            };
            match self.propose(command).await {
                Ok(Answer::Refused(Refusal::OldIncarnation { incarnation, .. })) => {
                    self.raise_incarnation(incarnation).await
                }
                Ok(Answer::Refused(refusal @ Refusal::NoSuchNode(_))) => {
                    // A new leader may not have applied our join yet: keep trying.
                    if !self.superseded.swap(true, Ordering::Relaxed) {
                        tracing::error!(node.id = %self.me, %refusal, "the cluster does not know this node");
                    }
                }
                Ok(Answer::Refused(refusal @ Refusal::NotBootstrapped)) => {
                    // The first node sends heartbeats while it creates its cluster.
                    tracing::debug!(%refusal, "this incarnation is not registered yet");
                }
                Ok(Answer::Refused(refusal)) => {
                    tracing::error!(node.id = %self.me, %refusal, "the cluster refused this node's registration");
                }
                Ok(_) => {
                    self.superseded.store(false, Ordering::Relaxed);
                    self.heartbeat_now.notify_one();
                    return;
                }
                Err(error) => tracing::debug!(%error, "this incarnation is not registered yet"),
            }
            tokio::time::sleep(REGISTER_RETRY_DELAY).await;
        }
    }

    /// The counter on disk was lost: continues above the number that the cluster knows.
    async fn raise_incarnation(self: &Arc<Self>, known: u64) {
        let directory = self.directory.clone();
        let next = tokio::task::spawn_blocking(move || incarnation::next(&directory, known + 1)).await;
        match next {
            Ok(Ok(next)) => self.incarnation.store(next, Ordering::Relaxed),
            Ok(Err(error)) => tracing::error!(%error, "cannot write the incarnation number"),
            Err(error) => tracing::error!(%error, "writing the incarnation number panicked"),
        }
    }

    /// Sends heartbeats to the leader: at an interval, and at once when something has changed.
    pub(super) async fn send_heartbeats(self: Arc<Self>) {
        self.register().await;
        let mut unreachable = Vec::new();
        let mut every = tokio::time::interval(self.timing.heartbeat_interval);
        every.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut looks = tokio::time::interval(self.timing.ping_interval / 3);
        looks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let (mut sent_to, under_way) = (None, Arc::new(Semaphore::new(HEARTBEATS_MAX)));
        loop {
            tokio::select! {
                _ = every.tick() => {}
                () = self.heartbeat_now.notified() => {}
                _ = looks.tick() => {
                    let (now, leader) = (self.reachability.unreachable(self.timing.peer_silent), self.leader_info().leader);
                    if now == unreachable && (leader.is_none() || leader == sent_to) {
                        continue;
                    }
                }
            }
            unreachable = self.reachability.unreachable(self.timing.peer_silent);
            sent_to = self.leader_info().leader;
            if let Some(leader) = sent_to {
                let Ok(permit) = under_way.clone().try_acquire_owned() else { continue };
                let core = self.clone();
                self.send_costs(leader);
                let Report { storage_ok, load } = *self.report.lock();
                let heartbeat = Heartbeat {
                    incarnation: self.incarnation(),
                    map_version: self.shared_map.version(),
                    storage_ok,
                    unreachable: unreachable.clone(),
                    load,
                };
                // In a task of its own, so that a late reply does not delay the next heartbeat.
                tokio::spawn(async move {
                    let _permit = permit;
                    core.send_heartbeat(leader, heartbeat).await;
                });
            }
        }
    }

    async fn send_heartbeat(self: Arc<Self>, leader: NodeId, heartbeat: Heartbeat) {
        let (sent_ms, incarnation) = (self.lease.clock.now_ms(), heartbeat.incarnation);
        let answer = if leader == self.me {
            self.handle_heartbeat(self.me, heartbeat).await
        } else {
            let Ok(envelope) = Envelope::pack(self.shared_map.version(), &heartbeat) else { return };
            let Ok(answer) = self.transport.request(leader, CONTROL, envelope, RESPONSE_TIMEOUT).await else {
                return;
            };
            let Ok(answer) = answer.open::<HeartbeatReply>() else { return };
            answer
        };
        match answer {
            HeartbeatReply::Confirmed { map_version, group } => {
                *self.group_from_leader.lock() = group;
                self.lease.extend(sent_ms, self.timing.lease);
                if map_version > self.shared_map.version() {
                    self.request_map(leader, map_version);
                }
            }
            HeartbeatReply::NotLeader(leader_info) => self.learn_leader(leader_info),
            HeartbeatReply::OtherIncarnation { incarnation: known } if known > incarnation => {
                if !self.superseded.swap(true, Ordering::Relaxed) {
                    tracing::error!(node.id = %self.me, "another process uses this node's id: stop one of them");
                }
            }
            HeartbeatReply::OtherIncarnation { .. } | HeartbeatReply::NotAMember => {
                tracing::debug!("the leader does not know this incarnation yet");
            }
        }
    }

    /// Pings all peers, and notices when this process was suspended.
    pub(super) async fn ping(self: Arc<Self>) {
        let every = self.timing.ping_interval;
        let mut last = Instant::now();
        loop {
            self.ping_all();
            tokio::time::sleep(every).await;
            let now = Instant::now();
            if now - last > every + self.timing.peer_silent / 2 {
                tracing::warn!(slept_ms = (now - last).as_millis(), "this process was suspended");
                self.reachability.reset_silence();
            }
            last = now;
        }
    }

    /// Updates the peers whose silence is tracked: all members that are not down.
    pub(super) fn track_peers(&self) {
        let map = self.shared_map.current();
        let there = map.members.iter().filter(|(_, member)| member.state != MemberState::Down);
        self.reachability.track(there.map(|(node, _)| *node).filter(|node| *node != self.me));
    }
}
