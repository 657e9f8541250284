//! The threads that a client is told of when it connects: those with unread mentions of the user, and those that the
//! user follows.

use std::sync::Arc;

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq, UserId},
    push::RoomState,
    sync::Preferences,
};
use hubbub_storage::metadata::Room;

use super::Dependencies;
use crate::answer::unless_refused;

/// Threads in one answer, the newest: about 30 KB.
const THREADS_MAX: usize = 100;

/// Threads that the user may see and has unread mentions in, newest first.
pub(super) async fn with_mentions(deps: &Dependencies, user: UserId) -> Result<Vec<RoomState>, Refusal> {
    let mut rooms = deps.markers.rooms_with_mentions(user);
    rooms.sort_unstable_by(|one, other| other.cmp(one));
    states(deps, user, rooms).await
}

/// The followed threads that the user may see and has something to read in.
pub(super) async fn unread(
    deps: &Dependencies,
    user: UserId,
    preferences: &Preferences,
) -> Result<Vec<RoomState>, Refusal> {
    let threads = &preferences.followed_threads;
    // Only a mark tells of unread replies that were moved.
    let is_marked = |thread: RoomId, read: Seq| {
        preferences.room_preferences.iter().flatten().any(|one| one.room == thread && one.unread_from > Some(read))
    };
    let newest = deps.metadata_cache.newest(threads).await?;
    let markers = deps.markers.of_all(user, threads.iter().copied());
    let all = threads.iter().zip(newest).zip(markers);
    let unread =
        all.filter(|((thread, newest), (read, _))| newest.for_reader(user) > *read || is_marked(**thread, *read));
    states(deps, user, unread.map(|((thread, _), _)| *thread).collect()).await
}

/// The first of `rooms` that are threads which the user may see.
async fn states(deps: &Dependencies, user: UserId, rooms: Vec<RoomId>) -> Result<Vec<RoomState>, Refusal> {
    let mut threads: Vec<Arc<Room>> = Vec::new();
    for room in rooms {
        let access = unless_refused(deps.metadata_cache.access(user, room).await)?;
        threads.extend(access.map(|access| access.room).filter(|room| room.parent.is_some()));
        if threads.len() == THREADS_MAX {
            break;
        }
    }
    let ids: Vec<RoomId> = threads.iter().map(|thread| thread.id).collect();
    let heads = deps.metadata_cache.heads(&ids).await?;
    let markers = deps.markers.of_all(user, ids.into_iter());
    let states = threads.iter().zip(heads).zip(markers).map(|((thread, head), (read, mentions))| RoomState {
        room: thread.id,
        community: thread.community,
        kind: thread.kind,
        name: thread.name.clone(),
        head,
        read,
        mentions,
        mode: "unread".to_owned(),
        parent: thread.parent,
    });
    Ok(states.collect())
}
