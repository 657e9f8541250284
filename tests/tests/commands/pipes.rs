//! Failing output streams: a closed pipe is ignored, and a full disk is reported.

use std::{fs::OpenOptions, process::Stdio};

use tempfile::TempDir;

use crate::{command, ended, printed};

/// Commands that print without a node, and many that print their help.
fn printing_commands(data: &str) -> Vec<Vec<&str>> {
    let words = ["serve", "init", "join", "top", "user", "token", "import", "export", "config", "chat"];
    let helps = words.into_iter().map(|word| vec![word, "--help"]);
    let mut all = vec![
        vec!["--help"],
        vec!["--version"],
        vec!["config", "reference"],
        vec!["config", "reference", "--json"],
        vec!["config", "show"],
        vec!["config", "check"],
        vec!["metrics", "reference"],
        vec!["completions", "bash"],
        vec!["user", "list", "--data-dir", data],
    ];
    all.extend(helps);
    all
}

#[test]
fn closed_stdout_ends_command_quietly() {
    let folder = TempDir::new().expect("a temporary folder");
    let data = folder.path().join("data").display().to_string();
    printed(folder.path(), &["user", "create", "ada", "--data-dir", &data]);
    for arguments in printing_commands(&data) {
        let (reader, writer) = std::io::pipe().expect("a pipe");
        drop(reader);
        let output = command(&arguments).stdout(writer).output().expect("the program starts");
        assert_eq!(ended(&output), (Some(0), String::new()), "{arguments:?}");
    }
}

#[test]
fn closed_stderr_keeps_exit_code() {
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let mut check = command(&["config", "check", "--config", "/nonexistent"]);
    let status = check.stdout(Stdio::null()).stderr(writer).status().expect("the program starts");
    assert_eq!(status.code(), Some(2));
}

#[test]
fn unwritable_stdout_fails_command() {
    let full = OpenOptions::new().write(true).open("/dev/full").expect("a device that is always full");
    let output = command(&["config", "reference"]).stdout(full).output().expect("the program starts");
    let (exit, printed) = ended(&output);
    assert_eq!(exit, Some(1), "{printed}");
    assert!(printed.starts_with("hubbub: cannot write to standard output: No space left"), "{printed}");
}
