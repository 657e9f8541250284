//! Communities, their members and their log.

use axum::http::StatusCode;
use hubbub_api::testing::World;
use hubbub_base::config::values::Registration;
use serde_json::{Value, json};

use super::rooms::{Lab, id_of};

#[tokio::test]
async fn new_community_has_one_room_and_owner() {
    let world = World::with(Registration::Open, false).await;
    let ada = world.register("ada").await;
    let body = json!({"name": "Lab", "description": "we talk"});
    let made = world.request("POST", "/v1/communities").by(&ada).json(&body).await;
    assert_eq!(made.status, StatusCode::CREATED, "{:?}", made.body);
    assert_eq!(made.body["owner"], ada["user"]["id"]);
    assert_eq!((&made.body["public"], &made.body["member_count"]), (&json!(false), &json!(1)));
    let path = format!("/v1/communities/{}", made.text("id"));
    let rooms = world.request("GET", &format!("{path}/rooms")).by(&ada).send().await;
    assert_eq!(
        (&rooms.body["items"][0]["name"], &rooms.body["items"][0]["kind"]),
        (&json!("general"), &json!("text"))
    );
    assert_eq!(rooms.body["items"].as_array().map(Vec::len), Some(1), "its log is no room: {:?}", rooms.body);
    let mine = world.request("GET", "/v1/communities").by(&ada).send().await;
    assert_eq!(mine.body, json!({"items": [made.body], "next": null}));
    let bob = world.register("bob").await;
    assert_eq!(world.request("GET", &path).by(&bob).send().await.code(), "not_found");
    assert_eq!(world.request("GET", &path).send().await.code(), "unauthorized");
}

#[tokio::test]
async fn community_fields_are_validated() {
    let lab = Lab::new().await;
    let post = || lab.world.request("POST", "/v1/communities").by(&lab.ada);
    let cases = [
        (json!({}), "name"),
        (json!({"name": " "}), "name"),
        (json!({"name": "x".repeat(101)}), "name"),
        (json!({"name": "x", "public": "yes"}), "public"),
        (json!({"name": "x", "owner": "me"}), "owner"),
        (json!({"name": "x", "description": "y".repeat(1_025)}), "description"),
    ];
    for (body, field) in cases {
        let answer = post().json(&body).await;
        assert_eq!((answer.code(), answer.field()), ("bad_request", field), "{body}");
    }
    let path = lab.path("");
    let answer = lab.world.request("PATCH", &path).by(&lab.ada).json(&json!({"id": "x"})).await;
    assert_eq!((answer.code(), answer.field()), ("bad_request", "id"));
}

#[tokio::test]
async fn update_needs_permission_and_delete_needs_owner() {
    let lab = Lab::new().await;
    let path = lab.path("");
    let change = json!({"name": "Works", "public": false});
    assert_eq!(lab.world.request("PATCH", &path).by(&lab.bob).json(&change).await.code(), "forbidden");
    let changed = lab.world.request("PATCH", &path).by(&lab.ada).json(&change).await;
    assert_eq!((changed.status, changed.text("name")), (StatusCode::OK, "Works"));
    assert_eq!(lab.world.request("DELETE", &path).by(&lab.bob).send().await.code(), "forbidden");
    let deleted = lab.world.request("DELETE", &path).by(&lab.ada).send().await;
    assert_eq!((deleted.status, deleted.body), (StatusCode::NO_CONTENT, Value::Null));
    for path in [path, format!("/v1/rooms/{}", lab.general)] {
        assert_eq!(lab.world.request("GET", &path).by(&lab.ada).send().await.code(), "not_found", "{path}");
    }
}

#[tokio::test]
async fn members_are_paged_and_filtered_by_prefix() {
    let lab = Lab::new().await;
    let eve = lab.world.register("eve").await;
    assert_eq!(lab.world.request("PUT", &lab.path("/members/@me")).by(&eve).send().await.status, StatusCode::OK);
    let list = |query: String| lab.world.request("GET", &lab.path(&format!("/members{query}"))).by(&lab.bob);
    let mut names = Vec::new();
    let mut query = "?limit=2".to_owned();
    loop {
        let page = list(query).send().await;
        let items = page.body["items"].as_array().expect("a page").clone();
        assert!(items.len() <= 2);
        names.extend(items.iter().map(|member| member["user"]["name"].as_str().expect("a name").to_owned()));
        let Some(next) = page.body["next"].as_str() else { break };
        query = format!("?limit=2&cursor={next}");
    }
    assert_eq!(names, ["ada", "bob", "eve"]);
    let found = list("?q=BO".to_owned()).send().await;
    assert_eq!(found.body["items"].as_array().map(Vec::len), Some(1));
    assert_eq!(found.body["items"][0]["user"]["name"], "bob");
    for (query, field) in [("?limit=0", "limit"), ("?limit=101", "limit"), ("?cursor=x", "cursor")] {
        let answer = list(query.to_owned()).send().await;
        assert_eq!((answer.code(), answer.field()), ("bad_request", field), "{query}");
    }
    let me = list("/@me".to_owned()).send().await;
    assert_eq!(me.body["user"], lab.bob["user"]);
    assert_eq!(list("/0000000000000".to_owned()).send().await.code(), "not_found");
}

#[tokio::test]
async fn members_join_leave_and_are_kicked() {
    let lab = Lab::new().await;
    let eve = lab.world.register("eve").await;
    let member = |who: &str| lab.path(&format!("/members/{who}"));
    let joined = lab.world.request("PUT", &member("@me")).by(&eve).send().await;
    assert_eq!((joined.status, joined.body["community"]["member_count"].as_u64()), (StatusCode::OK, Some(3)));
    assert_eq!(joined.body["rooms"][0]["name"], "general");
    let again = lab.world.request("PUT", &member("@me")).by(&eve).send().await;
    assert_eq!(again.body["community"]["member_count"], 3);
    let other = lab.world.request("PUT", &member(id_of(&lab.bob))).by(&eve).send().await;
    assert_eq!(other.code(), "forbidden");
    let kick = |by: &Value, who: &str| lab.world.request("DELETE", &member(who)).by(by);
    assert_eq!(kick(&lab.bob, id_of(&eve)).send().await.code(), "forbidden");
    assert_eq!(kick(&lab.bob, id_of(&lab.ada)).send().await.code(), "forbidden");
    let long = format!("{}?reason={}", id_of(&eve), "x".repeat(513));
    assert_eq!(kick(&lab.ada, &long).send().await.field(), "reason");
    let kicked = kick(&lab.ada, &format!("{}?reason=spam", id_of(&eve))).send().await;
    assert_eq!((kicked.status, kicked.body), (StatusCode::NO_CONTENT, Value::Null));
    let post = lab.world.request("POST", &lab.room("/messages")).by(&eve).json(&json!({"text": "hi"})).await;
    assert_eq!((post.status, post.code()), (StatusCode::FORBIDDEN, "not_member"));
    assert_eq!(kick(&lab.bob, "@me").send().await.status, StatusCode::NO_CONTENT);
    assert_eq!(kick(&lab.ada, "@me").send().await.code(), "forbidden");
    let log = lab.world.request("GET", &lab.path("/events")).by(&lab.ada).send().await;
    let kinds: Vec<_> = log.body["items"].as_array().expect("events").iter().map(|event| &event["type"]).collect();
    let expected =
        ["member.joined", "room.created", "member.joined", "member.joined", "member.removed", "member.left"];
    assert_eq!(kinds, expected);
    assert_eq!(log.body["items"][4]["data"], json!({"user": id_of(&eve), "reason": "spam", "by": id_of(&lab.ada)}));
}

#[tokio::test]
async fn community_log_needs_permission() {
    let lab = Lab::new().await;
    let by_room = format!("/v1/rooms/{}/events", lab.community);
    for path in [lab.path("/events"), by_room] {
        let first = lab.world.request("GET", &format!("{path}?limit=2")).by(&lab.ada).send().await;
        assert_eq!((first.body["items"].as_array().map(Vec::len), first.text("next")), (Some(2), "2"), "{path}");
        let last = lab.world.request("GET", &format!("{path}?after=2&limit=2")).by(&lab.ada).send().await;
        assert_eq!((&last.body["items"][0]["seq"], &last.body["next"]), (&json!(3), &Value::Null));
        assert_eq!(lab.world.request("GET", &path).by(&lab.bob).send().await.code(), "forbidden", "{path}");
    }
    let as_room = format!("/v1/rooms/{}", lab.community);
    assert_eq!(lab.world.request("GET", &as_room).by(&lab.ada).send().await.code(), "not_found");
    let post =
        lab.world.request("POST", &format!("{as_room}/messages")).by(&lab.ada).json(&json!({"text": "hi"})).await;
    assert!(["forbidden", "not_found"].contains(&post.code()), "{:?}", post.body);
}
