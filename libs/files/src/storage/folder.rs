//! Fast paths for folder storage: hard links, and large reads.

use std::{
    fs::{self, DirBuilder, File},
    io,
    ops::Range,
    os::unix::fs::{DirBuilderExt, FileExt},
    path::{Path, PathBuf},
    sync::Arc,
};

use bytes::Bytes;
use futures_util::{
    StreamExt,
    stream::{self, BoxStream},
};
use tempfile::{NamedTempFile, TempPath};
use tokio::task::spawn_blocking;

/// A download holds two of these.
const CHUNK_BYTES: u64 = 256 * 1024;

/// The absolute path without links or `..`, which keys may not contain. The folder need not exist.
pub(super) fn resolved(folder: &Path) -> io::Result<PathBuf> {
    let folder = std::path::absolute(folder)?;
    let found = folder
        .ancestors()
        .find_map(|above| Some(above.canonicalize().ok()?.join(folder.strip_prefix(above).ok()?)));
    Ok(found.unwrap_or(folder).components().collect())
}

/// Creates a folder and its parents, durably.
fn create(folder: &Path) -> io::Result<()> {
    let Some(parent) = folder.parent().filter(|_| !folder.is_dir()) else { return Ok(()) };
    create(parent)?;
    DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    File::open(parent)?.sync_all()
}

pub(super) fn temp_file(temp_folder: &Path) -> io::Result<NamedTempFile> {
    create(temp_folder)?;
    NamedTempFile::new_in(temp_folder)
}

/// A temporary hard link to a file, or a copy if the file system has no links.
pub(super) fn link(file: &Path, temp_folder: &Path) -> io::Result<TempPath> {
    create(temp_folder)?;
    if let Ok(linked) = tempfile::Builder::new().make_in(temp_folder, |name| fs::hard_link(file, name)) {
        return Ok(linked.into_temp_path());
    }
    let copy = temp_file(temp_folder)?.into_temp_path();
    fs::copy(file, &copy).map(|_| copy)
}

/// Links `from` to `to`, atomically and durably.
pub(super) fn put(from: &Path, to: &Path, temp_folder: &Path) -> io::Result<()> {
    let (linked, folder) = (link(from, temp_folder)?, to.parent().unwrap_or(to));
    File::open(&linked)?.sync_data()?;
    create(folder)?;
    fs::rename(&linked, to)?;
    File::open(folder)?.sync_all()
}

/// Reads one chunk ahead of the one that is being sent.
pub(super) fn read(file: File, range: Range<u64>) -> BoxStream<'static, io::Result<Bytes>> {
    let (file, end) = (Arc::new(file), range.end);
    let chunk = move |offset: u64| {
        let file = file.clone();
        spawn_blocking(move || {
            let mut bytes = vec![0; CHUNK_BYTES.min(end - offset) as usize];
            file.read_exact_at(&mut bytes, offset).map(|()| bytes.into())
        })
    };
    stream::iter(range.step_by(CHUNK_BYTES as usize)).map(chunk).buffered(2).map(|read| read?).boxed()
}
