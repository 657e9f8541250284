//! Favourites, marks as unread, saved and scheduled messages.

use std::time::Duration;

use serde_json::{Value::Null, json};

use super::rooms::{Lab, id_of};

const SCHEDULED: &str = "/v1/users/@me/scheduled";
const KEY: &str = "0192f3a0-7c1e-4d2a-9b1e-3f5a6c7d8e9f";

async fn wait(lab: &Lab, seconds: u64) {
    lab.world.clock.advance(Duration::from_secs(seconds));
    lab.world.app.personal.remind().await.expect("the store answers");
    lab.world.app.personal.send_scheduled().await.expect("the store answers");
}

#[tokio::test]
async fn favourites_and_unread_marks_are_per_user() {
    let lab = Lab::new().await;
    let list = "/v1/users/@me/room-preferences";
    lab.message(&lab.ada, &lab.general, json!("hi")).await;
    lab.done(&lab.bob, &format!("PUT {}", lab.room("/favourite")), Null).await;
    assert_eq!(lab.code(&lab.bob, &format!("PUT {}", lab.room("/unread")), json!({"seq": 2})).await, "not_found");
    lab.done(&lab.bob, &format!("PUT {}", lab.room("/unread")), json!({"seq": 1})).await;
    assert_eq!(lab.list(&lab.bob, list).await, [json!({"room": lab.general, "favourite": true, "unread_from": 1})]);
    assert_eq!(lab.list(&lab.ada, list).await.len(), 0);
    for mark in ["/favourite", "/unread"] {
        lab.done(&lab.bob, &format!("DELETE {}", lab.room(mark)), Null).await;
    }
    assert_eq!(lab.list(&lab.bob, list).await.len(), 0);
}

#[tokio::test]
async fn saved_message_shows_current_text_while_readable() {
    let lab = Lab::new().await;
    let (message, list) = (lab.message(&lab.ada, &lab.general, json!("at noon")).await, "/v1/users/@me/saved");
    let save = format!("PUT {list}/{}/1", lab.general);
    assert_eq!(lab.code(&lab.bob, &save, json!({"remind_at": lab.in_seconds(0)})).await, "bad_request");
    lab.done(&lab.bob, &save, Null).await;
    lab.done(&lab.ada, &format!("PATCH {message}"), json!({"text": "at one"})).await;
    assert_eq!(lab.column(&lab.bob, list, "/message/text").await, json!(["at one"]));
    lab.done(&lab.bob, "DELETE ~/members/@me", Null).await;
    assert_eq!(lab.column(&lab.bob, list, "/message").await, json!([null]));
}

#[tokio::test]
async fn scheduled_message_is_sent_once_despite_lost_removal() {
    let lab = Lab::new().await;
    let (put, messages) = (format!("PUT {SCHEDULED}/{KEY}"), lab.room("/messages"));
    for text in ["draft", "good morning"] {
        lab.done(&lab.bob, &put, json!({"room": lab.general, "text": text, "send_at": lab.in_seconds(60)})).await;
    }
    let stored =
        lab.world.app.store().scheduled_messages(id_of(&lab.bob).parse().expect("an id")).await.expect("a read");
    wait(&lab, 59).await;
    assert_eq!(lab.list(&lab.ada, &messages).await.len(), 0);
    wait(&lab, 1).await;
    lab.world.app.store().put_scheduled(&stored[0]).await.expect("a write");
    assert_eq!(lab.code(&lab.bob, &format!("DELETE {SCHEDULED}/{KEY}"), Null).await, "conflict");
    wait(&lab, 1).await;
    assert_eq!(lab.column(&lab.ada, &messages, "/text").await, json!(["good morning"]));
    assert_eq!(lab.list(&lab.bob, SCHEDULED).await.len(), 0);
}

#[tokio::test]
async fn scheduled_message_waits_for_slow_mode_and_survives_refusal() {
    let lab = Lab::new().await;
    let (put, messages) = (format!("PUT {SCHEDULED}/{KEY}"), lab.room("/messages"));
    let body = |text: &str, seconds| json!({"room": lab.general, "text": text, "send_at": lab.in_seconds(seconds)});
    for (body, code) in
        [(body("hi", 0), "bad_request"), (body("hi", 400 * 86_400), "bad_request"), (body(" ", 9), "empty")]
    {
        assert_eq!(lab.code(&lab.bob, &put, body).await, code);
    }
    lab.done(&lab.ada, &format!("PATCH {}", lab.room("")), json!({"slow_mode_s": 30})).await;
    lab.message(&lab.bob, &lab.general, json!("now")).await;
    lab.done(&lab.bob, &put, body("later", 10)).await;
    wait(&lab, 10).await;
    assert_eq!(lab.column(&lab.bob, SCHEDULED, "/failure").await, json!([null]));
    lab.done(&lab.ada, &format!("PUT ~/timeouts/{}", id_of(&lab.bob)), json!({"for_s": 600})).await;
    wait(&lab, 20).await;
    let failed = &lab.list(&lab.bob, SCHEDULED).await[0];
    assert!(failed["text"] == "later" && failed["failure"].is_string(), "{failed}");
    assert_eq!(lab.column(&lab.ada, &messages, "/text").await, json!(["now"]));
}
