//! The security log, and the keys that sign access tokens.

use serde::{Deserialize, Serialize};

use crate::{ids::UserId, time::Timestamp};

/// Something that happened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SecurityEvent {
    /// When.
    pub ts: Timestamp,
    /// What, such as `sign_in.password`.
    pub action: String,
    /// Whether the attempt was refused.
    pub refused: bool,
    /// The account that acted, or that somebody tried to sign in to.
    pub user: Option<UserId>,
    /// The client's address; none for a command on the node's machine.
    pub address: Option<String>,
    /// The request's method and path, or what else it concerned.
    pub detail: String,
}

/// An entry of the security log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SecurityLogEntry {
    /// Its number.
    pub seq: u64,
    /// Its hash.
    pub hash: String,
    /// Its content; none if that cannot be read.
    pub event: Option<SecurityEvent>,
}

/// `GET /v1/admin/security-log/verify`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SecurityLogCheck {
    /// How many entries were read.
    pub entries: u64,
    /// The newest of them as `SEQ:HASH`, to be noted elsewhere and given to a later check.
    pub head: Option<String>,
    /// The first place where the log was changed.
    pub fault: Option<String>,
    /// Losses that the log itself records.
    pub notices: Vec<String>,
}

/// `POST /v1/admin/keys/rotate`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RotateKeys {
    /// Refuses the earlier keys at once. Devices renew their tokens; programs need new ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revoke: Option<bool>,
}

/// The result of a rotation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RotatedKeys {
    /// The id of the key that signs from now on.
    pub kid: String,
}
