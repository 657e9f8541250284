//! Roles, rules, profiles, answers and voice messages survive an export and its import on another node.

use std::{fs, path::Path};

use hubbub_protocol::{attachment::Voice, permissions::Permissions as P, rest::CreateFile};
use hubbub_tests::{Node, Person};
use serde_json::{Value, Value::Null, json};

use crate::{
    backup::{hubbub, json, text},
    erasure::{call, field},
};

fn export(node: &Node, folder: &Path) -> String {
    let done = hubbub(node.folder(), &["export", "--community", "Lab", "-o", text(folder)]);
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    fs::read_to_string(folder.join("archive.jsonl")).expect("an archive")
}

fn settings(archive: &str) -> Vec<Value> {
    let lines = archive.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    lines.filter(|line| line["setting"].is_string()).collect()
}

async fn voice_message(node: &Node, by: &Person) -> String {
    let path = node.folder().join("voice.ogg");
    fs::write(&path, [&b"OggS\0\x02"[..], &[0; 20], b"\x01\x13OpusHead\x01\x01", &[0; 9]].concat())
        .expect("a folder");
    let voice = Some(Voice { duration_ms: 1_500, waveform: vec![0, 255] });
    let request = CreateFile { name: "voice.ogg".to_owned(), voice, ..CreateFile::default() };
    by.rest.upload_as(&path, request, |_, _| {}).await.expect("an upload").id.to_string()
}

/// A community in which Bob moderates, and so sees `staff`, but is shut out of `help`.
async fn set_up(node: &Node) {
    let (ada, bob) = (node.person("ada").await, node.person("bob").await);
    let community = ada.rest.create_community("Lab", true).await.expect("a community").id;
    bob.rest.join(community).await.expect("it is public");
    call(&bob, "PATCH /v1/users/@me", json!({"bio": "Pilot", "pronouns": "he", "time_zone": "Europe/Oslo"})).await;
    let (lab, bob) = (format!("/v1/communities/{community}"), bob.signed.user.id);
    let make = async |what: &str, body| field(&call(&ada, &format!("POST {lab}/{what}"), body).await, "id");
    let mods = make("roles", json!({"name": "mods", "permissions": P::VIEW_AUDIT, "colour": "#1f6feb"})).await;
    call(&ada, &format!("PUT {lab}/members/{bob}/roles/{mods}"), Null).await;
    make("roles", json!({"name": "sailors", "self_assignable": true})).await;
    call(&ada, &format!("PATCH {lab}/members/{bob}"), json!({"nickname": "Skipper"})).await;
    make(&format!("members/{bob}/notes"), json!({"text": "Knows the tides"})).await;
    make(&format!("members/{bob}/warnings"), json!({"text": "Be kind"})).await;
    let everyone = json!({"permissions": P::MEMBER | P::MANAGE_ROOM});
    call(&ada, &format!("PATCH {lab}/roles/{community}"), everyone).await;
    let staff = make("rooms", json!({"name": "staff", "category": "Team"})).await;
    call(&ada, &format!("PUT {lab}/categories/Team/overwrites/{community}"), json!({"deny": P::VIEW})).await;
    call(&ada, &format!("PUT {lab}/categories/Team/overwrites/{mods}"), json!({"allow": P::VIEW})).await;
    call(&ada, &format!("POST /v1/rooms/{staff}/messages"), json!({"text": "for us"})).await;
    let spoken = json!({"text": "Like this", "files": [voice_message(node, &ada).await]});
    let spoken = call(&ada, &format!("POST /v1/rooms/{staff}/messages"), spoken).await;
    let help = make("rooms", json!({"name": "help", "kind": "forum"})).await;
    call(&ada, &format!("PATCH /v1/rooms/{help}"), json!({"tags": ["bug"], "require_tag": true})).await;
    call(&ada, &format!("PUT /v1/rooms/{help}/overwrites/{bob}"), json!({"deny": P::VIEW})).await;
    let post = json!({"title": "It broke", "text": "help", "tags": ["bug"]});
    let post = field(&call(&ada, &format!("POST /v1/rooms/{help}/posts"), post).await, "room");
    let moving = json!({"seqs": [spoken["seq"]], "to": post, "confirm": true});
    let moves = call(&ada, &format!("POST /v1/rooms/{staff}/moves"), moving).await;
    call(&ada, &format!("PATCH /v1/rooms/{post}"), json!({"answer": moves["moved"][0]["seq"]})).await;
    let rule = json!({"name": "spam", "enabled": true, "words": ["pills"], "exempt_roles": [mods], "exempt_rooms": [staff]});
    call(&ada, &format!("POST {lab}/automod"), rule).await;
    call(&ada, &format!("PUT {lab}/welcome"), json!({"text": "Hello", "rooms": [help]})).await;
    call(&ada, &format!("PUT {lab}/file-rules"), json!({"denied": ["video/*"]})).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn roles_and_rules_survive_export_import_and_claim() {
    let (old, new) = (Node::fresh(&[]), Node::fresh(&[]));
    set_up(&old).await;
    let folder = old.folder().join("export");
    let archive = export(&old, &folder);
    let exported = settings(&archive);
    let kinds: Value = exported.iter().map(|line| line["setting"].clone()).collect();
    let all = [
        "everyone", "role", "role", "member", "category", "room", "room", "thread", "automod", "welcome", "files",
        "note", "note",
    ];
    assert_eq!(kinds, json!(all));

    let (olga, robert) = (new.person("olga").await, new.person("robert").await);
    let community = olga.rest.create_community("Lab", true).await.expect("a community").id;
    let import = |into| json(new.folder(), &["import", text(&folder), "--community", into, "--yes", "--json"]);
    for _ in 0..2 {
        assert!(!import("Lab").to_string().contains("setting "));
    }
    let again = export(&new, &new.folder().join("export"));
    assert_eq!(settings(&again), exported);
    for part in [
        r#""nickname":"Skipper","bio":"Pilot","pronouns":"he","time_zone":"Europe/Oslo""#,
        r#""self_assignable":true"#,
        r#""solved":true,"answer":"hub:"#,
        r#""about":"bob","by":"ada","warning":true,"text":"Be kind""#,
        r#""voice":{"duration_ms":1500,"waveform":[0,255]}"#,
    ] {
        assert_eq!([&archive, &again].map(|archive| archive.matches(part).count()), [1, 1], "{part} in {again}");
    }

    robert.rest.join(community).await.expect("it is public");
    let rooms = async |of: &Person, community| {
        let mut names: Vec<_> =
            of.rest.rooms(community).await.expect("rooms").into_iter().map(|room| room.name).collect();
        names.sort();
        names
    };
    assert_eq!(rooms(&robert, community).await, ["general", "help"]);
    let people = call(&olga, &format!("GET /v1/communities/{community}/people?q=bob"), Null).await;
    let claim = format!("/v1/communities/{community}/people/{}/claim", field(&people["items"][0]["user"], "id"));
    call(&olga, &format!("PUT {claim}"), json!({"user": robert.signed.user.id})).await;
    assert_eq!(rooms(&robert, community).await, ["general", "staff"]);
    call(&olga, &format!("DELETE {claim}"), Null).await;
    assert_eq!(rooms(&robert, community).await, ["general", "help"]);

    let in_use = olga.rest.create_community("In use", true).await.expect("a community").id;
    robert.rest.join(in_use).await.expect("it is public");
    assert!(import("In use").to_string().contains("has members already"));
    assert_eq!(call(&olga, &format!("GET /v1/communities/{in_use}/roles"), Null).await["items"][1], Null);
    assert!(!rooms(&robert, in_use).await.contains(&"staff".to_owned()));
}
