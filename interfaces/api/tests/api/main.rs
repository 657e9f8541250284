//! Checks the API description against the router, and the rules that apply to every request.

mod answered;
mod attacks;
mod automod;
mod backups;
mod bots;
mod claims;
mod clocks;
mod communities;
mod directory;
mod doctor;
mod drafts;
mod drills;
mod factors;
mod files;
mod forum_doors;
mod forums;
mod generated;
mod importing;
mod inbox;
mod invites;
mod jobs;
mod link_previews;
mod listener;
mod mail;
mod member_actions;
mod member_lists;
mod message_requests;
mod messages;
mod mock_mail;
mod mock_provider;
mod moderated;
mod moderation;
mod moves;
mod notification_levels;
mod operators;
mod owners;
mod paging;
mod passwords;
mod people;
mod permissions;
mod personal;
mod polls;
mod profiles;
mod provider_claims;
mod provider_sign_in;
mod provider_tokens;
mod push;
mod refused;
mod removal;
mod roles;
mod rooms;
mod rotation;
mod search;
mod security_log;
mod self_assignable;
mod sequences;
mod sessions;
mod shown_names;
mod signing_in;
mod threads;
mod tokens;
mod typescript;
mod units;
mod webhook_bodies;
mod webhooks;
mod welcome;
mod words;

use std::{collections::BTreeSet, fs, path::Path};

use axum::{Router, http::StatusCode};
use hubbub_api::{error::ApiResult, extract::body, guard, openapi, testing::World};
use serde_json::{Value, json};
use tower::ServiceExt;
use tower_http::catch_panic::CatchPanicLayer;

fn described() -> Vec<(String, String)> {
    let api = serde_json::to_value(openapi()).expect("plain data");
    let paths = api["paths"].as_object().expect("paths").clone();
    let mut routes = Vec::new();
    for (path, methods) in paths {
        for method in methods.as_object().expect("methods").keys() {
            routes.push((method.to_uppercase(), path.clone()));
        }
    }
    routes
}

/// A path with every parameter set to a value that cannot exist.
fn filled(path: &str) -> String {
    let part = |part: &str| {
        let parameter = part.starts_with('{');
        if parameter { "0000000000000".to_owned() } else { part.to_owned() }
    };
    path.split('/').map(part).collect::<Vec<_>>().join("/")
}

#[test]
fn document_is_openapi_3_1() {
    let api = serde_json::to_value(openapi()).expect("plain data");
    assert!(api["openapi"].as_str().is_some_and(|v| v.starts_with("3.1")));
    let login = &api["paths"]["/v1/auth/login"]["post"];
    assert!(login["requestBody"]["content"]["application/json"]["schema"].is_object());
    assert!(api["components"]["schemas"]["Refusal"].is_object());
}

/// Client generators name their functions after the id. A handler with a common name sets `operation_id`.
#[test]
fn operation_ids_are_unique() {
    let api = serde_json::to_value(openapi()).expect("plain data");
    let mut seen = BTreeSet::new();
    for (method, path) in described() {
        let id = api["paths"][&path][method.to_lowercase()]["operationId"].as_str().expect("an id");
        assert!(seen.insert(id), "{method} {path} is called {id}, as another operation is");
    }
}

#[test]
fn openapi_references_resolve() {
    fn references(value: &Value, found: &mut BTreeSet<String>) {
        match value {
            Value::Object(map) => {
                found.extend(map.get("$ref").and_then(Value::as_str).map(str::to_owned));
                map.values().for_each(|value| references(value, found));
            }
            Value::Array(items) => items.iter().for_each(|value| references(value, found)),
            _ => {}
        }
    }
    let api = serde_json::to_value(openapi()).expect("plain data");
    let mut found = BTreeSet::new();
    references(&api, &mut found);
    assert!(found.len() > 10, "{found:?}");
    for reference in found {
        let pointer = reference.trim_start_matches('#');
        assert!(api.pointer(pointer).is_some(), "{reference} does not resolve");
    }
}

#[tokio::test]
async fn every_documented_route_exists() {
    let world = World::with(hubbub_base::config::values::Registration::Open, false).await;
    let published = world.request("GET", "/v1/openapi.json").send().await;
    assert_eq!(published.status, StatusCode::OK);
    assert_eq!(published.body, serde_json::to_value(openapi()).expect("plain data"));
    for (method, path) in described() {
        let answer = world.request(&method, &filled(&path)).send().await;
        let missing = answer.status == StatusCode::METHOD_NOT_ALLOWED
            || answer.body["error"]["message"]
                .as_str()
                .is_some_and(|message| message.starts_with("there is nothing at"));
        assert!(!missing, "{method} {path}: {:?}", answer.body);
    }
}

/// `Router::route` would add a route that is missing from the description.
#[test]
fn source_has_no_undocumented_routes_or_inline_tests() {
    let (mut open, mut read) = (vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("src")], 0);
    while let Some(path) = open.pop() {
        if let Ok(entries) = fs::read_dir(&path) {
            open.extend(entries.map(|entry| entry.expect("a file").path()));
            continue;
        }
        let text = fs::read_to_string(&path).expect("our own source");
        for way in [".route(", ".route_service(", ".nest_service(", ".nest("] {
            assert!(!text.contains(way) || path.ends_with("routing.rs"), "{} uses {way}", path.display());
        }
        assert!(!text.contains("cfg(test)"), "tests in {} never run: move them to tests/api", path.display());
        read += 1;
    }
    assert!(read > 70);
}

#[tokio::test]
async fn unknown_path_and_wrong_method_return_json_errors() {
    let world = World::new().await;
    for path in ["/v1/nothing", "/v1/auth/login/", "/v1//auth", "/v2/auth/login"] {
        let answer = world.request("GET", path).send().await;
        assert_eq!(answer.status, StatusCode::NOT_FOUND, "{path}");
        assert_eq!(answer.code(), "not_found");
        assert_eq!(answer.body["error"]["retryable"], false);
    }
    let answer = world.request("PUT", "/v1/auth/login").send().await;
    assert_eq!(answer.status, StatusCode::METHOD_NOT_ALLOWED);
    assert_eq!(answer.code(), "bad_request");
    assert_eq!(answer.header("allow"), "POST");
}

#[tokio::test]
async fn responses_have_request_id_and_no_store_headers() {
    let world = World::new().await;
    let one = world.request("GET", "/v1/users/@me").send().await;
    let two = world.request("GET", "/v1/nothing").send().await;
    for answer in [&one, &two] {
        assert_eq!(answer.header("x-request-id").len(), 16);
        assert_eq!(answer.header("cache-control"), "no-store");
        assert_eq!(answer.header("x-content-type-options"), "nosniff");
        assert!(!answer.headers.contains_key("access-control-allow-origin"));
    }
    assert_ne!(one.header("x-request-id"), two.header("x-request-id"));
}

#[tokio::test]
async fn malformed_bodies_are_refused_with_reason() {
    let world = World::with(hubbub_base::config::values::Registration::Open, false).await;
    let login = || world.request("POST", "/v1/auth/login");
    for bad in ["", "{", "[]", "null", "\"x\"", "{\"name\":\"a\"", "\u{0}\u{1}"] {
        let answer = login().raw(bad).await;
        assert_eq!(answer.status, StatusCode::BAD_REQUEST, "{bad}");
        assert_eq!(answer.code(), "bad_request");
    }
    let answer = login().raw(&b"\xff\xfe{"[..]).await;
    assert_eq!(answer.code(), "bad_request");
    let deep = "[".repeat(100_000);
    assert_eq!(login().raw(deep).await.code(), "bad_request");
    let answer = login().json(&json!({"name": "ada"})).await;
    assert_eq!(answer.field(), "password");
    let answer = login().json(&json!({"name": "a", "password": 7})).await;
    assert_eq!(answer.field(), "password");
    let body = json!({"name": "a", "password": "b", "admin": true});
    assert_eq!(login().json(&body).await.field(), "admin");
    let plain = login().header("content-type", "text/plain").send().await;
    assert_eq!((plain.status, plain.code()), (StatusCode::BAD_REQUEST, "bad_request"));
    let large = json!({"name": "a", "password": "x".repeat(body::BODY_BYTES_MAX)});
    let answer = login().json(&large).await;
    assert_eq!((answer.status, answer.code()), (StatusCode::PAYLOAD_TOO_LARGE, "too_large"));
}

#[tokio::test]
async fn handler_panic_returns_internal_error() {
    async fn boom() -> ApiResult<()> {
        panic!("secret detail")
    }
    let router = Router::new().route("/boom", axum::routing::get(boom));
    let router: Router = router.layer(CatchPanicLayer::custom(guard::panicked));
    let request = axum::extract::Request::get("/boom");
    let request = request.body(axum::body::Body::empty()).expect("a request");
    let response = router.oneshot(request).await.expect("an answer");
    assert_eq!(response.status(), StatusCode::INTERNAL_SERVER_ERROR);
    let bytes = axum::body::to_bytes(response.into_body(), 1_000).await.expect("a body");
    let body: Value = serde_json::from_slice(&bytes).expect("JSON");
    assert_eq!(body["error"]["code"], "internal");
    assert!(!body.to_string().contains("secret"));
}

#[tokio::test]
async fn store_read_failure_returns_unavailable() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    world.store.faults().fail_reads(true);
    let answer = world.request("GET", "/v1/users/@me").by(&ada).send().await;
    assert_eq!((answer.status, answer.code()), (StatusCode::SERVICE_UNAVAILABLE, "unavailable"));
    assert_eq!(answer.body["error"]["retryable"], true);
    assert_eq!(answer.header("retry-after"), "1");
    world.store.faults().fail_reads(false);
    let answer = world.request("GET", "/v1/users/@me").by(&ada).send().await;
    assert_eq!(answer.status, StatusCode::OK);
}
