//! Counts this node's process starts on disk, so that reports about an earlier incarnation can be ignored.

use std::{io, path::Path};

use hubbub_disk as disk;

const FILE: &str = "incarnation";

/// Whether the node has started before.
pub(super) fn exists(directory: &Path) -> bool {
    directory.join(FILE).exists()
}

/// The number of this start: one more than the last, and at least `least`. On disk when this returns. Blocks.
///
/// # Errors
/// When the file cannot be read or replaced, or holds no number.
pub(super) fn next(directory: &Path, least: u64) -> io::Result<u64> {
    let path = directory.join(FILE);
    let last = match std::fs::read_to_string(&path) {
        Ok(text) => {
            text.trim().parse().map_err(|_| io::Error::other(format!("{} holds no number", path.display())))?
        }
        // Joining counts as the first incarnation.
        Err(error) if error.kind() == io::ErrorKind::NotFound => 1,
        Err(error) => return Err(error),
    };
    let number = least.max(u64::saturating_add(last, 1));
    disk::replace(&path, format!("{number}\n").as_bytes())?;
    Ok(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incarnation_increases_and_damaged_file_is_refused() {
        let directory = tempfile::tempdir().expect("a directory");
        let next = |least| next(directory.path(), least);
        assert_eq!(
            (next(0).expect("2"), next(0).expect("3"), next(9).expect("9"), next(0).expect("10")),
            (2, 3, 9, 10)
        );
        std::fs::write(directory.path().join(FILE), "ten").expect("written");
        assert!(next(0).expect_err("no number").to_string().contains("holds no number"));
    }
}
