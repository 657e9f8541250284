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
