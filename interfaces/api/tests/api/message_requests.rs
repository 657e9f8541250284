//! Conversations that strangers begin.

use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

async fn begin(lab: &Lab, by: &Value, others: &[&Value]) -> String {
    let users: Vec<&str> = others.iter().map(|other| id_of(other)).collect();
    id(&lab.done(by, "POST /v1/dms", json!({"users": users})).await)
}

/// Whether a conversation is a request to somebody, and whether they have declined it.
async fn state(lab: &Lab, of: &Value, room: &str) -> (bool, bool) {
    let shown = lab.done(of, &format!("GET /v1/rooms/{room}"), Null).await;
    assert!(lab.list(of, "/v1/dms").await.contains(&shown));
    (shown["request"] == true, shown["declined"] == true)
}

#[tokio::test]
async fn message_request_is_silent_and_hidden_from_sender() {
    let lab = Lab::new().await;
    let (bob, eve) = (&lab.bob, &lab.member("eve").await);
    let room = begin(&lab, eve, &[bob]).await;
    let mentions = async || {
        lab.message(eve, &room, json!(format!("<@{}>", id_of(bob)))).await;
        lab.message(eve, &room, json!("@everyone")).await;
        lab.list(bob, "/v1/users/@me/mentions").await.len()
    };
    assert_eq!((mentions().await, state(&lab, bob, &room).await), (0, (true, false)));
    let (answer, before) = (format!("PUT /v1/rooms/{room}/request"), lab.list(eve, "/v1/dms").await);
    lab.done(bob, &answer, json!({"accept": false})).await;
    lab.done(eve, &answer, json!({"accept": true})).await;
    assert_eq!(lab.code(&lab.ada, &answer, json!({"accept": true})).await, "not_found");
    assert_eq!((state(&lab, bob, &room).await, lab.list(eve, "/v1/dms").await), ((true, true), before));
    lab.message(bob, &room, json!("Oh, it is you")).await;
    assert_eq!(state(&lab, bob, &room).await, (false, false));
    assert!(mentions().await > 0);
}

#[tokio::test]
async fn requests_cover_groups_but_exempt_moderators_and_accepted_users() {
    let lab = Lab::new().await;
    let (bob, eve, joe) = (&lab.bob, &lab.member("eve").await, &lab.member("joe").await);
    assert!(!state(&lab, bob, &begin(&lab, &lab.ada, &[bob]).await).await.0);
    let group = begin(&lab, eve, &[bob, &lab.ada]).await;
    lab.done(eve, &format!("PUT /v1/rooms/{group}/members/{}", id_of(joe)), Null).await;
    assert!(state(&lab, bob, &group).await.0 && state(&lab, joe, &group).await.0);
    lab.done(bob, &format!("PUT /v1/rooms/{group}/request"), json!({"accept": true})).await;
    assert!(!state(&lab, bob, &begin(&lab, eve, &[bob]).await).await.0);
    assert!(state(&lab, joe, &begin(&lab, eve, &[joe]).await).await.0);
}
