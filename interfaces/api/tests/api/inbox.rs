//! Who is notified of a message, as the inbox and the badge show it.

use std::time::Duration;

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::rooms::{Lab, id_of};

const INBOX: &str = "/v1/users/@me/mentions";
const SETTINGS: &str = "PUT /v1/users/@me/notification-settings";

/// The reasons in a user's inbox, and the badge of `general`.
async fn seen(lab: &Lab, by: &Value) -> (Value, u64) {
    let (reasons, room) = (lab.column(by, INBOX, "/reason").await, lab.general.parse().expect("an id"));
    let counts =
        lab.world.app.store().mention_counts(id_of(by).parse().expect("an id"), &[room]).await.expect("a read");
    (reasons, counts.get(&room).copied().unwrap_or_default())
}

#[tokio::test]
async fn inbox_lists_message_once_and_reading_clears_badge() {
    let lab = Lab::new().await;
    let (bob, role) = (id_of(&lab.bob), lab.role("crew", P::NONE, 1, &[&lab.bob, &lab.ada]).await);
    lab.done(&lab.bob, SETTINGS, json!({"keywords": ["Tide"]})).await;
    lab.message(&lab.bob, &lab.general, json!("tide")).await;
    for text in [
        format!("<@{bob}> <@&{role}> tide @everyone"),
        format!("<@&{role}> tide"),
        "high tide".into(),
        "@everyone".into(),
        "@here".into(),
        "tidy".into(),
    ] {
        lab.message(&lab.ada, &lab.general, json!(text)).await;
    }
    lab.message(&lab.ada, &lab.general, json!({"text": "yes", "reply_to": 1})).await;
    let reasons = json!(["reply", "everyone", "keyword", "role", "mention"]);
    assert_eq!((seen(&lab, &lab.bob).await, seen(&lab, &lab.ada).await), ((reasons.clone(), 4), (json!([]), 0)));
    assert_eq!(lab.column(&lab.bob, INBOX, "/unread").await, json!(vec![true; 5]));
    lab.read(&lab.bob, &lab.general).await;
    assert_eq!(seen(&lab, &lab.bob).await, (reasons, 0));
    assert_eq!(lab.column(&lab.bob, INBOX, "/unread").await, json!(vec![false; 5]));
    lab.world.clock.advance(Duration::from_millis(1));
    assert_eq!(lab.list(&lab.member("late").await, INBOX).await.len(), 0);
}

#[tokio::test]
async fn role_mention_needs_mentionable_role_and_room_access() {
    let lab = Lab::new().await;
    let (eve, ivy) = (lab.member("eve").await, lab.member("ivy").await);
    let role = lab.role("crew", P::NONE, 1, &[&eve, &ivy]).await;
    lab.done(
        &lab.ada,
        &format!("PUT {}", lab.room(&format!("/overwrites/{}", id_of(&ivy)))),
        json!({"deny": P::VIEW}),
    )
    .await;
    lab.message(&lab.bob, &lab.general, json!(format!("<@&{role}> @everyone"))).await;
    assert_eq!(seen(&lab, &eve).await, (json!([]), 0));
    lab.done(&lab.ada, &format!("PATCH ~/roles/{role}"), json!({"mentionable": true})).await;
    lab.message(&lab.bob, &lab.general, json!(format!("<@&{role}>"))).await;
    assert_eq!((seen(&lab, &eve).await, seen(&lab, &ivy).await), ((json!(["role"]), 1), (json!([]), 0)));
    lab.done(&lab.ada, &format!("DELETE ~/members/{}", id_of(&eve)), Null).await;
    assert_eq!(lab.list(&eve, INBOX).await.len(), 0);
}

#[tokio::test]
async fn edits_deletions_and_purges_add_and_withdraw_notifications() {
    let lab = Lab::new().await;
    let eve = lab.member("eve").await;
    lab.done(&lab.bob, SETTINGS, json!({"keywords": ["tide"]})).await;
    let message = lab.message(&eve, &lab.general, json!("calm")).await;
    let named = format!("<@{}>", id_of(&lab.bob));
    for (text, expected) in [
        ("tide", json!(["keyword"])),
        ("high tide", json!(["keyword"])),
        (&named, json!(["mention"])),
        ("calm", json!([])),
        ("tide", json!(["keyword"])),
    ] {
        lab.done(&eve, &format!("PATCH {message}"), json!({"text": text})).await;
        let count = expected.as_array().expect("a list").len() as u64;
        assert_eq!(seen(&lab, &lab.bob).await, (expected, count), "{text}");
    }
    lab.done(&eve, &format!("DELETE {message}"), Null).await;
    assert_eq!(seen(&lab, &lab.bob).await, (json!([]), 0));
    lab.message(&eve, &lab.general, json!("tide again")).await;
    assert_eq!(seen(&lab, &lab.bob).await.1, 1);
    lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&eve)), json!({"purge_s": 60})).await;
    assert_eq!(seen(&lab, &lab.bob).await, (json!([]), 0));
}

#[tokio::test]
async fn blocked_people_and_keywords_in_muted_rooms_raise_no_badge() {
    let lab = Lab::new().await;
    let eve = lab.member("eve").await;
    lab.done(&lab.bob, SETTINGS, json!({"keywords": ["tide"]})).await;
    lab.done(&lab.bob, &format!("PUT /v1/users/@me/blocks/{}", id_of(&eve)), Null).await;
    lab.done(&lab.bob, "PUT ~/notification-level", json!({"level": "none", "until": lab.in_seconds(60)})).await;
    lab.message(&eve, &lab.general, json!(format!("<@{}> <@{}>", id_of(&lab.bob), id_of(&lab.ada)))).await;
    lab.message(&lab.ada, &lab.general, json!("tide")).await;
    assert_eq!((seen(&lab, &lab.bob).await, seen(&lab, &lab.ada).await), ((json!([]), 0), (json!(["mention"]), 1)));
    lab.world.clock.advance(Duration::from_secs(60));
    lab.message(&lab.ada, &lab.general, json!("tide")).await;
    assert_eq!(seen(&lab, &lab.bob).await, (json!(["keyword"]), 1));
    assert_eq!(lab.list(&lab.bob, "/v1/users/@me/notification-levels").await.len(), 0);
}

#[tokio::test]
async fn everyone_mention_by_blocked_user_raises_no_badge() {
    let lab = Lab::new().await;
    let eve = lab.member("eve").await;
    lab.done(&lab.bob, &format!("PUT /v1/users/@me/blocks/{}", id_of(&lab.ada)), Null).await;
    lab.message(&lab.ada, &lab.general, json!("@everyone")).await;
    let edited = lab.message(&lab.ada, &lab.general, json!("hello")).await;
    lab.done(&lab.ada, &format!("PATCH {edited}"), json!({"text": "hello @everyone"})).await;
    assert_eq!((seen(&lab, &lab.bob).await, seen(&lab, &eve).await.1), ((json!([]), 0), 2));
}

#[tokio::test]
async fn notification_processing_resumes_after_failure_and_restart() {
    let lab = Lab::new().await;
    lab.done(&lab.bob, SETTINGS, json!({"keywords": ["tide"]})).await;
    lab.message(&lab.ada, &lab.general, json!("tide")).await;
    lab.world.store.faults().fail_writes(true);
    assert!(lab.world.app.notifications.catch_up().await.is_err());
    lab.world.store.faults().fail_writes(false);
    assert_eq!(seen(&lab, &lab.bob).await.1, 1);
    lab.message(&lab.ada, &lab.general, json!("tide")).await;
    // A follower that began anew would now match the first message for Eve.
    let eve = lab.member("eve").await;
    lab.done(&eve, SETTINGS, json!({"keywords": ["tide"]})).await;
    let lab = Lab { world: lab.world.restarted().await, ..lab };
    assert_eq!(seen(&lab, &lab.bob).await, (json!(["keyword", "keyword"]), 2));
    assert_eq!(lab.column(&eve, INBOX, "/message/seq").await, json!([2]));
}

#[tokio::test]
async fn invalid_settings_error_names_field() {
    let lab = Lab::new().await;
    let hours = |from: &str, zone: &str| json!({"quiet_hours": {"from": from, "to": "07:00", "zone": zone}});
    for (body, field) in [
        (json!({"keywords": vec!["a"; 31]}), "keywords"),
        (json!({"keywords": [" "]}), "keywords"),
        (hours("25:00", "UTC"), "quiet_hours.from"),
        (hours("22:00", "Atlantis"), "quiet_hours.zone"),
    ] {
        assert_eq!(lab.send_request(&lab.bob, SETTINGS, body).await.field(), field);
    }
    assert_eq!(
        lab.send_request(
            &lab.bob,
            "PUT ~/notification-level",
            json!({"level": "none", "until": lab.in_seconds(0)})
        )
        .await
        .field(),
        "until"
    );
}
