//! The uploaded files that a backup references, and the source of their content.

use std::{collections::BTreeMap, fmt::Debug, io};

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::stream::BoxStream;
use serde::{Deserialize, Serialize};

use crate::transfer::{cell::Cell, tables::TABLES};

/// The table that references content.
pub(super) const TABLE: &str = "file";

/// The content of one or more ready files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedContent {
    /// Its SHA-256 in hexadecimal.
    pub sha256: String,
    /// Its size in bytes.
    pub size: u64,
    /// Its media type.
    #[serde(rename = "type")]
    pub media_type: String,
    /// Whether the file storage did not have it when the backup was made.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub missing: bool,
}

/// The result of looking up a file's content.
pub enum Content {
    /// Its bytes, in chunks of at most a few MiB.
    Bytes(BoxStream<'static, io::Result<Bytes>>),
    /// Only its name: the bytes stay in the file storage, or the file was deleted after the snapshot.
    Named,
    /// The file storage should have it, and does not.
    Missing,
}

impl Debug for Content {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Bytes(_) => "Bytes",
            Self::Named => "Named",
            Self::Missing => "Missing",
        })
    }
}

/// Where a backup gets the bytes of files.
#[async_trait]
pub trait ContentSource: Send + Sync + Debug {
    /// Looks for this content in the file storage.
    ///
    /// # Errors
    /// The storage cannot be read.
    async fn read(&self, named: &NamedContent) -> io::Result<Content>;
}

/// Adds the content of a row of [`TABLE`] to `all`, if its file is ready.
pub(super) fn note(row: &[Cell], all: &mut BTreeMap<String, (u64, String)>) {
    let columns = TABLES.iter().find(|table| table.name == TABLE).map_or(&[][..], |table| table.columns);
    let cell = |name: &str| row.get(columns.iter().position(|(column, _)| *column == name)?);
    if let [
        Some(Cell::Text(Some(state))),
        Some(Cell::Text(Some(sha256))),
        Some(Cell::Number(Some(size))),
        Some(Cell::Text(Some(media_type))),
    ] = ["state", "sha256", "size", "media_type"].map(cell)
        && state == "ready"
    {
        all.insert(sha256.clone(), (size.cast_unsigned(), media_type.clone()));
    }
}
