//! A bucket that speaks S3, and the signed requests with which clients reach it themselves.

use std::{path::Path, sync::Arc, time::Duration};

use hubbub_protocol::time::Timestamp;
use object_store::{
    Attribute, Attributes, ClientOptions, ObjectStore, RetryConfig,
    aws::{AmazonS3, AmazonS3Builder},
    buffered::BufWriter,
    prefix::PrefixStore,
    signer::Url,
};
use tokio::io::{AsyncWriteExt, BufReader};

use super::error::StorageError;
use super::presign::{Credentials, Request};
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
    /// The bucket's path at that origin.
    path: String,
    credentials: Credentials,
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
        let url = Url::parse(&endpoint).map_err(std::io::Error::other)?;
        let (origin, path) =
            (url.origin().ascii_serialization(), format!("{}/{name}", url.path().trim_end_matches('/')));
        let credentials =
            Credentials { region: region.clone(), access_key: access_key.clone(), secret_key: secret_key.clone() };
        // With keys given, the library never asks a metadata service for any.
        let builder = AmazonS3Builder::new().with_access_key_id(access_key).with_secret_access_key(secret_key);
        let builder =
            builder.with_bucket_name(name).with_region(region).with_endpoint(endpoint.trim_end_matches('/'));
        let s3 = builder.with_client_options(client).with_retry(retry).with_disable_bulk_delete(true).build()?;
        Ok(Self { s3, prefix: prefix.clone(), origin, path, credentials })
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
    #[must_use]
    pub fn sign_put(&self, key: &str, size: u64, media_type: &str, now: Timestamp, valid: Duration) -> String {
        let size = size.to_string();
        let headers = [("content-length", size.as_str()), ("content-type", media_type), ("host", self.host())];
        self.sign(&Request { method: "PUT", path: &self.path(key), headers: &headers, parameters: &[] }, now, valid)
    }

    /// An address at which the object is served with this `Content-Disposition`.
    #[must_use]
    pub fn sign_get(&self, key: &str, disposition: &str, now: Timestamp, valid: Duration) -> String {
        let (headers, parameters) = (&[("host", self.host())], &[("response-content-disposition", disposition)]);
        self.sign(&Request { method: "GET", path: &self.path(key), headers, parameters }, now, valid)
    }

    fn host(&self) -> &str {
        self.origin.rsplit('/').next().unwrap_or_default()
    }

    /// Names of buckets, prefixes and keys have no character that needs encoding.
    fn path(&self, key: &str) -> String {
        format!("{}/{}", self.path, self.full_key(key))
    }

    fn sign(&self, request: &Request<'_>, now: Timestamp, valid: Duration) -> String {
        format!("{}{}?{}", self.origin, request.path, self.credentials.query(request, now, valid))
    }
}
