//! One's own account and those of others.

use axum::http::StatusCode;
use hubbub_api::testing::{PASSWORD, World};
use serde_json::json;

#[tokio::test]
async fn signed_in_users_see_public_account_fields() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let bob = world.register("bob").await;
    let path = format!("/v1/users/{}", ada["user"]["id"].as_str().expect("an id"));
    let seen = world.request("GET", &path).by(&bob).send().await;
    assert_eq!(seen.status, StatusCode::OK);
    assert_eq!(seen.body, ada["user"]);
    assert_eq!(world.request("GET", &path).send().await.code(), "unauthorized");
    for nobody in ["0000000000000", "x", "@you"] {
        let answer = world.request("GET", &format!("/v1/users/{nobody}")).by(&bob).send().await;
        assert_eq!((answer.status, answer.code()), (StatusCode::NOT_FOUND, "not_found"), "{nobody}");
    }
}

#[tokio::test]
async fn several_accounts_are_read_at_once() {
    let world = World::new().await;
    let (ada, bob) = (world.register("ada").await, world.register("bob").await);
    let id = |signed_in: &serde_json::Value| signed_in["user"]["id"].as_str().expect("an id").to_owned();
    let read = async |ids: &str| world.request("GET", &format!("/v1/users?ids={ids}")).by(&bob).send().await;
    let found = read(&format!("{},0000000000000,{}", id(&ada), id(&bob))).await;
    let found = found.body["items"].as_array().expect("a list").clone();
    assert!(found.len() == 2 && found.contains(&ada["user"]) && found.contains(&bob["user"]), "{found:?}");
    for wrong in ["", "x", &vec![id(&ada); 101].join(",")] {
        assert_eq!(read(wrong).await.field(), "ids", "{wrong:.30}");
    }
}

/// Regression: a five-second database stall made the command that creates the owner fail.
#[tokio::test]
async fn account_creation_survives_brief_store_outage() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let faults = world.store.faults();
    faults.fail_writes(true);
    let making = world.request("POST", "/v1/admin/users").by(&root);
    let body = json!({"name": "ada"});
    let back = async {
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        faults.fail_writes(false);
    };
    let (made, ()) = tokio::join!(making.json(&body), back);
    assert_eq!((made.status, made.text("name")), (StatusCode::CREATED, "ada"), "{made:?}");
}

/// Regression: some HTTP clients percent-encode `@`, which returned `not_found`.
#[tokio::test]
async fn percent_encoded_path_matches_same_route() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    for path in ["/v1/users/%40me", "/v1/users/%40%6De", "/%761/users/@me?x=%40"] {
        let me = world.request("GET", path).by(&ada).send().await;
        assert_eq!((me.status, &me.body["id"]), (StatusCode::OK, &ada["user"]["id"]), "{path}");
    }
    let escaped = world.request("GET", "/v1/users%2F@me").by(&ada).send().await;
    assert_eq!(escaped.status, StatusCode::NOT_FOUND, "an escaped slash divides nothing");
}

#[tokio::test]
async fn own_account_is_updated_per_field() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let patch = || world.request("PATCH", "/v1/users/@me").by(&ada);
    let answer = patch().json(&json!({"display": "Ada"})).await;
    assert_eq!((answer.status, answer.text("display")), (StatusCode::OK, "Ada"));
    let answer = patch().json(&json!({"email": "ada@example.org"})).await;
    assert_eq!((answer.text("display"), answer.text("email")), ("Ada", "ada@example.org"));
    let answer = patch().json(&json!({"email": ""})).await;
    assert_eq!(answer.body["email"], json!(null));
    let cases = [
        (json!({"display": ""}), "display"),
        (json!({"email": "x"}), "email"),
        (json!({"name": "eve"}), "name"),
        (json!({"owner": true}), "owner"),
        (json!({"password": "short", "current_password": PASSWORD}), "password"),
        (json!({"password": "another long one"}), "current_password"),
    ];
    for (body, field) in cases {
        let answer = patch().json(&body).await;
        assert_eq!((answer.code(), answer.field()), ("bad_request", field), "{body}");
    }
    let me = world.request("GET", "/v1/users/@me").by(&ada).send().await;
    assert_eq!((me.text("name"), me.text("display")), ("ada", "Ada"));
}

#[tokio::test]
async fn password_change_needs_old_password_and_ends_other_sessions() {
    let world = World::new().await;
    let laptop = world.register("ada").await;
    let login = |password: &str| {
        let body = json!({"name": "ada", "password": password});
        let request = world.request("POST", "/v1/auth/login");
        async move { request.json(&body).await }
    };
    let phone = login(PASSWORD).await.body;
    let change = |current: &str| {
        let body = json!({"password": "another long one", "current_password": current});
        let request = world.request("PATCH", "/v1/users/@me").by(&laptop);
        async move { request.json(&body).await }
    };
    let wrong = change("wrong horse battery").await;
    assert_eq!((wrong.code(), wrong.field()), ("forbidden", "current_password"));
    assert_eq!(login(PASSWORD).await.status, StatusCode::OK);
    assert_eq!(change(PASSWORD).await.status, StatusCode::OK);
    let of_phone = world.request("GET", "/v1/users/@me").by(&phone).send().await;
    assert_eq!(of_phone.code(), "unauthorized");
    let of_laptop = world.request("GET", "/v1/users/@me").by(&laptop).send().await;
    assert_eq!(of_laptop.status, StatusCode::OK);
    assert_eq!(login(PASSWORD).await.code(), "unauthorized");
    assert_eq!(login("another long one").await.status, StatusCode::OK);
}

#[tokio::test]
async fn per_user_rate_limit_sets_headers() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let bob = world.register("bob").await;
    let request = |who| world.request("GET", "/v1/users/@me").by(who).send();
    let first = request(&ada).await;
    assert_eq!(first.header("ratelimit-limit"), "600");
    assert_eq!(first.header("ratelimit-remaining"), "599");
    for _ in 0..599 {
        assert_eq!(request(&ada).await.status, StatusCode::OK);
    }
    let over = request(&ada).await;
    assert_eq!((over.status, over.code()), (StatusCode::TOO_MANY_REQUESTS, "rate_limited"));
    assert_eq!(over.header("retry-after"), "1");
    assert_eq!(request(&bob).await.status, StatusCode::OK);
}
