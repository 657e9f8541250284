//! The directory of communities that anyone may join.

use serde::{Deserialize, Serialize};

use super::Community;

/// An item of `GET /v1/directory`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct OpenCommunity {
    /// The community.
    #[serde(flatten)]
    pub community: Community,
    /// Whether the caller is a member.
    pub joined: bool,
}
