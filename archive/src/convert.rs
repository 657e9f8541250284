//! Converters from other formats to [`Entry`](crate::line::Entry), and what they share.
//!
//! A converter is pure: it takes bytes and gives entries, and knows neither the store nor the runtime. [`jsonl`] is the one
//! for Hubbub's own format; [`foreign`] recognises exports that have no converter.

pub mod emoji;
pub(crate) mod foreign;
pub mod jsonl;
