//! Account changes made on one node take effect on another.

use std::time::Duration;

use hubbub_client::{Client, rest::Rest};
use hubbub_tests::{
    PASSWORD,
    cluster::{
        community::{TestCommunity, config},
        lab::Lab,
        members::Members,
    },
    postgres::Server,
    program,
};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::time::timeout;

#[tokio::test(flavor = "multi_thread")]
async fn revocations_and_handover_apply_on_other_node() {
    let folder = TempDir::new().expect("a temporary folder");
    let nodes = Members::found(Lab::open(2, true), Server::start(), &program(), folder.path()).await;
    let nodes = nodes.expect("a cluster of two");
    let test_community = TestCommunity::set(&nodes.url(0), 1).await.expect("a community");
    let (here, there) = (Rest::new(&nodes.url(0)), Rest::new(&nodes.url(1)));
    let me = async |token: &str| there.with_token(token).get::<Value>("/v1/users/@me").await;

    let phone = test_community.person(&nodes.url(1), "ada").await.expect("an account");
    let (_client, mut updates) = Client::connect(config(&nodes.url(1), phone.clone())).await.expect("it serves");
    let laptop = here.login("ada", PASSWORD).await.expect("she has an account");
    let ada = here.with_token(&laptop.access_token);
    ada.delete("/v1/auth/sessions").await.expect("the others end");
    assert!(me(&phone.access_token).await.is_err(), "the phone is signed out at once");
    let closed = async { while updates.next().await.is_some() {} };
    timeout(Duration::from_secs(10), closed).await.expect("its socket is closed");

    let token: Value = ada.post("/v1/auth/tokens", &json!({"name": "bot"})).await.expect("a token");
    let text = |field: &str| token[field].as_str().expect("a text").to_owned();
    me(&text("access_token")).await.expect("the token is valid on both nodes");
    nodes.run_cli(0, &["token", "revoke", &text("id")]).await.expect("it is revoked");
    assert!(me(&text("access_token")).await.is_err(), "from the next request on");

    let community = format!("/v1/communities/{}", test_community.id);
    let rename = async |rest: &Rest| {
        let changed = rest.patch::<Value>(&community, &json!({"description": "by its owner"})).await;
        changed.map(drop)
    };
    let (former, next) = (test_community.owner_at(&nodes.url(1)), there.with_token(&laptop.access_token));
    rename(&former).await.expect("allowed for the current owner");
    assert!(rename(&next).await.is_err());
    nodes.run_cli(0, &["community", "hand-over", "the lab", "--to", "ada"]).await.expect("it is handed over");
    assert!(rename(&former).await.is_err(), "from the next event on");
    rename(&next).await.expect("allowed for the new owner");
}
