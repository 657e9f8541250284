//! Visibility and content of published rooms.

mod answers;
mod moved;
mod reading;
mod taken_back;

use std::{io::Read as _, sync::atomic::Ordering, time::Duration};

use axum::{
    body::to_bytes,
    http::{Request, StatusCode},
};
use hubbub_api::testing::{PASSWORD, TestResponse, World};
use serde_json::{Value, json};
use tower::ServiceExt as _;

use super::*;

/// A public community of ada with a room that she has published.
struct Sea {
    world: World,
    routes: Router,
    ada: Value,
    community: String,
    room: String,
}

/// An HTTP response.
struct Shown {
    status: u16,
    headers: axum::http::HeaderMap,
    text: String,
}

impl Shown {
    fn header(&self, name: &str) -> &str {
        self.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }
}

impl Sea {
    async fn new() -> Self {
        let world = World::new().await;
        let ada = world.register("ada").await;
        let body = json!({"name": "Sea & Sky", "public": true});
        let community = world.request("POST", "/v1/communities").by(&ada).json(&body).await.text("id").to_owned();
        let rooms = world.request("GET", &format!("/v1/communities/{community}/rooms")).by(&ada).send().await;
        let room = rooms.body["items"][0]["id"].as_str().expect("a room").to_owned();
        let routes = around(&world.app, Router::new().fallback(async || StatusCode::IM_A_TEAPOT));
        let sea = Self { world, routes, ada, community, room };
        assert_eq!(sea.change(&json!({"published": true})).await.body["published"], true);
        sea
    }

    async fn get(&self, path: &str) -> Shown {
        self.get_with(path, &[]).await
    }

    async fn get_with(&self, path: &str, headers: &[(&str, &str)]) -> Shown {
        let mut request = Request::get(path).header("host", "chat.example");
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let request = request.body(Body::empty()).expect("a request");
        let response = self.routes.clone().oneshot(request).await.expect("an answer");
        let (head, body) = response.into_parts();
        let body = to_bytes(body, 1 << 24).await.expect("a body");
        let (status, text) = (head.status.as_u16(), String::from_utf8_lossy(&body).into_owned());
        Shown { status, headers: head.headers, text }
    }

    /// Fetches a page, following redirects.
    async fn page(&self, path: &str) -> Shown {
        let shown = self.get(path).await;
        if shown.status == 301 { self.get(shown.header("location")).await } else { shown }
    }

    async fn front(&self) -> Shown {
        // New messages may appear after a short delay.
        self.world.clock.advance(Duration::from_millis(300));
        self.page(&self.path()).await
    }

    fn path(&self) -> String {
        format!("/c/{}/{}", self.community, self.room)
    }

    async fn change(&self, change: &Value) -> TestResponse {
        self.world.request("PATCH", &format!("/v1/rooms/{}", self.room)).by(&self.ada).json(change).await
    }

    async fn say(&self, who: &Value, room: &str, text: &str) -> u64 {
        let path = format!("/v1/rooms/{room}/messages");
        let answer = self.world.request("POST", &path).by(who).json(&json!({"text": text})).await;
        answer.body["seq"].as_u64().unwrap_or_else(|| panic!("{:?}", answer.body))
    }

    /// Starts a thread with one reply, and gives its id.
    async fn thread(&self, seq: u64, request: &Value) -> String {
        let path = format!("/v1/rooms/{}/messages/{seq}/thread", self.room);
        let thread = self.world.request("POST", &path).by(&self.ada).json(request).await.text("room").to_owned();
        self.say(&self.ada, &thread, "a reply").await;
        thread
    }

    async fn delete(&self, room: &str, seq: u64) {
        let path = format!("/v1/rooms/{room}/messages/{seq}");
        assert!(self.world.request("DELETE", &path).by(&self.ada).send().await.status.is_success());
    }

    /// A request by ada that must succeed.
    async fn done(&self, method: &str, path: &str, body: Value) -> TestResponse {
        let answer = self.world.request(method, path).by(&self.ada).json(&body).await;
        assert!(answer.status.is_success(), "{path}: {}", answer.body);
        answer
    }

    /// The text of a page below the room's.
    async fn below(&self, part: &str) -> String {
        let shown = self.page(&format!("{}/{part}", self.path())).await;
        assert_eq!(shown.status, 200, "{part}");
        shown.text
    }

    async fn member(&self, name: &str) -> Value {
        let who = self.world.register(name).await;
        let join = format!("/v1/communities/{}/members/@me", self.community);
        assert_eq!(self.world.request("PUT", &join).by(&who).send().await.status, StatusCode::OK);
        who
    }
}

#[tokio::test]
async fn published_room_is_read_without_an_account() {
    let sea = Sea::new().await;
    let seq = sea.say(&sea.ada, &sea.room, "High water at **14:20**. <script>alert(1)</script>").await;
    let started = format!("/v1/rooms/{}/messages/{seq}/thread", sea.room);
    let thread = sea.world.request("POST", &started).by(&sea.ada).json(&json!({"title": "Boots?"})).await;
    let reply = sea.say(&sea.ada, thread.text("room"), "Yes, all of you, and the long ropes.").await;

    let front = sea.front().await;
    assert_eq!((front.status, front.header("content-type")), (200, "text/html; charset=utf-8"));
    for part in [
        "<title>general · Sea &amp; Sky</title>",
        "<strong>14:20</strong>. &lt;script&gt;alert(1)&lt;/script&gt;",
        "<link rel='canonical' href='http://chat.example/c/sea-sky-",
        "<meta property='og:title' content='general · Sea &amp; Sky'>",
        "<time datetime='2027-01-15T08:00:00.000Z'>08:00</time>",
        "<bdi>Boots?</bdi></a>, 1 reply",
        "<bdi>ada</bdi>",
    ] {
        assert!(front.text.contains(part), "{part} is not in {}", front.text);
    }
    assert!(!front.text.contains("<script"), "{}", front.text);
    let below = |part: &str| format!("{}/{part}", sea.path());
    for (path, part) in [
        (below(&seq.to_string()), "High water"),
        (below("2027-01-15"), "15 January 2027"),
        (below(thread.text("room")), "the long ropes"),
        (below(&format!("{}/{reply}", thread.text("room"))), "the long ropes"),
        (below("feed.xml"), "&lt;strong&gt;14:20&lt;/strong&gt;"),
        (below("sitemap.xml"), "/2027-01-15</loc>"),
        (format!("/c/{}", sea.community), "general"),
        ("/c".to_owned(), "Sea &amp; Sky"),
        ("/sitemap.xml".to_owned(), "/sitemap.xml</loc>"),
        ("/robots.txt".to_owned(), "Sitemap: http://chat.example/sitemap.xml"),
    ] {
        let shown = sea.page(&path).await;
        assert_eq!(shown.status, 200, "{path}");
        assert!(shown.text.contains(part), "{path}: {part} is not in {}", shown.text);
    }
    for other in ["/", "/cats", "/v1/rooms", "/rooms/0000000000001"] {
        assert_eq!(sea.get(other).await.status, 418, "{other} is passed on");
    }
    let meter = sea.world.app.routes.rows().iter().find(|row| row.path == PAGES).expect("pages are counted");
    assert!(meter.answers[1].load(Ordering::Relaxed) > 10, "{meter:?}");
}

#[tokio::test]
async fn room_is_found_by_name_without_id() {
    let sea = Sea::new().await;
    let address = sea.get(&sea.path()).await.header("location").to_owned();
    for typed in ["/c/sea-sky/general", "/c/Sea-Sky/General/", &format!("/c/{}/general", sea.community)] {
        let shown = sea.get(typed).await;
        assert_eq!((shown.status, shown.header("location")), (301, &*address), "{typed}");
    }
    assert!(address.starts_with(sea.get("/c/sea-sky").await.header("location")));
    assert_eq!(sea.get("/c/sea-sky/general/feed.xml").await.header("location"), format!("{address}/feed.xml"));
    for nowhere in ["/c/sea-sky/attic", &format!("{address}/nonsense"), &format!("{address}/2027-02-31")] {
        assert_eq!(sea.get(nowhere).await.status, 404, "{nowhere}");
    }
    // A second community with the same name makes it ambiguous.
    let body = json!({"name": "Sea, Sky", "public": true});
    let other = sea.world.request("POST", "/v1/communities").by(&sea.ada).json(&body).await;
    let rooms = format!("/v1/communities/{}/rooms", other.text("id"));
    let rooms = sea.world.request("GET", &rooms).by(&sea.ada).send().await;
    let room = format!("/v1/rooms/{}", rooms.body["items"][0]["id"].as_str().expect("a room"));
    let published = sea.world.request("PATCH", &room).by(&sea.ada).json(&json!({"published": true})).await;
    assert_eq!(published.status, StatusCode::OK);
    assert_eq!(sea.get("/c/sea-sky/general").await.status, 404);
    sea.change(&json!({"published": false})).await;
    assert_eq!(sea.get("/c/sea-sky/general").await.status, 301, "unpublished names are not shown");
}

#[tokio::test]
async fn unpublished_content_is_not_found() {
    let sea = Sea::new().await;
    let seq = sea.say(&sea.ada, &sea.room, "Only for the harbour").await;
    let paths = [
        "".to_owned(),
        format!("/{seq}"),
        "/2027-01-15".to_owned(),
        "/feed.xml".to_owned(),
        "/sitemap.xml".to_owned(),
    ];
    let unknown = sea.get("/c/0000000000001/0000000000002").await;
    assert_eq!((unknown.status, unknown.header("cache-control")), (404, "public, max-age=30"));
    let community = format!("/v1/communities/{}", sea.community);
    let room = format!("/v1/rooms/{}", sea.room);
    let (shut, open) = (json!({"public": false}), json!({"public": true}));
    let steps = [
        (&room, json!({"published": false})),
        (&room, json!({"published": true, "archived": true})),
        (&room, json!({"archived": false, "private": true})),
        (&room, json!({"private": false})),
        (&community, shut),
        (&community, open),
    ];
    for (path, change) in steps {
        for path in &paths {
            sea.page(&format!("{}{path}", sea.path())).await;
        }
        let changed = sea.world.request("PATCH", path).by(&sea.ada).json(&change).await;
        assert_eq!(changed.status, StatusCode::OK, "{change}: {:?}", changed.body);
        for path in &paths {
            let shown = sea.get(&format!("{}{path}", sea.path())).await;
            assert_eq!((shown.status, &shown.text), (404, &unknown.text), "{path} after {change}");
        }
    }
    assert_eq!(sea.change(&json!({"published": true})).await.status, StatusCode::OK);
    assert_eq!(sea.front().await.status, 200);
    assert_eq!(sea.world.request("DELETE", &room).by(&sea.ada).send().await.status, StatusCode::NO_CONTENT);
    assert_eq!(sea.get(&sea.path()).await.status, 404);
    // The log of the community has its id.
    assert_eq!(sea.get(&format!("/c/{0}/{0}", sea.community)).await.status, 404);
    for nonsense in ["/c/a", "/c/%00/x", "/c/a/b/c/d/e", "/c/0000000000001/0000000000002/99999999999999999999"] {
        assert_eq!(sea.get(nonsense).await.status, 404, "{nonsense}");
    }
}

#[tokio::test]
async fn deletes_edits_and_renames_apply_immediately() {
    let sea = Sea::new().await;
    let bob = sea.member("bob").await;
    let first = sea.say(&bob, &sea.room, "I said a secret").await;
    let second = sea.say(&bob, &sea.room, "and another, <@0000000000001>").await;
    let path = sea.front().await.header("etag").to_owned();
    assert!(!path.is_empty());
    let day = format!("{}/2027-01-15", sea.path());
    assert!(sea.page(&day).await.text.contains("a secret"));

    let message = |seq| format!("/v1/rooms/{}/messages/{seq}", sea.room);
    assert!(sea.world.request("DELETE", &message(first)).by(&bob).send().await.status.is_success());
    let edited =
        sea.world.request("PATCH", &message(second)).by(&bob).json(&json!({"text": "something else"})).await;
    assert_eq!(edited.status, StatusCode::OK);
    for path in [&sea.path(), &day] {
        let shown = sea.page(path).await.text;
        assert!(
            !shown.contains("secret") && !shown.contains("another") && shown.contains("something else"),
            "{shown}"
        );
    }
    assert_eq!(sea.get(&format!("{}/{first}", sea.path())).await.status, 404);

    assert!(sea.page(&day).await.text.contains("<bdi>bob</bdi>"));
    let change = json!({"unnamed_on_web": true});
    let me = sea.world.request("PATCH", "/v1/users/@me").by(&bob).json(&change).await;
    assert_eq!(me.body["unnamed_on_web"], true);
    let shown = sea.page(&day).await.text;
    assert!(!shown.contains("bob") && shown.contains("<bdi>a member</bdi>"), "{shown}");

    let old = sea.get(&sea.path()).await.header("location").to_owned();
    sea.change(&json!({"name": "Häfen", "topic": "Boats <in> harbours"})).await;
    let moved = sea.get(&old).await;
    assert_eq!(moved.status, 301);
    assert!(moved.header("location").contains("/h%C3%A4fen-"), "{}", moved.header("location"));
    assert!(sea.page(&old).await.text.contains("Boats &lt;in&gt; harbours"));
}

#[tokio::test]
async fn publishing_needs_owner_and_room_open_to_all_members() {
    let sea = Sea::new().await;
    let bob = sea.member("bob").await;
    let publish = json!({"published": true});
    let path = format!("/v1/rooms/{}", sea.room);
    assert_eq!(sea.world.request("PATCH", &path).by(&bob).json(&publish).await.status, StatusCode::FORBIDDEN);
    let refused = sea.change(&json!({"private": true, "published": true})).await;
    assert_eq!((refused.code(), refused.field()), ("bad_request", "published"));
    let body = json!({"name": "Cove"});
    let closed = sea.world.request("POST", "/v1/communities").by(&sea.ada).json(&body).await;
    let rooms = format!("/v1/communities/{}/rooms", closed.text("id"));
    let rooms = sea.world.request("GET", &rooms).by(&sea.ada).send().await;
    let room = format!("/v1/rooms/{}", rooms.body["items"][0]["id"].as_str().expect("a room"));
    let refused = sea.world.request("PATCH", &room).by(&sea.ada).json(&publish).await;
    assert_eq!((refused.code(), refused.field()), ("bad_request", "published"));
}

#[tokio::test]
async fn page_is_small_compressed_and_cached() {
    let sea = Sea::new().await;
    let words = [
        "harbour", "tide", "rope", "boots", "ferry", "gauge", "median", "canoe", "lantern", "pontoon", "heron",
        "ladder",
    ];
    let mut dice = 7_usize;
    for _ in 0..60 {
        let text: Vec<String> = (0..50)
            .map(|_| {
                dice = dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
                format!("{}{}", words[(dice >> 40) % words.len()], (dice >> 50) % 100)
            })
            .collect();
        sea.say(&sea.ada, &sea.room, &text.join(" ")).await;
    }
    let path = sea.get(&sea.path()).await.header("location").to_owned();
    let packed = sea.get_with(&path, &[("accept-encoding", "gzip, br")]).await;
    let length: usize = packed.header("content-length").parse().expect("a length");
    assert!(length > 2_000 && length <= 14_000, "{length} bytes");
    assert_eq!(packed.header("content-encoding"), "gzip");
    assert_eq!((packed.header("x-robots-tag"), packed.header("cache-control")), ("all", "public, max-age=30"));
    assert!(packed.header("content-security-policy").starts_with("default-src 'none'"));
    let tag = packed.header("etag").to_owned();
    let again = sea.get_with(&path, &[("accept-encoding", "gzip"), ("if-none-match", &tag)]).await;
    assert_eq!((again.status, again.text.len()), (304, 0));

    // Paging through the day yields each message once.
    let mut next = Some(format!("{path}/2027-01-15"));
    let mut seen = 0;
    while let Some(path) = next {
        let part = sea.get(&path).await.text;
        seen += part.matches("<div class='text'>").count();
        let more = part.split("<nav><a href='").nth(1).filter(|more| more.contains("Read on"));
        next = more.and_then(|more| more.split('\'').next()).map(str::to_owned);
    }
    assert_eq!(seen, 60);
}

#[tokio::test]
async fn day_pages_link_to_each_other() {
    let sea = Sea::new().await;
    for text in ["in January", "in February", "in March"] {
        let name = json!({"name": "ada", "password": PASSWORD});
        let ada = sea.world.request("POST", "/v1/auth/login").json(&name).await.body;
        sea.say(&ada, &sea.room, text).await;
        sea.world.clock.advance(Duration::from_secs(31 * 24 * 3_600));
    }
    let path = sea.get(&sea.path()).await.header("location").to_owned();
    let february = format!("{path}/2027-02-15");
    let shown = sea.get(&february).await;
    assert!(shown.text.contains("in February") && !shown.text.contains("in March"), "{}", shown.text);
    assert!(shown.text.contains("/2027-01-15'>Before: 15 January 2027"), "{}", shown.text);
    assert!(shown.text.contains("/2027-03-18'>Next: 18 March 2027"), "{}", shown.text);
    assert_eq!(sea.get(&format!("{path}/2027-02-16")).await.status, 404);
    let mut packed = Vec::new();
    let zipped = sea.routes.clone().oneshot(
        Request::get(&february)
            .header("host", "chat.example")
            .header("accept-encoding", "gzip")
            .body(Body::empty())
            .expect("a request"),
    );
    let zipped = to_bytes(zipped.await.expect("an answer").into_body(), 1 << 20).await.expect("a body");
    flate2::read::GzDecoder::new(&zipped[..]).read_to_end(&mut packed).expect("gzip");
    assert_eq!(String::from_utf8_lossy(&packed), shown.text);
}
