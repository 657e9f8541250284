//! Accepted answers, moved messages and nicknames in search.

use super::*;

#[tokio::test]
async fn question_includes_accepted_answer_until_deleted() {
    let scene = Scene::new().await;
    let (ada, bob) = (scene.world.register("ada").await, scene.world.register("bob").await);
    let (lab, _) = scene.community(&ada, "Lab").await;
    scene.join(&bob, &lab).await;
    let forum = scene
        .send_request(
            &ada,
            "POST",
            &format!("/v1/communities/{lab}/rooms"),
            json!({"name": "help", "kind": "forum"}),
        )
        .await;
    let posts = format!("/v1/rooms/{}/posts", forum.text("id"));
    let post = scene.send_request(&ada, "POST", &posts, json!({"title": "Tides", "text": "When?"})).await;
    let (post, by) = (post.text("room"), &bob["user"]["id"]);
    let seq = scene.say(&bob, post, "At noon").await;
    scene.send_request(&ada, "PATCH", &format!("/v1/rooms/{post}"), json!({"answer": seq})).await;

    let found = scene.search(&ada, &typed("tides")).await.body;
    assert_eq!(found["items"][0]["answer"], json!({"room": post, "seq": seq, "by": by, "text": "At noon"}));
    assert_eq!((&found["threads"][0]["title"], &found["users"][1]["id"]), (&json!("Tides"), by));
    assert!(found["items"][0]["accepted"].is_null());
    let found = scene.search(&bob, &typed("noon")).await.body;
    assert_eq!((&found["items"][0]["accepted"], &found["threads"][0]["answer"]), (&json!(true), &json!(seq)));

    scene.world.request("DELETE", &format!("/v1/rooms/{post}/messages/{seq}")).by(&bob).send().await;
    let found = scene.search(&ada, &typed("tides")).await;
    assert_eq!((texts(&found), &found.body["items"][0]["answer"]), (vec!["When?"], &Value::Null));
}

#[tokio::test]
async fn moved_message_is_found_once_under_its_original_time() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let (lab, general) = scene.community(&ada, "Lab").await;
    let other =
        scene.send_request(&ada, "POST", &format!("/v1/communities/{lab}/rooms"), json!({"name": "other"})).await;
    let (seq, written) = (scene.say(&ada, &general, "early tide").await, scene.world.app.now());
    scene.world.clock.advance(Duration::from_secs(60));
    scene.say(&ada, other.text("id"), "late tide").await;
    scene
        .send_request(
            &ada,
            "POST",
            &format!("/v1/rooms/{general}/moves"),
            json!({"seqs": [seq], "to": other.text("id")}),
        )
        .await;
    let found = scene.search(&ada, &SearchQuestion { sort: Some("newest".into()), ..typed("tide") }).await;
    assert_eq!(texts(&found), ["late tide", "early tide"]);
    assert_eq!(
        (&found.body["items"][1]["ts"], &found.body["items"][1]["room"]),
        (&json!(written), &other.body["id"])
    );
    let before = Some(written.plus_ms(30_000).to_string());
    assert_eq!(texts(&scene.search(&ada, &SearchQuestion { before, ..typed("tide") }).await), ["early tide"]);
}

#[tokio::test]
async fn author_is_found_by_their_nickname() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let (lab, general) = scene.community(&ada, "Lab").await;
    scene
        .send_request(&ada, "PATCH", &format!("/v1/communities/{lab}/members/@me"), json!({"nickname": "Countess"}))
        .await;
    scene.say(&ada, &general, "hello").await;
    assert_eq!(texts(&scene.search(&ada, &typed("from:countess")).await), ["hello"]);
}
