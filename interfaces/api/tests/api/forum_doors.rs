//! Whatever enters a forum becomes a post, or is refused. `sequences` has moves and imports.

use std::time::Duration;

use serde_json::{Value::Null, json};

use super::{moderated::id, rooms::Lab};

async fn lab_with_forum() -> (Lab, String) {
    let lab = Lab::new().await;
    let forum = id(&lab.make_room(json!({"name": "help", "kind": "forum"})).await.body);
    (lab, forum)
}

/// Regression: these were accepted, and were in no post.
#[tokio::test]
async fn sent_forwarded_and_scheduled_messages_become_posts() {
    let (lab, forum) = lab_with_forum().await;
    let seq = lab.say_in(&lab.ada, &lab.general, "Forwarded").await.body["seq"].clone();
    let doors = [
        ("forwards", json!({"room": lab.general, "seq": seq}), "Forwarded"),
        ("messages", json!({"text": "**Plain**\nand more"}), "Plain"),
        ("messages", json!({"text": "Poll", "poll": {"answers": ["yes", "no"]}}), "Poll"),
    ];
    for (door, body, title) in &doors {
        let sent = lab.done(&lab.bob, &format!("POST /v1/rooms/{forum}/{door}"), body.clone()).await;
        assert_eq!(sent["thread"]["title"], *title);
        lab.world.clock.advance(Duration::from_secs(1));
    }
    let later = json!({"room": forum, "text": "Later", "send_at": lab.in_seconds(120)});
    lab.done(&lab.bob, "PUT /v1/users/@me/scheduled/0192f3a0-7c1e-4d2a-9b1e-3f5a6c7d8e9f", later).await;
    lab.world.clock.advance(Duration::from_secs(121));
    lab.world.app.personal.send_scheduled().await.expect("the store works");
    let titles = lab.column(&lab.ada, &format!("/v1/rooms/{forum}/threads"), "/room/name").await;
    assert_eq!(titles, json!(["Later", "Poll", "Plain", "Forwarded"]));

    let no_threads = json!({"allow": "0", "deny": "1024"});
    lab.done(&lab.ada, &format!("PUT /v1/rooms/{forum}/overwrites/{}", lab.community), no_threads).await;
    for (door, body, _) in doors {
        assert_eq!(lab.code(&lab.bob, &format!("POST /v1/rooms/{forum}/{door}"), body).await, "forbidden");
    }
}

#[tokio::test]
async fn sender_names_post_by_starting_its_thread_and_replies_stay_in_it() {
    let (lab, forum) = lab_with_forum().await;
    let (eve, sent) = (lab.member("eve").await, lab.say_in(&lab.bob, &forum, "Any idea?").await.body);
    let start = format!("POST /v1/rooms/{forum}/messages/{}/thread", sent["seq"]);
    for (by, title, created) in [(&eve, "Mine", false), (&lab.bob, "Jams", true), (&lab.bob, "Again", false)] {
        let thread = lab.done(by, &start, json!({"title": title})).await;
        assert_eq!(thread, json!({"room": sent["thread"]["room"], "created": created}), "{title}");
    }
    let post = format!("/v1/rooms/{}", sent["thread"]["room"].as_str().expect("an id"));
    assert_eq!(lab.done(&eve, &format!("GET {post}"), Null).await["name"], "Jams");
    let reply = json!({"text": "Restart", "also_to_room": true});
    assert_eq!(lab.send_request(&eve, &format!("POST {post}/messages"), reply).await.field(), "also_to_room");
}
