//! The files of an export, as converters see them, and why a conversion fails.

use std::{
    borrow::Cow,
    cell::RefCell,
    collections::HashSet,
    fmt::Display,
    io::{self, BufRead, BufReader, Read},
};

use hubbub_textfile::Decoder;

/// Why an export cannot be converted: one sentence with a remedy.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct ConvertError(pub String);

impl ConvertError {
    /// A file of the export cannot be read to its end.
    pub(crate) fn damaged(file: &str, why: &dyn Display) -> Self {
        Self(format!("`{file}` is cut off or damaged ({why}): download or make the export again"))
    }

    /// A temporary file cannot be written.
    pub(crate) fn disk(error: &io::Error) -> Self {
        Self(format!("cannot write a temporary file ({error}): free up disk space, and import again"))
    }
}

/// The files of an export. A name is a key with `/` between its parts, and never a path.
pub trait ExportFiles {
    /// The sorted names of the files that may hold messages or lists.
    fn names(&self) -> &[String];

    /// The size of a file, if the export has it.
    fn size(&self, name: &str) -> Option<u64>;

    /// The bytes of a file.
    ///
    /// # Errors
    /// When it is missing or cannot be read.
    fn open(&self, name: &str) -> io::Result<Box<dyn Read>>;
}

/// Tracks which files are opened, so that unread ones can be reported.
pub(super) struct Tracked<'a> {
    files: &'a dyn ExportFiles,
    opened: RefCell<HashSet<String>>,
}

impl<'a> Tracked<'a> {
    pub(super) fn new(files: &'a dyn ExportFiles) -> Self {
        Self { files, opened: RefCell::default() }
    }

    pub(super) fn unread(&self) -> Vec<String> {
        let opened = self.opened.borrow();
        self.names().iter().filter(|name| !opened.contains(*name)).cloned().collect()
    }
}

impl ExportFiles for Tracked<'_> {
    fn names(&self) -> &[String] {
        self.files.names()
    }

    fn size(&self, name: &str) -> Option<u64> {
        self.files.size(name)
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn Read>> {
        self.opened.borrow_mut().insert(name.to_owned());
        self.files.open(name)
    }
}

/// A file as UTF-8 text, as far as its encoding can be told from its first bytes.
pub(crate) fn text_of(files: &dyn ExportFiles, name: &str) -> Result<Box<dyn BufRead>, ConvertError> {
    let bytes = files.open(name).map_err(|error| ConvertError::damaged(name, &error))?;
    Ok(Box::new(BufReader::with_capacity(32 * 1024, Decoder::new(bytes))))
}

/// Text that is not UTF-8 is read as Windows-1252, as older clients and editors wrote it.
pub(crate) fn decoded(bytes: &[u8]) -> Cow<'_, str> {
    str::from_utf8(bytes)
        .map_or_else(|_| encoding_rs::WINDOWS_1252.decode_without_bom_handling(bytes).0, Cow::Borrowed)
}

/// The folder of a name, with its `/`, and the rest.
pub(crate) fn split_name(name: &str) -> (&str, &str) {
    name.split_at(name.rfind('/').map_or(0, |slash| slash + 1))
}

/// A file's name without its folder and its extension.
pub(crate) fn stem_of(name: &str) -> &str {
    let file = split_name(name).1;
    file.rsplit_once('.').map_or(file, |(stem, _)| stem)
}

/// The names that begin with `prefix`.
pub(crate) fn below<'a>(files: &'a dyn ExportFiles, prefix: &str) -> &'a [String] {
    let names = &files.names()[files.names().partition_point(|name| name.as_str() < prefix)..];
    &names[..names.partition_point(|name| name.starts_with(prefix))]
}

/// Whether the exporter of a single `file` may have put its attachments, avatars and emoji in the `folder` beside it.
pub(crate) fn is_media_of(file: &str, folder: &str) -> bool {
    const COMMON: [&str; 9] = [
        "media",
        "_media",
        "__uploads",
        "attachments",
        "bulk-export-attachments",
        "data",
        "exported_emoji",
        "files",
        "images",
    ];
    const TELEGRAM: [&str; 7] =
        ["chats", "contacts", "photos", "round_video_messages", "stickers", "video_files", "voice_messages"];
    COMMON.contains(&folder) || folder.ends_with("_Files") || file == "result.json" && TELEGRAM.contains(&folder)
}

/// Whether the file is in a folder that some exporter uses for uploads.
pub(crate) fn is_media(name: &str) -> bool {
    split_name(name).0.split('/').any(|folder| {
        is_media_of("result.json", folder)
            || ["audio", "avatars", "emoji", "uploads", "videos"].contains(&folder)
            || folder.ends_with(".chunks.bson")
    })
}
