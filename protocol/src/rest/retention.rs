//! How long messages are kept.

use serde::{Deserialize, Deserializer, Serialize};

use crate::{error::Refusal, time::Timestamp};

/// The longest retention: a hundred years.
pub const RETENTION_DAYS_MAX: u32 = 36_500;

/// Checks a number of days that was given as `field`.
///
/// # Errors
/// `bad_request`.
pub fn checked_retention(field: &str, days: Option<u32>) -> Result<Option<u32>, Refusal> {
    if days > Some(RETENTION_DAYS_MAX) {
        return Err(Refusal::field(field, format!("`{field}` must be from 0 to {RETENTION_DAYS_MAX}")));
    }
    Ok(days)
}

/// Tells a field that is `null` from one that is absent.
pub(super) fn nullable<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    field: D,
) -> Result<Option<Option<T>>, D::Error> {
    Option::deserialize(field).map(Some)
}

/// What a retention would remove now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RetentionPreview {
    /// Messages from before this time would go.
    pub before: Timestamp,
    /// How many.
    pub messages: u64,
    /// The files in them.
    pub files: u64,
    /// The size of these files.
    pub file_bytes: u64,
    /// False if counting took too long: then there are more.
    pub complete: bool,
}
