//! What moderators do with members: finding them, notes and warnings, and acting on several at once.

use std::time::Duration;

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

async fn report(lab: &Lab, by: &Value, author: &Value) {
    let seq = lab.say_in(author, &lab.general, "spam").await.body["seq"].clone();
    lab.done(by, "POST ~/reports", json!({"room": lab.general, "seq": seq, "reason": "spam"})).await;
}

#[tokio::test]
async fn members_are_sorted_and_filtered() {
    let lab = Lab::new().await;
    let earlier = lab.in_seconds(0);
    lab.world.clock.advance(Duration::from_secs(1));
    let eve = lab.member("eve").await;
    let role = lab.role("crew", P::NONE, 1, &[&lab.bob, &eve]).await;
    lab.done(&lab.ada, "PATCH ~/members/@me", json!({"nickname": "Cäpt'n & co."})).await;
    lab.done(&lab.ada, &format!("PUT ~/timeouts/{}", id_of(&lab.bob)), json!({"for_s": 60})).await;
    for (query, names) in [
        ("sort=oldest", "ada bob eve"),
        ("sort=newest&imported=false", "eve bob ada"),
        ("sort=name", "bob ada eve"),
        ("timed_out=true", "bob"),
        ("imported=true", ""),
        (&format!("role={role}&sort=newest"), "eve bob"),
        (&format!("role={}&q=E", lab.community), "eve"),
        (&format!("joined_after={}", earlier.as_str().expect("a time")), "eve"),
        (&format!("ids={},{role},{}", id_of(&eve), id_of(&lab.ada)), "ada eve"),
    ] {
        let found = lab.one_by_one(&eve, &format!("~/members?{query}")).await;
        let found: Vec<_> = found.iter().filter_map(|member| member["user"]["name"].as_str()).collect();
        assert_eq!(found.join(" "), names, "{query}");
    }
    for field in ["sort", "role", "joined_after", "ids", "cursor"] {
        assert_eq!(lab.send_request(&eve, &format!("GET ~/members?{field}=x"), Null).await.field(), field);
    }
}

#[tokio::test]
async fn member_history_is_hidden_from_its_subject() {
    let lab = Lab::new().await;
    let (eve, bob) = (lab.member("eve").await, id_of(&lab.bob));
    let (history, notes) = (format!("~/members/{bob}/history"), format!("~/members/{bob}/notes"));
    lab.role("mods", P::KICK | P::VIEW_AUDIT, 1, &[&lab.bob, &eve]).await;
    let audit_log = lab.items("~/audit-log").await;
    let note = id(&lab.done(&lab.ada, &format!("POST {notes}"), json!({"text": "Watch him"})).await);
    assert_eq!(lab.items("~/audit-log").await, audit_log);
    assert_eq!(lab.code(&lab.bob, &format!("GET {history}"), Null).await, "forbidden");
    for by in [&lab.bob, &eve] {
        assert_eq!(lab.code(by, &format!("DELETE {notes}/{note}"), Null).await, "forbidden");
        assert_eq!(
            lab.code(by, &format!("POST ~/members/{bob}/warnings"), json!({"text": "t"})).await,
            "forbidden"
        );
    }
    lab.done(&lab.ada, &format!("PUT ~/timeouts/{bob}"), json!({"for_s": 5, "reason": "Loud"})).await;
    for request in ["DELETE ~/members", "PUT ~/bans", "DELETE ~/bans"] {
        lab.done(&lab.ada, &format!("{request}/{bob}"), Null).await;
    }
    lab.done(&eve, &format!("POST {notes}"), json!({"text": "Gone"})).await;
    assert_eq!(
        lab.column(&eve, &history, "/kind").await,
        json!(["note", "unban", "ban", "kick", "timeout", "note"])
    );
    assert_eq!(lab.one_by_one(&eve, &history).await[4]["text"], "Loud");
    for code in ["", "not_found"] {
        assert_eq!(lab.code(&eve, &format!("DELETE {notes}/{note}"), Null).await, code);
    }
    for text in [" ", &"x".repeat(1_001)] {
        assert_eq!(lab.code(&eve, &format!("POST {notes}"), json!({"text": text})).await, "bad_request");
    }
    for count in 1..=200 {
        let code = lab.code(&eve, &format!("POST {notes}"), json!({"text": "More"})).await;
        assert_eq!(code, if count < 200 { "" } else { "conflict" });
    }
}

#[tokio::test]
async fn warning_is_shown_anonymously_until_acknowledged() {
    let lab = Lab::new().await;
    let (member, own) = (format!("~/members/{}", id_of(&lab.bob)), "/v1/users/@me/warnings");
    let add = async |list: &str, text: &str| {
        id(&lab.done(&lab.ada, &format!("POST {member}/{list}"), json!({"text": text})).await)
    };
    let (note, first, second) = (add("notes", "n").await, add("warnings", "1").await, add("warnings", "2").await);
    let shown = json!({"id": first, "community": lab.community, "text": "1", "created_at": lab.in_seconds(0)});
    assert_eq!(lab.one_by_one(&lab.bob, own).await[0], shown);
    for (by, id, code) in [(&lab.bob, &note, "not_found"), (&lab.ada, &second, "not_found"), (&lab.bob, &first, "")]
    {
        assert_eq!(lab.code(by, &format!("POST {own}/{id}/acknowledge"), Null).await, code);
    }
    assert_eq!(lab.column(&lab.bob, own, "/text").await, json!(["2"]));
    let acknowledged = lab.column(&lab.ada, &format!("{member}/history"), "/acknowledged_at").await;
    assert_eq!(acknowledged, json!([null, lab.in_seconds(0), null]));
    lab.done(&lab.ada, &format!("DELETE {member}/notes/{second}"), Null).await;
    assert!(lab.list(&lab.bob, own).await.is_empty());
    assert_eq!(lab.items("~/audit-log").await[0]["action"], "member.warning_deleted");
}

#[tokio::test]
async fn ban_closes_only_reports_about_banned_user() {
    let lab = Lab::new().await;
    let (eve, cleo) = (lab.member("eve").await, lab.member("cleo").await);
    // More than fit in one transaction.
    for by in [&lab.ada, &eve, &cleo] {
        for _ in 0..18 {
            report(&lab, by, &lab.bob).await;
        }
        report(&lab, &lab.bob, by).await;
    }
    let (ban, closing) = (format!("PUT ~/bans/{}", id_of(&lab.bob)), json!({"close_reports": true}));
    lab.role("bouncers", P::BAN, 1, &[&eve]).await;
    assert_eq!(lab.code(&eve, &ban, closing.clone()).await, "forbidden");
    lab.role("judges", P::MANAGE_MESSAGES, 2, &[&eve]).await;
    lab.done(&eve, &ban, closing).await;
    assert_eq!(lab.items("~/audit-log?action=report.upheld&limit=100").await.len(), 54);
    let others: Vec<String> = lab.items("~/reports").await.iter().map(id).collect();
    assert_eq!(others.len(), 3);

    let verdict = json!({"outcome": "dismissed", "also": others});
    lab.done(&eve, &format!("POST ~/reports/{}/resolve", others[0]), verdict).await;
    assert_eq!(lab.column(&lab.ada, "~/reports", "/user").await, json!([id_of(&eve)]), "not the one about her");
}

#[tokio::test]
async fn bulk_action_continues_after_refusal() {
    let lab = Lab::new().await;
    let (eve, cleo) = (lab.member("eve").await, lab.member("cleo").await);
    lab.role("mods", P::ALL.without(P::ADMINISTRATOR), 2, &[&eve]).await;
    let (role, ada, bob) = (lab.role("crew", P::NONE, 1, &[]).await, id_of(&lab.ada), id_of(&lab.bob));
    report(&lab, &lab.ada, &cleo).await;
    let holders = format!("~/members?role={role}");
    for (mut body, list, count) in [
        (json!({"action": "add_role", "role": role}), holders.as_str(), 2),
        (json!({"action": "remove_role", "role": role}), &holders, 0),
        (json!({"action": "timeout", "for_s": 60}), "~/timeouts", 2),
        (json!({"action": "kick"}), "~/members", 2),
        (json!({"action": "ban", "purge_s": 60, "close_reports": true, "reason": "Raid"}), "~/reports", 0),
    ] {
        body["users"] = json!([bob, ada, bob, id_of(&cleo)]);
        let results = lab.done(&eve, "POST ~/member-actions", body).await;
        assert_eq!(results["done"], json!([bob, id_of(&cleo)]));
        assert_eq!([&results["refused"][0]["user"], &results["refused"][0]["code"]], [ada, "forbidden"]);
        assert_eq!(lab.items(list).await.len(), count, "{list}");
    }
    lab.world.app.runner().run_due().await.expect("the store answers");
    assert_eq!(lab.column(&eve, &lab.room("/messages"), "/deleted").await, json!([true]));
    assert_eq!(lab.column(&eve, "~/bans", "/reason").await, json!(["Raid", "Raid"]));
    let herself = json!({"action": "kick", "users": [id_of(&eve)]});
    assert_eq!(lab.done(&eve, "POST ~/member-actions", herself).await["done"], json!([]));
    for (action, count, field) in
        [("ban", 0, "users"), ("ban", 101, "users"), ("timeout", 1, "for_s"), ("add_role", 1, "role")]
    {
        let body = json!({"action": action, "users": vec![bob; count]});
        assert_eq!(lab.send_request(&eve, "POST ~/member-actions", body).await.field(), field);
    }
}

#[tokio::test]
async fn private_category_is_visible_to_its_roles_and_creator() {
    let lab = Lab::new().await;
    let (eve, cleo) = (lab.member("eve").await, lab.member("cleo").await);
    let staff = lab.role("staff", P::NONE, 5, &[&cleo]).await;
    let create = async |role: &str| {
        lab.code(&eve, "POST ~/categories", json!({"name": "Staff", "visible_to": [role]})).await
    };
    lab.role("builders", P::MANAGE_ROOM, 1, &[&eve]).await;
    assert_eq!(create(&staff).await, "forbidden");
    lab.role("managers", P::MANAGE_ROLES, 2, &[&eve]).await;
    assert_eq!([create(&lab.community).await, create(&staff).await], ["bad_request", ""]);
    lab.done(&eve, "POST ~/rooms", json!({"name": "log", "category": "Staff"})).await;
    for (by, rooms) in [(&eve, 2), (&cleo, 2), (&lab.bob, 1)] {
        assert_eq!(lab.room_names(by).await.len(), rooms);
    }
}
