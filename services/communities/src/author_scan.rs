//! Finds everything that one user has written, in any room that ever existed.
//!
//! The log has no index by author, which would slow every append, so all feeds are scanned in chunks.

use std::sync::Arc;

use hubbub_actors::{answer::OrUnavailable as _, env::Env};
use hubbub_protocol::{
    error::Refusal,
    event::{EventKind, Imported},
    ids::{ShardSeq, UserId},
    shard::ShardId,
    time::Timestamp,
};
use hubbub_storage::{Store, StoredEvent, feed};

/// Events scanned per statement; few enough to stay far below any timeout.
const CHUNK: u64 = 20_000;
/// Events read to estimate the time at a position in a feed.
const PROBE: u8 = 16;

/// A search for one user's events, up to the time that it began.
#[derive(Debug)]
pub struct AuthorScan {
    store: Arc<dyn Store>,
    user: UserId,
    with_references: bool,
    /// Each shard with the part of its feed that is still to be read.
    unread: Vec<(ShardId, ShardSeq, ShardSeq)>,
    /// Where the search ends in each shard.
    heads: Vec<(ShardId, ShardSeq)>,
}

impl AuthorScan {
    /// Starts a scan. With `with_references`, it also finds other users' events that name the user.
    pub(crate) async fn begin(env: &Env, user: UserId, with_references: bool) -> Result<Self, Refusal> {
        let heads =
            (0..env.ports.placement.shard_bits().count()).map(|shard| (ShardId(shard), ShardSeq(0))).collect();
        let mut scan = Self { store: env.store.clone(), user, with_references, unread: Vec::new(), heads };
        scan.extend().await?;
        Ok(scan)
    }

    /// Extends the scan to events stored since it began or was last extended.
    pub(crate) async fn extend(&mut self) -> Result<(), Refusal> {
        let shards: Vec<ShardId> = self.heads.iter().map(|(shard, _)| *shard).collect();
        for (shard, head) in feed::heads(&*self.store, &shards).await.or_unavailable()? {
            if let Some((_, before)) =
                self.heads.iter_mut().find(|(known, before)| *known == shard && *before < head)
            {
                self.unread.push((shard, std::mem::replace(before, head), head));
            }
        }
        Ok(())
    }

    /// Skips most events older than `since`.
    pub(crate) async fn skip_to(&mut self, since: Timestamp) -> Result<(), Refusal> {
        // Imported events keep their original timestamps, so only other messages date a position.
        let is_older = |event: &&StoredEvent| {
            event.ts < since && event.kind == EventKind::MessageCreated && !Imported::is_in(&event.push)
        };
        for (shard, after, head) in &mut self.unread {
            let mut back = u64::from(PROBE);
            while let Some(at) = head.0.checked_sub(back) {
                let probe = self.store.feed(*shard, ShardSeq(at), PROBE.into()).await.or_unavailable()?;
                if let Some(older) = probe.iter().rfind(is_older) {
                    *after = older.shard_seq;
                    break;
                }
                back *= 4;
            }
        }
        Ok(())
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
            let until = head.min(ShardSeq(after.0 + CHUNK));
            self.unread.push((shard, until, head));
            let found = self.store.written_by(shard, self.user, after, until, self.with_references).await;
            let found = found.or_unavailable()?;
            if !found.is_empty() {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }
}
