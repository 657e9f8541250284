#![doc = include_str!("../README.md")]

pub mod bundle;
mod content_folder;
pub mod conversion;
pub mod convert;
pub mod export;
pub mod export_names;
pub mod files;
pub mod import;
pub mod left_out;
pub mod line;
pub mod names;
mod packed;
pub mod progress;
mod refusals;
pub mod replay;
mod room_names;
pub mod seen_ids;
pub mod source;
#[cfg(test)]
mod tests;
