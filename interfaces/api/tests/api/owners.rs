//! Ownership of the installation and of communities, and succession.

use axum::{
    body::Body,
    http::{Request, StatusCode},
};
use hubbub_api::{
    over_socket,
    testing::{PASSWORD, TestResponse, World},
};
use hubbub_archive::import::{community, importer::Importer};
use hubbub_identity::auth::accounts::NewAccount;
use hubbub_storage::CommunityStore as _;
use serde_json::{Value, json};
use tower::ServiceExt as _;

use super::rooms::{Lab, id_of};

async fn act(world: &World, by: &Value, user: &str, what: &str, body: Value) -> TestResponse {
    world.request("POST", &format!("/v1/admin/users/{user}/{what}")).by(by).json(&body).await
}

fn message(answer: &TestResponse) -> &str {
    answer.body["error"]["message"].as_str().unwrap_or_default()
}

#[tokio::test]
async fn account_is_found_by_id_or_case_insensitive_name() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let ada = world.register("ada").await;
    let id = id_of(&ada);
    for named in ["ada", "Ada", "%20ADA%20", id, &id.to_ascii_lowercase()] {
        let found = world.request("GET", &format!("/v1/admin/users/{named}")).by(&root).send().await;
        assert_eq!((found.status, found.text("id")), (StatusCode::OK, id), "{named}");
        let listed = world.request("GET", &format!("/v1/admin/users?name={named}")).by(&root).send().await;
        assert_eq!(listed.body["items"][0]["id"], id, "{named}");
    }
    let nobody = act(&world, &root, "eve", "disable", json!({})).await;
    assert_eq!((nobody.code(), message(&nobody)), ("not_found", "there is no account `eve`"));
    // A user whose name matches another user's id is not mistaken for that user.
    let mimic = world.register(&id.to_ascii_lowercase()).await;
    let found = world.request("GET", &format!("/v1/admin/users/{id}")).by(&root).send().await;
    assert_eq!(found.text("id"), id);
    let found =
        world.request("GET", &format!("/v1/admin/users/{}", id.to_ascii_lowercase())).by(&root).send().await;
    assert_eq!(found.text("id"), id_of(&mimic));
}

/// The link is printed in the log, so anyone who had read it could otherwise become an owner at any time.
#[tokio::test]
async fn setup_link_is_invalid_once_owner_exists() {
    let world = World::new().await;
    let ada = world.register("ada").await;
    let token = world.app.auth.setup_token().await.expect("the store works").expect("there is no owner yet");
    world.app.auth.promote(id_of(&ada).parse().expect("an id")).await.expect("she can sign in");
    let body = json!({"token": token, "name": "eve", "password": PASSWORD});
    let refused = world.request("POST", "/v1/setup").json(&body).await;
    assert_eq!((refused.status, refused.code()), (StatusCode::UNAUTHORIZED, "unauthorized"));
    assert_eq!(world.app.auth.setup_token().await.expect("the store works"), None, "no start prints it again");
}

#[tokio::test]
async fn reenabled_account_can_sign_in() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let login = json!({"name": "ada", "password": PASSWORD});
    world.register("ada").await;
    assert_eq!(act(&world, &root, "ada", "disable", json!({})).await.body["disabled"], true);
    assert_eq!(world.request("POST", "/v1/auth/login").json(&login).await.code(), "unauthorized");
    let promoted = act(&world, &root, "ada", "promote", json!({})).await;
    assert_eq!(promoted.code(), "conflict", "nobody signs in to it");
    assert_eq!(act(&world, &root, "ada", "enable", json!({})).await.body["disabled"], false);
    assert_eq!(world.request("POST", "/v1/auth/login").json(&login).await.status, StatusCode::OK);
}

#[tokio::test]
async fn removing_sole_owner_requires_successor() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let (ada, _bob) = (world.register("ada").await, world.register("bob").await);
    for what in ["disable", "demote"] {
        let refused = act(&world, &root, "root", what, json!({})).await;
        assert_eq!((refused.status, refused.field()), (StatusCode::CONFLICT, "successor"), "{what}");
        assert!(message(&refused).contains("only owner"), "{refused:?}");
        let oneself = act(&world, &root, "root", what, json!({"successor": "root"})).await;
        assert_eq!((oneself.code(), oneself.field()), ("bad_request", "successor"));
    }
    let demoted = act(&world, &root, "root", "demote", json!({"successor": "Ada"})).await;
    assert_eq!((demoted.status, &demoted.body["owner"]), (StatusCode::OK, &json!(false)), "{demoted:?}");
    assert_eq!(act(&world, &root, "bob", "promote", json!({})).await.code(), "forbidden", "at once");
    assert_eq!(act(&world, &ada, "bob", "promote", json!({})).await.body["owner"], true);
    let gone = act(&world, &ada, "bob", "disable", json!({})).await;
    assert_eq!(gone.status, StatusCode::OK, "ada is left");
    assert_eq!(act(&world, &ada, "ada", "demote", json!({})).await.code(), "conflict", "bob cannot sign in");
}

#[tokio::test]
async fn successor_inherits_communities_of_disabled_owner() {
    let lab = Lab::new().await;
    let root = lab.world.owner("root").await;
    let alone = act(&lab.world, &root, "ada", "disable", json!({})).await;
    assert_eq!((alone.status, &alone.body["disabled"]), (StatusCode::OK, &json!(true)), "as releases before did");
    let disabled = act(&lab.world, &root, "ada", "disable", json!({"successor": "root"})).await;
    assert_eq!(disabled.body["disabled"], true, "{disabled:?}");
    let mine = lab.world.request("GET", "/v1/communities").by(&root).send().await;
    assert_eq!(mine.body["items"][0]["owner"], id_of(&root), "and a member: {:?}", mine.body);
}

#[tokio::test]
async fn handover_transfers_owner_only_visibility() {
    let lab = Lab::new().await;
    let (ada, bob, world) = (&lab.ada, &lab.bob, &lab.world);
    let communities = world.request("GET", "/v1/communities").by(ada).send().await;
    let path = format!("/v1/communities/{}", communities.body["items"][0]["id"].as_str().expect("an id"));
    let give = async |by: &Value, to: &str| {
        world.request("PUT", &format!("{path}/owner")).by(by).json(&json!({"user": to})).await
    };
    let eve = world.register("eve").await;
    assert_eq!(give(bob, id_of(bob)).await.code(), "forbidden");
    let stranger = give(ada, id_of(&eve)).await;
    assert_eq!((stranger.code(), stranger.field()), ("conflict", "user"));
    let left = world.request("DELETE", &format!("{path}/members/@me")).by(ada).send().await;
    assert_eq!(left.code(), "forbidden");
    assert!(message(&left).contains("hand the community over"), "{left:?}");

    let given = give(ada, id_of(bob)).await;
    assert_eq!((given.status, given.text("owner")), (StatusCode::OK, id_of(bob)), "{given:?}");
    assert_eq!(give(ada, id_of(bob)).await.status, StatusCode::OK, "the answer may have been lost");
    let rename = |by| world.request("PATCH", &path).by(by);
    assert_eq!(rename(ada).json(&json!({"name": "Mine"})).await.code(), "forbidden");
    assert_eq!(rename(bob).json(&json!({"name": "Ours"})).await.text("owner"), id_of(bob), "a change keeps it");
    let log = world.request("GET", &format!("{path}/events")).by(bob).send().await.body;
    let entries = log["items"].as_array().expect("a list").iter().any(|event| event["data"]["owner"] == id_of(bob));
    assert!(entries, "{log}");

    let back = format!("{path}/members/@me?successor={}", id_of(ada));
    assert_eq!(world.request("DELETE", &back).by(bob).send().await.status, StatusCode::NO_CONTENT);
    assert_eq!(world.request("GET", &path).by(ada).send().await.text("owner"), id_of(ada));
}

#[tokio::test]
async fn operator_transfers_community_to_any_active_account() {
    let lab = Lab::new().await;
    let root = lab.world.owner("root").await;
    let eve = lab.world.register("eve").await;
    let listed = lab.world.request("GET", "/v1/admin/communities?name=Lab").by(&root).send().await;
    let item = &listed.body["items"][0];
    assert_eq!(item["owner"]["name"], "ada", "{listed:?}");
    let path = format!("/v1/admin/communities/{}/owner", item["id"].as_str().expect("an id"));
    let give = async |to: &str| lab.world.request("PUT", &path).by(&root).json(&json!({"user": to})).await;
    assert_eq!(give("nobody").await.code(), "not_found");
    assert_eq!(give("Eve").await.body["owner"]["name"], "eve");
    let mine = lab.world.request("GET", "/v1/communities").by(&eve).send().await;
    assert_eq!(mine.body["items"][0]["owner"], id_of(&eve));
    act(&lab.world, &root, "bob", "disable", json!({})).await;
    assert_eq!(give("bob").await.code(), "conflict");
}

/// The installation had no owner yet, so an account that nobody can sign in to served as a placeholder.
#[tokio::test]
async fn ownerless_import_goes_to_first_installation_owner() {
    let whose = async |world: &World| {
        let archive = world.store.community_by_name("Archive").await.expect("a read").expect("it was imported");
        archive.owner.to_string()
    };
    let account = |name: &str| NewAccount {
        name: name.to_owned(),
        password: Some(PASSWORD.to_owned()),
        ..NewAccount::default()
    };
    let world = World::new().await;
    community::find_or_make(&world.app.hub, &world.app.communities, "Archive").await.expect("a community");
    let body = json!({"name": "stranger", "password": PASSWORD});
    let stranger = world.request("POST", "/v1/auth/register").at("192.0.2.7").json(&body).await;
    assert_ne!(whose(&world).await, id_of(&stranger.body), "a stranger could register before the importer");
    let ada = world.app.auth.create(account("ada")).await.expect("a free name");
    assert_ne!(whose(&world).await, ada.id.to_string(), "she is not the first, and no owner");
    let promote = Request::post("/v1/admin/users/ada/promote").header("content-type", "application/json");
    let promoted = over_socket(&world.app).oneshot(promote.body(Body::from("{}")).expect("a request")).await;
    assert_eq!(promoted.expect("a response").status(), StatusCode::OK);
    assert_eq!(whose(&world).await, ada.id.to_string());

    // With a password or, for `hubbub token`, without one.
    for first in [account("ada"), NewAccount { password: None, ..account("ada") }] {
        let world = World::new().await;
        community::find_or_make(&world.app.hub, &world.app.communities, "Archive").await.expect("a community");
        let first = world.app.auth.create(first).await.expect("a free name");
        assert_eq!(whose(&world).await, first.id.to_string());
    }
}

/// A user who registers from the node's machine is assumed to have run the import, unless the request came through
/// a proxy.
#[tokio::test]
async fn ownerless_import_goes_to_first_local_registration() {
    for (forwarded_for, belongs) in [(None, true), (Some("192.0.2.7"), false)] {
        let world = World::new().await;
        community::find_or_make(&world.app.hub, &world.app.communities, "Archive").await.expect("a community");
        let mut request = world.request("POST", "/v1/auth/register").at("127.0.0.1");
        if let Some(client) = forwarded_for {
            request = request.header("x-forwarded-for", client);
        }
        let ada = request.json(&json!({"name": "ada", "password": PASSWORD})).await;
        let archive = world.store.community_by_name("Archive").await.expect("a read").expect("it was imported");
        assert_eq!(archive.owner.to_string() == id_of(&ada.body), belongs, "{forwarded_for:?}");
    }
}

/// Regression: an owner who set up the installation after an import saw none of the imported data.
#[tokio::test]
async fn setup_owner_inherits_earlier_import() {
    let world = World::new().await;
    Importer::begin(world.app.hub.clone(), world.app.communities.clone(), "Archive").await.expect("a community");
    let importer = Importer::begin(world.app.hub.clone(), world.app.communities.clone(), "Another")
        .await
        .expect("a community");
    let boss = world.owner("boss").await;
    let mine = world.request("GET", "/v1/communities").by(&boss).send().await.body;
    let names: Vec<_> = mine["items"].as_array().expect("a list").iter().map(|it| it["name"].clone()).collect();
    assert_eq!(names, ["Archive", "Another"]);
    let me = world.request("GET", "/v1/users/@me").by(&boss).send().await;
    assert_eq!((me.text("name"), me.text("display")), ("boss", "boss"));
    let owner = world.app.store.community(importer.community()).await.expect("a store").expect("it is there").owner;
    assert_eq!(me.text("id"), owner.to_string());
    let second = world.request("POST", "/v1/admin/users").by(&boss);
    let second =
        second.json(&serde_json::json!({"name": "second", "password": "x".repeat(12), "owner": true})).await;
    assert_ne!(second.text("id"), owner.to_string(), "there is one first owner");
}
