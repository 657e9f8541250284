//! Nicknames, bios, pronouns and time zones.

use hubbub_api::testing::PASSWORD;
use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    claims::Moved,
    moderated::id,
    rooms::{Lab, id_of},
};

async fn rename(lab: &Lab, by: &Value, user: &str, nickname: &str) -> String {
    lab.code(by, &format!("PATCH ~/members/{user}"), json!({"nickname": nickname})).await
}

#[tokio::test]
async fn nickname_is_visible_only_within_community() {
    let lab = Lab::new().await;
    let (bob, stranger) = (id_of(&lab.bob), lab.world.register("stranger").await);
    let elsewhere = id(&lab.done(&lab.bob, "POST /v1/communities", json!({"name": "Elsewhere"})).await);
    lab.done(&lab.bob, &format!("PATCH /v1/communities/{elsewhere}/members/@me"), json!({"nickname": "Hidden"}))
        .await;
    let posted = lab.message(&lab.bob, &lab.general, json!("hi")).await;
    lab.done(&lab.bob, &format!("PUT {posted}/reactions/%F0%9F%91%8D"), Null).await;
    assert_eq!(rename(&lab, &lab.bob, "@me", " Skipper ").await, "");
    for (path, user) in [
        (format!("/v1/users/{bob}"), ""),
        (format!("/v1/users?ids={bob}"), "/items/0"),
        (format!("{posted}/reactions/%F0%9F%91%8D"), "/items/0"),
        (lab.path("/members?q=sk"), "/items/0/user"),
        (lab.room("/members?q=sk"), "/items/0/user"),
        (lab.room("/member-list"), "/members/1/user"),
        (lab.room("/mention-suggestions?q=sk"), "/users/0"),
        (lab.room("/messages"), "/users/0"),
    ] {
        let answer = lab.done(&lab.ada, &format!("GET {path}"), Null).await;
        assert_eq!(
            answer.pointer(&format!("{user}/nicknames")),
            Some(&json!({&lab.community: "Skipper"})),
            "{path}"
        );
    }
    assert!(lab.items("~/members?q=hidden").await.is_empty());
    assert_eq!(lab.done(&stranger, &format!("GET /v1/users/{bob}"), Null).await["nicknames"], Null);
    assert_eq!(lab.done(&lab.bob, "PATCH ~/members/@me", json!({})).await["nickname"], "Skipper");
    assert_eq!(lab.done(&lab.bob, "PATCH ~/members/@me", json!({"nickname": null})).await["nickname"], Null);
    assert_eq!(rename(&lab, &lab.bob, "@me", "Again").await, "");
    lab.done(&lab.bob, "DELETE ~/members/@me", Null).await;
    assert_eq!(lab.done(&lab.bob, "GET /v1/users/@me", Null).await["nicknames"], json!({elsewhere: "Hidden"}));
}

#[tokio::test]
async fn renaming_others_follows_the_hierarchy_and_is_audited() {
    let lab = Lab::new().await;
    let (eve, bob) = (lab.member("eve").await, id_of(&lab.bob));
    lab.role("namers", P::MANAGE_NAMES, 2, &[&eve]).await;
    for wrong in ["two\nlines", "\u{200b}", "@everyone", &"x".repeat(101)] {
        assert_eq!(rename(&lab, &lab.bob, "@me", wrong).await, "bad_request", "{wrong}");
    }
    assert_eq!(rename(&lab, &lab.bob, "@me", "Rude").await, "");
    assert_eq!(rename(&lab, &eve, bob, "Kind").await, "");
    assert_eq!(rename(&lab, &eve, id_of(&lab.ada), "Boss").await, "forbidden");
    let audited = lab.column(&lab.ada, "~/audit-log?action=member.rename", "/changes/nickname").await;
    assert_eq!(audited, json!([{"old": "Rude", "new": "Kind"}]));
    lab.done(&lab.ada, &format!("PUT ~/timeouts/{bob}"), json!({"for_s": 60})).await;
    assert_eq!(rename(&lab, &lab.bob, "@me", "Rude").await, "forbidden");
}

#[tokio::test]
async fn profile_is_hidden_from_strangers() {
    let lab = Lab::new().await;
    let (bob, stranger) = (id_of(&lab.bob), lab.world.register("stranger").await);
    let profile = |user: &Value| json!([user["bio"], user["pronouns"], user["time_zone"]]);
    let change = json!({"bio": "Sails.\r\nRows.", "pronouns": "he/him", "time_zone": "europe/berlin"});
    let (stored, none) = (json!(["Sails.\nRows.", "he/him", "Europe/Berlin"]), json!([null, null, null]));
    assert_eq!(profile(&lab.done(&lab.bob, "PATCH /v1/users/@me", change).await), stored);
    for (by, seen) in [(&lab.ada, &stored), (&stranger, &none)] {
        assert_eq!(profile(&lab.done(by, &format!("GET /v1/users/{bob}"), Null).await), *seen);
    }
    assert_eq!(profile(&lab.items(&format!("/v1/users?ids={bob}")).await[0]), none);
    let long = "x".repeat(301);
    for (field, wrong) in [("bio", &*long), ("pronouns", &long[..41]), ("pronouns", "a\nb"), ("time_zone", "Mars")]
    {
        let refused =
            lab.send_request(&lab.bob, "PATCH /v1/users/@me", json!({field: wrong, "display": "Other"})).await;
        assert_eq!((refused.code(), refused.field()), ("bad_request", field));
    }
    let me = lab.done(&lab.bob, "PATCH /v1/users/@me", json!({"bio": "", "time_zone": ""})).await;
    assert_eq!((profile(&me), &me["display"]), (json!([null, "he/him", null]), &json!("bob")));
}

#[tokio::test]
async fn automod_screens_nicknames_and_profiles() {
    let lab = Lab::new().await;
    let strict =
        json!({"name": "Coins", "words": ["crypto"], "enabled": true, "action": "timeout", "timeout_s": 60});
    let mild = json!({"name": "Watch", "words": ["deals"], "enabled": true, "action": "alert"});
    for rule in [strict, mild] {
        lab.done(&lab.ada, "POST ~/automod", rule).await;
    }
    for field in ["bio", "pronouns"] {
        let refused = lab.send_request(&lab.bob, "PATCH /v1/users/@me", json!({field: "crypto"})).await;
        assert_eq!((refused.code(), refused.field()), ("blocked_by_automod", field));
    }
    lab.done(&lab.bob, "PATCH /v1/users/@me", json!({"bio": "Good deals"})).await;
    lab.world.app.runner().run_due().await.expect("the store answers");
    assert_eq!(lab.column(&lab.ada, "~/reports", "/text").await, json!(["Good deals"]));
    assert!(lab.items("~/timeouts").await.is_empty());
    assert_eq!(rename(&lab, &lab.bob, "@me", "CRYPTO king").await, "blocked_by_automod");
    assert_eq!(rename(&lab, &lab.ada, "@me", "Crypto queen").await, "");
    lab.world.app.runner().run_due().await.expect("the store answers");
    assert_eq!(lab.column(&lab.ada, "~/members", "/nickname").await, json!(["Crypto queen", null]));
    assert_eq!(lab.items("~/timeouts").await.len(), 1);
}

#[tokio::test]
async fn automod_rule_hides_existing_bio() {
    let lab = Lab::new().await;
    let eve = lab.member("eve").await;
    lab.done(&lab.bob, "PATCH /v1/users/@me", json!({"bio": "Cheap crypto", "pronouns": "he"})).await;
    for (word, action) in [("crypto", "block"), ("he", "alert")] {
        lab.done(
            &lab.ada,
            "POST ~/automod",
            json!({"name": word, "words": [word], "enabled": true, "action": action}),
        )
        .await;
    }
    for (viewer, bio) in [(&eve, None), (&lab.ada, Some("Cheap crypto")), (&lab.bob, Some("Cheap crypto"))] {
        let shown = lab.done(viewer, &format!("GET /v1/users/{}", id_of(&lab.bob)), Null).await;
        assert_eq!((shown["bio"].as_str(), shown["pronouns"].as_str()), (bio, Some("he")));
    }
}

#[tokio::test]
async fn nickname_and_notes_follow_claim_and_name_removal() {
    let moved = Moved::new().await;
    let (lab, ana) = (&moved.lab, moved.ana.as_str());
    let known = async |user: &str| {
        let nickname = lab.done(&lab.ada, &format!("GET ~/members/{user}"), Null).await["nickname"].clone();
        json!([nickname, lab.column(&lab.ada, &format!("~/members/{user}/history"), "/text").await])
    };
    assert_eq!(lab.done(&lab.bob, &format!("GET /v1/users/{ana}"), Null).await["imported"], true);
    assert_eq!(rename(lab, &lab.ada, ana, "Anchor").await, "");
    lab.done(&lab.ada, &format!("POST ~/members/{ana}/notes"), json!({"text": "Loud"})).await;
    moved.give_to_bob().await;
    assert_eq!(known(id_of(&lab.bob)).await, json!(["Anchor", ["Loud"]]));
    lab.role("mods", P::KICK, 1, &[&lab.bob]).await;
    assert_eq!(lab.code(&lab.bob, &format!("GET ~/members/{ana}/history"), Null).await, "forbidden");
    lab.done(&lab.ada, &format!("DELETE ~/people/{ana}/claim"), Null).await;
    assert_eq!([known(id_of(&lab.bob)).await, known(ana).await], [json!([null, []]), json!(["Anchor", ["Loud"]])]);
    lab.done(&lab.ada, &format!("POST ~/people/{ana}/remove"), json!({"name": true})).await;
    assert_eq!(known(ana).await, json!([null, []]));
    assert!(!json!(lab.items("~/audit-log").await).to_string().contains("Anchor"));
}

#[tokio::test]
async fn profile_and_warnings_are_exported_and_erased() {
    let lab = Lab::new().await;
    let member = format!("~/members/{}", id_of(&lab.bob));
    lab.done(&lab.bob, "PATCH /v1/users/@me", json!({"bio": "Sails"})).await;
    lab.done(&lab.ada, &format!("PATCH {member}"), json!({"nickname": "Skipper"})).await;
    lab.done(&lab.ada, &format!("POST {member}/warnings"), json!({"text": "Calm down"})).await;
    lab.done(&lab.ada, &format!("POST {member}/notes"), json!({"text": "Watch him"})).await;
    let words_in = |text: &str| ["Sails", "Skipper", "Calm down", "Watch him"].map(|word| text.contains(word));

    let (mut zip, folder) = (tempfile::tempfile().expect("a file"), tempfile::tempdir().expect("a folder"));
    let export = lab.send_request(&lab.bob, "GET /v1/users/@me/export", Null).await;
    std::io::Write::write_all(&mut zip, &export.bytes).expect("a file");
    hubbub_archive::bundle::unpack(zip, folder.path()).expect("a zip file");
    let account = std::fs::read_to_string(folder.path().join("account.json")).expect("a file");
    assert_eq!(words_in(&account), [true, true, true, false]);
    assert!(!account.contains(id_of(&lab.ada)), "the moderator is not named");

    lab.done(&lab.bob, "POST /v1/users/@me/erase", json!({"password": PASSWORD, "messages": false})).await;
    let stored = lab.world.app.store().user(id_of(&lab.bob).parse().expect("an id")).await.expect("a read");
    let left = (stored, lab.items("~/audit-log").await, lab.items(&format!("{member}/history")).await);
    assert_eq!(words_in(&format!("{left:?}")), [false; 4]);
}
