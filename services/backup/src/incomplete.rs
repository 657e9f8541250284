//! Backups that lack uploaded files, or events that the store has lost.
//!
//! Such a backup is a failure, but it has all the rest, so it is kept under a name that is neither listed nor pruned:
//! `hubbub-20261219T213000Z.backup.lacks-3`. A folder holds at most two: the newest, and an older one that lacks less.

use std::{
    cmp::Reverse,
    fs,
    path::{Path, PathBuf},
};

use hubbub_base::failure::Failure;
use hubbub_protocol::time::Timestamp;
use hubbub_storage::transfer::backup::Damage;

use crate::{files::FileReport, folder};

const SUFFIX: &str = ".lacks-";

/// The name of a backup that lacks `missing` files and rows; `name` itself if it lacks none.
pub(crate) fn name(name: String, missing: u64) -> String {
    if missing == 0 { name } else { format!("{name}{SUFFIX}{missing}") }
}

/// What is wrong with a backup that lacks `missing` files and whose store has `damage`, and the remedy.
#[must_use]
pub fn reason(missing: u64, damage: &Damage) -> Option<String> {
    let mut reasons = Vec::new();
    if !damage.is_empty() {
        reasons.push(format!("the store is damaged: {damage}: {}", Damage::REMEDY));
    }
    if missing > 0 {
        reasons.push(format!(
            "{missing} uploaded files are missing or damaged in the file storage: check that its disk is mounted and \
             that `files.url` is right; `hubbub file list --missing` lists them, and `hubbub file remove` gives one up"
        ));
    }
    (!reasons.is_empty()).then(|| reasons.join(". Also, "))
}

/// The failure to report for the backup in `file`, if it is incomplete.
pub(crate) fn failure(file: &Path, files: &FileReport, damage: &Damage) -> Option<Failure> {
    let reason = reason(files.missing, damage)?;
    let keys =
        if files.missing > 0 { format!(" Among them: {}.", files.missing_keys.join(", ")) } else { String::new() };
    Some(Failure::Failed(format!(
        "the backup is incomplete, and no older one was removed: {reason}.{keys} Everything else is in {}",
        file.display()
    )))
}

/// Removes the incomplete backups beside `made`, except the best one if it lacks fewer than `missing` files and rows.
pub(crate) fn remove_superseded(made: &Path, missing: u64) {
    let entries = made.parent().and_then(|folder| fs::read_dir(folder).ok()).into_iter().flatten().flatten();
    let mut others: Vec<(u64, Reverse<PathBuf>)> = entries
        .filter(|entry| Some(entry.file_name().as_os_str()) != made.file_name())
        .filter_map(|entry| Some((lacks(entry.file_name().to_str()?)?, Reverse(entry.path()))))
        .collect();
    others.sort();
    let kept = usize::from(others.first().is_some_and(|(fewest, _)| *fewest < missing));
    for (_, Reverse(file)) in others.into_iter().skip(kept) {
        // Best effort: a leftover only wastes space.
        let _ = fs::remove_file(file);
    }
}

/// The newest incomplete backup in the folder at `path`, and its time.
#[must_use]
pub fn newest(path: &Path) -> Option<(Timestamp, PathBuf)> {
    let dated = |entry: fs::DirEntry| {
        let name = entry.file_name();
        let (backup, _) = name.to_str().filter(|name| lacks(name).is_some())?.rsplit_once(SUFFIX)?;
        Some((folder::moment(backup)?, entry.path()))
    };
    fs::read_dir(path).ok()?.flatten().filter_map(dated).max()
}

fn lacks(name: &str) -> Option<u64> {
    let (backup, count) = name.rsplit_once(SUFFIX)?;
    folder::moment(backup).and(count.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn newest_and_best_incomplete_backups_stay_until_success() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let make = |day: u8, missing| {
            let file = folder.path().join(name(format!("hubbub-202612{day:02}T030000Z.backup"), missing));
            fs::write(&file, "").expect("a writable folder");
            remove_superseded(&file, missing);
            let names = fs::read_dir(folder.path()).expect("a folder").flatten().map(|entry| entry.file_name());
            let mut days: Vec<String> = names.map(|name| name.to_string_lossy()[13..15].to_owned()).collect();
            days.sort();
            days.join(" ")
        };
        assert_eq!(make(1, 0), "01");
        assert_eq!(make(2, 1), "01 02");
        assert_eq!(make(3, 1), "01 03");
        assert_eq!(make(4, 90), "01 03 04");
        assert_eq!(make(5, 95), "01 03 05");
        assert_eq!(make(6, 0), "01 06");
    }
}
