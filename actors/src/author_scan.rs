//! Finds everything that one user has written, in any room that ever existed.
//!
//! The log has no index by author, which every message would pay for. So all feeds are read, a stretch at a time.

use std::sync::Arc;

use hubbub_protocol::{
    error::Refusal,
    ids::{ShardSeq, UserId},
    shard::ShardId,
};
use hubbub_storage::{Store, StoredEvent, feed};

use crate::{answer::OrUnavailable as _, env::Env};

/// Events that one statement passes over; few enough to stay far below any timeout.
const STRETCH: u64 = 20_000;

/// A search for one user's messages and reactions, up to the time that it began.
#[derive(Debug)]
pub struct AuthorScan {
    store: Arc<dyn Store>,
    user: UserId,
    /// Each shard with the part of its feed that is still to be read.
    unread: Vec<(ShardId, ShardSeq, ShardSeq)>,
}

impl AuthorScan {
    pub(crate) async fn begin(env: &Env, user: UserId) -> Result<Self, Refusal> {
        let shards: Vec<ShardId> = (0..env.ports.placement.shard_bits().count()).map(ShardId).collect();
        let heads = feed::heads(&*env.store, &shards).await.or_unavailable()?;
        let unread = heads.into_iter().map(|(shard, head)| (shard, ShardSeq(0), head)).collect();
        Ok(Self { store: env.store.clone(), user, unread })
    }

    /// The next events, in order within each room; `None` at the end.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn next(&mut self) -> Result<Option<Vec<StoredEvent>>, Refusal> {
        while let Some((shard, after, head)) = self.unread.pop() {
            if after >= head {
                continue;
            }
            let until = head.min(ShardSeq(after.0 + STRETCH));
            self.unread.push((shard, until, head));
            let found = self.store.written_by(shard, self.user, after, until).await.or_unavailable()?;
            if !found.is_empty() {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }
}
