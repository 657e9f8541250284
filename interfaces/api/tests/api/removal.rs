//! The cascading effects of bans, erasures and deletions.

use std::time::Duration;

use hubbub_api::testing::PASSWORD;
use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

async fn erase(lab: &Lab, who: &Value, messages: bool) -> Value {
    lab.done(who, "POST /v1/users/@me/erase", json!({"password": PASSWORD, "messages": messages})).await
}

#[tokio::test]
async fn purge_removes_reactions_and_posts_but_keeps_other_replies() {
    let lab = Lab::new().await;
    let forum = format!("/v1/rooms/{}", lab.make_room(json!({"name": "help", "kind": "forum"})).await.text("id"));
    let posted = lab.message(&lab.ada, &lab.general, json!("hello")).await;
    lab.done(&lab.bob, &format!("PUT {posted}/reactions/%F0%9F%92%A9"), Null).await;
    lab.done(&lab.ada, &format!("PUT {posted}/reactions/%F0%9F%91%8D"), Null).await;
    let post = async |title: &str| {
        let made = lab.done(&lab.bob, &format!("POST {forum}/posts"), json!({"title": title, "text": "buy"})).await;
        made["room"].as_str().expect("a room").to_owned()
    };
    post("Cheap pills").await;
    lab.message(&lab.ada, &post("Cheap watches").await, json!("go away")).await;
    lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&lab.bob)), json!({"purge_s": 60})).await;
    assert_eq!(
        lab.column(&lab.ada, &format!("{forum}/threads"), "/room/name").await,
        json!([hubbub_protocol::room::THREAD_NAME])
    );
    let reactions = lab.done(&lab.ada, &format!("GET {posted}"), Null).await["reactions"].clone();
    assert_eq!(reactions, json!([{"emoji": "👍", "count": 1, "me": true}]));
    assert!(!lab.done(&lab.ada, "GET ~/audit-log", Null).await.to_string().contains("Cheap"));
}

#[tokio::test]
async fn deleted_thread_keeps_message_and_can_be_recreated() {
    let lab = Lab::new().await;
    let posted = lab.message(&lab.bob, &lab.general, json!("hello")).await;
    let start =
        async |title: &str| lab.done(&lab.bob, &format!("POST {posted}/thread"), json!({"title": title})).await;
    let first = start("Insult").await["room"].as_str().expect("a room").to_owned();
    lab.done(&lab.ada, &format!("DELETE /v1/rooms/{first}"), Null).await;
    assert_eq!(lab.done(&lab.bob, &format!("GET {posted}"), Null).await["thread"], Null);
    assert!(
        !lab.done(&lab.bob, &format!("GET {}", lab.room("/events")), Null).await.to_string().contains("Insult")
    );
    let second = start("Kind").await["room"].as_str().expect("a room").to_owned();
    assert_ne!(first, second);
    lab.message(&lab.bob, &second, json!("welcome")).await;
    assert_eq!(lab.done(&lab.bob, &format!("GET {posted}"), Null).await["thread"]["title"], "Kind");
    assert_eq!(start("Third").await["room"], second);
}

#[tokio::test]
async fn erasure_removes_name_from_titles_and_is_permanent() {
    let lab = Lab::new().await;
    let root = lab.world.owner("root").await;
    lab.thread(&lab.ada, &format!("<@{}> knows", id_of(&lab.bob))).await;
    let titles = async || lab.column(&lab.ada, &lab.room("/threads"), "/room/name").await;
    assert_eq!(titles().await, json!(["@bob knows"]));
    assert!(erase(&lab, &lab.bob, false).await["remains"][0].as_str().expect("a phrase").contains("messages"));
    assert_eq!(titles().await, json!(["@Former member knows"]));
    let account = format!("/v1/admin/users/{}", id_of(&lab.bob));
    assert_eq!(lab.code(&root, &format!("POST {account}/enable"), Null).await, "conflict");
}

#[tokio::test]
async fn writes_during_erasure_are_erased() {
    let lab = Lab::new().await;
    lab.message(&lab.bob, &lab.general, json!("spam")).await;
    let spam = async {
        while lab.say_in(&lab.bob, &lab.general, "spam").await.status.is_success() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    tokio::join!(erase(&lab, &lab.bob, true), spam);
    let deleted = lab.column(&lab.ada, &lab.room("/messages"), "/deleted").await;
    assert!(
        deleted.as_array().is_some_and(|all| !all.is_empty() && all.iter().all(|one| *one == true)),
        "{deleted}"
    );
}

#[tokio::test]
async fn integrations_of_removed_creator_pause_until_taken_over() {
    for is_banned in [true, false] {
        let lab = Lab::new().await;
        lab.role("makers", P::MANAGE_WEBHOOKS, 1, &[&lab.bob]).await;
        let bot = lab.done(&lab.bob, "POST ~/bots", json!({"name": "Deckhand"})).await;
        let hook = lab.done(&lab.bob, "POST ~/webhooks", json!({"name": "CI", "room": lab.general})).await;
        let posts = async |made: &Value| {
            let request = lab.world.request("POST", made["path"].as_str().expect("a path"));
            request.json(&json!({"text": "hi"})).await.status.is_success()
        };
        assert!(posts(&hook).await);
        let hand_over = lab.code(&lab.ada, "PUT ~/owner", json!({"user": id(&hook)})).await;
        assert_eq!(hand_over, "conflict", "a webhook owns nothing");
        if is_banned {
            lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&lab.bob)), json!({})).await;
        } else {
            erase(&lab, &lab.bob, false).await;
        }
        assert!(!posts(&hook).await);
        assert_eq!(lab.code(&bot, "GET ~", Null).await, "unauthorized");
        for list in ["~/bots", "~/webhooks"] {
            assert_eq!(lab.column(&lab.ada, list, "/paused").await, json!(["its creator was banned or erased"]));
        }

        let taken = lab.done(&lab.ada, &format!("PATCH ~/webhooks/{}", id(&hook)), json!({"paused": false})).await;
        assert!(posts(&taken).await && !posts(&hook).await);
        let renewed = lab.done(&lab.ada, &format!("POST ~/bots/{}/token", id_of(&bot)), Null).await;
        lab.world.app.runner().run_due().await.expect("the store answers");
        lab.message(&renewed, &lab.general, json!("back")).await;
        assert_eq!((&taken["by"], &renewed["by"]), (&lab.ada["user"]["id"], &lab.ada["user"]["id"]));
    }
}

#[tokio::test]
async fn webhook_room_follows_category_and_opens_without_old_mentions() {
    let lab = Lab::new().await;
    let everyone = format!("PUT ~/categories/Staff/overwrites/{}", id(&lab.done(&lab.ada, "GET ~", Null).await));
    lab.done(&lab.ada, "POST ~/categories", json!({"name": "Staff"})).await;
    lab.done(&lab.ada, &everyone, json!({"allow": P::NONE, "deny": P::SEND})).await;
    let room = lab.make_room(json!({"name": "log", "category": "STAFF"})).await.body;
    assert_eq!((&room["category"], &room["restricted"]), (&json!("Staff"), &Null));
    let hook = lab.done(&lab.ada, "POST ~/webhooks", json!({"name": "CI", "room": room["id"]})).await;
    lab.done(&lab.ada, &everyone, json!({"allow": P::NONE, "deny": P::SEND | P::VIEW})).await;
    assert_eq!(lab.room_names(&lab.bob).await, ["general"]);
    assert_eq!(lab.done(&lab.ada, &format!("GET /v1/rooms/{}", id(&room)), Null).await["restricted"], true);
    let posted =
        lab.world.request("POST", hook["path"].as_str().expect("a path")).json(&json!({"text": "hi"})).await;
    assert!(posted.status.is_success());

    let staff = lab.role("staff", P::NONE, 1, &[]).await;
    lab.done(
        &lab.ada,
        &format!("PUT ~/categories/Staff/overwrites/{staff}"),
        json!({"allow": P::VIEW, "deny": P::NONE}),
    )
    .await;
    lab.message(&lab.ada, &id(&room), json!("@everyone old")).await;
    lab.done(&lab.ada, &format!("PUT ~/members/{}/roles/{staff}", id_of(&lab.bob)), Null).await;
    lab.message(&lab.ada, &id(&room), json!("@everyone new")).await;
    assert_eq!(lab.column(&lab.bob, "/v1/users/@me/mentions", "/unread").await, json!([true, false]));
}

#[tokio::test]
async fn ban_closes_dms_that_depended_on_community() {
    let lab = Lab::new().await;
    let eve = lab.member("eve").await;
    let direct = id(&lab.done(&lab.bob, "POST /v1/dms", json!({"users": [id_of(&eve)]})).await);
    let (ban, sends) = (format!("~/bans/{}", id_of(&lab.bob)), async || lab.say_in(&lab.bob, &direct, "buy").await);
    assert_eq!(sends().await.code(), "");
    lab.done(&lab.ada, &format!("PUT {ban}"), json!({})).await;
    assert_eq!(sends().await.code(), "forbidden");
    lab.done(&lab.ada, &format!("DELETE {ban}"), Null).await;
    assert_eq!(sends().await.code(), "");
}
