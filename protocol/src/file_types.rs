//! The media types that a community's rules match a file by.
//!
//! A file's content gives its type, but cannot tell a CSV file from other text. For such formats the extension decides,
//! provided that the content fits. Many types also have a second name in common use.

use crate::{attachment::Attachment, file_name::has_extension};

const TEXT: &[&str] = &["text/"];
const ZIP: &[&str] = &["application/zip"];
/// Office files are recognised only if their parts come in the usual order.
const OLE: &[&str] = &["application/x-ole-storage", "application/msword"];
const OGG: &[&str] = &["audio/ogg"];

/// A type, its extensions, and how the type of its content begins.
const BY_EXTENSION: [(&str, &[&str], &[&str]); 29] = [
    ("text/csv", &[".csv"], TEXT),
    ("text/tab-separated-values", &[".tsv"], TEXT),
    ("text/markdown", &[".md", ".markdown"], TEXT),
    ("text/calendar", &[".ics"], TEXT),
    ("text/vcard", &[".vcf"], TEXT),
    ("text/vtt", &[".vtt"], TEXT),
    ("text/css", &[".css"], TEXT),
    ("text/html", &[".html", ".htm"], TEXT),
    ("text/xml", &[".xml"], TEXT),
    ("text/javascript", &[".js", ".mjs"], TEXT),
    ("text/x-python", &[".py"], TEXT),
    ("text/x-shellscript", &[".sh"], TEXT),
    ("application/json", &[".json"], TEXT),
    ("application/yaml", &[".yaml", ".yml"], TEXT),
    ("application/toml", &[".toml"], TEXT),
    ("application/sql", &[".sql"], TEXT),
    ("application/gpx+xml", &[".gpx"], TEXT),
    ("message/rfc822", &[".eml"], TEXT),
    ("application/java-archive", &[".jar"], ZIP),
    ("application/vnd.android.package-archive", &[".apk"], ZIP),
    ("application/vnd.openxmlformats-officedocument.wordprocessingml.document", &[".docx"], ZIP),
    ("application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", &[".xlsx"], ZIP),
    ("application/vnd.openxmlformats-officedocument.presentationml.presentation", &[".pptx"], ZIP),
    ("application/msword", &[".doc"], OLE),
    ("application/vnd.ms-excel", &[".xls"], OLE),
    ("application/vnd.ms-powerpoint", &[".ppt"], OLE),
    ("application/x-msi", &[".msi"], OLE),
    ("audio/opus", &[".opus"], OGG),
    ("video/ogg", &[".ogv"], OGG),
];

/// Another name of a type, and the name that files get here.
const ALIASES: [(&str, &str); 26] = [
    ("image/jpg", "image/jpeg"),
    ("image/heic", "image/heif"),
    ("image/x-icon", "image/vnd.microsoft.icon"),
    ("audio/mp3", "audio/mpeg"),
    ("audio/m4a", "audio/mp4"),
    ("audio/x-m4a", "audio/mp4"),
    ("audio/x-flac", "audio/flac"),
    ("audio/x-wav", "audio/wav"),
    ("audio/aiff", "audio/x-aiff"),
    ("video/x-m4v", "video/mp4"),
    ("video/matroska", "video/x-matroska"),
    ("font/woff", "application/font-woff"),
    ("font/woff2", "application/font-woff"),
    ("font/ttf", "application/font-sfnt"),
    ("font/otf", "application/font-sfnt"),
    ("text/rtf", "application/rtf"),
    ("text/yaml", "application/yaml"),
    ("application/x-yaml", "application/yaml"),
    ("application/xml", "text/xml"),
    ("application/javascript", "text/javascript"),
    ("application/x-sh", "text/x-shellscript"),
    ("application/x-gzip", "application/gzip"),
    ("application/x-zip-compressed", "application/zip"),
    ("application/x-rar-compressed", "application/vnd.rar"),
    ("application/x-msdownload", "application/vnd.microsoft.portable-executable"),
    ("application/x-dosexec", "application/vnd.microsoft.portable-executable"),
];

/// Whether a file is of the type `rule`, or of a family such as `image/*`.
#[must_use]
pub fn matches(file: &Attachment, rule: &str) -> bool {
    let fits = |(_, extensions, contents): &&(&str, &[&str], &[&str])| {
        contents.iter().any(|content| file.media_type.starts_with(content))
            && extensions.iter().any(|extension| has_extension(&file.name, extension))
    };
    let has = |pattern: &str| {
        file.media_type == pattern || BY_EXTENSION.iter().filter(fits).any(|(name, ..)| *name == pattern)
    };
    match rule.strip_suffix('*') {
        // Content detection never yields a `font/` type.
        Some("font/") => file.media_type.starts_with("application/font-"),
        Some(family) => {
            file.media_type.starts_with(family)
                || BY_EXTENSION.iter().filter(fits).any(|(name, ..)| name.starts_with(family))
        }
        None => has(ALIASES.iter().find(|(alias, _)| *alias == rule).map_or(rule, |(_, name)| name)),
    }
}

/// The types that rules can name beyond those that content detection yields.
pub fn named() -> impl Iterator<Item = &'static str> {
    BY_EXTENSION.iter().map(|(name, ..)| *name).chain(ALIASES.iter().map(|(alias, _)| *alias))
}
