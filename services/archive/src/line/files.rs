//! Files in an archive: a message names them by hash, and lines of their own hold their bytes.

use base64::{Engine, engine::general_purpose::STANDARD};
use hubbub_protocol::attachment::{Attachment, Voice};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error};

/// The bytes of one content line: 1 MiB in base64.
pub(crate) const PIECE_BYTES: u64 = 768 * 1024;

/// A file of a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LineFile {
    pub name: String,
    /// Its media type, for readers of the archive; an import determines it again.
    #[serde(default, rename = "type")]
    pub media_type: String,
    /// Its size in bytes, likewise.
    #[serde(default)]
    pub size: u64,
    /// The SHA-256 of its content.
    #[serde(deserialize_with = "sha256")]
    pub sha256: String,
    /// Alternative text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// Its length and waveform, if it is a voice message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub voice: Option<Voice>,
    /// The attachment that an import has created from it.
    #[serde(skip)]
    pub stored: Option<Attachment>,
}

/// A piece of a file's content. The pieces of one file come in order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ContentLine {
    /// The SHA-256 of the whole content.
    #[serde(deserialize_with = "sha256")]
    pub sha256: String,
    /// Where in the content the piece starts.
    #[serde(default)]
    pub offset: u64,
    /// Its bytes, written in base64.
    #[serde(serialize_with = "to_base64", deserialize_with = "from_base64")]
    pub data: Vec<u8>,
}

/// Accepts only hexadecimal digits, because imports use the hash as a file name.
fn sha256<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let text = String::deserialize(deserializer)?.to_ascii_lowercase();
    let is_hash = text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_hash { Ok(text) } else { Err(D::Error::custom("`sha256` is 64 hexadecimal digits")) }
}

fn to_base64<S: Serializer>(data: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&STANDARD.encode(data))
}

fn from_base64<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<u8>, D::Error> {
    STANDARD.decode(String::deserialize(deserializer)?).map_err(|_| D::Error::custom("`data` is not base64"))
}
