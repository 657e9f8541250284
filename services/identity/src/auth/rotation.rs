//! The record of `hubbub keys rotate`.
//!
//! Each rotation starts a new generation of keys. Earlier keys stop signing, and are accepted until their tokens
//! have expired. Refresh tokens do not depend on these keys, so nobody is signed out.

use hubbub_protocol::time::Timestamp;
use hubbub_storage::{Store, StoreError};
use serde::{Deserialize, Serialize};

use crate::credentials::Kind;

/// The name of the one credential of this kind.
pub(super) const NAME: &str = "access-tokens";

/// The generation in force, and the keys of earlier ones.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Rotations {
    pub(super) generation: u32,
    /// The names of their secrets, each with the time until which it is accepted.
    pub(super) retired: Vec<(String, Timestamp)>,
}

impl Kind for Rotations {
    const KIND: &'static str = "key_rotations";
}

impl Rotations {
    /// Reads the record, dropping expired keys.
    pub(super) async fn read(store: &dyn Store, now: Timestamp) -> Result<Self, StoreError> {
        let Some(row) = store.credential(Self::KIND, NAME).await? else { return Ok(Self::default()) };
        let unread =
            |source: serde_json::Error| StoreError::Read { what: "the signing keys", source: source.into() };
        let mut rotations: Self = serde_json::from_str(&row.body).map_err(unread)?;
        rotations.retired.retain(|(_, until)| *until > now);
        Ok(rotations)
    }
}
