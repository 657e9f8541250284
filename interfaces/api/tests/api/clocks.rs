//! Recovery from a temporarily wrong clock.

use std::time::Duration;

use axum::http::StatusCode;
use hubbub_api::testing::{PASSWORD, World};
use serde_json::{Value, json};

/// Regression: clients seen while the clock was ahead were locked out until real time caught up.
#[tokio::test]
async fn corrected_clock_skew_causes_no_lockout() {
    let world = World::new().await;
    let day = Duration::from_hours(24);
    let me = async |signed: &Value| world.request("GET", "/v1/users/@me").by(signed).send().await;
    let sign_in = async || {
        let body = json!({"name": "ada", "password": PASSWORD});
        world.request("POST", "/v1/auth/login").json(&body).await
    };
    let refresh = async |signed: &Value| {
        let body = json!({"refresh_token": signed["refresh_token"]});
        world.request("POST", "/v1/auth/refresh").json(&body).await
    };
    let before = world.register("ada").await;
    world.clock.advance(day);
    let ahead = sign_in().await.body;
    assert_eq!(me(&ahead).await.status, StatusCode::OK);
    assert_eq!(refresh(&ahead).await.status, StatusCode::OK, "its answer is lost");

    world.clock.set_back(day);
    let repeated = refresh(&ahead).await.body;
    let again = sign_in().await.body;
    for signed in [&before, &ahead, &repeated, &again] {
        let answer = me(signed).await;
        assert_eq!(answer.status, StatusCode::OK, "{:?}", answer.body);
    }
    world.register("bob").await;
}
