//! Read-only commands create no files or directories.

use std::fs;

use hubbub_tests::free_port;
use tempfile::TempDir;

use crate::{command, ended};

/// Points commands at an address where nothing listens.
fn nowhere() -> (&'static str, String) {
    ("HUBBUB__LISTEN__PUBLIC", format!("127.0.0.1:{}", free_port()))
}

#[test]
fn read_only_commands_create_no_files() {
    const ROOM: &str = "0AXS751X00W7C";
    let commands: [&[&str]; 46] = [
        &["--help"],
        &["--version"],
        &["status"],
        &["top", "--once"],
        &["doctor"],
        &["doctor", "--json"],
        &["node", "list"],
        &["shard", "list"],
        &["room", "where", ROOM],
        &["room", "hot"],
        &["upgrade", "status"],
        &["user", "list"],
        &["user", "list", "--json"],
        &["user", "disable", "ada"],
        &["user", "token", "ada"],
        &["token", "ada"],
        &["token", "list"],
        &["token", "drop", "x"],
        &["export", "jsonl", "--community", "Lab"],
        &["export", "jsonl", "--community", "Lab", "-o", "lab.jsonl"],
        &["store", "migrate", "--from", "sqlite", "--to", "postgres://127.0.0.1:1/x"],
        &["config", "reference"],
        &["config", "check"],
        &["config", "show"],
        &["log-level"],
        &["metrics", "reference"],
        &["completions", "bash"],
        &["chat", "rooms", "--token", "x"],
        &["chat", "messages", ROOM, "--token", "x"],
        &["chat", "send", "general", "hi", "--token", "x"],
        &["chat", "rooms"],
        &["chat", "search", "hi", "--token", "x"],
        &["health"],
        &["community", "list"],
        &["community", "hand-over", "Lab", "--to", "ada"],
        &["search", "status"],
        &["search", "rebuild"],
        &["backup", "list"],
        &["backup", "create"],
        &["backup", "create", "copies"],
        &["backup", "verify", "missing"],
        &["backup", "restore", "missing"],
        &["token", "revoke", "x"],
        &["user", "reset-password", "ada"],
        &["import", "jsonl", "missing", "--community", "Lab", "--direct"],
        &["init"],
    ];
    let folder = TempDir::new().expect("a temporary folder");
    let (name, value) = nowhere();
    // A directory that is there and empty is left empty as well.
    for data in ["./hubbub-data", "."] {
        for arguments in commands {
            let mut command = command(arguments);
            command.env(name, &value).env("HUBBUB_DATA_DIR", data).env("HOME", folder.path());
            let output = command.current_dir(folder.path()).output().expect("the program starts");
            let made: Vec<_> =
                fs::read_dir(folder.path()).expect("a folder").flatten().map(|it| it.file_name()).collect();
            assert!(made.is_empty(), "{arguments:?} made {made:?}: {}", ended(&output).1);
        }
    }
}
