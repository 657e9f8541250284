//! Fault injection: simulates a kill by failing all changes to a directory after a number of steps.

use std::{
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
};

use parking_lot::Mutex;

static STEPS_LEFT: Mutex<BTreeMap<PathBuf, usize>> = Mutex::new(BTreeMap::new());

/// From now on `steps` changes in `directory` succeed, and none after them.
pub fn kill_after(directory: &Path, steps: usize) {
    STEPS_LEFT.lock().insert(directory.to_owned(), steps);
}

/// Removes the fault. Returns whether all allowed steps had been used.
pub fn revive(directory: &Path) -> bool {
    STEPS_LEFT.lock().remove(directory) == Some(0)
}

/// Counts one change to the directory of `path`, and fails once its steps are used up.
pub fn step(path: &Path) -> io::Result<()> {
    let mut left = STEPS_LEFT.lock();
    match path.parent().and_then(|directory| left.get_mut(directory)) {
        Some(0) => Err(io::Error::other("this process was killed")),
        Some(left) => {
            *left -= 1;
            Ok(())
        }
        None => Ok(()),
    }
}
