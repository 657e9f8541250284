//! Files: uploading them, their state, and the rules and quotas that limit them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{
    attachment::{Attachment, FileState, Voice},
    error::{ErrorCode, Refusal},
    file_name::has_extension,
    file_types,
    ids::{FileId, RoomId, UserId},
    limits::FILE_RULES_MAX,
    time::Timestamp,
};

/// `POST /v1/files`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateFile {
    /// The name to show.
    pub name: String,
    /// The media type that the upload will be sent with. The file's own type is determined from its content.
    #[serde(default, rename = "type")]
    pub media_type: String,
    /// Its size in bytes.
    pub size: u64,
    /// What it shows, at most 1,500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// The room that it is meant for. Rights and the community's quota are then checked before the upload.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub room: Option<RoomId>,
    /// Makes it a voice message, if it turns out to be audio.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub voice: Option<Voice>,
}

/// A signed request that needs no other credentials.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignedRequest {
    /// Its address, which may be relative to the node's.
    pub url: String,
    /// Its method.
    pub method: String,
    /// The headers to send.
    pub headers: BTreeMap<String, String>,
}

/// One part of an upload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct UploadPart {
    /// Where in the file it starts.
    pub offset: u64,
    /// Its size in bytes.
    pub size: u64,
    /// The request that takes it.
    pub upload: SignedRequest,
}

/// Where to send a file's bytes: all at once, or in parts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct UploadSlot {
    /// The file.
    pub id: FileId,
    /// The request that takes the whole file.
    pub upload: SignedRequest,
    /// For a file above 8 MiB, the parts that have not arrived yet. They may be sent in any order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub parts: Option<Vec<UploadPart>>,
    /// When the signatures expire.
    pub expires_at: Timestamp,
}

/// A file and its state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct File {
    /// Its id.
    pub id: FileId,
    /// Who uploaded it.
    pub by: UserId,
    /// The name to show.
    pub name: String,
    /// Its media type: as announced until it has been checked, and then as its content says.
    #[serde(rename = "type")]
    pub media_type: String,
    /// Its size in bytes.
    pub size: u64,
    /// Its processing state.
    pub state: FileState,
    /// Why it is rejected or delayed, in one sentence.
    pub reason: Option<String>,
    /// What it shows.
    pub description: Option<String>,
    /// A picture's width in pixels.
    pub width: Option<u32>,
    /// A picture's height in pixels.
    pub height: Option<u32>,
    /// When its upload began.
    pub created_at: Timestamp,
}

/// `PATCH /v1/files/{id}`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UpdateFile {
    /// What it shows; empty for no description.
    pub description: String,
}

/// A signed address of a file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FileLink {
    /// The address, which may be relative to the node's.
    pub url: String,
    /// When it expires, at most a minute from now.
    pub expires_at: Timestamp,
}

/// How much room the files of a person or community take.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FileUsage {
    /// The bytes in use.
    pub used: u64,
    /// The bytes allowed; null for no limit.
    pub quota: Option<u64>,
    /// The size of the largest file that is accepted.
    pub size_max: u64,
}

/// The types of files that a community accepts. Each entry is a media type (`application/pdf`), a family (`image/*`) or
/// an extension (`.exe`).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default, deny_unknown_fields)]
pub struct FileRules {
    /// Unless it is empty, a file must match one of these.
    pub allowed: Vec<String>,
    /// A file must match none of these.
    pub denied: Vec<String>,
}

impl FileRules {
    /// The rules in lower case, with `exe` and `*.exe` read as `.exe`.
    ///
    /// # Errors
    /// `bad_request`.
    pub fn checked(&self) -> Result<Self, Refusal> {
        Ok(Self { allowed: checked_list("allowed", &self.allowed)?, denied: checked_list("denied", &self.denied)? })
    }

    /// Checks a file against the rules.
    ///
    /// # Errors
    /// `file_rejected`.
    pub fn admit(&self, file: &Attachment) -> Result<(), Refusal> {
        let matches = |rule: &String| {
            if rule.starts_with('.') { has_extension(&file.name, rule) } else { file_types::matches(file, rule) }
        };
        // Earlier releases took voice messages for video, so communities have allowed them as `video/webm`.
        let container = file.media_type.strip_prefix("audio/").filter(|_| file.voice.is_some());
        let allows =
            |rule: &String| matches(rule) || container.is_some() && rule.strip_prefix("video/") == container;
        let why = match self.denied.iter().find(|rule| matches(rule)) {
            Some(rule) => format!("does not accept {rule}"),
            None if self.allowed.is_empty() || self.allowed.iter().any(allows) => return Ok(()),
            None => format!("accepts only {}", self.allowed.join(", ")),
        };
        let message = format!("this community {why}: send the message without {}", file.name);
        Err(Refusal { field: Some("files".to_owned()), ..Refusal::new(ErrorCode::FileRejected, message) })
    }
}

/// Whether `text` has the form `type/subtype`, in lower case.
#[must_use]
pub fn is_media_type(text: &str) -> bool {
    text.split_once('/').is_some_and(|(family, kind)| is_token(family) && is_token(kind))
}

fn is_token(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"+-._".contains(&byte);
    (1..=100).contains(&text.len()) && text.bytes().all(is_plain)
}

fn checked_list(field: &str, rules: &[String]) -> Result<Vec<String>, Refusal> {
    if rules.len() > FILE_RULES_MAX {
        return Err(Refusal::field(field, format!("`{field}` has at most {FILE_RULES_MAX} entries")));
    }
    let checked = |rule: &String| {
        let rule = rule.trim().to_lowercase();
        let extension = rule.trim_start_matches(['*', '.']);
        if is_media_type(&rule) || rule.strip_suffix("/*").is_some_and(is_token) {
            Ok(rule)
        } else if is_token(extension) {
            Ok(format!(".{extension}"))
        } else {
            Err(Refusal::field(field, "write each type as `application/pdf`, `image/*` or `.exe`"))
        }
    };
    rules.iter().map(checked).collect()
}
