//! The idempotency key of a message.

use axum::http::HeaderMap;
use hubbub_protocol::{error::Refusal, ids::MessageKey, time::Timestamp};

/// The key from the header, or a fresh one. A fresh key carries the current time, which saves the room from
/// searching for it.
pub(crate) fn key_of(headers: &HeaderMap, now: Timestamp) -> Result<(MessageKey, bool), Refusal> {
    let Some(value) = headers.get("idempotency-key") else {
        let ms = u64::try_from(now.0).unwrap_or_default();
        let fresh = uuid::Builder::from_unix_timestamp_millis(ms, &rand::random()).into_uuid();
        return Ok((MessageKey(fresh), false));
    };
    let key = value.to_str().ok().and_then(|text| text.trim_matches('"').parse().ok());
    let wrong = || Refusal::field("Idempotency-Key", "`Idempotency-Key` must be a UUID");
    key.map(|key| (MessageKey(key), true)).ok_or_else(wrong)
}
