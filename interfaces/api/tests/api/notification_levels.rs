//! Notification levels over REST.

use axum::http::StatusCode;
use serde_json::{Value, json};

use super::rooms::Lab;

const LIST: &str = "/v1/users/@me/notification-levels";

async fn listed(lab: &Lab, by: &Value) -> Value {
    lab.world.request("GET", LIST).by(by).send().await.body["items"].clone()
}

#[tokio::test]
async fn levels_are_per_user_and_paged() {
    let lab = Lab::new().await;
    let other = lab.make_room(json!({"name": "other"})).await.text("id").to_owned();
    for (room, level) in [(&lab.general, "all"), (&other, "all"), (&lab.general, "none")] {
        let path = format!("/v1/rooms/{room}/notification-level");
        let set = lab.world.request("PUT", &path).by(&lab.bob).json(&json!({"level": level})).await;
        assert_eq!(set.status, StatusCode::NO_CONTENT, "{:?}", set.body);
    }
    assert_eq!(listed(&lab, &lab.ada).await, json!([]));
    let first = lab.world.request("GET", &format!("{LIST}?limit=1")).by(&lab.bob).send().await;
    assert_eq!(first.body["items"], json!([{"room": lab.general, "level": "none"}]));
    let rest = lab.world.request("GET", &format!("{LIST}?cursor={}", first.text("next"))).by(&lab.bob).send().await;
    assert_eq!(rest.body, json!({"items": [{"room": other, "level": "all"}], "next": null}));
    for _ in 0..2 {
        let reset = lab.world.request("DELETE", &lab.room("/notification-level")).by(&lab.bob).send().await;
        assert_eq!(reset.status, StatusCode::NO_CONTENT);
    }
    assert_eq!(listed(&lab, &lab.bob).await, rest.body["items"]);
}

#[tokio::test]
async fn level_needs_a_known_name_and_a_visible_room() {
    let lab = Lab::new().await;
    let eve = lab.world.register("eve").await;
    let private = lab.make_room(json!({"name": "staff", "private": true})).await.text("id").to_owned();
    for (by, room, level, code) in [
        (&lab.bob, &lab.general, "loud", "bad_request"),
        (&lab.bob, &private, "all", "not_found"),
        (&lab.ada, &lab.community, "all", "not_found"),
        (&eve, &lab.general, "all", "not_member"),
    ] {
        let path = format!("/v1/rooms/{room}/notification-level");
        assert_eq!(lab.world.request("PUT", &path).by(by).json(&json!({"level": level})).await.code(), code);
        assert_eq!(listed(&lab, by).await, json!([]));
    }
}
