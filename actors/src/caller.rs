//! The identity behind a request.

use hubbub_protocol::ids::{DeviceId, UserId};
use serde::{Deserialize, Serialize};

/// A user, and the signed-in device the request came from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Caller {
    pub user: UserId,
    /// The device: `sid` of the access token.
    pub device: DeviceId,
}

impl Caller {
    /// A user on whose behalf the node acts later, as for a scheduled message.
    #[must_use]
    pub const fn without_device(user: UserId) -> Self {
        Self { user, device: DeviceId::from_raw(0) }
    }
}
