//! Plants a marker in every field that a person can write, erases them, and looks for it everywhere.
//!
//! `storage/src/transfer/erasure_tests.rs` and `protocol/src/event/own_words.rs` keep a new field from being forgotten.

use std::{fs, process::Command, time::Duration};

use hubbub_tests::{Node, Person, file_servers::files_below, postgres::fresh_database};
use reqwest::Method;
use serde_json::{Value, Value::Null, json};
use tempfile::TempDir;

use crate::backup::{json, text};

const MARKER: &str = "zqmarker";

/// Sends a request such as `PUT /v1/…`, which must succeed.
pub(crate) async fn call(by: &Person, request: &str, body: Value) -> Value {
    let (method, path) = request.split_once(' ').expect("a method and a path");
    let method = Method::from_bytes(method.as_bytes()).expect("a method");
    let pending = reqwest::Client::new().request(method, format!("{}{path}", by.rest.base()));
    let pending = pending.bearer_auth(&by.signed.access_token);
    let pending = if body.is_null() {
        pending
    } else {
        pending.header("content-type", "application/json").body(body.to_string())
    };
    let answer = pending.send().await.expect("an answer");
    let (status, body) = (answer.status(), answer.text().await.expect("a body"));
    assert!(status.is_success(), "{request}: {body}");
    serde_json::from_str(&body).unwrap_or_default()
}

pub(crate) fn field(of: &Value, name: &str) -> String {
    of[name].as_str().unwrap_or_else(|| panic!("no {name} in {of}")).to_owned()
}

/// Has Eve write the marker everywhere, and returns the paths at which Ada can read what she wrote.
async fn plant(node: &Node, ada: &Person, eve: &Person) -> Vec<String> {
    let (bob, m) = (node.person("bob").await, |what: &str| format!("{MARKER} {what}"));
    let community = ada.rest.create_community("Lab", true).await.expect("a community").id;
    let (lab, general) =
        (format!("/v1/communities/{community}"), ada.rest.rooms(community).await.expect("rooms")[0].id);
    let (room, [eve_id, bob_id, ada_id]) =
        (format!("/v1/rooms/{general}"), [eve, &bob, ada].map(|one| one.signed.user.id));
    for member in [eve, &bob] {
        member.rest.join(community).await.expect("it is public");
    }
    let all = hubbub_protocol::permissions::Permissions::ADMINISTRATOR;
    let role =
        call(ada, &format!("POST {lab}/roles"), json!({"name": "mods", "permissions": all, "position": 1})).await;
    call(ada, &format!("PUT {lab}/members/{eve_id}/roles/{}", field(&role, "id")), Null).await;
    let forum =
        field(&call(ada, &format!("POST {lab}/rooms"), json!({"name": "help", "kind": "forum"})).await, "id");
    let say = async |by: &Person, room: &str, body: Value| {
        format!("{room}/messages/{}", call(by, &format!("POST {room}/messages"), body).await["seq"])
    };
    let thread = |made: Value| format!("/v1/rooms/{}", field(&made, "room"));

    call(eve, "PATCH /v1/users/@me", json!({"display": m("display"), "email": format!("{MARKER}@example.org")}))
        .await;
    call(eve, &format!("PUT /v1/users/@me/drafts/{general}"), json!({"text": m("draft")})).await;
    call(eve, "PUT /v1/users/@me/notification-settings", json!({"keywords": [m("keyword")]})).await;
    call(eve, "PATCH /v1/users/@me", json!({"bio": m("bio"), "pronouns": m("pronouns")})).await;
    call(eve, &format!("PATCH {lab}/members/@me"), json!({"nickname": m("nickname")})).await;
    call(ada, &format!("PATCH {lab}/members/{eve_id}"), json!({"nickname": m("given nickname")})).await;
    for list in ["notes", "warnings"] {
        call(eve, &format!("POST {lab}/members/{bob_id}/{list}"), json!({"text": m("by her")})).await;
        call(ada, &format!("POST {lab}/members/{eve_id}/{list}"), json!({"text": m("about her")})).await;
    }
    let folder = TempDir::new().expect("a temporary folder");
    let upload = async |name: &str| {
        let path = folder.path().join(format!("{MARKER}-{name}.txt"));
        fs::write(&path, m(name)).expect("a writable folder");
        eve.rest.upload(&path, None, Some(m("description")), |_, _| {}).await.expect("an upload").id
    };
    upload("unsent").await;
    let own = say(eve, &room, json!({"text": m("text"), "files": [upload("sent").await]})).await;
    call(eve, &format!("PATCH {own}"), json!({"text": m("edit")})).await;
    call(ada, &format!("POST {room}/forwards"), json!({"room": general, "seq": 1})).await;
    say(eve, &room, json!({"text": m("question"), "poll": {"answers": [m("yes"), m("no")]}})).await;

    let others = say(&bob, &room, json!({"text": "hello"})).await;
    call(eve, &format!("PUT {others}/reactions/:{MARKER}:"), Null).await;
    let titled = thread(call(eve, &format!("POST {others}/thread"), json!({"title": m("title")})).await);
    let mention = say(ada, &room, json!({"text": format!("<@{eve_id}> knows")})).await;
    let mentioned = thread(call(ada, &format!("POST {mention}/thread"), Null).await);
    let plain = say(ada, &room, json!({"text": "plain"})).await;
    let renamed = thread(call(ada, &format!("POST {plain}/thread"), Null).await);
    call(eve, &format!("PATCH {renamed}"), json!({"name": m("renamed"), "topic": m("topic")})).await;
    let post = async || {
        call(eve, &format!("POST /v1/rooms/{forum}/posts"), json!({"title": m("post"), "text": "see"})).await
    };
    post().await;
    let answered = thread(post().await);
    say(ada, &answered, json!({"text": "an answer"})).await;
    let group = call(eve, "POST /v1/dms", json!({"users": [ada_id, bob_id], "name": m("group")})).await;
    let group = format!("/v1/rooms/{}", field(&group, "id"));
    say(eve, &group, json!({"text": m("private")})).await;

    call(eve, &format!("POST {lab}/reports"), json!({"user": bob_id, "reason": m("report")})).await;
    let rude = say(&bob, &room, json!({"text": "rude"})).await;
    call(eve, &format!("DELETE {rude}?reason={MARKER}"), Null).await;
    call(eve, &format!("PUT {lab}/timeouts/{bob_id}"), json!({"for_s": 600, "reason": m("timeout")})).await;
    call(eve, &format!("PUT {lab}/bans/{bob_id}"), json!({"reason": m("ban")})).await;

    let rooms = [room, format!("/v1/rooms/{forum}"), titled, mentioned, renamed, answered, group];
    let of_rooms = rooms.iter().flat_map(|room| ["", "/messages", "/events"].map(|rest| format!("{room}{rest}")));
    let of_lab = ["audit-log", "reports", "bans", "timeouts", "members"].map(|rest| format!("{lab}/{rest}"));
    of_rooms.chain(of_lab).chain([format!("{}/threads", rooms[1]), format!("/v1/users/{eve_id}")]).collect()
}

/// The text around each marker in a backup, which has every row of the store and the bytes of every file.
fn in_the_store(node: &Node) -> Vec<String> {
    let folder = TempDir::new().expect("a temporary folder");
    let made = json(node.folder(), &["backup", "create", text(folder.path()), "--json"]);
    let plain = Command::new("gzip").args(["-dc", &field(&made, "file")]).output().expect("gzip").stdout;
    let places = plain.windows(MARKER.len()).enumerate().filter(|(_, bytes)| *bytes == MARKER.as_bytes());
    places
        .map(|(at, _)| String::from_utf8_lossy(&plain[at.saturating_sub(60)..plain.len().min(at + 30)]).into())
        .collect()
}

async fn nothing_is_left(node: &Node) {
    let (ada, eve) = (node.person("ada").await, node.person("eve").await);
    let paths = plant(node, &ada, &eve).await;
    let with_marker = async || {
        let mut found = Vec::new();
        for path in &paths {
            let answer = call(&ada, &format!("GET {path}"), Null).await.to_string();
            found.extend(answer.contains(MARKER).then(|| format!("{path}: {answer}")));
        }
        found
    };
    let until_hits = async |is_wanted: fn(usize) -> bool| {
        for _ in 0..600 {
            let answer = call(&ada, &format!("GET /v1/search?q={MARKER}"), Null).await;
            if is_wanted(answer["items"].as_array().expect("hits").len()) {
                return;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        panic!("the search does not catch up");
    };
    assert!(with_marker().await.len() >= 15 && in_the_store(node).len() >= 25, "the marker was planted");
    until_hits(|hits| hits >= 6).await;

    let erased = json(node.folder(), &["user", "erase", "eve", "--messages", "--json"]);
    assert_eq!((&erased["messages"], erased["remains"].is_array()), (&json!(5), true));
    assert_eq!(with_marker().await, Vec::<String>::new());
    assert_eq!(in_the_store(node), Vec::<String>::new());
    assert!(files_below(&node.folder().join("files/content")).is_empty());
    until_hits(|hits| hits == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn erasure_removes_all_user_text_from_sqlite() {
    nothing_is_left(&Node::fresh(&[])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_erasure_removes_all_user_text_from_postgres() {
    nothing_is_left(&Node::configured(&format!("[store]\nurl = \"{}\"\n", fresh_database()))).await;
}
