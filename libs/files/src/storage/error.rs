//! Failures of the file storage, each with a sentence that an uploader can be shown.

use std::{error::Error, io};

const MISSING: &str = "the file storage does not have this file: ask the operator to check `files.url`";
const FULL: &str = "the file storage is full: ask the operator to free up space";
const KEYS: &str = "the file storage refuses the server's keys: ask the operator to check `files.access_key`, \
                    `files.secret_key` and `files.region`";
const REGION: &str =
    "the bucket is not in the region that `files.region` or AWS_REGION names: ask the operator to correct that";
const ROLE: &str =
    "the server gets no keys for the file storage from its AWS role: ask the operator to run `hubbub doctor`";
const CLOCK: &str = "the clocks of the server and the file storage differ: ask the operator to set them right";
const NO_BUCKET: &str =
    "the file storage has no such bucket: ask the operator to create it, or to correct `files.url`";
const READ_ONLY: &str = "the server may not write to the folder for files: ask the operator to allow it";
const UNREACHABLE: &str = "the file storage does not answer: try again, or ask the operator to run `hubbub doctor`";

/// Maps S3 errors to our messages. The keys come last, because other causes also match a refusal.
const CAUSES: [(&str, &[&str]); 5] = [
    (CLOCK, &["RequestTimeTooSkewed", "RequestExpired", "Request has expired", "not yet valid", "not valid yet"]),
    (FULL, &["507 Insufficient", "QuotaExceeded", "StorageFull", "cap exceeded", "no space left"]),
    (
        REGION,
        &["redirect without LOCATION", "PermanentRedirect", "IllegalLocationConstraint", "is wrong; expecting"],
    ),
    (NO_BUCKET, &["NoSuchBucket"]),
    (
        KEYS,
        &[
            "InvalidAccessKeyId",
            "SignatureDoesNotMatch",
            "AuthorizationHeader",
            "403 Forbidden",
            "401 Unauthorized",
        ],
    ),
];

/// A failure of the file storage.
#[derive(Debug, thiserror::Error)]
#[error("{sentence}")]
pub struct StorageError {
    sentence: &'static str,
    source: Box<dyn Error + Send + Sync>,
}

impl StorageError {
    /// The error for a full disk.
    #[must_use]
    pub fn full() -> Self {
        io::Error::from(io::ErrorKind::StorageFull).into()
    }

    pub(super) fn no_keys(error: object_store::Error) -> Self {
        Self { sentence: ROLE, source: error.into() }
    }

    /// The message for operators: includes the start of the cause, and omits the advice to contact an operator.
    #[must_use]
    pub fn for_operators(&self) -> String {
        let what = self.sentence.split(':').next().unwrap_or_default();
        format!("{what} ({:.300})", self.source.to_string().split_whitespace().collect::<Vec<_>>().join(" "))
    }

    /// Whether the object is not there.
    #[must_use]
    pub fn is_missing(&self) -> bool {
        self.sentence == MISSING
    }
}

impl From<object_store::Error> for StorageError {
    fn from(error: object_store::Error) -> Self {
        let text = error.to_string();
        let cause = CAUSES.iter().find(|(_, signs)| signs.iter().any(|sign| text.contains(sign)));
        let otherwise = if matches!(error, object_store::Error::NotFound { .. }) { MISSING } else { UNREACHABLE };
        Self { sentence: cause.map_or(otherwise, |(sentence, _)| sentence), source: error.into() }
    }
}

impl From<io::Error> for StorageError {
    fn from(error: io::Error) -> Self {
        use io::ErrorKind::{
            FileTooLarge, NotFound, PermissionDenied, QuotaExceeded, ReadOnlyFilesystem, StorageFull,
        };
        let error = match error.downcast::<Self>() {
            Ok(own) => return own,
            Err(error) => error,
        };
        let error = match error.downcast::<object_store::Error>() {
            Ok(inner) => return inner.into(),
            Err(error) => error,
        };
        let sentence = match error.kind() {
            NotFound => MISSING,
            StorageFull | QuotaExceeded | FileTooLarge => FULL,
            PermissionDenied | ReadOnlyFilesystem => READ_ONLY,
            _ => UNREACHABLE,
        };
        Self { sentence, source: error.into() }
    }
}
