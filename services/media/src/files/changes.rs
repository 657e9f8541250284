//! What happens to a file after its upload: a description, becoming an avatar or emoji, another scan, rejection.

use std::sync::atomic::Ordering::Relaxed;

use hubbub_actors::room::files::not_ready;
use hubbub_files::{scanner::Verdict, storage::key};
use hubbub_protocol::{
    attachment::FileState,
    error::{ErrorCode, Refusal},
    ids::{FileId, UserId},
    limits::PAGE_MAX,
};
use hubbub_storage::{
    ErrorChain, OrUnavailable as _,
    files::{File, FileFilter},
};

use super::{Files, unavailable, uploads::description};

impl Files {
    /// Sets the description used when the file is next attached.
    ///
    /// # Errors
    /// `bad_request`, `not_found`, `unavailable`.
    pub async fn describe(&self, user: UserId, id: FileId, text: String) -> Result<File, Refusal> {
        let mut file = self.own(user, id).await?;
        file.attachment.description = description(text)?;
        self.store().describe_file(id, file.attachment.description.clone()).await.or_unavailable()?;
        Ok(file)
    }

    /// Prepares the picture that `user` names in `field` to become an avatar or emoji of the user or community
    /// `holder`, and writes its id in the usual form. An empty id, which removes a picture, stays as it is.
    ///
    /// # Errors
    /// `bad_request`, `not_found`, `file_not_ready`, `file_rejected`, `conflict`, `unavailable`.
    pub async fn reference(
        &self,
        user: UserId,
        field: &str,
        id: &mut Option<String>,
        holder: u64,
    ) -> Result<(), Refusal> {
        let Some(id) = id.as_mut().filter(|id| !id.is_empty()) else { return Ok(()) };
        let file = self.readable(Some(user), id.parse().map_err(|_| Refusal::not_found("file"))?).await?;
        if file.owner != user {
            return Err(Refusal::not_found("file"));
        }
        if !file.attachment.is_picture() {
            return Err(Refusal::field(field, "this file is no picture: choose a PNG, JPEG, GIF or WebP file"));
        }
        if !self.store().hold_file(file.id(), holder).await.or_unavailable()? {
            return Err(Refusal::new(ErrorCode::Conflict, "this picture is in use elsewhere: upload it again"));
        }
        *id = file.id().to_string();
        Ok(())
    }

    /// Cancels an upload, or removes a file wherever it is used. `user` is `None` for an operator.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn remove(&self, user: Option<UserId>, id: FileId) -> Result<File, Refusal> {
        let (file, reason) = match user {
            Some(user) => (self.own(user, id).await?, "the sender has removed this file"),
            None => (self.find(id).await?, "the operator has removed this file"),
        };
        if file.state() == FileState::Rejected {
            self.release(&file).await?;
        } else {
            self.reject(file, reason).await?;
        }
        self.find(id).await
    }

    /// Scans a ready file again, with the signatures that the scanner has now. `None` if it is too large for that.
    ///
    /// # Errors
    /// `not_found`, `conflict` without a scanner, `file_not_ready`, `unavailable`.
    pub async fn scan_again(&self, id: FileId) -> Result<Option<File>, Refusal> {
        let none = || Refusal::new(ErrorCode::Conflict, "there is no virus scanner: set `files.scanner`");
        let (scanner, file) = (self.scanner.as_ref().ok_or_else(none)?, self.find(id).await?);
        if file.state() == FileState::Rejected {
            return Ok(Some(file));
        }
        let sha256 = file.sha256.as_ref().filter(|_| file.state().is_ready()).ok_or_else(|| not_ready(&file))?;
        if file.attachment.size > self.settings.scan_size_max.0 {
            return Ok(None);
        }
        let content = self.storage.fetch(vec![key::content(sha256)]).await.map_err(unavailable)?;
        let away = |error| {
            Refusal::new(
                ErrorCode::Unavailable,
                format!("clamd at {} gives no verdict ({error})", self.settings.scanner),
            )
        };
        match self.verdict(scanner, &content, file.attachment.size).await.map_err(away)? {
            Verdict::Clean => Ok(Some(file)),
            Verdict::TooLarge => Ok(None),
            Verdict::Infected(malware) => {
                self.reject_infected(file, &malware).await?;
                self.find(id).await.map(Some)
            }
        }
    }

    /// Rejects a file, and every other that has the same content.
    pub(super) async fn reject_infected(&self, file: File, malware: &str) -> Result<(), Refusal> {
        tracing::warn!(file.id = %file.id(), user.id = %file.owner, malware, "an infected file was removed");
        let reason = format!("the virus scanner found {malware} in this file, so it was removed");
        let sha256 = file.sha256.clone().or_else(|| file.upload_sha256.clone());
        let same = FileFilter { sha256, ..FileFilter::default() };
        self.reject(file, &reason).await?;
        while same.sha256.is_some()
            && let others @ [_, ..] = &self.store().list_files(&same, None, PAGE_MAX).await.or_unavailable()?[..]
        {
            for other in others {
                self.reject(other.clone(), &reason).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn reject(&self, mut file: File, reason: &str) -> Result<(), Refusal> {
        self.store().reject_file(file.id(), reason).await.or_unavailable()?;
        self.counts.rejected.fetch_add(1, Relaxed);
        (file.attachment.state, file.reason) = (FileState::Rejected, Some(reason.to_owned()));
        self.announce(&file);
        self.delete_upload(file.id()).await;
        if let Some(sha256) = &file.sha256 {
            // On failure the removal stays recorded, and the background job finishes it.
            let _ = self.finish_removal(sha256).await;
        }
        self.release(&file).await
    }

    /// Best effort: the next sweep removes any leftovers.
    pub(super) async fn delete_upload(&self, id: FileId) {
        if let Err(error) = self.storage.delete_all(&key::upload(id)).await {
            tracing::debug!(error = %ErrorChain(&error), "could not delete an upload; the next sweep will retry");
        }
    }
}
