//! Bans, timeouts, raid mode, reports and blocks.

use std::time::Duration;

use hubbub_protocol::permissions::Permissions as P;
use hubbub_storage::ReadStateStore as _;
use serde_json::{Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

#[tokio::test]
async fn ban_blocks_joins_and_invites_until_expiry() {
    let lab = Lab::new().await;
    let (ada, eve, next) = (&lab.ada, &lab.world.register("eve").await, &lab.world.register("next").await);
    let invite = async |by| {
        format!("POST /v1/invites/{}", lab.done(by, "POST ~/invites", Null).await["code"].as_str().expect("a code"))
    };
    let (used, other) = (invite(ada).await, invite(ada).await);
    lab.done(eve, &used, Null).await;
    let own = invite(eve).await;
    lab.done(
        ada,
        &format!("PUT ~/bans/{}", id_of(eve)),
        json!({"reason": "spam", "for_s": 60, "revoke_invite": true}),
    )
    .await;
    assert_eq!(lab.say_in(eve, &lab.general, "hi").await.code(), "not_member");
    for request in ["PUT ~/members/@me", &other] {
        let refusal = lab.send_request(eve, request, Null).await;
        assert!(refusal.code() == "forbidden" && refusal.body.to_string().contains("spam"), "{:?}", refusal.body);
    }
    for revoked in [&used, &own] {
        assert_eq!(lab.code(next, revoked, Null).await, "not_found");
    }
    assert_eq!(lab.items("~/invites").await[0]["uses"], 0, "a refused attempt consumes no use");
    let (ban, entry) = (lab.items("~/bans").await.remove(0), lab.items("~/audit-log").await.remove(0));
    assert_eq!([&ban["user"]["name"], &ban["by"], &ban["reason"]], ["eve", id_of(ada), "spam"]);
    assert_eq!([&entry["action"], &entry["target"], &entry["reason"]], ["member.banned", id_of(eve), "spam"]);
    lab.world.clock.advance(Duration::from_secs(60));
    assert!(lab.items("~/bans").await.is_empty());
    lab.done(eve, &other, Null).await;

    let ban = format!("~/bans/{}", id_of(next));
    lab.done(ada, &format!("PUT {ban}"), Null).await;
    assert_eq!(lab.code(next, &other, Null).await, "forbidden", "nobody has to join to be banned");
    lab.done(ada, &format!("DELETE {ban}"), Null).await;
    lab.done(next, &other, Null).await;
}

#[tokio::test]
async fn purge_deletes_messages_mentions_and_titles_in_one_event() {
    let lab = Lab::new().await;
    let (ada, bob, general) = (&lab.ada, &lab.bob, &lab.general);
    lab.say_in(bob, general, "old").await;
    lab.world.clock.advance(Duration::from_secs(61));
    let seq = lab.say_in(bob, general, &format!("spam for <@{}>", id_of(ada))).await.body["seq"].clone();
    let thread =
        lab.done(bob, &format!("POST /v1/rooms/{general}/messages/{seq}/thread"), Null).await["room"].clone();
    let thread = thread.as_str().expect("an id");
    lab.say_in(bob, thread, "spam in a thread").await;
    for _ in 0..70 {
        lab.say_in(ada, general, "kept").await;
    }
    lab.say_in(bob, general, "spam again").await;
    let mentioned = [(id_of(ada).parse().expect("an id"), general.parse().expect("an id"))];
    assert_eq!(lab.world.store.unread_mentions(&mentioned).await.expect("a read").len(), 1);
    for _ in 0..2 {
        lab.done(ada, &format!("PUT ~/bans/{}", id_of(bob)), json!({"purge_s": 60})).await;
    }
    for (room, kept) in [(general.as_str(), 71), (thread, 0)] {
        let events = lab.items(&format!("/v1/rooms/{room}/events?limit=100")).await;
        assert_eq!(events.iter().filter(|event| event["type"] == "messages.purged").count(), 1);
        assert_eq!(
            events
                .iter()
                .filter(|event| event["data"]["text"].as_str().is_some_and(|text| !text.is_empty()))
                .count(),
            kept
        );
    }
    assert_eq!(lab.done(ada, &format!("GET /v1/rooms/{thread}"), Null).await["name"], "thread");
    assert!(lab.world.store.unread_mentions(&mentioned).await.expect("a read").is_empty());
}

#[tokio::test]
async fn timeout_allows_reading_survives_rejoin_and_expires() {
    let lab = Lab::new().await;
    let (ada, bob, general) = (&lab.ada, &lab.bob, &lab.general);
    let timeout = format!("~/timeouts/{}", id_of(bob));
    lab.done(ada, &format!("PUT {timeout}"), json!({"for_s": 60, "reason": "calm down"})).await;
    let own = lab.done(bob, "GET ~/timeouts/@me", Null).await;
    assert_eq!((&own["reason"], &own["by"]), (&json!("calm down"), &Null));
    lab.done(bob, "DELETE ~/members/@me", Null).await;
    lab.done(bob, "PUT ~/members/@me", Null).await;
    assert_eq!(lab.say_in(bob, general, "hi").await.code(), "forbidden");
    lab.done(bob, &format!("GET /v1/rooms/{general}/messages"), Null).await;
    lab.world.clock.advance(Duration::from_secs(60));
    assert_eq!(lab.say_in(bob, general, "hi").await.code(), "");
    lab.done(ada, &format!("PUT {timeout}"), json!({"for_s": 60})).await;
    assert_eq!(lab.say_in(bob, general, "hi").await.code(), "forbidden");
    lab.done(ada, &format!("DELETE {timeout}"), Null).await;
    assert_eq!(lab.say_in(bob, general, "hi").await.code(), "");
    for for_s in [0, 28 * 86_400 + 1, u64::MAX] {
        assert_eq!(
            lab.send_request(ada, &format!("PUT {timeout}"), json!({"for_s": for_s})).await.field(),
            "for_s"
        );
    }
}

/// The request used to be dropped between its commit and the update of the caches, so the member could go on writing.
#[tokio::test]
async fn kick_is_enforced_after_moderator_disconnects() {
    let lab = Lab::new().await;
    let (faults, kick) = (lab.world.store.faults(), format!("DELETE ~/members/{}", id_of(&lab.bob)));
    assert_eq!(lab.say_in(&lab.bob, &lab.general, "hi").await.code(), "");
    faults.hold_appends();
    tokio::select! {
        _ = lab.send_request(&lab.ada, &kick, Null) => panic!("answered before the commit"),
        () = faults.until_held(1) => faults.release_appends(),
    }
    let refused = async {
        while lab.say_in(&lab.bob, &lab.general, "hi").await.code() != "not_member" {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(10), refused).await.expect("he is refused");
}

#[tokio::test]
async fn raid_mode_blocks_joins_and_mutes_newcomers() {
    let lab = Lab::new().await;
    lab.world.clock.advance(Duration::from_secs(120));
    let (new, trusted, late) =
        (&lab.member("new").await, &lab.member("trusted").await, &lab.world.register("late").await);
    lab.role("known", P::NONE, 1, &[trusted]).await;
    let started = lab.done(&lab.ada, "PUT ~/raid-mode", json!({"for_s": 60, "newcomers_s": 60})).await;
    assert_eq!(lab.done(new, "GET ~/raid-mode", Null).await, started);
    for (by, code) in [(&lab.bob, ""), (trusted, ""), (new, "forbidden")] {
        assert_eq!(lab.say_in(by, &lab.general, "hi").await.code(), code);
    }
    assert_eq!(lab.code(late, "PUT ~/members/@me", Null).await, "forbidden");
    lab.world.clock.advance(Duration::from_secs(60));
    assert_eq!(lab.say_in(new, &lab.general, "hi").await.code(), "");
    lab.done(late, "PUT ~/members/@me", Null).await;
    assert_eq!(lab.done(new, "GET ~/raid-mode", Null).await["until"], Null);
}

#[tokio::test]
async fn report_is_queued_and_verdict_audited_without_text() {
    let lab = Lab::new().await;
    let (ada, bob, eve) = (&lab.ada, &lab.bob, &lab.member("eve").await);
    lab.role("moderator", P::MANAGE_MESSAGES, 1, &[eve]).await;
    let seq = lab.say_in(eve, &lab.general, "rude words").await.body["seq"].clone();
    for _ in 0..2 {
        lab.done(bob, "POST ~/reports", json!({"room": lab.general, "seq": seq, "reason": "insult"})).await;
    }
    let queue = lab.items("~/reports").await;
    assert_eq!(queue.len(), 1);
    assert_eq!(
        [&queue[0]["reporter"], &queue[0]["user"], &queue[0]["text"]],
        [id_of(bob), id_of(eve), "rude words"]
    );
    let resolve = format!("POST ~/reports/{}/resolve", id(&queue[0]));
    assert_eq!(lab.done(eve, "GET ~/reports", Null).await["items"], json!([]), "it is about her");
    assert_eq!(lab.code(eve, &resolve, json!({"outcome": "dismissed"})).await, "not_found");
    lab.done(ada, &format!("DELETE {}?reason=rule+1", lab.room(&format!("/messages/{seq}"))), Null).await;
    assert_eq!(lab.items("~/reports").await[0]["text"], Null);
    lab.done(ada, &resolve, json!({"outcome": "upheld", "reason": "yes"})).await;
    assert!(lab.items("~/reports").await.is_empty());
    let log = lab.items(&format!("~/audit-log?target={}&limit=2", id_of(eve))).await;
    assert_eq!(
        [&log[0]["action"], &log[1]["action"], &log[1]["reason"]],
        ["report.upheld", "message.deleted", "rule 1"]
    );
    let log = json!(log).to_string();
    assert!(!log.contains("rude") && !log.contains(id_of(bob)), "{log}");
}

#[tokio::test]
async fn block_closes_the_direct_conversation_and_prevents_new_ones() {
    let lab = Lab::new().await;
    let (ada, bob, eve) = (&lab.ada, &lab.bob, &lab.member("eve").await);
    let direct = id(&lab.done(bob, "POST /v1/dms", json!({"users": [id_of(ada)]})).await);
    assert_eq!(lab.say_in(bob, &direct, "hi").await.code(), "");
    let block = format!("/v1/users/@me/blocks/{}", id_of(bob));
    lab.done(ada, &format!("PUT {block}"), Null).await;
    assert_eq!(lab.items("/v1/users/@me/blocks").await[0]["name"], "bob");
    for by in [ada, bob] {
        assert_eq!(lab.say_in(by, &direct, "hi").await.code(), "forbidden");
    }
    assert_eq!(lab.code(bob, "POST /v1/dms", json!({"users": [id_of(ada), id_of(eve)]})).await, "forbidden");
    assert_eq!(lab.say_in(bob, &lab.general, "hi").await.code(), "");
    lab.done(ada, &format!("DELETE {block}"), Null).await;
    assert_eq!(lab.say_in(bob, &direct, "hi").await.code(), "");
}
