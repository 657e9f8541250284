//! Sessions: refreshed, listed, ended, and carried by cookies.

use std::time::Duration;

use axum::http::StatusCode;
use hubbub_api::testing::{PASSWORD, TestResponse, World};
use hubbub_identity::oidc::tokens::{Token, is_signed_by_one_of, keys_in};
use serde_json::{Value, json};

async fn refresh(world: &World, token: &Value) -> TestResponse {
    let body = json!({"refresh_token": token});
    world.request("POST", "/v1/auth/refresh").json(&body).await
}

async fn me(world: &World, signed_in: &Value) -> TestResponse {
    world.request("GET", "/v1/users/@me").by(signed_in).send().await
}

/// The id of the caller's session.
async fn current(world: &World, signed_in: &Value) -> String {
    let answer = world.request("GET", "/v1/auth/sessions").by(signed_in).send().await;
    let sessions = answer.body["items"].as_array().expect("a list").clone();
    let current = sessions.into_iter().find(|session| session["current"] == true);
    let current = current.expect("the current session is listed");
    current["id"].as_str().expect("an id").to_owned()
}

#[tokio::test]
async fn device_name_keeps_user_agent_up_to_limit() {
    let edge = "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 \
                Safari/537.36 Edg/140.0.0.0";
    let world = World::new().await;
    world.register("ada").await;
    for (agent, kept) in [(edge, edge.len()), (&"x".repeat(5_000), 256)] {
        let login = json!({"name": "ada", "password": PASSWORD});
        let signed_in = world.request("POST", "/v1/auth/login").header("user-agent", agent).json(&login).await.body;
        let sessions = world.request("GET", "/v1/auth/sessions").by(&signed_in).send().await;
        assert_eq!(sessions.body["items"][0]["device"], json!(agent[..kept]));
    }
}

#[tokio::test]
async fn refresh_token_rotates_on_use() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let sid = current(&world, &ada).await;
    world.clock.advance(Duration::from_secs(800));
    let one = refresh(&world, &ada["refresh_token"]).await;
    assert_eq!(one.status, StatusCode::OK);
    assert_ne!(one.body["refresh_token"], ada["refresh_token"]);
    assert_ne!(one.body["access_token"], ada["access_token"]);
    assert_eq!(current(&world, &one.body).await, sid, "it is the same session");
    world.clock.advance(Duration::from_secs(800));
    assert_eq!(me(&world, &ada).await.code(), "unauthorized", "the first has expired");
    let two = refresh(&world, &one.body["refresh_token"]).await;
    assert_eq!(two.status, StatusCode::OK);
    assert_eq!(me(&world, &two.body).await.status, StatusCode::OK);
}

#[tokio::test]
async fn refresh_retry_within_30_seconds_gets_same_response() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    world.clock.advance(Duration::from_secs(1));
    let first = refresh(&world, &ada["refresh_token"]).await;
    world.clock.advance(Duration::from_secs(30));
    let repeat = refresh(&world, &ada["refresh_token"]).await;
    assert_eq!(repeat.status, StatusCode::OK);
    assert_eq!(repeat.body, first.body);
    let elsewhere = world.restarted().await;
    let repeat = refresh(&elsewhere, &ada["refresh_token"]).await;
    assert_eq!(repeat.body, first.body, "on any node, and after a restart");
    assert_eq!(refresh(&world, &first.body["refresh_token"]).await.status, StatusCode::OK);
}

#[tokio::test]
async fn concurrent_refreshes_get_same_response() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let (one, two) = tokio::join!(refresh(&world, &ada["refresh_token"]), refresh(&world, &ada["refresh_token"]),);
    assert_eq!(one.status, StatusCode::OK);
    assert_eq!(one.body, two.body);
}

#[tokio::test]
async fn late_refresh_token_reuse_signs_device_out() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let sid = current(&world, &ada).await;
    let one = refresh(&world, &ada["refresh_token"]).await.body;
    world.clock.advance(Duration::from_millis(30_001));
    assert_eq!(me(&world, &one).await.status, StatusCode::OK);
    let thief = refresh(&world, &ada["refresh_token"]).await;
    assert_eq!((thief.status, thief.code()), (StatusCode::UNAUTHORIZED, "unauthorized"));
    assert_eq!(me(&world, &one).await.code(), "unauthorized");
    assert_eq!(refresh(&world, &one["refresh_token"]).await.code(), "unauthorized");
    assert!(world.signed_out.has(&sid), "its sockets are closed");
}

#[tokio::test]
async fn token_two_generations_old_signs_the_device_out_at_once() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let one = refresh(&world, &ada["refresh_token"]).await.body;
    let two = refresh(&world, &one["refresh_token"]).await.body;
    assert_eq!(refresh(&world, &ada["refresh_token"]).await.code(), "unauthorized");
    assert_eq!(refresh(&world, &two["refresh_token"]).await.code(), "unauthorized");
}

#[tokio::test]
async fn forged_refresh_token_ends_no_session() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let real = ada["refresh_token"].as_str().expect("a token");
    let (sid, secret) = real.split_once('.').expect("two parts");
    let forged = format!("{sid}.{}", secret.chars().rev().collect::<String>());
    for made_up in ["", "x", &forged, &format!("0000000000000.{secret}")] {
        let answer = refresh(&world, &json!(made_up)).await;
        assert_eq!(answer.code(), "unauthorized", "{made_up}");
    }
    let nothing = world.request("POST", "/v1/auth/refresh").send().await;
    assert_eq!((nothing.code(), nothing.field()), ("bad_request", "refresh_token"));
    assert_eq!(refresh(&world, &ada["refresh_token"]).await.status, StatusCode::OK);
}

#[tokio::test]
async fn refresh_token_lasts_30_days_from_its_last_use() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let day = Duration::from_secs(24 * 3_600);
    world.clock.advance(day * 29);
    let one = refresh(&world, &ada["refresh_token"]).await;
    assert_eq!(one.status, StatusCode::OK);
    world.clock.advance(day * 29);
    let two = refresh(&world, &one.body["refresh_token"]).await;
    assert_eq!(two.status, StatusCode::OK, "signing keys have been replaced meanwhile");
    assert_eq!(me(&world, &two.body).await.status, StatusCode::OK);
    world.clock.advance(day * 30);
    assert_eq!(refresh(&world, &two.body["refresh_token"]).await.code(), "unauthorized");
}

#[tokio::test]
async fn logout_ends_only_current_session_immediately() {
    let world = World::new().await;
    let laptop = world.register("ada").await;
    let body = json!({"name": "ada", "password": PASSWORD});
    let phone = world.request("POST", "/v1/auth/login").json(&body).await.body;
    let sid = current(&world, &laptop).await;
    assert_eq!(me(&world, &laptop).await.status, StatusCode::OK);
    let answer = world.request("POST", "/v1/auth/logout").by(&laptop).send().await;
    assert_eq!((answer.status, &answer.body), (StatusCode::NO_CONTENT, &Value::Null));
    assert_eq!(me(&world, &laptop).await.code(), "unauthorized");
    assert_eq!(refresh(&world, &laptop["refresh_token"]).await.code(), "unauthorized");
    assert!(world.signed_out.has(&sid));
    assert_eq!(me(&world, &phone).await.status, StatusCode::OK);
    let elsewhere = world.restarted().await;
    assert_eq!(me(&elsewhere, &laptop).await.code(), "unauthorized", "a restart forgets nothing");
    assert_eq!(me(&elsewhere, &phone).await.status, StatusCode::OK);
}

#[tokio::test]
async fn users_list_and_sign_out_only_own_devices() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let bob = world.register("bob").await;
    let body = json!({"name": "ada", "password": PASSWORD});
    world.clock.advance(Duration::from_secs(1));
    let login = world.request("POST", "/v1/auth/login").header("user-agent", "Phone/1");
    let phone = login.json(&body).await.body;
    let list = world.request("GET", "/v1/auth/sessions").by(&ada).send().await;
    let items = list.body["items"].as_array().expect("a list");
    assert_eq!(items.len(), 2);
    assert_eq!(list.body["next"], Value::Null);
    assert_eq!((&items[0]["device"], &items[0]["current"]), (&json!("Phone/1"), &json!(false)));
    assert_eq!(items[1]["current"], true);
    let id = items[0]["id"].as_str().expect("an id");
    let path = format!("/v1/auth/sessions/{id}");
    let by_bob = world.request("DELETE", &path).by(&bob).send().await;
    assert_eq!((by_bob.status, by_bob.code()), (StatusCode::NOT_FOUND, "not_found"));
    assert_eq!(me(&world, &phone).await.status, StatusCode::OK);
    let by_ada = world.request("DELETE", &path).by(&ada).send().await;
    assert_eq!(by_ada.status, StatusCode::NO_CONTENT);
    assert_eq!(me(&world, &phone).await.code(), "unauthorized");
    assert!(world.signed_out.has(id));
    let again = world.request("DELETE", &path).by(&ada).send().await;
    assert_eq!(again.code(), "not_found");
    let nonsense = world.request("DELETE", "/v1/auth/sessions/x").by(&ada).send().await;
    assert_eq!(nonsense.code(), "not_found");
}

#[tokio::test]
async fn requests_without_valid_token_are_refused() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let token = ada["access_token"].as_str().expect("a token");
    let bad = ["", "Bearer", "Bearer ", "Basic YTpi", "Bearer x.y.z", &format!("Bearer {token}x"), token];
    for value in bad {
        let answer = world.request("GET", "/v1/users/@me").header("authorization", value).send().await;
        assert_eq!((answer.status, answer.code()), (StatusCode::UNAUTHORIZED, "unauthorized"), "{value}");
        assert_eq!(answer.header("www-authenticate"), "Bearer");
    }
    let lower = world.request("GET", "/v1/users/@me");
    let lower = lower.header("authorization", &format!("bearer {token}")).send().await;
    assert_eq!(lower.status, StatusCode::OK, "schemes have no case");
    world.clock.advance(Duration::from_secs(900));
    assert_eq!(me(&world, &ada).await.code(), "unauthorized");
}

#[tokio::test]
async fn cookie_sign_in_is_csrf_protected() {
    let world = World::new().await;
    world.register("ada").await;
    let body = json!({"name": "ada", "password": PASSWORD});
    let login = world.request("POST", "/v1/auth/login").header("x-csrf", "1").json(&body).await;
    assert_eq!(login.text("refresh_token"), "", "no script of the page holds it");
    let access = login.cookie("hubbub_access").expect("a cookie");
    let refresh = login.cookie("hubbub_refresh").expect("a cookie");
    let cookies = format!("hubbub_access={access}; hubbub_refresh={refresh}");
    let request = |method: &str, path: &str| world.request(method, path).header("cookie", &cookies);
    let read = request("GET", "/v1/users/@me").send().await;
    assert_eq!(read.status, StatusCode::OK);
    for path in ["/v1/auth/logout", "/v1/auth/refresh"] {
        let forged = request("POST", path).send().await;
        assert_eq!((forged.status, forged.code()), (StatusCode::FORBIDDEN, "forbidden"), "{path}");
    }
    let fresh = request("POST", "/v1/auth/refresh").header("x-csrf", "1").send().await;
    assert_eq!(fresh.status, StatusCode::OK);
    assert_ne!(fresh.cookie("hubbub_refresh"), Some(refresh));
    let out = request("POST", "/v1/auth/logout").header("x-csrf", "1").send().await;
    assert_eq!(out.status, StatusCode::NO_CONTENT);
    assert_eq!(out.cookie("hubbub_access").as_deref(), Some(""));
}

#[tokio::test]
async fn cookie_check_never_returns_error() {
    let world = World::new().await;
    for (cookies, has) in [("other=1", false), ("hubbub_refresh=", false), ("other=1; hubbub_refresh=r", true)] {
        let answer = world.request("GET", "/v1/auth/cookie").header("cookie", cookies).send().await;
        assert_eq!((answer.status, answer.body), (StatusCode::OK, json!(has)), "{cookies}");
    }
}

#[tokio::test]
async fn published_keys_verify_our_tokens() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let token = ada["access_token"].as_str().expect("a token");
    let jwks = world.request("GET", "/v1/.well-known/jwks.json").send().await;
    assert_eq!(jwks.status, StatusCode::OK);
    let jwt = Token::read(token).expect("a JWT");
    assert!(is_signed_by_one_of(&jwt, &keys_in(&jwks.body)));
    let claims = jwt.all_claims();
    assert_eq!(claims["aud"], "hubbub");
    assert_eq!(claims["sub"], ada["user"]["id"]);
    assert_eq!(claims["exp"].as_i64().expect("exp") - claims["iat"].as_i64().expect("iat"), 900);
}
