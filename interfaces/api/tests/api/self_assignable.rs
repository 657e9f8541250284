//! Self-assignable roles cannot escalate privileges.

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

async fn offer(lab: &Lab, position: u32) -> String {
    id(&lab
        .done(&lab.ada, "POST ~/roles", json!({"name": "Sailors", "self_assignable": true, "position": position}))
        .await)
}

async fn choose(lab: &Lab, by: &Value, method: &str, role: &str) -> String {
    lab.code(by, &format!("{method} ~/members/@me/roles/{role}"), Null).await
}

#[tokio::test]
async fn member_takes_and_drops_a_role_with_its_rooms() {
    let lab = Lab::new().await;
    let (role, other) = (offer(&lab, 1).await, lab.role("other", P::NONE, 2, &[]).await);
    lab.done(&lab.ada, "POST ~/categories", json!({"name": "Sea", "visible_to": [role]})).await;
    lab.make_room(json!({"name": "boats", "category": "Sea"})).await;
    lab.done(&lab.ada, "PUT ~/welcome", json!({"rules": ["Be kind"]})).await;
    let (eve, stranger) = (lab.member("eve").await, lab.world.register("stranger").await);
    for (method, rooms, count) in [("PUT", 2, 1), ("PUT", 2, 1), ("DELETE", 1, 0)] {
        assert_eq!(choose(&lab, &eve, method, &role).await, "", "even before accepting the rules");
        assert_eq!(lab.room_names(&eve).await.len(), rooms);
        assert_eq!(lab.column(&eve, "~/role-counts", "/members").await, json!([3, count, 0]));
    }
    assert_eq!(lab.one_by_one(&eve, "~/role-counts").await[1]["role"], role);
    assert_eq!(lab.code(&lab.bob, &format!("PUT ~/members/{}/roles/{role}", id_of(&eve)), Null).await, "forbidden");
    lab.done(&lab.ada, &format!("PUT ~/timeouts/{}", id_of(&eve)), json!({"for_s": 60})).await;
    for (by, role) in [(&eve, &role), (&stranger, &role), (&lab.bob, &other)] {
        assert_eq!(choose(&lab, by, "PUT", role).await, "forbidden");
    }
    lab.done(&lab.ada, &format!("PATCH ~/roles/{role}"), json!({"self_assignable": false})).await;
    assert_eq!(choose(&lab, &lab.bob, "PUT", &role).await, "forbidden");
}

#[tokio::test]
async fn self_assignable_role_cannot_gain_privileges() {
    let lab = Lab::new().await;
    let (offered, on) = (offer(&lab, 1).await, json!({"self_assignable": true}));
    for (bit, name) in P::NAMES {
        let code = lab
            .code(&lab.ada, "POST ~/roles", json!({"name": name, "permissions": bit, "self_assignable": true}))
            .await;
        assert_eq!(code, if P::MEMBER.has(*bit) { "" } else { "bad_request" }, "{name}");
    }
    lab.done(&lab.ada, "POST ~/categories", json!({"name": "Staff"})).await;
    let grants = |role: &str| {
        [
            (format!("PATCH ~/roles/{role}"), json!({"permissions": P::BAN})),
            (format!("PATCH ~/roles/{role}"), json!({"permissions": P::BAN, "self_assignable": false})),
            (format!("PUT {}/{role}", lab.room("/overwrites")), json!({"allow": P::MANAGE_MESSAGES})),
            (format!("PUT ~/categories/Staff/overwrites/{role}"), json!({"allow": P::MANAGE_ROOM})),
            ("POST ~/automod".to_owned(), json!({"name": "n", "links": true, "exempt_roles": [role]})),
        ]
    };
    for (at, (request, body)) in grants(&offered).into_iter().enumerate() {
        assert_eq!(lab.code(&lab.ada, &request, body).await, "bad_request", "{request}");
        let role = lab.role(&format!("role {at}"), P::NONE, 1, &[]).await;
        let (request, body) = grants(&role)[at].clone();
        lab.done(&lab.ada, &request, body).await;
        assert_eq!(
            lab.code(&lab.ada, &format!("PATCH ~/roles/{role}"), on.clone()).await,
            "bad_request",
            "{request}"
        );
    }
    assert_eq!(lab.code(&lab.ada, &format!("PATCH ~/roles/{}", lab.community), on).await, "bad_request");
}

#[tokio::test]
async fn self_assignable_role_gives_no_rank() {
    let lab = Lab::new().await;
    let (eve, role) = (lab.member("eve").await, offer(&lab, 9).await);
    lab.role("junior", P::KICK, 1, &[&lab.bob]).await;
    lab.role("senior", P::KICK, 2, &[&eve]).await;
    assert_eq!(choose(&lab, &lab.bob, "PUT", &role).await, "");
    assert_eq!(lab.code(&lab.bob, &format!("DELETE ~/members/{}", id_of(&eve)), Null).await, "forbidden");
    lab.done(&eve, &format!("DELETE ~/members/{}", id_of(&lab.bob)), Null).await;
}

#[tokio::test]
async fn self_assignable_role_lifts_no_raid_mode_or_denial() {
    let lab = Lab::new().await;
    let (role, overwrites) = (offer(&lab, 9).await, lab.room("/overwrites"));
    let sends = async || lab.say_in(&lab.bob, &lab.general, "hi").await.status.is_success();
    lab.done(&lab.ada, &format!("PUT {overwrites}/{}", lab.community), json!({"deny": P::SEND})).await;
    lab.done(&lab.ada, &format!("PUT {overwrites}/{role}"), json!({"allow": P::SEND})).await;
    assert_eq!(choose(&lab, &lab.bob, "PUT", &role).await, "");
    assert!(sends().await);
    lab.done(&lab.ada, "PUT ~/raid-mode", Null).await;
    assert!(!sends().await);
    let muted = lab.role("muted", P::NONE, 1, &[&lab.bob]).await;
    assert!(sends().await);
    lab.done(&lab.ada, &format!("PUT {overwrites}/{muted}"), json!({"deny": P::SEND})).await;
    assert!(!sends().await);
}
