//! The welcome page with its rules, and custom emoji.

use serde_json::{Value::Null, json};

use super::rooms::{Lab, id_of};

#[tokio::test]
async fn new_member_is_read_only_until_accepting_rules() {
    let lab = Lab::new().await;
    let staff = lab.make_room(json!({"name": "staff", "private": true})).await.text("id").to_owned();
    lab.done(
        &lab.ada,
        "PUT ~/welcome",
        json!({"text": "Hello", "rules": ["Be kind"], "rooms": [lab.general, staff]}),
    )
    .await;
    let eve = lab.member("eve").await;
    let page = json!({"text": "Hello", "rules": ["Be kind"], "rooms": [lab.general], "must_accept": true});
    assert_eq!(lab.done(&eve, "GET ~/welcome", Null).await, page);
    assert_eq!(lab.say_in(&eve, &lab.general, "hi").await.code(), "forbidden");
    let explained = lab.done(&eve, &format!("GET ~/permissions/{}/explain", id_of(&eve)), Null).await;
    assert_eq!(explained["decisions"][1]["rule"], "rules_not_accepted");
    lab.message(&lab.bob, &lab.general, json!("I was here before")).await;
    lab.done(&eve, "POST ~/welcome/accept", Null).await;
    lab.message(&eve, &lab.general, json!("hi")).await;
    assert_eq!(lab.items("~/audit-log").await[0]["action"], "welcome.updated");
    for (body, code) in [
        (json!({"rules": [""]}), "bad_request"),
        (json!({"rules": vec!["a"; 21]}), "bad_request"),
        (json!({"rooms": [lab.community]}), "not_found"),
    ] {
        assert_eq!(lab.code(&lab.ada, "PUT ~/welcome", body).await, code);
    }
}

#[tokio::test]
async fn custom_emoji_name_is_valid_and_unique() {
    let lab = Lab::new().await;
    for (name, code) in [
        ("hubbub_1", ""),
        ("hubbub_1", "conflict"),
        ("tada", "conflict"),
        (":a:", "bad_request"),
        ("Hubbub", "bad_request"),
        ("x", "bad_request"),
    ] {
        assert_eq!(lab.code(&lab.ada, "POST ~/emoji", json!({"name": name})).await, code, "{name}");
    }
    assert_eq!(lab.column(&lab.bob, "~/emoji", "/name").await, json!(["hubbub_1"]));
    let message = lab.message(&lab.ada, &lab.general, json!("hi")).await;
    lab.done(&lab.bob, &format!("PUT {message}/reactions/:hubbub_1:"), Null).await;
    for code in ["", "not_found"] {
        assert_eq!(lab.code(&lab.ada, "DELETE ~/emoji/hubbub_1", Null).await, code);
    }
}
