//! Followers of the log.

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering::Relaxed},
};

use async_trait::async_trait;
use hubbub_jobs::{Feed, Follower, Positions};
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{Epoch, NodeId, RoomId, Seq, ShardSeq, UserId},
    shard::ShardId,
    time::Timestamp,
};
use hubbub_storage::{AppendBatch, LogStore as _, NewEvent, ShardAppend, StoredEvent};
use parking_lot::Mutex;

use crate::{Cluster, Log, Node};

/// A mock follower that records the seq of each event.
#[derive(Default)]
struct Reader {
    log: Log,
    stored: Mutex<Positions>,
    is_idle: AtomicBool,
    panics: AtomicBool,
}

#[async_trait]
impl Follower for Reader {
    async fn positions(&self, _: &[ShardId], _: &[ShardId]) -> Result<Positions, Refusal> {
        Ok(self.stored.lock().clone())
    }

    async fn wants_events(&self) -> Result<bool, Refusal> {
        Ok(!self.is_idle.load(Relaxed))
    }

    async fn handle(&self, events: &[StoredEvent], positions: &Positions, _: bool) -> Result<bool, Refusal> {
        assert!(!self.panics.swap(false, Relaxed));
        self.log.lock().extend(events.iter().map(|event| event.seq.0));
        self.stored.lock().clone_from(positions);
        Ok(true)
    }
}

impl Cluster {
    async fn with_reader() -> (Self, Arc<Reader>) {
        let cluster = Self::new();
        cluster.store.activate(&[(ShardId(0), Epoch(1))], NodeId(1)).await.unwrap();
        let reader = Arc::new(Reader { log: cluster.log.clone(), ..Reader::default() });
        (cluster, reader)
    }

    fn follow(&self, reader: &Arc<Reader>) -> Node {
        self.start(1, |runner, jobs, _| {
            let service = (Arc::new(Feed::new(jobs, "read")), reader.clone());
            runner.repeat("read", &service, |(feed, reader)| async move { feed.round(&*reader).await });
        })
    }

    async fn append(&self, node: &Node, seq: u64) {
        let (room, by) = (RoomId::from_raw(1), UserId::from_raw(2));
        let body = EventBody::MemberJoined { user: by };
        let event = Event { room, seq: Seq(seq), ts: Timestamp(0), by, key: None, body };
        let events = vec![NewEvent::of(&event, ShardSeq(seq), event.encode())];
        let part = ShardAppend {
            shard: ShardId(0),
            epoch: Epoch(1),
            old_head: ShardSeq(seq - 1),
            events,
            effects: vec![],
        };
        self.store.append(&AppendBatch { shards: vec![part.clone()] }).await.unwrap();
        node.jobs.committed(&part);
    }
}

#[tokio::test(start_paused = true)]
async fn follower_misses_nothing_after_panic_or_crash() {
    let (cluster, reader) = Cluster::with_reader().await;
    let node = cluster.follow(&reader);
    cluster.append(&node, 1).await;
    assert_eq!(cluster.after(1).await, [1]);
    reader.panics.store(true, Relaxed);
    cluster.append(&node, 2).await;
    assert_eq!(cluster.after(2).await, [1, 2]);
    node.task.abort();
    for seq in 3..=1_200 {
        cluster.append(&node, seq).await;
    }
    let _restarted = cluster.follow(&reader);
    assert_eq!(cluster.after(1).await, Vec::from_iter(1..=1_200));
}

#[tokio::test(start_paused = true)]
async fn uninterested_follower_leaves_no_backlog() {
    let (cluster, reader) = Cluster::with_reader().await;
    reader.is_idle.store(true, Relaxed);
    let node = cluster.follow(&reader);
    cluster.append(&node, 1).await;
    cluster.after(10).await;
    reader.is_idle.store(false, Relaxed);
    cluster.append(&node, 2).await;
    assert_eq!(cluster.after(2).await, [2]);
}
