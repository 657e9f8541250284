//! Ports for tests: one node, a manual clock, no cache.

use std::{
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    time::Duration,
};

use hubbub_protocol::{
    ids::{Epoch, NodeId, SessionId, TsidGenerator, UserId},
    peer::{BoxFuture, NoPeers},
    ports::{Clock, Ownership, Placement},
    shard::{ShardBits, ShardId},
    time::Timestamp,
};
use hubbub_storage::NoCache;

use crate::{env::Ports, session::SessionTokens};

/// A clock that moves only when a test moves it.
#[derive(Debug)]
pub struct ManualClock(AtomicI64);

impl Default for ManualClock {
    fn default() -> Self {
        Self(AtomicI64::new(1_800_000_000_000))
    }
}

impl ManualClock {
    /// Moves it forward.
    pub fn advance(&self, by: Duration) {
        let ms = i64::try_from(by.as_millis()).expect("the duration fits into i64");
        self.0.fetch_add(ms, Ordering::SeqCst);
    }

    /// Sets it back, as when a clock that ran fast is corrected.
    pub fn set_back(&self, by: Duration) {
        let ms = i64::try_from(by.as_millis()).expect("the duration fits into i64");
        self.0.fetch_sub(ms, Ordering::SeqCst);
    }
}

impl Clock for ManualClock {
    fn now(&self) -> Timestamp {
        Timestamp(self.0.load(Ordering::SeqCst))
    }
}

/// A placement in which this node owns every shard.
#[derive(Debug)]
pub struct SingleNode {
    pub shard_bits: u8,
}

impl Placement for SingleNode {
    fn this_node(&self) -> NodeId {
        NodeId(1)
    }
    fn shard_bits(&self) -> ShardBits {
        ShardBits::new(self.shard_bits)
    }
    fn ownership(&self, _: ShardId) -> Ownership {
        Ownership { owner: NodeId(1), epoch: Epoch(0), moving: false }
    }
    fn map_version(&self) -> u64 {
        1
    }
    fn live_peers(&self) -> Arc<[NodeId]> {
        Arc::from([])
    }
    fn fresh_epoch(&self, _: ShardId, stored: Epoch) -> BoxFuture<Option<Epoch>> {
        Box::pin(std::future::ready(Some(stored.next())))
    }
}

/// Sessions are never resumed, because requests arrive without a socket.
#[derive(Debug)]
struct NoResume;

impl SessionTokens for NoResume {
    fn mint(&self, session: SessionId, _: UserId) -> String {
        session.to_string()
    }
    fn open(&self, _: &str) -> Option<(SessionId, UserId)> {
        None
    }
}

/// The ports of a standalone node.
#[must_use]
pub fn ports(clock: Arc<ManualClock>) -> Ports {
    Ports {
        clock,
        placement: Arc::new(SingleNode { shard_bits: 8 }),
        bus: Arc::new(NoPeers(NodeId(1))),
        tokens: Arc::new(NoResume),
        ids: Arc::new(TsidGenerator::new(1)),
        cache: Arc::new(NoCache),
    }
}
