//! A committed write is acknowledged even if later reads fail. Otherwise the client would retry and duplicate it.

use axum::http::StatusCode;
use hubbub_api::testing::{TestResponse, World};
use serde_json::{Value, json};

/// Runs a request, failing all store reads from just before its write.
async fn unread(world: &World, request: impl Future<Output = TestResponse>) -> TestResponse {
    let faults = world.store.faults();
    faults.hold_appends();
    let then = async {
        faults.until_held(1).await;
        faults.fail_reads(true);
        faults.release_appends();
    };
    let (answer, ()) = tokio::join!(request, then);
    faults.fail_reads(false);
    answer
}

async fn count(world: &World, person: &Value, path: &str, field: &str) -> usize {
    let answer = world.request("GET", path).by(person).send().await;
    answer.body[field].as_array().unwrap_or_else(|| panic!("a list: {:?}", answer.body)).len()
}

#[tokio::test]
async fn committed_writes_are_acknowledged_while_reads_fail() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.register("ada").await, world.register("bob").await, world.register("eve").await);
    let post = |path: &str, body: Value| {
        let request = world.request("POST", path).by(&ada);
        async move { request.json(&body).await }
    };
    let sea = unread(&world, post("/v1/communities", json!({"name": "Sea", "public": true}))).await;
    assert_eq!((sea.status, &sea.body["member_count"]), (StatusCode::CREATED, &json!(1)), "{:?}", sea.body);
    assert_eq!(count(&world, &ada, "/v1/communities", "items").await, 1);

    let rooms = format!("/v1/communities/{}/rooms", sea.text("id"));
    for (name, private) in [("open", false), ("staff", true)] {
        let made = unread(&world, post(&rooms, json!({"name": name, "private": private}))).await;
        assert_eq!((made.status, made.text("name")), (StatusCode::CREATED, name), "{:?}", made.body);
        let seen = world.request("GET", &format!("/v1/rooms/{}/members", made.text("id"))).by(&ada).send().await;
        assert_eq!(seen.body["items"][0]["user"]["name"], "ada");
    }
    assert_eq!(count(&world, &ada, &rooms, "items").await, 3);

    let open = world.request("GET", &rooms).by(&ada).send().await.body;
    let staff = open["items"].as_array().expect("a list").iter().find(|room| room["name"] == "staff");
    let staff = format!("/v1/rooms/{}", staff.expect("a room")["id"].as_str().expect("an id"));
    let community = format!("/v1/communities/{}", sea.text("id"));
    for (path, field, value) in [
        (&staff, "topic", json!("work")),
        (&staff, "archived", json!(true)),
        (&community, "description", json!("deep")),
    ] {
        let changing = world.request("PATCH", path).by(&ada);
        let changed = unread(&world, async { changing.json(&json!({field: value})).await }).await;
        assert_eq!((changed.status, &changed.body[field]), (StatusCode::OK, &value), "{:?}", changed.body);
        assert_eq!(world.request("GET", path).by(&ada).send().await.body, changed.body);
    }
    let messages = format!("/v1/rooms/{}/messages", open["items"][0]["id"].as_str().expect("a room"));
    let posted = unread(&world, post(&messages, json!({"text": "hi @everyone"}))).await;
    assert_eq!(posted.status, StatusCode::CREATED, "{:?}", posted.body);
    let history = world.request("GET", &messages).by(&ada).send().await.body;
    assert_eq!(history["messages"], json!([posted.body]), "stored once, matching the response");
    let edited = world.request("PATCH", &format!("{messages}/1")).by(&ada);
    let edited = unread(&world, async { edited.json(&json!({"text": "hello"})).await }).await;
    assert_eq!((edited.status, edited.text("text")), (StatusCode::OK, "hello"), "{:?}", edited.body);

    let join = format!("/v1/communities/{}/members/@me", sea.text("id"));
    let joined = unread(&world, world.request("PUT", &join).by(&bob).send()).await;
    assert_eq!(
        (joined.status, &joined.body["community"]["member_count"]),
        (StatusCode::OK, &json!(2)),
        "{joined:?}"
    );
    assert_eq!(joined.body["rooms"].as_array().map(Vec::len), Some(2), "but for the private one: {joined:?}");
    let invite = post(&format!("/v1/communities/{}/invites", sea.text("id")), json!({"max_uses": 1})).await;
    let accept = format!("/v1/invites/{}", invite.text("code"));
    let accepted = unread(&world, world.request("POST", &accept).by(&eve).send()).await;
    assert_eq!((accepted.status, accepted.body["rooms"][0]["name"].as_str()), (StatusCode::OK, Some("general")));
    let group = json!({"users": [bob["user"]["id"], eve["user"]["id"]]});
    let group = unread(&world, post("/v1/dms", group)).await;
    assert_eq!((group.status, group.text("kind")), (StatusCode::CREATED, "group"), "{:?}", group.body);
    assert_eq!(count(&world, &bob, "/v1/dms", "items").await, 1);
}

/// Regression test: the message used to be read back for the response. If that read failed, the sender was told
/// to retry, which duplicated the message.
#[tokio::test]
async fn stored_message_is_acknowledged_while_reads_fail() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let community = world.request("POST", "/v1/communities").by(&ada).json(&json!({"name": "Sea"})).await;
    let path = format!("/v1/communities/{}/rooms", community.text("id"));
    let rooms = world.request("GET", &path).by(&ada).send().await.body;
    let path = format!("/v1/rooms/{}/messages", rooms["items"][0]["id"].as_str().expect("a room"));
    let say = async |text: &str| world.request("POST", &path).by(&ada).json(&json!({"text": text})).await;
    assert_eq!(say("before").await.status, StatusCode::CREATED);
    world.store.faults().fail_reads(true);
    let answer = say("hi @everyone").await;
    world.store.faults().fail_reads(false);
    assert_eq!(answer.status, StatusCode::CREATED, "{:?}", answer.body);
    let history = world.request("GET", &path).by(&ada).send().await.body;
    assert_eq!(history["messages"].as_array().expect("a list").len(), 2);
    assert_eq!(history["messages"][1], answer.body, "the response matches the stored message");
}
