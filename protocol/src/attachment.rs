//! A file that is attached to a message.
//!
//! Events are stored for ever, so an attachment carries everything that a client needs to lay the message out without
//! another request.

use serde::{Deserialize, Serialize};

use crate::{
    error::Refusal,
    ids::FileId,
    limits::{VOICE_MS_MAX, WAVEFORM_MAX},
};

/// A file that is attached to a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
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
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub width: Option<u32>,
    /// The height of an image or video, in pixels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub height: Option<u32>,
    /// What it shows, for those who cannot see it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub description: Option<String>,
    /// A picture's ThumbHash in base64, to show while the picture loads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub placeholder: Option<String>,
    /// Whether a picture has several frames.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub animated: bool,
    /// Why it cannot be read yet; absent once it can.
    #[serde(default, skip_serializing_if = "FileState::is_ready")]
    pub state: FileState,
    /// Present if it is a voice message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub voice: Option<Voice>,
}

/// What a player shows of a voice message before it loads the audio, as the recording client measured it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Voice {
    /// Its length, at most 20 minutes.
    pub duration_ms: u32,
    /// Its loudness over time: at most 64 values from 0 to 255.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub waveform: Vec<u8>,
}

impl Voice {
    /// The same, if it is within the limits.
    ///
    /// # Errors
    /// `bad_request`.
    pub fn checked(self) -> Result<Self, Refusal> {
        if !(1..=VOICE_MS_MAX).contains(&self.duration_ms) {
            let message =
                format!("`duration_ms` must be from 1 to {VOICE_MS_MAX}: send a longer recording as a file");
            return Err(Refusal::field("voice.duration_ms", message));
        }
        if self.waveform.len() > WAVEFORM_MAX {
            return Err(Refusal::field("voice.waveform", format!("`waveform` has at most {WAVEFORM_MAX} values")));
        }
        Ok(self)
    }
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
            voice: None,
        }
    }

    /// Whether it is a picture that the node has decoded, and so has variants.
    #[must_use]
    pub fn is_picture(&self) -> bool {
        self.width.is_some() && self.media_type.starts_with("image/")
    }

    /// The same without `voice`, unless its content is audio. Earlier releases took recordings for video.
    #[must_use]
    pub fn with_voice_only_if_audio(self) -> Self {
        let is_audio =
            self.media_type.starts_with("audio/") || matches!(&*self.media_type, "video/webm" | "video/mp4");
        Self { voice: self.voice.filter(|_| is_audio), ..self }
    }

    /// Its name and description.
    pub fn words(&self) -> impl Iterator<Item = &str> {
        std::iter::once(self.name.as_str()).chain(self.description.as_deref())
    }
}

/// The processing state of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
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
    fn message_keeps_file_details() {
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
