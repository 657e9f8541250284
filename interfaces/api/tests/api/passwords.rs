//! Password resets, and registration retries after a lost response.

use std::time::Duration;

use axum::http::StatusCode;
use hubbub_api::testing::{PASSWORD, TestResponse, World, logged};
use serde_json::{Value, json};

const NEXT: &str = "another long one";

async fn login(world: &World, password: &str) -> TestResponse {
    world.request("POST", "/v1/auth/login").json(&json!({"name": "ada", "password": password})).await
}

async fn reset(world: &World, root: &Value, body: Value) -> TestResponse {
    let answer = world.request("POST", "/v1/admin/users/ada/reset-password").by(root).json(&body).await;
    if let Some(once) = answer.body["one_time_password"].as_str() {
        logged::plant("password", once);
    }
    answer
}

#[tokio::test]
async fn one_time_password_only_allows_password_change() {
    let world = World::new().await;
    let (root, ada) = (world.owner("root").await, world.register("ada").await);
    let answer = reset(&world, &root, json!({})).await;
    let once = answer.text("one_time_password");
    assert_eq!(answer.text("path"), format!("/reset#ada:{once}"));
    let me = world.request("GET", "/v1/users/@me").by(&ada).send().await;
    assert_eq!(me.code(), "unauthorized", "her sessions end");
    assert_eq!(login(&world, PASSWORD).await.code(), "unauthorized");
    let refused = login(&world, once).await;
    assert_eq!((refused.status, refused.code()), (StatusCode::FORBIDDEN, "password_change_required"));

    let choose = async |password: &str, next: &str| {
        let body = json!({"name": "Ada", "password": password, "new_password": next});
        world.request("POST", "/v1/auth/password").json(&body).await
    };
    assert_eq!(choose("wrong horse battery", NEXT).await.code(), "unauthorized");
    for (next, code) in [("short", "bad_request"), (once, "bad_request")] {
        let refused = choose(once, next).await;
        assert_eq!((refused.code(), refused.field()), (code, "new_password"));
    }
    let signed_in = choose(once, NEXT).await;
    assert_eq!(signed_in.status, StatusCode::OK, "{signed_in:?}");
    assert_eq!(world.request("GET", "/v1/users/@me").by(&signed_in.body).send().await.text("name"), "ada");
    assert_eq!(choose(once, "a third long one").await.code(), "unauthorized", "it is single-use");
    assert_eq!(login(&world, NEXT).await.status, StatusCode::OK);
}

#[tokio::test]
async fn one_time_password_expires_after_day_or_replacement() {
    let world = World::new().await;
    let (root, _ada) = (world.owner("root").await, world.register("ada").await);
    let first = reset(&world, &root, json!({})).await;
    let second = reset(&world, &root, json!({})).await;
    assert_eq!(login(&world, first.text("one_time_password")).await.code(), "unauthorized");
    assert_eq!(login(&world, second.text("one_time_password")).await.code(), "password_change_required");
    world.clock.advance(Duration::from_secs(24 * 3_600));
    assert_eq!(login(&world, second.text("one_time_password")).await.code(), "unauthorized");
}

#[tokio::test]
async fn operator_sets_permanent_password() {
    let world = World::new().await;
    let (root, _ada) = (world.owner("root").await, world.register("ada").await);
    let short = reset(&world, &root, json!({"password": "short"})).await;
    assert_eq!((short.code(), short.field()), ("bad_request", "password"));
    assert_eq!(login(&world, PASSWORD).await.status, StatusCode::OK, "nothing was changed");
    reset(&world, &root, json!({})).await;
    let given = reset(&world, &root, json!({"password": NEXT})).await;
    assert_eq!((given.status, &given.body["one_time_password"]), (StatusCode::OK, &Value::Null));
    assert_eq!(login(&world, NEXT).await.status, StatusCode::OK);
    let ada = login(&world, NEXT).await.body;
    let forbidden = world.request("POST", "/v1/admin/users/root/reset-password").by(&ada).send().await;
    assert_eq!(forbidden.code(), "forbidden");
}

#[tokio::test]
async fn registration_retry_succeeds_after_lost_response() {
    let world = World::new().await;
    let register = async |password: &str| {
        let body = json!({"name": "ada", "password": password});
        world.request("POST", "/v1/auth/register").json(&body).await
    };
    let first = register(PASSWORD).await;
    let again = register(PASSWORD).await;
    assert_eq!((again.status, &again.body["user"]), (StatusCode::CREATED, &first.body["user"]), "{again:?}");
    assert_eq!(world.request("GET", "/v1/users/@me").by(&again.body).send().await.text("name"), "ada");
    let stranger = register("wrong horse battery").await;
    assert_eq!((stranger.code(), stranger.field()), ("conflict", "name"));
    for _ in 0..12 {
        assert_eq!(register("wrong horse battery").await.code(), "conflict", "whatever is guessed");
    }
    assert_eq!(register(PASSWORD).await.code(), "conflict", "guesses count as those of a sign-in");
    world.clock.advance(Duration::from_secs(11 * 60));
    assert_eq!(register(PASSWORD).await.code(), "conflict", "she has an account and signs in to it");
}

#[tokio::test]
async fn setup_retry_succeeds_for_same_user() {
    let world = World::new().await;
    let token = world.app.auth.setup_token().await.expect("the store works").expect("there is no owner");
    let set_up = async |password: &str| {
        let body = json!({"token": token, "name": "root", "password": password});
        world.request("POST", "/v1/setup").json(&body).await
    };
    let first = set_up(PASSWORD).await;
    assert_eq!(set_up(PASSWORD).await.body["user"], first.body["user"]);
    assert_eq!(set_up(NEXT).await.code(), "conflict");
}

#[tokio::test]
async fn password_change_can_keep_other_sessions() {
    let world = World::new().await;
    let (laptop, phone) = (world.register("ada").await, login(&world, PASSWORD).await.body);
    let body = json!({"password": NEXT, "current_password": PASSWORD, "keep_sessions": true});
    assert_eq!(world.request("PATCH", "/v1/users/@me").by(&laptop).json(&body).await.status, StatusCode::OK);
    assert_eq!(world.request("GET", "/v1/users/@me").by(&phone).send().await.status, StatusCode::OK);
}

#[tokio::test]
async fn only_one_time_passwords_are_normalised() {
    let world = World::configured(hubbub_base::config::NodeConfig::default()).await;
    let (root, _ada) = (world.owner("root").await, world.register("ada").await);
    let once = reset(&world, &root, json!({})).await.text("one_time_password").to_owned();
    for typed in [once.to_uppercase(), once.replace('-', ""), once.replace('-', " \u{2013} ") + " "] {
        assert_eq!(login(&world, &typed).await.code(), "password_change_required", "{typed}");
    }
    for (next, status) in [(once.as_str(), 400), ("abcd-efgh-2345-6789", 200)] {
        let body = json!({"name": "ada", "password": once.to_uppercase(), "new_password": next});
        assert_eq!(world.request("POST", "/v1/auth/password").json(&body).await.status, status);
    }
    assert_eq!(login(&world, "ABCD-EFGH-2345-6789").await.code(), "unauthorized");
}
