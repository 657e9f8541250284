//! The leader's replies to heartbeats: one quorum check for all that came in a quarter of a second.
//!
//! # Invariants
//!
//! * A heartbeat is confirmed only by a majority that was asked after it had arrived: a leader that was replaced cannot
//!   extend a lease.

use std::sync::Arc;

use hubbub_protocol::ids::NodeId;
use tokio::{sync::oneshot, time::Instant};

use super::{
    core::Core,
    wire::{Heartbeat, HeartbeatReply},
};

/// Maximum heartbeats awaiting confirmation: two per member.
const WAITING_MAX: usize = 2 * crate::control::member::MEMBERS_MAX;

impl Core {
    /// Handles the heartbeat of a member, and replies once a majority has confirmed that this node leads.
    pub(super) async fn handle_heartbeat(&self, from: NodeId, heartbeat: Heartbeat) -> HeartbeatReply {
        if !self.is_leader() {
            return HeartbeatReply::NotLeader(self.leader_info());
        }
        let known = self.raft.facts().read(|control| control.members.get(&from).map(|member| member.incarnation));
        match known {
            None => return HeartbeatReply::NotAMember,
            Some(incarnation) if incarnation != heartbeat.incarnation => {
                return HeartbeatReply::OtherIncarnation { incarnation };
            }
            Some(_) => {}
        }
        self.liveness.lock().record_heartbeat(from, heartbeat, Instant::now());
        let (reply, confirmed) = oneshot::channel();
        {
            let mut waiting = self.acks.0.lock();
            if waiting.len() >= WAITING_MAX {
                return HeartbeatReply::NotLeader(self.leader_info());
            }
            waiting.push(reply);
        }
        match confirmed.await {
            Ok(true) => HeartbeatReply::Confirmed { map_version: self.shared_map.version(), group: self.group() },
            Ok(false) | Err(_) => HeartbeatReply::NotLeader(self.leader_info()),
        }
    }

    /// Confirms the waiting heartbeats, at an interval.
    pub(super) async fn confirm_heartbeats(self: Arc<Self>) {
        loop {
            tokio::time::sleep(self.timing.ack_interval).await;
            // Taken before the quorum check: later ones wait for the next round.
            let waiting = std::mem::take(&mut *self.acks.0.lock());
            if waiting.is_empty() {
                continue;
            }
            let confirmed = self.raft.confirm().await.is_ok();
            for reply in waiting {
                let _ = reply.send(confirmed);
            }
        }
    }
}
