//! Stores events with their facts, in one commit per room.

use std::{
    collections::VecDeque,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use futures_util::{FutureExt, StreamExt, stream::FuturesUnordered};
use hubbub_actors::{Hub, room::ImportedEvent};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, Seq},
    room::RoomKind,
};
use hubbub_storage::{Effect, refusal::store_refusal};

use super::{
    group,
    pace::Pace,
    plan::{Group, NewThread},
};
use crate::names::title_of;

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

/// Stores groups, as many messages at once as `pace` allows; returns how many threads they started.
///
/// # Errors
/// `busy`, `unavailable`.
pub(super) async fn store_groups(hub: &Hub, pace: &mut Pace, mut groups: Vec<Group>) -> Result<u64, Refusal> {
    start_posts(hub, &mut groups).await?;
    let threads = groups.iter().flat_map(|group| &group.items).filter(|item| item.thread.is_some()).count();
    // Each group with the seqs of its messages that are stored.
    let mut left: VecDeque<_> = groups.into_iter().map(|group| (Arc::new(group), Arc::new(Vec::new()))).collect();
    let (mut parts, mut in_flight) = (FuturesUnordered::new(), 0);
    loop {
        let most = pace.messages_max(hub.meters().live_appends.load(Ordering::Relaxed));
        while in_flight < most
            && parts.len() < ROOMS_AT_ONCE
            && let Some((group, stored)) = left.pop_front()
        {
            // At most half, so that one room encodes its events while another's are written.
            let count = (most / 2).min(group.items.len() - stored.len());
            in_flight += count;
            parts.push(store_part(hub, group, stored, count).map(move |done| (done, count)));
        }
        let Some((done, count)) = parts.next().await else { return Ok(threads as u64) };
        let (group, stored) = done?;
        in_flight -= count;
        if stored.len() < group.items.len() {
            left.push_front((group, stored));
        }
    }
}

/// A forum holds only posts, so a message there without a thread gets one.
async fn start_posts(hub: &Hub, groups: &mut [Group]) -> Result<(), Refusal> {
    // A line without a thread is never in a thread's group, whose room therefore need not be read.
    for Group { room, items, .. } in groups {
        if items.iter().all(|item| item.line.thread.is_some()) {
            continue;
        }
        let found = hub.metadata_cache().room(*room).await?;
        let Some(forum) = found.filter(|room| room.kind == RoomKind::Forum) else { continue };
        for item in items.iter_mut().filter(|item| item.thread.is_none() && !item.line.is_deleted()) {
            let room = hub.rooms().new_thread(&forum, Seq(0), title_of(&item.line.text));
            item.thread = Some(Box::new(NewThread { ext: None, room }));
        }
    }
    Ok(())
}

/// Stores the next `count` messages of a group, and adds their seqs to `stored`.
async fn store_part(
    hub: &Hub,
    group: Arc<Group>,
    stored: Arc<Vec<Seq>>,
    count: usize,
) -> Result<(Arc<Group>, Arc<Vec<Seq>>), Refusal> {
    let (its_group, its_stored) = (group.clone(), stored.clone());
    let first =
        archive(hub, group.room, move |first| group::build_part(&its_group, &its_stored, count, first)).await?;
    let seqs = group::seqs(&group.items[stored.len()..][..count], first);
    let stored = stored.iter().copied().chain(seqs).collect();
    Ok((group, Arc::new(stored)))
}
