//! Tokens for programs, and the list of sessions.

use std::time::Duration;

use axum::http::StatusCode;
use hubbub_api::testing::{PASSWORD, World};
use hubbub_protocol::time::Timestamp;
use serde_json::{Value, json};

use super::rooms::id_of;

const DAY_MS: i64 = 24 * 3_600 * 1_000;

fn message(answer: &hubbub_api::testing::TestResponse) -> &str {
    answer.body["error"]["message"].as_str().unwrap_or_default()
}

#[tokio::test]
async fn named_token_with_expiry_is_listed_and_revoked() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let now = world.app.now();
    let make = async |by: &Value, body: Value| world.request("POST", "/v1/auth/tokens").by(by).json(&body).await;
    for (body, field) in [
        (json!({"name": "two\nlines"}), "name"),
        (json!({"name": " "}), "name"),
        (json!({"name": "x", "expires_at": now.plus_ms(-1)}), "expires_at"),
        (json!({"name": "x", "expires_at": now.plus_ms(366 * DAY_MS)}), "expires_at"),
    ] {
        let refused = make(&ada, body.clone()).await;
        assert_eq!((refused.code(), refused.field()), ("bad_request", field), "{body}");
    }
    let made = make(&ada, json!({"name": "backup", "expires_at": now.plus_ms(2 * DAY_MS)})).await;
    assert_eq!((made.status, made.text("name")), (StatusCode::CREATED, "backup"), "{made:?}");
    let usual = make(&ada, json!({"name": "bot"})).await;
    assert_eq!(usual.body["expires_at"], json!(now.plus_ms(90 * DAY_MS)));
    assert_eq!(
        make(&usual.body, json!({"name": "another"})).await.code(),
        "forbidden",
        "a token cannot create tokens"
    );

    let list = async || world.request("GET", "/v1/auth/tokens").by(&ada).send().await.body["items"].clone();
    let names = |items: &Value| {
        items.as_array().expect("a list").iter().map(|token| token["name"].clone()).collect::<Vec<_>>()
    };
    assert_eq!(names(&list().await), ["backup", "bot"]);
    assert!(!list().await.to_string().contains(made.text("access_token")));

    let me = async |token: &Value| world.request("GET", "/v1/users/@me").by(token).send().await;
    assert_eq!(me(&usual.body).await.text("name"), "ada");
    let revoke =
        async || world.request("DELETE", &format!("/v1/auth/tokens/{}", usual.text("id"))).by(&ada).send().await;
    assert_eq!(revoke().await.status, StatusCode::NO_CONTENT);
    assert_eq!(me(&usual.body).await.code(), "unauthorized", "from the next request on");
    let again = revoke().await;
    assert_eq!(again.code(), "not_found");
    assert!(message(&again).contains("`bot` was revoked already"), "{again:?}");

    world.clock.advance(Duration::from_secs(2 * 24 * 3_600));
    assert_eq!(me(&made.body).await.code(), "unauthorized", "it has expired");
    let ada =
        world.request("POST", "/v1/auth/login").json(&json!({"name": "ada", "password": PASSWORD})).await.body;
    assert_eq!(world.request("GET", "/v1/auth/tokens").by(&ada).send().await.body["items"], json!([]));
}

#[tokio::test]
async fn token_expiry_cannot_be_extended() {
    let world = World::new().await;
    let (root, _ada) = (world.owner("root").await, world.register("ada").await);
    let ends = world.app.now().plus_ms(60_000);
    let made =
        world.request("POST", "/v1/admin/users/ada/token").by(&root).json(&json!({"expires_at": ends})).await;
    assert_eq!(made.body["expires_in"], 60, "{made:?}");
    world.clock.advance(Duration::from_secs(40));
    let refresh =
        async |token: &str| world.request("POST", "/v1/auth/refresh").json(&json!({"refresh_token": token})).await;
    let fresh = refresh(made.text("refresh_token")).await;
    assert_eq!(fresh.body["expires_in"], 20);
    world.clock.advance(Duration::from_secs(20));
    assert_eq!(refresh(fresh.text("refresh_token")).await.code(), "unauthorized");
    let both = json!({"expires_at": ends, "ttl_ms": 1_000});
    assert_eq!(
        world.request("POST", "/v1/admin/users/ada/token").by(&root).json(&both).await.field(),
        "expires_at"
    );
}

#[tokio::test]
async fn operator_lists_and_revokes_any_token() {
    let world = World::new().await;
    let (root, ada) = (world.owner("root").await, world.register("ada").await);
    for (device, field) in [("two\nlines", "device"), ("\u{200b}", "device")] {
        let refused =
            world.request("POST", "/v1/admin/users/ada/token").by(&root).json(&json!({"device": device})).await;
        assert_eq!((refused.code(), refused.field()), ("bad_request", field), "{device:?}");
    }
    let body = json!({"device": "backup", "ttl_ms": DAY_MS});
    let token =
        world.request("POST", &format!("/v1/admin/users/{}/token", id_of(&ada))).by(&root).json(&body).await;
    world.request("POST", "/v1/auth/tokens").by(&root).json(&json!({"name": "hers"})).await;
    let list = async |query: &str| world.request("GET", &format!("/v1/admin/tokens{query}")).by(&root).send().await;
    assert_eq!(list("").await.body["items"].as_array().map(Vec::len), Some(2));
    let of_ada = list("?user=Ada").await;
    assert_eq!(of_ada.body["items"].as_array().map(Vec::len), Some(1));
    assert_eq!(of_ada.body["items"][0]["user"]["name"], "ada");
    assert_eq!(list("?user=nobody").await.code(), "not_found");
    assert_eq!(world.request("GET", "/v1/admin/tokens").by(&ada).send().await.code(), "forbidden");

    let id = of_ada.body["items"][0]["id"].as_str().expect("an id").to_owned();
    let mine = world.request("DELETE", &format!("/v1/auth/tokens/{id}")).by(&root).send().await;
    assert_eq!(mine.code(), "not_found", "it is ada's");
    let revoke = async || world.request("POST", &format!("/v1/admin/tokens/{id}/revoke")).by(&root).send().await;
    assert_eq!(revoke().await.text("name"), "backup");
    assert_eq!(world.request("GET", "/v1/users/@me").by(&token.body).send().await.code(), "unauthorized");
    assert!(message(&revoke().await).contains("revoked already"));
}

#[tokio::test]
async fn long_lived_token_reports_last_use() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let made = world.request("POST", "/v1/auth/tokens").by(&ada).json(&json!({"name": "bot"})).await;
    world.clock.advance(Duration::from_secs(60));
    let used: Timestamp = world.app.now();
    assert_eq!(world.request("GET", "/v1/users/@me").by(&made.body).send().await.status, StatusCode::OK);
    let noted = async {
        while world.request("GET", "/v1/auth/tokens").by(&ada).send().await.body["items"][0]["used_at"]
            != json!(used)
        {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(Duration::from_secs(5), noted).await.expect("the use is recorded");
}

#[tokio::test]
async fn user_lists_sessions_and_ends_all_others() {
    let world = World::new().await;
    let laptop = world.register("ada").await;
    let login = json!({"name": "ada", "password": PASSWORD});
    let phone = world.request("POST", "/v1/auth/login").at("::ffff:198.51.100.7").header("user-agent", "phone");
    let phone = phone.json(&login).await.body;
    let bot = world.request("POST", "/v1/auth/tokens").by(&laptop).json(&json!({"name": "bot"})).await.body;
    let sessions =
        async || world.request("GET", "/v1/auth/sessions").by(&laptop).send().await.body["items"].clone();
    let of = |items: &Value, device: &str| {
        items.as_array().expect("a list").iter().find(|session| session["device"] == device).expect("there").clone()
    };
    let items = sessions().await;
    assert_eq!(items.as_array().map(Vec::len), Some(3));
    let seen = of(&items, "phone");
    assert_eq!(
        (&seen["address"], &seen["current"], &seen["token"]),
        (&json!("198.51.100.7"), &json!(false), &json!(false))
    );
    assert_eq!(of(&items, "")["current"], true);
    assert_eq!(of(&items, "bot")["token"], true);

    let refresh = json!({"refresh_token": phone["refresh_token"]});
    let phone = world.request("POST", "/v1/auth/refresh").at("2001:db8::7").json(&refresh).await.body;
    assert_eq!(of(&sessions().await, "phone")["address"], "2001:db8::7");

    let ended = world.request("DELETE", "/v1/auth/sessions").by(&laptop).send().await;
    assert_eq!(ended.status, StatusCode::NO_CONTENT);
    assert!(world.signed_out.has(seen["id"].as_str().expect("an id")), "its sockets are closed");
    let me = async |token: &Value| world.request("GET", "/v1/users/@me").by(token).send().await.status.as_u16();
    assert_eq!((me(&laptop).await, me(&phone).await, me(&bot).await), (200, 401, 200));
}
