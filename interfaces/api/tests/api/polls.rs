//! Polls and forwards.

use std::time::Duration;

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::rooms::{Lab, id_of};

fn poll(more: &Value) -> Value {
    let mut body = json!({"text": "When?", "poll": {"answers": ["noon", "dusk", "never"]}});
    body["poll"].as_object_mut().expect("an object").extend(more.as_object().cloned().unwrap_or_default());
    body
}

#[tokio::test]
async fn poll_counts_each_voter_once_until_it_closes() {
    let lab = Lab::new().await;
    let message = lab.message(&lab.bob, &lab.general, poll(&json!({"for_s": 60}))).await;
    let vote =
        async |by, answers: &[u32]| lab.code(by, &format!("PUT {message}/vote"), json!({"answers": answers})).await;
    for (by, answers, code) in [
        (&lab.ada, &[0][..], ""),
        (&lab.ada, &[1, 1], ""),
        (&lab.bob, &[1], ""),
        (&lab.bob, &[0, 1], "bad_request"),
        (&lab.bob, &[3], "bad_request"),
    ] {
        assert_eq!(vote(by, answers).await, code);
    }
    let results = async || lab.done(&lab.ada, &format!("GET {message}"), Null).await["poll"].clone();
    let shown = results().await;
    assert_eq!([&shown["counts"], &shown["voters"], &shown["mine"]], [&json!([0, 2, 0]), &json!(2), &json!([1])]);
    let voters = lab.one_by_one(&lab.bob, &format!("{message}/votes/1")).await;
    assert_eq!(voters.iter().map(|user| &user["name"]).collect::<Vec<_>>(), ["ada", "bob"]);
    assert_eq!(lab.list(&lab.bob, &format!("{message}/votes/0")).await.len(), 0);
    assert_eq!(lab.code(&lab.bob, &format!("GET {message}/votes/3"), Null).await, "not_found");
    assert_eq!(vote(&lab.ada, &[]).await, "");
    assert_eq!(lab.code(&lab.bob, &format!("PATCH {message}"), json!({"text": "Why?"})).await, "forbidden");
    lab.world.clock.advance(Duration::from_secs(60));
    assert_eq!(vote(&lab.ada, &[2]).await, "conflict");
    assert_eq!(results().await["counts"], json!([0, 1, 0]));
    lab.done(&lab.bob, &format!("DELETE {message}"), Null).await;
    assert!(!json!(lab.list(&lab.ada, &lab.room("/events")).await).to_string().contains("dusk"));
}

#[tokio::test]
async fn polls_enforce_permissions_and_automod() {
    let lab = Lab::new().await;
    let send = format!("POST {}", lab.room("/messages"));
    lab.done(
        &lab.ada,
        "POST ~/automod",
        json!({"name": "rule", "enabled": true, "words": ["spam"], "action": "block"}),
    )
    .await;
    for (more, code) in [
        (json!({"answers": ["one"]}), "bad_request"),
        (json!({"answers": ["same", "SAME"]}), "bad_request"),
        (json!({"answers": (0..11).map(|at| at.to_string()).collect::<Vec<_>>()}), "bad_request"),
        (json!({"for_s": u64::MAX}), "bad_request"),
        (json!({"answers": ["ham", "spam"]}), "blocked_by_automod"),
    ] {
        assert_eq!(lab.code(&lab.bob, &send, poll(&more)).await, code, "{more}");
    }
    let message = lab.message(&lab.ada, &lab.general, poll(&json!({"multiple": true}))).await;
    lab.done(&lab.bob, &format!("PUT {message}/vote"), json!({"answers": [2, 0]})).await;
    assert_eq!(lab.code(&lab.bob, &format!("POST {message}/close-poll"), Null).await, "forbidden");
    lab.done(&lab.ada, &format!("POST {message}/close-poll"), Null).await;
    assert_eq!(lab.code(&lab.bob, &format!("PUT {message}/vote"), json!({"answers": []})).await, "conflict");
    lab.done(
        &lab.ada,
        &format!("PUT {}", lab.room(&format!("/overwrites/{}", lab.community))),
        json!({"deny": P::CREATE_POLL}),
    )
    .await;
    assert_eq!(lab.code(&lab.bob, &send, poll(&Null)).await, "forbidden");
}

#[tokio::test]
async fn forward_copies_readable_message_without_mentions() {
    let lab = Lab::new().await;
    let staff = lab.make_room(json!({"name": "staff", "private": true})).await.text("id").to_owned();
    let text = format!("<@{}> @everyone", id_of(&lab.bob));
    let original = lab.say_in(&lab.ada, &staff, &text).await.body;
    let (forward, from) =
        (format!("POST {}", lab.room("/forwards")), json!({"room": staff, "seq": original["seq"]}));
    assert_eq!(lab.code(&lab.bob, &forward, from.clone()).await, "not_found");
    let copy = lab.done(&lab.ada, &forward, from.clone()).await;
    assert_eq!(
        copy["forwarded"],
        json!({"room": staff, "seq": original["seq"], "by": id_of(&lab.ada), "ts": original["ts"]})
    );
    assert_eq!(lab.list(&lab.bob, "/v1/users/@me/mentions").await.len(), 0);
    assert_eq!(
        lab.code(&lab.ada, &format!("PATCH {}/{}", lab.room("/messages"), copy["seq"]), json!({"text": "x"})).await,
        "forbidden"
    );
    lab.done(&lab.ada, &format!("DELETE /v1/rooms/{staff}/messages/{}", original["seq"]), Null).await;
    assert_eq!(lab.column(&lab.bob, &lab.room("/messages"), "/text").await, json!([text]));
    assert_eq!(lab.code(&lab.ada, &forward, from).await, "not_found");
}
