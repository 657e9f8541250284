//! Threads in the order of their activity, and who follows them.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};

use crate::{error::StoreError, metadata::Room};

/// The activity time and id of the last thread on the previous page.
pub type ThreadCursor = Option<(Timestamp, RoomId)>;

/// Which threads of a room to list.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ThreadFilter {
    /// Only those that are archived, or only those that are not.
    pub archived: Option<bool>,
    /// Threads whose last activity was before this time count as archived.
    pub idle_before: Timestamp,
    /// Only those with this tag.
    pub tag: Option<String>,
    /// Only those that are solved, or only those that are not.
    pub solved: Option<bool>,
}

/// Whether a user follows a thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Follow {
    pub thread: RoomId,
    pub user: UserId,
    /// False after the user has stopped following.
    pub following: bool,
    /// Orders changes, whatever order they are stored in.
    pub version: u64,
}

impl Follow {
    /// The user follows because of the event `seq`.
    #[must_use]
    pub const fn by_event(thread: RoomId, user: UserId, seq: Seq) -> Self {
        Self { thread, user, following: true, version: 2 * seq.0 }
    }

    /// The user's own choice while the thread ends at `head`, which overrides every event up to there.
    #[must_use]
    pub const fn by_choice(thread: RoomId, user: UserId, following: bool, head: Seq) -> Self {
        Self { thread, user, following, version: 2 * head.0 + 1 }
    }
}

/// Lists of threads, and their followers.
#[async_trait]
pub trait ThreadStore: Send + Sync + Debug {
    /// Threads of `parent` with the time of their last activity, latest first, at most `limit`.
    async fn threads_by_activity(
        &self,
        parent: RoomId,
        filter: &ThreadFilter,
        after: ThreadCursor,
        limit: usize,
    ) -> Result<Vec<(Room, Timestamp)>, StoreError>;

    /// The same for the threads that `user` follows.
    async fn followed_threads(
        &self,
        user: UserId,
        after: ThreadCursor,
        limit: usize,
    ) -> Result<Vec<(Room, Timestamp)>, StoreError>;

    /// Who follows or has stopped following these threads; with `user`, only that one.
    async fn follows(&self, threads: &[RoomId], user: Option<UserId>) -> Result<Vec<Follow>, StoreError>;

    /// Stores `follow`, unless a later version is stored.
    async fn put_follow(&self, follow: Follow) -> Result<(), StoreError>;
}
