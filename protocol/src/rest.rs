//! The shapes of REST: what is posted, what is answered.
//!
//! Bodies of `POST`, `PUT` and `PATCH` refuse unknown fields.

use serde::{Deserialize, Serialize};

mod accounts;
mod communities;
mod directory;
mod masked;
mod messages;
mod rooms;
mod search;
mod tokens;

pub use accounts::*;
pub use communities::*;
pub use directory::*;
pub use messages::*;
pub use rooms::*;
pub use search::*;
pub use tokens::*;

/// A page of a list.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Page<T> {
    /// The items.
    pub items: Vec<T>,
    /// Where the next page begins; null on the last.
    pub next: Option<String>,
}
