//! Key rotation, and refresh retries after a lost response.

use std::time::Duration;

use hubbub_api::testing::{TestResponse, World};
use hubbub_identity::auth::token;
use serde_json::{Value, json};

async fn status(world: &World, who: &Value) -> u16 {
    world.request("GET", "/v1/users/@me").by(who).send().await.status.as_u16()
}

async fn renew(world: &World, who: &Value, key: &str) -> TestResponse {
    world
        .request("POST", "/v1/auth/refresh")
        .header("idempotency-key", key)
        .json(&json!({"refresh_token": who["refresh_token"]}))
        .await
}

#[tokio::test]
async fn rotation_keeps_sessions_and_revocation_ends_only_access_tokens() {
    let world = World::new().await;
    let (owner, other_node) = (world.owner("olga").await, world.restarted().await);
    let program = world.request("POST", "/v1/auth/tokens").by(&owner).json(&json!({"name": "script"})).await.body;
    let rotate = async |revoke: bool| {
        world.request("POST", "/v1/admin/keys/rotate").by(&owner).json(&json!({"revoke": revoke})).await
    };

    let (first, second) = (rotate(false).await, rotate(false).await);
    assert_ne!(first.text("kid"), second.text("kid"));
    let renewed = renew(&world, &owner, "").await.body;
    assert_eq!(
        token::key_id(renewed["access_token"].as_str().expect("a token")).as_deref(),
        Some(second.text("kid"))
    );
    for node in [&world, &other_node] {
        assert_eq!(
            [status(node, &renewed).await, status(node, &owner).await, status(node, &program).await],
            [200; 3]
        );
    }

    assert_eq!(rotate(true).await.status, 200);
    assert_eq!([status(&world, &renewed).await, status(&world, &program).await], [401; 2]);
    assert_eq!(status(&world, &renew(&world, &renewed, "").await.body).await, 200);
}

#[tokio::test]
async fn late_refresh_retry_needs_idempotency_key() {
    const KEY: &str = "0123456789abcdef";
    let world = World::new().await;
    let ada = world.register("ada").await;
    let lost = renew(&world, &ada, KEY).await;
    world.clock.advance(Duration::from_secs(8 * 3_600));

    let repeated = renew(&world, &ada, KEY).await;
    assert_eq!(
        (repeated.text("refresh_token"), status(&world, &repeated.body).await),
        (lost.text("refresh_token"), 200)
    );
    assert_eq!(renew(&world, &ada, "the key of a thief").await.status, 401);
    assert_eq!(status(&world, &repeated.body).await, 401, "the token family is revoked");
}

#[tokio::test]
async fn key_revocation_unlists_tokens_and_is_logged_distinctly() {
    let world = World::new().await;
    let mut owner = world.owner("olga").await;
    world.request("POST", "/v1/auth/tokens").by(&owner).json(&json!({"name": "script"})).await;
    for (revoke, listed, action) in [(false, 1, "keys.rotated"), (true, 0, "keys.revoked")] {
        world.request("POST", "/v1/admin/keys/rotate").by(&owner).json(&json!({"revoke": revoke})).await;
        let logged = world.app.auth.log().entries(0, 100).await.expect("a read").pop().and_then(|last| last.event);
        owner = renew(&world, &owner, "").await.body;
        let tokens = world.request("GET", "/v1/admin/tokens").by(&owner).send().await.body;
        assert_eq!(tokens["items"].as_array().map(Vec::len), Some(listed));
        assert_eq!(logged.expect("an event").action, action);
    }
}
