//! Why stored or received bytes are not an event.

/// Stored bytes that no version of ours wrote.
#[derive(Debug, thiserror::Error)]
pub enum EventError {
    /// Not the JSON of a push.
    #[error("the stored event is not the JSON we write")]
    Json(#[from] serde_json::Error),
    /// A kind of a later version.
    #[error("the stored event is of the unknown kind `{0}`")]
    Kind(String),
}
