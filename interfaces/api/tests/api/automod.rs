//! Enforcing automod rules, and trial runs.

use std::time::Duration;

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

/// The reports once automod's jobs have run.
async fn reports(lab: &Lab) -> Vec<Value> {
    lab.world.app.runner().run_due().await.expect("the store answers");
    lab.items("~/reports").await
}

#[tokio::test]
async fn enabled_rule_blocks_messages_edits_and_titles_but_not_retries() {
    let lab = Lab::new().await;
    let (ada, bob, eve, general) = (&lab.ada, &lab.bob, &lab.member("eve").await, &lab.general);
    let (role, free) =
        (lab.role("trusted", P::NONE, 1, &[eve]).await, id(&lab.make_room(json!({"name": "free"})).await.body));
    let mut settings =
        json!({"name": "No cats", "words": ["cat*"], "exempt_roles": [role], "exempt_rooms": [free]});
    let rule = id(&lab.done(ada, "POST ~/automod", settings.clone()).await);
    let send = async || {
        let request = lab.world.request("POST", &lab.room("/messages")).by(bob);
        request
            .header("idempotency-key", "0192f3a0-7c1e-7d2a-9b1e-3f5a6c7d8e9f")
            .json(&json!({"text": "cats"}))
            .await
    };
    let seq = send().await.body["seq"].clone();
    settings["enabled"] = true.into();
    lab.done(ada, &format!("PUT ~/automod/{rule}"), settings).await;
    assert_eq!(send().await.body["seq"], seq);
    let blocked = lab.say_in(bob, general, "CATS").await;
    assert!(
        blocked.code() == "blocked_by_automod" && blocked.body.to_string().contains("No cats"),
        "{:?}",
        blocked.body
    );
    let message = lab.room(&format!("/messages/{seq}"));
    assert_eq!(lab.code(bob, &format!("PATCH {message}"), json!({"text": "a cat"})).await, "blocked_by_automod");
    assert_eq!(
        lab.code(bob, &format!("POST {message}/thread"), json!({"title": "a cat"})).await,
        "blocked_by_automod"
    );
    for (by, room) in [(ada, general), (eve, general), (bob, &free)] {
        assert_eq!(lab.say_in(by, room, "cats").await.code(), "");
    }
    lab.done(ada, &format!("DELETE ~/automod/{rule}"), Null).await;
    assert_eq!(lab.say_in(bob, general, "cats").await.code(), "");
}

#[tokio::test]
async fn alert_reports_message_and_timeout_mutes_author() {
    let lab = Lab::new().await;
    let (bob, general) = (&lab.bob, &lab.general);
    for settings in [
        json!({"name": "Links", "enabled": true, "links": true, "action": "alert"}),
        json!({"name": "Flood", "enabled": true, "repeats_max": 2, "action": "timeout", "timeout_s": 60}),
    ] {
        lab.done(&lab.ada, "POST ~/automod", settings).await;
    }
    for code in ["", "", "blocked_by_automod"] {
        assert_eq!(lab.say_in(bob, general, "https://example.org").await.code(), code);
    }
    let queue = reports(&lab).await;
    let shown: Vec<Value> = queue.iter().map(|report| json!([report["reason"], report["seq"].is_u64()])).collect();
    assert_eq!(json!(shown), json!([["Links", true], ["Links", true], ["Flood", false]]));
    assert!(queue.iter().all(|report| report["text"] == "https://example.org" && report["reporter"].is_null()));
    assert_eq!(lab.say_in(bob, general, "sorry").await.code(), "forbidden");
    let entry = lab.items("~/audit-log").await.remove(0);
    assert_eq!(json!([entry["by"], entry["target"], entry["reason"]]), json!([null, id_of(bob), "automod: Flood"]));
}

#[tokio::test]
async fn rule_trial_checks_newest_thousand_readable_messages() {
    let lab = Lab::new().await;
    let (bob, eve) = (&lab.bob, &lab.member("eve").await);
    lab.role("manager", P::MANAGE_COMMUNITY, 1, &[eve]).await;
    let (other, cellar) = (json!({"name": "other"}), json!({"name": "cellar", "private": true}));
    let (other, cellar) = (id(&lab.make_room(other).await.body), id(&lab.make_room(cellar).await.body));
    lab.done(&lab.ada, &format!("PUT /v1/rooms/{cellar}/members/{}", id_of(bob)), Null).await;
    for number in 0..1_010 {
        lab.world.clock.advance(Duration::from_millis(1));
        let text = if number % 10 == 0 { format!("cat {number}") } else { "dog".to_owned() };
        lab.say_in(bob, if number % 4 == 0 { &other } else { &lab.general }, &text).await;
    }
    lab.say_in(bob, &cellar, "secret cat").await;
    let trial = lab.done(eve, "POST ~/automod/trial", json!({"words": ["cat"]})).await;
    assert_eq!([&trial["checked"], &trial["matched"]], [1_000, 100]);
    assert_eq!([&trial["samples"][0]["text"], &trial["samples"][49]["text"]], ["cat 1000", "cat 510"]);
    assert!(lab.items("~/automod").await.is_empty());
}
