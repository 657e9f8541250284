//! A bucket that speaks S3, and the signed requests with which clients reach it themselves.

use std::{path::Path, sync::Arc, time::Duration};

use object_store::{
    Attribute, Attributes, ClientOptions, ObjectStore, RetryConfig,
    aws::{AmazonS3, AmazonS3Builder},
    buffered::BufWriter,
    prefix::PrefixStore,
    signer::{HeaderName, HeaderValue, Method, SignedUrlOptions, Signer, Url},
};
use tokio::io::{AsyncWriteExt, BufReader};

use super::error::StorageError;
use crate::media_type;

/// The size of the parts in which the node uploads; S3 wants at least 5 MiB.
const PART_BYTES: usize = 8 << 20;

/// How to reach a bucket.
#[derive(Clone, Default)]
pub struct BucketSettings {
    /// Its name.
    pub name: String,
    /// What all keys begin with; may be empty.
    pub prefix: String,
    /// The server's address; empty for Amazon's.
    pub endpoint: String,
    /// Its region.
    pub region: String,
    /// The id of the key.
    pub access_key: String,
    /// The key.
    pub secret_key: String,
}

impl std::fmt::Debug for BucketSettings {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("BucketSettings").field("name", &self.name).finish_non_exhaustive()
    }
}

/// A bucket.
#[derive(Debug)]
pub struct Bucket {
    s3: AmazonS3,
    prefix: String,
    origin: String,
}

impl Bucket {
    pub(super) fn new(settings: &BucketSettings) -> Result<Self, StorageError> {
        // Fails if the program has installed it already.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let BucketSettings { name, prefix, endpoint, region, access_key, secret_key } = settings;
        // A download takes as long as its reader does, so only silence is limited.
        let client = ClientOptions::new().with_allow_http(true).with_timeout_disabled();
        let client = client.with_read_timeout(Duration::from_secs(60));
        let retry =
            RetryConfig { max_retries: 2, retry_timeout: Duration::from_secs(10), ..RetryConfig::default() };
        let endpoint =
            if endpoint.is_empty() { format!("https://s3.{region}.amazonaws.com") } else { endpoint.clone() };
        let origin = Url::parse(&endpoint).map_err(std::io::Error::other)?.origin().ascii_serialization();
        // With keys given, the library never asks a metadata service for any.
        let builder = AmazonS3Builder::new().with_access_key_id(access_key).with_secret_access_key(secret_key);
        let builder =
            builder.with_bucket_name(name).with_region(region).with_endpoint(endpoint.trim_end_matches('/'));
        let s3 = builder.with_client_options(client).with_retry(retry).with_disable_bulk_delete(true).build()?;
        Ok(Self { s3, prefix: prefix.clone(), origin })
    }

    pub(super) fn objects(&self) -> Arc<dyn ObjectStore> {
        Arc::new(PrefixStore::new(self.s3.clone(), self.prefix.as_str()))
    }

    /// The origin of its signed addresses.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// An object's key within the whole bucket.
    #[must_use]
    pub fn full_key(&self, key: &str) -> String {
        if self.prefix.is_empty() { key.to_owned() } else { format!("{}/{key}", self.prefix) }
    }

    /// The object gets safe headers of its own, because some servers and CDNs ignore those of a signed address.
    pub(super) async fn put(&self, key: &str, file: &Path, media_type: &str) -> Result<(), StorageError> {
        let disposition = if media_type::is_inline(media_type) { "inline" } else { "attachment" };
        let attributes = Attributes::from_iter([
            (Attribute::ContentType, media_type::served_as(media_type).to_owned()),
            (Attribute::ContentDisposition, disposition.to_owned()),
            (Attribute::CacheControl, "max-age=31536000, immutable".to_owned()),
        ]);
        let writer = BufWriter::with_capacity(self.objects(), key.into(), PART_BYTES);
        let mut writer = writer.with_max_concurrency(2).with_attributes(attributes);
        let mut reader = BufReader::with_capacity(1 << 20, tokio::fs::File::open(file).await?);
        if let Err(error) = tokio::io::copy_buf(&mut reader, &mut writer).await {
            // The parts would otherwise stay until the bucket's own rules remove them.
            let _ = writer.abort().await;
            return Err(error.into());
        }
        Ok(writer.shutdown().await?)
    }

    /// An address that takes one `PUT` of exactly this size and type.
    ///
    /// # Errors
    /// [`StorageError`].
    pub async fn sign_put(
        &self,
        key: &str,
        size: u64,
        media_type: &str,
        valid: Duration,
    ) -> Result<String, StorageError> {
        let media_type = HeaderValue::from_str(media_type).map_err(std::io::Error::other)?;
        let options = SignedUrlOptions::new()
            .with_signed_header(HeaderName::from_static("content-length"), size.into())
            .with_signed_header(HeaderName::from_static("content-type"), media_type);
        Ok(self.s3.signed_url_opts(Method::PUT, &self.full_key(key).into(), valid, &options).await?.into())
    }

    /// An address at which the object is served with this `Content-Disposition`.
    ///
    /// # Errors
    /// [`StorageError`].
    pub async fn sign_get(&self, key: &str, disposition: &str, valid: Duration) -> Result<String, StorageError> {
        let options = SignedUrlOptions::new().with_query([("response-content-disposition", disposition)]);
        Ok(self.s3.signed_url_opts(Method::GET, &self.full_key(key).into(), valid, &options).await?.into())
    }
}
