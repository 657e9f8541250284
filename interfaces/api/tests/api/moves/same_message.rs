//! A moved message keeps its date, and whatever points at it follows it.

use std::time::Duration;

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value::Null, json};

use super::{Lab, expire, id_of, messages, move_to, moved, room, ten_days_pass, texts, thread_in, titled};
use crate::{moderated::id, webhooks::Receiver};

#[tokio::test]
async fn purge_goes_by_when_the_person_acted() {
    let mut lab = Lab::new().await;
    let help = room(&lab, json!({"name": "help"})).await;
    titled(&lab, &lab.bob, "Guide").await;
    lab.done(&lab.bob, &format!("PUT {}", lab.room("/messages/1/reactions/%F0%9F%91%8D")), Null).await;
    ten_days_pass(&mut lab).await;
    lab.say_in(&lab.bob, &help, "spam").await;
    let seq = moved(&lab, &lab.general, &[1], &help).await;
    lab.say_in(&lab.bob, &help, "more spam").await;
    lab.done(&lab.bob, &format!("PUT /v1/rooms/{help}/messages/{seq}/reactions/%F0%9F%91%8E"), Null).await;
    lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&lab.bob)), json!({"purge_s": 3600})).await;
    assert_eq!(texts(&lab, &help).await, json!(["", "any ideas?", ""]));
    let guide = &messages(&lab, &help).await[1];
    assert_eq!(guide["thread"]["title"], "Guide");
    assert_eq!(guide["reactions"], json!([{"emoji": "👍", "count": 1, "me": false}]));
}

#[tokio::test]
async fn move_that_would_expire_a_message_needs_confirmation() {
    let mut lab = Lab::new().await;
    let help = room(&lab, json!({"name": "help"})).await;
    lab.say_in(&lab.bob, &lab.general, "old").await;
    ten_days_pass(&mut lab).await;
    lab.say_in(&lab.bob, &lab.general, "new").await;
    expire(&lab, &help).await;
    assert_eq!(move_to(&lab, &lab.ada, &lab.general, &[1, 2], &help).await.code(), "would_expire");
    assert_eq!(move_to(&lab, &lab.ada, &lab.general, &[2], &help).await.code(), "");
    moved(&lab, &lab.general, &[1], &help).await;
}

#[tokio::test]
async fn room_that_anyone_can_get_into_is_a_wider_audience() {
    let lab = Lab::new().await;
    let staff = room(&lab, json!({"name": "staff", "private": true})).await;
    let club = room(&lab, json!({"name": "club", "private": true})).await;
    let role = id(&lab.done(&lab.ada, "POST ~/roles", json!({"name": "Club", "self_assignable": true})).await);
    let seq = lab.say_in(&lab.ada, &staff, "secret").await.body["seq"].as_u64().expect("a seq");
    for (opened, code) in [(&club, "wider_audience"), (&staff, "")] {
        lab.done(&lab.ada, &format!("PUT /v1/rooms/{opened}/overwrites/{role}"), json!({"allow": P::VIEW})).await;
        assert_eq!(move_to(&lab, &lab.ada, &staff, &[seq], &club).await.code(), code);
    }
}

#[tokio::test]
async fn merged_title_of_somebody_else_stays_theirs() {
    let lab = Lab::new().await;
    let (old, other) = (titled(&lab, &lab.bob, "Help").await, titled(&lab, &lab.ada, "Printers").await);
    lab.done(&lab.ada, &format!("PATCH /v1/rooms/{old}"), json!({"name": "Paper jam"})).await;
    moved(&lab, &lab.general, &[1], &other).await;
    assert_eq!(texts(&lab, &other).await, json!(["Paper jam", "any ideas?"]));
    assert_eq!(messages(&lab, &other).await[0]["by"], id_of(&lab.ada));
}

#[tokio::test]
async fn moved_thread_leaves_no_words_behind() {
    let lab = Lab::new().await;
    let (old, staff) =
        (titled(&lab, &lab.bob, "About Dan").await, room(&lab, json!({"name": "staff", "private": true})).await);
    lab.done(&lab.ada, &format!("PATCH /v1/rooms/{old}"), json!({"name": "Dan again", "topic": "Dan lied"})).await;
    lab.message(&lab.bob, &old, json!({"text": "Dan did", "also_to_room": true})).await;
    assert_eq!(messages(&lab, &lab.general).await.len(), 2);
    moved(&lab, &lab.general, &[1], &staff).await;
    for path in [format!("/v1/rooms/{old}"), format!("/v1/rooms/{old}/events"), lab.room("/events")] {
        let left = lab.done(&lab.bob, &format!("GET {path}"), Null).await.to_string();
        assert!(!left.contains("Dan"), "{left}");
    }
    let new = thread_in(&lab, &staff).await;
    assert_eq!(lab.done(&lab.ada, &format!("GET /v1/rooms/{new}"), Null).await["topic"], "Dan lied");
}

#[tokio::test]
async fn moved_copy_follows_its_reply() {
    for seqs in [&[3][..], &[1, 3]] {
        let lab = Lab::new().await;
        let help = room(&lab, json!({"name": "help"})).await;
        let old = titled(&lab, &lab.ada, "Phone").await;
        lab.message(&lab.bob, &old, json!({"text": "call 555", "also_to_room": true})).await;
        assert_eq!(messages(&lab, &lab.general).await[1]["seq"], 3);
        moved(&lab, &lab.general, seqs, &help).await;
        let thread = if seqs.len() == 1 { old } else { thread_in(&lab, &help).await };
        for (method, body, text) in [("PATCH", json!({"text": "call 556"}), "call 556"), ("DELETE", Null, "")] {
            lab.done(&lab.bob, &format!("{method} /v1/rooms/{thread}/messages/1"), body).await;
            assert_eq!(texts(&lab, &help).await[seqs.len() - 1], text);
        }
    }
}

/// The title used to follow only while the room had the copy cached, and so kept words that their author had removed.
#[tokio::test]
async fn title_taken_from_a_copy_follows_the_reply() {
    for (method, body, title) in [("PATCH", json!({"text": "call me"}), "call me"), ("DELETE", Null, "thread")] {
        let lab = Lab::new().await;
        let forum = room(&lab, json!({"name": "forum", "kind": "forum"})).await;
        let thread = titled(&lab, &lab.ada, "Phone").await;
        let reply = lab.message(&lab.bob, &thread, json!({"text": "call 555", "also_to_room": true})).await;
        assert_eq!(messages(&lab, &lab.general).await[1]["seq"], 3);
        moved(&lab, &lab.general, &[3], &forum).await;
        lab.done(&lab.bob, &format!("{method} {reply}"), body).await;
        assert_eq!(lab.column(&lab.bob, &format!("/v1/rooms/{forum}/threads"), "/room/name").await, json!([title]));
    }
}

#[tokio::test]
async fn former_place_is_reported_and_forwarded_only_by_readers_of_the_new_one() {
    let lab = Lab::new().await;
    for (seq, private) in [(1, false), (4, true)] {
        let to = room(&lab, json!({"name": format!("to{seq}"), "private": private})).await;
        assert_eq!(lab.say_in(&lab.ada, &lab.general, "rude").await.body["seq"], seq);
        moved(&lab, &lab.general, &[seq], &to).await;
        let report = json!({"room": lab.general, "seq": seq, "reason": "no"});
        let forward = (format!("POST {}", lab.room("/forwards")), json!({"room": lab.general, "seq": seq}));
        for (request, body) in [("POST ~/reports".to_owned(), report), forward] {
            assert_eq!(lab.send_request(&lab.bob, &request, body).await.status.is_client_error(), private);
        }
    }
    assert_eq!(texts(&lab, &lab.general).await, json!(["", "rude", ""]));
    assert_eq!(lab.column(&lab.ada, "~/reports", "/text").await, json!(["rude"]));
}

#[tokio::test]
async fn incoming_webhook_follows_a_thread_within_its_room() {
    let lab = Lab::new().await;
    let help = room(&lab, json!({"name": "help"})).await;
    let (old, other) = (titled(&lab, &lab.ada, "Builds").await, titled(&lab, &lab.ada, "Tests").await);
    let made = lab.done(&lab.ada, "POST ~/webhooks", json!({"name": "CI", "room": lab.general})).await;
    let path = format!("{}?thread_id={old}", made["path"].as_str().expect("a path"));
    let post = async || lab.world.request("POST", &path).json(&json!({"content": "passed"})).await;
    moved(&lab, &lab.general, &[1], &help).await;
    assert_eq!(post().await.code(), "archived");
    let seq = moved(&lab, &help, &[1], &lab.general).await;
    assert!(post().await.status.is_success());
    moved(&lab, &lab.general, &[seq], &other).await;
    assert!(post().await.status.is_success());
    assert_eq!(texts(&lab, &other).await, json!(["Builds\n\nany ideas?", "passed", "passed"]));
}

#[tokio::test]
async fn report_leads_to_the_moved_message() {
    let lab = Lab::new().await;
    let help = room(&lab, json!({"name": "help"})).await;
    lab.say_in(&lab.bob, &lab.general, "rude").await;
    lab.done(&lab.ada, "POST ~/reports", json!({"room": lab.general, "seq": 1, "reason": "no"})).await;
    let seq = moved(&lab, &lab.general, &[1], &help).await;
    let report = &lab.items("~/reports").await[0];
    assert_eq!(json!([report["text"], report["room"], report["seq"]]), json!(["rude", help, seq]));
    lab.done(&lab.ada, &format!("POST {}", lab.room("/deletions")), json!({"seqs": [1]})).await;
    assert_eq!(texts(&lab, &help).await, json!([""]));
}

#[tokio::test]
async fn saved_inbox_and_links_outlast_the_old_rooms() {
    let mut lab = Lab::new().await;
    let help = room(&lab, json!({"name": "help"})).await;
    let last = room(&lab, json!({"name": "last"})).await;
    let staff = room(&lab, json!({"name": "staff", "private": true})).await;
    let link = lab.message(&lab.ada, &lab.general, json!(format!("<@{}>", id_of(&lab.bob)))).await;
    let saved = format!("/v1/users/@me/saved/{}/1", lab.general);
    lab.done(&lab.bob, &format!("PUT {saved}"), Null).await;
    ten_days_pass(&mut lab).await;
    moved(&lab, &lab.general, &[1], &help).await;
    moved(&lab, &help, &[1], &last).await;
    lab.done(&lab.ada, &format!("DELETE /v1/rooms/{help}"), Null).await;
    expire(&lab, &lab.general).await;
    for list in ["/v1/users/@me/mentions", "/v1/users/@me/saved"] {
        assert_eq!(lab.column(&lab.bob, list, "/message/room").await, json!([last]));
    }
    for link in [&link, &format!("/v1/rooms/{help}/messages/1")] {
        assert_eq!(lab.done(&lab.bob, &format!("GET {link}"), Null).await["moved_to"]["room"], last);
    }
    moved(&lab, &last, &[1], &staff).await;
    assert_eq!(lab.code(&lab.bob, &format!("GET {link}"), Null).await, "not_found");
    lab.done(&lab.bob, &format!("DELETE {saved}"), Null).await;
    assert!(lab.list(&lab.bob, "/v1/users/@me/saved").await.is_empty());
}

#[tokio::test]
async fn what_a_member_has_in_a_thread_moves_with_it() {
    let lab = Lab::new().await;
    let help = room(&lab, json!({"name": "help"})).await;
    let old = titled(&lab, &lab.ada, "Plans").await;
    lab.done(&lab.bob, &format!("PUT /v1/users/@me/drafts/{old}"), json!({"text": "half"})).await;
    lab.done(&lab.bob, &format!("PUT /v1/rooms/{old}/notification-level"), json!({"level": "none"})).await;
    let later = json!({"room": old, "text": "later", "send_at": lab.in_seconds(60)});
    lab.done(&lab.bob, &format!("PUT /v1/users/@me/scheduled/{}", uuid::Uuid::nil()), later).await;
    moved(&lab, &lab.general, &[1], &help).await;
    let new = thread_in(&lab, &help).await;
    for list in ["drafts", "scheduled", "notification-levels"] {
        assert_eq!(lab.column(&lab.bob, &format!("/v1/users/@me/{list}"), "/room").await, json!([new]), "{list}");
    }
}

#[tokio::test]
async fn unread_replies_stay_unread_over_moves() {
    let lab = Lab::new().await;
    let help = room(&lab, json!({"name": "help"})).await;
    let old = titled(&lab, &lab.bob, "Question").await;
    lab.say_in(&lab.ada, &old, "wait").await;
    lab.read(&lab.bob, &old).await;
    lab.say_in(&lab.ada, &old, "the answer").await;
    moved(&lab, &lab.general, &[1], &help).await;
    let (seq, followed) = (moved(&lab, &help, &[1], &lab.general).await, "/v1/users/@me/threads");
    assert_eq!(lab.column(&lab.bob, followed, "/unread").await, json!([true]));
    assert_eq!(lab.column(&lab.bob, followed, "/new_replies").await, json!([1]));
    assert_eq!(lab.column(&lab.ada, followed, "/unread").await, json!([false]));
    lab.read(&lab.bob, &thread_in(&lab, &lab.general).await).await;
    assert_eq!(lab.column(&lab.bob, followed, "/unread").await, json!([false]));
    moved(&lab, &lab.general, &[seq], &help).await;
    assert_eq!(lab.column(&lab.bob, followed, "/unread").await, json!([false]));
}

#[tokio::test]
async fn webhook_gets_nothing_twice() {
    let lab = Lab::new().await;
    let help = room(&lab, json!({"name": "help"})).await;
    let (receiver, url) = Receiver::start().await;
    let events = ["message.created", "thread.created", "reaction.added"];
    let made = lab
        .done(&lab.ada, "POST ~/webhooks", json!({"name": "CI", "url": url, "filter": {"events": events}}))
        .await;
    let delivered = async || {
        lab.world.clock.advance(Duration::from_secs(1));
        lab.world.app.webhooks.catch_up().await.expect("the store answers");
        receiver.take(&made["secret"]).len()
    };
    titled(&lab, &lab.bob, "Deploy").await;
    lab.done(&lab.bob, &format!("PUT {}", lab.room("/messages/1/reactions/%F0%9F%91%8D")), Null).await;
    assert_eq!(delivered().await, 3);
    moved(&lab, &lab.general, &[1], &help).await;
    assert_eq!(delivered().await, 0);
    lab.done(&lab.ada, &format!("PUT /v1/rooms/{help}/messages/1/reactions/%F0%9F%91%8D"), Null).await;
    assert_eq!(delivered().await, 1);
}

#[tokio::test]
async fn message_moved_into_a_forum_is_a_post() {
    let lab = Lab::new().await;
    let forum = room(&lab, json!({"name": "forum", "kind": "forum"})).await;
    lab.say_in(&lab.bob, &lab.general, "Why?").await;
    moved(&lab, &lab.general, &[1], &forum).await;
    assert_eq!(lab.column(&lab.bob, &format!("/v1/rooms/{forum}/threads"), "/room/name").await, json!(["Why?"]));
}
