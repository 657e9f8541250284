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
pub mod schedule;
pub mod sealing;
pub mod settings;
pub mod spare;
pub mod status;
pub mod writing;

use hubbub_protocol::time::Timestamp;
use hubbub_storage::transfer::backup::BackupInfo;

use crate::config::NodeConfig;

/// Where they are in a data directory, unless another folder is named.
pub const FOLDER: &str = "backups";

/// What a backup says of the node that is set by `config`.
#[must_use]
pub fn about(config: &NodeConfig, now: Timestamp) -> BackupInfo {
    BackupInfo {
        hubbub: env!("CARGO_PKG_VERSION").to_owned(),
        now,
        shard_bits: config.store.shard_bits,
        settings: settings::changed(config),
    }
}
