//! Slots for uploads, the bytes that come through the node, and completing an upload.

use std::{collections::BTreeMap, io, pin::pin, sync::Arc, time::Duration};

use futures_util::{StreamExt, TryStreamExt, stream};
use hubbub_actors::room::files::not_ready;
use hubbub_base::{clock::millis, config::units::of_size};
use hubbub_files::{
    media_type,
    storage::{ByteStream, StorageError, key},
};
use hubbub_protocol::{
    attachment::{Attachment, FileState, Voice},
    error::{ErrorCode, Refusal},
    file_name,
    ids::{CommunityId, FileId, UserId},
    limits::{FILE_DESCRIPTION_CHARS_MAX, UPLOAD_PART_BYTES},
    rest::{CreateFile, FileUsage, SignedRequest, UploadPart, UploadSlot, is_media_type},
    text::optional_line,
    time::Timestamp,
};
use hubbub_storage::{OrUnavailable as _, files::File};
use tokio::time::{Instant, timeout};

use super::{Files, unavailable};

/// Lifetime of a slot's URLs. A request in progress may finish later.
const SLOT_TTL: Duration = Duration::from_secs(3_600);

/// Uploads that one user has begun and not completed.
const UNFINISHED_MAX: u64 = 1_000;

/// Idle timeout of an upload.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// How long `complete` waits for the outcome, and how often it polls in case another node has the file.
const OUTCOME_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// How long a bucket probe stays valid: for a new upload, and for one resumed after a failure.
const PROBE_TTL: Duration = Duration::from_secs(30);
const PROBE_TTL_AFTER_FAILURE: Duration = Duration::from_secs(1);

/// A description as it is stored.
pub(super) fn description(text: String) -> Result<Option<String>, Refusal> {
    Ok(Some(optional_line("description", text, FILE_DESCRIPTION_CHARS_MAX)?).filter(|text| !text.trim().is_empty()))
}

/// A `Content-Type` without its parameters; the unknown type for anything else.
fn essence(content_type: &str) -> String {
    let essence = content_type.split(';').next().unwrap_or_default().trim().to_ascii_lowercase();
    if is_media_type(&essence) { essence } else { media_type::UNKNOWN.to_owned() }
}

/// The size of a part of a file of `size` bytes. Part 0 is the whole file.
fn part_size(size: u64, number: u64) -> u64 {
    number
        .checked_sub(1)
        .map_or(size, |before| size.saturating_sub(before.saturating_mul(UPLOAD_PART_BYTES)).min(UPLOAD_PART_BYTES))
}

fn part_numbers(size: u64) -> impl Iterator<Item = u64> {
    1..=size.div_ceil(UPLOAD_PART_BYTES)
}

/// What the signature of an upload covers. The size follows from the file and the part.
fn signed(id: FileId, number: u64, media_type: &str) -> String {
    format!("PUT {id} {number} {media_type}")
}

fn is_over() -> Refusal {
    Refusal::new(ErrorCode::Conflict, "this upload is over: begin another one")
}

impl Files {
    fn size_max(&self) -> u64 {
        let must_scan = self.scanner.is_some() && !self.settings.accept_unscanned;
        self.settings.size_max.0.min(if must_scan { self.settings.scan_size_max.0 } else { u64::MAX })
    }

    fn usage(&self, used: u64, quota: u64) -> FileUsage {
        FileUsage { used, quota: Some(quota).filter(|quota| *quota > 0), size_max: self.size_max() }
    }

    /// The storage used by a user's files.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn usage_of_user(&self, user: UserId) -> Result<FileUsage, Refusal> {
        Ok(self.usage(self.store().file_bytes_of_user(user).await.or_unavailable()?.0, self.settings.user_quota.0))
    }

    /// The storage used by the files in a community's messages.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn usage_of_community(&self, id: CommunityId) -> Result<FileUsage, Refusal> {
        Ok(self.usage(
            self.store().file_bytes_of_community(id).await.or_unavailable()?,
            self.settings.community_quota.0,
        ))
    }

    /// Begins an upload.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `too_large`, `quota_exceeded`, `conflict`, `unavailable`.
    pub async fn create(&self, user: UserId, request: CreateFile) -> Result<UploadSlot, Refusal> {
        let CreateFile { name, media_type, size, description: text, room, voice } = request;
        let voice = voice.map(Voice::checked).transpose()?;
        if size == 0 {
            return Err(Refusal::field("size", "this file is empty: choose another one"));
        }
        if size > self.size_max() {
            let message =
                format!("a file has at most {}: make it smaller, or send a link to it", of_size(self.size_max()));
            return Err(Refusal { field: Some("size".to_owned()), ..Refusal::new(ErrorCode::TooLarge, message) });
        }
        let description = description(text.unwrap_or_default())?;
        if let Some(room) = room {
            self.hub.rooms().check_room_for(&self.hub.metadata_cache().access(user, room).await?, size).await?;
        }
        self.check_storage(size, PROBE_TTL).await?;
        let named = Attachment::new(
            FileId::from_raw(self.hub.next_id()),
            file_name::shown(&name),
            essence(&media_type),
            size,
        );
        let file = File::new(
            Attachment { description, voice, state: FileState::Uploading, ..named },
            user,
            self.hub.now(),
        );
        // Insert before checking the quota, so that concurrent uploads cannot exceed it together.
        self.store().add_file(&file).await.or_unavailable()?;
        if let Err(refusal) = self.check_quota(user).await {
            self.store().delete_file(file.id()).await.or_unavailable()?;
            return Err(refusal);
        }
        self.slot(&file, &[]).await
    }

    async fn check_quota(&self, user: UserId) -> Result<(), Refusal> {
        let (used, unfinished) = self.store().file_bytes_of_user(user).await.or_unavailable()?;
        let why = match self.settings.user_quota.0 {
            quota @ 1.. if used > quota => {
                format!("your files may take {}: delete some of them first", of_size(quota))
            }
            _ if unfinished > UNFINISHED_MAX => {
                format!("you have {UNFINISHED_MAX} unfinished uploads: cancel some first")
            }
            _ => return Ok(()),
        };
        Err(Refusal::new(ErrorCode::QuotaExceeded, why))
    }

    /// Probes the bucket first, because its own error responses mean nothing to users.
    async fn check_storage(&self, size: u64, probe_counts: Duration) -> Result<(), Refusal> {
        self.check_shared()?;
        self.check_space(size).map_err(unavailable)?;
        if self.storage.bucket().is_none() {
            return Ok(());
        }
        let mut probed = self.probed.lock().await;
        let counts =
            |outcome: &Result<(), Refusal>| if outcome.is_ok() { probe_counts } else { PROBE_TTL_AFTER_FAILURE };
        if let Some((_, outcome)) = probed.as_ref().filter(|(at, outcome)| at.elapsed() < counts(outcome)) {
            return outcome.clone();
        }
        let outcome = self.probe().await.map_err(unavailable);
        *probed = Some((Instant::now(), outcome.clone()));
        outcome
    }

    /// Checks that the storage is writable.
    ///
    /// # Errors
    /// The reason why the write failed.
    pub async fn probe(&self) -> Result<(), StorageError> {
        timeout(Duration::from_secs(10), self.storage.probe(self.hub.next_id())).await.map_err(io::Error::from)?
    }

    /// New addresses for an upload, with the parts that are still missing.
    ///
    /// # Errors
    /// `not_found`, `conflict`, `unavailable`.
    pub async fn resume(&self, user: UserId, id: FileId) -> Result<UploadSlot, Refusal> {
        let file = Some(self.own(user, id).await?)
            .filter(|file| file.state() == FileState::Uploading)
            .ok_or_else(is_over)?;
        self.check_storage(0, PROBE_TTL_AFTER_FAILURE).await?;
        self.slot(&file, &self.arrived(&file).await.map_err(unavailable)?).await
    }

    async fn slot(&self, file: &File, arrived: &[u64]) -> Result<UploadSlot, Refusal> {
        let (size, expires_at) = (file.attachment.size, self.hub.now().plus_ms(millis(SLOT_TTL).cast_signed()));
        let mut parts = (size > UPLOAD_PART_BYTES).then(Vec::new);
        if let Some(parts) = &mut parts {
            for number in part_numbers(size).filter(|number| !arrived.contains(number) && !arrived.contains(&0)) {
                let upload = self.signed_request(file, number, expires_at).await?;
                parts.push(UploadPart {
                    offset: (number - 1) * UPLOAD_PART_BYTES,
                    size: part_size(size, number),
                    upload,
                });
            }
        }
        Ok(UploadSlot { id: file.id(), upload: self.signed_request(file, 0, expires_at).await?, parts, expires_at })
    }

    async fn signed_request(
        &self,
        file: &File,
        number: u64,
        expires_at: Timestamp,
    ) -> Result<SignedRequest, Refusal> {
        let (id, Attachment { media_type, size, .. }) = (file.id(), &file.attachment);
        let url = if let Some(bucket) = self.direct_bucket() {
            bucket
                .sign_put(&key::part(id, number), part_size(*size, number), media_type, self.hub.now(), SLOT_TTL)
                .await
                .map_err(unavailable)?
        } else {
            let signature = self.signer.sign(&signed(id, number, media_type), expires_at).await?;
            format!("/v1/files/{id}/parts/{number}?signature={signature}")
        };
        let headers = BTreeMap::from([("content-type".to_owned(), media_type.clone())]);
        Ok(SignedRequest { url, method: "PUT".to_owned(), headers })
    }

    /// The numbers of the parts that are stored with the expected size.
    async fn arrived(&self, file: &File) -> Result<Vec<u64>, StorageError> {
        let found: Vec<_> = self.storage.list(&key::upload(file.id())).try_collect().await?;
        let sizes = found.iter().filter_map(|part| Some((part.key.rsplit('/').next()?.parse().ok()?, part.size)));
        Ok(sizes
            .filter(|(number, size)| *size == part_size(file.attachment.size, *number))
            .map(|(number, _)| number)
            .collect())
    }

    /// The keys that hold a file's upload, in order; `None` while any is missing.
    pub(super) async fn uploaded_keys(&self, file: &File) -> Result<Option<Vec<String>>, StorageError> {
        let arrived = self.arrived(file).await?;
        let needed = if arrived.contains(&0) { vec![0] } else { part_numbers(file.attachment.size).collect() };
        Ok(needed
            .into_iter()
            .map(|number| arrived.contains(&number).then(|| key::part(file.id(), number)))
            .collect())
    }

    /// Stores a part that comes with a signed request, durably.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `conflict`, `too_large`, `bad_request`, `busy`, `unavailable`.
    pub async fn receive(
        &self,
        (id, number): (FileId, u64),
        content_type: &str,
        signature: &str,
        body: ByteStream,
    ) -> Result<(), Refusal> {
        self.signer.verify(&signed(id, number, &essence(content_type)), signature, self.hub.now()).await?;
        let file =
            Some(self.find(id).await?).filter(|file| file.state() == FileState::Uploading).ok_or_else(is_over)?;
        let (_transfer, size) = (self.transfers.begin(Some(file.owner))?, part_size(file.attachment.size, number));
        self.check_space(size).map_err(unavailable)?;
        let spooled = self.storage.spool(exactly(size, body)).await.map_err(|error| {
            let cause =
                std::error::Error::source(&error).and_then(|cause| cause.downcast_ref::<io::Error>()?.get_ref());
            cause.and_then(|cause| cause.downcast_ref::<Refusal>()).cloned().unwrap_or_else(|| unavailable(error))
        })?;
        self.storage.put(&key::part(id, number), &spooled, media_type::UNKNOWN).await.map_err(unavailable)
    }

    /// Completes an upload, and waits briefly for the file to be ready. Idempotent.
    ///
    /// # Errors
    /// `not_found`, `conflict` while bytes are missing, `file_rejected`, `unavailable`.
    pub async fn complete(self: &Arc<Self>, user: UserId, id: FileId) -> Result<File, Refusal> {
        let file = self.own(user, id).await?;
        if file.state() == FileState::Uploading {
            if self.uploaded_keys(&file).await.map_err(unavailable)?.is_none() {
                let message = format!(
                    "the file's {} bytes have not all arrived: upload what is missing",
                    file.attachment.size
                );
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
            self.begin(file).await?;
        }
        let until = Instant::now() + OUTCOME_TIMEOUT;
        loop {
            let mut advanced = pin!(self.advanced.notified());
            advanced.as_mut().enable();
            let file = self.find(id).await?;
            if file.state() == FileState::Rejected {
                return Err(not_ready(&file));
            }
            if file.state().is_ready() || file.reason.is_some() || Instant::now() >= until {
                return Ok(file);
            }
            // The file is read again after a wake-up or a timeout.
            let _ = timeout(POLL_INTERVAL, advanced).await;
        }
    }
}

fn cut_off(size: u64) -> Refusal {
    Refusal::field("size", format!("the upload ended before the {size} bytes that were announced: send it again"))
}

/// `body`, failing with a [`Refusal`] unless it has exactly `size` bytes.
fn exactly(size: u64, body: ByteStream) -> ByteStream {
    let next = move |(mut body, left): (ByteStream, u64)| async move {
        let refusal = match timeout(IDLE_TIMEOUT, body.next()).await {
            Ok(Some(Ok(chunk))) => match left.checked_sub(chunk.len() as u64) {
                Some(left) => return Ok(Some((chunk, (body, left)))),
                None => Refusal::new(
                    ErrorCode::TooLarge,
                    format!("the upload has more than the {size} bytes that were announced"),
                ),
            },
            Ok(None) if left == 0 => return Ok(None),
            _ => cut_off(size),
        };
        Err(io::Error::other(refusal))
    };
    stream::try_unfold((body, size), next).boxed()
}
