//! Serves files, either from the node or through a signed URL for the bucket or a CDN.

use std::{ops::Range, time::Duration};

use futures_util::{StreamExt, TryStreamExt};
use hubbub_actors::answer::busy;
use hubbub_files::{
    job::{Job, Variant},
    media_type,
    storage::escaped,
    storage::{ByteStream, key},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{FileId, UserId},
    rest::FileLink,
    time::Timestamp,
};
use hubbub_storage::files::File;

use super::{Files, unavailable};

/// Lifetime of a signed URL, and so the longest that a user can read a room's files after losing access.
const LINK_VALID_MS: i64 = 60_000;

/// Lifetime of an audio or video URL, for which a player keeps requesting ranges. It is bound to its reader, whose
/// permissions are checked on each request.
const PLAYER_LINK_VALID_MS: i64 = 6 * 3_600_000;

/// How much of a text its preview has, in bytes.
const PREVIEW_BYTES: u64 = 4 * 1024;

/// Smaller responses fit into a socket's buffer, and do not count as transfers.
const SMALL_BYTES: u64 = 512 * 1024;

/// The requested form of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rendition {
    /// The file itself.
    Original,
    /// The file itself, to be saved and not shown.
    Download,
    /// A smaller version of a picture.
    Variant(Variant),
    /// The beginning of a text, in UTF-8.
    Preview,
}

impl Rendition {
    /// Parses the name used in URLs.
    ///
    /// # Errors
    /// `not_found`.
    pub fn named(name: &str) -> Result<Self, Refusal> {
        let mut all =
            Variant::ALL.map(Self::Variant).into_iter().chain([Self::Original, Self::Download, Self::Preview]);
        let message =
            "there is no such variant: ask for original, download, small, medium, large, still or preview";
        all.find(|known| known.as_str() == name).ok_or_else(|| Refusal::new(ErrorCode::NotFound, message))
    }

    /// The name used in URLs.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Original => "original",
            Self::Download => "download",
            Self::Variant(variant) => variant.as_str(),
            Self::Preview => "preview",
        }
    }

    /// Checks that the file has this rendition.
    ///
    /// # Errors
    /// `not_found`.
    pub fn check(self, file: &File) -> Result<(), Refusal> {
        let shown = &file.attachment;
        let only = match self {
            Self::Variant(_) if !shown.is_picture() => "pictures",
            Self::Preview if !shown.media_type.starts_with("text/") => "texts",
            _ => return Ok(()),
        };
        Err(Refusal::new(ErrorCode::NotFound, format!("only {only} have the variant `{}`", self.as_str())))
    }

    /// Whether it is sound or video for a player. A player keeps the address that it was redirected to, and stalls
    /// when that expires, so the node serves players itself.
    #[must_use]
    pub fn is_played(self, file: &File) -> bool {
        self == Self::Original && media_type::is_played(&file.attachment.media_type)
    }

    /// Its `Content-Type`.
    #[must_use]
    pub fn content_type(self, file: &File) -> &str {
        match self {
            Self::Original | Self::Download => media_type::served_as(&file.attachment.media_type),
            Self::Variant(_) => "image/webp",
            Self::Preview => "text/plain; charset=utf-8",
        }
    }

    /// Its `Content-Disposition` (RFC 6266).
    #[must_use]
    pub fn disposition(self, file: &File) -> String {
        let is_inline = self != Self::Download && media_type::is_inline(self.content_type(file));
        let extension = if matches!(self, Self::Variant(_)) { ".webp" } else { "" };
        let name = format!("{}{extension}", file.attachment.name.trim_start_matches('.').replace("..", "_"));
        let is_plain = |char: char| char.is_ascii_alphanumeric() || " -_.()".contains(char);
        let plain: String = name.chars().map(|char| if is_plain(char) { char } else { '_' }).collect();
        let how = if is_inline { "inline" } else { "attachment" };
        format!("{how}; filename=\"{plain}\"; filename*=UTF-8''{}", escaped(&name))
    }

    fn key(self, file: &File) -> String {
        match self {
            Self::Variant(variant) => key::variant(sha256_of(file), variant),
            _ => key::content(sha256_of(file)),
        }
    }
}

/// The content hash, which every ready file has.
fn sha256_of(file: &File) -> &str {
    file.sha256.as_deref().unwrap_or_default()
}

/// What the signature of a download covers.
fn signed(id: FileId, rendition: Rendition, reader: Option<UserId>) -> String {
    format!("GET {id} {} {}", rendition.as_str(), reader.map(|reader| reader.to_string()).unwrap_or_default())
}

impl Files {
    /// The origins beside the node's own that browsers exchange files with, separated by spaces.
    #[must_use]
    pub fn origins(&self) -> String {
        let cdn = self.settings.cdn_url.parse().ok().map(|url: reqwest::Url| url.origin().ascii_serialization());
        self.direct_bucket()
            .map(|bucket| bucket.origin().to_owned())
            .into_iter()
            .chain(cdn)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// The URL to redirect to, unless the node serves the content. Without a CDN the node serves variants itself,
    /// because only its URLs are stable enough for browser caching.
    ///
    /// # Errors
    /// `busy`, `unavailable`.
    pub async fn redirect_url(&self, file: &File, rendition: Rendition) -> Result<Option<FileLink>, Refusal> {
        let (cdn, now) = (self.settings.cdn_url.trim_end_matches('/'), self.hub.now());
        if rendition == Rendition::Preview {
            return Ok(None);
        }
        if cdn.is_empty() {
            let bucket = self.direct_bucket().filter(|_| !matches!(rendition, Rendition::Variant(_)));
            let Some(bucket) = bucket else { return Ok(None) };
            let valid = Duration::from_millis(LINK_VALID_MS.cast_unsigned());
            let url = bucket
                .sign_get(&rendition.key(file), &rendition.disposition(file), now, valid)
                .await
                .map_err(unavailable)?;
            return Ok(Some(FileLink { url, expires_at: now.plus_ms(LINK_VALID_MS) }));
        }
        // All readers within half a minute get the same address, so that the CDN fetches the file once for them.
        let expires_at = Timestamp(now.0 - now.0 % (LINK_VALID_MS / 2) + LINK_VALID_MS);
        let Some((cloudfront, bucket)) = self.cloudfront.as_ref().zip(self.storage.bucket()) else {
            let url = format!("{cdn}{}", self.signed_path(file.id(), rendition, None, expires_at).await?);
            return Ok(Some(FileLink { url, expires_at }));
        };
        if let Rendition::Variant(variant) = rendition
            && self.storage.find(&rendition.key(file)).await.map_err(unavailable)?.is_none()
        {
            self.make_variant(file, variant).await?;
        }
        let (key, disposition) = (bucket.full_key(&rendition.key(file)), escaped(&rendition.disposition(file)));
        let url = cloudfront
            .sign(&format!("{cdn}/{key}?response-content-disposition={disposition}"), expires_at.0 / 1_000);
        let url = url.ok_or_else(|| Refusal::new(ErrorCode::Internal, "the CloudFront key cannot sign"))?;
        Ok(Some(FileLink { url, expires_at }))
    }

    async fn signed_path(
        &self,
        id: FileId,
        rendition: Rendition,
        reader: Option<UserId>,
        expires_at: Timestamp,
    ) -> Result<String, Refusal> {
        let signature = self.signer.sign(&signed(id, rendition, reader), expires_at).await?;
        let reader = reader.map(|reader| format!("&reader={reader}")).unwrap_or_default();
        Ok(format!("/v1/files/{id}/{}?signature={signature}{reader}", rendition.as_str()))
    }

    /// A signed address for a program that cannot send a token.
    ///
    /// # Errors
    /// The errors of [`Files::readable`].
    pub async fn link(&self, reader: UserId, id: FileId, rendition: Rendition) -> Result<FileLink, Refusal> {
        let file = self.readable(Some(reader), id).await?;
        rendition.check(&file)?;
        let is_played = rendition.is_played(&file);
        if !is_played && let Some(link) = self.redirect_url(&file, rendition).await? {
            return Ok(link);
        }
        let expires_at = self.hub.now().plus_ms(if is_played { PLAYER_LINK_VALID_MS } else { LINK_VALID_MS });
        Ok(FileLink { url: self.signed_path(id, rendition, Some(reader), expires_at).await?, expires_at })
    }

    /// The file that a signed address is for, and when the address expires. A reader's permissions are checked again.
    ///
    /// # Errors
    /// `forbidden`, and those of [`Files::readable`].
    pub async fn linked(
        &self,
        id: FileId,
        rendition: Rendition,
        reader: Option<UserId>,
        signature: &str,
    ) -> Result<(File, Timestamp), Refusal> {
        let expires_at = self.signer.verify(&signed(id, rendition, reader), signature, self.hub.now()).await?;
        if let Some(reader) = reader {
            let account = self.hub.metadata_cache().user(reader).await?;
            account.filter(|account| !account.disabled).ok_or_else(|| Refusal::not_found("file"))?;
        }
        let file = if reader.is_some() { self.readable(reader, id).await? } else { self.find(id).await? };
        if file.state().is_ready() { Ok((file, expires_at)) } else { Err(Refusal::not_found("file")) }
    }

    /// The length of a rendition or of a range of the file, and its bytes.
    ///
    /// # Errors
    /// `busy`, `unavailable`.
    pub async fn read(
        &self,
        reader: Option<UserId>,
        file: &File,
        rendition: Rendition,
        range: Option<Range<u64>>,
    ) -> Result<(u64, ByteStream), Refusal> {
        let key = rendition.key(file);
        if rendition == Rendition::Preview {
            let head = 0..PREVIEW_BYTES.min(file.attachment.size);
            let (_, bytes) = self.storage.read(&key, Some(head)).await.map_err(unavailable)?;
            let head: Vec<_> = bytes.try_collect().await.map_err(unavailable)?;
            let text =
                media_type::text_of(&head.concat(), file.attachment.size > PREVIEW_BYTES).unwrap_or_default();
            return Ok((text.len() as u64, futures_util::stream::iter([Ok(text.into())]).boxed()));
        }
        let mut found = self.storage.read(&key, range.clone()).await;
        if let (Rendition::Variant(variant), Err(error)) = (rendition, &found)
            && error.is_missing()
        {
            self.make_variant(file, variant).await?;
            found = self.storage.read(&key, None).await;
        }
        let (size, bytes) = found.map_err(unavailable)?;
        let length = range.map_or(size, |range| range.end - range.start);
        let transfer = (length > SMALL_BYTES).then(|| self.transfers.begin(reader)).transpose()?;
        // The transfer ends when the stream is dropped.
        Ok((length, bytes.inspect(move |_| _ = &transfer).boxed()))
    }

    /// Generates a variant unless it exists.
    async fn make_variant(&self, file: &File, variant: Variant) -> Result<(), Refusal> {
        let (sha256, _waiting) = (sha256_of(file), self.waiting_for_variants.try_acquire().map_err(|_| busy())?);
        let key = key::variant(sha256, variant);
        let stripe = sha256.chars().next().and_then(|digit| digit.to_digit(16)).unwrap_or_default();
        let _one_at_a_time = self.variant_locks[stripe as usize].lock().await;
        if self.storage.find(&key).await.map_err(unavailable)?.is_some() {
            return Ok(());
        }
        let content = self.storage.fetch(vec![key::content(sha256)]).await.map_err(unavailable)?;
        let made = self.storage.temp_file().map_err(unavailable)?;
        if let Err(error) = self.decoder.run(Job::Resize(variant), &content, Some(&made)).await {
            tracing::warn!(file.id = %file.id(), %error, "could not generate a picture variant");
            return Err(Refusal::new(
                ErrorCode::Unavailable,
                "this size cannot be made just now: ask for the original",
            ));
        }
        self.storage.put(&key, &made, "image/webp").await.map_err(unavailable)
    }
}
