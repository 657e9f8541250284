//! Backup files: creating, finding, opening and restoring them.
//!
//! [`hubbub_storage::transfer::backup`] defines the contents. This crate writes them atomically to a file,
//! optionally encrypted, in a folder that retains the newest backups.

pub mod content;
pub mod files;
pub mod folder;
pub mod hook;
pub mod incomplete;
pub mod opening;
pub mod plan;
pub mod routine;
pub mod sealing;
pub mod settings;
pub mod spare;
pub mod status;
pub mod writing;

pub use self::folder::FOLDER;
pub use self::settings::about;
