//! Roles, their order, overwrites, categories and explanations.

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

async fn decision(lab: &Lab, room: &str, user: &Value, right: &str) -> Value {
    let explained =
        lab.done(&lab.ada, &format!("GET /v1/rooms/{room}/permissions/{}/explain", id_of(user)), Null).await;
    let found = explained["decisions"]
        .as_array()
        .expect("a list")
        .iter()
        .find(|one| one["right"] == right)
        .expect("a right");
    json!([found["allowed"], found["rule"], found["role_name"]])
}

#[tokio::test]
async fn role_grants_permissions_until_changed_revoked_or_deleted() {
    let lab = Lab::new().await;
    let (ada, bob) = (&lab.ada, &lab.bob);
    let pin =
        format!("PUT {}", lab.room(&format!("/pins/{}", lab.say_in(bob, &lab.general, "hi").await.body["seq"])));
    assert_eq!(lab.code(bob, &pin, Null).await, "forbidden");
    let role = lab.role("Helper", P::PIN, 3, &[bob]).await;
    let held = format!("~/members/{}/roles/{role}", id_of(bob));
    assert_eq!(decision(&lab, &lab.general, bob, "pin").await, json!([true, "role", "Helper"]));
    assert_eq!(lab.done(bob, "GET ~/members/@me", Null).await["roles"], json!([role]));
    for (request, body, code) in [
        (
            format!("PATCH ~/roles/{role}?reason=tidy"),
            json!({"permissions": "0", "colour": "#AABBCC"}),
            "forbidden",
        ),
        (format!("PATCH ~/roles/{role}"), json!({"permissions": P::PIN}), ""),
        (format!("DELETE {held}"), Null, "forbidden"),
        (format!("PUT {held}"), Null, ""),
        (format!("DELETE ~/roles/{role}"), Null, "forbidden"),
        (format!("PATCH ~/roles/{}", lab.community), json!({"permissions": P::MEMBER | P::PIN}), ""),
    ] {
        lab.done(ada, &request, body).await;
        assert_eq!(lab.code(bob, &pin, Null).await, code, "after {request}");
    }
    assert_eq!(lab.done(bob, "GET ~/members/@me", Null).await["roles"], json!([]));
    let entry = lab.items(&format!("~/audit-log?action=role.updated&target={role}")).await.pop().expect("an entry");
    assert_eq!([&entry["by"], &entry["reason"], &entry["name"]], [id_of(ada), "tidy", "Helper"]);
    let changes = json!({"colour": {"old": null, "new": "#aabbcc"}, "permissions": {"old": P::PIN, "new": "0"}});
    assert_eq!(entry["changes"], changes);
}

#[tokio::test]
async fn role_hierarchy_limits_grants_and_edits() {
    let lab = Lab::new().await;
    let (bob, eve, joe) = (&lab.bob, &lab.member("eve").await, &lab.member("joe").await);
    let high = lab.role("high", P::NONE, 9, &[eve]).await;
    let own = lab.role("own", P::MANAGE_ROLES | P::KICK | P::BAN | P::TIMEOUT, 5, &[bob]).await;
    let (low, admin) = (lab.role("low", P::PIN, 2, &[]).await, lab.role("admin", P::ADMINISTRATOR, 1, &[]).await);
    let (above, below, general) = (id_of(eve), id_of(joe), &lab.general);
    let before = lab.items("~/audit-log").await;
    for (request, body) in [
        ("POST ~/roles".to_owned(), json!({"name": "a", "position": 5})),
        ("POST ~/roles".to_owned(), json!({"name": "a", "permissions": P::PIN})),
        (format!("PATCH ~/roles/{own}"), json!({"name": "a"})),
        (format!("PATCH ~/roles/{low}"), json!({"position": 6})),
        (format!("PATCH ~/roles/{low}"), json!({"permissions": P::PIN | P::ADMINISTRATOR})),
        (format!("DELETE ~/roles/{high}"), Null),
        (format!("PUT ~/members/{below}/roles/{own}"), Null),
        (format!("PUT ~/members/{below}/roles/{admin}"), Null),
        (format!("PUT ~/members/{above}/roles/{low}"), Null),
        (format!("PUT ~/members/@me/roles/{low}"), Null),
        (format!("PUT ~/members/{below}/permissions"), json!({"permissions": P::PIN})),
        (format!("PUT /v1/rooms/{general}/overwrites/{high}"), json!({"deny": P::SEND})),
        (format!("PUT /v1/rooms/{general}/overwrites/{above}"), json!({"deny": P::SEND})),
        (format!("PUT /v1/rooms/{general}/overwrites/{low}"), json!({"allow": P::MANAGE_ROOM})),
        ("POST ~/invites".to_owned(), json!({"roles": [own]})),
        (format!("DELETE ~/members/{above}"), Null),
        (format!("PUT ~/bans/{above}"), Null),
        (format!("PUT ~/bans/{}", id_of(&lab.ada)), Null),
        ("PUT ~/bans/@me".to_owned(), Null),
        (format!("PUT ~/timeouts/{above}"), json!({"for_s": 5})),
    ] {
        assert_eq!(lab.code(bob, &request, body.clone()).await, "forbidden", "{request} {body}");
    }
    assert_eq!(lab.items("~/audit-log").await, before);
    lab.done(bob, &format!("PUT ~/members/{below}/roles/{low}"), Null).await;
    assert_eq!(lab.done(bob, "POST ~/roles", json!({"name": "new", "permissions": P::KICK})).await["position"], 1);
    let positions: Vec<Value> = lab.items("~/roles").await.iter().map(|role| role["position"].clone()).collect();
    assert_eq!(positions, [0, 9, 5, 3, 2, 1], "only the roles in the way have moved up");
    lab.done(bob, &format!("DELETE ~/members/{below}"), Null).await;
}

#[tokio::test]
async fn bad_roles_and_overwrites_are_refused() {
    let lab = Lab::new().await;
    lab.role("Straße", P::NONE, 1, &[]).await;
    let (everyone, overwrite) = (&lab.community, format!("PUT {}/{}", lab.room("/overwrites"), lab.community));
    for (request, body, code, field) in [
        ("POST ~/roles", json!({"name": " ＳＴＲＡＳＳＥ\u{200b}"}), "conflict", "name"),
        ("POST ~/roles", json!({"name": "Str\u{430}ße"}), "conflict", "name"),
        ("POST ~/roles", json!({"name": "S\u{422}RASSE"}), "conflict", "name"),
        ("POST ~/roles", json!({"name": "@Everyone"}), "conflict", "name"),
        ("POST ~/roles", json!({"name": ""}), "bad_request", "name"),
        ("POST ~/roles", json!({"name": "a", "colour": "red"}), "bad_request", "colour"),
        ("POST ~/roles", json!({"name": "a", "position": 0}), "bad_request", "position"),
        ("POST ~/roles", json!({"name": "a", "permissions": P(1 << 50)}), "bad_request", "permissions"),
        (&format!("PATCH ~/roles/{everyone}"), json!({"name": "all"}), "bad_request", "role"),
        (&format!("DELETE ~/roles/{everyone}"), Null, "bad_request", "role"),
        (&overwrite, json!({"allow": P::SEND | P::PIN, "deny": P::PIN}), "bad_request", "deny"),
        (&overwrite, json!({"allow": P::ADMINISTRATOR}), "bad_request", "allow"),
        (&format!("PUT {}/{}", lab.room("/overwrites"), lab.general), json!({"deny": P::SEND}), "not_found", ""),
    ] {
        let answer = lab.send_request(&lab.ada, request, body.clone()).await;
        assert_eq!((answer.code(), answer.field()), (code, field), "{request} {body}");
    }
    for number in 2..=250 {
        lab.role(&number.to_string(), P::NONE, number, &[]).await;
    }
    assert_eq!(lab.code(&lab.ada, "POST ~/roles", json!({"name": "more"})).await, "conflict");
}

#[tokio::test]
async fn overwrites_control_room_and_thread_visibility() {
    let lab = Lab::new().await;
    let (ada, bob, general) = (&lab.ada, &lab.bob, &lab.general);
    let cellar = id(&lab.make_room(json!({"name": "cellar", "private": true})).await.body);
    let seq = lab.say_in(ada, general, "hi").await.body["seq"].clone();
    let thread =
        lab.done(ada, &format!("POST /v1/rooms/{general}/messages/{seq}/thread"), Null).await["room"].clone();
    let thread = thread.as_str().expect("an id");
    let role = lab.role("staff", P::NONE, 1, &[bob]).await;
    lab.done(ada, &format!("PUT /v1/rooms/{general}/overwrites/{}", lab.community), json!({"deny": P::VIEW})).await;
    lab.done(
        ada,
        &format!("PUT /v1/rooms/{cellar}/overwrites/{role}"),
        json!({"allow": P::VIEW, "deny": P::HISTORY}),
    )
    .await;
    assert_eq!(lab.room_names(bob).await, ["cellar"]);
    let outsider = lab.world.register("eve").await;
    for (by, room) in [(bob, general.as_str()), (bob, thread), (&outsider, general)] {
        assert_eq!(lab.say_in(by, room, "hello").await.code(), "not_found");
        assert_eq!(lab.code(by, &format!("GET /v1/directory/{room}"), Null).await, "not_found");
    }
    assert_eq!(lab.say_in(bob, &cellar, "hello").await.code(), "");
    assert_eq!(lab.code(bob, &format!("GET /v1/rooms/{cellar}/messages"), Null).await, "forbidden");
    assert_eq!(decision(&lab, thread, bob, "view").await, json!([false, "everyone_overwrite", "@everyone"]));
    assert_eq!(decision(&lab, &cellar, bob, "view").await, json!([true, "role_overwrite", "staff"]));

    lab.done(ada, &format!("DELETE ~/roles/{role}"), Null).await;
    lab.done(ada, &format!("PUT /v1/rooms/{general}/overwrites/{}", id_of(bob)), json!({"allow": P::VIEW})).await;
    assert_eq!(lab.room_names(bob).await, ["general"]);
    assert!(lab.items(&format!("/v1/rooms/{cellar}/overwrites")).await.is_empty());
    lab.done(ada, &format!("DELETE ~/members/{}", id_of(bob)), Null).await;
    assert_eq!(
        lab.done(bob, "PUT ~/members/@me", Null).await["rooms"],
        json!([]),
        "a kick ends personal allowances"
    );
}

#[tokio::test]
async fn rooms_follow_category_until_changed_and_after_resync() {
    let lab = Lab::new().await;
    let (ada, bob) = (&lab.ada, &lab.bob);
    let create =
        async |name: &str| id(&lab.make_room(json!({"name": name, "category": "staff / mods"})).await.body);
    let (_, changed) = (create("synced").await, create("changed").await);
    let category = "~/categories/staff%20%2F%20mods";
    lab.done(ada, &format!("PUT /v1/rooms/{changed}/overwrites/{}", lab.community), json!({"deny": P::REACT}))
        .await;
    lab.done(ada, &format!("PUT {category}/overwrites/{}", lab.community), json!({"deny": P::VIEW})).await;
    create("new").await;
    assert_eq!(lab.room_names(bob).await, ["general", "changed"]);
    lab.done(ada, &format!("POST /v1/rooms/{changed}/overwrites/copy"), Null).await;
    assert_eq!(lab.room_names(bob).await, ["general"]);

    let role = lab.role("manager", P::MANAGE_ROLES, 2, &[bob]).await;
    let open = format!("DELETE {category}/overwrites/{}", lab.community);
    assert_eq!(lab.code(bob, &open, Null).await, "forbidden", "he cannot see these rooms");
    lab.done(ada, &format!("PUT {category}/overwrites/{role}"), json!({"allow": P::VIEW})).await;
    lab.done(bob, &open, Null).await;
    assert_eq!(lab.room_names(&lab.member("eve").await).await, ["general", "synced", "changed", "new"]);
    assert_eq!(lab.code(ada, &format!("DELETE {category}"), Null).await, "conflict");
}

#[tokio::test]
async fn s17_invite_grants_roles_only_while_creator_can() {
    let lab = Lab::new().await;
    let (manager, guest) =
        (lab.role("manager", P::MANAGE_ROLES, 2, &[&lab.bob]).await, lab.role("guest", P::PIN, 1, &[]).await);
    let invite = lab.done(&lab.bob, "POST ~/invites", json!({"roles": [guest]})).await;
    let accept = format!("POST /v1/invites/{}", invite["code"].as_str().expect("a code"));
    for (name, roles) in [("eve", json!([guest])), ("joe", json!([]))] {
        let person = lab.world.register(name).await;
        lab.done(&person, &accept, Null).await;
        assert_eq!(lab.done(&person, "GET ~/members/@me", Null).await["roles"], roles);
        lab.done(&lab.ada, &format!("DELETE ~/members/{}/roles/{manager}", id_of(&lab.bob)), Null).await;
    }
}
