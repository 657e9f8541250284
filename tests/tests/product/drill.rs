//! `hubbub drill` passes on a sound installation, fails on a damaged one, and leaves nothing behind.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Child, Command},
};

use hubbub_tests::{
    Node, free_port,
    postgres::{fresh_database, sql},
    program, signal,
};
use serde_json::Value;
use tempfile::TempDir;

use crate::{
    backup::{json, refused},
    formation::{Place, eventually, founder, say, start_all},
};

const SECRET: &str = "the-secret-of-this-test-for-drills";
/// Rows that a drill makes and must remove. Kind 1 is a message.
const ROWS: &str = "SELECT (SELECT count(*) FROM user_account) + (SELECT count(*) FROM session) \
                    + (SELECT count(*) FROM community) + (SELECT count(*) FROM room) + (SELECT count(*) FROM file) \
                    + (SELECT count(*) FROM message WHERE kind = 1)";

/// A drill in the background. Dropping it kills it.
struct Drill {
    child: Child,
    output: TempDir,
}

impl Drill {
    fn start(node: &Node, flags: &[&str]) -> Self {
        let output = TempDir::new().expect("a temporary folder");
        let file = |name| fs::File::create(output.path().join(name)).expect("a writable folder");
        let mut command = Command::new(program());
        command.args(["drill", "--json", "--data-dir"]).arg(node.folder()).args(flags);
        let child = command.stdout(file("verdict")).stderr(file("progress")).spawn().expect("the program starts");
        Self { child, output }
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.output.path().join(name)).expect("our own file")
    }

    /// The verdict, once the drill has ended with `code`.
    async fn verdict(mut self, code: i32) -> Value {
        let status =
            eventually("the drill's end", async || self.child.try_wait().expect("wait for the child")).await;
        assert_eq!(status.code(), Some(code), "{}{}", self.read("progress"), self.read("verdict"));
        serde_json::from_str(&self.read("verdict")).expect("JSON")
    }
}

impl Drop for Drill {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The names of the checks in `state`.
fn checks<'a>(verdict: &'a Value, state: &str) -> Vec<&'a str> {
    let all = verdict["checks"].as_array().expect("a list").iter();
    all.filter(|check| check["state"] == state).filter_map(|check| check["check"].as_str()).collect()
}

fn sqlite(node: &Node, statement: &str) -> String {
    let script = "import sqlite3, sys; \
                  print(sqlite3.connect(sys.argv[1], 60, isolation_level=None).execute(sys.argv[2]).fetchall())";
    let store = node.folder().join("hubbub.sqlite");
    let done = Command::new("python3").args(["-c", script]).arg(store).arg(statement).output().expect("Python");
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    String::from_utf8_lossy(&done.stdout).into_owned()
}

fn uploads(path: &Path) -> Vec<PathBuf> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flatten().flat_map(|entry| uploads(&entry.path())).collect(),
        Err(_) if fs::read(path).is_ok_and(|bytes| bytes.starts_with(b"hubbub drill")) => vec![path.to_owned()],
        Err(_) => Vec::new(),
    }
}

async fn last_pass(node: &Node) -> u64 {
    let log_text = node.log_with(&["health and metrics on "]).await;
    let address = log_text.split("health and metrics on ").nth(1).and_then(|rest| rest.split_whitespace().next());
    let page = reqwest::get(format!("{}/metrics", address.expect("an address"))).await.expect("it listens");
    let page = page.text().await.expect("a body");
    let value = page.lines().find_map(|line| line.strip_prefix("hubbub_drill_last_pass_timestamp_seconds "));
    value.and_then(|value| value.parse().ok()).expect("the metric")
}

#[tokio::test(flavor = "multi_thread")]
async fn single_node_drill_passes_and_detects_tampering() {
    let folder = TempDir::new().expect("a temporary folder");
    let start = || Node::launched(folder.path(), free_port(), &[("HUBBUB__AUTH__DRILL_SECRET", SECRET.to_owned())]);
    let mut node = start();
    node.ready().await;
    let (ada, room) = founder(&node).await;
    say(&node, &ada, room, "this stays").await;
    let backup = json(node.folder(), &["backup", "create", "--json"]);
    let (rows, files) = (sqlite(&node, ROWS), node.folder().join("files"));

    let verdict = Drill::start(&node, &["--duration", "1s", "--restore"]).verdict(0).await;
    assert_eq!((checks(&verdict, "skipped"), checks(&verdict, "ok").len()), (vec!["moves"], 10), "{verdict}");
    assert_eq!((&sqlite(&node, ROWS), uploads(&files).len()), (&rows, 0));
    let passed_at = last_pass(&node).await;
    assert!(passed_at > 0);

    let backup = backup["file"].as_str().expect("a path");
    let whole = fs::read(backup).expect("the backup");
    fs::write(backup, &whole[..whole.len() / 2]).expect("our own file");
    let drill = Drill::start(&node, &["--watch", "--restore"]);
    eventually("watching", async || drill.read("progress").contains("watching").then_some(())).await;
    let remote = |token, words: &[&str]| {
        refused(node.folder(), &[words, &["--url", &node.url(), "--token", token]].concat()).0
    };
    assert_eq!(remote(SECRET, &["drill"]), 6, "one drill at a time");
    assert_eq!(remote(SECRET, &["drill", "--disrupt", "--yes"]), 4);
    assert_eq!(remote(SECRET, &["user", "list"]), 4);
    assert_eq!(remote(&ada.signed.access_token, &["drill"]), 4);

    let event = "room_id = (SELECT id FROM room WHERE name = 'first') AND seq";
    sqlite(&node, &format!("DELETE FROM message WHERE {event} = 1"));
    let changed = "CAST(replace(CAST(body AS text), 'drill', 'grill') AS blob)";
    sqlite(&node, &format!("UPDATE message SET body = {changed} WHERE {event} = 2"));
    fs::remove_file(&uploads(&files)[0]).expect("our own file");
    signal::send(drill.child.id(), "-INT").expect("wait for the child");
    let verdict = drill.verdict(8).await;
    assert_eq!(checks(&verdict, "failed"), ["storage", "files", "restore"], "{verdict}");
    assert!(
        ["is missing", "differs from what was sent"].iter().all(|text| verdict.to_string().contains(text)),
        "{verdict}"
    );
    assert_eq!(sqlite(&node, ROWS), rows);

    node.kill();
    let node = start();
    node.ready().await;
    eventually("the last pass", async || (last_pass(&node).await == passed_at).then_some(())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_cluster_drill_passes_disruption_and_detects_dead_node() {
    let (folder, store) = (TempDir::new().expect("a temporary folder"), fresh_database());
    let files = folder.path().join("files").display().to_string();
    // Few shards drain quickly.
    let place = |_| {
        Place::new(folder.path(), &store).with("HUBBUB__FILES__URL", &files).with("HUBBUB__STORE__SHARD_BITS", "3")
    };
    let mut nodes = start_all(&(0..3).map(place).collect::<Vec<_>>()).await;
    let members = |field: &str, value: Value| {
        let listed = json(nodes[0].folder(), &["node", "list", "--json"]);
        listed.as_array().expect("a list").iter().filter(|member| member[field] == value).count()
    };
    eventually("three nodes", async || (members("state", "up".into()) == 3).then_some(())).await;
    assert_eq!(refused(nodes[0].folder(), &["drill", "--disrupt"]).0, 2, "nobody can be asked");

    let disrupt = ["--duration", "1s", "--disrupt", "--yes"];
    let killed = Drill::start(&nodes[0], &disrupt);
    eventually("a drain", async || killed.read("progress").contains("draining").then_some(())).await;
    drop(killed);
    eventually("three voters", async || (members("votes", true.into()) == 3).then_some(())).await;
    let verdict = Drill::start(&nodes[1], &disrupt).verdict(0).await;
    assert_eq!(checks(&verdict, "ok").len(), 12, "{verdict}");
    assert_eq!(members("state", "up".into()), 3);

    nodes[2].kill();
    let verdict = Drill::start(&nodes[0], &["--duration", "1s"]).verdict(8).await;
    assert!(checks(&verdict, "failed").contains(&"nodes"), "{verdict}");
    assert_eq!(sql(&store, ROWS).trim(), "0", "{verdict}");
}
