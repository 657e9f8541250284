//! Moving a message that has a thread.

use std::time::Duration;

use serde_json::{Value, Value::Null, json};

use super::{Lab, id_of, messages, move_to, room, texts};

/// The seq of a forum's first post, which follows the event that set the tags.
const POST: u64 = 2;

async fn forum(lab: &Lab, name: &str, tags: &[&str]) -> String {
    let forum = room(lab, json!({"name": name, "kind": "forum"})).await;
    lab.done(&lab.ada, &format!("PATCH /v1/rooms/{forum}"), json!({"tags": tags})).await;
    forum
}

/// A post by bob with two replies, of which the second is its answer.
async fn answered_post(lab: &Lab, forum: &str) -> String {
    let body = json!({"title": "Crash", "text": "Any idea?", "tags": ["bug", "old"]});
    let post =
        lab.send_request(&lab.bob, &format!("POST /v1/rooms/{forum}/posts"), body).await.text("room").to_owned();
    lab.say_in(&lab.bob, &post, "Anyone?").await;
    lab.message(&lab.ada, &post, json!({"text": "Upgrade", "reply_to": 1})).await;
    lab.done(&lab.ada, &format!("PATCH /v1/rooms/{post}"), json!({"answer": 2, "locked": true})).await;
    post
}

async fn threads(lab: &Lab, room: &str) -> Value {
    lab.column(&lab.ada, &format!("/v1/rooms/{room}/threads"), "/room").await
}

/// Checks that the post of [`answered_post`] is whole in `to` and gone from `from`, and returns it.
async fn assert_moved(lab: &Lab, from: &str, to: &str) -> String {
    assert_eq!((threads(lab, from).await, texts(lab, to).await), (json!([]), json!(["Any idea?"])));
    let post = threads(lab, to).await[0].clone();
    assert_eq!(
        json!([post["name"], post["tags"], post["locked"], post["answer"]]),
        json!(["Crash", ["bug"], true, 2])
    );
    let id = post["id"].as_str().expect("an id");
    assert_eq!(texts(lab, id).await, json!(["Anyone?", "Upgrade"]));
    id.to_owned()
}

#[tokio::test]
async fn moved_post_keeps_replies_answer_and_followers() {
    let lab = Lab::new().await;
    let (ada, bob, eve) = (&lab.ada, &lab.bob, lab.member("eve").await);
    let (help, bugs) = (forum(&lab, "help", &["bug", "old"]).await, forum(&lab, "bugs", &["bug"]).await);
    lab.done(&eve, "PUT /v1/users/@me/notification-settings", json!({"keywords": ["crash"]})).await;
    let old = answered_post(&lab, &help).await;
    assert_eq!(lab.list(&eve, "/v1/users/@me/mentions").await.len(), 1);
    lab.done(&eve, &format!("PUT /v1/rooms/{old}/follow"), Null).await;
    lab.done(bob, &format!("DELETE /v1/rooms/{old}/follow"), Null).await;

    let result = move_to(&lab, ada, &help, &[POST], &bugs).await.body;
    assert_eq!(move_to(&lab, ada, &help, &[POST], &bugs).await.body, result);
    let new = assert_moved(&lab, &help, &bugs).await;
    assert_eq!(messages(&lab, &new).await[1]["reply_to"], 1);
    assert_eq!(messages(&lab, &old).await[1]["moved_to"], json!({"room": new, "seq": 2}));
    assert_eq!(lab.say_in(bob, &old, "Hello?").await.code(), "archived");
    assert_eq!(lab.done(bob, &format!("GET /v1/rooms/{old}"), Null).await["name"], "thread");
    for (user, followed) in [(&eve, json!([new])), (bob, json!([]))] {
        assert_eq!(lab.column(user, "/v1/users/@me/threads", "/room/id").await, followed);
    }
    assert!(lab.list(&eve, "/v1/users/@me/mentions").await.iter().all(|item| item["unread"] == false));
}

#[tokio::test]
async fn post_moved_into_thread_is_merged() {
    let lab = Lab::new().await;
    let (help, thread) = (forum(&lab, "help", &["bug", "old"]).await, lab.thread(&lab.ada, "Crashes").await);
    answered_post(&lab, &help).await;
    assert_eq!(lab.list(&lab.bob, "/v1/users/@me/threads").await.len(), 1);
    assert_eq!(move_to(&lab, &lab.ada, &help, &[POST], &thread).await.code(), "");
    assert_eq!(texts(&lab, &thread).await, json!(["Crash\n\nAny idea?", "Anyone?", "Upgrade"]));
    let followed = lab.column(&lab.bob, "/v1/users/@me/threads", "/room").await;
    assert_eq!(json!([followed[0]["name"], followed[0]["answer"], followed[1]]), json!(["Crashes", null, null]));
}

#[tokio::test]
async fn post_move_recovers_from_failure_at_any_commit() {
    let mut lab = Lab::new().await;
    // Two commits for each of the three messages, one that closes the old thread, and one that accepts the answer.
    for commits in 1..=8 {
        let from = forum(&lab, &format!("from-{commits}"), &["bug", "old"]).await;
        let to = forum(&lab, &format!("to-{commits}"), &["bug"]).await;
        answered_post(&lab, &from).await;
        let faults = lab.world.store.faults();
        faults.hold_appends_after(commits - 1);
        let fail = async {
            tokio::time::timeout(Duration::from_secs(30), faults.until_held(1)).await.expect("that many commits");
            faults.fail_reads(true);
            faults.release_appends();
        };
        let (answer, ()) = tokio::join!(move_to(&lab, &lab.ada, &from, &[POST], &to), fail);
        faults.fail_reads(false);
        assert_eq!(answer.code(), "unavailable", "after {commits}");
        lab.world.clock.advance(Duration::from_secs(60));
        lab.world = lab.world.restarted().await;
        lab.world.app.runner().run_due().await.expect("the store answers");
        assert_moved(&lab, &from, &to).await;
    }
}

#[tokio::test]
async fn erasure_reaches_the_title_of_a_moved_thread() {
    let lab = Lab::new().await;
    let (root, help) = (lab.world.owner("root").await, room(&lab, json!({"name": "help"})).await);
    for rename in [None, Some("By ada")] {
        let first = lab.message(&lab.ada, &lab.general, json!("Hello")).await;
        let thread = lab.send_request(&lab.bob, &format!("POST {first}/thread"), json!({"title": "By bob"})).await;
        if let Some(name) = rename {
            lab.done(&lab.ada, &format!("PATCH /v1/rooms/{}", thread.text("room")), json!({"name": name})).await;
        }
    }
    assert_eq!(move_to(&lab, &lab.ada, &lab.general, &[1, 3], &help).await.code(), "");
    let titles = async || lab.column(&lab.ada, &format!("/v1/rooms/{help}/threads"), "/room/name").await;
    assert_eq!(titles().await, json!(["By ada", "By bob"]));
    lab.done(&root, &format!("POST /v1/admin/users/{}/erase", id_of(&lab.bob)), json!({"messages": true})).await;
    assert_eq!(titles().await, json!(["By ada", "thread"]));
}
