//! Stores events with their facts, in one commit per room.

use std::{sync::Arc, time::Duration};

use futures_util::{StreamExt, TryStreamExt, stream};
use hubbub_actors::{Hub, room::ImportedEvent};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, Seq},
};
use hubbub_storage::{Effect, refusal::store_refusal};

use super::{group, plan::Group};

/// Rooms that are stored at once; the appender takes 2,048.
pub(super) const ROOMS_AT_ONCE: usize = 256;
/// Pause before a busy room is tried again.
const BUSY_PAUSE: Duration = Duration::from_millis(20);
/// Maximum attempts for a busy room: a minute's worth, for an overloaded node.
const BUSY_TRIES_MAX: u32 = 3_000;

/// Stores events of a room, waiting when it is busy.
///
/// # Errors
/// `busy`, `unavailable`.
pub(super) async fn archive<B>(hub: &Hub, room: RoomId, build: B) -> Result<Seq, Refusal>
where
    B: Fn(Seq) -> (Vec<ImportedEvent>, Vec<Effect>) + Clone + Send + Sync + 'static,
{
    let mut tries = 0;
    loop {
        let stored = hub.rooms().import(room, build.clone()).await;
        match stored {
            Err(refusal) if refusal.code == ErrorCode::Busy && tries < BUSY_TRIES_MAX => {
                tries += 1;
                tokio::time::sleep(BUSY_PAUSE).await;
            }
            done => return done,
        }
    }
}

/// Stores events and facts that do not depend on their seq; facts may come alone.
///
/// # Errors
/// `busy`, `unavailable`.
pub(super) async fn archive_all(
    hub: &Hub,
    room: RoomId,
    events: Vec<ImportedEvent>,
    effects: Vec<Effect>,
) -> Result<(), Refusal> {
    if events.is_empty() {
        return hub.store().apply(&effects).await.map_err(|error| store_refusal(&error));
    }
    let all = Arc::new((events, effects));
    archive(hub, room, move |_| (all.0.clone(), all.1.clone())).await.map(drop)
}

/// Stores groups concurrently; returns how many threads they started.
///
/// # Errors
/// `busy`, `unavailable`.
pub(super) async fn store_groups(hub: &Hub, groups: Vec<Group>) -> Result<u64, Refusal> {
    let stored = groups.into_iter().map(|group| async move {
        let threads = group.items.iter().filter(|item| item.thread.is_some()).count() as u64;
        let group = Arc::new(group);
        let room = group.room;
        archive(hub, room, move |first| group::build(&group, first)).await?;
        Ok::<_, Refusal>(threads)
    });
    let counts: Vec<u64> = stream::iter(stored).buffer_unordered(ROOMS_AT_ONCE).try_collect().await?;
    Ok(counts.iter().sum())
}
