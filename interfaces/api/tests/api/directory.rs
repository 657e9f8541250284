//! The directory of open communities, and the preview behind an address.

use axum::http::StatusCode;
use hubbub_api::testing::World;
use hubbub_base::config::values::Registration;
use hubbub_protocol::{
    ids::{CommunityId, UserId},
    time::Timestamp,
};
use hubbub_storage::{AccountStore as _, Effect, EffectStore as _, metadata};
use serde_json::{Value, json};

use super::rooms::{Lab, id_of};

/// The directory's pages for a query, each as a list of names.
async fn pages(world: &World, by: &Value, query: &str) -> Vec<Vec<String>> {
    let (mut pages, mut cursor) = (Vec::new(), String::new());
    loop {
        let page = world.request("GET", &format!("/v1/directory?{query}{cursor}")).by(by).send().await;
        let items = page.body["items"].as_array().unwrap_or_else(|| panic!("a page: {:?}", page.body));
        pages.push(items.iter().map(|item| item["name"].as_str().expect("a name").to_owned()).collect());
        let Some(next) = page.body["next"].as_str() else { return pages };
        cursor = format!("&cursor={next}");
    }
}

#[tokio::test]
async fn open_communities_are_listed_searched_and_paged() {
    let lab = Lab::new().await;
    let world = &lab.world;
    for body in [
        json!({"name": "Secret lab"}),
        json!({"name": "Ölmühle", "description": "100% rapeseed", "public": true}),
        json!({"name": "Chess", "description": "A laboratory of openings", "public": true}),
    ] {
        assert_eq!(
            world.request("POST", "/v1/communities").by(&lab.ada).json(&body).await.status,
            StatusCode::CREATED
        );
    }
    assert_eq!(
        pages(world, &lab.ada, "").await,
        [["Lab", "Ölmühle", "Chess"]],
        "not even its owner finds a private one"
    );
    assert_eq!(pages(world, &lab.bob, "limit=2").await, [vec!["Lab", "Ölmühle"], vec!["Chess"]]);
    assert_eq!(pages(world, &lab.bob, "q=LAB&limit=1").await, [["Lab"], ["Chess"]]);
    assert_eq!(pages(world, &lab.bob, "q=%C3%B6lM%C3%9C").await, [["Ölmühle"]]);
    assert_eq!(pages(world, &lab.bob, "q=%25").await, [["Ölmühle"]]);
    assert_eq!(pages(world, &lab.bob, "q=+openings++chess").await, [["Chess"]]);
    assert!(pages(world, &lab.bob, "q=secret").await.concat().is_empty());

    let items = world.request("GET", "/v1/directory").by(&lab.bob).send().await.body["items"].clone();
    assert_eq!((&items[0]["member_count"], &items[0]["joined"]), (&json!(2), &json!(true)));
    assert_eq!((&items[1]["member_count"], &items[1]["joined"]), (&json!(1), &json!(false)));

    world.request("PATCH", &lab.path("")).by(&lab.ada).json(&json!({"public": false})).await;
    assert_eq!(pages(world, &lab.bob, "").await, [["Ölmühle", "Chess"]]);

    assert_eq!(world.request("GET", "/v1/directory").send().await.code(), "unauthorized");
    let long = format!("q={}", "x".repeat(101));
    for (query, field) in
        [("limit=0", "limit"), ("cursor=nonsense!", "cursor"), ("q=%00", "q"), (long.as_str(), "q")]
    {
        let refused = world.request("GET", &format!("/v1/directory?{query}")).by(&lab.bob).send().await;
        assert_eq!((refused.status, refused.field()), (StatusCode::BAD_REQUEST, field), "{query}");
    }
}

#[tokio::test]
async fn long_directory_search_continues_on_next_page() {
    let lab = Lab::new().await;
    let community = |number: u64| metadata::Community {
        public: true,
        ..metadata::Community::new(
            CommunityId::from_raw(number),
            format!("Club {number}"),
            UserId::from_raw(1),
            Timestamp(0),
        )
    };
    let effects: Vec<Effect> =
        (1..=5_100).map(|number| Effect::PutCommunity(Box::new(community(number)))).collect();
    lab.world.store.apply(&effects).await.expect("a write");
    assert_eq!(pages(&lab.world, &lab.bob, "q=lab").await, [vec![], vec!["Lab"]]);
}

#[tokio::test]
async fn link_preview_shows_only_public_community_data() {
    let lab = Lab::new().await;
    let world = &lab.world;
    let eve = world.register("eve").await;
    let private = lab.make_room(json!({"name": "staff", "private": true})).await.text("id").to_owned();
    let mut threads = Vec::new();
    for room in [&lab.general, &private] {
        let messages = format!("/v1/rooms/{room}/messages");
        let posted = world.request("POST", &messages).by(&lab.ada).json(&json!({"text": "hello"})).await;
        let path = format!("{messages}/{}/thread", posted.body["seq"]);
        let thread = world.request("POST", &path).by(&lab.ada).json(&json!({"title": "Hello"})).await;
        threads.push(thread.text("room").to_owned());
    }
    let direct = world.request("POST", "/v1/dms").by(&lab.ada).json(&json!({"users": [id_of(&lab.bob)]})).await;
    let preview = |id: &str| world.request("GET", &format!("/v1/directory/{id}"));
    let open = [&lab.community, &lab.general, &threads[0]];
    for id in open {
        for shown in [preview(id).by(&eve).send().await, preview(id).send().await] {
            assert_eq!((shown.text("id"), &shown.body["member_count"]), (lab.community.as_str(), &json!(2)));
        }
    }
    let unknown = preview("0000000000001").by(&eve).send().await;
    assert_eq!(unknown.status, StatusCode::NOT_FOUND);
    for id in [private.as_str(), threads[1].as_str(), direct.text("id")] {
        assert_eq!(preview(id).by(&eve).send().await.body, unknown.body);
    }
    world.request("PATCH", &lab.path("")).by(&lab.ada).json(&json!({"public": false})).await;
    for id in open {
        assert_eq!(preview(id).by(&eve).send().await.body, unknown.body);
    }
}

#[tokio::test]
async fn preview_needs_account_when_registration_needs_invite() {
    let world = World::with(Registration::Invite, false).await;
    let ada = world.owner("ada").await;
    let made =
        world.request("POST", "/v1/communities").by(&ada).json(&json!({"name": "Lab", "public": true})).await;
    let path = format!("/v1/directory/{}", made.text("id"));
    assert_eq!(world.request("GET", &path).send().await.code(), "unauthorized");
    assert_eq!(world.request("GET", &path).by(&ada).send().await.text("name"), "Lab");
}

#[tokio::test]
async fn member_list_marks_imported_people() {
    let lab = Lab::new().await;
    let bob = lab.world.store.user(id_of(&lab.bob).parse().expect("an id")).await.expect("a read").expect("bob");
    let imported = metadata::User { imported: true, ..bob };
    lab.world.store.apply(&[Effect::PutUser(Box::new(imported))]).await.expect("a write");
    let members = lab.world.request("GET", &lab.path("/members")).by(&lab.ada).send().await.body;
    assert_eq!((members["items"][0].get("imported"), &members["items"][1]["imported"]), (None, &json!(true)));
}
