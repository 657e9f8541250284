//! Writes the content of files into an archive, each once.

use std::sync::Arc;

use bytes::Bytes;
use hubbub_protocol::{
    attachment::Attachment,
    error::{ErrorCode, Refusal},
    ids::FileId,
    message::MessageState,
};
use tokio::{io::AsyncReadExt, sync::mpsc};
use tokio_util::io::StreamReader;

use super::exporter::Exporter;
use crate::{
    files::ArchiveFiles,
    line::{ContentLine, Entry, LineFile, PIECE_BYTES},
    refusals::or_unavailable,
};

impl Exporter {
    /// Makes the archive hold the content of files, and not only their names.
    #[must_use]
    pub fn with_files(self, files: Arc<dyn ArchiveFiles>) -> Self {
        Self { files: Some(files), ..self }
    }

    /// Writes the content of a message's ready files to `out`, and returns what its line says about them.
    pub(super) async fn write_files(
        &mut self,
        message: &MessageState,
        out: &mpsc::Sender<Bytes>,
    ) -> Result<Vec<LineFile>, Refusal> {
        let mut named = Vec::new();
        for file in &message.files {
            let (name, description) = (file.name.clone(), file.description.clone());
            named.extend(self.write_file(file.id, out).await?.map(|file| LineFile { name, description, ..file }));
        }
        Ok(named)
    }

    /// Writes the content of one file.
    pub(super) async fn write_file(
        &mut self,
        id: FileId,
        out: &mpsc::Sender<Bytes>,
    ) -> Result<Option<LineFile>, Refusal> {
        let stored = or_unavailable(self.store.file(id).await)?.filter(|stored| stored.state().is_ready());
        let Some((file, Some(sha256))) = stored.map(|stored| (stored.attachment, stored.sha256)) else {
            return Ok(None);
        };
        if self.written_content.insert(sha256.clone(), file.media_type.clone()).is_none() {
            self.write_content(&sha256, out).await?;
        }
        let Attachment { name, media_type, size, description, voice, .. } = file;
        Ok(Some(LineFile { name, media_type, size, sha256, description, voice, stored: None }))
    }

    async fn write_content(&self, sha256: &str, out: &mpsc::Sender<Bytes>) -> Result<(), Refusal> {
        let Some(files) = &self.files else { return Ok(()) };
        let Some(bytes) = files.read(sha256).await? else { return Ok(()) };
        let mut reader = StreamReader::new(bytes);
        for offset in (0..).step_by(PIECE_BYTES as usize) {
            let (mut data, mut line) = (Vec::new(), Vec::new());
            let read = (&mut reader).take(PIECE_BYTES).read_to_end(&mut data).await;
            if read
                .map_err(|error| Refusal::new(ErrorCode::Unavailable, format!("a file cannot be read: {error}")))?
                == 0
            {
                break;
            }
            Entry::Content(ContentLine { sha256: sha256.to_owned(), offset, data }).write(&mut line);
            if out.send(line.into()).await.is_err() {
                break;
            }
        }
        Ok(())
    }
}
