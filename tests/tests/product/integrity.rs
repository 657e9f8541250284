//! A damaged store does not pass for a sound one, and deleted text leaves its file.

use std::{fs, path::Path, process::Command};

use hubbub_client::rest::RestError;
use hubbub_protocol::ids::RoomId;
use hubbub_tests::{Node, Person, archive, free_port, postgres, raw::Raw};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{
    backup::{hubbub, json, refused, text},
    erasure::call,
    formation::eventually,
};

const MARKER: &str = "zqforgotten";
const IN_TALK: &str = "room_id = (SELECT id FROM room WHERE name = 'talk')";

/// Runs a statement on the embedded store, and returns the first column of its rows, one per line.
pub(crate) fn sqlite(data_dir: &Path, statement: &str) -> String {
    let script = "import sqlite3, sys\n\
                  store = sqlite3.connect(sys.argv[1], 60, isolation_level=None)\n\
                  for row in store.execute(sys.argv[2]): print(row[0])";
    let store = data_dir.join("hubbub.sqlite");
    let done = Command::new("python3").args(["-c", script]).arg(store).arg(statement).output().expect("Python");
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    String::from_utf8_lossy(&done.stdout).trim().to_owned()
}

/// A node whose room `talk` has old messages, the first with a file.
struct Lab {
    node: Node,
    ada: Person,
    talk: RoomId,
    database: Option<String>,
    config: String,
    folder: TempDir,
}

impl Lab {
    async fn with(messages: usize, database: Option<String>) -> Self {
        let folder = TempDir::new().expect("a temporary folder");
        let config = text(&folder.path().join("hubbub.toml")).to_owned();
        let store = database.as_ref().map(|url| format!("[store]\nurl = \"{url}\"\n")).unwrap_or_default();
        fs::write(&config, &store).expect("a writable folder");
        let node = Node::over(&folder.path().join("data"), free_port(), &["--config", &config]);
        // Only commands get these settings, so the node makes no backups of its own.
        let backups = format!("{store}[backup]\nfolder = \"{}\"\nkeep = 1\n", text(&folder.path().join("backups")));
        fs::write(folder.path().join("commands.toml"), backups).expect("a writable folder");
        let ada = node.person("ada").await;
        let community = ada.rest.create_community("Lab", true).await.expect("allowed for any user").id;
        let sha256 = "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824";
        let mut lines = vec![json!({"sha256": sha256, "offset": 0, "data": "aGVsbG8="})];
        for at in 0..messages {
            let (id, words) = (at.to_string(), format!("{MARKER} {at}"));
            lines.push(
                json!({"id": id, "room": "talk", "user": "eve", "ts": "2020-01-01T00:00:00Z", "text": words}),
            );
        }
        lines[1]["files"] = json!([{"name": "hello.txt", "sha256": sha256, "type": "text/plain", "size": 5}]);
        let file = folder.path().join("old.jsonl");
        fs::write(&file, archive::written(&lines)).expect("a writable folder");
        json(node.folder(), &["import", "jsonl", text(&file), "--community", "Lab", "--direct", "--json"]);
        let rooms = ada.rest.rooms(community).await.expect("visible to the owner");
        let talk = rooms.iter().find(|room| room.name == "talk").expect("imported").id;
        Self { node, ada, talk, database, config, folder }
    }

    fn sql(&self, statement: &str) -> String {
        match &self.database {
            Some(url) => postgres::sql(url, statement),
            None => sqlite(self.node.folder(), statement),
        }
    }

    /// Changes the store while the node is stopped.
    fn damage(&mut self, statement: &str) {
        assert_eq!(self.node.stop(), Some(0));
        self.sql(statement);
        self.node = Node::over(self.node.folder(), self.node.port(), &["--config", &self.config]);
    }

    /// Runs a command that must end with `code` and print `expected`.
    #[track_caller]
    fn run(&self, line: &str, code: i32, expected: &str) {
        let config = self.folder.path().join("commands.toml");
        let words: Vec<&str> = ["--config", text(&config)].into_iter().chain(line.split(' ')).collect();
        let done = hubbub(self.node.folder(), &words);
        let printed = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
        assert!(
            done.status.code() == Some(code) && printed.contains(expected),
            "{line}: {}: {printed}",
            done.status
        );
    }

    fn backups(&self) -> Vec<String> {
        let entries = fs::read_dir(self.folder.path().join("backups")).expect("a folder").flatten();
        let mut files: Vec<String> = entries.map(|entry| text(&entry.path()).to_owned()).collect();
        files.sort();
        files
    }

    fn has_gap_after(&self, after: u64) -> bool {
        let mut socket = Raw::identified(&self.node, &self.ada);
        socket.send_request(&json!({"id": 2, "op": "subscribe", "room": self.talk, "after": after}));
        let answer = socket.answer(2);
        assert!(answer["ok"].is_object(), "{answer}");
        answer["ok"]["gap"] == true
    }
}

async fn holes_are_reported_until_accepted(database: Option<String>) {
    let mut lab = Lab::with(300, database).await;
    lab.run("backup create", 0, "rows");
    let sound = lab.backups();
    lab.damage(&format!("DELETE FROM message WHERE {IN_TALK} AND seq BETWEEN 40 AND 59"));
    let hole = format!("room {} has a hole from seq 40 to 59", lab.talk);
    lab.run("backup create", 1, &hole);
    let both = lab.backups();
    assert!(both.len() == 2 && both[0] == sound[0] && both[1].ends_with(".lacks-20"), "{both:?}");
    lab.run(&format!("backup verify {}", both[0]), 0, "can be restored");
    lab.run(&format!("backup verify {}", both[1]), 7, &hole);
    let restored = json(&lab.folder.path().join("new"), &["backup", "restore", &both[1], "--json"]);
    assert_eq!(restored["damage"]["lost"]["holes"][lab.talk.to_string()], json!([[40, 59]]));
    lab.run("doctor", 8, &hole);
    lab.run("store check", 7, &hole);
    lab.run("store check --accept-loss", 0, "20 given up");
    lab.run("backup create", 0, "rows");
    assert_eq!(lab.backups().len(), 1);

    lab.damage(&format!("DELETE FROM message WHERE {IN_TALK} AND seq < 3"));
    lab.run("store check", 7, "2 missing events, 20 given up");
    assert_eq!(lab.node.stop(), Some(0));
    lab.sql(&format!("DELETE FROM message WHERE {IN_TALK} AND seq > 290"));
    lab.run("backup create", 1, "events at their ends");
}

#[tokio::test(flavor = "multi_thread")]
async fn holes_in_embedded_store_are_reported_until_accepted() {
    Box::pin(holes_are_reported_until_accepted(None)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_holes_in_database_are_reported_until_accepted() {
    Box::pin(holes_are_reported_until_accepted(Some(postgres::fresh_database()))).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn replay_over_hole_says_gap() {
    let mut lab = Lab::with(30, None).await;
    lab.damage(&format!("DELETE FROM message WHERE {IN_TALK} AND seq BETWEEN 10 AND 19"));
    assert_eq!([7, 9, 12, 19, 7].map(|after| lab.has_gap_after(after)), [true, true, true, false, true]);
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_drill_finds_holes_and_missing_files_of_members() {
    let mut lab = Lab::with(30, None).await;
    lab.run("drill --duration 1s", 0, "PASSED");
    lab.run("backup create", 0, "rows");
    fs::remove_dir_all(lab.node.folder().join("files")).expect("our own folder");
    lab.damage(&format!("DELETE FROM message WHERE {IN_TALK} AND seq = 10"));
    lab.run("drill --duration 1s", 8, "a hole from seq 10 to 10");
    lab.run("drill --duration 1s", 8, "1 of 1 sampled files are missing");
    lab.run("backup create", 1, ".lacks-");
    lab.run("drill --duration 1s --restore", 8, "the newest backup is incomplete");
}

/// Regression: each of these passed for sound, and invalid text ended the backup with a panic.
#[tokio::test(flavor = "multi_thread")]
async fn backup_reports_rows_that_node_cannot_use() {
    let mut lab = Lab::with(10, None).await;
    assert_eq!(lab.node.stop(), Some(0));
    let neighbour = format!("SELECT body FROM message WHERE {IN_TALK} AND seq = 4");
    lab.sql(&format!("UPDATE message SET body = ({neighbour}) WHERE {IN_TALK} AND seq = 3"));
    lab.sql(&format!("UPDATE message SET kind = 200 WHERE {IN_TALK} AND seq = 5"));
    lab.sql(&format!("DELETE FROM shard_fence WHERE shard_id IN (SELECT shard_id FROM message WHERE {IN_TALK})"));
    lab.sql("UPDATE secret SET bytes = x'00' WHERE name = 'refresh-key'");
    lab.sql("INSERT INTO credential VALUES ('passkey', 'a', 7, CAST(x'ff' AS text), NULL)");
    lab.run("backup create", 1, "5 rows are unreadable");
    lab.run(&format!("backup verify {}", lab.backups()[0]), 7, "5 rows are unreadable");
    lab.run("store check", 7, "`kind = 'passkey' AND user_id = 7`");
}

#[tokio::test(flavor = "multi_thread")]
async fn unreadable_rows_and_records_are_not_taken_as_absent() {
    let mut lab = Lab::with(30, None).await;
    call(&lab.ada, "PUT /v1/users/@me/notification-settings", json!({"keywords": ["tide"]})).await;
    lab.damage("INSERT INTO secret VALUES ('last-backup', x'7b'), ('drill', x'7b')");
    lab.run("backup create", 0, "rows");
    lab.run("doctor", 8, "`last-backup` is damaged");
    lab.run("doctor", 8, "`drill` is damaged");

    lab.sql("UPDATE notification_settings SET body = '{'");
    lab.damage(&format!("UPDATE message SET body = x'017b' WHERE {IN_TALK} AND seq = 10"));
    for (line, code) in [("doctor", 8), ("backup create", 1), ("store check --accept-loss", 7)] {
        lab.run(line, code, "AND seq = 10` cannot be read");
        lab.run(line, code, "`notification_settings.body`");
    }
    assert!(lab.has_gap_after(5));
    let page = lab.ada.rest.get::<Value>(&format!("/v1/rooms/{}/events", lab.talk)).await;
    assert!(matches!(page, Err(RestError::Refused(_))), "{page:?}");

    assert_eq!(lab.node.stop(), Some(0));
    lab.sql("UPDATE secret SET bytes = x'' WHERE name = 'refresh-key'");
    let mut node = Node::launched(lab.node.folder(), free_port(), &[]);
    assert_ne!(node.ended().await, Some(0));
    node.log_with(&["`refresh-key` is damaged"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn retention_overwrites_text_and_compact_gives_space_back() {
    let mut lab = Lab::with(1_500, None).await;
    call(&lab.ada, &format!("PATCH /v1/rooms/{}", lab.talk), json!({"retention_days": 1})).await;
    let left = "SELECT count(*) FROM message WHERE kind = 1";
    eventually("the removal", async || (lab.sql(left) == "0").then_some(())).await;
    lab.run("backup create", 0, "rows");
    lab.run("doctor", 0, "");
    refused(lab.node.folder(), &["store", "compact"]);
    assert_eq!(lab.node.stop(), Some(0));
    let read = || fs::read(lab.node.folder().join("hubbub.sqlite")).expect("the store");
    let before = read();
    assert_eq!(String::from_utf8_lossy(&before).matches(MARKER).count(), 0);
    lab.run("store compact", 0, "compacted");
    assert!(read().len() < before.len() / 2);
    let node = Node::over(lab.node.folder(), lab.node.port(), &[]);
    call(&lab.ada, &format!("POST /v1/rooms/{}/messages", lab.talk), json!({"text": "still here"})).await;
    assert_eq!(json(node.folder(), &["store", "check", "--json"])["missing"], 0);
}
