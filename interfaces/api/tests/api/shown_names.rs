//! A person is shown, filtered and found by the same name.

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

#[tokio::test]
async fn people_are_found_by_any_word_in_any_case() {
    let lab = Lab::new().await;
    let private = lab.make_room(json!({"name": "staff", "private": true})).await.text("id").to_owned();
    lab.done(&lab.ada, &format!("PUT /v1/rooms/{private}/members/{}", id_of(&lab.bob)), Null).await;
    let mut paths = vec!["~/members?".to_owned(), "~/members?sort=name&imported=false&".to_owned()];
    for room in [&lab.general, &private] {
        paths.extend(["members", "mention-suggestions"].map(|list| format!("/v1/rooms/{room}/{list}?")));
    }
    for (request, change, found, missed) in [
        ("PATCH ~/members/@me", json!({"nickname": "Ольга Петрова"}), ["оль", "Петр", "петрова о"], "льга"),
        ("PATCH ~/members/@me", json!({"nickname": "Jean-Émile"}), ["émi", "EMILE", "bo"], "оль"),
        ("PATCH /v1/users/@me", json!({"display": "Νίκος Weiß"}), ["ΝΊΚΟΣ", "weiss", "jean"], "%"),
    ] {
        lab.done(&lab.bob, request, change).await;
        for path in &paths {
            for q in found.into_iter().chain([missed]) {
                let query = serde_urlencoded::to_string([("q", q)]).expect("plain text");
                let answer = lab.done(&lab.ada, &format!("GET {path}{query}"), Null).await.to_string();
                assert_eq!(answer.contains(id_of(&lab.bob)), q != missed, "{path}{q}");
            }
        }
    }
    for name in ["jean2", "jean1"] {
        lab.member(name).await;
    }
    let sorted = lab.column(&lab.ada, "~/members?q=jean&sort=name", "/user/name").await;
    assert_eq!(sorted, json!(["bob", "jean1", "jean2"]));
}

#[tokio::test]
async fn blocked_words_are_in_no_name_that_members_see() {
    let lab = Lab::new().await;
    let (cyd, dan, eve) = (lab.member("cyd").await, lab.member("dan").await, lab.member("eve").await);
    let rude = json!({"display": "Ada is an idiot"});
    lab.done(&cyd, "PATCH /v1/users/@me", rude.clone()).await;
    lab.done(&dan, "PATCH ~/members/@me", json!({"nickname": "Idiot king"})).await;
    assert_eq!(lab.items("~/members?q=idiot").await.len(), 2);
    let rule = json!({"name": "Rude", "words": ["idiot"], "enabled": true, "action": "block"});
    lab.done(&lab.ada, "POST ~/automod", rule).await;
    let refused = lab.send_request(&eve, "PATCH /v1/users/@me", rude.clone()).await;
    assert_eq!((refused.code(), refused.field()), ("blocked_by_automod", "display"));
    let newcomer = lab.member("idiot").await;
    for author in [&cyd, &dan, &eve, &newcomer] {
        let message = lab.message(author, &lab.general, json!(format!("I am <@{}>", id_of(author)))).await;
        lab.done(author, &format!("POST {message}/thread"), json!({})).await;
    }
    lab.done(&eve, "DELETE ~/members/@me", Null).await;
    lab.done(&eve, "PATCH /v1/users/@me", rude.clone()).await;

    let of_room = ["/messages", "/members", "/member-list", "/mention-suggestions"].map(|rest| lab.room(rest));
    for path in of_room.into_iter().chain([&cyd, &eve].map(|user| format!("/v1/users/{}", id_of(user)))) {
        let answer = lab.done(&lab.bob, &format!("GET {path}"), Null).await.to_string();
        assert!(!answer.to_lowercase().contains("idiot"), "{path}: {answer}");
    }
    assert!(lab.items("~/members?q=idiot").await.is_empty());
    assert_eq!(lab.done(&cyd, "PATCH /v1/users/@me", rude.clone()).await["display"], rude["display"], "unchanged");
}

#[tokio::test]
async fn namesakes_and_staff_are_marked() {
    let lab = Lab::new().await;
    let (mia, eve) = (lab.member("mia").await, lab.member("eve").await);
    let role = lab.role("Mods", P::BAN, 1, &[&mia]).await;
    lab.role("Staff", P::PIN, 2, &[&eve]).await;
    let marks = async |of: &Value| {
        let user = lab.done(&lab.bob, &format!("GET /v1/users/{}", id_of(of)), Null).await;
        ["staff_in", "namesake_in"].map(|mark| user[mark] == json!([lab.community]))
    };
    for (nickname, is_alike) in [("MIA", true), ("Mira", false), ("mi\u{430}", true)] {
        lab.done(&eve, "PATCH ~/members/@me", json!({"nickname": nickname})).await;
        assert_eq!([marks(&mia).await, marks(&eve).await], [[true, is_alike], [false, is_alike]], "{nickname}");
    }
    lab.done(&eve, "DELETE ~/members/@me", Null).await;
    lab.done(&lab.ada, &format!("DELETE ~/roles/{role}"), Null).await;
    assert_eq!([marks(&mia).await, marks(&lab.ada).await], [[false, false], [true, false]]);
}

#[tokio::test]
async fn role_is_created_above_another_but_below_its_creator() {
    let lab = Lab::new().await;
    let blue = lab.role("Blue", P::NONE, 1, &[]).await;
    let own = lab.role("Managers", P::MANAGE_ROLES, 2, &[&lab.bob]).await;
    let made = lab.done(&lab.bob, "POST ~/roles", json!({"name": "Mods", "above": blue})).await;
    let roles = lab.items("~/roles").await;
    let position = |role: &String| roles.iter().find(|one| id(one) == *role).map(|one| one["position"].clone());
    assert_eq!((json!([&blue, &id(&made), &own].map(position)), &made["position"]), (json!([1, 2, 3]), &json!(2)));
    assert_eq!(lab.code(&lab.bob, "POST ~/roles", json!({"name": "Top", "above": own})).await, "forbidden");
    let both = json!({"name": "Both", "above": blue, "position": 1});
    assert_eq!(lab.code(&lab.ada, "POST ~/roles", both).await, "bad_request");
}
