#![doc = include_str!("../README.md")]

mod content_folder;
pub mod convert;
pub mod export;
pub mod export_names;
pub mod files;
pub mod import;
pub mod left_out;
pub mod line;
pub mod names;
pub mod progress;
pub mod replay;
mod room_names;
pub mod seen_ids;
pub mod source;
#[cfg(test)]
mod tests;
pub mod textfile;
