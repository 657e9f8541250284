//! Link previews, against a local test server.

use std::{
    convert::Infallible,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

use axum::{
    Router,
    body::Body,
    http::Uri,
    response::{Html, IntoResponse, Redirect},
};
use futures_util::{StreamExt, stream};
use hubbub_api::testing::World;
use hubbub_base::config::{NodeConfig, networks::Networks, setting::Setting};
use hubbub_protocol::permissions::Permissions;
use hubbub_tests::free_port;
use serde_json::{
    Value::{self, Null},
    json,
};

use super::rooms::{Lab, id_of};

/// A room with previews, a site, and the site's request counter. `/away` redirects to `away`.
pub(super) async fn setting(away: String) -> (Lab, String, Arc<AtomicUsize>) {
    let (listener, requests) = (
        tokio::net::TcpListener::bind(("127.0.0.1", free_port())).await.expect("a port"),
        Arc::<AtomicUsize>::default(),
    );
    let (site, count) = (format!("http://{}", listener.local_addr().expect("an address")), requests.clone());
    let answer = move |uri: Uri| async move {
        count.fetch_add(1, Ordering::Relaxed);
        let endless =
            stream::iter(["<title>Endless</title>".to_owned()]).chain(stream::repeat("and more ".repeat(5_000)));
        match uri.path() {
            "/away" => Redirect::to(&away).into_response(),
            "/moved" => Redirect::to("/tides").into_response(),
            "/endless" => Html(Body::from_stream(endless.map(Ok::<_, Infallible>))).into_response(),
            _ => Html("<title>Tides &lt;b&gt;</title><meta name=description content=High>").into_response(),
        }
    };
    tokio::spawn(axum::serve(listener, Router::new().fallback(answer)).into_future());
    let mut config = NodeConfig::default();
    config.outgoing.allowed_networks = Networks::read(&"127.0.0.1".into()).expect("an address");
    let lab = Lab::in_world(World::configured(config).await).await;
    lab.done(&lab.ada, &format!("PATCH {}", lab.room("")), json!({"link_previews": true})).await;
    (lab, site, requests)
}

pub(super) async fn titles(lab: &Lab, text: String) -> Value {
    let message = lab.message(&lab.bob, &lab.general, json!(text)).await;
    lab.column(&lab.ada, &format!("{message}/previews"), "/title").await
}

#[tokio::test]
async fn preview_is_fetched_once_and_only_where_permitted() {
    let (lab, site, requests) = setting(String::new()).await;
    for _ in 0..2 {
        assert_eq!(
            titles(&lab, format!("{site}/moved and `{site}/code`, ||{site}/spoiler||")).await,
            json!(["Tides <b>"])
        );
    }
    let overwrite = format!("{}/overwrites/{}", lab.room(""), id_of(&lab.bob));
    lab.done(&lab.ada, &format!("PUT {overwrite}"), json!({"allow": "0", "deny": Permissions::EMBED})).await;
    assert_eq!(titles(&lab, format!("{site}/denied")).await, json!([]));
    lab.done(&lab.ada, &format!("DELETE {overwrite}"), Null).await;
    lab.done(&lab.ada, &format!("PATCH {}", lab.room("")), json!({"link_previews": false})).await;
    assert_eq!(titles(&lab, format!("{site}/off")).await, json!([]));
    assert_eq!(requests.load(Ordering::Relaxed), 2, "one redirect and one page");
}

#[tokio::test]
async fn s7_cached_preview_needs_current_room_access() {
    let (lab, site, _) = setting(String::new()).await;
    let previews = format!("GET {}/previews", lab.message(&lab.ada, &lab.general, json!(site)).await);
    assert_eq!(lab.done(&lab.bob, &previews, Null).await["items"][0]["description"], "High");
    lab.done(&lab.ada, &format!("DELETE ~/members/{}", id_of(&lab.bob)), Null).await;
    assert_eq!(lab.code(&lab.bob, &previews, Null).await, "not_member");
}

#[tokio::test]
async fn s13_disallowed_address_is_never_fetched() {
    // Only 127.0.0.1 is allowed, and this test listens on the other address as well.
    let other = std::net::TcpListener::bind(("127.0.0.2", free_port())).expect("a port");
    let port = other.local_addr().expect("an address").port();
    let (lab, site, _) = setting(format!("http://127.0.0.2:{port}/")).await;
    for host in ["127.0.0.2", "2130706434", "0177.0.0.2", "[::ffff:127.0.0.2]"] {
        assert_eq!(titles(&lab, format!("[a](http://{host}:{port}/) {site}/away")).await, json!([]));
    }
    assert!(other.set_nonblocking(true).and_then(|()| other.accept()).is_err(), "nothing has connected");
}

#[tokio::test]
async fn s14_endless_page_is_truncated() {
    let (lab, site, _) = setting(String::new()).await;
    assert_eq!(titles(&lab, format!("{site}/endless")).await, json!(["Endless"]));
}
