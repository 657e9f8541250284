//! Attachments: checks for sending and reading them, and events for changes of their state.
//!
//! Only ids and descriptions pass through here, never a file's bytes.

use hubbub_protocol::{
    attachment::{Attachment, FileState},
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{FileId, RoomId, UserId},
    limits::{FILE_USES_MAX, FILES_MAX},
    permissions::Permissions,
};
use hubbub_storage::files::{File, FileUse};

use super::{handle::Rooms, request::NewPost};
use crate::{
    answer::{OrUnavailable, unless_refused},
    metadata_cache::Access,
    permissions::is_published,
};

/// How long a member without the permission `history` can read the files of a message that has just arrived.
const LIVE_MS: u64 = 10 * 60_000;

/// Stale uses that are read at once.
const STALE_AT_ONCE: usize = 500;

/// Why a file that is not ready cannot be used.
#[must_use]
pub fn not_ready(file: &File) -> Refusal {
    let name = &file.attachment.name;
    let why = match (file.state(), &file.reason) {
        (FileState::Rejected, reason) => {
            return Refusal::new(ErrorCode::FileRejected, reason.clone().unwrap_or_default());
        }
        (_, Some(reason)) => reason.clone(),
        (FileState::Uploading, None) => format!("{name} has not been uploaded: send its bytes, then complete it"),
        (_, None) => format!("{name} is being checked: try again in a moment"),
    };
    Refusal::new(ErrorCode::FileNotReady, why).after_ms(1_000)
}

impl Rooms {
    /// Adds the post's files to its extras, or else the reason why they cannot be sent.
    pub(super) async fn with_files(
        &self,
        user: UserId,
        access: &Access,
        mut post: NewPost,
    ) -> Result<NewPost, Refusal> {
        if post.files.is_empty() {
            return Ok(post);
        }
        let found = self.find_files(user, access, &post).await;
        let extras = post.extras.get_or_insert_default();
        match found {
            Ok(files) => extras.files = files,
            Err(refusal) if refusal.code == ErrorCode::Unavailable => return Err(refusal),
            Err(refusal) => (extras.files_refused, post.files) = (Some(refusal), Vec::new()),
        }
        Ok(post)
    }

    async fn find_files(&self, user: UserId, access: &Access, post: &NewPost) -> Result<Vec<Attachment>, Refusal> {
        if post.files.len() > FILES_MAX {
            return Err(Refusal::field("files", format!("a message has at most {FILES_MAX} files")));
        }
        // The sender of a copy has just read the original.
        let is_copy = post.extras.as_ref().is_some_and(|extras| extras.forwarded.is_some());
        let mut found: Vec<Attachment> = Vec::new();
        for id in &post.files {
            let id: FileId = id.parse().map_err(|_| Refusal::not_found("file"))?;
            if found.iter().any(|file| file.id == id) {
                return Err(Refusal::field("files", "`files` names one file twice"));
            }
            let file = self.store().file(id).await.or_unavailable()?;
            let file =
                file.filter(|file| is_copy || file.owner == user).ok_or_else(|| Refusal::not_found("file"))?;
            // Until it has been checked, its type and dimensions are unknown.
            if matches!(file.state(), FileState::Uploading | FileState::Checking | FileState::Rejected) {
                return Err(not_ready(&file));
            }
            if file.was_attached {
                let uses = self.store().file_uses(id, FILE_USES_MAX).await.or_unavailable()?;
                if uses.len() >= FILE_USES_MAX {
                    let message = format!("a file can be in at most {FILE_USES_MAX} messages: upload it again");
                    return Err(Refusal::new(ErrorCode::Conflict, message));
                }
                if !self.may_read_one(user, &uses).await? {
                    return Err(Refusal::not_found("file"));
                }
            }
            found.push(file.attachment.with_voice_only_if_audio());
        }
        if let Some(community) = access.room.community {
            let policy = self.metadata_cache().policy(community).await?;
            found.iter().try_for_each(|file| policy.policy.file_rules.admit(file))?;
        }
        self.check_room_for(access, found.iter().map(|file| file.size).sum()).await?;
        Ok(found)
    }

    /// Checks that `bytes` of files may be attached in a room.
    ///
    /// # Errors
    /// `forbidden`, `quota_exceeded`, `unavailable`.
    pub async fn check_room_for(&self, access: &Access, bytes: u64) -> Result<(), Refusal> {
        if !access.permissions.has(Permissions::ATTACH) {
            return Err(Refusal::forbidden("attach files here"));
        }
        let Some((community, quota)) = access.room.community.zip(self.env().config.community_quota) else {
            return Ok(());
        };
        if self.store().file_bytes_of_community(community).await.or_unavailable()? + bytes > quota {
            let message = "this community has no room for more files: delete messages with files, or ask the \
                           operator to raise `files.community_quota`";
            return Err(Refusal::new(ErrorCode::QuotaExceeded, message));
        }
        Ok(())
    }

    /// Whether `user` can read a message that has the file.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn may_read_file(&self, user: UserId, id: FileId) -> Result<bool, Refusal> {
        self.may_read_one(user, &self.store().file_uses(id, FILE_USES_MAX).await.or_unavailable()?).await
    }

    async fn may_read_one(&self, user: UserId, uses: &[FileUse]) -> Result<bool, Refusal> {
        for used in uses {
            let Some(access) = unless_refused(self.metadata_cache().access(user, used.room).await)? else {
                continue;
            };
            if access.permissions.has(Permissions::HISTORY) || self.env().now().ms_since(used.ts) < LIVE_MS {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether a message in a published room has the file.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn is_file_published(&self, id: FileId) -> Result<bool, Refusal> {
        for used in self.store().file_uses(id, FILE_USES_MAX).await.or_unavailable()? {
            if unless_refused(self.is_published(used.room).await)? == Some(true) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn is_published(&self, room: RoomId) -> Result<bool, Refusal> {
        let Some(room) = self.metadata_cache().room(room).await? else { return Ok(false) };
        let above = self.metadata_cache().above(&room).await?;
        let Some(community) = above.community else { return Ok(false) };
        Ok(self
            .metadata_cache()
            .community(community)
            .await?
            .is_some_and(|community| is_published(&above, &community)))
    }

    /// Appends an event for each message of this node's rooms whose file has reached another state.
    ///
    /// # Errors
    /// `busy`, `unavailable`. Unannounced files stay stale, for the next call.
    pub async fn announce_files(&self) -> Result<(), Refusal> {
        let (mut outcome, mut stale, mut after) = (Ok(()), Vec::<FileUse>::new(), None);
        // Skip past the rooms of other nodes, which may be slow to process them.
        while stale.len() < STALE_AT_ONCE {
            let page = self.store().stale_file_uses(after, STALE_AT_ONCE).await.or_unavailable()?;
            stale.extend(page.iter().filter(|used| self.is_local(used.room)));
            let Some(last) = page.get(STALE_AT_ONCE - 1) else { break };
            after = Some(*last);
        }
        for used in stale {
            let Some(file) = self.store().file(used.file).await.or_unavailable()? else { continue };
            let (target, size) = (used.seq, file.attachment.size);
            let body = match file.state() {
                FileState::Rejected => {
                    EventBody::FileRemoved { target, file: used.file, reason: file.reason.unwrap_or_default() }
                }
                state => EventBody::FileUpdated { target, file: used.file, state, size },
            };
            // One busy room must not hold up the others.
            outcome = outcome.and(self.record(used.room, used.by, body, Vec::new()).await.map(drop));
        }
        outcome
    }
}
