//! An S3 bucket, and presigned requests for direct access by clients.

use std::{path::Path, sync::Arc, time::Duration};

use hubbub_protocol::time::Timestamp;
use object_store::{
    Attribute, Attributes, ClientOptions, ObjectStore, RetryConfig,
    aws::{AmazonS3, AwsCredential},
    buffered::BufWriter,
    prefix::PrefixStore,
    signer::Url,
};
use tokio::io::{AsyncWriteExt, BufReader};

use super::{credentials::Credentials, error::StorageError, presign::Request};
use crate::media_type;

/// The size of the parts in which the node uploads; S3 wants at least 5 MiB.
const PART_BYTES: usize = 8 << 20;

/// How to reach a bucket.
#[derive(Debug, Clone)]
pub struct BucketSettings {
    pub name: String,
    /// The key prefix; may be empty.
    pub prefix: String,
    /// The server's address; empty for Amazon's.
    pub endpoint: String,
    pub region: String,
    /// Where its keys come from.
    pub credentials: Credentials,
}

pub struct Bucket {
    s3: AmazonS3,
    prefix: String,
    origin: String,
    /// The bucket's path at that origin.
    path: String,
    region: String,
}

/// The library's `Debug` output would reveal the credentials.
impl std::fmt::Debug for Bucket {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Bucket").field("path", &self.path).finish_non_exhaustive()
    }
}

impl Bucket {
    pub(super) fn new(settings: &BucketSettings) -> Result<Self, StorageError> {
        // Fails if the program has installed it already.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let BucketSettings { name, prefix, endpoint, region, credentials } = settings;
        // A download lasts as long as its reader needs, so there is only an idle timeout.
        let client = ClientOptions::new().with_allow_http(true).with_timeout_disabled();
        let client = client.with_read_timeout(Duration::from_secs(60));
        let retry =
            RetryConfig { max_retries: 2, retry_timeout: Duration::from_secs(10), ..RetryConfig::default() };
        let endpoint =
            if endpoint.is_empty() { format!("https://s3.{region}.amazonaws.com") } else { endpoint.clone() };
        let url = Url::parse(&endpoint).map_err(std::io::Error::other)?;
        let (origin, path) =
            (url.origin().ascii_serialization(), format!("{}/{name}", url.path().trim_end_matches('/')));
        let builder = credentials.builder();
        let builder =
            builder.with_bucket_name(name).with_region(region).with_endpoint(endpoint.trim_end_matches('/'));
        let s3 = builder.with_client_options(client).with_retry(retry).with_disable_bulk_delete(true).build()?;
        Ok(Self { s3, prefix: prefix.clone(), origin, path, region: region.clone() })
    }

    /// The current keys. Those of a role are cached, and renewed five minutes before they expire.
    async fn keys(&self) -> Result<Arc<AwsCredential>, StorageError> {
        self.s3.credentials().get_credential().await.map_err(StorageError::no_keys)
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
        // Fetch credentials first, so that their failure is not mistaken for the bucket's.
        self.keys().await?;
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
    /// The role's credentials cannot be fetched.
    pub async fn sign_put(
        &self,
        key: &str,
        size: u64,
        media_type: &str,
        now: Timestamp,
        valid: Duration,
    ) -> Result<String, StorageError> {
        let size = size.to_string();
        let headers = [("content-length", size.as_str()), ("content-type", media_type), ("host", self.host())];
        self.sign(&Request { method: "PUT", path: &self.path(key), headers: &headers, parameters: &[] }, now, valid)
            .await
    }

    /// An address at which the object is served with this `Content-Disposition`.
    ///
    /// # Errors
    /// The role's credentials cannot be fetched.
    pub async fn sign_get(
        &self,
        key: &str,
        disposition: &str,
        now: Timestamp,
        valid: Duration,
    ) -> Result<String, StorageError> {
        let (headers, parameters) = (&[("host", self.host())], &[("response-content-disposition", disposition)]);
        self.sign(&Request { method: "GET", path: &self.path(key), headers, parameters }, now, valid).await
    }

    fn host(&self) -> &str {
        self.origin.rsplit('/').next().unwrap_or_default()
    }

    /// Names of buckets, prefixes and keys have no character that needs encoding.
    fn path(&self, key: &str) -> String {
        format!("{}/{}", self.path, self.full_key(key))
    }

    async fn sign(&self, request: &Request<'_>, now: Timestamp, valid: Duration) -> Result<String, StorageError> {
        let query = request.query(&*self.keys().await?, &self.region, now, valid);
        Ok(format!("{}{}?{query}", self.origin, request.path))
    }
}

#[cfg(test)]
mod tests {
    use tokio::{io::AsyncBufReadExt, net::TcpListener};

    use super::*;

    /// A bucket with the role of an instance, whose metadata service is a mock that answers with `status`.
    async fn with_role(status: u16) -> Bucket {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let mock = format!("http://{}", listener.local_addr().expect("an address"));
        tokio::spawn(async move {
            let keys = r#"{"AccessKeyId":"ASIA1","SecretAccessKey":"s","Token":"a/b","Expiration":"2999-01-01T00:00:00Z"}"#;
            while let Ok((mut stream, _)) = listener.accept().await {
                let (mut reader, mut head) = (BufReader::new(&mut stream), String::new());
                while reader.read_line(&mut head).await.is_ok_and(|length| length > 2) {}
                let body = if head.contains("security-credentials/chat") { keys } else { "chat" };
                let head = format!("HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {}", body.len());
                let _ = stream.write_all(format!("{head}\r\n\r\n{body}").as_bytes()).await;
            }
        });
        let variable = |name: &str| (name == "AWS_EC2_METADATA_SERVICE_ENDPOINT").then(|| mock.clone());
        let credentials = Credentials::of_environment(variable).expect("a source");
        let (name, region) = ("files".to_owned(), "north".to_owned());
        Bucket::new(&BucketSettings { name, prefix: String::new(), endpoint: mock, region, credentials })
            .expect("a bucket")
    }

    #[tokio::test]
    async fn url_is_signed_with_role_keys_and_token() {
        let sign = async |status| {
            with_role(status).await.sign_get("a", "inline", Timestamp(0), Duration::from_secs(60)).await
        };
        let url = sign(200).await.expect("an address");
        assert!(url.contains("X-Amz-Credential=ASIA1%2F"), "{url}");
        assert!(url.contains("X-Amz-Expires=60&X-Amz-Security-Token=a%2Fb&X-Amz-SignedHeaders=host"), "{url}");
        assert!(sign(404).await.expect_err("no keys").to_string().contains("AWS role"));
    }
}
