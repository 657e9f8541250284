//! This build opens the stores of earlier releases without losing data.
//!
//! `embedded.tar.gz` is a data directory, and `postgres.sql.gz` a database whose uploads are in
//! `postgres-files.tar.gz`. Each store has a `.jsonl` file with its contents as its release reported them. Expiry
//! times are moved far ahead, so that the recordings stay valid.

use std::{
    fs::{self, File},
    io::{Read as _, Write as _},
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
    process::Command,
    time::UNIX_EPOCH,
};

use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use hubbub_protocol::time::Timestamp;
use hubbub_tests::{Node, PASSWORD, free_port, postgres};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{calls, lines, play::Replay, reading, recorded, releases, write_lines};

const PEOPLE: [&str; 3] = ["ada", "bob", "eve"];
const WORDS: [&str; 12] =
    ["wave", "harbour", "salt", "north", "lantern", "rope", "quiet", "tide", "gull", "anchor", "mist", "long"];
/// Keeps sessions, resume states, timeouts, links and scheduled messages as they are until 2100.
const EXTEND_EXPIRY: &str = "UPDATE session SET expires_at = 4102444800000; \
     UPDATE resume_state SET saved_at = 4102444800000; \
     UPDATE sanction SET ends_at = 4102444800000 WHERE ends_at IS NOT NULL; \
     UPDATE member SET timed_out_until = 4102444800000 WHERE timed_out_until IS NOT NULL; \
     UPDATE claim_link SET expires_at = 4102444800000; \
     UPDATE scheduled_message SET send_at = 4102444800000, due_at = 4102444800000;";

/// A reproducible message text.
fn text(number: usize) -> String {
    (0..3 + number % 7).map(|at| WORDS[(number * 5 + at * 7) % WORDS.len()]).collect::<Vec<_>>().join(" ")
}

/// Fills the node's store, and returns its contents as the API reports them.
async fn fill(node: &Node) -> Vec<Value> {
    let mut replay = Replay::of(node);
    for name in PEOPLE {
        let account = json!({"name": name, "password": PASSWORD});
        let keep = json!({format!("{name} token"): "/body/access_token", format!("{name} refresh"): "/body/refresh_token"});
        replay.play(&json!({"call": "POST /v1/auth/register", "body": account, "keep": keep})).await;
        replay.play(&json!({"on": name, "connect": "hubbub.v1.json"})).await;
        let identify = json!({"op": "identify", "token": format!("<{name} token>"), "device": "old"});
        let keep = json!({format!("{name} session"): "/ok/session"});
        replay.play(&json!({"on": name, "send": identify, "keep": keep})).await;
    }
    let mut rooms = Vec::new();
    for (at, name) in ["Sea", "Cave", "Hill"].into_iter().enumerate() {
        let by = PEOPLE[at];
        let made = replay
            .play(&json!({"by": by, "call": "POST /v1/communities", "body": {"name": name, "public": true}}))
            .await;
        let community = made["body"]["id"].as_str().expect("an id").to_owned();
        for other in PEOPLE.into_iter().filter(|other| *other != by) {
            replay
                .play(&json!({"by": other, "call": format!("PUT /v1/communities/{community}/members/@me")}))
                .await;
        }
        let path = format!("/v1/communities/{community}/rooms");
        replay
            .play(
                &json!({"by": by, "call": format!("POST {path}"), "body": {"name": "harbour", "topic": text(at)}}),
            )
            .await;
        let listed = replay.play(&json!({"by": by, "call": format!("GET {path}")})).await;
        let ids = listed["body"]["items"].as_array().expect("a list").iter();
        rooms.extend(ids.map(|room| room["id"].as_str().expect("an id").to_owned()));
        let invites = format!("POST /v1/communities/{community}/invites");
        replay.play(&json!({"by": by, "call": invites, "body": {}, "keep": {"invite": "/body/code"}})).await;
    }
    let bob = replay.play(&json!({"by": "bob", "call": "GET /v1/users/@me"})).await["body"]["id"].clone();
    let dm = replay.play(&json!({"by": "ada", "call": "POST /v1/dms", "body": {"users": [bob]}})).await;
    rooms.push(dm["body"]["id"].as_str().expect("an id").to_owned());
    let mut threads = Vec::new();
    for (at, room) in rooms.iter().enumerate() {
        threads.extend(talk(&mut replay, room, at).await);
    }
    rooms.extend(threads);
    let mut contents = vec![json!({"invite": replay.names.text("<invite>")})];
    for name in PEOPLE {
        contents.push(device(&mut replay, name, &rooms).await);
    }
    for room in rooms {
        let (events, messages) = (events(&mut replay, &room).await, messages(&mut replay, &room).await);
        contents.push(json!({"room": room, "events": events, "messages": messages}));
    }
    contents.push(add_features(node).await);
    contents
}

/// Runs `stored.jsonl`, and returns the steps that read its data back, with their responses, and the ids it kept.
async fn add_features(node: &Node) -> Value {
    let mut replay = calls::replay(node);
    let now_s = UNIX_EPOCH.elapsed().expect("a time after 1970").as_secs();
    replay.names.keep("tomorrow", &Timestamp((now_s + 86_400).cast_signed() * 1_000).to_string());
    let mut checks = Vec::new();
    for step in lines(&super::folder().join("stored.jsonl")) {
        let response = replay.play(&step).await;
        assert!(response["status"].as_u64().is_some_and(|status| status < 300), "{step}: {response}");
        if step["check"] == true {
            let mut check = replay.names.filled(&step);
            check["answer"] = response;
            checks.push(check);
        }
    }
    json!({"checks": checks, "ids": replay.names.ids()})
}

/// Sends, edits, reacts to, deletes and pins messages; returns the id of a new thread.
async fn talk(replay: &mut Replay, room: &str, number: usize) -> Option<String> {
    let mut seqs = Vec::new();
    for at in 0..12 {
        let by = PEOPLE[at % 2];
        let key = format!("0192f3a0-7c1e-7d2a-9b1e-{number:06}{at:06}");
        let send = json!({"op": "send", "room": room, "key": key, "text": text(number * 100 + at)});
        let sent = replay.play(&json!({"on": by, "send": send})).await;
        seqs.push(sent["ok"]["seq"].as_u64().unwrap_or_else(|| panic!("{sent}")));
    }
    for (by, op, at, more) in [
        ("ada", "edit", 0, json!({"text": "better words"})),
        ("bob", "react", 0, json!({"emoji": "👍"})),
        ("ada", "react", 0, json!({"emoji": "👍"})),
        ("bob", "delete", 1, json!({})),
        ("bob", "read", 8, json!({})),
    ] {
        let mut request = more;
        (request["op"], request["room"], request["seq"]) = (op.into(), room.into(), seqs[at].into());
        let done = replay.play(&json!({"on": by, "send": request})).await;
        assert!(done["ok"].is_object(), "{op}: {done}");
    }
    // The user may lack the permission to pin, which is fine.
    replay.play(&json!({"on": PEOPLE[number / 2 % 3], "send": {"op": "pin", "room": room, "seq": seqs[2]}})).await;
    let thread = json!({"op": "thread", "room": room, "seq": seqs[4], "title": "Aside"});
    let begun = replay.play(&json!({"on": "ada", "send": thread})).await;
    let thread = begun["ok"]["room"].as_str()?.to_owned();
    let send = json!({"op": "send", "room": thread, "key": format!("0192f3a0-7c1e-7d2a-9b1e-{number:012}"), "text": "aside"});
    replay.play(&json!({"on": "bob", "send": send})).await;
    Some(thread)
}

/// The tokens that a user's device resumes with, and the rooms that it should find.
async fn device(replay: &mut Replay, name: &str, rooms: &[String]) -> Value {
    for room in rooms.iter().take(3) {
        replay.play(&json!({"on": name, "send": {"op": "subscribe", "room": room}})).await;
    }
    let contents = replay.names.filled(&json!({
        "person": name, "refresh": format!("<{name} refresh>"), "session": format!("<{name} session>"),
    }));
    let found = rooms_of(replay, name, &format!("<{name} token>")).await;
    json!({"device": contents, "rooms": found})
}

/// The rooms as `identify` lists them, by their ids.
async fn rooms_of(replay: &mut Replay, name: &str, token: &str) -> Value {
    let on = format!("{name} again");
    replay.play(&json!({"on": on, "connect": "hubbub.v1.json"})).await;
    let response =
        replay.play(&json!({"on": on, "send": {"op": "identify", "token": token, "device": "new"}})).await;
    let rooms = response["ok"]["rooms"].as_array().unwrap_or_else(|| panic!("{response}"));
    rooms
        .iter()
        .map(|room| (room["room"].as_str().expect("an id").to_owned(), room.clone()))
        .collect::<serde_json::Map<_, _>>()
        .into()
}

async fn events(replay: &mut Replay, room: &str) -> Vec<Value> {
    let path = format!("GET /v1/rooms/{room}/events?after=0&limit=100");
    let response = replay.play(&json!({"by": "ada", "call": path})).await;
    assert!(response["body"]["next"].is_null(), "a room of a few dozen events: {response}");
    response["body"]["items"].as_array().unwrap_or_else(|| panic!("{response}")).clone()
}

/// The messages as they stand, with reactions, pins and threads.
async fn messages(replay: &mut Replay, room: &str) -> Value {
    let response =
        replay.play(&json!({"by": "ada", "call": format!("GET /v1/rooms/{room}/messages?limit=100")})).await;
    assert_eq!(response["status"], 200, "{response}");
    response["body"].clone()
}

fn run(program: &str, arguments: &[&str]) -> Vec<u8> {
    let done = Command::new(program).args(arguments).output().unwrap_or_else(|error| panic!("{program}: {error}"));
    assert!(done.status.success(), "{program}: {}", String::from_utf8_lossy(&done.stderr));
    done.stdout
}

async fn record(release: &Path) {
    let folder = TempDir::new().expect("a temporary folder");
    let data = folder.path().join("data");
    let mut node = Node::over(&data, free_port(), &[]);
    write_lines(&release.join("embedded.jsonl"), &fill(&node).await);
    assert_eq!(node.stop(), Some(0));
    reading::check_tables(&data);
    run("sqlite3", &[&data.join("hubbub.sqlite").display().to_string(), EXTEND_EXPIRY]);
    let packed = release.join("embedded.tar.gz").display().to_string();
    run("tar", &["-czf", &packed, "-C", &folder.path().display().to_string(), "data"]);
    let url = postgres::fresh_database();
    let data = folder.path().join("postgres");
    let mut node = Node::over(&data, free_port(), &["--store", &url]);
    write_lines(&release.join("postgres.jsonl"), &fill(&node).await);
    assert_eq!(node.stop(), Some(0));
    let packed = release.join("postgres-files.tar.gz").display().to_string();
    run("tar", &["-czf", &packed, "-C", &folder.path().display().to_string(), "postgres/files"]);
    postgres::sql(&url, EXTEND_EXPIRY);
    let dump = run("pg_dump", &["--no-owner", "--no-privileges", &url]);
    let file = File::create(release.join("postgres.sql.gz")).expect("a writable folder");
    let mut packed = GzEncoder::new(file, Compression::best());
    packed.write_all(&dump).and_then(|()| packed.finish()).expect("a writable folder");
}

/// Early releases kept the text of deleted messages in their events; it is now erased.
fn without_deleted(events: &mut [Value]) {
    let deleted: Vec<Value> = events
        .iter()
        .filter(|event| event["type"] == "message.deleted")
        .map(|event| event["data"]["target"].clone())
        .collect();
    for event in events.iter_mut().filter(|event| event["data"]["text"].is_string()) {
        if deleted.contains(&event["seq"]) || deleted.contains(&event["data"]["target"]) {
            event["data"]["text"] = "".into();
        }
    }
}

/// Checks the node against the recorded contents of its store.
async fn check_contents(node: &Node, contents: Vec<Value>) {
    let mut replay = Replay::of(node);
    for page in contents {
        if let Some(device) = page.get("device") {
            let name = device["person"].as_str().expect("a name");
            let account = json!({"name": name, "password": PASSWORD});
            let keep = json!({format!("{name} token"): "/body/access_token"});
            replay.play(&json!({"call": "POST /v1/auth/login", "body": account, "keep": keep})).await;
            let found = rooms_of(&mut replay, name, &format!("<{name} token>")).await;
            let rooms = replay.names.compare(&page["rooms"], &found);
            assert_eq!(rooms, Ok(()), "the rooms and markers of {name}");
            let refresh = json!({"refresh_token": device["refresh"]});
            let keep = json!({"old token": "/body/access_token"});
            replay.play(&json!({"call": "POST /v1/auth/refresh", "body": refresh, "keep": keep})).await;
            replay.play(&json!({"on": "old", "connect": "hubbub.v1.json"})).await;
            let resume =
                json!({"op": "resume", "token": "<old token>", "session": device["session"], "cursors": {}});
            let resumed = replay.play(&json!({"on": "old", "send": resume})).await;
            let followed =
                resumed["ok"]["rooms"].as_object().unwrap_or_else(|| panic!("{name} cannot resume: {resumed}"));
            assert_eq!(followed.len(), 3, "{name} keeps the subscriptions: {resumed}");
        } else if let Some(room) = page["room"].as_str() {
            let mut written = page["events"].as_array().expect("a list").clone();
            without_deleted(&mut written);
            let found = events(&mut replay, room).await;
            assert_eq!(replay.names.compare(&written.into(), &found.into()), Ok(()), "the log of {room}");
            let found = messages(&mut replay, room).await;
            assert_eq!(replay.names.compare(&page["messages"], &found), Ok(()), "the messages of {room}");
        } else if let Some(checks) = page["checks"].as_array() {
            for check in checks {
                let response = replay.play(check).await;
                assert_eq!(replay.names.compare(&check["answer"], &response), Ok(()), "{}", check["call"]);
            }
        } else {
            let code = page["invite"].as_str().expect("a code");
            let found = replay.play(&json!({"call": format!("GET /v1/invites/{code}")})).await;
            assert_eq!(found["status"], 200, "{found}");
        }
    }
}

/// A node ends all sessions in a copied data directory, but this one stands for an upgrade in place.
fn mark_as_original(witness: &Path) {
    // Early releases have none.
    let Ok(file) = fs::metadata(witness) else { return };
    let mut saved = lines(witness);
    saved[0]["file"] = json!([file.ino(), file.created().ok()]);
    write_lines(witness, &saved);
}

/// Unpacks the embedded store of a release, and returns its data directory.
fn unpack(release: &Path, folder: &TempDir) -> PathBuf {
    let packed = release.join("embedded.tar.gz").display().to_string();
    run("tar", &["-xzf", &packed, "-C", &folder.path().display().to_string()]);
    mark_as_original(&folder.path().join("data/witness"));
    folder.path().join("data")
}

/// Starts a node on the database of a release, and also returns the database's URL.
fn serve_database(release: &Path, folder: &TempDir) -> (Node, String) {
    let url = postgres::fresh_database();
    let mut dump = String::new();
    let file = File::open(release.join("postgres.sql.gz")).expect("a dump");
    GzDecoder::new(file).read_to_string(&mut dump).expect("a valid gzip file");
    let script = folder.path().join("dump.sql");
    fs::write(&script, dump).expect("a writable folder");
    run("psql", &[&url, "-qv", "ON_ERROR_STOP=1", "-f", &script.display().to_string()]);
    // A node recognises a restored dump by its lineage, and then ends all sessions too.
    postgres::sql(&url, "DELETE FROM secret WHERE name = 'lineage'");
    // Early recordings have no uploaded files.
    let files = release.join("postgres-files.tar.gz");
    if files.exists() {
        run("tar", &["-xzf", &files.display().to_string(), "-C", &folder.path().display().to_string()]);
    }
    (Node::over(&folder.path().join("postgres"), free_port(), &["--store", &url]), url)
}

/// Opens and checks both stores of a release.
#[expect(clippy::print_stderr, reason = "a failed test's output must name the release")]
async fn check_stores(release: &Path) {
    eprintln!("opening the stores of {}", release.display());
    let folder = TempDir::new().expect("a temporary folder");
    let node = Node::over(&unpack(release, &folder), free_port(), &[]);
    check_contents(&node, lines(&release.join("embedded.jsonl"))).await;
    // A backup would fail if it took anything that the release wrote for damage.
    crate::backup::json(node.folder(), &["backup", "create", "--json"]);
    drop(node);
    let (node, _) = serve_database(release, &folder);
    check_contents(&node, lines(&release.join("postgres.jsonl"))).await;
}

fn recorded_ids(file: &Path) -> Value {
    lines(file).pop().expect("contents")["ids"].clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn everything_that_reads_works_on_newest_embedded_store() {
    let (release, folder) = (releases().pop().expect("a release"), TempDir::new().expect("a temporary folder"));
    let data = unpack(&release, &folder);
    reading::check_tables(&data);
    let mut node = Node::over(&data, free_port(), &[]);
    reading::read_everything(&node, None, &recorded_ids(&release.join("embedded.jsonl"))).await;
    assert_eq!(node.stop(), Some(0));
    let accounts = crate::backup::json(&data, &["user", "list", "--all", "--json"]);
    assert!(accounts.to_string().contains(r#""imported":true"#), "{accounts}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn heavy_everything_that_reads_works_on_newest_database() {
    let (release, folder) = (releases().pop().expect("a release"), TempDir::new().expect("a temporary folder"));
    let (node, url) = serve_database(&release, &folder);
    reading::read_everything(&node, Some(&url), &recorded_ids(&release.join("postgres.jsonl"))).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn oldest_and_newest_stores_keep_all_data() {
    if let Some(release) = recorded() {
        return record(&release).await;
    }
    let releases = releases();
    for release in [&releases[0], &releases[releases.len() - 1]] {
        check_stores(release).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn heavy_intermediate_stores_keep_all_data() {
    let releases = releases();
    for release in &releases[1..releases.len() - 1] {
        check_stores(release).await;
    }
}
