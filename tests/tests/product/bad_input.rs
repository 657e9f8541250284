//! Excessive subscriptions, and unusable directories, ports and configuration files. Each gets a clear error, and does
//! not affect others.

use std::{
    fs,
    io::Write,
    net::TcpListener,
    path::Path,
    process::{Command, Stdio},
    time::{Duration, Instant},
};

use hubbub_protocol::ids::RoomId;
use hubbub_tests::{
    Node, Person, free_port, program,
    raw::{Raw, Received, get},
};
use serde_json::{Value, json};
use tempfile::TempDir;
use uuid::Uuid;

/// Subscriptions to request; half of the rooms exist.
const SUBSCRIPTIONS: usize = 2_000;
/// Memory that a room in use may cost: its actor, its relay and what one follower adds.
const ROOM_BYTES_MAX: u64 = 24 * 1024;

/// The exit code and standard error of a command that must fail.
fn refused(arguments: &[&str]) -> (Option<i32>, String) {
    let done = Command::new(program()).args(arguments).output().expect("the program starts");
    (done.status.code(), String::from_utf8_lossy(&done.stderr).into_owned())
}

/// Runs a `serve` that must fail, with exactly one error line at the end of its output.
fn failed_serve(data_dir: &Path, further: &[&str]) -> (Option<i32>, String) {
    let data_dir = data_dir.display().to_string();
    let begin = ["serve", "--data-dir", &data_dir, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"];
    let (exit, output) = refused(&[&begin, further].concat());
    assert_eq!(output.lines().filter(|line| line.starts_with("hubbub: ")).count(), 1, "one sentence: {output}");
    assert!(output.lines().last().is_some_and(|line| line.starts_with("hubbub: ")), "{output}");
    (exit, output)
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

/// Imports a public community with one message in each of `rooms` rooms.
fn import_rooms(node: &Node, rooms: usize) {
    let data_dir = node.folder().display().to_string();
    let mut import = Command::new(program())
        .args(["import", "jsonl", "-", "--community", "many", "--data-dir", &data_dir])
        .stdin(Stdio::piped())
        .stderr(Stdio::null())
        .stdout(Stdio::null())
        .spawn()
        .expect("the program starts");
    let mut archive = std::io::BufWriter::new(import.stdin.take().expect("it is piped"));
    for room in 0..rooms {
        let line = json!({"id": room.to_string(), "room": format!("room{room}"), "user": "ada",
            "ts": "2024-01-01T00:00:00Z", "text": "hi"});
        writeln!(archive, "{line}").expect("it reads to the end");
    }
    drop(archive);
    assert!(import.wait().expect("it terminates").success(), "the archive is taken in");
}

#[tokio::test]
async fn heavy_thousand_subscriptions_use_bounded_memory() {
    let node = Node::without_search();
    let greedy = owner(&node).await;
    import_rooms(&node, SUBSCRIPTIONS / 2);
    let person = node.person("bob").await;
    let quiet = room_of(&person).await;
    let mut raw = Raw::greeted(&node);
    raw.send_request(&json!({"id": 1, "op": "identify", "token": greedy.signed.access_token, "device": "greedy"}));
    let answer = raw.answer(1);
    let rooms = answer["ok"]["rooms"].as_array().expect("visible to the owner");
    let rooms: Vec<&str> = rooms.iter().filter_map(|room| room["room"].as_str()).collect();
    let before = node.memory_bytes();
    let (mut followed, mut unknown) = (0, 0);
    // Existing rooms first, then unknown ones.
    let requested = rooms.iter().map(|room| (*room).to_owned()).chain((0..).map(|at| format!("{:013}", at + 1)));
    let requested: Vec<String> = requested.take(SUBSCRIPTIONS).collect();
    for (at, some) in requested.chunks(32).enumerate() {
        for (beside, room) in some.iter().enumerate() {
            raw.send_request(&json!({"id": at * 32 + beside + 10, "op": "subscribe", "room": room}));
        }
        for _ in some {
            let answer = next_response(&mut raw);
            match answer["error"]["code"].as_str() {
                None => followed += 1,
                Some("not_found") => unknown += 1,
                Some(other) => panic!("{other}: {answer}"),
            }
        }
    }
    assert!(followed >= SUBSCRIPTIONS / 2, "{followed}");
    assert_eq!((followed, followed + unknown), (rooms.len(), SUBSCRIPTIONS));
    let grown = node.memory_bytes().saturating_sub(before);
    assert!(grown < followed as u64 * ROOM_BYTES_MAX, "{grown} bytes for {followed} rooms");
    let mut other = Raw::identified(&node, &person);
    let started = Instant::now();
    assert_eq!(send(&mut other, quiet, Uuid::now_v7(), "undisturbed")["ok"]["seq"], 1);
    assert!(started.elapsed() < Duration::from_secs(10), "{:?}", started.elapsed());
    assert!(get(node.admin(), "/readyz", "").0.starts_with("HTTP/1.1 200"));
}

fn next_response(raw: &mut Raw) -> Value {
    loop {
        match raw.hear() {
            Received::Json(value) if value["re"].is_u64() => return value,
            Received::Json(_) => {}
            other => panic!("no answer but {other:?}"),
        }
    }
}

/// Creates the installation's owner, who owns imported communities.
async fn owner(node: &Node) -> Person {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("password");
    fs::write(&file, hubbub_tests::PASSWORD).expect("a writable folder");
    let (file, data_dir) = (file.display().to_string(), node.folder().display().to_string());
    let (exit, output) =
        refused(&["user", "create", "root", "--owner", "--password-file", &file, "--data-dir", &data_dir]);
    assert_eq!(exit, Some(0), "{output}");
    node.signs_in("root").await
}

#[test]
fn newer_data_directory_is_refused_unchanged() {
    let folder = TempDir::new().expect("a temporary folder");
    let data = folder.path().join("data");
    drop(Node::over(&data, free_port(), &[]));
    let store = data.join("hubbub.sqlite");
    // Fake a future schema version: SQLite stores `user_version` at byte 60.
    let mut bytes = fs::read(&store).expect("the store");
    bytes[60..64].copy_from_slice(&9_999_u32.to_be_bytes());
    fs::write(&store, &bytes).expect("a writable folder");
    for journal in ["hubbub.sqlite-wal", "hubbub.sqlite-shm"] {
        // They are absent after a clean shutdown.
        let _ = fs::remove_file(data.join(journal));
    }
    let (exit, output) = failed_serve(&data, &[]);
    assert_eq!(exit, Some(7), "{output}");
    assert!(output.contains("newer version") && output.contains("start that version"), "{output}");
    assert_eq!(fs::read(&store).expect("the store"), bytes, "not a byte was changed");
    fs::write(data.join("format"), "99\n").expect("a writable folder");
    let (exit, output) = failed_serve(&data, &[]);
    assert_eq!(exit, Some(7), "{output}");
    assert!(output.contains("newer version") && output.contains("start that version"), "{output}");
}

#[test]
fn unwritable_data_directory_reports_remedy() {
    let folder = TempDir::new().expect("a temporary folder");
    // Even root cannot create a directory below a file.
    fs::write(folder.path().join("file"), "").expect("a writable folder");
    for path in ["file", "file/data"] {
        let (exit, output) = failed_serve(&folder.path().join(path), &[]);
        assert_eq!(exit, Some(1), "{output}");
        assert!(output.contains("data directory") && output.contains("--data-dir"), "{output}");
    }
    // No user can create a directory in procfs.
    let (exit, output) = failed_serve(Path::new("/proc/hubbub-data"), &[]);
    assert_eq!(exit, Some(1), "{output}");
    assert!(output.contains("/proc/hubbub-data"), "{output}");
}

#[test]
fn port_in_use_reports_remedy() {
    let folder = TempDir::new().expect("a temporary folder");
    let taken = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = taken.local_addr().expect("an address").to_string();
    for flag in ["--listen", "--admin-listen"] {
        let data_dir = folder.path().join("data").display().to_string();
        let other = if flag == "--listen" { "--admin-listen" } else { "--listen" };
        let (exit, output) = refused(&["serve", "--data-dir", &data_dir, flag, &address, other, "127.0.0.1:0"]);
        assert_eq!(exit, Some(6), "{output}");
        let sentence = format!("{address} is in use: stop what listens there, or choose another address");
        assert!(output.lines().last().is_some_and(|line| line.contains(&sentence)), "{output}");
    }
}

#[test]
fn second_node_on_same_data_leaves_first_serving() {
    let node = Node::fresh(&[]);
    let (exit, output) = failed_serve(node.folder(), &[]);
    assert_eq!(exit, Some(6), "{output}");
    assert!(output.contains(&format!("process {}", node.pid())), "{output}");
    assert!(output.contains("stop that node first, or choose another --data-dir"), "{output}");
    assert!(get(node.admin(), "/readyz", "").0.starts_with("HTTP/1.1 200"));
}

#[test]
fn malformed_config_reports_location_and_remedy() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.toml");
    for (garbage, place) in [
        (&b"\x7fELF\x02\x01\x01\0\0\0"[..], "line 1"),
        (b"edge = \"\xff\xfe\"", "UTF-8"),
        (b"[edge]\nheartbeat = ", "line 2"),
        (b"{\"edge\": {}}", "line 1"),
    ] {
        fs::write(&file, garbage).expect("a writable folder");
        let (exit, output) = failed_serve(&folder.path().join("data"), &["--config", &file.display().to_string()]);
        assert_eq!(exit, Some(2), "{output}");
        assert!(output.contains("hubbub.toml") && output.contains(place), "{output}");
        assert!(output.contains("`hubbub config reference`"), "{output}");
    }
    assert!(!folder.path().join("data").exists(), "nothing was begun");
}
