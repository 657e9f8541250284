//! Writes the content of files into an archive, each once.

use std::sync::Arc;

use bytes::Bytes;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    message::MessageState,
};
use tokio::{io::AsyncReadExt, sync::mpsc};
use tokio_util::io::StreamReader;

use super::exporter::{Exporter, or_unavailable};
use crate::{
    files::ArchiveFiles,
    line::{ContentLine, Entry, LineFile},
};

/// The bytes of one line: 1 MiB in base64.
const PIECE_BYTES: u64 = 768 * 1024;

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
        for file in message.files.iter().cloned() {
            let stored = or_unavailable(self.store.file(file.id).await)?.filter(|stored| stored.state().is_ready());
            let Some((size, Some(sha256))) = stored.map(|stored| (stored.attachment.size, stored.sha256)) else {
                continue;
            };
            if self.written_content.insert(sha256.clone()) {
                self.write_content(&sha256, out).await?;
            }
            let (name, media_type, description) = (file.name, file.media_type, file.description);
            named.push(LineFile { name, media_type, size, sha256, description, stored: None });
        }
        Ok(named)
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
