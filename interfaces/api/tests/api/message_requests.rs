//! Conversations that strangers begin.

use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

async fn begin(lab: &Lab, by: &Value, others: &[&Value]) -> String {
    let users: Vec<&str> = others.iter().map(|other| id_of(other)).collect();
    id(&lab.done(by, "POST /v1/dms", json!({"users": users})).await)
}

/// Whether a conversation is a request to somebody, and whether they have declined it.
async fn state(lab: &Lab, of: &Value, room: &str) -> (bool, bool) {
    let shown = lab.done(of, &format!("GET /v1/rooms/{room}"), Null).await;
    assert!(lab.list(of, "/v1/dms").await.contains(&shown));
    (shown["request"] == true, shown["declined"] == true)
}

#[tokio::test]
async fn message_request_is_silent_and_hidden_from_sender() {
    let lab = Lab::new().await;
    let (bob, eve) = (&lab.bob, &lab.member("eve").await);
    let room = begin(&lab, eve, &[bob]).await;
    let mentions = async || {
        lab.message(eve, &room, json!(format!("<@{}>", id_of(bob)))).await;
        lab.message(eve, &room, json!("@everyone")).await;
        lab.list(bob, "/v1/users/@me/mentions").await.len()
    };
    assert_eq!((mentions().await, state(&lab, bob, &room).await), (0, (true, false)));
    let (answer, before) = (format!("PUT /v1/rooms/{room}/request"), lab.list(eve, "/v1/dms").await);
    lab.done(bob, &answer, json!({"accept": false})).await;
    lab.done(eve, &answer, json!({"accept": true})).await;
    assert_eq!(lab.code(&lab.ada, &answer, json!({"accept": true})).await, "not_found");
    assert_eq!((state(&lab, bob, &room).await, lab.list(eve, "/v1/dms").await), ((true, true), before));
    lab.message(bob, &room, json!("Oh, it is you")).await;
    assert_eq!(state(&lab, bob, &room).await, (false, false));
    assert!(mentions().await > 0);
}

#[tokio::test]
async fn requests_cover_groups_but_exempt_moderators_and_accepted_users() {
    let lab = Lab::new().await;
    let (bob, eve, joe) = (&lab.bob, &lab.member("eve").await, &lab.member("joe").await);
    assert!(!state(&lab, bob, &begin(&lab, &lab.ada, &[bob]).await).await.0);
    let group = begin(&lab, eve, &[bob, &lab.ada]).await;
    lab.done(eve, &format!("PUT /v1/rooms/{group}/members/{}", id_of(joe)), Null).await;
    assert!(state(&lab, bob, &group).await.0 && state(&lab, joe, &group).await.0);
    lab.done(bob, &format!("PUT /v1/rooms/{group}/request"), json!({"accept": true})).await;
    assert!(!state(&lab, bob, &begin(&lab, eve, &[bob]).await).await.0);
    assert!(state(&lab, joe, &begin(&lab, eve, &[joe]).await).await.0);
}

fn group_with(others: &[&Value]) -> Value {
    json!({"users": others.iter().map(|other| id_of(other)).collect::<Vec<_>>(), "name": "Chat"})
}

async fn begin_group(lab: &Lab, by: &Value, others: &[&Value]) -> String {
    id(&lab.done(by, "POST /v1/dms", group_with(others)).await)
}

fn adding(room: &str, user: &Value) -> String {
    format!("PUT /v1/rooms/{room}/members/{}", id_of(user))
}

#[tokio::test]
async fn ban_and_block_close_every_way_to_a_person() {
    for is_ban in [true, false] {
        let lab = Lab::new().await;
        let (bob, cyd, dan) = (&lab.bob, &lab.member("cyd").await, &lab.member("dan").await);
        let elsewhere = id(&lab.done(cyd, "POST /v1/communities", json!({"name": "Den", "public": true})).await);
        lab.done(dan, &format!("PUT /v1/communities/{elsewhere}/members/@me"), Null).await;
        let direct = begin(&lab, bob, &[cyd]).await;
        let (pair, with_dan) = (begin_group(&lab, cyd, &[bob]).await, begin_group(&lab, cyd, &[dan]).await);
        let (of_three, message) =
            (begin_group(&lab, cyd, &[bob, dan]).await, lab.say_in(cyd, &with_dan, "Look").await);
        lab.message(cyd, &pair, json!("Hello")).await;
        if is_ban {
            lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(cyd)), json!({})).await;
            assert_eq!(begin(&lab, cyd, &[bob]).await, direct);
            assert_eq!(lab.code(dan, &adding(&with_dan, bob), Null).await, "forbidden");
            assert_eq!(lab.code(dan, "POST /v1/dms", group_with(&[bob, cyd])).await, "forbidden");
        } else {
            lab.done(bob, &format!("PUT /v1/users/@me/blocks/{}", id_of(cyd)), Null).await;
        }
        lab.done(dan, &format!("DELETE /v1/rooms/{of_three}/members/{}", id_of(dan)), Null).await;
        let mut ways = vec![
            ("POST /v1/dms".to_owned(), group_with(&[bob])),
            ("POST /v1/dms".to_owned(), group_with(&[bob, dan])),
            (adding(&with_dan, bob), Null),
            (adding(&pair, dan), Null),
            (format!("PATCH /v1/rooms/{pair}"), json!({"name": "Read this"})),
        ];
        for room in [&direct, &pair, &of_three] {
            ways.push((format!("POST /v1/rooms/{room}/messages"), json!({"text": "Again"})));
            ways.push((
                format!("POST /v1/rooms/{room}/forwards"),
                json!({"room": with_dan, "seq": message.body["seq"]}),
            ));
            let later = json!({"room": room, "text": "Later", "send_at": lab.in_seconds(600)});
            ways.push(("PUT /v1/users/@me/scheduled/0190c3a2-7b1e-7c3d-8a4f-5e6d7c8b9a01".to_owned(), later));
        }
        for (request, body) in ways {
            assert_eq!(lab.code(cyd, &request, body).await, "forbidden", "{request}, banned: {is_ban}");
        }
    }
}

#[tokio::test]
async fn decline_holds_for_the_sender_until_taken_back() {
    let lab = Lab::new().await;
    let (bob, cyd, dan) = (&lab.bob, &lab.member("cyd").await, &lab.member("dan").await);
    let (earlier, direct) = (begin_group(&lab, cyd, &[bob]).await, begin(&lab, cyd, &[bob]).await);
    lab.done(bob, &format!("PUT /v1/rooms/{direct}/request"), json!({"accept": false})).await;
    // Meeting in a third person's group changes nothing.
    begin_group(&lab, &lab.ada, &[bob, cyd]).await;
    let (later, added) = (begin_group(&lab, cyd, &[bob, dan]).await, begin_group(&lab, cyd, &[dan]).await);
    lab.done(cyd, &adding(&added, bob), Null).await;
    for room in [&earlier, &later, &added] {
        assert_eq!((state(&lab, bob, room).await, state(&lab, cyd, room).await), ((true, true), (false, false)));
    }
    assert_eq!(state(&lab, bob, &begin(&lab, dan, &[bob]).await).await, (true, false), "Dan was only present");
    lab.done(bob, &format!("PUT /v1/rooms/{direct}/request"), json!({"accept": true})).await;
    assert_eq!(state(&lab, bob, &begin_group(&lab, cyd, &[bob]).await).await, (false, false));
}

#[tokio::test]
async fn decline_outlasts_leaving_the_group() {
    let lab = Lab::new().await;
    let (bob, cyd, dan) = (&lab.bob, &lab.member("cyd").await, &lab.member("dan").await);
    for (sender, leaver) in [(cyd, cyd), (dan, bob)] {
        let group = begin_group(&lab, sender, &[bob]).await;
        assert_eq!(state(&lab, bob, &group).await, (true, false));
        lab.done(bob, &format!("PUT /v1/rooms/{group}/request"), json!({"accept": false})).await;
        lab.done(leaver, &format!("DELETE /v1/rooms/{group}/members/{}", id_of(leaver)), Null).await;
        assert_eq!(state(&lab, bob, &begin(&lab, sender, &[bob]).await).await, (true, true));
    }
}

#[tokio::test]
async fn only_a_bot_of_ones_own_community_skips_the_request() {
    let lab = Lab::new().await;
    let (outsider, body) = (lab.world.register("outsider").await, json!({"name": "Crier", "permissions": "0"}));
    let den = id(&lab.done(&outsider, "POST /v1/communities", json!({"name": "Den"})).await);
    let foreign = lab.done(&outsider, &format!("POST /v1/communities/{den}/bots"), body.clone()).await;
    lab.done(&foreign, "PUT ~/members/@me", Null).await;
    let own = lab.done(&lab.ada, "POST ~/bots", body).await;
    for (bot, is_request) in [(&foreign, true), (&own, false)] {
        for room in [begin(&lab, bot, &[&lab.bob]).await, begin_group(&lab, bot, &[&lab.bob]).await] {
            assert_eq!(state(&lab, &lab.bob, &room).await, (is_request, false));
        }
    }
}

#[tokio::test]
async fn banned_person_notifies_no_member_through_an_earlier_group() {
    let lab = Lab::new().await;
    let (bob, cyd, dan) = (&lab.bob, &lab.member("cyd").await, &lab.member("dan").await);
    let group = begin_group(&lab, bob, &[cyd, dan]).await;
    lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(cyd)), json!({})).await;
    for author in [cyd, dan] {
        lab.message(author, &group, json!(format!("<@{}>", id_of(bob)))).await;
        lab.message(author, &group, json!("@everyone")).await;
    }
    assert_eq!(lab.column(bob, "/v1/users/@me/mentions", "/message/by").await, json!([id_of(dan), id_of(dan)]));
}
