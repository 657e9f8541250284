//! Windows of member lists, and suggestions for mentions.

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

fn names(people: &Value, pointer: &str) -> Value {
    people.as_array().expect("a list").iter().map(|one| one.pointer(pointer).cloned().unwrap_or_default()).collect()
}

#[tokio::test]
async fn room_viewers_are_grouped_by_highest_separate_role() {
    let lab = Lab::new().await;
    let window = async |query: &str| {
        let window = lab.done(&lab.ada, &format!("GET {}", lab.room(&format!("/member-list{query}"))), Null).await;
        (names(&window["groups"], "/count"), names(&window["members"], "/user/name"))
    };
    assert_eq!(window("").await, (json!([2]), json!(["ada", "bob"])));
    let (eve, ivy) = (lab.member("eve").await, lab.member("ivy").await);
    let (high, low) =
        (lab.role("high", P::NONE, 2, &[&ivy]).await, lab.role("low", P::NONE, 1, &[&ivy, &eve]).await);
    lab.role("plain", P::NONE, 3, &[&lab.bob]).await;
    for role in [&high, &low] {
        lab.done(&lab.ada, &format!("PATCH ~/roles/{role}"), json!({"listed_separately": true})).await;
    }
    assert_eq!(window("").await, (json!([1, 1, 2]), json!(["ivy", "eve", "ada", "bob"])));
    assert_eq!(window("?from=1&limit=2").await.1, json!(["eve", "ada"]));
    assert_eq!(window(&format!("?from={}", u64::MAX)).await.1, json!([]));

    for (subject, body) in [
        (&*lab.community, json!({"deny": P::VIEW})),
        (&low, json!({"allow": P::VIEW})),
        (id_of(&ivy), json!({"deny": P::VIEW})),
    ] {
        lab.done(&lab.ada, &format!("PUT {}", lab.room(&format!("/overwrites/{subject}"))), body).await;
    }
    assert_eq!(window("").await, (json!([1, 1]), json!(["eve", "ada"])));
    lab.done(&eve, "DELETE ~/members/@me", Null).await;
    assert_eq!(window("").await, (json!([1]), json!(["ada"])));
}

#[tokio::test]
async fn suggestions_list_room_viewers_and_mentionable_roles() {
    let lab = Lab::new().await;
    let (bea, role) = (lab.member("bea").await, lab.role("Board", P::NONE, 1, &[]).await);
    lab.done(&bea, "PATCH /v1/users/@me", json!({"display": "Élise"})).await;
    let suggested = async |by, room: &str, prefix: &str| {
        let found = lab.done(by, &format!("GET /v1/rooms/{room}/mention-suggestions?q={prefix}"), Null).await;
        (names(&found["users"], "/name"), names(&found["roles"], "/id"))
    };
    assert_eq!(suggested(&lab.ada, &lab.general, "B").await, (json!(["bob", "bea"]), json!([role])));
    assert_eq!(suggested(&lab.bob, &lab.general, "bo").await, (json!(["bob"]), json!([])));
    assert_eq!(suggested(&lab.bob, &lab.general, "%C3%A9l").await.0, json!(["bea"]));
    let staff = lab.make_room(json!({"name": "staff", "private": true})).await.text("id").to_owned();
    lab.done(&lab.ada, &format!("PUT /v1/rooms/{staff}/members/{}", id_of(&bea)), Null).await;
    assert_eq!(suggested(&lab.ada, &staff, "b").await.0, json!(["bea"]));
    let direct = id(&lab.done(&lab.ada, "POST /v1/dms", json!({"users": [id_of(&lab.bob)]})).await);
    assert_eq!(suggested(&lab.ada, &direct, "b").await, (json!(["bob"]), json!([])));
}
