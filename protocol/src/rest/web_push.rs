//! Web Push: notifications for a browser whose page is closed.

use serde::{Deserialize, Serialize};

/// `GET /v1/push`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PushStatus {
    /// The installation's `applicationServerKey`, in base64url.
    pub public_key: String,
    /// Whether the caller's device has a subscription.
    pub subscribed: bool,
}

/// `PUT /v1/push/subscription`, as a browser's `PushSubscription.toJSON()` has it.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SubscribeToPush {
    /// The address at the browser's push service.
    pub endpoint: String,
    /// The browser's keys.
    pub keys: PushKeys,
    /// Ignored; the push service reports an expired subscription.
    #[serde(default, rename = "expirationTime", skip_serializing_if = "Option::is_none")]
    pub expiration_time: Option<f64>,
}

/// The keys that messages for a browser are encrypted with, in base64url.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PushKeys {
    /// Its public P-256 key.
    pub p256dh: String,
    /// Its authentication secret.
    pub auth: String,
}

/// The result of `POST /v1/push/test`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PushTest {
    /// Whether the push service has accepted the message.
    pub accepted: bool,
    /// If not: what went wrong, and what to do.
    pub problem: Option<String>,
}
