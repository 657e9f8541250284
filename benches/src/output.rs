//! Writes notes to standard error, and table rows and JSON lines to standard output.

use std::io::{self, Write};

use anyhow::{Context, Result};
use serde::Serialize;

/// Prints `line` to standard error, so that it does not break up a table.
pub(crate) fn note(line: &str) {
    // The caller may have closed this stream, and there is nowhere else to report that.
    let _ = writeln!(io::stderr(), "{line}");
}

pub(crate) fn say(text: &str) -> Result<()> {
    let mut output = io::stdout().lock();
    let written = output.write_all(text.as_bytes()).and_then(|()| output.flush());
    written.context("writing to standard output")
}

/// Prints one JSON line, tagged with `kind`.
pub(crate) fn json(kind: &str, value: &impl Serialize) -> Result<()> {
    let mut line = serde_json::to_value(value)?;
    line["kind"] = kind.into();
    say(&format!("{line}\n"))
}

pub(crate) fn mib(kib: f64) -> String {
    format!("{:.1}", kib / 1_024.0)
}

/// The first two lines of a Markdown table, whose rows can then follow one by one.
pub(crate) fn head(names: &[&str]) -> String {
    let rule: Vec<String> = names.iter().map(|name| "-".repeat(name.len())).collect();
    row(names) + &row(&rule)
}

pub(crate) fn row(cells: &[impl AsRef<str>]) -> String {
    let cells: Vec<&str> = cells.iter().map(AsRef::as_ref).collect();
    format!("| {} |\n", cells.join(" | "))
}
