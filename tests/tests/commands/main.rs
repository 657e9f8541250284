//! The binary's command line: arguments, output and exit codes.

mod accounts;
mod choosing;
mod exits;
mod pipes;
mod reaching;
mod reading;

use std::{
    path::Path,
    process::{Command, Output, Stdio},
};

use hubbub_tests::program;

/// A command without Hubbub's environment variables or standard input.
fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(program());
    command.args(arguments).stdin(Stdio::null());
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("HUBBUB_")) {
        command.env_remove(name);
    }
    command
}

/// A command's exit code and standard error.
fn ended(output: &Output) -> (Option<i32>, String) {
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

/// The output of a command that must succeed, run in the folder `at`.
fn printed(at: &Path, arguments: &[&str]) -> String {
    let output = command(arguments).current_dir(at).output().expect("the program starts");
    assert_eq!(output.status.code(), Some(0), "{arguments:?}: {}", ended(&output).1);
    String::from_utf8(output.stdout).expect("it prints text")
}
