//! Builds the storage and the CDN key from the `[files]` settings.

use std::{path::Path, sync::Arc};

use hubbub_base::{
    config::{FileSettings, urls::bucket_of},
    failure::Failure,
};
use hubbub_files::{
    cloudfront::CloudFrontKey,
    storage::{BucketSettings, Credentials, Storage},
};
use hubbub_storage::ErrorChain;

/// The folder for files within a data directory.
pub const FOLDER: &str = "files";

fn credentials(settings: &FileSettings) -> Result<Credentials, Failure> {
    let found = match (settings.access_key.as_str(), settings.secret_key.0.as_str()) {
        ("", "") => Credentials::of_environment(|name| std::env::var(name).ok()),
        ("", _) | (_, "") => None,
        (access_key, secret_key) => Some(Credentials::of_keys(access_key, secret_key)),
    };
    let message = "`files.url` names a bucket: set `files.access_key` and `files.secret_key` too, or set neither and \
                   name an AWS role in the environment (docs/files.md)";
    found.ok_or_else(|| Failure::Usage(message.to_owned()))
}

fn region(settings: &FileSettings) -> String {
    let variables = ["AWS_REGION", "AWS_DEFAULT_REGION"].into_iter().filter_map(|name| std::env::var(name).ok());
    let mut given = std::iter::once(settings.region.clone()).chain(variables);
    given.find(|region| !region.is_empty()).unwrap_or_else(|| "us-east-1".to_owned())
}

/// The storage that `files.url` names.
///
/// # Errors
/// A sentence with the remedy.
pub fn storage(data_dir: &Path, settings: &FileSettings) -> Result<Arc<Storage>, Failure> {
    let own = data_dir.join(FOLDER);
    let opened = match bucket_of(&settings.url) {
        None => Storage::in_folder(if settings.url.is_empty() { &own } else { Path::new(&settings.url) }),
        Some((name, prefix)) => {
            let (endpoint, region) = (settings.endpoint.clone(), region(settings));
            let (name, prefix) = (name.to_owned(), prefix.to_owned());
            let bucket = BucketSettings { name, prefix, endpoint, region, credentials: credentials(settings)? };
            Storage::in_bucket(&bucket, own.join("tmp"))
        }
    };
    let why =
        |error| std::error::Error::source(&error).map(|cause| ErrorChain(cause).to_string()).unwrap_or_default();
    opened.map(Arc::new).map_err(|error| Failure::Usage(format!("`files.url` cannot be used: {}", why(error))))
}

/// The key for CloudFront, if one is set.
///
/// # Errors
/// A sentence with the remedy.
pub fn cloudfront_key(settings: &FileSettings) -> Result<Option<CloudFrontKey>, Failure> {
    let (id, file) = (&settings.cloudfront_key_id, &settings.cloudfront_key_file);
    if id.is_empty() && file.is_empty() {
        return Ok(None);
    }
    if id.is_empty() || file.is_empty() || settings.cdn_url.is_empty() || bucket_of(&settings.url).is_none() {
        let message = "CloudFront needs `files.cloudfront_key_id`, `files.cloudfront_key_file`, `files.cdn_url`, and a \
                       bucket in `files.url`: set all four";
        return Err(Failure::Usage(message.to_owned()));
    }
    let pem = std::fs::read(file).map_err(|error| Failure::unread(Path::new(file), &error))?;
    let wrong =
        || Failure::Usage(format!("{file} holds no private RSA key in PEM: make one with `openssl genrsa 2048`"));
    CloudFrontKey::from_pem(id, &hubbub_textfile::plain(pem)).map(Some).ok_or_else(wrong)
}
