//! Lists of threads, following, locks, forums and named groups.

use std::time::Duration;

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

const FOLLOWED: &str = "/v1/users/@me/threads";

#[tokio::test]
async fn idle_thread_is_listed_as_archived_until_its_next_message() {
    let lab = Lab::new().await;
    let (old, _) = (lab.thread(&lab.ada, "old").await, lab.thread(&lab.ada, "new").await);
    lab.done(&lab.ada, &format!("PATCH {}", lab.room("")), json!({"auto_archive_s": 60})).await;
    let names =
        async |query: &str| lab.column(&lab.bob, &lab.room(&format!("/threads{query}")), "/room/name").await;
    assert_eq!(names("?archived=false").await, json!(["new", "old"]));
    lab.world.clock.advance(Duration::from_secs(61));
    assert_eq!(names("?archived=false").await, json!([]));
    lab.message(&lab.bob, &old, json!("still here")).await;
    assert_eq!((names("?archived=false").await, names("?archived=true").await), (json!(["old"]), json!(["new"])));
    assert_eq!(names("").await, json!(["old", "new"]));
}

#[tokio::test]
async fn reply_or_mention_follows_thread_and_unread_state_clears() {
    let lab = Lab::new().await;
    let (eve, thread) = (lab.member("eve").await, lab.thread(&lab.ada, "tides").await);
    let unread = async |by| lab.column(by, FOLLOWED, "/unread").await;
    assert_eq!((unread(&lab.ada).await, unread(&lab.bob).await), (json!([false]), json!([])));
    lab.message(&lab.bob, &thread, json!(format!("<@{}> look", id_of(&eve)))).await;
    assert_eq!(
        [unread(&lab.ada).await, unread(&lab.bob).await, unread(&eve).await],
        [json!([true]), json!([false]), json!([true])]
    );
    lab.read(&eve, &thread).await;
    assert_eq!(unread(&eve).await, json!([false]));

    // The explicit choice wins, even though the earlier reply is processed after it.
    let follow = format!("/v1/rooms/{thread}/follow");
    lab.message(&lab.bob, &thread, json!("bye")).await;
    lab.done(&lab.bob, &format!("DELETE {follow}"), Null).await;
    assert_eq!(unread(&lab.bob).await, json!([]));
    assert_eq!(lab.done(&lab.bob, &format!("GET {follow}"), Null).await, json!({"following": false}));
    lab.message(&lab.bob, &thread, json!("back")).await;
    assert_eq!(lab.column(&lab.bob, FOLLOWED, "/following").await, json!([true]));
    lab.done(&lab.bob, "DELETE ~/members/@me", Null).await;
    assert_eq!(unread(&lab.bob).await, json!([]));
    assert_eq!(lab.code(&eve, &format!("PUT {}", lab.room("/follow")), Null).await, "bad_request");
}

#[tokio::test]
async fn locked_thread_needs_manage_threads() {
    let lab = Lab::new().await;
    let thread = lab.thread(&lab.bob, "heated").await;
    let (patch, reply) = (format!("PATCH /v1/rooms/{thread}"), lab.message(&lab.bob, &thread, json!("hm")).await);
    assert_eq!(lab.code(&lab.bob, &patch, json!({"locked": true})).await, "forbidden");
    assert_eq!(lab.done(&lab.ada, &patch, json!({"locked": true})).await["locked"], true);
    assert_eq!(lab.say_in(&lab.bob, &thread, "but").await.code(), "forbidden");
    assert_eq!(lab.code(&lab.bob, &format!("PATCH {reply}"), json!({"text": "but"})).await, "forbidden");
    assert_eq!(lab.code(&lab.bob, &patch, json!({"solved": true})).await, "forbidden");
    lab.message(&lab.ada, &thread, json!("enough")).await;
    let explained =
        lab.done(&lab.bob, &format!("GET /v1/rooms/{thread}/permissions/{}/explain", id_of(&lab.bob)), Null).await;
    assert_eq!(
        (&explained["decisions"][1]["right"], &explained["decisions"][1]["rule"]),
        (&json!("send"), &json!("locked"))
    );
    lab.done(&lab.ada, &patch, json!({"locked": false})).await;
    lab.message(&lab.bob, &thread, json!("thanks")).await;
}

#[tokio::test]
async fn reply_copied_to_room_follows_edit_and_deletion() {
    let lab = Lab::new().await;
    let (thread, messages) = (lab.thread(&lab.ada, "tides").await, lab.room("/messages"));
    let reply = lab.message(&lab.bob, &thread, json!({"text": "at noon", "also_to_room": true})).await;
    assert_eq!(lab.column(&lab.ada, &messages, "/text").await, json!(["tides", "at noon"]));
    assert_eq!(lab.column(&lab.ada, &messages, "/forwarded/room").await, json!([null, thread]));
    lab.done(&lab.bob, &format!("PATCH {reply}"), json!({"text": "at one"})).await;
    assert_eq!(lab.column(&lab.ada, &messages, "/text").await, json!(["tides", "at one"]));
    // This node has stored no position since, so it processes the edit again.
    lab.world.restarted().await.app.notifications.catch_up().await.expect("the store answers");
    assert_eq!(lab.list(&lab.ada, &lab.room("/events")).await.len(), 4);
}

#[tokio::test]
async fn reply_copy_needs_send_permission_and_shares_deletion() {
    let lab = Lab::new().await;
    let (thread, messages) = (lab.thread(&lab.ada, "tides").await, lab.room("/messages"));
    let body = json!({"text": "spam", "also_to_room": true});
    let reply = lab.message(&lab.bob, &thread, body.clone()).await;
    assert_eq!(lab.list(&lab.ada, &messages).await.len(), 2);
    lab.done(&lab.ada, &format!("DELETE {reply}"), Null).await;
    assert_eq!(lab.column(&lab.ada, &messages, "/deleted").await, json!([false, true]));
    assert_eq!(lab.code(&lab.bob, &format!("POST {messages}"), body.clone()).await, "bad_request");
    lab.done(
        &lab.ada,
        &format!("PUT {}", lab.room(&format!("/overwrites/{}", id_of(&lab.bob)))),
        json!({"deny": P::SEND}),
    )
    .await;
    assert_eq!(lab.code(&lab.bob, &format!("POST /v1/rooms/{thread}/messages"), body).await, "forbidden");
}

#[tokio::test]
async fn posts_use_forum_tags_and_author_marks_solved() {
    let lab = Lab::new().await;
    let (eve, forum) = (
        lab.member("eve").await,
        format!("/v1/rooms/{}", lab.make_room(json!({"name": "help", "kind": "forum"})).await.text("id")),
    );
    lab.done(&lab.ada, &format!("PATCH {forum}"), json!({"tags": ["bug", "idea"], "require_tag": true})).await;
    lab.done(
        &lab.ada,
        "POST ~/automod",
        json!({"name": "rule", "enabled": true, "words": ["spam"], "action": "block"}),
    )
    .await;
    let (posts, post) = (
        format!("{forum}/posts"),
        |title: &str, tags: &[&str]| json!({"title": title, "text": "why?", "tags": tags}),
    );
    for (body, code) in [
        (post("a", &[]), "bad_request"),
        (post("a", &["other"]), "bad_request"),
        (post(" ", &["bug"]), "bad_request"),
        (post("spam", &["bug"]), "blocked_by_automod"),
    ] {
        assert_eq!(lab.code(&lab.bob, &format!("POST {posts}"), body).await, code);
    }
    assert_eq!(lab.list(&lab.ada, &format!("{forum}/messages")).await.len(), 0);
    let mut made = Vec::new();
    for _ in 0..2 {
        let request = lab
            .world
            .request("POST", &posts)
            .by(&lab.bob)
            .header("idempotency-key", "0192f3a0-7c1e-4d2a-9b1e-3f5a6c7d8e9f");
        made.push(request.json(&post("Crash", &["bug"])).await);
    }
    assert_eq!(
        (made[0].status.as_u16(), made[1].status.as_u16(), made[0].text("room")),
        (201, 200, made[1].text("room"))
    );
    lab.done(&eve, &format!("POST {posts}"), post("Dark mode", &["idea"])).await;

    let patch = format!("PATCH /v1/rooms/{}", made[0].text("room"));
    assert_eq!(lab.code(&eve, &patch, json!({"solved": true})).await, "forbidden");
    assert_eq!(lab.code(&lab.bob, &patch, json!({"solved": true, "name": "mine"})).await, "forbidden");
    assert_eq!(lab.code(&lab.bob, &patch, json!({"tags": ["other"]})).await, "bad_request");
    lab.done(&lab.bob, &patch, json!({"solved": true})).await;
    for (query, expected) in [("tag=bug", "Crash"), ("solved=true", "Crash"), ("solved=false", "Dark mode")] {
        assert_eq!(lab.column(&eve, &format!("{forum}/threads?{query}"), "/room/name").await, json!([expected]));
    }
    assert_eq!(lab.code(&lab.ada, &format!("PATCH {}", lab.room("")), json!({"tags": ["a"]})).await, "bad_request");
    assert_eq!(lab.code(&lab.ada, &format!("PATCH {forum}"), json!({"tags": ["a", "A"]})).await, "bad_request");
}

#[tokio::test]
async fn groups_can_be_named_but_dms_cannot() {
    let lab = Lab::new().await;
    let group = lab.done(&lab.ada, "POST /v1/dms", json!({"users": [id_of(&lab.bob)], "name": "Trip"})).await;
    assert_eq!((&group["kind"], &group["name"]), (&json!("group"), &json!("Trip")));
    let patch = format!("PATCH /v1/rooms/{}", id(&group));
    lab.done(&lab.bob, &patch, json!({"name": "Voyage"})).await;
    assert_eq!(lab.column(&lab.ada, "/v1/dms", "/name").await, json!(["Voyage"]));
    assert_eq!(lab.code(&lab.bob, &patch, json!({"archived": true})).await, "forbidden");
    let direct = lab.done(&lab.ada, "POST /v1/dms", json!({"users": [id_of(&lab.bob)]})).await;
    assert_eq!(
        lab.code(&lab.ada, &format!("PATCH /v1/rooms/{}", id(&direct)), json!({"name": "x"})).await,
        "forbidden"
    );
}
