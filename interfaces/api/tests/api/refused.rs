//! Role, moderation, thread and notification routes refuse unauthorised callers without side effects.

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

/// The requests that need a permission, for a member, a role, a rule and a report.
fn requests(room: &str, [user, role, rule, report]: [&str; 4]) -> Vec<(String, Value)> {
    let (settings, overwrite) = (json!({"name": "n", "links": true}), json!({"deny": P::SEND}));
    let without_body = [
        format!("DELETE ~/roles/{role}"),
        format!("PUT ~/members/{user}/roles/{role}"),
        format!("DELETE ~/members/{user}/roles/{role}"),
        format!("GET ~/permissions/{user}/explain"),
        format!("GET /v1/rooms/{room}/permissions/{user}/explain"),
        format!("GET /v1/rooms/{room}/overwrites"),
        format!("GET /v1/rooms/{room}/overwrites/{role}"),
        format!("DELETE /v1/rooms/{room}/overwrites/{role}"),
        format!("POST /v1/rooms/{room}/overwrites/copy"),
        format!("DELETE ~/categories/staff/overwrites/{role}"),
        format!("DELETE ~/members/{user}"),
        format!("GET ~/members/{user}/history"),
        format!("DELETE ~/members/{user}/notes/{report}"),
        format!("DELETE ~/automod/{rule}"),
        "DELETE ~/emoji/ours".to_owned(),
    ];
    let sanctions = ["GET ~/bans", "PUT ~/bans", "DELETE ~/bans", "GET ~/timeouts", "DELETE ~/timeouts"];
    let fixed = ["DELETE ~/categories/staff", "PUT ~/raid-mode", "DELETE ~/raid-mode"].map(str::to_owned);
    let lists = ["categories", "bans", "timeouts", "audit-log", "reports", "automod", "file-usage"]
        .map(|list| format!("GET ~/{list}"));
    let with_body = [
        ("POST ~/roles".to_owned(), json!({"name": "n"})),
        (format!("PATCH ~/roles/{role}"), json!({"name": "n"})),
        (format!("PUT ~/members/{user}/permissions"), json!({"permissions": P::SEND})),
        (format!("PUT /v1/rooms/{room}/overwrites/{role}"), overwrite.clone()),
        (format!("PUT ~/categories/staff/overwrites/{role}"), overwrite),
        (format!("PATCH ~/members/{user}"), json!({"nickname": "n"})),
        (format!("POST ~/members/{user}/notes"), json!({"text": "n"})),
        (format!("POST ~/members/{user}/warnings"), json!({"text": "n"})),
        ("POST ~/member-actions".to_owned(), json!({"users": [user], "action": "kick"})),
        ("POST ~/categories".to_owned(), json!({"name": "n"})),
        ("POST ~/emoji".to_owned(), json!({"name": "nn"})),
        ("PUT ~/welcome".to_owned(), json!({"text": "n"})),
        ("PUT ~/file-rules".to_owned(), json!({})),
        (format!("PUT ~/timeouts/{user}"), json!({"for_s": 5})),
        (format!("POST ~/reports/{report}/resolve"), json!({"outcome": "upheld"})),
        ("POST ~/automod".to_owned(), settings.clone()),
        ("POST ~/automod/trial".to_owned(), settings.clone()),
        (format!("PUT ~/automod/{rule}"), settings),
    ];
    let plain =
        without_body.into_iter().chain(sanctions.map(|start| format!("{start}/{user}"))).chain(fixed).chain(lists);
    plain.map(|request| (request, Null)).chain(with_body).collect()
}

/// Gives the community one of everything, and returns the ids of bob, the role, the rule and the report.
async fn furnish(lab: &Lab) -> [String; 4] {
    let role = lab.role("low", P::NONE, 1, &[]).await;
    lab.done(&lab.ada, "POST ~/categories", json!({"name": "staff"})).await;
    let rule = id(&lab.done(&lab.ada, "POST ~/automod", json!({"name": "rule", "links": true})).await);
    lab.done(&lab.ada, "POST ~/reports", json!({"user": id_of(&lab.bob), "reason": "r"})).await;
    [id_of(&lab.bob).to_owned(), role, rule, id(&lab.items("~/reports").await[0])]
}

#[tokio::test]
async fn requests_without_permission_change_nothing() {
    let lab = Lab::new().await;
    let ids = furnish(&lab).await;
    let (plain, stranger) = (lab.member("plain").await, lab.world.register("stranger").await);
    lab.done(&stranger, "POST /v1/communities", json!({"name": "Elsewhere"})).await;
    let (left, silenced, banned) =
        (lab.member("left").await, lab.member("silenced").await, lab.member("banned").await);
    lab.role("moderator", P::ALL.without(P::ADMINISTRATOR), 9, &[&left, &silenced, &banned]).await;
    lab.done(&left, "DELETE ~/members/@me", Null).await;
    lab.done(&lab.ada, &format!("PUT ~/timeouts/{}", id_of(&silenced)), json!({"for_s": 600})).await;
    lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&banned)), Null).await;
    for is_public in [true, false] {
        lab.done(&lab.ada, "PATCH ~", json!({"public": is_public})).await;
        let before = lab.items("~/events?limit=100").await;
        for (by, is_member) in
            [(&plain, true), (&silenced, true), (&stranger, false), (&left, false), (&banned, false)]
        {
            for (request, body) in requests(&lab.general, ids.each_ref().map(String::as_str)) {
                let expected = match (is_member, is_public) {
                    (false, false) => "not_found",
                    (false, true) if request.contains("/v1/rooms/") => "not_member",
                    _ => "forbidden",
                };
                assert_eq!(lab.code(by, &request, body).await, expected, "{request} by {}", by["user"]["name"]);
            }
        }
        assert_eq!(lab.items("~/events?limit=100").await, before);
        assert_eq!(lab.items("~/reports").await.len(), 1);
    }
}

#[tokio::test]
async fn roles_rules_and_reports_of_another_community_are_not_found() {
    let mut lab = Lab::new().await;
    let ids = furnish(&lab).await;
    let foreign_room = lab.general.clone();
    let seq = lab.say_in(&lab.bob, &foreign_room, "hi").await.body["seq"].clone();
    lab.community = id(&lab.done(&lab.ada, "POST /v1/communities", json!({"name": "Other", "public": true})).await);
    lab.general = id(&lab.done(&lab.bob, "PUT ~/members/@me", Null).await["rooms"][0]);
    lab.done(&lab.ada, "POST ~/categories", json!({"name": "staff"})).await;
    let mut all = requests(&lab.general, ids.each_ref().map(String::as_str));
    all.retain(|(request, _)| ids[1..].iter().any(|foreign| request.contains(foreign)));
    all.push(("POST ~/reports".to_owned(), json!({"room": foreign_room, "seq": seq, "reason": "r"})));
    assert!(all.len() > 10);
    for (request, body) in all {
        assert_eq!(lab.code(&lab.ada, &request, body).await, "not_found", "{request}");
    }
}

#[tokio::test]
async fn outsiders_are_refused_and_timeout_allows_only_reading() {
    let lab = Lab::new().await;
    let (left, silenced, banned) =
        (lab.member("left").await, lab.member("silenced").await, lab.member("banned").await);
    let stranger = lab.world.register("stranger").await;
    let own = lab.done(&stranger, "POST /v1/communities", json!({"name": "Elsewhere"})).await;
    let own = id(&lab.done(&stranger, &format!("GET /v1/communities/{}/rooms", id(&own)), Null).await["items"][0]);
    let (room, thread) = (lab.room(""), format!("/v1/rooms/{}", lab.thread(&silenced, "hi").await));
    let poll = lab.message(&lab.ada, &lab.general, json!({"text": "?", "poll": {"answers": ["a", "b"]}})).await;
    let forum = format!("/v1/rooms/{}", lab.make_room(json!({"name": "help", "kind": "forum"})).await.text("id"));
    lab.done(&left, "DELETE ~/members/@me", Null).await;
    lab.done(&lab.ada, &format!("PUT ~/timeouts/{}", id_of(&silenced)), json!({"for_s": 600})).await;
    lab.done(&lab.ada, &format!("PUT ~/bans/{}", id_of(&banned)), Null).await;
    let first = json!({"room": lab.general, "seq": 1});
    let writing = [
        (format!("PUT {poll}/vote"), json!({"answers": [0]})),
        (format!("POST {poll}/close-poll"), Null),
        (format!("POST {room}/moves"), json!({"seqs": [3], "to": own})),
        (format!("POST {room}/deletions"), json!({"seqs": [3]})),
        (format!("POST {room}/forwards"), first.clone()),
        (format!("POST {forum}/posts"), json!({"title": "t", "text": "t"})),
        (format!("PATCH {thread}"), json!({"solved": true})),
        (
            format!("PUT /v1/users/@me/scheduled/{}", uuid::Uuid::nil()),
            json!({"room": lab.general, "text": "t", "send_at": lab.in_seconds(9)}),
        ),
    ];
    let reading = [
        (format!("GET {poll}/votes/0"), Null),
        (format!("PUT /v1/users/@me/drafts/{}", lab.general), json!({"text": "t"})),
        (format!("GET {room}/threads"), Null),
        (format!("GET {forum}/similar-posts?title=t"), Null),
        (format!("GET {room}/member-list"), Null),
        (format!("GET {room}/mention-suggestions"), Null),
        (format!("GET {thread}/follow"), Null),
        (format!("PUT {thread}/follow"), Null),
        (format!("PUT {room}/favourite"), Null),
        (format!("PUT {room}/unread"), json!({"seq": 1})),
        (format!("PUT /v1/users/@me/saved/{}/1", lab.general), Null),
        ("GET ~/emoji".to_owned(), Null),
        ("GET ~/file-rules".to_owned(), Null),
        ("POST ~/welcome/accept".to_owned(), Null),
        ("PUT ~/notification-level".to_owned(), json!({"level": "all"})),
    ];
    let before = lab.items(&lab.room("/events")).await;
    for (requests, expected) in [(&writing[..], "forbidden"), (&reading[..], "")] {
        for (request, body) in requests {
            assert_eq!(lab.code(&silenced, request, body.clone()).await, expected, "{request}");
        }
    }
    for is_public in [true, false] {
        lab.done(&lab.ada, "PATCH ~", json!({"public": is_public})).await;
        for (request, body) in writing.iter().chain(&reading) {
            let expected = if !is_public {
                "not_found"
            } else if request.contains('~') {
                "forbidden"
            } else {
                "not_member"
            };
            for by in [&stranger, &left, &banned] {
                assert_eq!(
                    lab.code(by, request, body.clone()).await,
                    expected,
                    "{request} by {}",
                    by["user"]["name"]
                );
            }
        }
    }
    assert_eq!(lab.code(&stranger, &format!("POST /v1/rooms/{own}/forwards"), first).await, "not_found");
    assert_eq!(lab.code(&stranger, "GET ~/welcome", Null).await, "not_found");
    assert_eq!(lab.items(&lab.room("/events")).await, before);
}
