//! On a full or read-only disk, a node reports the problem, loses nothing acknowledged, and recovers by itself.
//!
//! Tests that mount a file system need root, and otherwise print a notice and return.

use std::{
    fs,
    path::Path,
    process::Command,
    time::{Duration, Instant},
};

use hubbub_protocol::ids::RoomId;
use hubbub_tests::{
    Node, Person, free_port,
    mount::Mount,
    program,
    raw::{Raw, get},
};
use serde_json::{Value, json};
use tempfile::TempDir;
use uuid::Uuid;

/// The exit code and standard error of a `serve` that must fail.
fn failed_serve(data_dir: &Path) -> (Option<i32>, String) {
    let data_dir = data_dir.display().to_string();
    let free = ["--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"];
    let done = Command::new(program()).args(["serve", "--data-dir", &data_dir]).args(free).output();
    let done = done.expect("the program starts");
    (done.status.code(), String::from_utf8_lossy(&done.stderr).into_owned())
}

async fn room_of(owner: &Person) -> RoomId {
    let community = owner.rest.create_community("c", true).await.expect("allowed for any user");
    owner.rest.rooms(community.id).await.expect("visible to the owner")[0].id
}

/// Sends a text over the socket, and returns the response.
fn send(raw: &mut Raw, room: RoomId, key: Uuid, text: &str) -> Value {
    raw.send_request(&json!({"id": 9, "op": "send", "room": room, "key": key, "text": text, "retry": true}));
    raw.answer(9)
}

/// Fills a running node's disk and frees it again, checking errors, readiness and durability.
async fn survives_a_full_disk(node: Node, make_room: impl FnOnce()) {
    let person = node.person("ada").await;
    let room = room_of(&person).await;
    let mut raw = Raw::identified(&node, &person);
    let text = "x".repeat(7_000);
    let (mut acknowledged, mut refused) = (Vec::new(), Vec::new());
    while refused.len() < 8 {
        assert!(acknowledged.len() < 3_000, "the disk is never full");
        let key = Uuid::now_v7();
        let answer = send(&mut raw, room, key, &text);
        if answer["ok"].is_object() {
            acknowledged.push(answer["ok"]["seq"].as_u64().expect("a seq"));
            continue;
        }
        assert_eq!(answer["error"]["code"], "unavailable", "{answer}");
        assert_eq!(answer["error"]["retryable"], true, "{answer}");
        refused.push(key);
    }
    let (head, body) = get(node.admin(), "/readyz", "");
    assert!(head.starts_with("HTTP/1.1 503"), "{head} {body}");
    assert!(body.contains("free up space"), "{body}");
    let newest = person.rest.history(room, "limit=1").await.expect("reads still work");
    assert_eq!(newest.messages.len(), 1);
    make_room();
    let key = refused[0];
    let since = Instant::now();
    let again = loop {
        let answer = send(&mut raw, room, key, &text);
        if answer["ok"].is_object() {
            break answer;
        }
        assert!(since.elapsed() < Duration::from_secs(10), "sends still fail: {answer}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    };
    let last = again["ok"]["seq"].as_u64().expect("a seq");
    assert!(get(node.admin(), "/readyz", "").0.starts_with("HTTP/1.1 200"), "it serves again");
    assert_all_there(&person, room, &acknowledged, last).await;
    let node = node.kill_and_restart(&[]);
    let person = node.signs_in("ada").await;
    assert_all_there(&person, room, &acknowledged, last).await;
}

/// Every message that was acknowledged is there once, and nothing after the last.
async fn assert_all_there(person: &Person, room: RoomId, acknowledged: &[u64], last: u64) {
    let (mut found, mut after) = (Vec::new(), 0);
    loop {
        let page = person.rest.history(room, &format!("limit=100&after={after}")).await.expect("reads still work");
        found.extend(page.messages.iter().map(|message| message.seq.0));
        after = *found.last().expect("there is one");
        if !page.more_after {
            break;
        }
    }
    let expected: Vec<u64> = acknowledged.iter().copied().chain([last]).collect();
    assert_eq!(found, expected, "acknowledged and found");
}

#[tokio::test]
async fn node_recovers_from_full_disk_without_loss() {
    let folder = TempDir::new().expect("a temporary folder");
    let Some(mount) = Mount::tmpfs(folder.path(), "size=6m") else { return };
    let node = Node::over(&mount.path.join("data"), free_port(), &[]);
    survives_a_full_disk(node, || mount.again("size=64m")).await;
}

#[tokio::test]
async fn heavy_node_recovers_from_file_size_limit_without_loss() {
    let folder = TempDir::new().expect("a temporary folder");
    let node = Node::over(&folder.path().join("data"), free_port(), &[]);
    let pid = node.pid().to_string();
    let limit = |bytes: &str| {
        let limit = format!("--fsize={bytes}:unlimited");
        let done = Command::new("prlimit").args(["--pid", &pid, &limit]).status();
        assert!(done.is_ok_and(|done| done.success()), "prlimit failed");
    };
    limit("3000000");
    survives_a_full_disk(node, || limit("unlimited")).await;
}

#[test]
fn heavy_import_resumes_after_full_disk() {
    const LINES: usize = 2_000;
    let folder = TempDir::new().expect("a temporary folder");
    let Some(mount) = Mount::tmpfs(folder.path(), "size=6m") else { return };
    let (data, log) = (mount.path.join("data"), folder.path().join("lab.log"));
    let line = |number| format!("[2024-03-30T10:00:00Z] <ada> {number} {}\n", "word ".repeat(200));
    fs::write(&log, (0..LINES).map(line).collect::<Vec<_>>().concat()).expect("a writable folder");
    let _node = Node::over(&data, free_port(), &[]);
    let import = || {
        let mut command = Command::new(program());
        command.arg("import").arg(&log).args(["--community", "Lab", "--json", "--data-dir"]).arg(&data);
        command.output().expect("the program starts")
    };

    let stopped = import();
    let output =
        [stopped.stdout, stopped.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).concat();
    assert!(stopped.status.code() == Some(1) && output.contains("free up space if its disk is full"), "{output}");
    mount.again("size=64m");
    let counts = || {
        let done: Value = serde_json::from_slice(&import().stdout).expect("a report");
        ["messages", "skipped"].map(|name| done[name].as_u64().expect("a count") as usize)
    };
    let [new, skipped] = counts();
    assert!(skipped > 0 && new + skipped == LINES, "{new} new, {skipped} skipped");
    assert_eq!(counts(), [0, LINES]);
}

#[test]
fn full_disk_at_startup_reports_remedy() {
    let folder = TempDir::new().expect("a temporary folder");
    let Some(mount) = Mount::tmpfs(folder.path(), "size=64k") else { return };
    fs::write(mount.path.join("ballast"), vec![0; 60 * 1024]).expect("enough disk space");
    let (exit, output) = failed_serve(&mount.path.join("data"));
    assert_eq!(exit, Some(1), "{output}");
    assert!(output.contains("is full: free up space and start again"), "{output}");
}

#[test]
fn read_only_disk_reports_remedy() {
    let folder = TempDir::new().expect("a temporary folder");
    let Some(mount) = Mount::tmpfs(folder.path(), "size=4m") else { return };
    mount.again("ro");
    let (exit, output) = failed_serve(&mount.path.join("data"));
    assert_eq!(exit, Some(1), "{output}");
    assert!(output.contains("make it writable"), "{output}");
}
