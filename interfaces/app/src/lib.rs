#![doc = include_str!("../README.md")]

pub mod archive_files;
pub mod avatars;
pub mod backup_runs;
pub mod doctor;
pub mod drill;
pub mod drill_state;
pub mod erasure;
pub mod import_upload;
pub mod meters;
pub mod node_status;
pub mod process;
pub mod state;
pub mod usage;
