//! Health checks and shutdown of a node that is still starting.

use std::{
    fs::File,
    net::TcpListener,
    path::Path,
    process::{Command, Stdio},
    time::{Duration, Instant},
};

use hubbub_tests::{Node, program};
use tempfile::TempDir;

/// Exit code of `hubbub health`, and what it says.
fn health(data: &Path) -> (Option<i32>, String) {
    let output = Command::new(program()).arg("--data-dir").arg(data).arg("health").output().expect("it starts");
    let printed = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8_lossy(&printed).into_owned())
}

#[test]
fn health_exit_code_reflects_node_state() {
    let mut node = Node::fresh(&[]);
    let (code, output) = health(node.folder());
    assert_eq!((code, output.lines().next()), (Some(0), Some("the node is serving")), "{output}");
    assert_eq!(node.stop(), Some(0));
    let (code, output) = health(node.folder());
    assert_eq!(code, Some(3), "{output}");
}

/// As PID 1 in a container, a node ignores signals for which it has no handler.
#[test]
fn node_waiting_for_store_reports_it_and_handles_sigterm() {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let store = format!("postgres://ada@{}/chat", silent.local_addr().expect("it listens"));
    let folder = TempDir::new().expect("a temporary folder");
    let data = folder.path().join("data");
    let log = File::create(folder.path().join("log")).expect("a writable folder");
    let mut node = Command::new(program())
        .args(["serve", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--store", &store])
        .arg("--data-dir")
        .arg(&data)
        .stderr(Stdio::from(log))
        .spawn()
        .expect("it starts");
    let begun = Instant::now();
    let output = loop {
        match health(&data) {
            (Some(1), output) => break output,
            (code, output) => assert!(begun.elapsed() < Duration::from_secs(30), "{code:?}: {output}"),
        }
    };
    assert!(output.contains("it opens its store"), "{output}");
    let signalled = Command::new("kill").arg(node.id().to_string()).status().expect("kill runs");
    assert!(signalled.success(), "it runs");
    assert_eq!(node.wait().expect("a child").code(), Some(0), "it ends as it was told to");
}
