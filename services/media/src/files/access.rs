//! Access control for files. A file inherits the current permissions of its messages.

use hubbub_actors::room::files::not_ready;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, FileId, UserId},
};
use hubbub_storage::files::File;

use super::Files;

impl Files {
    /// A file that `user` has uploaded.
    pub(super) async fn own(&self, user: UserId, id: FileId) -> Result<File, Refusal> {
        Some(self.find(id).await?).filter(|file| file.owner == user).ok_or_else(|| Refusal::not_found("file"))
    }

    /// A file that `user` has uploaded or may read, in any state.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn known_to(&self, user: UserId, id: FileId) -> Result<File, Refusal> {
        let file = self.find(id).await?;
        if file.owner == user { Ok(file) } else { self.as_seen_by(Some(user), file).await }
    }

    /// A ready file that `reader` may read. Without a reader, it must be in a published room.
    ///
    /// # Errors
    /// `not_found`, `file_not_ready`, `file_rejected`, `unavailable`.
    pub async fn readable(&self, reader: Option<UserId>, id: FileId) -> Result<File, Refusal> {
        let file = self.as_seen_by(reader, self.find(id).await?).await?;
        if file.state().is_ready() { Ok(file) } else { Err(not_ready(&file)) }
    }

    async fn as_seen_by(&self, reader: Option<UserId>, mut file: File) -> Result<File, Refusal> {
        let rooms = self.hub.rooms();
        let may_read = match reader {
            // Once it has been sent, its uploader has no more permissions than any reader.
            Some(user) if !file.was_attached => user == file.owner,
            Some(user) => rooms.may_read_file(user, file.id()).await?,
            None => file.was_attached && rooms.is_file_published(file.id()).await?,
        };
        if may_read {
            return Ok(file);
        }
        match reader {
            Some(user) if self.is_held(&file, Some(user)).await? => {
                // The picture's original file name was never meant to be public.
                let extension = file.attachment.media_type.rsplit('/').next().unwrap_or_default();
                (file.attachment.name, file.attachment.description) = (format!("picture.{extension}"), None);
                Ok(file)
            }
            _ => Err(Refusal::not_found("file")),
        }
    }

    /// Whether the file is an avatar or an emoji now. For a `reader`, only emoji of communities that the reader is in
    /// count.
    pub(super) async fn is_held(&self, file: &File, reader: Option<UserId>) -> Result<bool, Refusal> {
        let Some(holder) = file.holder else { return Ok(false) };
        let (directory, id) = (self.hub.metadata_cache(), Some(file.id().to_string()));
        if holder == file.owner.raw() {
            return Ok(directory.user(file.owner).await?.is_some_and(|user| user.avatar == id));
        }
        let Some(community) = directory.community(CommunityId::from_raw(holder)).await? else { return Ok(false) };
        if community.avatar == id {
            return Ok(true);
        }
        let is_emoji = directory.policy(community.id).await?.policy.emoji.iter().any(|emoji| emoji.image == id);
        match reader {
            Some(user) if is_emoji && !community.public => {
                Ok(directory.member(community.id, user).await?.is_some())
            }
            _ => Ok(is_emoji),
        }
    }
}
