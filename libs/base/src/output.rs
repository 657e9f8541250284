//! What commands print on standard output: tables for people, JSON for programs.
//!
//! # Failure
//!
//! A reader that closes the pipe, such as `head`, has read all it wanted: nothing more is printed, and the command
//! succeeds. Any other write error is reported by [`finish`] at the end.

use std::{
    future::pending,
    io::{self, ErrorKind, Write},
    sync::OnceLock,
};

use serde::Serialize;
use tokio::io::{Interest, unix::AsyncFd};

use crate::failure::Failure;

/// Why standard output was closed.
static CLOSED: OnceLock<io::Error> = OnceLock::new();

/// Formats rows under `heads`, with two spaces between columns.
#[must_use]
pub fn table(heads: &[&str], rows: &[Vec<String>]) -> String {
    let heads: Vec<String> = heads.iter().map(|head| (*head).to_owned()).collect();
    let lines: Vec<&Vec<String>> = std::iter::once(&heads).chain(rows).collect();
    let width = |column: usize| {
        let cells = lines.iter().filter_map(|line| line.get(column));
        cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..heads.len()).map(width).collect();
    let line = |cells: &Vec<String>| {
        let padded = cells.iter().zip(&widths);
        let padded = padded.map(|(cell, &width)| format!("{cell:width$}"));
        padded.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    lines.into_iter().map(line).collect::<Vec<_>>().join("\n")
}

/// Prints a line.
pub fn line(text: &str) {
    if CLOSED.get().is_some() {
        return;
    }
    let mut out = io::stdout().lock();
    if let Err(error) = writeln!(out, "{text}").and_then(|()| out.flush()) {
        let _ = CLOSED.set(error);
    }
}

/// Prints a line for people on standard error. Errors are ignored.
pub fn to_stderr(text: &str) {
    let _ = writeln!(io::stderr(), "{text}");
}

/// Waits until standard output has no reader, for a command that would never end.
pub async fn until_unread() {
    // Only pipes and terminals can be watched; a regular file never loses its reader.
    #[expect(
        deprecated,
        reason = "what replaces it is unsafe, and standard output stays open until the process ends"
    )]
    let Ok(out) = AsyncFd::with_interest(io::stdout(), Interest::ERROR) else { return pending().await };
    let _ = out.ready(Interest::ERROR).await;
}

/// Reports whether everything was written.
///
/// # Errors
/// [`Failure::Failed`] when it could not be written, as on a full disk.
pub fn finish() -> Result<(), Failure> {
    match CLOSED.get() {
        Some(error) if error.kind() != ErrorKind::BrokenPipe => {
            Err(Failure::Failed(format!("cannot write to standard output: {error}")))
        }
        _ => Ok(()),
    }
}

/// Prints a value as JSON, indented.
///
/// # Errors
/// [`Failure::Failed`] for a value that JSON cannot hold.
pub fn json(value: &impl Serialize) -> Result<(), Failure> {
    let text = serde_json::to_string_pretty(value);
    line(&text.map_err(|error| Failure::Failed(error.to_string()))?);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_align_with_headers() {
        let rows = [vec!["ada".to_owned(), "owner".to_owned()], vec!["grace hopper".to_owned(), String::new()]];
        let expected = "NAME          ROLE\nada           owner\ngrace hopper";
        assert_eq!(table(&["NAME", "ROLE"], &rows), expected);
    }
}
