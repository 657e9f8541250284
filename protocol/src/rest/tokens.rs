//! Tokens for programs: named, expiring and revocable.

use serde::{Deserialize, Serialize};

use crate::{ids::DeviceId, rest::User, time::Timestamp};

/// A token that was made for a program.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Token {
    /// Its id, which is not a secret.
    pub id: DeviceId,
    /// What it is called.
    pub name: String,
    /// Whose it is: it may do what this account may.
    pub user: User,
    /// When it was made.
    pub created_at: Timestamp,
    /// When it was last used, to a few minutes.
    pub used_at: Timestamp,
    /// When it ends.
    pub expires_at: Timestamp,
}

/// `POST /v1/auth/tokens`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewToken {
    /// What it is called, 1–100 characters.
    pub name: String,
    /// When it ends, at most 365 days from now; 90 days from now when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
}

/// A token that was made just now.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MadeToken {
    /// The token as it appears in the list.
    #[serde(flatten)]
    pub token: Token,
    /// For `Authorization: Bearer` and `identify`; it is shown only once.
    pub access_token: String,
}
