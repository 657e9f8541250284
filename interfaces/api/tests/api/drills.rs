//! When a new drill replaces the previous one.

use std::time::Duration;

use axum::http::StatusCode;
use hubbub_api::testing::World;
use serde_json::json;
use tokio::time::sleep;

/// Begins a second drill while the first takes `steps` more steps, each after `pause`. Returns the status of that
/// request, and whether the first drill still exists.
async fn begin_during(steps: u32, pause: Duration) -> (StatusCode, bool) {
    let world = World::new().await;
    let ada = world.owner("ada").await;
    tokio::time::pause();
    let begin = async || world.request("POST", "/v1/admin/drills").by(&ada).json(&json!({"disrupt": false})).await;
    let path = format!("/v1/admin/drills/{}/steps", begin().await.text("id"));
    let renew = async || world.request("POST", &path).by(&ada).json(&json!({"step": "renew"})).await.status;
    let first = async {
        for _ in 0..steps {
            sleep(pause).await;
            assert_eq!(renew().await, StatusCode::OK);
        }
    };
    let (second, ()) = tokio::join!(begin(), first);
    (second.status, renew().await == StatusCode::OK)
}

/// A node finishes the requests of a killed drill, which the next drill took for signs of life.
#[tokio::test]
async fn killed_drill_is_replaced_despite_late_steps() {
    assert_eq!(begin_during(2, Duration::from_millis(1_200)).await, (StatusCode::CREATED, false));
}

#[tokio::test]
async fn slow_drill_is_not_replaced() {
    assert_eq!(begin_during(3, Duration::from_millis(7_100)).await, (StatusCode::CONFLICT, true));
}
