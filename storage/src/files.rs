//! Metadata of uploaded files, and the messages that use them. The content is stored elsewhere.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    attachment::{Attachment, FileState},
    ids::{CommunityId, FileId, RoomId, Seq, UserId},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::error::StoreError;

/// An uploaded file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct File {
    /// The metadata that messages carry.
    pub attachment: Attachment,
    /// Who uploaded it.
    pub owner: UserId,
    /// Why it is rejected or delayed.
    pub reason: Option<String>,
    /// The SHA-256 of the bytes that were checked, in hexadecimal.
    pub upload_sha256: Option<String>,
    /// The SHA-256 of the bytes that are served, under which they are stored.
    pub sha256: Option<String>,
    /// The raw id of the user or community that uses it as an avatar or emoji.
    pub holder: Option<u64>,
    /// Whether it has ever been in a message.
    pub was_attached: bool,
    /// Since when no message, avatar or emoji is known to use it.
    pub unused_since: Option<Timestamp>,
    /// When processing is next due. The node that processes it keeps extending this time, as a lease.
    pub due_at: Option<Timestamp>,
    /// Attempts at its current step.
    pub attempts: u32,
    /// When its upload began.
    pub created_at: Timestamp,
}

impl File {
    /// A file that nothing uses yet.
    #[must_use]
    pub const fn new(attachment: Attachment, owner: UserId, created_at: Timestamp) -> Self {
        Self {
            attachment,
            owner,
            reason: None,
            upload_sha256: None,
            sha256: None,
            holder: None,
            was_attached: false,
            unused_since: Some(created_at),
            due_at: None,
            attempts: 0,
            created_at,
        }
    }

    /// Its id.
    #[must_use]
    pub const fn id(&self) -> FileId {
        self.attachment.id
    }

    /// Its state.
    #[must_use]
    pub const fn state(&self) -> FileState {
        self.attachment.state
    }
}

/// A file's use in a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileUse {
    pub file: FileId,
    /// The message's room.
    pub room: RoomId,
    /// The message.
    pub seq: Seq,
    /// Its author.
    pub by: UserId,
    /// When it was sent.
    pub ts: Timestamp,
    /// The size that counts against the community's quota.
    pub size: u64,
    /// The state last recorded in the room's log.
    pub state: FileState,
}

/// A change to the uses of files, which is stored with the event that causes it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the fields are those of the events")]
pub enum FileEffect {
    /// A message with a file was sent.
    Attach(FileUse),
    /// The log has recorded a new state.
    Update { file: FileId, room: RoomId, seq: Seq, state: FileState },
    /// A file was removed from a message.
    Detach { file: FileId, room: RoomId, seq: Seq },
    /// Messages were deleted: those of one author, or all.
    DetachAll { room: RoomId, by: Option<UserId>, from: Seq, to: Seq },
}

/// Which files to list; the default is all.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FileFilter {
    /// Only those of this uploader.
    pub owner: Option<UserId>,
    /// Only those in this state.
    pub state: Option<FileState>,
    /// Only those with this content.
    pub sha256: Option<String>,
    /// Only those that are in no message.
    pub in_no_message: bool,
}

/// Files. Content that may have lost its last file is noted as a *removal* in the same transaction.
#[async_trait]
pub trait FileStore: Send + Sync + Debug {
    /// Adds a file.
    async fn add_file(&self, file: &File) -> Result<(), StoreError>;

    /// The file with this id.
    async fn file(&self, id: FileId) -> Result<Option<File>, StoreError>;

    /// Up to `limit` files after `after`, by id.
    async fn list_files(
        &self,
        filter: &FileFilter,
        after: Option<FileId>,
        limit: usize,
    ) -> Result<Vec<File>, StoreError>;

    /// Stores the results of checking and processing, if the file is still in the state `from`. Its name, description
    /// and use are unchanged.
    async fn advance_file(&self, file: &File, from: FileState) -> Result<bool, StoreError>;

    /// Rejects a file and notes the removal of its content. All its uses become stale.
    async fn reject_file(&self, id: FileId, reason: &str) -> Result<(), StoreError>;

    /// Deletes a file unless it is in a message, and notes the removal of its content.
    async fn delete_file(&self, id: FileId) -> Result<bool, StoreError>;

    /// Sets a file's description.
    async fn describe_file(&self, id: FileId, description: Option<String>) -> Result<(), StoreError>;

    /// Sets a file's holder and marks it as used, unless it has another holder.
    async fn hold_file(&self, id: FileId, holder: u64) -> Result<bool, StoreError>;

    /// Sets since when a file is unused.
    async fn set_file_unused(&self, id: FileId, since: Timestamp) -> Result<(), StoreError>;

    /// Up to `limit` files that are due at `now`, most overdue first.
    async fn due_files(&self, now: Timestamp, limit: usize) -> Result<Vec<File>, StoreError>;

    /// Makes a file due at `until` if it is due at `seen`, so that only one of several nodes succeeds.
    async fn lease_file(&self, id: FileId, seen: Timestamp, until: Timestamp) -> Result<bool, StoreError>;

    /// Up to `limit` uses of a file, by room and seq.
    async fn file_uses(&self, id: FileId, limit: usize) -> Result<Vec<FileUse>, StoreError>;

    /// Up to `limit` uses after `after` whose log lacks the file's current state, by file, room and seq.
    async fn stale_file_uses(&self, after: Option<FileUse>, limit: usize) -> Result<Vec<FileUse>, StoreError>;

    /// The bytes of a user's files that are not rejected, and how many of them are still being uploaded.
    async fn file_bytes_of_user(&self, user: UserId) -> Result<(u64, u64), StoreError>;

    /// The bytes of the files in a community's messages.
    async fn file_bytes_of_community(&self, community: CommunityId) -> Result<u64, StoreError>;

    /// Up to `limit` noted removals from `from` on, by SHA-256.
    async fn file_removals(&self, from: &str, limit: usize) -> Result<Vec<String>, StoreError>;

    /// Records a pending removal, or clears it if `is_done`.
    async fn note_file_removal(&self, sha256: &str, is_done: bool) -> Result<(), StoreError>;
}
