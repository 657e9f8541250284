//! Handles Raft messages of other nodes: the other end of [`network`](super::network).

use async_trait::async_trait;
use bytes::Bytes;
use hubbub_protocol::ids::NodeId;
use openraft::Snapshot;
use parking_lot::Mutex;

use super::{
    types::Types,
    wire::{Message, RaftListener, Reply, SnapshotPart},
};
use crate::control::wire::CONTROL_BYTES_MAX;

/// A snapshot of which some parts have arrived. One at a time, as there is one leader.
#[derive(Debug)]
struct PartialSnapshot {
    snapshot_id: String,
    bytes: Vec<u8>,
}

/// Hands messages to openraft.
pub(super) struct Listener {
    pub(super) raft: openraft::Raft<Types>,
    partial: Mutex<Option<PartialSnapshot>>,
}

impl Listener {
    pub(super) fn new(raft: openraft::Raft<Types>) -> Self {
        Self { raft, partial: Mutex::default() }
    }

    /// openraft fails here only when it has stopped.
    async fn answer(&self, message: Message) -> Reply {
        match message {
            Message::Append(request) => self.raft.append_entries(request).await.map_or(Reply::Ended, Reply::Append),
            Message::Vote(request) => self.raft.vote(request).await.map_or(Reply::Ended, Reply::Vote),
            Message::SnapshotPart(part) => self.receive_part(part).await,
        }
    }

    async fn receive_part(&self, part: SnapshotPart) -> Reply {
        let (vote, meta, total) = (part.vote, part.meta.clone(), part.total);
        let bytes = match self.append(part) {
            Ok(bytes) => bytes,
            Err(reply) => return reply,
        };
        let whole = u64::try_from(bytes.len()).is_ok_and(|len| len == total);
        if !whole {
            *self.partial.lock() = Some(PartialSnapshot { snapshot_id: meta.snapshot_id, bytes });
            return Reply::More;
        }
        let snapshot = Snapshot { meta, snapshot: Box::new(bytes) };
        let installed = self.raft.install_full_snapshot(vote, snapshot).await;
        installed.map_or(Reply::Ended, |installed| Reply::Installed(installed.vote))
    }

    /// The partial snapshot with `part` appended, if that is the next one.
    fn append(&self, part: SnapshotPart) -> Result<Vec<u8>, Reply> {
        let partial = self.partial.lock().take().filter(|partial| partial.snapshot_id == part.meta.snapshot_id);
        let mut bytes = partial.filter(|_| part.offset > 0).map(|partial| partial.bytes).unwrap_or_default();
        let follows = u64::try_from(bytes.len()).is_ok_and(|len| len == part.offset);
        let fits = bytes.len() + part.bytes.len() <= CONTROL_BYTES_MAX;
        if !follows || !fits {
            return Err(Reply::FromStart);
        }
        bytes.extend(part.bytes);
        Ok(bytes)
    }
}

#[async_trait]
impl RaftListener for Listener {
    async fn handle(&self, from: NodeId, message: Bytes) -> Option<Bytes> {
        let message = Message::from_bytes(&message).ok()?;
        // A vote names its node, which must be the sender.
        if message.sender() != Some(from.0) {
            tracing::warn!(node.id = %from, "node {from} sent a Raft message under another node's id");
            return None;
        }
        self.answer(message).await.to_bytes().ok()
    }
}
