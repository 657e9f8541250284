//! [`FileStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{
    attachment::{Attachment, FileState},
    ids::{CommunityId, FileId, UserId},
    time::Timestamp,
};

use super::MemStore;
use crate::{
    error::StoreError,
    files::{File, FileFilter, FileStore, FileUse},
};

impl MemStore {
    /// Changes a file if `may` holds for it.
    async fn change_file(
        &self,
        id: FileId,
        may: impl FnOnce(&File) -> bool,
        change: impl FnOnce(&mut File),
    ) -> Result<bool, StoreError> {
        let all = &mut self.write("a file").await?.metadata.files;
        Ok(all.files.get_mut(&id).filter(|file| may(file)).map(change).is_some())
    }
}

#[async_trait]
impl FileStore for MemStore {
    async fn add_file(&self, file: &File) -> Result<(), StoreError> {
        self.write("a file").await?.metadata.files.files.insert(file.id(), file.clone());
        Ok(())
    }

    async fn file(&self, id: FileId) -> Result<Option<File>, StoreError> {
        Ok(self.read("files").await?.metadata.files.files.get(&id).cloned())
    }

    async fn list_files(
        &self,
        filter: &FileFilter,
        after: Option<FileId>,
        limit: usize,
    ) -> Result<Vec<File>, StoreError> {
        let all = &self.read("files").await?.metadata.files;
        let is_wanted = |file: &&File| {
            Some(file.id()) > after
                && filter.owner.is_none_or(|owner| owner == file.owner)
                && filter.state.is_none_or(|state| state == file.state())
                && (filter.sha256.is_none() || filter.sha256 == file.sha256)
                && !(filter.in_no_message && all.is_in_a_message(file.id()))
        };
        Ok(all.files.values().filter(is_wanted).take(limit).cloned().collect())
    }

    async fn advance_file(&self, file: &File, from: FileState) -> Result<bool, StoreError> {
        let advance = |stored: &mut File| {
            let Attachment { name, description, voice, .. } = stored.attachment.clone();
            let attachment = Attachment { name, description, voice, ..file.attachment.clone() };
            let File { holder, was_attached, unused_since, .. } = *stored;
            *stored = File { attachment, holder, was_attached, unused_since, ..file.clone() };
        };
        self.change_file(file.id(), |stored| stored.state() == from, advance).await
    }

    async fn reject_file(&self, id: FileId, reason: &str) -> Result<(), StoreError> {
        let all = &mut self.write("a file").await?.metadata.files;
        if let Some(file) = all.files.get_mut(&id) {
            all.removals.extend(file.sha256.take());
            (file.attachment.state, file.attachment.placeholder) = (FileState::Rejected, None);
            (file.reason, file.due_at) = (Some(reason.to_owned()), None);
        }
        all.uses.values_mut().filter(|used| used.file == id).for_each(|used| used.state = FileState::Checking);
        Ok(())
    }

    async fn delete_file(&self, id: FileId) -> Result<bool, StoreError> {
        let all = &mut self.write("a file").await?.metadata.files;
        all.removals.extend(all.files.get(&id).and_then(|file| file.sha256.clone()));
        Ok(!all.is_in_a_message(id) && all.files.remove(&id).is_some())
    }

    async fn describe_file(&self, id: FileId, description: Option<String>) -> Result<(), StoreError> {
        self.change_file(id, |_| true, |file| file.attachment.description = description).await.map(drop)
    }

    async fn hold_file(&self, id: FileId, holder: u64) -> Result<bool, StoreError> {
        let is_free = |file: &File| file.holder.is_none_or(|known| known == holder);
        self.change_file(id, is_free, |file| (file.holder, file.unused_since) = (Some(holder), None)).await
    }

    async fn set_file_unused(&self, id: FileId, since: Timestamp) -> Result<(), StoreError> {
        self.change_file(id, |_| true, |file| file.unused_since = Some(since)).await.map(drop)
    }

    async fn due_files(&self, now: Timestamp, limit: usize) -> Result<Vec<File>, StoreError> {
        let all = &self.read("files").await?.metadata.files.files;
        let mut due: Vec<File> =
            all.values().filter(|file| file.due_at.is_some_and(|at| at <= now)).cloned().collect();
        due.sort_by_key(|file| file.due_at);
        due.truncate(limit);
        Ok(due)
    }

    async fn lease_file(&self, id: FileId, seen: Timestamp, until: Timestamp) -> Result<bool, StoreError> {
        self.change_file(id, |file| file.due_at == Some(seen), |file| file.due_at = Some(until)).await
    }

    async fn file_uses(&self, id: FileId, limit: usize) -> Result<Vec<FileUse>, StoreError> {
        let all = &self.read("the uses of files").await?.metadata.files;
        Ok(all.uses.values().filter(|used| used.file == id).take(limit).copied().collect())
    }

    async fn stale_file_uses(&self, after: Option<FileUse>, limit: usize) -> Result<Vec<FileUse>, StoreError> {
        let all = &self.read("the uses of files").await?.metadata.files;
        let is_stale = |used: &&FileUse| {
            !used.state.is_ready() && all.files.get(&used.file).is_some_and(|file| file.state() != used.state)
        };
        let place = |used: FileUse| (used.file, used.room, used.seq);
        let mut stale: Vec<FileUse> = all.uses.values().filter(is_stale).copied().collect();
        stale.retain(|used| Some(place(*used)) > after.map(place));
        stale.sort_by_key(|used| place(*used));
        stale.truncate(limit);
        Ok(stale)
    }

    async fn file_bytes_of_user(&self, user: UserId) -> Result<(u64, u64), StoreError> {
        let all = &self.read("files").await?.metadata.files.files;
        let own = all.values().filter(|file| file.owner == user && file.state() != FileState::Rejected);
        let uploading = own.clone().filter(|file| file.state() == FileState::Uploading).count();
        Ok((own.map(|file| file.attachment.size).sum(), uploading as u64))
    }

    async fn file_bytes_of_community(&self, community: CommunityId) -> Result<u64, StoreError> {
        let metadata = &self.read("files").await?.metadata;
        let is_there =
            |used: &&FileUse| metadata.rooms.get(&used.room).is_some_and(|room| room.community == Some(community));
        Ok(metadata.files.uses.values().filter(is_there).map(|used| used.size).sum())
    }

    async fn file_removals(&self, from: &str, limit: usize) -> Result<Vec<String>, StoreError> {
        Ok(self
            .read("files")
            .await?
            .metadata
            .files
            .removals
            .range(from.to_owned()..)
            .take(limit)
            .cloned()
            .collect())
    }

    async fn note_file_removal(&self, sha256: &str, is_done: bool) -> Result<(), StoreError> {
        let removals = &mut self.write("a file").await?.metadata.files.removals;
        if is_done {
            removals.remove(sha256)
        } else {
            removals.insert(sha256.to_owned())
        };
        Ok(())
    }
}
