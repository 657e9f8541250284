//! Bots, their permissions and their slash commands.

use std::time::Duration;

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
    webhooks::Receiver,
};

#[tokio::test]
async fn s17_bot_permissions_are_capped_and_new_token_revokes_old() {
    let lab = Lab::new().await;
    let body = |permissions: P| json!({"name": "Deckhand", "permissions": permissions});
    assert_eq!(lab.code(&lab.bob, "POST ~/bots", body(P::NONE)).await, "forbidden");
    lab.role("makers", P::MANAGE_WEBHOOKS | P::MANAGE_ROLES | P::PIN, 1, &[&lab.bob]).await;
    for beyond in [P::BAN, P::ADMINISTRATOR] {
        assert_eq!(lab.code(&lab.bob, "POST ~/bots", body(beyond)).await, "forbidden");
    }
    let (own, strong) = (
        lab.done(&lab.bob, "POST ~/bots", body(P::PIN)).await,
        lab.done(&lab.ada, "POST ~/bots", body(P::BAN)).await,
    );
    assert_eq!((&own["user"]["bot"], lab.one_by_one(&lab.bob, "~/bots").await.len()), (&json!(true), 2));
    let posted = lab.say_in(&own, &lab.general, "Reporting").await.body;
    lab.done(&own, &format!("PUT {}/{}", lab.room("/pins"), posted["seq"]), Null).await;
    assert_eq!(lab.code(&own, "GET ~/bans", Null).await, "forbidden");

    let reset = |bot: &Value| format!("POST ~/bots/{}/token", id_of(bot));
    assert_eq!(lab.code(&lab.bob, &reset(&strong), Null).await, "forbidden");
    let renewed = lab.done(&lab.bob, &reset(&own), Null).await;
    assert_eq!(lab.code(&own, "GET ~", Null).await, "unauthorized");
    lab.role("bans", P::BAN, 1, &[&renewed]).await;
    assert_eq!(
        lab.code(&lab.bob, &reset(&own), Null).await,
        "forbidden",
        "the bot has more permissions than its creator"
    );
    lab.done(&lab.ada, &format!("DELETE ~/bots/{}", id_of(&own)), Null).await;
    assert_eq!(lab.code(&renewed, "GET ~", Null).await, "unauthorized");
}

#[tokio::test]
async fn command_reaches_bot_and_only_public_response_is_stored() {
    let (lab, (receiver, url)) = (Lab::new().await, Receiver::start().await);
    let (bot, other) = (
        lab.done(&lab.ada, "POST ~/bots", json!({"name": "Tides"})).await,
        lab.done(&lab.ada, "POST ~/bots", json!({"name": "Other"})).await,
    );
    lab.done(&bot, "PUT ~/commands/tide", json!({"description": "The next tide", "url": url})).await;
    lab.done(&other, "PUT ~/commands/wind", json!({})).await;
    assert_eq!(lab.code(&other, "PUT ~/commands/tide", json!({})).await, "conflict");
    assert_eq!(lab.code(&lab.ada, "PUT ~/commands/mine", json!({})).await, "forbidden");
    assert_eq!(lab.one_by_one(&lab.bob, "~/commands").await.len(), 2);

    let (run, command) = (format!("POST {}", lab.room("/commands")), json!({"name": "tide", "text": "Dover"}));
    receiver.planned.lock().extend([(500, String::new()), (200, "At noon".to_owned())]);
    assert_eq!(lab.code(&lab.bob, &run, command.clone()).await, "conflict");
    lab.done(&lab.bob, &run, command.clone()).await;
    let (_, request) = receiver.take(&bot["secret"]).pop().expect("a request");
    assert_eq!((&request["data"]["text"], &request["data"]["user"]), (&json!("Dover"), &lab.bob["user"]["id"]));
    let (path, answer) = (
        request["data"]["response_path"].as_str().expect("a path"),
        json!({"text": "*Noon*", "response_type": "in_channel"}),
    );
    lab.world.request("POST", path).json(&answer).await;
    assert_eq!(lab.column(&lab.ada, &lab.room("/messages"), "/text").await, json!(["**Noon**"]));

    let staff = id(&lab.make_room(json!({"name": "staff", "private": true})).await.body);
    assert_eq!(lab.code(&lab.ada, &format!("POST /v1/rooms/{staff}/commands"), command.clone()).await, "forbidden");
    lab.done(&lab.ada, &format!("PUT ~/timeouts/{}", id_of(&lab.bob)), json!({"for_s": 60})).await;
    assert_eq!(lab.code(&lab.bob, &run, command).await, "forbidden");
    assert_eq!(
        lab.world.request("POST", &path.replace("commands/", "commands/AAAA")).json(&answer).await.code(),
        "not_found"
    );
    lab.world.clock.advance(Duration::from_secs(15 * 60));
    assert_eq!(lab.world.request("POST", path).json(&answer).await.code(), "not_found");
}
