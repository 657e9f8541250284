//! Titles, poll answers and the names of reactions count wherever text counts.

use std::time::Duration;

use serde_json::{Value::Null, json};

use super::rooms::Lab;

#[tokio::test]
async fn keywords_match_titles_and_answers_once_for_each_message() {
    let lab = Lab::new().await;
    let forum = format!("/v1/rooms/{}", lab.make_room(json!({"name": "help", "kind": "forum"})).await.text("id"));
    lab.done(&lab.bob, "PUT /v1/users/@me/notification-settings", json!({"keywords": ["scanner"]})).await;
    for (title, text) in [("Scanner is broken", "any ideas?"), ("Scanner again", "the scanner"), ("Other", "no")] {
        lab.done(&lab.ada, &format!("POST {forum}/posts"), json!({"title": title, "text": text})).await;
    }
    lab.message(&lab.ada, &lab.general, json!({"text": "Buy?", "poll": {"answers": ["Scanner", "Tea"]}})).await;
    assert_eq!(lab.list(&lab.bob, "/v1/users/@me/mentions").await.len(), 3);

    lab.done(&lab.ada, &format!("PATCH {forum}"), json!({"tags": ["bug"], "require_tag": true})).await;
    assert_eq!(lab.code(&lab.bob, &format!("POST {forum}/messages"), json!({"text": "hi"})).await, "bad_request");
}

#[tokio::test]
async fn automod_matches_reactions_whole_words_and_patterns() {
    let lab = Lab::new().await;
    let (words, patterns) = (["idiot", "sik", "ılık", "कम"], ["schei(ß|b)e", "(\\n.*){5,}"]);
    let rule = json!({"name": "Rude", "enabled": true, "action": "block", "words": words, "patterns": patterns});
    lab.done(&lab.ada, "POST ~/automod", rule).await;
    for text in ["sık sık", "कम्पनी", "one\ntwo"] {
        assert_eq!(lab.say_in(&lab.bob, &lab.general, text).await.code(), "", "{text}");
    }
    for text in ["SİK", "ILIK", "कम है", "Scheiße", "1\n2\n3\n4\n5\n6\n7"] {
        assert_eq!(lab.say_in(&lab.bob, &lab.general, text).await.code(), "blocked_by_automod", "{text}");
    }
    let posted = lab.message(&lab.ada, &lab.general, json!("hello")).await;
    assert_eq!(lab.code(&lab.bob, &format!("PUT {posted}/reactions/:idiot:"), Null).await, "blocked_by_automod");
    lab.done(&lab.bob, &format!("PUT {posted}/reactions/:ferris:"), Null).await;
}

#[tokio::test]
async fn sent_scheduled_message_is_not_saved_again() {
    let lab = Lab::new().await;
    let put = "PUT /v1/users/@me/scheduled/0192f3a0-7c1e-4d2a-9b1e-3f5a6c7d8e9f";
    let at = |seconds| json!({"room": lab.general, "text": "hi", "send_at": lab.in_seconds(seconds)});
    lab.done(&lab.bob, put, at(10)).await;
    lab.world.clock.advance(Duration::from_secs(11));
    assert_eq!(lab.world.app.personal.send_scheduled().await, Ok(1));
    assert_eq!(lab.code(&lab.bob, put, at(60)).await, "conflict");
}
