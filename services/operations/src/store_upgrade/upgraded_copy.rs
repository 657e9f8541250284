//! A temporary copy of an older store in this program's format, for commands that only read.
//!
//! The copy is an embedded store in a folder of the data directory, whichever kind the original is.

use std::{fs, io, path::Path};

use bytes::Bytes;
use hubbub_base::{
    clock::SystemClock,
    config::{NodeConfig, urls::EMBEDDED},
    datadir::{DataDir, embedded_file},
    failure::Failure,
    store::database_url,
};
use hubbub_protocol::ports::Clock as _;
use hubbub_storage::{
    SqliteStore,
    transfer::backup::{RestoreTarget, Snapshot, UnfinishedBackup, restore},
};
use tempfile::TempDir;
use tokio::sync::mpsc;

use crate::store_cluster;

/// The folder has a fixed name, so that the next command finds what a killed one left.
const FOLDER: &str = "upgraded-copy";
/// Frames of the database that are read ahead.
const FRAMES_AHEAD: usize = 2;

/// Removes the copy that a killed command left in `data`.
pub(super) fn remove_leftover(data: &DataDir) {
    // Usually there is none.
    let _ = fs::remove_dir_all(data.path().join(FOLDER));
}

/// Creates a temporary data directory whose embedded store is an upgraded copy of the configured one. It is removed
/// on drop.
///
/// # Errors
/// A sentence with the remedy.
pub async fn make(data: &DataDir, config: &NodeConfig) -> Result<TempDir, Failure> {
    remove_leftover(data);
    let failed = |why: String| {
        Failure::Failed(format!(
            "the store has the format of an earlier version, and a temporary copy for reading failed ({why}): free up space \
             in {}, or upgrade the store with `hubbub store upgrade`",
            data.path().display()
        ))
    };
    let folder = tempfile::Builder::new().prefix(FOLDER).rand_bytes(0).tempdir_in(data.path());
    let folder = folder.map_err(|error| failed(error.to_string()))?;
    let copy = embedded_file(folder.path());
    if config.store.url == EMBEDDED {
        SqliteStore::copy(&data.store(), &copy).await.map_err(|error| failed(error.to_string()))?;
        SqliteStore::open(&copy).await.map_err(|error| failed(error.to_string()))?.close().await;
    } else {
        store_cluster::check_database(&config.store, None).await?;
        let snapshot = Snapshot::of_database(&database_url(&config.store)?).await?;
        Box::pin(restore_snapshot(snapshot, config, &copy)).await.map_err(failed)?;
    }
    Ok(folder)
}

async fn restore_snapshot(snapshot: Snapshot, config: &NodeConfig, file: &Path) -> Result<(), String> {
    let (sender, frames) = mpsc::channel(FRAMES_AHEAD);
    let about = hubbub_backup::about(config, SystemClock.now());
    let write = async move { snapshot.write(about, &sender).await };
    let read = restore(FrameReader { frames, rest: Bytes::new() }, RestoreTarget::File(file), &[], |_| {});
    match tokio::join!(write, read) {
        (_, Ok(_)) => Ok(()),
        (Err(error @ UnfinishedBackup::Store(_)), _) => Err(error.to_string()),
        (_, Err(error)) => Err(error.to_string()),
    }
}

/// Reads the frames of a snapshot on a blocking thread.
struct FrameReader {
    frames: mpsc::Receiver<Bytes>,
    rest: Bytes,
}

impl io::Read for FrameReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.rest.is_empty() {
            let Some(frame) = self.frames.blocking_recv() else { return Ok(0) };
            self.rest = frame;
        }
        let part = self.rest.split_to(buffer.len().min(self.rest.len()));
        buffer[..part.len()].copy_from_slice(&part);
        Ok(part.len())
    }
}
