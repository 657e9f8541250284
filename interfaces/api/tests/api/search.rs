//! Search from a client's point of view, on an in-memory node with an on-disk index.

mod as_read;
mod forums;
mod nodes;
mod permissions;

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use axum::http::StatusCode;
use hubbub_actors::Caller;
use hubbub_api::testing::{TestResponse, World};
use hubbub_base::config::{SearchSettings, values::Registration};
use hubbub_jobs::Runner;
use hubbub_protocol::{
    error::ErrorCode,
    ids::{DeviceId, NodeId, UserId},
    peer::NoPeers,
    rest::{SearchQuestion, SuggestQuestion},
};
use hubbub_search_service::{Indexing, SearchService, SearchState};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio_util::sync::{CancellationToken, DropGuard};

/// A node that searches.
struct Scene {
    world: World,
    _stopping: DropGuard,
    _folder: TempDir,
}

/// A search with only the typed text.
fn typed(q: &str) -> SearchQuestion {
    SearchQuestion { q: Some(q.to_owned()), ..SearchQuestion::default() }
}

fn texts(answer: &TestResponse) -> Vec<&str> {
    let items = answer.body["items"].as_array().unwrap_or_else(|| panic!("{:?}", answer.body));
    items.iter().map(|hit| hit["text"].as_str().expect("a text")).collect()
}

impl Scene {
    async fn new() -> Self {
        let (world, folder) = (World::with(Registration::Open, false).await, TempDir::new().expect("a folder"));
        let stopping = CancellationToken::new();
        follow(&world, &world.app.search, folder.path().join("search"), &stopping);
        while world.app.search.status().state == SearchState::Closed {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        Self { world, _stopping: stopping.drop_guard(), _folder: folder }
    }

    async fn send_request(&self, by: &Value, method: &str, path: &str, body: Value) -> TestResponse {
        self.world.request(method, path).by(by).json(&body).await
    }

    async fn get(&self, by: &Value, path: &str) -> TestResponse {
        self.world.request("GET", path).by(by).send().await
    }

    /// A public community of `owner`, and its first room.
    async fn community(&self, owner: &Value, name: &str) -> (String, String) {
        let made = self.send_request(owner, "POST", "/v1/communities", json!({"name": name, "public": true})).await;
        let id = made.text("id").to_owned();
        let rooms = self.get(owner, &format!("/v1/communities/{id}/rooms")).await.body;
        (id, rooms["items"][0]["id"].as_str().expect("a room").to_owned())
    }

    async fn join(&self, by: &Value, community: &str) {
        let path = format!("/v1/communities/{community}/members/@me");
        assert_eq!(self.send_request(by, "PUT", &path, json!({})).await.status, StatusCode::OK);
    }

    async fn say(&self, by: &Value, room: &str, text: &str) -> u64 {
        let posted =
            self.send_request(by, "POST", &format!("/v1/rooms/{room}/messages"), json!({"text": text})).await;
        posted.body["seq"].as_u64().unwrap_or_else(|| panic!("{:?}", posted.body))
    }

    async fn search(&self, by: &Value, question: &SearchQuestion) -> TestResponse {
        let query = serde_urlencoded::to_string(question).expect("plain fields");
        self.get(by, &format!("/v1/search?{query}")).await
    }
}

#[tokio::test]
async fn new_message_is_found_by_sender_but_not_strangers() {
    let scene = Scene::new().await;
    let (ada, eve) = (scene.world.register("ada").await, scene.world.register("eve").await);
    let (_, general) = scene.community(&ada, "Lab").await;
    let seq = scene.say(&ada, &general, "é high tides at noon").await;
    let found = scene.search(&ada, &SearchQuestion { counts: Some(true), ..typed("tide") }).await;
    let hit = &found.body["items"][0];
    assert_eq!((texts(&found), &hit["seq"]), (vec!["é high tides at noon"], &json!(seq)));
    assert_eq!((&hit["highlights"], &hit["score"]), (&json!([[7, 12]]), &json!(1.0)));
    assert_eq!((&found.body["total"], &found.body["complete"]), (&json!(1), &json!(true)));
    assert_eq!(found.body["users"], json!([ada["user"]]));
    assert_eq!(found.body["counts"]["rooms"], json!([{"room": general, "count": 1}]));
    let nothing = scene.search(&eve, &typed("tide")).await;
    assert_eq!((texts(&nothing).len(), &nothing.body["total"]), (0, &json!(0)));
}

#[tokio::test]
async fn search_finds_poll_answers_and_ignores_accents_and_apostrophes() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let (lab, _) = scene.community(&ada, "Lab").await;
    scene.send_request(&ada, "PATCH", "/v1/users/@me", json!({"display": "Zoé O'Neil"})).await;
    let cafe =
        scene.send_request(&ada, "POST", &format!("/v1/communities/{lab}/rooms"), json!({"name": "café"})).await;
    let poll = json!({"text": "Where?", "poll": {"answers": ["Lighthouse", "Pier"]}});
    scene.send_request(&ada, "POST", &format!("/v1/rooms/{}/messages", cafe.text("id")), poll).await;
    for q in ["lighthouse", "in:cafe", "from:zoe", "from:neil", "from:\"Zoé O’Neil\""] {
        assert_eq!(texts(&scene.search(&ada, &typed(q)).await), ["Where?"], "{q}");
    }
}

#[tokio::test]
async fn results_reflect_edits_and_deletions() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let (_, general) = scene.community(&ada, "Lab").await;
    let seq = scene.say(&ada, &general, "the old harbour").await;
    let path = format!("/v1/rooms/{general}/messages/{seq}");
    scene.send_request(&ada, "PATCH", &path, json!({"text": "the new lighthouse"})).await;
    assert_eq!(texts(&scene.search(&ada, &typed("harbour")).await), Vec::<&str>::new());
    assert_eq!(texts(&scene.search(&ada, &typed("lighthouse")).await), ["the new lighthouse"]);
    let suggested = async || scene.get(&ada, "/v1/search/suggest?q=lighth").await.body["items"].clone();
    while suggested().await == json!([]) {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    scene.send_request(&ada, "DELETE", &path, json!({})).await;
    assert_eq!(suggested().await, json!([]), "its words are not suggested");
    assert_eq!(texts(&scene.search(&ada, &typed("lighthouse")).await), Vec::<&str>::new());
}

#[tokio::test]
async fn pages_have_no_duplicates_and_cursors_bind_to_query() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let (_, general) = scene.community(&ada, "Lab").await;
    for number in 0..25 {
        scene.say(&ada, &general, &format!("needle {number}")).await;
    }
    for sort in ["newest", "relevance"] {
        let (mut seen, mut cursor) = (Vec::new(), None);
        loop {
            let sort = Some(sort.to_owned());
            let question = SearchQuestion { sort, limit: Some(10), cursor: cursor.take(), ..typed("needle") };
            let page = scene.search(&ada, &question).await;
            seen.extend(texts(&page).into_iter().map(str::to_owned));
            let Some(next) = page.body["next"].as_str() else { break };
            let other = SearchQuestion { cursor: Some(next.to_owned()), q: Some("thread".into()), ..question };
            let refused = scene.search(&ada, &other).await;
            assert_eq!((refused.code(), refused.field()), ("bad_request", "cursor"));
            cursor = Some(next.to_owned());
            scene.say(&ada, &general, "another needle comes").await;
        }
        let mut distinct = seen.clone();
        distinct.retain(|text| text != "another needle comes");
        distinct.sort_unstable();
        distinct.dedup();
        assert_eq!(distinct.len(), 25, "{sort}: {seen:?}");
        let numbered = seen.iter().filter(|text| *text != "another needle comes");
        assert_eq!(numbered.count(), 25, "{sort}: {seen:?}");
    }
}

#[tokio::test]
async fn name_filters_resolve_only_visible_people_and_rooms() {
    let scene = Scene::new().await;
    let (ada, bob) = (scene.world.register("ada").await, scene.world.register("bob").await);
    scene.world.register("eve").await;
    let (community, general) = scene.community(&ada, "Lab").await;
    scene.join(&bob, &community).await;
    scene.send_request(&ada, "PATCH", "/v1/users/@me", json!({"display": "Grace Hopper"})).await;
    scene.say(&ada, &general, "tides by ada").await;
    scene.say(&bob, &general, "tides by bob").await;
    for (text, found) in [
        ("tides from:Bob", "tides by bob"),
        ("tides -from:bob in:#general", "tides by ada"),
        ("from:me in:Lab/general", "tides by ada"),
        ("tides after:yesterday from:ada", "tides by ada"),
        ("from:\"Grace Hopper\"", "tides by ada"),
        ("from:grace", "tides by ada"),
    ] {
        assert_eq!(texts(&scene.search(&ada, &typed(text)).await), [found], "{text}");
    }
    scene.send_request(&bob, "PATCH", "/v1/users/@me", json!({"display": "grace hopper"})).await;
    let of = async |name: &str| texts(&scene.search(&ada, &typed(&format!("from:\"{name}\""))).await).len();
    assert_eq!((of("Grace Hopper").await, of("GRACE HOPPER").await), (1, 2));
    let refused = |name: &str| {
        let question = typed(&format!("tides from:{name}"));
        let scene = &scene;
        let ada = &ada;
        async move {
            let answer = scene.search(ada, &question).await;
            assert_eq!((answer.code(), answer.field()), ("bad_request", "q"), "{:?}", answer.body);
            answer.body["error"]["message"]
                .as_str()
                .expect("a sentence")
                .replace(&question.q.expect("a text")[11..], "X")
        }
    };
    assert_eq!(refused("eve").await, refused("zed").await, "a stranger looks like a nonexistent user");
    // A user who has left is still known through their messages.
    scene.send_request(&bob, "DELETE", &format!("/v1/communities/{community}/members/@me"), json!({})).await;
    assert_eq!(texts(&scene.search(&ada, &typed("from:bob")).await), ["tides by bob"]);
}

#[tokio::test]
async fn unusual_queries_succeed_or_are_refused() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let (_, general) = scene.community(&ada, "Lab").await;
    scene.say(&ada, &general, "the tides of march").await;
    let (long, many) = ("a".repeat(10_000), "word ".repeat(1_000));
    for (text, refused) in [
        (long.as_str(), true),
        (many.as_str(), true),
        ("\"the tides", false),
        ("the of", false),
        ("OR OR", false),
        ("from:", true),
        ("\u{0}\u{1}\u{7f}", false),
        ("t*", true),
        ("before:2024-02-31", true),
        ("", false),
    ] {
        let begun = Instant::now();
        let answer = scene.search(&ada, &typed(text)).await;
        // These take milliseconds. The bound only has to catch runaway parsing or matching.
        assert!(begun.elapsed() < Duration::from_secs(10), "{:?}", begun.elapsed());
        if refused {
            assert_eq!((answer.code(), answer.field()), ("bad_request", "q"), "{:?}", answer.body);
            assert!(answer.body["error"]["at"].is_array(), "{:?}", answer.body);
        } else {
            assert_eq!(answer.status, StatusCode::OK, "{text:?}: {:?}", answer.body);
        }
    }
    let gone = SearchQuestion { room: Some("0000000000009".into()), ..typed("tides") };
    assert_eq!(scene.search(&ada, &gone).await.code(), "not_found");
}

#[tokio::test]
async fn partial_queries_get_suggestions() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let (_, general) = scene.community(&ada, "Lab").await;
    scene.say(&ada, &general, "a lighthouse on the rocks").await;
    for (text, kind, expected) in [
        ("lig", "word", "lighthouse"),
        ("fr", "filter", "from:"),
        ("rocks has:l", "value", "link"),
        ("from:a", "person", "ada"),
        ("in:gen", "room", "general"),
    ] {
        let question = SuggestQuestion { q: Some(text.to_owned()), ..SuggestQuestion::default() };
        let query = serde_urlencoded::to_string(&question).expect("plain fields");
        let begun = Instant::now();
        loop {
            let answer = scene.get(&ada, &format!("/v1/search/suggest?{query}")).await;
            let items = answer.body["items"].as_array().expect("a list");
            if items.contains(&json!({"text": expected, "kind": kind})) {
                break;
            }
            // New words are completed once the index has committed them.
            assert!(begun.elapsed() < Duration::from_secs(10), "{text}: {:?}", answer.body);
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }
}

#[tokio::test]
async fn disabled_search_indexes_nothing_and_returns_error() {
    let (world, folder) = (World::with(Registration::Open, false).await, TempDir::new().expect("a folder"));
    let (app, nobody) = (&world.app, Arc::new(NoPeers(NodeId(1))));
    let off = SearchSettings { enabled: false };
    let service = SearchService::new(&app.hub, &app.communities, app.placement.clone(), nobody, false, &off);
    let index = folder.path().join("search");
    Indexing::register(&service, index.clone(), &mut app.runner()).round().await.expect("a round");
    assert!(!index.exists() && !service.rebuild());
    assert_eq!(service.status().state, SearchState::Off);
    let caller = Caller { user: UserId::from_raw(1), device: DeviceId::from_raw(1) };
    let refused = service.answer(caller, &typed("tide")).await.expect_err("it is off");
    assert_eq!((refused.code, refused.message.as_str()), (ErrorCode::NotFound, "search is off on this server"));
}

/// Keeps the index in `folder` up to date until `stopping`.
fn follow(world: &World, search: &Arc<SearchService>, folder: std::path::PathBuf, stopping: &CancellationToken) {
    let (mut runner, stopping) = (Runner::new(world.app.hub.jobs()), stopping.clone());
    let indexing = Indexing::register(search, folder, &mut runner);
    tokio::spawn(async move {
        runner.run(stopping).await;
        indexing.close().await;
    });
}
