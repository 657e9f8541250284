//! What earlier releases promised, held by what they did: `tests/releases/NAME` is of the release of that name.
//!
//! `tests/releases/record` writes such a folder with the program of a release. The tests play the same on today's, and
//! demand all that was there: additions are fine.

mod calls;
mod commands;
mod interface;
mod names;
mod play;
mod stores;
mod upgrading;

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde_json::Value;

/// Names the folder to be written, while `$HUBBUB_BIN` names the program.
const RECORDED: &str = "HUBBUB_RECORD_RELEASE";

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("releases")
}

/// The folder to be written, if one is.
fn recorded() -> Option<PathBuf> {
    std::env::var_os(RECORDED).map(|name| folder().join(name))
}

/// The folders of all releases that have a file of this name.
fn releases(file: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder()).expect("the folder is there").map(|entry| entry.expect("an entry").path());
    let releases: Vec<PathBuf> = entries.filter(|path| path.join(file).is_file()).collect();
    assert!(!releases.is_empty(), "no release has a {file}");
    releases
}

/// The values of a file, one a line.
fn lines(file: &Path) -> Vec<Value> {
    let text = fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    let read = |line: &str| serde_json::from_str(line).unwrap_or_else(|error| panic!("{line}: {error}"));
    text.lines().filter(|line| !line.trim().is_empty()).map(read).collect()
}

fn write_lines(file: &Path, values: &[Value]) {
    let text: String = values.iter().map(|value| format!("{value}\n")).collect();
    fs::write(file, text).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
}
