//! Sessions, signing keys and the security log on a cluster.

use std::time::{Duration, Instant};

use hubbub_client::rest::Rest;
use hubbub_tests::{
    cluster::{lab::Lab, members::Members},
    postgres::Server,
    program,
    raw::Raw,
};
use serde_json::{Value, json};
use tempfile::TempDir;

const PASSWORD: &str = "a long password";

#[tokio::test(flavor = "multi_thread")]
async fn sign_out_key_rotation_and_security_log_span_nodes() {
    let folder = TempDir::new().expect("a temporary folder");
    let nodes = Members::found(Lab::open(2, true), Server::start(), &program(), folder.path()).await;
    let nodes = nodes.expect("a cluster of two");
    let rest = [0, 1].map(|node| Rest::new(&nodes.url(node)));
    let laptop = rest[0].register("ada", PASSWORD).await.expect("registration is open");
    nodes.run_cli(0, &["keys", "rotate"]).await.expect("a new key");
    let phone = rest[0].login("ada", PASSWORD).await.expect("her password");
    for device in [&laptop, &phone] {
        rest[1].with_token(&device.access_token).get::<Value>("/v1/users/@me").await.expect("both keys are known");
    }

    let mut socket =
        Raw::greeted_at(nodes.url(1).rsplit(':').next().and_then(|port| port.parse().ok()).expect("a port"));
    socket.send_request(&json!({"id": 1, "op": "identify", "token": phone.access_token, "device": "phone"}));
    assert_eq!(socket.answer(1)["ok"]["user"]["name"], "ada");
    rest[0].with_token(&laptop.access_token).delete("/v1/auth/sessions").await.expect("her other devices");
    let acknowledged = Instant::now();
    assert_eq!(socket.code(), Some(4010));
    assert!(acknowledged.elapsed() < Duration::from_secs(10), "{:?}", acknowledged.elapsed());
    rest[1].with_token(&phone.access_token).get::<Value>("/v1/users/@me").await.expect_err("signed out");

    for round in 0..4 {
        rest[round % 2].login("ada", "not her password").await.expect_err("refused");
    }
    nodes.run_cli(1, &["audit", "verify"]).await.expect("the chain is whole");
    nodes.run_cli(0, &["audit", "verify"]).await.expect("the chain is whole");
    let tail = nodes.run_cli(0, &["audit", "tail"]).await.expect("the log");
    assert_eq!(tail.matches("sign_in.password refused").count(), 4, "{tail}");
}
