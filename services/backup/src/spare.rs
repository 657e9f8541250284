//! Reserves disk space for the store, so that a backup on the same disk never makes a message fail.

use std::{
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use hubbub_base::disk::{Disk, free_bytes};

/// The disk space that a backup must leave free.
#[derive(Debug)]
pub struct SpareRoom {
    folder: PathBuf,
    bytes: u64,
}

impl SpareRoom {
    /// The reserve for a backup into `folder`: `store.space_min` or half of the free space, whichever is less.
    /// There is none if the store is on another disk.
    #[must_use]
    pub fn beside(store: &Disk, folder: &Path) -> Option<Self> {
        let device = |path: &Path| fs::metadata(path).map(|about| about.dev()).ok();
        if device(folder)? != device(&store.path)? {
            return None;
        }
        let bytes = store.space_min_bytes.min(free_bytes(folder)? / 2);
        Some(Self { folder: folder.to_owned(), bytes })
    }

    /// Whether nothing more may be written.
    #[must_use]
    pub fn is_reached(&self) -> bool {
        free_bytes(&self.folder).is_some_and(|free| free < self.bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reserve_is_lesser_of_setting_and_half_free_space() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let beside = |path: &Path, space_min_bytes| {
            SpareRoom::beside(&Disk { path: path.to_owned(), space_min_bytes }, folder.path())
        };
        assert_eq!(beside(folder.path(), 5).map(|spare| spare.bytes), Some(5));
        let half = beside(folder.path(), u64::MAX).expect("the same disk");
        assert!(half.bytes < u64::MAX && !half.is_reached(), "{half:?}");
        assert!(SpareRoom { bytes: u64::MAX, ..half }.is_reached());
        assert!(beside(Path::new("/proc"), 5).is_none(), "another disk");
    }
}
