//! Attacks that have worked on other chat servers, tried on all routes that they apply to.
//! `docs/security.md` lists the numbered cases; the others are beside the tests of their feature.

use axum::http::StatusCode;
use futures_util::future::join_all;
use hubbub_api::openapi;
use serde_json::{Value::Null, json};

use super::{
    described,
    factors::enroll,
    filled,
    rooms::{Lab, id_of},
};

/// A described path with the lab's community and room, bob as its user, and `seq` as its message.
fn in_lab(lab: &Lab, path: &str, seq: &str) -> String {
    let bob = id_of(&lab.bob);
    let known =
        [("{c}", lab.community.as_str()), ("{r}", &lab.general), ("{u}", bob), ("{user}", bob), ("{seq}", seq)];
    let path = path.replace("users/{id}", &format!("users/{bob}"));
    filled(&known.iter().fold(path, |path, (name, id)| path.replace(name, id)))
}

#[tokio::test]
async fn s2_responses_and_events_leak_no_hash_or_key() {
    let lab = Lab::new().await;
    let operator = lab.world.owner("root").await;
    let (secret, codes) = enroll(&lab.world, &lab.bob).await;
    lab.say_in(&lab.bob, &lab.general, "hi").await;
    lab.done(&lab.bob, "PATCH /v1/users/@me", json!({"display": "Bob"})).await;
    let secrets = [&json!("$argon2"), &secret, &codes[0], &lab.bob["refresh_token"]]
        .map(|one| one.as_str().expect("a text").to_owned());
    let mut answered = 0;
    for (_, path) in described().into_iter().filter(|(method, path)| method == "GET" && path != "/v1/openapi.json")
    {
        for by in [&lab.ada, &lab.bob, &operator] {
            let answer = lab.world.request("GET", &in_lab(&lab, &path, "1")).by(by).send().await;
            let text = String::from_utf8_lossy(&answer.bytes);
            assert_eq!(secrets.iter().find(|secret| text.contains(*secret)), None, "{path}");
            answered += usize::from(answer.status.is_success());
        }
    }
    assert!(answered > 100, "{answered}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn s6_requests_racing_account_disable_keep_no_access() {
    let lab = Lab::new().await;
    let operator = lab.world.owner("root").await;
    let disable = format!("POST /v1/admin/users/{}/disable", id_of(&lab.bob));
    let read = || lab.send_request(&lab.bob, "GET /v1/users/@me", Null);
    let racing = || join_all((0..500).map(|_| read()));
    tokio::join!(racing(), lab.done(&operator, &disable, Null), racing());
    assert_eq!(read().await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn s9_only_operators_export_other_users_data() {
    let lab = Lab::new().await;
    lab.say_in(&lab.ada, &lab.general, "Mine").await;
    let direct = lab.done(&lab.bob, "POST /v1/dms", json!({"users": [id_of(&lab.ada)]})).await;
    lab.say_in(&lab.bob, direct["id"].as_str().expect("an id"), "Between us").await;
    for path in [format!("export?community={}", lab.community), format!("users/{}/export", id_of(&lab.bob))] {
        assert_eq!(lab.code(&lab.ada, &format!("GET /v1/admin/{path}"), Null).await, "forbidden");
    }
    let (mut zip, folder) = (tempfile::tempfile().expect("a file"), tempfile::tempdir().expect("a folder"));
    std::io::Write::write_all(&mut zip, &lab.send_request(&lab.ada, "GET /v1/users/@me/export", Null).await.bytes)
        .expect("a file");
    hubbub_archive::bundle::unpack(zip, folder.path()).expect("a zip file");
    let activity = std::fs::read_to_string(folder.path().join("activity.jsonl")).expect("a file");
    assert!(activity.contains("Mine") && !activity.contains("Between us"), "{activity}");
}

#[tokio::test]
async fn s16_strangers_cannot_upload_or_download() {
    let lab = Lab::new().await;
    let body = json!({"name": "a.txt", "type": "text/plain", "size": 1});
    assert_eq!(lab.world.request("POST", "/v1/files").json(&body).await.code(), "unauthorized");
    let slot = lab.done(&lab.ada, "POST /v1/files", body).await;
    let url = slot["upload"]["url"].as_str().expect("an address");
    let put = |url| lab.world.request("PUT", url).header("content-type", "text/plain").bytes(b"a");
    assert!(put(&url[..url.len() - 4]).await.status.is_client_error());
    assert!(put(url).await.status.is_success());
    let file = format!("/v1/files/{}", slot["id"].as_str().expect("an id"));
    assert_eq!(lab.world.request("GET", &file).send().await.code(), "unauthorized");
}

#[tokio::test]
async fn s18_routes_reject_objects_in_string_fields() {
    let (lab, api) = (Lab::new().await, serde_json::to_value(openapi()).expect("plain data"));
    let operator = lab.world.owner("root").await;
    let mut tried = 0;
    for (method, path) in described() {
        let body = &api["paths"][&path][method.to_lowercase()]["requestBody"]["content"]["application/json"];
        let schema = body["schema"]["$ref"].as_str().and_then(|name| api.pointer(&name[1..]));
        let fields = schema.and_then(|schema| schema["properties"].as_object()).into_iter().flatten();
        for (field, _) in fields.filter(|(_, of)| of["type"] == "string" || of["type"][0] == "string") {
            let by = if path.starts_with("/v1/admin") { &operator } else { &lab.ada };
            let request = format!("{method} {}", in_lab(&lab, &path, "1"));
            let answer = lab.send_request(by, &request, json!({field: {"$ne": null}})).await;
            assert!(answer.status.is_client_error(), "{request}, {field}: {:?}", answer.body);
            tried += usize::from(answer.field() == field);
        }
    }
    assert!(tried > 80, "{tried}");
}

#[tokio::test]
async fn s21_extreme_numbers_and_sizes_are_refused_or_find_nothing() {
    let lab = Lab::new().await;
    lab.say_in(&lab.ada, &lab.general, "hi").await;
    for number in [i128::from(i64::MIN), -1, i64::MAX.into(), u64::MAX.into(), i128::MAX].map(|n| n.to_string()) {
        for (method, path) in described().into_iter().filter(|(_, path)| path.contains("{seq}")) {
            let answer =
                lab.send_request(&lab.ada, &format!("{method} {}", in_lab(&lab, &path, &number)), json!({})).await;
            assert!(!answer.status.is_server_error(), "{method} {path}, {number}: {:?}", answer.body);
        }
        for query in ["messages?before", "messages?after", "messages?around", "messages?limit", "events?after"] {
            let answer = lab.send_request(&lab.ada, &format!("GET {}/{query}={number}", lab.room("")), Null).await;
            assert!(!answer.status.is_server_error(), "{query}={number}: {:?}", answer.body);
        }
    }
    let mentions = format!("<@{}>", id_of(&lab.bob)).repeat(10_000);
    assert!(lab.say_in(&lab.ada, &lab.general, &mentions).await.status.is_client_error());
    let reaction = format!("PUT {}/{}", lab.room("/messages/1/reactions"), "%F0%9F%91%8D".repeat(500));
    assert_eq!(lab.code(&lab.ada, &reaction, Null).await, "bad_request");
}
