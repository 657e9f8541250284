//! Errors from decoding stored or received bytes as an event.

/// Stored bytes that no version of Hubbub wrote.
#[derive(Debug, thiserror::Error)]
pub enum EventError {
    /// Not the JSON of a push.
    #[error("the stored event is not the JSON we write")]
    Json(#[from] serde_json::Error),
    /// An event kind from a later version.
    #[error("the stored event is of the unknown kind `{0}`")]
    Kind(String),
}
