//! The notes and warnings of moderators. They are added and removed by [`ModerationEffect`](crate::ModerationEffect)s.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, EntryId, UserId},
    time::Timestamp,
};

use crate::{error::StoreError, metadata::Note};

/// Which notes and warnings to read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoteFilter {
    /// All of a community.
    In(CommunityId),
    /// Those of a community about one person.
    About(CommunityId, UserId),
    /// Those that a moderator wrote.
    By(UserId),
    /// All warnings to a person.
    WarningsTo(UserId),
    /// The warnings that a person has not acknowledged, in the communities that they belong to.
    Unacknowledged(UserId),
}

#[async_trait]
pub trait NoteStore: Send + Sync + Debug {
    /// Notes and warnings by id after `after`, at most `limit`.
    async fn notes(
        &self,
        filter: NoteFilter,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Note>, StoreError>;

    /// Records when `user` first acknowledged a warning. Returns whether there is such a warning to that user.
    async fn acknowledge_warning(&self, user: UserId, id: EntryId, now: Timestamp) -> Result<bool, StoreError>;
}
