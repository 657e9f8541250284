//! Converters from other formats to [`Entry`](crate::line::Entry), and their shared code.
//!
//! A converter is pure: it turns bytes into entries and uses neither the store nor the runtime. [`jsonl`] handles
//! Hubbub's own format; [`foreign`] recognises exports that have no converter.

pub mod emoji;
pub(crate) mod foreign;
pub mod jsonl;
