//! Accepted answers, the newest replies in lists of threads, and similar posts.

use std::time::Duration;

use hubbub_api::testing::PASSWORD;
use hubbub_protocol::{event::EventBody, ids::Seq, permissions::Permissions as P};
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

async fn forum(lab: &Lab) -> String {
    format!("/v1/rooms/{}", id(&lab.make_room(json!({"name": "help", "kind": "forum"})).await.body))
}

/// Starts a post as bob, and returns its path.
async fn post_question(lab: &Lab, forum: &str, title: &str) -> String {
    let post = lab
        .send_request(&lab.bob, &format!("POST {forum}/posts"), json!({"title": title, "text": "Any idea?"}))
        .await;
    format!("/v1/rooms/{}", post.text("room"))
}

async fn reply(lab: &Lab, by: &Value, post: &str, text: &str) -> u64 {
    lab.done(by, &format!("POST {post}/messages"), json!({"text": text})).await["seq"].as_u64().expect("a seq")
}

async fn answer_and_solved(lab: &Lab, post: &str) -> Value {
    let room = lab.done(&lab.ada, &format!("GET {post}"), Null).await;
    json!([room["answer"], room["solved"] == true])
}

#[tokio::test]
async fn author_or_moderator_accepts_and_withdraws_answer() {
    let lab = Lab::new().await;
    let (eve, forum) = (lab.member("eve").await, forum(&lab).await);
    let post = post_question(&lab, &forum, "Crash").await;
    let (first, second) = (reply(&lab, &eve, &post, "Restart").await, reply(&lab, &eve, &post, "Upgrade").await);
    let patch = format!("PATCH {post}");
    assert_eq!(lab.code(&eve, &patch, json!({"answer": first})).await, "forbidden");
    for (by, change, expected) in [
        (&lab.bob, json!({"answer": first}), json!([first, true])),
        (&lab.bob, json!({"solved": false}), json!([null, false])),
        (&lab.ada, json!({"answer": first}), json!([first, true])),
        (&lab.bob, json!({"answer": second}), json!([second, true])),
        (&lab.ada, json!({"name": "Crash at start"}), json!([second, true])),
        (&lab.bob, json!({"answer": null}), json!([null, false])),
    ] {
        lab.done(by, &patch, change.clone()).await;
        assert_eq!(answer_and_solved(&lab, &post).await, expected, "{change}");
    }
    lab.done(&eve, &format!("DELETE {post}/messages/{first}"), Null).await;
    for seq in [0, first, second + 1, 999] {
        assert_eq!(lab.send_request(&lab.bob, &patch, json!({"answer": seq})).await.field(), "answer", "{seq}");
    }
    assert_eq!(
        lab.send_request(&lab.bob, &patch, json!({"answer": second, "solved": false})).await.field(),
        "solved"
    );
    assert_eq!(lab.send_request(&lab.ada, &format!("PATCH {forum}"), json!({"answer": 1})).await.field(), "answer");
}

#[tokio::test]
async fn removing_message_withdraws_accepted_answer() {
    let mut lab = Lab::new().await;
    let forum = forum(&lab).await;
    for way in ["deleted", "selected", "purged", "moved", "erased", "cut", "restarted"] {
        let (author, post) = (lab.member(way).await, post_question(&lab, &forum, way).await);
        reply(&lab, &lab.bob, &post, "Anyone?").await;
        let seq = reply(&lab, &author, &post, "Upgrade").await;
        lab.done(&lab.bob, &format!("PATCH {post}"), json!({"answer": seq})).await;
        if way == "restarted" {
            lab.world = lab.world.restarted().await;
        }
        match way {
            "selected" => lab.done(&lab.ada, &format!("POST {post}/deletions"), json!({"seqs": [seq]})).await,
            "purged" => lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&author)), json!({"purge_s": 60})).await,
            "moved" => {
                lab.done(&lab.ada, &format!("POST {post}/moves"), json!({"seqs": [seq], "to": lab.general})).await
            }
            "erased" => {
                lab.done(&author, "POST /v1/users/@me/erase", json!({"password": PASSWORD, "messages": true})).await
            }
            "cut" => {
                let room = post.trim_start_matches("/v1/rooms/").parse().expect("an id");
                let (by, cut) = (id_of(&lab.ada).parse().expect("an id"), EventBody::cut_at(Seq(seq)));
                json!(lab.world.app.hub.rooms().record(room, by, cut, Vec::new()).await.expect("a cut"))
            }
            _ => lab.done(&author, &format!("DELETE {post}/messages/{seq}"), Null).await,
        };
        assert_eq!(answer_and_solved(&lab, &post).await, json!([null, false]), "{way}");
        let last = lab.items(&format!("{post}/events")).await.pop().expect("an event");
        assert_eq!(last["data"], json!({"answer": null, "solved": false}), "{way}: {last}");
    }
    assert!(lab.items(&format!("{forum}/threads?solved=true")).await.is_empty());
}

#[tokio::test]
async fn accepted_answer_survives_purge_of_other_messages() {
    let lab = Lab::new().await;
    let (eve, post) = (lab.member("eve").await, post_question(&lab, &forum(&lab).await, "Crash").await);
    reply(&lab, &eve, &post, "Spam").await;
    let seq = reply(&lab, &lab.ada, &post, "Upgrade").await;
    reply(&lab, &eve, &post, "More spam").await;
    lab.done(&lab.bob, &format!("PATCH {post}"), json!({"answer": seq})).await;
    lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&eve)), json!({"purge_s": 60})).await;
    assert_eq!(answer_and_solved(&lab, &post).await, json!([seq, true]));
}

#[tokio::test]
async fn reply_with_pending_deletion_cannot_be_accepted() {
    let lab = Lab::new().await;
    let post = post_question(&lab, &forum(&lab).await, "Crash").await;
    let (seq, faults) = (reply(&lab, &lab.ada, &post, "Upgrade").await, lab.world.store.faults());
    // The first change of settings after a room is loaded waits for all events, so it could not overtake one.
    lab.done(&lab.ada, &format!("PATCH {post}"), json!({"name": "Crash at start"})).await;
    faults.hold_appends();
    let accept = async {
        faults.until_held(1).await;
        let code = lab.code(&lab.bob, &format!("PATCH {post}"), json!({"answer": seq})).await;
        faults.release_appends();
        code
    };
    let delete = format!("DELETE {post}/messages/{seq}");
    let (_, code) = tokio::join!(lab.done(&lab.ada, &delete, Null), accept);
    assert_eq!((code.as_str(), answer_and_solved(&lab, &post).await), ("not_found", json!([null, false])));
}

#[tokio::test]
async fn listed_post_has_newest_reply_and_unread_count() {
    let lab = Lab::new().await;
    let forum = forum(&lab).await;
    let post = post_question(&lab, &forum, "Crash").await;
    let card = async |by| {
        let listed = lab.list(by, &format!("{forum}/threads")).await.remove(0);
        json!([listed["last_reply"]["text"], listed["new_replies"]])
    };
    assert_eq!(card(&lab.bob).await, json!([null, null]));
    reply(&lab, &lab.ada, &post, "one").await;
    lab.read(&lab.bob, post.trim_start_matches("/v1/rooms/")).await;
    reply(&lab, &lab.ada, &post, "two").await;
    let last = reply(&lab, &lab.ada, &post, "three").await;
    assert_eq!(card(&lab.bob).await, json!(["three", 2]));
    lab.done(&lab.ada, &format!("DELETE {post}/messages/{last}"), Null).await;
    assert_eq!((card(&lab.bob).await, card(&lab.ada).await), (json!(["two", 1]), json!(["two", null])));
    for _ in 0..100 {
        reply(&lab, &lab.ada, &post, "more").await;
    }
    assert_eq!(card(&lab.bob).await, json!(["more", 99]));
    lab.done(&lab.ada, &format!("PUT {forum}/overwrites/{}", id_of(&lab.bob)), json!({"deny": P::HISTORY})).await;
    assert_eq!(lab.column(&lab.bob, "/v1/users/@me/threads", "/last_reply").await, json!([null]));
    assert_eq!(lab.code(&lab.bob, &format!("GET {forum}/similar-posts?title=crash"), Null).await, "forbidden");
}

#[tokio::test]
async fn similar_posts_match_title_words_except_removed_ones() {
    let lab = Lab::new().await;
    let forum = forum(&lab).await;
    let similar = async |title: &str| {
        lab.column(&lab.ada, &format!("{forum}/similar-posts?title={title}"), "/room/name").await
    };
    lab.thread(&lab.ada, "Server crash in another room").await;
    let slow = post_question(&lab, &forum, "Slow server").await;
    assert_eq!(similar("why+is+my+server+crashing").await, json!(["Slow server"]));
    let crash = post_question(&lab, &forum, "The server crashes at start").await;
    assert_eq!(similar("why+is+my+server+crashing").await, json!(["The server crashes at start", "Slow server"]));
    for title in ["", "the", "idea", "%22%00"] {
        assert_eq!(similar(title).await, json!([]), "{title}");
    }

    // With so many posts, the titles are cached.
    for number in 0..200 {
        lab.world.clock.advance(Duration::from_millis(1));
        post_question(&lab, &forum, &format!("Build {number}")).await;
    }
    assert_eq!(similar("build+17").await, json!(["Build 17", "Build 199", "Build 198", "Build 197", "Build 196"]));
    lab.done(&lab.ada, &format!("PATCH {slow}"), json!({"name": "Renamed"})).await;
    lab.done(&lab.ada, &format!("DELETE {crash}"), Null).await;
    assert_eq!(similar("server").await, json!([]));
}
