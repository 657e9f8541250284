//! Moving and deleting several messages.

mod outliving;
mod same_message;
mod threads;

use std::time::Duration;

use hubbub_api::testing::{PASSWORD, TestResponse};
use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::rooms::{Lab, id_of};

async fn room(lab: &Lab, settings: Value) -> String {
    lab.make_room(settings).await.text("id").to_owned()
}

async fn move_to(lab: &Lab, by: &Value, from: &str, seqs: &[u64], to: &str) -> TestResponse {
    lab.send_request(by, &format!("POST /v1/rooms/{from}/moves"), json!({"seqs": seqs, "to": to})).await
}

async fn messages(lab: &Lab, room: &str) -> Vec<Value> {
    lab.list(&lab.ada, &format!("/v1/rooms/{room}/messages")).await
}

async fn texts(lab: &Lab, room: &str) -> Value {
    messages(lab, room).await.iter().map(|message| message["text"].clone()).collect()
}

/// Moves messages, which must succeed, and returns the new seq of the first.
async fn moved(lab: &Lab, from: &str, seqs: &[u64], to: &str) -> u64 {
    let request = json!({"seqs": seqs, "to": to, "confirm": true});
    lab.done(&lab.ada, &format!("POST /v1/rooms/{from}/moves"), request).await["moved"][0]["seq"]
        .as_u64()
        .expect("a seq")
}

/// The only thread of a room.
async fn thread_in(lab: &Lab, room: &str) -> String {
    let threads = lab.list(&lab.ada, &format!("/v1/rooms/{room}/threads")).await;
    assert_eq!(threads.len(), 1, "{threads:?}");
    threads[0]["room"]["id"].as_str().expect("an id").to_owned()
}

/// Starts a thread with a title of its own in `general`.
async fn titled(lab: &Lab, by: &Value, title: &str) -> String {
    let first = lab.message(by, &lab.general, json!("any ideas?")).await;
    lab.send_request(by, &format!("POST {first}/thread"), json!({"title": title})).await.text("room").to_owned()
}

async fn ten_days_pass(lab: &mut Lab) {
    lab.world.app.notifications.catch_up().await.expect("the store answers");
    lab.world.clock.advance(Duration::from_hours(240));
    for (name, user) in [("ada", &mut lab.ada), ("bob", &mut lab.bob)] {
        *user = lab
            .world
            .request("POST", "/v1/auth/login")
            .json(&json!({"name": name, "password": PASSWORD}))
            .await
            .body;
    }
}

/// Removes what is older than five days from a room and its threads.
async fn expire(lab: &Lab, room: &str) {
    lab.done(&lab.ada, &format!("PATCH /v1/rooms/{room}"), json!({"retention_days": 5})).await;
    // The cut, and then the removal of its events.
    for _ in 0..2 {
        lab.world.app.runner().run_due().await.expect("the store answers");
        lab.world.clock.advance(Duration::from_secs(3));
    }
}

#[tokio::test]
async fn move_is_idempotent_and_keeps_message_data() {
    let lab = Lab::new().await;
    let (ada, bob, general, help) = (&lab.ada, &lab.bob, &lab.general, room(&lab, json!({"name": "help"})).await);
    let first = lab.message(bob, general, json!("Whi?")).await;
    lab.message(ada, general, json!("stays")).await;
    let poll =
        lab.message(ada, general, json!({"text": "?", "reply_to": 1, "poll": {"answers": ["a", "b"]}})).await;
    lab.done(bob, &format!("PATCH {first}"), json!({"text": "Why?"})).await;
    lab.done(ada, &format!("PUT {}", lab.room("/pins/1")), Null).await;
    for by in [ada, bob] {
        lab.done(by, &format!("PUT {first}/reactions/%F0%9F%91%8D"), Null).await;
        lab.done(by, &format!("PUT {poll}/vote"), json!({"answers": [1]})).await;
    }
    lab.message(bob, &help, json!("here before")).await;
    let before = messages(&lab, general).await;
    lab.world.clock.advance(Duration::from_secs(60));

    let result = move_to(&lab, ada, general, &[3, 1, 3], &help).await.body;
    assert_eq!(move_to(&lab, ada, general, &[1, 3], &help).await.body, result);
    assert_eq!(texts(&lab, general).await, json!(["", "stays", ""]));
    assert_eq!(texts(&lab, &help).await, json!(["here before", "Why?", "?"]));
    let (old, new) = (messages(&lab, general).await, messages(&lab, &help).await);
    for (at, copy, listed) in [(0, &new[1], &result["moved"][0]), (2, &new[2], &result["moved"][1])] {
        for field in ["by", "edited_at", "reactions", "poll", "pinned"] {
            assert_eq!(copy[field], before[at][field], "{field}");
        }
        assert_eq!((&copy["moved"]["ts"], &copy["moved"]["by"]), (&before[at]["ts"], &ada["user"]["id"]));
        assert_eq!(old[at]["moved_to"], json!({"room": help, "seq": copy["seq"]}));
        assert_eq!(*listed, json!({"from": at + 1, "room": help, "seq": copy["seq"]}));
    }
    assert_eq!(new[2]["reply_to"], new[1]["seq"]);
    assert!(!json!(lab.items(&lab.room("/events")).await).to_string().contains("Why?"));
    assert_eq!(lab.items("~/audit-log?action=messages.moved").await.len(), 1);
    assert_eq!(lab.world.app.store().job_count("move").await.expect("a read"), 0);
}

#[tokio::test]
async fn move_notifies_nobody_and_keeps_inbox_and_saved_links() {
    let lab = Lab::new().await;
    let (ada, bob, help) = (&lab.ada, &lab.bob, room(&lab, json!({"name": "help"})).await);
    lab.message(ada, &lab.general, json!(format!("<@{}> @everyone", id_of(bob)))).await;
    lab.done(bob, &format!("PUT /v1/users/@me/saved/{}/1", lab.general), Null).await;
    assert_eq!(lab.list(bob, "/v1/users/@me/mentions").await.len(), 1);
    let thread = lab.thread(ada, "tides").await;
    move_to(&lab, ada, &lab.general, &[1], &help).await;
    move_to(&lab, ada, &help, &[1], &thread).await;
    for list in ["/v1/users/@me/mentions", "/v1/users/@me/saved"] {
        assert_eq!(lab.column(bob, list, "/message/room").await, json!([thread]));
    }
    let rooms = [&lab.general, &help, &thread].map(|room| room.parse().expect("an id"));
    let counts = lab.world.app.store().mention_counts(id_of(bob).parse().expect("an id"), &rooms).await;
    assert_eq!(counts.expect("a read").values().sum::<u64>(), 0);
}

#[tokio::test]
async fn move_to_wider_audience_needs_confirmation() {
    let lab = Lab::new().await;
    let staff = room(&lab, json!({"name": "staff", "private": true})).await;
    let crew = room(&lab, json!({"name": "crew", "private": true})).await;
    let web = room(&lab, json!({"name": "web"})).await;
    lab.done(&lab.ada, &format!("PUT /v1/rooms/{crew}/members/{}", id_of(&lab.bob)), Null).await;
    lab.done(&lab.ada, &format!("PATCH /v1/rooms/{web}"), json!({"published": true})).await;
    let thread = lab.thread(&lab.ada, "tides").await;
    for (narrow, wide) in [(&staff, &crew), (&crew, &thread), (&lab.general, &web)] {
        let seq = lab.say_in(&lab.ada, narrow, "secret").await.body["seq"].as_u64().expect("a seq");
        assert_eq!(move_to(&lab, &lab.ada, narrow, &[seq], wide).await.code(), "wider_audience");
        assert_eq!(texts(&lab, wide).await, json!([]));
        let confirmed = json!({"seqs": [seq], "to": wide, "confirm": true});
        let result = lab.done(&lab.ada, &format!("POST /v1/rooms/{narrow}/moves"), confirmed).await;
        let seq = result["moved"][0]["seq"].as_u64().expect("a seq");
        assert_eq!(move_to(&lab, &lab.ada, wide, &[seq], narrow).await.code(), "");
    }
}

#[tokio::test]
async fn refused_move_moves_nothing() {
    let lab = Lab::new().await;
    let (ada, bob, general) = (&lab.ada, &lab.bob, &lab.general);
    for text in ["fine", "crypto"] {
        lab.say_in(ada, general, text).await;
    }
    let thread = lab.thread(ada, "has a thread").await;
    lab.say_in(ada, &thread, "more crypto").await;
    lab.done(ada, "POST ~/automod", json!({"name": "n", "enabled": true, "words": ["crypto"], "action": "block"}))
        .await;
    let (help, old) = (room(&lab, json!({"name": "help"})).await, room(&lab, json!({"name": "old"})).await);
    lab.done(ada, &format!("PATCH /v1/rooms/{old}"), json!({"archived": true})).await;
    let direct = lab.send_request(ada, "POST /v1/dms", json!({"users": [id_of(bob)]})).await.text("id").to_owned();
    assert_eq!(move_to(&lab, bob, general, &[1], &help).await.code(), "forbidden");
    lab.role("mover", P::MOVE_MESSAGES, 1, &[bob]).await;
    for (to, code) in [
        (general.clone(), "bad_request"),
        (direct, "bad_request"),
        (old, "archived"),
        (room(&lab, json!({"name": "forum", "kind": "forum"})).await, "bad_request"),
        (room(&lab, json!({"name": "news", "kind": "announcement"})).await, "forbidden"),
        (room(&lab, json!({"name": "staff", "private": true})).await, "not_found"),
    ] {
        assert_eq!(move_to(&lab, bob, general, &[1, 2], &to).await.code(), code);
    }
    for (seqs, code) in [
        (&[][..], "bad_request"),
        (&[1; 101], "bad_request"),
        (&[1, 2], "blocked_by_automod"),
        (&[1, 3], "blocked_by_automod"),
        (&[1, 99], "not_found"),
    ] {
        assert_eq!(move_to(&lab, bob, general, seqs, &help).await.code(), code, "{seqs:?}");
    }
    assert_eq!(move_to(&lab, ada, general, &[1, 3], &thread).await.field(), "to");
    let no_threads = json!({"deny": P::CREATE_THREAD});
    lab.done(ada, &format!("PUT /v1/rooms/{help}/overwrites/{}", id_of(bob)), no_threads).await;
    assert_eq!(move_to(&lab, bob, general, &[3], &help).await.code(), "forbidden");
    assert_eq!(texts(&lab, general).await, json!(["fine", "crypto", "has a thread"]));
}

#[tokio::test]
async fn erasure_and_a_purge_reach_a_moved_message() {
    let lab = Lab::new().await;
    let (root, eve, help) =
        (lab.world.owner("root").await, lab.member("eve").await, room(&lab, json!({"name": "help"})).await);
    for by in [&lab.bob, &eve] {
        lab.say_in(by, &lab.general, "mine").await;
    }
    move_to(&lab, &lab.ada, &lab.general, &[1, 2], &help).await;
    lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&eve)), json!({"purge_s": 60})).await;
    assert_eq!(texts(&lab, &help).await, json!(["mine", ""]));
    lab.done(&root, &format!("POST /v1/admin/users/{}/erase", id_of(&lab.bob)), json!({"messages": true})).await;
    assert_eq!(texts(&lab, &help).await, json!(["", ""]));
}

/// Makes the store fail after the first of two messages is copied, and before its original is deleted.
async fn interrupted_move(lab: &Lab) -> String {
    let (help, faults) = (room(lab, json!({"name": "help"})).await, lab.world.store.faults());
    for text in ["one", "two"] {
        lab.say_in(&lab.bob, &lab.general, text).await;
    }
    faults.hold_appends();
    let fail = async {
        faults.until_held(1).await;
        faults.fail_reads(true);
        faults.release_appends();
    };
    let (answer, ()) = tokio::join!(move_to(lab, &lab.ada, &lab.general, &[1, 2], &help), fail);
    faults.fail_reads(false);
    assert_eq!(answer.code(), "unavailable");
    assert_eq!((texts(lab, &lab.general).await, texts(lab, &help).await), (json!(["one", "two"]), json!(["one"])));
    help
}

#[tokio::test]
async fn interrupted_move_finishes_after_restart_with_later_changes() {
    let mut lab = Lab::new().await;
    let (help, first) = (interrupted_move(&lab).await, lab.room("/messages/1"));
    lab.done(&lab.bob, &format!("PATCH {first}"), json!({"text": "one!"})).await;
    lab.done(&lab.bob, &format!("PUT {first}/reactions/%F0%9F%91%8D"), Null).await;
    // Long enough for the room to have forgotten the key of the copy.
    lab.world.clock.advance(Duration::from_mins(12));
    lab.world = lab.world.restarted().await;
    lab.world.app.runner().run_due().await.expect("the store answers");
    assert_eq!(
        (texts(&lab, &lab.general).await, texts(&lab, &help).await),
        (json!(["", ""]), json!(["one!", "two"]))
    );
    assert_eq!(messages(&lab, &help).await[0]["reactions"][0]["count"], 1);
}

#[tokio::test]
async fn retry_continues_an_interrupted_move() {
    let lab = Lab::new().await;
    let help = interrupted_move(&lab).await;
    assert_eq!(move_to(&lab, &lab.ada, &lab.general, &[1, 2], &help).await.body["moved"][1]["seq"], 2);
    assert_eq!(texts(&lab, &help).await, json!(["one", "two"]));
    assert_eq!(lab.world.app.store().job_count("move").await.expect("a read"), 0);
}

#[tokio::test]
async fn deletion_during_move_applies_to_both_rooms() {
    let lab = Lab::new().await;
    let help = interrupted_move(&lab).await;
    lab.done(&lab.bob, &format!("DELETE {}", lab.room("/messages/1")), Null).await;
    lab.world.clock.advance(Duration::from_secs(11));
    lab.world.app.runner().run_due().await.expect("the store answers");
    assert_eq!(texts(&lab, &help).await, json!(["", "two"]));
}

#[tokio::test]
async fn bulk_delete_is_atomic() {
    let lab = Lab::new().await;
    for by in [&lab.bob, &lab.ada, &lab.bob] {
        lab.say_in(by, &lab.general, "x").await;
    }
    for (by, seqs, code, left) in [
        (&lab.bob, json!([1, 2]), "forbidden", ["x", "x", "x"]),
        (&lab.ada, json!([1, 99]), "not_found", ["x", "x", "x"]),
        (&lab.bob, json!([1]), "", ["", "x", "x"]),
        (&lab.ada, json!([1, 2, 3]), "", ["", "", ""]),
    ] {
        assert_eq!(lab.code(by, &format!("POST {}", lab.room("/deletions")), json!({"seqs": seqs})).await, code);
        assert_eq!(texts(&lab, &lab.general).await, json!(left));
    }
}
