//! Previews of the links in a message.

use serde::{Deserialize, Serialize};

/// What a page says about itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct LinkPreview {
    /// The link.
    pub url: String,
    /// The host that answered.
    pub site: String,
    /// The title.
    pub title: String,
    /// A description; may be empty.
    pub description: String,
    /// A small picture, as a `data:` address.
    pub image: Option<String>,
}
