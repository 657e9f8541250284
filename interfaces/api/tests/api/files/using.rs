//! Files in messages, as avatars and as emoji, and what happens when nothing uses them any more.

use hubbub_media::files::sweeping::RemoveUnused;
use hubbub_protocol::permissions::Permissions;
use serde_json::{Value::Null, json};

use super::PICTURE;
use crate::rooms::{Lab, id_of};

async fn sweep(lab: &Lab) -> u64 {
    let now = RemoveUnused { older_than_s: Some(0), ..RemoveUnused::default() };
    lab.world.app.files.remove_unused(now).await.expect("a sweep").files
}

#[tokio::test]
async fn community_rules_restrict_file_types_and_senders() {
    let lab = Lab::new().await;
    let (text, picture) =
        (lab.upload(&lab.bob, "a.png", b"text").await, lab.upload(&lab.bob, "b.EXE", PICTURE).await);
    for (rules, codes) in [
        (json!({"allowed": ["image/*"]}), ["file_rejected", ""]),
        (json!({"denied": [".exe"]}), ["", "file_rejected"]),
        (json!({"allowed": ["text/*"], "denied": ["text/plain"]}), ["file_rejected"; 2]),
        (json!({}), [""; 2]),
    ] {
        lab.done(&lab.ada, "PUT ~/file-rules", rules.clone()).await;
        let sent = [lab.send_file(&lab.bob, &text).await, lab.send_file(&lab.bob, &picture).await];
        assert_eq!([sent[0].code(), sent[1].code()], codes, "{rules}");
    }
    assert_eq!(lab.code(&lab.ada, "PUT ~/file-rules", json!({"denied": ["a b"]})).await, "bad_request");
    let overwrite = format!("PUT {}/{}", lab.room("/overwrites"), id_of(&lab.bob));
    lab.done(&lab.ada, &overwrite, json!({"deny": Permissions::ATTACH})).await;
    assert_eq!(lab.send_file(&lab.bob, &text).await.code(), "forbidden");
}

#[tokio::test]
async fn file_removal_event_updates_messages_and_forwards() {
    let lab = Lab::new().await;
    let file = lab.upload(&lab.bob, "plans.txt", b"plans").await;
    let (body, key) = (json!({"text": "look", "files": [file]}), "0190a0a0-0000-7000-8000-000000000001");
    let send = || {
        lab.world.request("POST", &lab.room("/messages")).by(&lab.bob).header("idempotency-key", key).json(&body)
    };
    let message = lab.room(&format!("/messages/{}", send().await.body["seq"]));
    let copy = lab
        .done(&lab.ada, &format!("POST {}", lab.room("/forwards")), json!({"room": lab.general, "seq": 1}))
        .await;
    assert_eq!(copy["files"][0]["id"], file);
    assert_eq!(lab.code(&lab.ada, &format!("DELETE /v1/files/{file}"), Null).await, "not_found");
    lab.done(&lab.bob, &format!("DELETE /v1/files/{file}"), Null).await;
    lab.has_objects(0).await;
    for _ in 0..2 {
        lab.world.app.hub.rooms().announce_files().await.expect("a round");
    }
    let events = lab.list(&lab.ada, &lab.room("/events")).await;
    assert_eq!(events.iter().filter(|event| event["type"] == "file.removed").count(), 2);
    let shown = lab.done(&lab.ada, &format!("GET {message}"), Null).await;
    assert_eq!([&shown["text"], &shown["files"]], [&json!("look"), &json!([])]);
    assert_eq!(send().await.body["seq"], 1, "a retry finds its message");
}

#[tokio::test]
async fn content_is_deduplicated_and_deleted_with_last_file() {
    let lab = Lab::new().await;
    let (sent, _unsent) = (lab.upload(&lab.bob, "a", b"same").await, lab.upload(&lab.ada, "b", b"same").await);
    lab.put(&lab.slot(&lab.bob, "abandoned", 1).await, b"x").await;
    let seq = lab.send_file(&lab.bob, &sent).await.body["seq"].clone();
    assert_eq!(lab.world.app.files.remove_unused(RemoveUnused::default()).await.expect("a sweep").files, 0);
    assert_eq!(sweep(&lab).await, 2);
    lab.has_objects(1).await;
    assert_eq!(lab.fetch(&lab.ada, &sent).await.bytes, b"same");
    lab.done(&lab.bob, &format!("DELETE {}/{seq}", lab.room("/messages")), Null).await;
    assert_eq!(sweep(&lab).await, 1);
    lab.has_objects(0).await;
}

#[tokio::test]
async fn avatar_and_emoji_files_are_kept_while_in_use() {
    let lab = Lab::new().await;
    let text = lab.upload(&lab.ada, "a.png", b"text").await;
    let uses = [("PATCH /v1/users/@me", "avatar"), ("PATCH ~", "avatar"), ("POST ~/emoji", "image")];
    for (request, field) in uses {
        let body = |file: &str| {
            if field == "image" { json!({"name": "our_owl", field: file}) } else { json!({field: file}) }
        };
        let (own, foreign) =
            (lab.upload(&lab.ada, "me.gif", PICTURE).await, lab.upload(&lab.bob, "b", PICTURE).await);
        assert_eq!(lab.code(&lab.ada, request, body(&text)).await, "bad_request");
        assert_eq!(lab.code(&lab.ada, request, body(&foreign)).await, "not_found");
        assert_eq!(lab.done(&lab.ada, request, body(&own)).await[field], own);
        assert_eq!(lab.fetch(&lab.bob, &format!("{own}/small")).await.status, 200);
    }
    assert_eq!(sweep(&lab).await, 4, "the text and bob's pictures");
    lab.done(&lab.ada, "DELETE ~/emoji/our_owl", Null).await;
    for request in ["PATCH /v1/users/@me", "PATCH ~"] {
        assert_eq!(lab.done(&lab.ada, request, json!({"avatar": ""})).await["avatar"], Null);
    }
    assert_eq!(sweep(&lab).await, 3);
    lab.has_objects(0).await;
}

#[tokio::test]
async fn file_rule_must_match_its_named_type() {
    let lab = Lab::new().await;
    let rules = json!({"allowed": ["image/*", "text/csv", "application/xml"], "denied": ["application/json"]});
    lab.done(&lab.ada, "PUT ~/file-rules", rules).await;
    for (name, bytes, code) in [
        ("tides.CSV", &b"high;low\n"[..], ""),
        ("feed", b"<?xml version='1.0'?><feed/>", ""),
        ("tides.txt", b"high;low\n", "file_rejected"),
        ("program.csv", b"MZ\x90\0\x03\0\0\0", "file_rejected"),
    ] {
        let file = lab.upload(&lab.bob, name, bytes).await;
        assert_eq!(lab.send_file(&lab.bob, &file).await.code(), code, "{name}");
    }
    for unknown in ["application/x-tides", "tides/*"] {
        assert_eq!(
            lab.send_request(&lab.ada, "PUT ~/file-rules", json!({"denied": [unknown]})).await.field(),
            "denied"
        );
    }
}

#[tokio::test]
async fn picture_removal_clears_its_references() {
    let lab = Lab::new().await;
    for by_operator in [false, true] {
        let (own, shared) = (lab.upload(&lab.ada, "a", PICTURE).await, lab.upload(&lab.ada, "b", PICTURE).await);
        lab.done(&lab.ada, "PATCH /v1/users/@me", json!({"avatar": own})).await;
        lab.done(&lab.ada, "PATCH ~", json!({"avatar": shared})).await;
        lab.done(&lab.ada, "POST ~/emoji", json!({"name": "our_owl", "image": shared})).await;
        for file in [own, shared] {
            if by_operator {
                lab.world.app.files.remove(None, file.parse().expect("an id")).await.expect("a removal");
            } else {
                lab.done(&lab.ada, &format!("DELETE /v1/files/{file}"), Null).await;
            }
        }
        for request in [&format!("GET /v1/users/{}", id_of(&lab.ada)), "GET ~"] {
            assert_eq!(lab.done(&lab.bob, request, Null).await["avatar"], Null, "{request}");
        }
        assert_eq!(lab.column(&lab.bob, "~/emoji", "/name").await, json!([]));
    }
}

#[tokio::test]
async fn only_audio_becomes_a_voice_message() {
    let lab = Lab::new().await;
    let voice = json!({"duration_ms": 1_200, "waveform": [0, 128, 255]});
    let ogg = [&b"OggS"[..], &[0; 60]].concat();
    for (bytes, shown) in [(&ogg[..], &voice), (b"plain words", &Null)] {
        let expected = json!({"name": "voice", "type": "image/png", "size": bytes.len(), "voice": voice});
        let slot = lab.done(&lab.bob, "POST /v1/files", expected).await;
        lab.put(&slot, bytes).await;
        let file = lab.complete(&lab.bob, &slot).await;
        assert_eq!(lab.send_file(&lab.bob, file.text("id")).await.body["files"][0]["voice"], *shown);
    }
    for voice in [json!({"duration_ms": 1_200_001}), json!({"duration_ms": 1, "waveform": vec![1; 65]})] {
        let expected = json!({"name": "voice", "size": 1, "voice": voice});
        assert_eq!(lab.code(&lab.bob, "POST /v1/files", expected).await, "bad_request");
    }
}

#[tokio::test]
async fn file_access_follows_moved_message() {
    let lab = Lab::new().await;
    let (file, eve) = (lab.upload(&lab.bob, "notes.txt", b"words").await, lab.member("eve").await);
    let seq = lab.send_file(&lab.bob, &file).await.body["seq"].clone();
    let staff = lab.make_room(json!({"name": "staff", "private": true})).await;
    assert_eq!(lab.fetch(&eve, &file).await.bytes, b"words");
    lab.done(&lab.ada, &format!("POST {}", lab.room("/moves")), json!({"seqs": [seq], "to": staff.text("id")}))
        .await;
    assert_eq!(lab.fetch(&lab.ada, &file).await.bytes, b"words");
    assert_eq!(lab.fetch(&eve, &file).await.code(), "not_found");
}
