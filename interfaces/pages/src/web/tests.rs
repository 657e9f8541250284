//! Routing and headers of the web client's files.

use axum::{
    Router,
    body::{Body, to_bytes},
    http::{Request, StatusCode, header},
    routing::get,
};
use hubbub_api::testing::World;
use hubbub_base::net::proxies::OverHttps;
use tower::ServiceExt;

use super::{Arc, Client, FirstPage, Pages, answer, middleware, with_headers};

const CLIENT: &[(&str, &[u8])] = &[
    ("index.html", b"<!doctype html>the client"),
    ("index.html.br", b"smallest"),
    ("index.html.gz", b"small"),
    ("sw.js", b"worker"),
    ("assets/index-C9M.js", b"script"),
];

async fn routes(client: Client) -> Router {
    let api = Router::new().route("/v1/me", get(async || "ada")).fallback(async || StatusCode::NOT_FOUND);
    let pages = Arc::new(Pages { app: World::new().await.app, client, first: FirstPage::new() });
    with_headers(Router::new().fallback_service(api).layer(middleware::from_fn_with_state(pages, answer)), false)
}

/// The status, the header `wanted` and the body of a response.
async fn check_response(
    routes: &Router,
    line: &str,
    headers: &[(&str, &str)],
    expected: &str,
) -> (u16, String, String) {
    let (method, path) = line.split_once(' ').expect("a method and a path");
    let mut request = Request::builder().method(method).uri(path).extension(OverHttps(true));
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    let response =
        routes.clone().oneshot(request.body(Body::empty()).expect("a request")).await.expect("an answer");
    for name in ["x-content-type-options", "referrer-policy", "cross-origin-opener-policy"] {
        assert!(response.headers().contains_key(name), "{line} without {name}");
    }
    let policy = response.headers()[header::CONTENT_SECURITY_POLICY].to_str().expect("a text");
    assert!(policy.contains("frame-ancestors 'none'") && !policy.contains("unsafe"), "{line}: {policy}");
    let status = response.status().as_u16();
    let header = response.headers().get(expected).map(|value| value.to_str().expect("a text").to_owned());
    let body = to_bytes(response.into_body(), 1 << 20).await.expect("a body");
    (status, header.unwrap_or_default(), String::from_utf8_lossy(&body).into_owned())
}

#[tokio::test]
async fn client_routes_serve_page_and_missing_files_404() {
    let routes = routes(Client::embedded(CLIENT)).await;
    for path in ["/", "/setup", "/reset", "/rooms/01k/17", "/invite/x7k2", "/a/view/of/later"] {
        let (status, cache, body) = check_response(&routes, &format!("GET {path}"), &[], "cache-control").await;
        assert_eq!((status, &*cache, &*body), (200, "no-cache", "<!doctype html>the client"), "{path}");
    }
    let (_, cache, body) = check_response(&routes, "GET /assets/index-C9M.js", &[], "cache-control").await;
    assert_eq!((&*cache, &*body), ("public, max-age=31536000, immutable", "script"));
    for line in ["GET /assets/old.js", "GET /logo.png", "GET /v1/nothing", "GET /metrics", "POST /rooms/01k"] {
        assert_eq!(check_response(&routes, line, &[], "").await.0, 404, "{line}");
    }
    assert_eq!(check_response(&routes, "GET /v1/me", &[], "").await.2, "ada");
}

#[tokio::test]
async fn plain_page_is_fallback_and_always_available() {
    let is_plain = |body: &str| body.contains("/js/app.js");
    let with = routes(Client::embedded(CLIENT)).await;
    let without = routes(Client::embedded(&[])).await;
    for (routes, path) in [(&without, "/"), (&without, "/first/"), (&with, "/first/"), (&with, "/first")] {
        assert!(is_plain(&check_response(routes, &format!("GET {path}"), &[], "").await.2), "{path}");
    }
    for path in ["/js/forms.js", "/style.css", "/first/setup", "/first/reset"] {
        assert_eq!(check_response(&with, &format!("GET {path}"), &[], "").await.0, 200, "{path}");
    }
    for (path, to) in [("/rooms/01k/17", "/#01k"), ("/invite/x7k2", "/?invite=x7k2"), ("/communities/01j", "/")] {
        let (status, location, _) = check_response(&without, &format!("GET {path}"), &[], "location").await;
        assert_eq!((status, &*location), (307, to));
    }
    for line in ["GET /rooms/a%0Ab", "GET /invite/", "GET /settings/profile", "POST /rooms/01k"] {
        assert_eq!(check_response(&without, line, &[], "").await.0, 404, "{line}");
    }
}

#[tokio::test]
async fn smallest_accepted_encoding_is_sent_and_cached() {
    let routes = routes(Client::embedded(CLIENT)).await;
    for (accepted, coding, body) in [
        ("gzip, deflate, br, zstd", "br", "smallest"),
        ("gzip", "gzip", "small"),
        ("br;q=0, GZIP ; q=0.5", "gzip", "small"),
        ("identity", "", "<!doctype html>the client"),
    ] {
        let accepted = [("accept-encoding", accepted)];
        assert_eq!(
            check_response(&routes, "GET /", &accepted, "content-encoding").await,
            (200, coding.into(), body.into())
        );
        let (_, tag, _) = check_response(&routes, "HEAD /", &accepted, "etag").await;
        let known = format!("\"other\", W/{tag}");
        let again = [accepted[0], ("if-none-match", known.as_str())];
        assert_eq!(check_response(&routes, "GET /rooms/01k", &again, "etag").await, (304, tag, String::new()));
    }
    let (_, length, body) = check_response(&routes, "HEAD /", &[], "content-length").await;
    assert_eq!((&*length, &*body), ("25", ""));
}

#[tokio::test]
async fn file_embedded_only_as_gzip_is_inflated_on_request() {
    let [_, gzipped] = super::Asset::packed("script");
    let routes = routes(Client::embedded(&[("assets/a.js.gz", gzipped.expect("gzip").to_vec().leak())])).await;
    assert_eq!(
        check_response(&routes, "GET /assets/a.js", &[], "content-encoding").await,
        (200, String::new(), "script".into())
    );
    assert_eq!(
        check_response(&routes, "GET /assets/a.js", &[("accept-encoding", "gzip")], "content-encoding").await.1,
        "gzip"
    );
    assert_eq!(check_response(&routes, "GET /assets/a.js.gz", &[], "").await.0, 404);
}
