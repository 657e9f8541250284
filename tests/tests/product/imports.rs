//! Import diagnostics: reasons for refusals, and renamed rooms.

use std::{
    fs,
    io::{Read, Write},
    net::TcpStream,
    os::unix::net::UnixStream,
    process::Command,
};

use hubbub_tests::{Node, program};
use serde_json::{Value, json};

/// More than the buffers of a socket and the node's own hold together.
const LARGE: usize = 16 << 20;

/// Runs a command at the node's data directory; gives whether it succeeded, and all that it printed.
fn run(node: &Node, arguments: &[&str]) -> (bool, String) {
    let done = Command::new(program()).args(arguments).arg("--data-dir").arg(node.folder()).output();
    let done = done.expect("the program starts");
    (done.status.success(), String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned())
}

fn import(node: &Node, bytes: &[u8], community: &str, flags: &[&str]) -> (bool, String) {
    let file = node.folder().join("archive");
    fs::write(&file, bytes).expect("a file");
    run(node, &[&["import", "jsonl", &file.display().to_string(), "--community", community], flags].concat())
}

fn large(beginning: &[u8]) -> Vec<u8> {
    [beginning, &vec![b'\n'; LARGE]].concat()
}

/// Uploads all of `body` before it reads the answer, as most HTTP libraries do.
fn post(mut stream: impl Read + Write, community: &str, body: &[u8]) -> String {
    let length = body.len();
    let head = format!("POST /v1/admin/import?community={community} HTTP/1.1\r\nHost: localhost\r\n");
    write!(stream, "{head}Connection: close\r\nContent-Length: {length}\r\n\r\n").expect("the head is taken");
    stream.write_all(body).expect("the whole upload is taken");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("an answer");
    answer
}

#[test]
fn refused_large_import_reports_reason() {
    let node = Node::fresh(&[]);
    let slack = br#"[{"type": "message", "user": "U1", "ts": "1711756800.000100", "text": "hi"},"#;
    for (beginning, reason) in
        [(&b"PK\x03\x04"[..], "hubbub import FILE"), (slack, "export of Slack"), (b"{}", "line 1:")]
    {
        let file = large(beginning);
        for flags in [&["--direct"][..], &[]] {
            let (is_done, output) = import(&node, &file, "Old", flags);
            assert!(!is_done && output.contains(reason), "{flags:?}: {output}");
        }
        let socket = UnixStream::connect(node.folder().join("admin.sock")).expect("the node's socket");
        let answer = post(socket, "Old", &file);
        assert!(answer.contains(reason), "{answer}");
    }
    let (is_done, output) = import(&node, &large(b""), " ", &["--direct"]);
    assert!(!is_done && output.contains("may not be empty"), "{output}");
    let stranger = TcpStream::connect(node.url().trim_start_matches("http://")).expect("the node's port");
    let answer = post(stranger, "Old", &large(b""));
    assert!(answer.starts_with("HTTP/1.1 401"), "{answer}");
}

#[tokio::test(flavor = "multi_thread")]
async fn colliding_room_names_are_renamed() {
    let node = Node::fresh(&[]);
    let _owner = node.person("ada").await;
    let mut lines = vec![json!({"room": "Staff", "private": true, "members": ["ana"]})];
    let rooms = ["Staff", "staff", "General", "café", "cafe\u{301}", "staff (2)"];
    lines.extend(rooms.iter().zip(0..).map(|(room, number)| {
        let ts = format!("2020-01-01T10:0{number}:00Z");
        json!({"id": number.to_string(), "room": room, "user": "ana", "ts": ts, "text": number.to_string()})
    }));
    let archive = hubbub_tests::archive::written(&lines);
    for (community, flags) in [("Stored", &["--direct"][..]), ("Replayed", &[])] {
        let (is_done, output) = import(&node, &archive, community, flags);
        assert!(is_done && output.contains("`staff (2)`") && output.contains("`General`"), "{output}");
        assert!(import(&node, &archive, community, flags).0, "the same archive again");
        let (_, open) = run(&node, &["export", "jsonl", "--community", community, "-o", "-"]);
        let open = open.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let mut places: Vec<String> = open
            .filter_map(|line| Some(format!("{} {}", line["text"].as_str()?, line["room"].as_str()?)))
            .collect();
        places.sort();
        let expected = ["1 staff (2)", "2 General", "3 café", "4 cafe\u{301} (2)", "5 staff (2) (2)"];
        assert_eq!(places, expected, "{community}");
    }
}
