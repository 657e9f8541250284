//! Requests to the decoding process, and their results.

use serde::{Deserialize, Serialize};

/// A smaller version of a picture, as WebP.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Variant {
    /// For avatars and emoji.
    Small,
    /// For messages.
    Medium,
    /// For a whole screen.
    Large,
    /// The first frame of `Medium`, for reduced motion.
    Still,
}

impl Variant {
    pub const ALL: [Self; 4] = [Self::Small, Self::Medium, Self::Large, Self::Still];

    /// Its name in addresses and keys.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Small => "small",
            Self::Medium => "medium",
            Self::Large => "large",
            Self::Still => "still",
        }
    }

    /// Its longer side in pixels. Animations stay smaller, because every frame costs time and bytes.
    #[must_use]
    pub const fn side(self, is_animated: bool) -> u32 {
        match self {
            Self::Small => 160,
            Self::Medium | Self::Large if is_animated => 480,
            Self::Medium | Self::Still => 960,
            Self::Large => 2_048,
        }
    }
}

/// One run of the decoding process, which reads one file and may write another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Job {
    /// Determines the type and checks the limits, from headers alone.
    Inspect,
    /// Writes the picture upright and without metadata.
    Clean,
    /// Writes a variant of a cleaned picture.
    Resize(Variant),
    /// Unpacks an archive, without writing it, to see whether it stays within a virus scanner's limits.
    Unpack {
        /// The size of the largest entry that the scanner reads.
        entry_bytes: u64,
    },
}

/// What a job has found.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Findings {
    /// The file's media type.
    pub media_type: String,
    /// A picture's width and height when it is upright.
    pub dimensions: Option<(u32, u32)>,
    /// Whether a picture has several frames.
    pub animated: bool,
    /// A ThumbHash in base64, from [`Job::Resize`].
    pub placeholder: Option<String>,
    /// Whether an archive exceeds the limits of [`Job::Unpack`].
    pub holds_too_much: bool,
}

/// Why a job has no result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum JobError {
    /// The file is at fault. Holds a sentence for its uploader.
    #[error("{0}")]
    Rejected(String),
    /// The machine is at fault, so another attempt may succeed.
    #[error("the decoding process failed: {0}")]
    Failed(String),
}

impl JobError {
    pub(crate) fn damaged() -> Self {
        Self::Rejected("this picture is damaged or cut off: save it again, or send it in a ZIP archive".to_owned())
    }
}

impl From<std::io::Error> for JobError {
    fn from(error: std::io::Error) -> Self {
        Self::Failed(error.to_string())
    }
}
