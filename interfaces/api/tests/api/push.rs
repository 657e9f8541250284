//! Web Push, against a push service that the tests run themselves.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU16, Ordering},
    },
    time::Duration,
};

use axum::{
    Router,
    http::{HeaderMap, StatusCode},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_api::testing::PASSWORD;
use parking_lot::Mutex;
use ring::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};
use serde_json::{Value, Value::Null, json};
use tokio::net::TcpListener;

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

const SUBSCRIBE: &str = "PUT /v1/push/subscription";
/// A browser's keys, from the example in RFC 8291.
const PUBLIC_KEY: &str = "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
const SECRET: &str = "BTBZMqHH6r4Tts7J_aSIgg";

/// Answers every request with `status`, and keeps its headers.
#[derive(Default)]
struct Service {
    status: AtomicU16,
    requests: Mutex<Vec<HeaderMap>>,
}

fn subscription(endpoint: &str) -> Value {
    json!({"endpoint": endpoint, "expirationTime": null, "keys": {"p256dh": PUBLIC_KEY, "auth": SECRET}})
}

/// A lab in which Bob has subscribed.
async fn subscribed() -> (Lab, Arc<Service>, String) {
    let (lab, service) = (Lab::new().await, Arc::new(Service { status: 201.into(), ..Service::default() }));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let (origin, shared) = (format!("http://{}", listener.local_addr().expect("an address")), service.clone());
    let answer = move |headers: HeaderMap| {
        shared.requests.lock().push(headers);
        std::future::ready((
            StatusCode::from_u16(shared.status.load(Ordering::Relaxed)).expect("a status"),
            [
                ("location", "/elsewhere"),
                ("retry-after", if shared.status.load(Ordering::Relaxed) == 406 { "90" } else { "0" }),
            ],
            r#"{"reason":"BadJwtToken"}"#,
        ))
    };
    tokio::spawn(axum::serve(listener, Router::new().fallback(answer)).into_future());
    lab.done(&lab.bob, SUBSCRIBE, subscription(&format!("{origin}/bob"))).await;
    (lab, service, origin)
}

/// The number of pushes that arrive within the next `seconds`.
async fn pushed(lab: &Lab, service: &Service, seconds: u64) -> usize {
    let app = &lab.world.app;
    app.notifications.catch_up().await.expect("the store answers");
    lab.world.clock.advance(Duration::from_secs(seconds));
    app.personal.remind().await.expect("the store answers");
    app.push.send_due().await.expect("the store answers");
    std::mem::take(&mut *service.requests.lock()).len()
}

#[tokio::test]
async fn unread_message_is_pushed_once_per_notification_level() {
    let (lab, service, _) = subscribed().await;
    let mention = json!(format!("<@{}>", id_of(&lab.bob)));
    let direct = id(&lab.done(&lab.ada, "POST /v1/dms", json!({"users": [id_of(&lab.bob)]})).await);
    let thread = lab.thread(&lab.bob, "tides").await;
    let level = format!("PUT {}", lab.room("/notification-level"));
    for (chosen, room, text, expected) in [
        ("mentions", &lab.general, json!("hi"), 0),
        ("mentions", &lab.general, mention.clone(), 1),
        ("mentions", &lab.general, json!("@everyone"), 1),
        ("mentions", &direct, json!("hi"), 1),
        ("mentions", &thread, json!("hi"), 1),
        ("all", &lab.general, json!("hi"), 1),
        ("none", &lab.general, mention.clone(), 0),
        ("none", &thread, json!("hi"), 0),
    ] {
        lab.done(&lab.bob, &level, json!({"level": chosen})).await;
        for _ in 0..2 {
            lab.message(&lab.ada, room, text.clone()).await;
        }
        assert_eq!(
            [pushed(&lab, &service, 4).await, pushed(&lab, &service, 1).await, pushed(&lab, &service, 40).await],
            [0, expected, 0],
            "{chosen} {text}"
        );
    }
}

#[tokio::test]
async fn reminder_is_pushed_after_message_moves() {
    let (lab, service, _) = subscribed().await;
    lab.say_in(&lab.ada, &lab.general, "High water").await;
    let reminder = json!({"remind_at": lab.in_seconds(5)});
    lab.done(&lab.bob, &format!("PUT /v1/users/@me/saved/{}/1", lab.general), reminder).await;
    let body = json!({"seqs": [1], "to": lab.thread(&lab.ada, "tides").await});
    lab.done(&lab.ada, &format!("POST {}", lab.room("/moves")), body).await;
    assert_eq!(pushed(&lab, &service, 5).await, 1);
}

#[tokio::test]
async fn read_deletion_quiet_hours_and_kick_suppress_push() {
    let (lab, service, _) = subscribed().await;
    let mention = async || {
        let message = lab.message(&lab.ada, &lab.general, json!(format!("<@{}>", id_of(&lab.bob)))).await;
        assert_eq!(pushed(&lab, &service, 0).await, 0);
        message
    };
    mention().await;
    lab.read(&lab.bob, &lab.general).await;
    assert_eq!(pushed(&lab, &service, 5).await, 0);
    lab.done(&lab.ada, &format!("DELETE {}", mention().await), Null).await;
    assert_eq!(pushed(&lab, &service, 5).await, 0);

    let clock = |seconds| lab.in_seconds(seconds).as_str().expect("a time")[11..16].to_owned();
    let hours = json!({"quiet_hours": {"from": clock(0), "to": clock(120), "zone": "UTC"}});
    lab.done(&lab.bob, "PUT /v1/users/@me/notification-settings", hours).await;
    mention().await;
    assert_eq!(pushed(&lab, &service, 5).await, 0);
    lab.done(
        &lab.bob,
        &format!("PUT /v1/users/@me/saved/{}/1", lab.general),
        json!({"remind_at": lab.in_seconds(5)}),
    )
    .await;
    assert_eq!(
        [pushed(&lab, &service, 5).await, pushed(&lab, &service, 120).await],
        [1, 0],
        "a reminder is pushed once, at any hour"
    );

    mention().await;
    lab.done(&lab.ada, &format!("DELETE ~/members/{}", id_of(&lab.bob)), Null).await;
    assert_eq!(pushed(&lab, &service, 5).await, 0);
}

#[tokio::test]
async fn push_has_plain_text_and_retries_while_service_is_busy() {
    let (lab, service, _) = subscribed().await;
    lab.message(&lab.ada, &lab.general, json!(format!("<@{}> **high** ||tide||", id_of(&lab.bob)))).await;
    service.status.store(503, Ordering::Relaxed);
    assert_eq!([pushed(&lab, &service, 5).await, pushed(&lab, &service, 29).await], [1, 0]);
    lab.world.clock.advance(Duration::from_secs(1));
    let (due, _) = lab.world.app.notifications.lease_pushes().await.expect("the store answers");
    let content = json!({"reason": "mention", "room": lab.general, "seq": 1, "room_name": "general", "author": "ada", "text": "@bob high (spoiler)"});
    assert_eq!(json!(due[0].content), content);
    service.status.store(201, Ordering::Relaxed);
    // The lease above is never finished, as if its node had died.
    assert_eq!([pushed(&lab, &service, 29).await, pushed(&lab, &service, 1).await], [0, 1]);
    assert_eq!(pushed(&lab, &service, 60).await, 0);
}

#[tokio::test]
async fn test_push_is_signed_and_reports_failure() {
    let (lab, service, origin) = subscribed().await;
    let test = async |by| lab.done(by, "POST /v1/push/test", Null).await;
    assert_eq!(test(&lab.bob).await, json!({"accepted": true, "problem": null}));
    let headers = service.requests.lock().pop().expect("a request");
    let status = lab.done(&lab.bob, "GET /v1/push", Null).await;
    let authorization = headers["authorization"].to_str().expect("text").strip_prefix("vapid t=").expect("VAPID");
    let (token, key) = authorization.split_once(", k=").expect("a key");
    let ((signed, signature), decode) =
        (token.rsplit_once('.').expect("a JWT"), |text: &str| URL_SAFE_NO_PAD.decode(text).expect("base64url"));
    assert_eq!(status, json!({"public_key": key, "subscribed": true}));
    UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, decode(key))
        .verify(signed.as_bytes(), &decode(signature))
        .expect("a valid signature");
    let claims: Value = serde_json::from_slice(&decode(signed.split_once('.').expect("claims").1)).expect("JSON");
    assert_eq!((&claims["aud"], headers["content-encoding"].as_bytes()), (&json!(origin), &b"aes128gcm"[..]));

    for (status, words) in
        [(403, "refused"), (307, "refused"), (500, "later"), (410, "ended"), (201, "not subscribed")]
    {
        service.status.store(status, Ordering::Relaxed);
        let result = test(&lab.bob).await;
        assert!(result["problem"].as_str().is_some_and(|problem| problem.contains(words)), "{status}: {result}");
    }
    assert_eq!(service.requests.lock().len(), 4, "a redirect is not followed");
}

#[tokio::test]
async fn subscription_needs_valid_keys_and_allowed_endpoint() {
    let (lab, _, origin) = subscribed().await;
    let other = TcpListener::bind("127.0.0.2:0").await.expect("a free port");
    let local = format!("https://{}/", other.local_addr().expect("an address"));
    for endpoint in [&local, "file:///push", "", &origin.replace("//", "//user:secret@")] {
        assert_eq!(
            lab.send_request(&lab.ada, SUBSCRIBE, subscription(endpoint)).await.field(),
            "endpoint",
            "{endpoint}"
        );
    }
    let body = json!({"endpoint": origin, "keys": {"p256dh": SECRET, "auth": SECRET}});
    assert_eq!(lab.send_request(&lab.ada, SUBSCRIBE, body).await.field(), "keys");
    assert_eq!(lab.done(&lab.ada, "GET /v1/push", Null).await["subscribed"], false);
}

#[tokio::test]
async fn push_honours_retry_after_and_reports_partial_refusal() {
    let (lab, service, _) = subscribed().await;
    let mention = async || lab.message(&lab.ada, &lab.general, json!(format!("<@{}>", id_of(&lab.bob)))).await;
    mention().await;
    service.status.store(406, Ordering::Relaxed);
    assert_eq!([pushed(&lab, &service, 5).await, pushed(&lab, &service, 89).await], [1, 0]);
    service.status.store(201, Ordering::Relaxed);
    assert_eq!(pushed(&lab, &service, 1).await, 1);

    let accepting = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}/", accepting.local_addr().expect("an address"));
    tokio::spawn(axum::serve(accepting, Router::new().fallback(async || StatusCode::CREATED)).into_future());
    let other_device =
        lab.world.request("POST", "/v1/auth/login").json(&json!({"name": "bob", "password": PASSWORD})).await.body;
    lab.done(&other_device, SUBSCRIBE, subscription(&url)).await;
    service.status.store(403, Ordering::Relaxed);
    mention().await;
    assert_eq!(pushed(&lab, &service, 5).await, 1);
    let _registered = lab.world.app.runner();
    let kinds = lab.world.app.hub.jobs().last_status();
    let status = kinds.iter().find(|one| one.kind == "web_push").expect("the kind");
    assert_eq!((status.done_total, status.failed_total), (2, 2));
    assert!(status.error.as_ref().is_some_and(|why| why.contains("403 Forbidden: BadJwtToken")), "{status:?}");
}
