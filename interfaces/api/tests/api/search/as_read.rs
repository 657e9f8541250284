//! Search sees what readers see: names in place of mentions, and imported messages under their own date.

use hubbub_archive::{
    import::importer::Importer,
    source::{Chunks, batches},
};

use super::*;

async fn found(scene: &Scene, by: &Value, q: &str) -> usize {
    let answer = scene.search(by, &typed(q)).await;
    assert_eq!(answer.body["total"], json!(texts(&answer).len()), "{q}");
    texts(&answer).len()
}

#[tokio::test]
async fn mention_is_found_by_current_name() {
    let scene = Scene::new().await;
    let (ada, bob) = (scene.world.register("ada").await, scene.world.register("bob").await);
    let (lab, general) = scene.community(&ada, "Lab").await;
    scene.join(&bob, &lab).await;
    scene.send_request(&bob, "PATCH", "/v1/users/@me", json!({"display": "Robert Miller"})).await;
    scene.say(&ada, &general, &format!("ask <@{}> now", bob["user"]["id"].as_str().expect("an id"))).await;
    for q in ["bob", "@bob", "miller", "\"ask robert miller now\"", "rob*"] {
        assert_eq!(found(&scene, &ada, q).await, 1, "{q}");
    }
    assert_eq!(scene.search(&ada, &typed("bob")).await.body["items"][0]["highlights"], json!([[4, 20]]));
    assert_eq!(found(&scene, &ada, "ask -bob").await, 0);
    scene.send_request(&bob, "PATCH", "/v1/users/@me", json!({"display": "Captain"})).await;
    assert_eq!((found(&scene, &ada, "captain").await, found(&scene, &ada, "miller").await), (1, 0));
}

#[tokio::test]
async fn room_name_matches_only_for_its_viewers() {
    let scene = Scene::new().await;
    let (ada, bob) = (scene.world.register("ada").await, scene.world.register("bob").await);
    let (lab, general) = scene.community(&ada, "Lab").await;
    scene.join(&bob, &lab).await;
    let mut rooms = Vec::new();
    for (name, private) in [("helpdesk", false), ("layoffs", true)] {
        let room = json!({"name": name, "private": private});
        let made = scene.send_request(&ada, "POST", &format!("/v1/communities/{lab}/rooms"), room).await;
        scene.say(&ada, &general, &format!("see <#{}>", made.text("id"))).await;
        rooms.push(made.text("id").to_owned());
    }
    for (by, q, count) in [(&bob, "helpdesk in:general", 1), (&ada, "#layoffs", 1), (&bob, "layoffs", 0)] {
        assert_eq!(found(&scene, by, q).await, count, "{q}");
    }
    assert_eq!(found(&scene, &bob, "see -layoffs").await, 2, "excluding a name leaks nothing either");
    scene.send_request(&ada, "PATCH", &format!("/v1/rooms/{}", rooms[0]), json!({"name": "support"})).await;
    assert_eq!((found(&scene, &bob, "support").await, found(&scene, &bob, "helpdesk").await), (1, 0));
}

#[tokio::test]
async fn imported_message_uses_original_time() {
    let scene = Scene::new().await;
    let ada = scene.world.owner("ada").await;
    let (_, general) = scene.community(&ada, "Lab").await;
    scene.say(&ada, &general, "tide of today").await;
    let line = json!({"id": "1", "room": "general", "user": "x", "ts": "2020-03-30T23:30:00Z", "text": "old tide"});
    let (sender, chunks) = Chunks::channel();
    sender.send(Ok(line.to_string().into())).await.expect("it is read");
    drop(sender);
    Importer::import(
        scene.world.app.hub.clone(),
        scene.world.app.communities.clone(),
        "Lab",
        batches(chunks, 1),
        |_| (),
    )
    .await
    .expect("an import");
    let newest = scene.search(&ada, &SearchQuestion { sort: Some("newest".into()), ..typed("tide") }).await;
    assert_eq!(texts(&newest), ["tide of today", "old tide"]);
    assert_eq!(newest.body["items"][1]["ts"], "2020-03-30T23:30:00.000Z");
    for q in ["tide before:2021", "tide on:2020-03-30", "on:\"30 March 2020\""] {
        assert_eq!(texts(&scene.search(&ada, &typed(q)).await), ["old tide"], "{q}");
    }

    let unknown = SearchQuestion { zone: Some("Mars/Olympus".into()), ..typed("on:2020-03-30") };
    let in_utc = scene.search(&ada, &unknown).await;
    assert_eq!((texts(&in_utc), &in_utc.body["hints"][0]["field"]), (vec!["old tide"], &json!("zone")));
    assert_eq!(scene.search(&ada, &typed("with:bob")).await.body["hints"][0]["field"], "q");
    assert_eq!(newest.body.get("hints"), None);
}

#[tokio::test]
async fn nickname_finds_mentions_and_messages_in_its_community() {
    let scene = Scene::new().await;
    let (ada, bob) = (scene.world.register("ada").await, scene.world.register("bob").await);
    for (name, nickname) in [("Lab", "Kestrel Петров"), ("Den", "Owl")] {
        let (community, room) = scene.community(&ada, name).await;
        scene.join(&bob, &community).await;
        scene.say(&ada, &room, &format!("ask <@{}> now", bob["user"]["id"].as_str().expect("an id"))).await;
        scene.say(&bob, &room, "here").await;
        let member = format!("/v1/communities/{community}/members/@me");
        scene.send_request(&bob, "PATCH", &member, json!({"nickname": nickname})).await;
    }
    for q in ["kestrel", "@Kestrel", "kest*", "петров", "\"ask kestrel петров now\"", "owl"] {
        assert_eq!(found(&scene, &ada, q).await, 1, "{q}");
    }
    for q in ["bob", "from:петров", "from:owl", "mentions:kestrel"] {
        assert_eq!(found(&scene, &ada, q).await, 2, "{q}");
    }
}
