//! Download permissions and headers.

use std::time::Duration;

use axum::{
    Router,
    body::{Body, to_bytes},
    http::Request,
};
use hubbub_api::testing::World;
use hubbub_base::config::FileSettings;
use hubbub_pages::around;
use serde_json::{Value::Null, json};
use tower::ServiceExt;

use super::PICTURE;
use crate::rooms::{Lab, id_of};

#[tokio::test]
async fn s8_file_access_follows_current_message_access() {
    let lab = Lab::new().await;
    let (eve, file) = (lab.world.register("eve").await, lab.upload(&lab.ada, "a.txt", b"hello").await);
    assert_eq!(lab.fetch(&lab.bob, &file).await.code(), "not_found");
    let sent = lab.send_file(&lab.ada, &file).await.body;
    for rest in ["", "/info", "/link", "/preview"] {
        assert_eq!(lab.fetch(&eve, &format!("{file}{rest}")).await.code(), "not_found");
    }
    assert_eq!(lab.world.request("GET", &format!("/v1/files/{file}")).send().await.code(), "unauthorized");

    let link = async |by| lab.fetch(by, &format!("{file}/link")).await.text("url").to_owned();
    let follow = async |url: &str| lab.world.request("GET", url).send().await;
    let (of_bob, of_ada) = (link(&lab.bob).await, link(&lab.ada).await);
    assert_eq!(follow(&of_bob).await.bytes, b"hello");
    lab.done(&lab.ada, &format!("DELETE ~/members/{}", id_of(&lab.bob)), Null).await;
    assert_eq!([follow(&of_bob).await.code(), lab.fetch(&lab.bob, &file).await.code()], ["not_found"; 2]);
    assert_eq!(follow(&of_bob.replace(id_of(&lab.bob), id_of(&lab.ada))).await.code(), "forbidden");
    lab.world.clock.advance(Duration::from_secs(61));
    assert_eq!(follow(&of_ada).await.code(), "forbidden");
    lab.done(&lab.ada, &format!("DELETE {}/{}", lab.room("/messages"), sent["seq"]), Null).await;
    assert_eq!(lab.fetch(&lab.ada, &file).await.code(), "not_found");
    assert!(!json!(lab.list(&lab.ada, &lab.room("/events")).await).to_string().contains("a.txt"));
}

#[tokio::test]
async fn only_media_is_inline_and_all_files_are_sandboxed() {
    let lab = Lab::new().await;
    for (bytes, served, how) in [
        (PICTURE, "image/gif", "inline"),
        (b"  <html><script>1</script>", "application/octet-stream", "attachment"),
        (b"<svg xmlns='http://www.w3.org/2000/svg'/>", "application/octet-stream", "attachment"),
        (b"MZ\x90\0\x03\0\0\0", "application/octet-stream", "attachment"),
        (b"%PDF-1.7\n", "application/pdf", "attachment"),
    ] {
        let got = lab.fetch(&lab.bob, &lab.upload(&lab.bob, "é\".png", bytes).await).await;
        assert_eq!((got.header("content-type"), got.header("x-content-type-options")), (served, "nosniff"));
        assert_eq!(
            got.header("content-disposition"),
            format!("{how}; filename=\"__.png\"; filename*=UTF-8''%C3%A9%22.png")
        );
        assert!(got.header("content-security-policy").starts_with("sandbox; default-src 'none'"));
        assert_eq!(got.header("cache-control"), "private, max-age=31536000, immutable");
    }
}

#[tokio::test]
async fn ranges_variants_and_previews_are_served() {
    let lab = Lab::new().await;
    let (text, picture) =
        (lab.upload(&lab.bob, "a", b"caf\xe9 noir").await, lab.upload(&lab.bob, "b", PICTURE).await);
    let get = || lab.world.request("GET", &format!("/v1/files/{text}")).by(&lab.bob);
    for (range, status, content_range, bytes) in [
        ("bytes=1-2", 206, "bytes 1-2/9", &b"af"[..]),
        ("bytes=-4", 206, "bytes 5-8/9", b"noir"),
        ("bytes=7-99", 206, "bytes 7-8/9", b"ir"),
    ] {
        let got = get().header("range", range).send().await;
        assert_eq!(
            (got.status.as_u16(), got.header("content-range"), &got.bytes[..]),
            (status, content_range, bytes)
        );
    }
    for (range, status) in [("bytes=9-", 416), ("bytes=-0", 416), ("bytes=3-1", 200), ("bytes=0-1,3-4", 200)] {
        assert_eq!(get().header("range", range).send().await.status, status, "{range}");
    }
    assert_eq!(get().header("if-none-match", get().send().await.header("etag")).send().await.status, 304);
    assert_eq!(lab.fetch(&lab.bob, &format!("{text}/preview")).await.bytes, "café noir".as_bytes());
    assert_eq!(lab.fetch(&lab.bob, &format!("{text}/small")).await.code(), "not_found");
    for variant in ["small", "medium", "large", "still"] {
        assert_eq!(&lab.fetch(&lab.bob, &format!("{picture}/{variant}")).await.bytes[8..12], b"WEBP");
    }
}

#[tokio::test]
async fn cdn_url_is_shared_and_expires_within_minute() {
    let settings = FileSettings { cdn_url: "https://cdn.example/".to_owned(), ..FileSettings::default() };
    let lab = Lab::in_world(World::with_files(settings).await).await;
    let file = lab.upload(&lab.bob, "a", PICTURE).await;
    lab.send_file(&lab.bob, &file).await;
    let address = lab.fetch(&lab.ada, &file).await.header("location").to_owned();
    assert_eq!(lab.fetch(&lab.bob, &file).await.header("location"), address);
    let from_origin =
        || lab.world.request("GET", address.strip_prefix("https://cdn.example").expect("the CDN")).send();
    let got = from_origin().await;
    assert!(got.bytes == PICTURE && got.header("cache-control").starts_with("public, max-age="));
    lab.world.clock.advance(Duration::from_secs(61));
    assert_eq!(from_origin().await.code(), "forbidden");
}

#[tokio::test]
async fn published_room_shows_pictures_with_alt_text() {
    let lab = Lab::new().await;
    let file = lab.upload(&lab.bob, "a.gif", PICTURE).await;
    lab.done(&lab.bob, &format!("PATCH /v1/files/{file}"), json!({"description": "An \"owl\" <b>"})).await;
    lab.send_file(&lab.bob, &file).await;
    let publish =
        async |is: bool| lab.done(&lab.ada, &format!("PATCH {}", lab.room("")), json!({"published": is})).await;
    let picture = format!("/v1/files/{file}/medium");
    publish(true).await;
    let request = Request::get("/c/lab/general").header("host", "chat.example");
    let routes = around(&lab.world.app, Router::new());
    let mut page = routes.clone().oneshot(request.body(Body::empty()).expect("a request")).await.expect("a page");
    if let Some(moved) = page.headers().get("location").and_then(|to| to.to_str().ok()) {
        page = routes
            .oneshot(Request::get(moved).header("host", "chat.example").body(Body::empty()).expect("a request"))
            .await
            .expect("a page");
    }
    let page = to_bytes(page.into_body(), 1 << 20).await.expect("a body");
    let page = String::from_utf8_lossy(&page).replace('\'', "\"");
    assert!(page.contains(&picture) && page.contains("alt=\"An &quot;owl&quot; &lt;b&gt;\""), "{page}");
    assert_eq!(lab.world.request("GET", &picture).send().await.header("cache-control"), "public, max-age=60");
    publish(false).await;
    assert_eq!(lab.world.request("GET", &picture).send().await.code(), "unauthorized");
}

/// A player kept the address that it was redirected to, and could not seek once that had expired.
#[tokio::test]
async fn player_url_is_valid_after_one_hour() {
    let settings = FileSettings { cdn_url: "https://cdn.example/".to_owned(), ..FileSettings::default() };
    let lab = Lab::in_world(World::with_files(settings).await).await;
    let file = lab.upload(&lab.bob, "a.wav", b"RIFF\x24\0\0\0WAVEfmt \x10\0\0\0").await;
    let seek = |url: &str| lab.world.request("GET", url).header("range", "bytes=8-11");
    assert_eq!(seek(&format!("/v1/files/{file}/original")).by(&lab.bob).send().await.bytes, b"WAVE");
    assert_eq!(seek(&format!("/v1/files/{file}/download")).by(&lab.bob).send().await.status, 307);
    let link = lab.fetch(&lab.bob, &format!("{file}/link")).await.text("url").to_owned();
    lab.world.clock.advance(Duration::from_secs(3_600));
    assert_eq!(seek(&link).send().await.bytes, b"WAVE");
    lab.world.clock.advance(Duration::from_secs(5 * 3_600));
    assert_eq!(seek(&link).send().await.code(), "forbidden");
}
