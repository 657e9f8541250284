//! Reads the metadata that a session needs while it still comes back, by the hint of what it followed.

use std::sync::Arc;

use futures_util::{StreamExt as _, stream};
use hubbub_protocol::ids::SessionId;

use super::Dependencies;
use crate::caller::Caller;

/// Rooms whose metadata is read at once for one session, a part of the connections that read.
const AT_ONCE: usize = 4;

/// Reads the metadata of the rooms that a session seems to have followed, beside whoever restores it.
pub(super) fn prefetch(deps: &Arc<Dependencies>, session: SessionId, caller: Caller) {
    if !deps.env.ports.cache.status().configured {
        return;
    }
    let deps = deps.clone();
    tokio::spawn(async move {
        let Some(hint) = deps.snapshots.hint(session).await else { return };
        let metadata_cache = &deps.metadata_cache;
        // Who may not see a room learns nothing by this, and a store that fails is told of by whoever needs it.
        let read = |room| async move { drop(metadata_cache.access(caller.user, room).await) };
        let rooms: Vec<_> = hint.rooms.keys().copied().collect();
        stream::iter(rooms).for_each_concurrent(AT_ONCE, read).await;
    });
}
