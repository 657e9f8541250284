//! Registering, signing in, and setting an installation up.

use std::time::Duration;

use axum::http::StatusCode;
use hubbub_api::testing::{PASSWORD, World};
use hubbub_base::config::values::Registration;
use hubbub_storage::{InviteStore as _, mem::AppendFault};
use serde_json::{Value, json};

#[tokio::test]
async fn registration_signs_in() {
    let world = World::new().await;
    let body = json!({"name": "ada", "password": PASSWORD, "display": " Ada L. ", "email": "a@b.c"});
    let answer = world.request("POST", "/v1/auth/register").json(&body).await;
    assert_eq!(answer.status, StatusCode::CREATED);
    assert_eq!(answer.body["user"]["name"], "ada");
    assert_eq!(answer.body["user"]["display"], "Ada L.");
    assert_eq!(answer.body["user"]["avatar"], json!(null));
    assert!(answer.body["user"].get("email").is_none(), "others see no mail address");
    assert_eq!(answer.body["expires_in"], 900);
    let me = world.request("GET", "/v1/users/@me").by(&answer.body).send().await;
    assert_eq!(me.status, StatusCode::OK);
    assert_eq!(me.text("email"), "a@b.c");
    assert_eq!(me.body["owner"], false);
}

#[tokio::test]
async fn invalid_registration_error_names_field() {
    let world = World::with(Registration::Open, false).await;
    let cases = [
        (json!({"name": "Ada", "password": PASSWORD}), "name"),
        (json!({"name": "ab", "password": PASSWORD}), "name"),
        (json!({"name": "ada", "password": "123456789"}), "password"),
        (json!({"name": "ada", "password": "x".repeat(257)}), "password"),
        (json!({"name": "ada", "password": PASSWORD, "email": "nobody"}), "email"),
        (json!({"name": "ada", "password": PASSWORD, "display": " "}), "display"),
        (json!({"name": "ada", "password": PASSWORD, "owner": true}), "owner"),
    ];
    for (body, field) in cases {
        let answer = world.request("POST", "/v1/auth/register").json(&body).await;
        assert_eq!(answer.status, StatusCode::BAD_REQUEST, "{body}");
        assert_eq!((answer.code(), answer.field()), ("bad_request", field));
    }
}

#[tokio::test]
async fn taken_name_is_a_conflict() {
    let world = World::new().await;
    world.register("ada").await;
    let body = json!({"name": "ada", "password": "somebody else's"});
    let answer = world.request("POST", "/v1/auth/register").json(&body).await;
    assert_eq!((answer.status, answer.code()), (StatusCode::CONFLICT, "conflict"));
}

#[tokio::test]
async fn s19_wrong_name_and_wrong_password_get_same_response() {
    let world = World::new().await;
    world.register("ada").await;
    let login = |name: &str, password: &str| {
        let body = json!({"name": name, "password": password});
        let request = world.request("POST", "/v1/auth/login");
        async move { request.json(&body).await }
    };
    let wrong_password = login("ada", "wrong horse battery").await;
    let wrong_name = login("nobody", PASSWORD).await;
    let nonsense = login("\u{0}/../", "").await;
    for answer in [&wrong_password, &wrong_name, &nonsense] {
        assert_eq!((answer.status, answer.code()), (StatusCode::UNAUTHORIZED, "unauthorized"));
        assert_eq!(answer.body, wrong_password.body);
    }
    let right = login("ADA", PASSWORD).await;
    assert_eq!(right.status, StatusCode::OK, "case does not matter when signing in");
    assert_eq!(right.body["user"]["name"], "ada");
}

#[tokio::test]
async fn registration_can_be_closed_or_invite_only() {
    let body = json!({"name": "ada", "password": PASSWORD});
    for mode in [Registration::Closed, Registration::Invite] {
        let world = World::with(mode, true).await;
        let answer = world.request("POST", "/v1/auth/register").json(&body).await;
        assert_eq!(answer.status, StatusCode::FORBIDDEN, "{mode:?}");
        assert_eq!(answer.code(), "registration_closed");
        let made_up = json!({"name": "ada", "password": PASSWORD, "invite": "made-up"});
        let answer = world.request("POST", "/v1/auth/register").json(&made_up).await;
        assert_eq!(answer.code(), "registration_closed", "{mode:?}");
    }
}

/// Creates a community and an invite to it. Returns the community's id and the invite code.
async fn invite(world: &World, owner: &Value, max_uses: u32) -> (String, String) {
    let club = world.request("POST", "/v1/communities").by(owner).json(&json!({"name": "club"})).await;
    let id = club.text("id").to_owned();
    let path = format!("/v1/communities/{id}/invites");
    let invite = world.request("POST", &path).by(owner).json(&json!({"max_uses": max_uses})).await;
    assert_eq!(invite.status, StatusCode::CREATED, "{:?}", invite.body);
    (id, invite.text("code").to_owned())
}

#[tokio::test]
async fn invite_registers_and_joins_up_to_max_uses() {
    let world = World::with(Registration::Invite, true).await;
    let owner = world.owner("root").await;
    let (community, code) = invite(&world, &owner, 1).await;
    let register = |name: &str| {
        let body = json!({"name": name, "password": "another long one", "invite": code});
        let request = world.request("POST", "/v1/auth/register");
        async move { request.json(&body).await }
    };
    let taken = register("root").await;
    assert_eq!(taken.code(), "conflict", "a taken name does not use the invite up");
    let ada = register("ada").await;
    assert_eq!(ada.status, StatusCode::CREATED, "{:?}", ada.body);
    let seen = world.request("GET", &format!("/v1/communities/{community}")).by(&ada.body).send().await;
    assert_eq!(seen.body["member_count"], 2, "the invite joins its community");
    let late = register("bob").await;
    assert_eq!((late.code(), late.field()), ("registration_closed", "invite"));
}

#[tokio::test]
async fn failed_registration_leaves_invite_unused() {
    let world = World::with(Registration::Invite, false).await;
    let owner = world.owner("root").await;
    let (_, code) = invite(&world, &owner, 2).await;
    let uses = async || world.store.invite(&code).await.expect("a read").expect("an invite").uses;
    let register = |name: &str, password: &str| {
        let body = json!({"name": name, "password": password, "invite": code});
        let request = world.request("POST", "/v1/auth/register");
        async move { request.json(&body).await }
    };
    let (one, other) = tokio::join!(register("ada", PASSWORD), register("ada", "another long one"));
    let mut statuses = [one.status, other.status];
    statuses.sort();
    assert_eq!(statuses, [StatusCode::CREATED, StatusCode::CONFLICT], "one name, asked for twice at once");
    assert_eq!(uses().await, 1);

    world.store.faults().next_append(AppendFault::TakenOver);
    let lost = register("bob", PASSWORD).await;
    assert_eq!((lost.status, lost.code()), (StatusCode::SERVICE_UNAVAILABLE, "unavailable"));
    assert_eq!(uses().await, 1, "bob has an account and is in no community");
    let login = world.request("POST", "/v1/auth/login").json(&json!({"name": "bob", "password": PASSWORD})).await;
    let joined = world.request("POST", &format!("/v1/invites/{code}")).by(&login.body).send().await;
    assert_eq!(joined.status, StatusCode::OK, "{:?}", joined.body);
    assert_eq!(uses().await, 2);
}

#[tokio::test]
async fn setup_token_creates_only_one_owner() {
    let world = World::with(Registration::Closed, true).await;
    let token = world.app.auth.setup_token().await.expect("the store works");
    let token = token.expect("there is no owner yet");
    let again = world.restarted().await.app.auth.setup_token().await;
    assert_eq!(again.expect("the store works").as_deref(), Some(token.as_str()));
    let set_up = |token: &str, name: &str, password: &str| {
        let body = json!({"token": token, "name": name, "password": password});
        let request = world.request("POST", "/v1/setup");
        async move { request.json(&body).await }
    };
    for wrong in ["", "wrong", &token[1..]] {
        let answer = set_up(wrong, "root", PASSWORD).await;
        assert_eq!((answer.status, answer.code()), (StatusCode::UNAUTHORIZED, "unauthorized"));
    }
    assert_eq!(set_up(&token, "root", "short").await.field(), "password");
    let (one, two) = tokio::join!(set_up(&token, "root", PASSWORD), set_up(&token, "rival", PASSWORD));
    let made = [&one, &two].map(|answer| answer.status == StatusCode::CREATED);
    assert!(made[0] ^ made[1], "one owner: {:?} {:?}", one.body, two.body);
    let me = if made[0] { &one.body } else { &two.body };
    let me = world.request("GET", "/v1/users/@me").by(me).send().await;
    assert_eq!(me.body["owner"], true);
    assert_eq!(set_up(&token, "third", PASSWORD).await.code(), "unauthorized");
    let later = world.restarted().await.app.auth.setup_token().await;
    assert_eq!(later.expect("the store works"), None);
}

#[tokio::test]
async fn failed_setup_can_be_retried() {
    let world = World::with(Registration::Open, true).await;
    world.register("root").await;
    let token = world.app.auth.setup_token().await.expect("the store works");
    let token = token.expect("there is no owner yet");
    let body = json!({"token": token, "name": "root", "password": PASSWORD});
    let answer = world.request("POST", "/v1/setup").json(&body).await;
    assert_eq!(answer.code(), "conflict");
    let body = json!({"token": token, "name": "root2", "password": PASSWORD});
    let answer = world.request("POST", "/v1/setup").json(&body).await;
    assert_eq!(answer.status, StatusCode::CREATED);
}

#[tokio::test]
async fn password_guessing_is_rate_limited() {
    let world = World::new().await;
    world.register("ada").await;
    let guess = |address: &str| {
        let request = world.request("POST", "/v1/auth/login").at(address);
        async move { request.json(&json!({"name": "ada", "password": "wrong"})).await }
    };
    for left in (0..10).rev() {
        let answer = guess("192.0.2.7").await;
        assert_eq!(answer.status, StatusCode::UNAUTHORIZED);
        assert_eq!(answer.header("ratelimit-limit"), "10");
        assert_eq!(answer.header("ratelimit-remaining"), left.to_string());
    }
    let answer = guess("192.0.2.7").await;
    assert_eq!((answer.status, answer.code()), (StatusCode::TOO_MANY_REQUESTS, "rate_limited"));
    assert_eq!(answer.body["error"]["retryable"], true);
    assert_eq!(answer.body["error"]["retry_after_ms"], 6_000);
    assert_eq!(answer.header("retry-after"), "6");
    assert_eq!(answer.header("ratelimit-remaining"), "0");
    assert_eq!(answer.header("ratelimit-reset"), "60");
    assert_eq!(guess("192.0.2.8").await.status, StatusCode::UNAUTHORIZED, "others are not");
    world.clock.advance(Duration::from_secs(6));
    assert_eq!(guess("192.0.2.7").await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn disabled_rate_limits_send_no_headers() {
    let world = World::with(Registration::Open, false).await;
    let body = json!({"name": "nobody", "password": "wrong"});
    for _ in 0..12 {
        let answer = world.request("POST", "/v1/auth/login").json(&body).await;
        assert_eq!(answer.status, StatusCode::UNAUTHORIZED);
        assert_eq!(answer.header("ratelimit-limit"), "");
    }
}
