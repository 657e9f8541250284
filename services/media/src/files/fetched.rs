//! Pictures fetched from other sites. They are decoded with the same precautions as uploads.

use data_encoding::HEXLOWER;
use hubbub_files::{
    job::{Job, Variant},
    media_type,
};
use hubbub_protocol::ids::UserId;
use sha2::{Digest, Sha256};
use tempfile::TempPath;
use tokio::{fs::File, io::AsyncWriteExt};

use super::{Files, archives::ImportedFile};

/// The largest thumbnail; only an animation exceeds it.
const THUMBNAIL_BYTES_MAX: usize = 48 * 1024;

impl Files {
    async fn temp_copy(&self, bytes: &[u8]) -> Option<TempPath> {
        let path = self.storage.temp_file().ok()?;
        let mut file = File::options().write(true).open(&path).await.ok()?;
        file.write_all(bytes).await.ok()?;
        file.flush().await.ok().map(|()| path)
    }

    /// A small WebP of a picture, which is not stored.
    pub(crate) async fn thumbnail(&self, picture: &[u8]) -> Option<Vec<u8>> {
        let given = self.temp_copy(picture).await?;
        let (cleaned, small) = (self.storage.temp_file().ok()?, self.storage.temp_file().ok()?);
        media_type::is_picture(&self.decoder.run(Job::Inspect, &given, None).await.ok()?.media_type)
            .then_some(())?;
        self.decoder.run(Job::Clean, &given, Some(&cleaned)).await.ok()?;
        self.decoder.run(Job::Resize(Variant::Small), &cleaned, Some(&small)).await.ok()?;
        tokio::fs::read(&small).await.ok().filter(|bytes| bytes.len() <= THUMBNAIL_BYTES_MAX)
    }

    /// Stores a picture as a file that `user` may have as an avatar, and returns its id.
    pub async fn add_avatar(&self, user: UserId, picture: &[u8]) -> Option<String> {
        let given = self.temp_copy(picture).await?;
        let sha256 = HEXLOWER.encode(&Sha256::digest(picture));
        let named = ImportedFile { name: "avatar", sha256: &sha256, description: None, voice: None };
        let mut id = Some(self.import_file(user, named, &given).await.ok()??.id.to_string());
        self.reference(user, "avatar", &mut id, user.raw()).await.ok()?;
        id
    }
}
