//! Backups as files: made, found, opened and given back to a store.
//!
//! What is in one is the business of [`hubbub_storage::transfer::backup`]; here it becomes a file that is whole or not there,
//! sealed if somebody wants that, in a folder that keeps the newest of them.

pub mod folder;
pub mod hook;
pub mod opening;
pub mod plan;
pub mod restored;
pub mod routine;
pub mod sealing;
pub mod settings;
pub mod spare;
pub mod status;
pub mod writing;

pub use self::folder::FOLDER;
pub use self::settings::about;
