//! Old messages leave history, search, pages, files and the store; `hubbub storage` shows what is left.

use std::{fs, process::Command};

use hubbub_protocol::{ids::RoomId, time::Timestamp};
use hubbub_tests::{
    Node, free_port,
    postgres::{fresh_database, sql},
    raw::Raw,
};
use serde_json::{Value, Value::Null, json};
use tempfile::TempDir;

use crate::{
    backup::{hubbub, json, text},
    erasure::{call, field},
    formation::{eventually, say},
};

const MARKER: &str = "zqexpired";
const OLD: usize = 1_200;
/// A file of five bytes: "hello".
const SHA256: &str = "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824";

fn archive() -> String {
    let line = |id: &str, room: &str, at: usize, text: &str| {
        let ts = Timestamp(1_577_836_800_000 + i64::try_from(at).expect("a small number") * 60_000);
        json!({"id": id, "room": room, "user": "eve", "ts": ts, "text": text})
    };
    let with = |mut line: Value, name: &str, value: Value| {
        line[name] = value;
        line
    };
    let mut lines =
        vec![json!({"sha256": SHA256, "offset": 0, "data": "aGVsbG8="}), line("law", "rules", 0, "be kind")];
    lines.extend((1..OLD).map(|at| line(&format!("m{at}"), "talk", at, &format!("{MARKER} {at}"))));
    let file = json!([{"name": "hello.txt", "sha256": SHA256, "type": "text/plain", "size": 5}]);
    lines.push(with(line("file", "talk", OLD, MARKER), "files", file));
    for (at, id, thread) in [(1, "a", "done"), (2, "b", "done"), (3, "c", "alive"), (4, "d", "alive")] {
        lines.push(with(line(id, "talk", OLD + at, &format!("{MARKER} {id}")), "thread", thread.into()));
    }
    lines.iter().map(|line| format!("{line}\n")).collect()
}

async fn old_messages_leave_everything(store: &str, dump: impl Fn(&Node) -> String) {
    let folder = TempDir::new().expect("a temporary folder");
    let mut node = Node::over(&folder.path().join("data"), free_port(), &["--store", store]);
    let (ada, bob) = (node.person("ada").await, node.person("bob").await);
    let community = ada.rest.create_community("Lab", true).await.expect("allowed for any user").id;
    bob.rest.join(community).await.expect("it is public");
    let file = folder.path().join("old.jsonl");
    fs::write(&file, archive()).expect("a writable folder");
    let import = ["import", "jsonl", text(&file), "--community", "Lab", "--direct", "--json"];
    json(node.folder(), &import);
    let rooms = ada.rest.rooms(community).await.expect("visible to the owner");
    let [talk, rules] =
        ["talk", "rules"].map(|name| rooms.iter().find(|room| room.name == name).expect("imported").id);
    let (lab, get) = (format!("/v1/communities/{community}"), async |path: String| {
        call(&ada, &format!("GET {path}"), Null).await
    });
    let newest = get(format!("/v1/rooms/{talk}/messages?limit=3")).await["messages"].clone();
    let attachment = field(&newest[0]["files"][0], "id");
    let [done, alive]: [RoomId; 2] = [1, 2].map(|at| field(&newest[at]["thread"], "room").parse().expect("an id"));
    let fresh = say(&node, &ada, talk, "fresh").await;
    say(&node, &ada, alive, "fresh reply").await;
    call(&ada, &format!("PATCH /v1/rooms/{talk}"), json!({"published": true})).await;
    let day = format!("{}/c/lab/talk/2020-01-01", node.url());
    let page = async || reqwest::get(&day).await.expect("a page").text().await.expect("text");
    let hits = async || get(format!("/v1/search?q={MARKER}")).await["items"].as_array().expect("hits").len();
    eventually("the index", async || (hits().await > 0).then_some(())).await;
    assert!(page().await.contains(MARKER) && dump(&node).contains(MARKER));
    let usage = || json(node.folder(), &["storage", "--json"]);
    let before = usage();
    assert_eq!(
        (&before["rooms"][0]["name"], &before["rooms"][0]["files"]),
        (&json!("talk"), &json!(1)),
        "{before}"
    );
    assert_eq!(before["people"][0]["messages"], OLD + 5, "{before}");

    call(&ada, &format!("PATCH /v1/rooms/{rules}"), json!({"retention_days": 0})).await;
    let preview = get(format!("{lab}/retention?days=30")).await;
    assert_eq!((&preview["messages"], &preview["file_bytes"]), (&json!(OLD + 4), &json!(5)), "{preview}");
    assert_eq!(get(format!("/v1/rooms/{rules}/retention?days=30")).await["messages"], 1);
    assert!(bob.rest.patch::<Value>(&lab, &json!({"retention_days": 1})).await.is_err());
    assert!(bob.rest.get::<Value>(&format!("{lab}/retention?days=1")).await.is_err());
    assert!(ada.rest.patch::<Value>(&format!("/v1/rooms/{alive}"), &json!({"retention_days": 1})).await.is_err());
    assert_eq!(call(&ada, &format!("PATCH {lab}"), json!({"retention_days": 30})).await["retention_days"], 30);

    eventually("the removal", async || (!dump(&node).contains(MARKER)).then_some(())).await;
    let texts = async |room: RoomId| {
        let history = ada.rest.history(room, "").await.expect("allowed for a member");
        (history.messages.into_iter().map(|message| message.text).collect::<Vec<_>>(), history.more_before)
    };
    assert_eq!(texts(talk).await, (vec!["fresh".to_owned()], false));
    assert_eq!(texts(alive).await.0, ["fresh reply"]);
    assert_eq!(texts(rules).await.0, ["be kind"]);
    assert!(ada.rest.history(done, "").await.is_err(), "a thread without messages is gone");
    assert!(bob.rest.get::<Value>(&format!("/v1/files/{attachment}")).await.is_err());
    assert!(hits().await == 0 && !page().await.contains(MARKER));
    let indexed = async || json(node.folder(), &["search", "status", "--json"])["documents"].as_u64();
    eventually("an index of three", async || indexed().await.filter(|messages| *messages == 3)).await;
    json(node.folder(), &import);
    assert_eq!(usage()["total"]["messages"], 3, "importing again brings nothing back");

    for restarts in [false, true] {
        if restarts {
            node.stop();
            node = Node::over(node.folder(), node.port(), &["--store", store]);
        }
        let mut socket = Raw::identified(&node, &ada);
        socket.send_request(&json!({"id": 2, "op": "subscribe", "room": talk, "after": fresh - 10}));
        assert_eq!(socket.answer(2)["ok"]["gap"], true, "a client from before the cut is told");
    }
    let head = ada.rest.history(talk, "").await.expect("allowed for a member").head.0;
    assert!(head > fresh, "the cut is an event too");
    assert_eq!(say(&node, &ada, talk, "on").await, head + 1);
    let export = folder.path().join("export.jsonl");
    assert!(
        hubbub(node.folder(), &["export", "jsonl", "--community", "Lab", "-o", text(&export)]).status.success()
    );
    let exported = fs::read_to_string(export).expect("a file");
    assert!(exported.contains("fresh reply") && !exported.contains(MARKER), "{exported}");
    let backup = json(node.folder(), &["backup", "create", text(&folder.path().join("backups")), "--json"]);
    json(node.folder(), &["backup", "verify", &field(&backup, "file"), "--json"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn retention_purges_old_messages_from_sqlite() {
    old_messages_leave_everything("sqlite", |node| {
        let query = "SELECT CAST(body AS text) FROM message UNION ALL SELECT name FROM room";
        let script = "import sqlite3, sys; print(sqlite3.connect(sys.argv[1]).execute(sys.argv[2]).fetchall())";
        let mut python = Command::new("python3");
        let dump = python
            .args(["-c", script])
            .arg(node.folder().join("hubbub.sqlite"))
            .arg(query)
            .output()
            .expect("Python");
        assert!(dump.status.success());
        String::from_utf8_lossy(&dump.stdout).into_owned()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_retention_purges_old_messages_from_postgres() {
    let url = fresh_database();
    let query = "SELECT encode(body, 'escape') FROM message UNION ALL SELECT name FROM room";
    old_messages_leave_everything(&url, |_| sql(&url, query)).await;
}
