//! Where large temporary files go: on a disk.
//!
//! `/tmp` is often a tmpfs, in containers and on Debian 13 for instance. What is written there takes memory.

use std::{
    env,
    path::{Path, PathBuf},
};

use rustix::fs::{Access, FsWord, access, statfs};

/// The types of tmpfs and ramfs, as `statfs` reports them.
const IN_MEMORY: [FsWord; 2] = [0x0102_1994, 0x8584_58f6];

/// The folder that `$TMPDIR` names, if it is set.
#[must_use]
pub fn named() -> Option<PathBuf> {
    env::var_os("TMPDIR").filter(|folder| !folder.is_empty()).map(PathBuf::from)
}

/// The first writable folder on a disk among `preferred`, `$TMPDIR`, `/var/tmp` and the working directory. If none is
/// on a disk, the first writable one.
#[must_use]
pub fn folder(preferred: &[&Path]) -> PathBuf {
    let usual = named().into_iter().chain(["/var/tmp".into(), ".".into(), env::temp_dir()]);
    choose(preferred.iter().map(|folder| folder.to_path_buf()).chain(usual)).unwrap_or_else(env::temp_dir)
}

fn choose(folders: impl Iterator<Item = PathBuf>) -> Option<PathBuf> {
    let is_writable =
        |folder: &PathBuf| folder.is_dir() && access(folder, Access::WRITE_OK | Access::EXEC_OK).is_ok();
    // Ties go to the first folder.
    folders
        .filter(is_writable)
        .min_by_key(|folder| statfs(folder).is_ok_and(|about| IN_MEMORY.contains(&about.f_type)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_folder_is_last_choice_and_missing_one_skipped() {
        let choose = |folders: &[&str]| choose(folders.iter().map(PathBuf::from));
        let disk = env!("CARGO_MANIFEST_DIR");
        assert_eq!(choose(&["/nonexistent", disk, "."]), Some(disk.into()));
        assert_eq!(choose(&["/nonexistent", "/dev/shm"]), Some("/dev/shm".into()));
        assert_eq!(choose(&["/dev/shm", "/var/tmp"]), Some("/var/tmp".into()));
    }
}
