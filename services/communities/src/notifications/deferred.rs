//! Decides deferred events beside the follower, several at a time.
//!
//! An event leaves the store's list in the transaction of its last decisions. After a crash or a move of its shard it
//! is decided again from the start, which changes nothing of what was stored.

use std::collections::BTreeSet;

use futures_util::{StreamExt as _, stream::FuturesUnordered};
use hubbub_actors::answer::OrUnavailable as _;
use hubbub_protocol::{error::Refusal, ids::Seq};
use hubbub_storage::inbox::Deferred;

use super::{Notifications, batch::Batch};

/// Events in progress, each with its audience in memory: 2 MB for 50,000 people. Others wait in the backlog.
const AT_ONCE: usize = 16;
/// The limit per room, so that one room cannot take every slot.
const AT_ONCE_IN_ROOM: usize = 4;

impl Notifications {
    /// Decides deferred events until none is left but those that have failed.
    pub(super) async fn decide_deferred(&self) -> Result<(), Refusal> {
        let (env, backlog) = (&self.deps.env, &self.deps.backlog);
        let _working = backlog.working.lock().await;
        let (mut running, mut begun, mut result) = (FuturesUnordered::new(), BTreeSet::<Deferred>::new(), Ok(()));
        loop {
            while begun.len() < AT_ONCE {
                let may_begin = |event: &Deferred| {
                    !begun.contains(event)
                        && begun.iter().filter(|other| other.room == event.room).count() < AT_ONCE_IN_ROOM
                        && env.ownership_of(event.room).owner == env.this_node()
                };
                let Some(event) = backlog.next(may_begin) else { break };
                begun.insert(event);
                running.push(async move { (event, self.decide_one(event).await) });
            }
            if running.is_empty() {
                return result;
            }
            tokio::select! {
                Some((event, decided)) = running.next() => match decided {
                    Ok(()) => _ = begun.remove(&event),
                    // The event stays marked as started, so only the next call retries it.
                    Err(refusal) => result = Err(refusal),
                },
                () = backlog.added() => {}
            }
        }
    }

    async fn decide_one(&self, event: Deferred) -> Result<(), Refusal> {
        let (deps, before) = (&self.deps, Seq(event.seq.0.saturating_sub(1)));
        let stored = deps.env.store.events(event.room, before, 1).await.or_unavailable()?;
        let keywords = deps.keywords.lock().await.current(&deps.env).await?;
        let mut batch = Batch::of_deferred(deps, &keywords);
        batch.decide(&stored).await?;
        batch.decisions.finished = Some(event);
        batch.store_part().await?;
        deps.backlog.remove(&event);
        Ok(())
    }
}
