//! Finds relays that no longer get their room's events, and subscribes them again.
//!
//! A subscription at an owner can be lost while the link stays up, such as when two nodes apply changes of the map at
//! different times. Every node hears of all commits independently of its relays, so a relay that stays behind is
//! noticed.

use std::{collections::HashMap, time::Duration};

use hubbub_protocol::ids::Seq;
use ractor::ActorRef;

use super::{RelayMessage, RelayState, Relays};

/// How long a relay may take to reach a known head. Each busy room costs one message in this time.
const LAG_MAX: Duration = Duration::from_secs(2);

impl Relays {
    pub(crate) async fn watch_lag(self) {
        let mut heads = HashMap::new();
        loop {
            let before = std::mem::take(&mut heads);
            let mut due: Vec<(ActorRef<RelayMessage>, Seq)> = Vec::new();
            for (room, relay) in self.deps.slots.relays() {
                let Some(head) = self.deps.metadata_cache.heads.known_head(room) else { continue };
                heads.insert(room, head);
                if before.get(&room) != Some(&head) {
                    due.push((relay, head));
                }
            }
            tokio::time::sleep(LAG_MAX).await;
            for (relay, head) in due {
                // A stopped relay has no followers.
                let _ = relay.cast(RelayMessage::CheckLag { head });
            }
        }
    }
}

impl RelayState {
    /// The owner answers a subscription with its head, up to which the relay then reads the log.
    pub(super) fn check_lag(&self, head: Seq) {
        if self.head < Some(head) {
            tracing::debug!(room.id = %self.room, "relay is lagging; resubscribing");
            self.deps.rooms.subscribe(self.room, &self.me);
        }
    }
}
