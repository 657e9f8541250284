//! The keys of objects. Their layout is a stored format.

use hubbub_protocol::ids::{FileId, NodeId};

use crate::job::Variant;

/// The prefix of uploads, which are never served.
pub const UPLOADS: &str = "uploads";

/// The prefix of checked content and its variants.
pub const CONTENT: &str = "content";

/// The prefix of one upload's parts.
#[must_use]
pub fn upload(file: FileId) -> String {
    format!("{UPLOADS}/{file}")
}

/// A part of an upload, counted from 1. Part 0 is the whole file.
#[must_use]
pub fn part(file: FileId, number: u64) -> String {
    format!("{UPLOADS}/{file}/{number}")
}

/// The upload that a key belongs to.
#[must_use]
pub fn upload_of(key: &str) -> Option<FileId> {
    key.strip_prefix(UPLOADS)?.split('/').nth(1)?.parse().ok()
}

/// Content, by its SHA-256 in hexadecimal.
#[must_use]
pub fn content(sha256: &str) -> String {
    format!("{CONTENT}/{}/{sha256}", sha256.get(..2).unwrap_or_default())
}

/// A variant of a picture.
#[must_use]
pub fn variant(sha256: &str, variant: Variant) -> String {
    format!("{}.{}.webp", content(sha256), variant.as_str())
}

/// The SHA-256 in the key of content or of a variant.
#[must_use]
pub fn sha256_in(key: &str) -> Option<&str> {
    key.rsplit('/').next()?.split('.').next().filter(|name| is_sha256(name))
}

/// Whether `text` is a SHA-256 in lower-case hexadecimal.
#[must_use]
pub fn is_sha256(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
}

/// The object that a member of a cluster writes, so that the others can tell whether they see the same storage.
#[must_use]
pub fn marker(node: NodeId) -> String {
    format!("nodes/{node}")
}

pub(super) fn probe(name: u64) -> String {
    format!("{UPLOADS}/probe-{name}")
}

/// Whether a key is that of a probe, which a crash has left behind.
#[must_use]
pub fn is_probe(key: &str) -> bool {
    key.strip_prefix(UPLOADS).is_some_and(|name| name.starts_with("/probe-"))
}
