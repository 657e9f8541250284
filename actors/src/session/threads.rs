//! The threads that `identify` and `resume` list: those with unread mentions of the user.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, UserId},
    push::RoomState,
};

use super::Dependencies;

/// Threads in one answer, the newest: about 30 KB.
const THREADS_MAX: usize = 100;

/// Threads that the user may see and has unread mentions in, newest first.
pub(super) async fn with_mentions(deps: &Dependencies, user: UserId) -> Result<Vec<RoomState>, Refusal> {
    let mut rooms = deps.markers.rooms_with_mentions(user);
    rooms.sort_unstable_by(|one, other| other.cmp(one));
    let mut threads = Vec::new();
    for room in rooms {
        match deps.directory.access(user, room).await {
            Ok(access) if access.room.parent.is_some() => threads.push(access.room),
            Err(refusal) if refusal.code == ErrorCode::Unavailable => return Err(refusal),
            Ok(_) | Err(_) => {}
        }
        if threads.len() == THREADS_MAX {
            break;
        }
    }
    let ids: Vec<RoomId> = threads.iter().map(|thread| thread.id).collect();
    let heads = deps.directory.heads(&ids).await?;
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
