//! What members find after an import: files from a later export, voice messages, links, dates, and private rooms.

use std::fs;

use hubbub_tests::{Node, Person};
use serde_json::{Value, Value::Null, json};
use tempfile::TempDir;

use crate::{
    backup::{hubbub, json, text},
    erasure::{call, field},
};

const NOT_INCLUDED: &str = "(File not included. Change data exporting settings to download.)";
const OGG: &str = "OggS\0\x02\0\0\0\0\0\0\0\0";

struct Sea {
    node: Node,
    owner: Person,
    path: String,
}

impl Sea {
    async fn new() -> Self {
        let node = Node::fresh(&[]);
        let owner = node.person("olga").await;
        let community = owner.rest.create_community("Sea", true).await.expect("a community").id;
        Self { node, owner, path: format!("/v1/communities/{community}") }
    }

    fn import(&self, files: &[(&str, &str)]) {
        let folder = TempDir::new().expect("a temporary folder");
        for (name, content) in files {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().expect("a folder"))
                .and_then(|()| fs::write(&path, content))
                .expect("a file");
        }
        json(self.node.folder(), &["import", text(folder.path()), "--community", "Sea", "--yes", "--json"]);
    }

    /// Calls a route of the room `deck`.
    async fn deck(&self, method: &str, rest: &str) -> Value {
        let rooms = call(&self.owner, &format!("GET {}/rooms", self.path), Null).await;
        let room = rooms["items"].as_array().expect("rooms").iter().find(|room| room["name"] == "deck");
        call(&self.owner, &format!("{method} /v1/rooms/{}/{rest}", field(room.expect("the room"), "id")), Null)
            .await
    }

    async fn message(&self, at: usize) -> Value {
        self.deck("GET", "messages").await["messages"][at].clone()
    }

    fn members(&self) -> Value {
        let done = hubbub(self.node.folder(), &["export", "jsonl", "--community", "Sea", "--private", "-o", "-"]);
        let mut lines =
            serde_json::Deserializer::from_slice(&done.stdout).into_iter::<Value>().map(|line| line.expect("JSON"));
        lines.find(|line| line["private"] == true).expect("a private room")["members"].clone()
    }
}

fn telegram(kind: &str, messages: &[Value]) -> String {
    let whole = |(at, fields): (usize, &Value)| {
        let mut message = json!({"id": at + 1, "type": "message", "from": "Ana", "from_id": "user1", "text": ""});
        message["date_unixtime"] = json!((1_700_000_000 + at).to_string());
        for (name, value) in fields.as_object().expect("fields") {
            message[name] = value.clone();
        }
        message
    };
    let messages: Value = messages.iter().enumerate().map(whole).collect();
    format!(r#"{{"name": "deck", "type": "{kind}", "id": 7, "messages": {messages}}}"#)
}

/// The message lost its note, got no file, and was marked as edited.
#[tokio::test(flavor = "multi_thread")]
async fn later_export_brings_missing_file_without_an_edit() {
    let sea = Sea::new().await;
    let import = |first: &str, second: &str| {
        let chat =
            telegram("public_supergroup", &[json!({"text": "tides", "file": first}), json!({"file": second})]);
        sea.import(&[("result.json", &chat), ("files/ebb.txt", "low"), ("files/flood.txt", "high")]);
    };
    for round in 0..2 {
        import(NOT_INCLUDED, "files/flood.txt");
        import("files/ebb.txt", NOT_INCLUDED);
        for (at, words, name) in [(0, "tides", "ebb.txt"), (1, "", "flood.txt")] {
            let one = sea.message(at).await;
            let found = json!([one["text"], one["edited_at"], one["files"][0]["name"], one["files"][1]]);
            assert_eq!(found, json!([words, null, name, null]), "round {round}");
        }
    }
    let first = sea.message(0).await;
    call(&sea.owner, &format!("GET /v1/files/{}/link", field(&first["files"][0], "id")), Null).await;
    sea.deck("DELETE", &format!("messages/{}", first["seq"])).await;
    import("files/ebb.txt", NOT_INCLUDED);
    let events = sea.deck("GET", "events?after=0").await.to_string();
    assert!(events.contains("flood.txt") && !events.contains("ebb.txt") && !events.contains("tides"), "{events}");
}

#[tokio::test(flavor = "multi_thread")]
async fn telegram_keeps_voice_stickers_links_and_rich_words() {
    let sea = Sea::new().await;
    let plain = |words: &str| json!({"type": "plain", "text": words});
    let link =
        json!({"type": "text_link", "href": "https://a.example", "text": {"type": "bold", "text": plain("map")}});
    let blocks = json!([
        {"type": "heading", "text": plain("Plan")},
        {"type": "list", "items": [{"text": {"type": "concat", "text": [plain("a "), link]}}]},
        {"type": "table", "rows": [{"cells": [{"text": plain("high")}, {"text": plain("low")}]}]},
    ]);
    let messages = [
        json!({"file": "voice_messages/a.ogg", "media_type": "voice_message", "duration_seconds": 3}),
        json!({"file": "stickers/a.tgs", "media_type": "sticker", "sticker_emoji": "🌊"}),
        json!({"text": [{"type": "link", "text": "a.example/b"}]}),
        json!({"rich_message": {"blocks": blocks}}),
        json!({"text": "one~two \\x41"}),
    ];
    let chat = telegram("public_supergroup", &messages).replace('~', "\\x0B");
    sea.import(&[("result.json", &chat), ("voice_messages/a.ogg", OGG), ("stickers/a.tgs", "packed")]);
    let mut found = vec![sea.message(0).await["files"][0]["voice"]["duration_ms"].clone()];
    for at in 1..messages.len() {
        found.push(sea.message(at).await["text"].clone());
    }
    let rich = "**Plan**\n- a [map](https://a.example)\nhigh · low";
    assert_eq!(json!(found), json!([3_000, "🌊", "[a.example/b](https://a.example/b)", rich, "one\u{b}two \\x41"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn slack_keeps_bracketed_link_and_voice() {
    let sea = Sea::new().await;
    let clip = json!({"id": "F1", "name": "clip.ogg", "subtype": "slack_audio", "duration_ms": 1_500});
    let day = json!([
        {"type": "message", "user": "U1", "ts": "1700000000.000100", "text": "Run <<https://a.example/1|weekly>> ok"},
        {"type": "message", "user": "U1", "ts": "1700000001.000100", "text": "", "files": [clip]},
    ]);
    let (channels, day) = (json!([{"id": "C1", "name": "deck"}]).to_string(), day.to_string());
    let files = [("channels.json", &*channels), ("deck/2023-11-14.json", &*day), ("__uploads/F1/clip.ogg", OGG)];
    sea.import(&files[..2]);
    assert_eq!(sea.message(0).await["text"], "Run <[weekly](https://a.example/1)> ok");
    sea.import(&files);
    let spoken = sea.message(1).await;
    assert_eq!(json!([spoken["text"], spoken["files"][0]["voice"]["duration_ms"]]), json!(["", 1_500]));
}

/// Whoever claimed such a person read what was written after the removal.
#[tokio::test(flavor = "multi_thread")]
async fn removed_author_is_no_member_of_private_group() {
    let sea = Sea::new().await;
    let says = |name: &str, id: &str| json!({"from": name, "from_id": id, "text": "hi"});
    let does = |action: &str, names: &[&str]| -> Value {
        json!({"type": "service", "actor": "Ana", "actor_id": "user1", "action": action, "members": names})
    };
    let messages = [
        says("Bob", "user2"),
        says("Cyd", "user3"),
        says("Dan", "user4"),
        does("remove_members", &["Bob", "Cyd", "Dan"]),
        does("invite_members", &["Cyd"]),
        says("Dan", "user4"),
        does("remove_members", &["Ana"]),
    ];
    for (count, members) in [(3, json!(["Bob", "Cyd", "Dan"])), (7, json!(["Cyd", "Dan"]))] {
        sea.import(&[("result.json", &telegram("private_supergroup", &messages[..count]))]);
        assert_eq!(sea.members(), members);
    }
}

/// It had the time of the import, and so came before all answered threads.
#[tokio::test(flavor = "multi_thread")]
async fn unanswered_thread_has_time_of_its_message() {
    let sea = Sea::new().await;
    let topic = json!({"type": "service", "action": "topic_created", "title": "Plans"});
    sea.import(&[("result.json", &telegram("public_supergroup", &[topic]))]);
    assert_eq!(sea.deck("GET", "threads").await["items"][0]["active_at"], sea.message(0).await["ts"]);
}
