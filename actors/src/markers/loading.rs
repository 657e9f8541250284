//! Reads the markers and unread mentions of all users who arrive at the same time.

use std::sync::Arc;

use hubbub_protocol::ids::{RoomId, Seq, UserId};
use hubbub_storage::{Store, StoreError, read_state::ReadState};

/// Threads of one user whose mentions are counted, the newest: more than are listed, as some may be hidden from the
/// user.
const THREADS_MAX: usize = 500;

/// A user's stored markers and mentions.
#[derive(Debug, Default)]
pub(super) struct Stored {
    pub(super) read: Vec<(RoomId, Seq)>,
    /// The events that mention the user after the stored marker, in order; also in rooms that the user may see later.
    pub(super) mentions: Vec<(RoomId, Vec<Seq>)>,
}

pub(super) async fn read(
    store: Arc<dyn Store>,
    users: Vec<UserId>,
) -> Result<Vec<(UserId, Arc<Stored>)>, StoreError> {
    let states = store.read_states(&users).await?;
    Ok(states.into_iter().map(|(user, state)| (user, Arc::new(stored(state)))).collect())
}

fn stored(ReadState { markers, mentioned }: ReadState) -> Stored {
    let (threads, rooms): (Vec<_>, Vec<_>) = mentioned.into_iter().partition(|found| found.parent.is_some());
    let counted = rooms.into_iter().chain(threads.into_iter().rev().take(THREADS_MAX));
    Stored { read: markers, mentions: counted.map(|found| (found.room, found.seqs)).collect() }
}
