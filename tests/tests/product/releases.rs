//! Compatibility with earlier releases, each recorded in `tests/releases/NAME` by `tests/releases/record`.
//!
//! The tests replay the recordings against this build. Everything recorded must still be there; additions are fine.

mod calls;
mod commands;
mod interface;
mod names;
mod passkey;
mod play;
mod reading;
mod stores;
#[path = "../../../interfaces/api/src/testing/unique_keys.rs"]
mod unique_keys;
mod upgrading;

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde_json::Value;

/// The variable that names the release to record; `$HUBBUB_BIN` is its binary.
const RECORDED: &str = "HUBBUB_RECORD_RELEASE";

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("releases")
}

/// The folder to record into; `None` when replaying.
fn recorded() -> Option<PathBuf> {
    std::env::var_os(RECORDED).map(|name| folder().join(name))
}

/// The folders of all releases, oldest first.
fn releases() -> Vec<PathBuf> {
    let order = fs::read_to_string(folder().join("order")).expect("the list of releases");
    let releases: Vec<PathBuf> = order.lines().map(|name| folder().join(name)).collect();
    for entry in fs::read_dir(folder()).expect("the folder exists") {
        let path = entry.expect("an entry").path();
        assert!(!path.is_dir() || releases.contains(&path), "{} is not listed in `order`", path.display());
    }
    releases
}

/// Reads a file of JSON lines.
fn lines(file: &Path) -> Vec<Value> {
    let text = fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    let read = |line: &str| serde_json::from_str(line).unwrap_or_else(|error| panic!("{line}: {error}"));
    text.lines().filter(|line| !line.trim().is_empty()).map(read).collect()
}

fn write_lines(file: &Path, values: &[Value]) {
    let text: String = values.iter().map(|value| format!("{value}\n")).collect();
    fs::write(file, text).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
}
