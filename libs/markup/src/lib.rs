//! Converts the markup of other chat platforms to Hubbub's Markdown, for importers and incoming webhooks.
//!
//! Everything here is pure, and accepts any input.

pub mod discord;
pub mod fields;
pub mod parts;
pub mod slack;
pub mod text;
pub mod times;
