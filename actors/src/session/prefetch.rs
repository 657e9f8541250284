//! Prefetches metadata for a resuming session, based on its hint.

use std::sync::Arc;

use futures_util::{StreamExt as _, stream};
use hubbub_protocol::ids::SessionId;

use super::Dependencies;
use crate::caller::Caller;

/// Concurrent reads per session, a fraction of the read pool.
const AT_ONCE: usize = 4;

/// Reads the metadata of the hinted rooms while the session is being restored.
pub(super) fn prefetch(deps: &Arc<Dependencies>, session: SessionId, caller: Caller) {
    if !deps.env.ports.cache.status().configured {
        return;
    }
    let deps = deps.clone();
    tokio::spawn(async move {
        let Some(hint) = deps.snapshots.hint(session).await else { return };
        let metadata_cache = &deps.metadata_cache;
        // The result is discarded, so nothing leaks. The later read reports any failure.
        let read = |room| async move { drop(metadata_cache.access(caller.user, room).await) };
        let rooms: Vec<_> = hint.rooms.keys().copied().collect();
        stream::iter(rooms).for_each_concurrent(AT_ONCE, read).await;
    });
}
