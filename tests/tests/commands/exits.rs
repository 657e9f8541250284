//! The exit codes that docs/errors.md promises, each provoked.

use std::{collections::BTreeSet, fs, path::Path};

use hubbub_tests::{Node, PASSWORD, free_port};
use tempfile::TempDir;

use crate::{command, ended};

/// The codes in the table of the page.
fn documented() -> BTreeSet<i32> {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/errors.md");
    let page = fs::read_to_string(page).expect("the page is there");
    let (_, table) = page.split_once("## Exit codes").expect("the page has the table");
    let codes = table.lines().filter_map(|line| line.strip_prefix("| ")?.split(' ').next()?.parse().ok());
    codes.collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_documented_exit_code_occurs() {
    let folder = TempDir::new().expect("a temporary folder");
    let path = |name: &str| folder.path().join(name).display().to_string();
    fs::create_dir(path("newer")).expect("a writable folder");
    fs::write(path("newer/format"), "99\n").expect("a writable folder");
    fs::write(path("password"), PASSWORD).expect("a writable folder");
    fs::write(path("file"), "").expect("a writable folder");
    let node = Node::over(&folder.path().join("data"), free_port(), &[]);
    let ada = node.person("ada").await;
    let (data, url, token) = (path("data"), node.url(), ada.signed.access_token.clone());
    let (newer, none, file, missing) = (path("newer"), path("none"), path("file"), path("missing"));
    let closed = "http://127.0.0.1:1";
    let cases: [(i32, &[&str]); 28] = [
        (0, &["user", "list", "--data-dir", &data]),
        (0, &["backup", "list", "--data-dir", &data]),
        (0, &["config", "check"]),
        (1, &["serve", "--data-dir", &file]),
        (2, &["user", "lsit"]),
        (2, &["serve", "--listen", "8080"]),
        (2, &["config", "check", "--config", &missing]),
        (2, &["token", "ada", "--ttl", "soon", "--data-dir", &data]),
        (2, &["user", "create", "No Name", "--data-dir", &data]),
        (3, &["status", "--data-dir", &none]),
        (3, &["chat", "rooms", "--data-dir", &none, "--token", &token]),
        (3, &["chat", "rooms", "--url", closed, "--token", &token]),
        (3, &["user", "list", "--url", closed, "--token", &token]),
        (4, &["chat", "rooms", "--data-dir", &data, "--token", "made.up.token"]),
        (4, &["user", "list", "--url", &url, "--token", &token]),
        (4, &["node", "list", "--url", &url, "--token", &token]),
        (4, &["shard", "list", "--url", &url, "--token", &token]),
        (5, &["user", "disable", "nobody", "--data-dir", &data]),
        (5, &["chat", "send", "nowhere", "x", "--data-dir", &data, "--token", &token]),
        (5, &["export", "jsonl", "--community", "None", "--data-dir", &data]),
        (5, &["user", "create", "eve", "--password-file", &missing, "--data-dir", &data]),
        (5, &["user", "list", "--data-dir", &none]),
        (5, &["import", "jsonl", &missing, "--community", "None", "--data-dir", &data]),
        (5, &["import", "jsonl", &missing, "--community", "None", "--direct", "--data-dir", &data]),
        (6, &["user", "create", "ada", "--data-dir", &data]),
        (6, &["serve", "--data-dir", &data, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"]),
        (7, &["user", "list", "--data-dir", &newer]),
        (8, &["doctor", "--data-dir", &none]),
    ];
    for (code, arguments) in cases {
        let (exit, output) = ended(&command(arguments).output().expect("the program starts"));
        assert_eq!(exit, Some(code), "{arguments:?}: {output}");
        assert!(code == 0 || !output.trim().is_empty(), "{arguments:?} says why");
    }
    assert_eq!(cases.iter().map(|(code, _)| *code).collect::<BTreeSet<i32>>(), documented());
}
