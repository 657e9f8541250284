//! The operator's interface, for owners and over the node's own socket.

use std::time::Duration;

use axum::{
    body::{Body, to_bytes},
    http::{Request, StatusCode},
};
use hubbub_api::{
    over_socket,
    testing::{PASSWORD, World},
};
use hubbub_identity::auth::sessions::Device;
use hubbub_protocol::{error::ErrorCode, ids::RoomId, room::RoomKind, time::Timestamp};
use hubbub_storage::{AccountStore as _, Effect, EffectStore as _, metadata::Room};
use serde_json::{Value, json};
use tower::ServiceExt;

use super::rooms::{Lab, id_of};

const PATHS: [&str; 11] = [
    "/v1/admin/rooms?name=general",
    "/v1/admin/log-level",
    "/v1/admin/users",
    "/v1/admin/nodes",
    "/v1/admin/shards",
    "/v1/admin/settings",
    "/v1/admin/rooms/0000000000000/where",
    "/v1/admin/supervisors",
    "/v1/admin/rooms/hot",
    "/v1/admin/rooms/0000000000000/actors",
    "/v1/admin/users/0000000000000/actors",
];

#[tokio::test]
async fn only_owners_are_operators_on_the_public_listener() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let ada = world.register("ada").await;
    for path in PATHS {
        let anonymous = world.request("GET", path).send().await;
        assert_eq!(anonymous.code(), "unauthorized", "{path}");
        let member = world.request("GET", path).by(&ada).send().await;
        assert_eq!((member.status, member.code()), (StatusCode::FORBIDDEN, "forbidden"), "{path}");
        let owner = world.request("GET", path).by(&root).send().await;
        let expected = if path.ends_with("where") { StatusCode::NOT_FOUND } else { StatusCode::OK };
        assert_eq!(owner.status, expected, "{path}");
    }
    let body = json!({"name": "eve", "owner": true});
    let answer = world.request("POST", "/v1/admin/users").by(&ada).json(&body).await;
    assert_eq!(answer.code(), "forbidden");
}

#[tokio::test]
async fn socket_callers_are_operators() {
    let world = World::new().await;
    let router = over_socket(&world.app);
    for path in PATHS {
        let request = Request::get(path).body(Body::empty()).expect("a request");
        let answer = router.clone().oneshot(request).await.expect("an answer");
        assert_ne!(answer.status(), StatusCode::UNAUTHORIZED, "{path}");
        let bytes = to_bytes(answer.into_body(), 1_000_000).await.expect("a body");
        assert!(serde_json::from_slice::<Value>(&bytes).is_ok());
    }
}

#[tokio::test]
async fn operator_creates_lists_and_disables_accounts() {
    let world = World::with(hubbub_base::config::values::Registration::Closed, true).await;
    let root = world.owner("root").await;
    let create = |body: Value| {
        let request = world.request("POST", "/v1/admin/users").by(&root);
        async move { request.json(&body).await }
    };
    let ada = create(json!({"name": "ada", "password": PASSWORD, "email": "a@b.c"})).await;
    assert_eq!(ada.status, StatusCode::CREATED);
    assert_eq!((ada.text("name"), ada.text("email")), ("ada", "a@b.c"));
    let bot = create(json!({"name": "bot"})).await;
    assert_eq!(bot.status, StatusCode::CREATED, "an account needs no password");
    assert_eq!(create(json!({"name": "ada"})).await.code(), "conflict");
    assert_eq!(create(json!({"name": "x"})).await.field(), "name");
    let by_password = json!({"name": "bot", "password": ""});
    let by_password = world.request("POST", "/v1/auth/login").json(&by_password).await;
    assert_eq!(by_password.code(), "unauthorized");

    let list = |query: &str| world.request("GET", &format!("/v1/admin/users{query}")).by(&root).send();
    let first = list("?limit=2").await;
    assert_eq!(first.body["items"].as_array().map(Vec::len), Some(2));
    let rest = list(&format!("?limit=2&cursor={}", first.text("next"))).await;
    assert_eq!(rest.body["items"].as_array().map(Vec::len), Some(1));
    assert_eq!(rest.body["next"], Value::Null);
    assert_eq!(list("?name=ada").await.body["items"][0]["id"], ada.body["id"]);
    assert_eq!(list("?name=nobody").await.body["items"], json!([]));
    assert_eq!(list("?limit=101").await.field(), "limit");
    assert_eq!(list("?cursor=x").await.field(), "cursor");

    let login = json!({"name": "ada", "password": PASSWORD});
    let signed_in = world.request("POST", "/v1/auth/login").json(&login).await.body;
    let sessions = world.request("GET", "/v1/auth/sessions").by(&signed_in).send().await;
    let sid = sessions.body["items"][0]["id"].as_str().expect("an id");
    let path = format!("/v1/admin/users/{}/disable", ada.text("id"));
    let disabled = world.request("POST", &path).by(&root).send().await;
    assert_eq!((disabled.status, &disabled.body["disabled"]), (StatusCode::OK, &json!(true)));
    let me = world.request("GET", "/v1/users/@me").by(&signed_in).send().await;
    assert_eq!(me.code(), "unauthorized", "its tokens end at once");
    assert!(world.signed_out.has(sid), "its sockets are closed");
    let refresh = json!({"refresh_token": signed_in["refresh_token"]});
    let refresh = world.request("POST", "/v1/auth/refresh").json(&refresh).await;
    assert_eq!(refresh.code(), "unauthorized");
    let again = world.request("POST", "/v1/auth/login").json(&login).await;
    assert_eq!(again.code(), "unauthorized");
    let nobody = world.request("POST", "/v1/admin/users/0000000000000/disable").by(&root);
    assert_eq!(nobody.send().await.code(), "not_found");
}

#[tokio::test]
async fn operator_creates_program_tokens() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let ada = world.register("ada").await;
    let path = format!("/v1/admin/users/{}/token", ada["user"]["id"].as_str().expect("an id"));
    let made = world.request("POST", &path).by(&root).json(&json!({"device": "backup"})).await;
    assert_eq!(made.status, StatusCode::CREATED);
    let me = world.request("GET", "/v1/users/@me").by(&made.body).send().await;
    assert_eq!(me.text("name"), "ada");
    let sessions = world.request("GET", "/v1/auth/sessions").by(&made.body).send().await;
    let named = sessions.body["items"].as_array().expect("a list");
    assert!(named.iter().any(|session| session["device"] == "backup"));
    assert_eq!(world.request("POST", &path).by(&ada).send().await.code(), "forbidden");
}

#[tokio::test]
async fn long_lived_token_ends_at_ttl_or_with_session() {
    const DAY: Duration = Duration::from_secs(24 * 3_600);
    let world = World::new().await;
    let root = world.owner("root").await;
    let ada = world.register("ada").await;
    let path = format!("/v1/admin/users/{}/token", ada["user"]["id"].as_str().expect("an id"));
    let make = async |ttl_ms: u128| {
        let ttl_ms = u64::try_from(ttl_ms).expect("a test is short");
        world.request("POST", &path).by(&root).json(&json!({"ttl_ms": ttl_ms})).await
    };
    for wrong in [0, 999, (DAY * 366).as_millis()] {
        let refused = make(wrong).await;
        assert_eq!((refused.code(), refused.field()), ("bad_request", "ttl_ms"), "{wrong}");
    }
    let (year, other) = (make((DAY * 365).as_millis()).await.body, make((DAY * 365).as_millis()).await.body);
    assert_eq!(year["expires_in"], 365 * 24 * 3_600);
    let month = make((DAY * 31).as_millis()).await.body;
    let me = async |token: &Value| world.request("GET", "/v1/users/@me").by(token).send().await.status.as_u16();
    assert_eq!((me(&month).await, me(&year).await, me(&other).await), (200, 200, 200));
    world.clock.advance(DAY * 31);
    assert_eq!((me(&month).await, me(&year).await), (401, 200), "the keys of other tokens change meanwhile");
    assert_eq!(world.request("POST", "/v1/auth/logout").by(&other).send().await.status, StatusCode::NO_CONTENT);
    assert_eq!(me(&other).await, 401, "it has been signed out");
    for _ in 0..333 {
        world.clock.advance(DAY);
        assert_eq!(me(&year).await, 200);
    }
    assert_eq!(me(&other).await, 401, "for ever");
    world.clock.advance(DAY);
    assert_eq!(me(&year).await, 401);
}

#[tokio::test]
async fn operator_finds_nodes_shards_rooms_and_settings() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let get = |path: &str| world.request("GET", path).by(&root).send();
    let nodes = get("/v1/admin/nodes").await.body;
    assert_eq!(nodes["items"][0]["node"], 1);
    assert_eq!(nodes["items"][0]["this"], true);
    assert_eq!(nodes["items"][0]["shards"], 256);
    assert_eq!(nodes["items"][0]["actors_failed"], 0);
    let mut shards = Vec::new();
    let mut next = String::new();
    loop {
        let page = get(&format!("/v1/admin/shards?limit=100{next}")).await.body;
        shards.extend(page["items"].as_array().expect("a list").clone());
        match page["next"].as_str() {
            Some(cursor) => next = format!("&cursor={cursor}"),
            None => break,
        }
    }
    let numbers: Vec<_> = shards.iter().filter_map(|shard| shard["shard"].as_u64()).collect();
    assert_eq!(numbers, (0..256).collect::<Vec<_>>());
    let room = RoomId::from_raw(4_242);
    let put = Effect::PutRoom(Box::new(Room {
        private: true,
        ..Room::new(room, None, RoomKind::Group, String::new(), Timestamp(0))
    }));
    world.store.apply(&[put]).await.expect("the store works");
    let place = get(&format!("/v1/admin/rooms/{room}/where")).await.body;
    let shard = world.app.placement.shard_bits().shard_of(room);
    assert_eq!(place, json!({"room": room, "shard": shard, "owner": 1}));
    let settings = get("/v1/admin/settings").await.body;
    assert_eq!(settings["registration"], "open");
    assert_eq!(settings["access_ttl_s"], 900);
    assert_eq!(settings["listen"], "192.0.2.1:8080");
}

#[tokio::test]
async fn operator_finds_rooms_by_name_in_every_community() {
    let lab = Lab::new().await;
    let root = lab.world.owner("root").await;
    let body = json!({"name": "Club"});
    let club = lab.world.request("POST", "/v1/communities").by(&lab.bob).json(&body).await;
    let found = lab.world.request("GET", "/v1/admin/rooms?name=General").by(&root).send().await;
    let items = found.body["items"].as_array().expect("a list");
    let places: Vec<_> = items.iter().map(|item| (&item["name"], &item["community_name"])).collect();
    assert_eq!(places, [(&json!("general"), &json!("Lab")), (&json!("general"), &json!("Club"))]);
    assert_eq!((items[0]["room"].as_str(), &items[1]["community"]), (Some(&*lab.general), &club.body["id"]));
    let none = lab.world.request("GET", "/v1/admin/rooms?name=nowhere").by(&root).send().await;
    assert_eq!(none.body["items"], json!([]));
}

#[tokio::test]
async fn archive_names_resolve_to_stable_ids() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let ada = world.register("ada").await;
    let path = "/v1/admin/import/names?community=Archive";
    let names = json!({"rooms": ["general", "開発/#1", "general"], "users": ["Ada", "ア ダ", "Ada", ""]});
    assert_eq!(world.request("POST", path).by(&ada).json(&names).await.code(), "forbidden");
    let first = world.request("POST", path).by(&root).json(&names).await;
    assert_eq!(first.status, StatusCode::OK, "{:?}", first.body);
    let ids = |field: &str| first.body[field].as_array().expect("a list").clone();
    assert_eq!((ids("rooms").len(), ids("users").len()), (3, 4));
    assert_eq!(ids("rooms")[0], ids("rooms")[2]);
    assert_ne!(ids("users")[0], ids("users")[1]);
    let again = world.request("POST", path).by(&root).json(&names).await;
    assert_eq!(again.body, first.body);

    let many = json!({"users": vec!["x"; 1_001]});
    let refused = world.request("POST", path).by(&root).json(&many).await;
    assert_eq!((refused.code(), &refused.body["error"]["field"]), ("bad_request", &"users".into()));
    let broken = world.request("POST", path).by(&root).json(&json!({"rooms": ["a\nb"]})).await;
    assert_eq!((broken.code(), &broken.body["error"]["field"]), ("bad_request", &"rooms".into()));
}

#[tokio::test]
async fn operator_inspects_individual_actors() {
    let lab = Lab::new().await;
    let root = lab.world.owner("root").await;
    let get = async |path: String| lab.world.request("GET", &path).by(&root).send().await;
    let room = format!("/v1/admin/rooms/{}/actors", lab.general);
    let absent = get(room.clone()).await;
    assert_eq!(absent.body, json!({"room": {"state": "not_here"}, "relay": {"state": "not_here"}}));
    let posting = lab.world.request("POST", &lab.room("/messages")).by(&lab.ada);
    let posting = posting.header("idempotency-key", "018f3c1e-0000-7000-8000-000000000001");
    let posted = posting.json(&json!({"text": "hi"})).await;
    assert_eq!(posted.status, StatusCode::CREATED, "{:?}", posted.body);
    let here = get(room).await;
    let body = json!({"state": "here", "head": posted.body["seq"], "in_flight": 0, "held": 0});
    assert_eq!(here.body, json!({"room": body, "relay": {"state": "not_here"}}));
    let user = get(format!("/v1/admin/users/{}/actors", id_of(&lab.ada))).await;
    assert_eq!(user.body, json!({"user": {"state": "not_here"}, "sessions": []}), "REST makes no session");
    let well = get("/v1/admin/supervisors".to_owned()).await;
    assert_eq!(well.body, json!({"failing": [], "people_failed": 0, "silent": []}));
    assert_eq!(get("/v1/admin/rooms/nothing/actors".to_owned()).await.code(), "not_found");
}

#[tokio::test]
async fn s6_account_disabled_during_sign_in_gets_no_session() {
    let world = World::new().await;
    world.register("ada").await;
    let auth = &world.app.auth;
    let user = auth.authenticate("ada", PASSWORD).await.expect("ada");
    auth.disable(user.id, None).await.expect("the store works");
    let late = auth.begin(&user, Device::default()).await.expect_err("disabled");
    assert_eq!(late.code, ErrorCode::Unauthorized);
}

#[tokio::test]
async fn account_disabled_during_update_stays_disabled() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let id = ada["user"]["id"].as_str().expect("an id").parse().expect("an id");
    let body = json!({"password": "another long one", "current_password": PASSWORD});
    let change = world.request("PATCH", "/v1/users/@me").by(&ada);
    // The update hashes passwords before it writes, so the account is disabled in between.
    let (_, disabled) = tokio::join!(change.json(&body), world.app.auth.disable(id, None));
    disabled.expect("the store works");
    let user = world.store.user(id).await.expect("the store works").expect("ada");
    assert!(user.disabled);
}

#[tokio::test]
async fn hot_rooms_are_ranked_by_requested_measure() {
    let lab = Lab::new().await;
    let root = lab.world.owner("root").await;
    for text in ["one", "two"] {
        let body = json!({"text": text});
        let sent = lab.world.request("POST", &lab.room("/messages")).by(&lab.ada).json(&body).await;
        assert_eq!(sent.status, StatusCode::CREATED, "{:?}", sent.body);
    }
    let hot = |query: &str| lab.world.request("GET", &format!("/v1/admin/rooms/hot{query}")).by(&root).send();
    let reports = hot("").await;
    assert_eq!((reports.status, reports.text("by")), (StatusCode::OK, "cpu"), "{:?}", reports.body);
    let rooms = reports.body["rooms"].as_array().expect("a list");
    let general = rooms.iter().find(|room| room["room"] == lab.general.as_str()).expect("a room with messages");
    assert_eq!(
        (&general["name"], &general["owner"], &general["nodes"]),
        (&json!("general"), &json!(1), &json!([1]))
    );
    assert!(general["cpu_ms_per_s"].as_f64().is_some_and(|ms| ms > 0.0), "{general}");
    assert_eq!(reports.body["silent"], json!([]));
    assert_eq!(hot("?by=deliveries").await.body["rooms"], json!([]), "nobody follows a room");
    assert_eq!(hot("?by=bytes&limit=1").await.text("by"), "bytes");
    assert_eq!(hot("?limit=1").await.body["rooms"].as_array().map(Vec::len), Some(1));
    assert_eq!(hot("?by=smell").await.field(), "by");
    assert_eq!(hot("?limit=0").await.field(), "limit");
}

#[tokio::test]
async fn log_level_needs_operator_and_valid_filter() {
    let world = World::new().await;
    let (root, ada) = (world.owner("root").await, world.register("ada").await);
    let path = "/v1/admin/log-level";
    let put = async |by: &Value, body: Value| world.request("PUT", path).by(by).json(&body).await;
    assert_eq!(put(&ada, json!({"filter": "debug"})).await.code(), "forbidden");
    let slip = put(&root, json!({"filter": "debgu"})).await;
    assert_eq!((slip.code(), slip.field()), ("bad_request", "filter"));
    assert!(slip.body["error"]["message"].as_str().is_some_and(|reports| reports.contains("hubbub_actors=debug")));
    let elsewhere = put(&root, json!({"filter": "debug"})).await;
    assert_eq!(
        (elsewhere.status, elsewhere.code()),
        (StatusCode::CONFLICT, "conflict"),
        "this process does not log"
    );
    let shown = world.request("GET", path).by(&root).send().await;
    assert_eq!(shown.body, json!({"filter": "off", "configured": "off"}));
}
