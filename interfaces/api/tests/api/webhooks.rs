//! Incoming webhooks, and outgoing ones against a receiver of the tests' own.

use std::{collections::VecDeque, sync::Arc, time::Duration};

use axum::{
    Router,
    http::{HeaderMap, StatusCode},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hubbub_protocol::permissions::Permissions;
use parking_lot::Mutex;
use ring::hmac;
use serde_json::{Value, Value::Null, json};
use tokio::sync::Notify;

use super::{
    claims::Moved,
    moderated::id,
    rooms::{Lab, id_of},
};

/// Records requests. It gives the planned responses, each a status with a body, a location or a wait, and then 200.
#[derive(Default)]
pub(super) struct Receiver {
    requests: Mutex<Vec<(HeaderMap, String)>>,
    arrived: Notify,
    pub(super) planned: Mutex<VecDeque<(u16, String)>>,
}

impl Receiver {
    pub(super) async fn start() -> (Arc<Self>, String) {
        let (receiver, listener) =
            (Arc::<Self>::default(), tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port"));
        let (shared, url) = (receiver.clone(), format!("http://{}/in", listener.local_addr().expect("an address")));
        let answer = move |headers: HeaderMap, body: String| async move {
            shared.requests.lock().push((headers, body));
            let (status, text) = shared.planned.lock().pop_front().unwrap_or((200, String::new()));
            let name = if status == 429 { "retry-after" } else { "location" };
            shared.arrived.notify_waiters();
            (StatusCode::from_u16(status).expect("a status"), [(name, text.clone())], text)
        };
        tokio::spawn(axum::serve(listener, Router::new().fallback(answer)).into_future());
        (receiver, url)
    }

    /// The id and the body of each request since the last call, verified as a receiver would.
    pub(super) fn take(&self, secret: &Value) -> Vec<(String, Value)> {
        let key = STANDARD.decode(&secret.as_str().expect("a secret")["whsec_".len()..]).expect("base64");
        let verified = |(headers, body): (HeaderMap, String)| {
            let [id, time, signature] = ["id", "timestamp", "signature"]
                .map(|name| headers[format!("webhook-{name}")].to_str().expect("text").to_owned());
            let mac = STANDARD.decode(signature.strip_prefix("v1,").expect("a version")).expect("base64");
            hmac::verify(&hmac::Key::new(hmac::HMAC_SHA256, &key), format!("{id}.{time}.{body}").as_bytes(), &mac)
                .expect("a signature");
            (id, serde_json::from_str(&body).expect("JSON"))
        };
        self.requests.lock().drain(..).map(verified).collect()
    }
}

async fn deliver_after(lab: &Lab, seconds: u64) {
    lab.world.clock.advance(Duration::from_secs(seconds));
    lab.world.app.webhooks.catch_up().await.expect("the store answers");
}

fn texts(requests: &[(String, Value)]) -> Value {
    requests.iter().map(|(_, body)| body["data"]["data"]["text"].clone()).collect()
}

#[tokio::test]
async fn slack_and_discord_payloads_are_accepted() {
    let moved = Moved::new().await;
    moved.give_to_bob().await;
    let lab = &moved.lab;
    let made = lab.done(&lab.ada, "POST ~/webhooks", json!({"name": "CI", "room": lab.general})).await;
    let (path, mention) = (made["path"].as_str().expect("a path"), format!("**Done** <@{}>", id_of(&lab.bob)));
    let form_data = "--b\r\nContent-Disposition: form-data; name=\"content\"\r\n\r\nFrom curl\r\n--b--\r\n";
    for (body, status, text) in [
        (r#"{"text": "*Done* <@U1>", "username": "x"}"#, 200, mention.as_str()),
        (
            r#"{"text": "no", "blocks": [{"type": "section", "text": {"type": "mrkdwn", "text": "~a~"}}]}"#,
            200,
            "~~a~~",
        ),
        ("payload=%7B%22text%22%3A%22a+form%22%7D", 200, "a form"),
        (r#"{"content": "*a*", "embeds": [{"title": "T", "description": "d"}]}"#, 204, "*a*\n\n> **T**\n> d"),
        (form_data, 204, "From curl"),
        (r#"{"markdown": "*as it is*"}"#, 200, "*as it is*"),
    ] {
        assert_eq!(lab.world.request("POST", path).bytes(body.as_bytes()).await.status.as_u16(), status, "{body}");
        let last = lab.list(&lab.ada, &lab.room("/messages")).await.pop().expect("a message");
        assert_eq!((&last["text"], &last["by"]), (&json!(text), &made["id"]));
    }
    let (waiting, long) = (format!("{path}?wait=true"), json!({"content": "word ".repeat(2_000)}));
    let post = || lab.world.request("POST", &waiting).header("idempotency-key", "build 7").json(&long);
    assert_eq!(post().await.body, post().await.body);
    assert_eq!(
        lab.list(&lab.ada, &lab.room("/messages")).await.len(),
        2 + 6 + 2,
        "a long text is two messages, once"
    );
    assert_eq!(lab.world.request("POST", path).json(&json!({"icon": "x"})).await.field(), "text");
    assert_eq!(lab.world.request("POST", &format!("{path}x")).json(&long).await.code(), "not_found");
    lab.done(&lab.ada, &format!("DELETE ~/webhooks/{}", id(&made)), Null).await;
    assert_eq!(post().await.code(), "not_found");
}

#[tokio::test]
async fn webhook_writes_only_where_creator_may() {
    let lab = Lab::new().await;
    let staff = id(&lab.make_room(json!({"name": "staff", "private": true})).await.body);
    let news = id(&lab.make_room(json!({"name": "news", "kind": "announcement"})).await.body);
    lab.done(
        &lab.ada,
        &format!("PUT {}/{}", lab.room("/overwrites"), lab.community),
        json!({"deny": Permissions::SEND}),
    )
    .await;
    assert_eq!(lab.code(&lab.bob, "GET ~/webhooks", Null).await, "forbidden");
    lab.role("hooks", Permissions::MANAGE_WEBHOOKS, 1, &[&lab.bob]).await;
    for room in [&staff, &news, &lab.general] {
        let body = json!({"name": "CI", "room": room});
        assert!(lab.send_request(&lab.bob, "POST ~/webhooks", body.clone()).await.status.is_client_error());
        let made = lab.done(&lab.ada, "POST ~/webhooks", body).await;
        let answer =
            lab.world.request("POST", made["path"].as_str().expect("a path")).json(&json!({"text": "hi"})).await;
        assert_eq!(answer.bytes, b"ok");
    }
    assert!(lab.one_by_one(&lab.bob, "~/webhooks").await.iter().all(|webhook| webhook["secret"].is_null()));
}

#[tokio::test]
async fn deliveries_are_signed_filtered_retried_and_resent() {
    let (lab, (receiver, url)) = (Lab::new().await, Receiver::start().await);
    lab.say_in(&lab.bob, &lab.general, "Deploy before").await;
    let filter = json!({"events": ["message.created"], "words": ["deploy"]});
    let made = lab.done(&lab.ada, "POST ~/webhooks", json!({"name": "Ops", "url": url, "filter": filter})).await;
    let deliveries = format!("~/webhooks/{}/deliveries", id(&made));
    receiver.planned.lock().push_back((500, String::new()));
    for text in ["DEPLOY one", "Lunch", "Deploy two"] {
        lab.say_in(&lab.bob, &lab.general, text).await;
    }
    deliver_after(&lab, 0).await;
    let first = receiver.take(&made["secret"]);
    assert_eq!(texts(&first), json!(["DEPLOY one", "Deploy two"]));
    assert_eq!(lab.column(&lab.ada, &deliveries, "/state").await, json!(["delivered", "pending"]));
    deliver_after(&lab, 4).await;
    assert_eq!(receiver.take(&made["secret"]), []);
    deliver_after(&lab, 1).await;
    assert_eq!(receiver.take(&made["secret"]), first[..1]);

    lab.done(&lab.ada, &format!("POST {deliveries}/{}/resend", first[1].0), Null).await;
    receiver.planned.lock().push_back((410, String::new()));
    deliver_after(&lab, 0).await;
    assert_eq!(receiver.take(&made["secret"]), first[1..]);
    assert_eq!(lab.one_by_one(&lab.ada, &deliveries).await[0]["state"], "failed");
    assert_eq!(lab.items("~/webhooks").await[0]["paused"], "the receiver has answered 410 Gone");
    lab.say_in(&lab.bob, &lab.general, "Deploy during the pause").await;
    lab.done(&lab.ada, &format!("PATCH ~/webhooks/{}", id(&made)), json!({"paused": false})).await;
    lab.say_in(&lab.bob, &lab.general, "Deploy after").await;
    deliver_after(&lab, 0).await;
    assert_eq!(texts(&receiver.take(&made["secret"])), json!(["Deploy after"]));
}

#[tokio::test]
async fn webhook_starts_at_next_event_despite_clock_skew() {
    let (lab, (receiver, url)) = (Lab::new().await, Receiver::start().await);
    lab.world.clock.advance(Duration::from_secs(120));
    let filter = json!({"events": ["message.created"]});
    let made = lab.done(&lab.ada, "POST ~/webhooks", json!({"name": "Ops", "url": url, "filter": filter})).await;
    lab.world.clock.set_back(Duration::from_secs(60));
    lab.say_in(&lab.bob, &lab.general, "Afterwards").await;
    deliver_after(&lab, 0).await;
    assert_eq!(texts(&receiver.take(&made["secret"])), json!(["Afterwards"]));
}

#[tokio::test]
async fn webhook_gets_only_events_its_creator_can_read() {
    let (lab, (receiver, url)) = (Lab::new().await, Receiver::start().await);
    let staff = id(&lab.make_room(json!({"name": "staff", "private": true})).await.body);
    let role = lab.role("hooks", Permissions::MANAGE_WEBHOOKS, 1, &[&lab.bob]).await;
    let made = lab.done(&lab.bob, "POST ~/webhooks", json!({"name": "All", "url": url})).await;
    lab.say_in(&lab.ada, &staff, "Secret").await;
    lab.say_in(&lab.ada, &lab.general, "Open").await;
    receiver.planned.lock().push_back((503, String::new()));
    deliver_after(&lab, 0).await;
    assert_eq!(texts(&receiver.take(&made["secret"])), json!(["Open"]));
    lab.done(&lab.ada, &format!("DELETE ~/roles/{role}"), Null).await;
    lab.say_in(&lab.ada, &lab.general, "Later").await;
    deliver_after(&lab, 5).await;
    assert_eq!(receiver.take(&made["secret"]), []);
}

#[tokio::test]
async fn disallowed_address_is_refused_even_after_redirect() {
    let (lab, (receiver, url)) = (Lab::new().await, Receiver::start().await);
    // Only 127.0.0.1 is allowed, and this test listens on the other address as well.
    let other = std::net::TcpListener::bind("127.0.0.2:0").expect("a port");
    let barred = format!("http://{}/", other.local_addr().expect("an address"));
    assert_eq!(
        lab.send_request(&lab.ada, "POST ~/webhooks", json!({"name": "a", "url": barred})).await.field(),
        "url"
    );
    let made = lab
        .done(&lab.ada, "POST ~/webhooks", json!({"name": "a", "url": url, "filter": {"rooms": [lab.general]}}))
        .await;
    receiver.planned.lock().extend([(308, "/elsewhere".to_owned()), (307, barred)]);
    lab.say_in(&lab.ada, &lab.general, "Hello").await;
    deliver_after(&lab, 0).await;
    assert_eq!(receiver.take(&made["secret"]).len(), 2);
    let delivery = &lab.items(&format!("~/webhooks/{}/deliveries", id(&made))).await[0];
    assert!(delivery["error"].to_string().contains("private or local"), "{delivery}");
    assert!(other.set_nonblocking(true).and_then(|()| other.accept()).is_err(), "nothing has connected");
}

#[tokio::test]
async fn retry_after_is_honoured_and_reason_recorded() {
    let (lab, (receiver, url)) = (Lab::new().await, Receiver::start().await);
    let made = lab.done(&lab.ada, "POST ~/webhooks", json!({"name": "Ops", "url": url})).await;
    receiver.planned.lock().extend([(429, "120".to_owned()), (500, "disk full".to_owned())]);
    let mut counts = Vec::new();
    for seconds in [0, 119, 1] {
        lab.say_in(&lab.bob, &lab.general, "Hello").await;
        deliver_after(&lab, seconds).await;
        counts.push(receiver.take(&made["secret"]).len());
    }
    assert!(counts[0] == 1 && counts[1] == 0 && counts[2] >= 3, "{counts:?}");
    let errors = lab.column(&lab.ada, &format!("~/webhooks/{}/deliveries", id(&made)), "/error").await;
    assert!(errors.to_string().contains("500 Internal Server Error: disk full"), "{errors}");
}

#[tokio::test]
async fn slow_receiver_does_not_block_others() {
    let (lab, (receiver, url)) = (Lab::new().await, Receiver::start().await);
    let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
    for (word, url) in [("quick", url), ("slow", format!("http://{}/", silent.local_addr().expect("an address")))] {
        lab.done(&lab.ada, "POST ~/webhooks", json!({"name": word, "url": url, "filter": {"words": [word]}})).await;
    }
    receiver.planned.lock().push_back((500, String::new()));
    lab.say_in(&lab.bob, &lab.general, "quick").await;
    deliver_after(&lab, 0).await;
    lab.say_in(&lab.bob, &lab.general, "slow").await;
    let retried = async {
        let _unanswered = silent.accept().await.expect("a request");
        lab.world.clock.advance(Duration::from_secs(5));
        receiver.arrived.notified().await;
    };
    tokio::select! {
        () = deliver_after(&lab, 0) => panic!("the retry has waited for the slow receiver"),
        () = retried => {}
    }
}
