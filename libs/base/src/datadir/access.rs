//! Checks that this user can work in a data directory, and names the remedy if not.

use std::{fs, os::unix::fs::MetadataExt, path::Path};

use rustix::{
    fs::{Access, access},
    io::Errno,
    process::{getegid, geteuid},
};

use crate::failure::Failure;

/// Files that a node must write to start.
const WRITTEN: [&str; 4] = ["lock", "hubbub.sqlite", "hubbub.sqlite-wal", "hubbub.sqlite-shm"];

/// The name of a user, if `/etc/passwd` has it.
fn user_name(uid: u32) -> Option<String> {
    let users = fs::read_to_string("/etc/passwd").ok()?;
    let line = users.lines().find(|line| line.split(':').nth(2).is_some_and(|id| id.parse() == Ok(uid)))?;
    line.split(':').next().map(str::to_owned)
}

/// The command that changes the owner of `path`.
pub(super) fn chown(uid: u32, gid: u32, path: &Path) -> String {
    let owner = user_name(uid).map_or_else(|| format!("{uid}:{gid}"), |name| format!("{name}:"));
    format!("`chown -R {owner} {}`", path.display())
}

/// Rejects a data directory in which a required file belongs to another user and is inaccessible to this one.
///
/// # Errors
/// [`Failure::Failed`], with the command that fixes it.
pub(super) fn check(data_dir: &Path) -> Result<(), Failure> {
    let (uid, gid) = (geteuid().as_raw(), getegid().as_raw());
    let cluster = data_dir.join("cluster");
    let of_cluster = fs::read_dir(&cluster).into_iter().flatten().flatten().map(|entry| entry.path());
    let read = [data_dir.join(FORMAT_FILE), cluster].into_iter().chain(of_cluster);
    let written = WRITTEN.iter().map(|name| data_dir.join(name)).chain([data_dir.to_owned()]);
    let needed = read.map(|path| (path, Access::READ_OK)).chain(written.map(|path| (path, Access::WRITE_OK)));
    for (path, permissions) in needed {
        let Some(owner) = fs::metadata(&path).ok().map(|about| about.uid()).filter(|owner| *owner != uid) else {
            continue;
        };
        if access(&path, permissions) == Err(Errno::ACCESS) {
            let owner = user_name(owner).unwrap_or_else(|| format!("user {owner}"));
            return Err(Failure::Failed(format!(
                "cannot write to the data directory {}: {} belongs to {owner}; run the command as the node's user, or if \
                 that is this one, make the directory writable for it with {} as root",
                data_dir.display(),
                path.display(),
                chown(uid, gid, data_dir)
            )));
        }
    }
    Ok(())
}

/// The file that records the data directory's format version.
pub(super) const FORMAT_FILE: &str = "format";
