//! REST request and response bodies.
//!
//! Unknown fields in `POST`, `PUT` and `PATCH` bodies are rejected.

use serde::{Deserialize, Serialize};

use crate::{
    error::Refusal,
    limits::{PAGE_DEFAULT, PAGE_MAX},
};

mod accounts;
mod bulk_messages;
mod claims;
mod communities;
mod directory;
mod drafts;
mod files;
mod integrations;
mod link_previews;
mod mail;
mod masked;
mod member_lists;
mod members;
mod messages;
mod moderation;
mod notifications;
mod retention;
mod roles;
mod rooms;
mod saved;
mod search;
mod security_log;
mod sign_in;
mod threads;
mod tokens;
mod web_push;
mod welcome;

pub use accounts::*;
pub use bulk_messages::*;
pub use claims::*;
pub use communities::*;
pub use directory::*;
pub use drafts::*;
pub use files::*;
pub use integrations::*;
pub use link_previews::*;
pub use mail::*;
pub use member_lists::*;
pub use members::*;
pub use messages::*;
pub use moderation::*;
pub use notifications::*;
pub use retention::*;
pub use roles::*;
pub use rooms::*;
pub use saved::*;
pub use search::*;
pub use security_log::*;
pub use sign_in::*;
pub use threads::*;
pub use tokens::*;
pub use web_push::*;
pub use welcome::*;

/// A page of a list.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Page<T> {
    /// The items.
    pub items: Vec<T>,
    /// Where the next page begins; null on the last.
    pub next: Option<String>,
}

/// The number of items asked for.
///
/// # Errors
/// `bad_request` for `limit`.
pub fn limit_of(limit: Option<i64>) -> Result<usize, Refusal> {
    let Some(limit) = limit else {
        return Ok(PAGE_DEFAULT);
    };
    usize::try_from(limit)
        .ok()
        .filter(|limit| (1..=PAGE_MAX).contains(limit))
        .ok_or_else(|| Refusal::field("limit", format!("`limit` must be from 1 to {PAGE_MAX}")))
}
