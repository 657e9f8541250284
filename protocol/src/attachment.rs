//! A file that is attached to a message.
//!
//! Events are stored for ever, so an attachment carries everything that a client needs to lay the message out without
//! another request.

use serde::{Deserialize, Serialize};

use crate::ids::FileId;

/// A file that is attached to a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Attachment {
    /// The file.
    pub id: FileId,
    /// The name that its sender gave it. It is for display, and never a path.
    pub name: String,
    /// Its media type, such as `image/png`.
    #[serde(rename = "type")]
    pub media_type: String,
    /// Its size in bytes.
    pub size: u64,
    /// The width of an image or video, in pixels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub width: Option<u32>,
    /// The height of an image or video, in pixels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub height: Option<u32>,
    /// What it shows, for those who cannot see it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub description: Option<String>,
    /// A picture's ThumbHash in base64, to show while the picture loads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub placeholder: Option<String>,
    /// Whether a picture has several frames.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub animated: bool,
    /// Why it cannot be read yet; absent once it can.
    #[serde(default, skip_serializing_if = "FileState::is_ready")]
    pub state: FileState,
}

impl Attachment {
    /// A file that is ready and is no picture.
    #[must_use]
    pub fn new(id: FileId, name: impl Into<String>, media_type: impl Into<String>, size: u64) -> Self {
        Self {
            id,
            name: name.into(),
            media_type: media_type.into(),
            size,
            width: None,
            height: None,
            description: None,
            placeholder: None,
            animated: false,
            state: FileState::Ready,
        }
    }

    /// Whether it is a picture that the node has decoded, and so has variants.
    #[must_use]
    pub fn is_picture(&self) -> bool {
        self.width.is_some() && self.media_type.starts_with("image/")
    }

    /// Its name and description.
    pub fn words(&self) -> impl Iterator<Item = &str> {
        std::iter::once(self.name.as_str()).chain(self.description.as_deref())
    }
}

/// How far a file has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum FileState {
    /// Its bytes have not all arrived.
    Uploading,
    /// Its type and limits are being checked.
    Checking,
    /// The virus scanner has it.
    Scanning,
    /// The virus scanner cannot be reached; the node keeps trying.
    Quarantined,
    /// It is being stored, and a picture's variants are being made.
    Processing,
    /// It can be read.
    #[default]
    Ready,
    /// It was refused or removed, and its bytes are gone.
    Rejected,
}

impl FileState {
    /// Every state.
    pub const ALL: [Self; 7] = [
        Self::Uploading,
        Self::Checking,
        Self::Scanning,
        Self::Quarantined,
        Self::Processing,
        Self::Ready,
        Self::Rejected,
    ];

    /// Its name on the wire and in the store.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Uploading => "uploading",
            Self::Checking => "checking",
            Self::Scanning => "scanning",
            Self::Quarantined => "quarantined",
            Self::Processing => "processing",
            Self::Ready => "ready",
            Self::Rejected => "rejected",
        }
    }

    /// The state with this name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|state| state.as_str() == name)
    }

    /// Whether the file can be read.
    #[must_use]
    pub const fn is_ready(&self) -> bool {
        matches!(self, Self::Ready)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::event::MessageContent;

    #[test]
    fn a_message_keeps_the_details_of_its_files() {
        let files = json!([
            {"id": "0AXS751X00W7C", "name": "tide.png", "type": "image/png", "size": 2048, "width": 64, "height": 48},
            {"id": "0AXS751X00W7D", "name": "notes.txt", "type": "text/plain", "size": 12},
        ]);
        let content: MessageContent = serde_json::from_value(json!({"text": "", "files": files})).expect("content");
        assert_eq!((content.files[0].media_type.as_str(), content.files[1].width), ("image/png", None));
        assert_eq!(serde_json::to_value(&content).expect("plain data")["files"], files);
    }

    #[test]
    fn messages_of_earlier_releases_have_no_files() {
        for stored in [r#"{"text":"hi","files":[]}"#, r#"{"text":"hi"}"#] {
            assert!(serde_json::from_str::<MessageContent>(stored).expect("content").files.is_empty());
        }
    }
}
