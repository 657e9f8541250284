//! Distinguishes a member's data directory from a copy of it.
//!
//! The file `place` holds the directory's number, and `node.json` holds that file's inode number: a copy has the
//! same contents but a different inode. Moving or renaming the directory keeps the inode; copying and restoring do
//! not.

use std::{fs, os::unix::fs::MetadataExt, path::Path};

use hubbub_base::failure::Failure;

use super::{files, layout::directory};

const PLACE: &str = "place";

/// The identity of a data directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DirectoryId {
    /// Its number, chosen at random on creation.
    pub data_dir: u128,
    /// The inode of the file that holds it.
    pub inode: u64,
}

impl DirectoryId {
    /// The identity of the data directory `data`, generated if it has none yet.
    ///
    /// # Errors
    /// It cannot be written or read.
    pub fn make(data: &Path) -> Result<Self, Failure> {
        let path = directory(data).join(PLACE);
        if !path.exists() {
            let number = uuid::Uuid::new_v4().as_u128();
            files::write_private(&path, format!("{number:032x}\n").as_bytes())
                .map_err(|error| files::write_failure(&path, &error))?;
        }
        Self::read(data)?.ok_or_else(|| files::damaged(&path))
    }

    fn read(data: &Path) -> Result<Option<Self>, Failure> {
        let path = directory(data).join(PLACE);
        let Some(text) = files::read_text(&path)? else { return Ok(None) };
        let data_dir = u128::from_str_radix(text.trim(), 16).map_err(|_| files::damaged(&path))?;
        let inode = fs::metadata(&path).map_err(|_| files::damaged(&path))?.ino();
        Ok(Some(Self { data_dir, inode }))
    }

    /// Checks that `data` is the original directory and not a copy.
    ///
    /// # Errors
    /// [`Failure::Conflict`] for a copy.
    pub fn check(&self, data: &Path) -> Result<(), Failure> {
        // An operator who knows that the original is gone deletes the file.
        let Some(found) = Self::read(data)? else { return Ok(()) };
        if found == *self {
            return Ok(());
        }
        let (data, file) = (data.display(), directory(data).join(PLACE));
        Err(Failure::Conflict(format!(
            "the data directory {data} is a copy of a member's, and a member runs in one place only: join this node \
             anew with an empty --data-dir; or, if the original is gone for good, delete {} and start again",
            file.display()
        )))
    }
}
