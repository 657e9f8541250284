//! Values sent between nodes as JSON, because the peer codec does not support their types.

use bytes::Bytes;
use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::Effect;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::moving::MessageCopy;

/// A value sent between nodes as JSON. It is decoded lazily, so that an undecodable request does not fail its whole
/// batch.
#[derive(Debug, Clone)]
pub enum Json<T> {
    /// On the node that made it.
    Value(T),
    /// As it is sent.
    Encoded(Bytes),
}

/// A type with a JSON representation.
pub trait AsJson: Clone {
    fn into_json(self) -> Bytes;
    /// The value, if this release can read it.
    fn from_json(json: &[u8]) -> Option<Self>;
}

impl<T: AsJson> Json<T> {
    /// Converts to the encoded form, which is cheap to clone and send.
    #[must_use]
    pub fn encoded(self) -> Self {
        match self {
            Self::Value(value) => Self::Encoded(value.into_json()),
            encoded @ Self::Encoded(_) => encoded,
        }
    }

    /// Decodes the value.
    ///
    /// # Errors
    /// `unavailable` for what only a later release can read.
    pub fn open(self) -> Result<T, Refusal> {
        match self {
            Self::Value(value) => Ok(value),
            Self::Encoded(json) => T::from_json(&json).ok_or_else(unreadable),
        }
    }

    /// The encoded size in bytes; 0 if not encoded yet.
    pub(crate) fn len(&self) -> usize {
        if let Self::Encoded(json) = self { json.len() } else { 0 }
    }
}

fn unreadable() -> Refusal {
    let message = "another node sent what this release cannot read: finish the upgrade";
    Refusal::new(ErrorCode::Unavailable, message).after_ms(500)
}

impl<T: AsJson> Serialize for Json<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Value(value) => value.clone().into_json().serialize(serializer),
            Self::Encoded(json) => json.serialize(serializer),
        }
    }
}

impl<'de, T> Deserialize<'de> for Json<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Bytes::deserialize(deserializer).map(Self::Encoded)
    }
}

macro_rules! by_serde {
    ($($of:ty),*) => {
        $(impl AsJson for $of {
            fn into_json(self) -> Bytes {
                Bytes::from(serde_json::to_vec(&self).expect("metadata always serialises to JSON"))
            }
            fn from_json(json: &[u8]) -> Option<Self> {
                serde_json::from_slice(json).ok()
            }
        })*
    };
}

by_serde!(Vec<Effect>, Refusal, Box<MessageCopy>);
