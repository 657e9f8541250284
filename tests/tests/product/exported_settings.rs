//! Roles and rules survive an export and its import on another node.

use std::{fs, path::Path};

use hubbub_protocol::permissions::Permissions as P;
use hubbub_tests::{Node, Person};
use serde_json::{Value, Value::Null, json};

use crate::{
    backup::{hubbub, json, text},
    erasure::{call, field},
};

fn export(node: &Node, folder: &Path) -> String {
    let done = hubbub(node.folder(), &["export", "--community", "Lab", "-o", text(folder)]);
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    fs::read_to_string(folder.join("archive.jsonl")).expect("an archive")
}

fn settings(archive: &str) -> Vec<Value> {
    let lines = archive.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    lines.filter(|line| line["setting"].is_string()).collect()
}

/// A community in which Bob moderates, and so sees `staff`, but is shut out of `help`.
async fn set_up(node: &Node) {
    let (ada, bob) = (node.person("ada").await, node.person("bob").await);
    let community = ada.rest.create_community("Lab", true).await.expect("a community").id;
    bob.rest.join(community).await.expect("it is public");
    let (lab, bob) = (format!("/v1/communities/{community}"), bob.signed.user.id);
    let make = async |what: &str, body| field(&call(&ada, &format!("POST {lab}/{what}"), body).await, "id");
    let mods = make("roles", json!({"name": "mods", "permissions": P::VIEW_AUDIT, "colour": "#1f6feb"})).await;
    call(&ada, &format!("PUT {lab}/members/{bob}/roles/{mods}"), Null).await;
    let everyone = json!({"permissions": P::MEMBER | P::MANAGE_ROOM});
    call(&ada, &format!("PATCH {lab}/roles/{community}"), everyone).await;
    let staff = make("rooms", json!({"name": "staff", "category": "Team"})).await;
    call(&ada, &format!("PUT {lab}/categories/Team/overwrites/{community}"), json!({"deny": P::VIEW})).await;
    call(&ada, &format!("PUT {lab}/categories/Team/overwrites/{mods}"), json!({"allow": P::VIEW})).await;
    call(&ada, &format!("POST /v1/rooms/{staff}/messages"), json!({"text": "for us"})).await;
    let help = make("rooms", json!({"name": "help", "kind": "forum"})).await;
    call(&ada, &format!("PATCH /v1/rooms/{help}"), json!({"tags": ["bug"], "require_tag": true})).await;
    call(&ada, &format!("PUT /v1/rooms/{help}/overwrites/{bob}"), json!({"deny": P::VIEW})).await;
    let post = json!({"title": "It broke", "text": "help", "tags": ["bug"]});
    let post = field(&call(&ada, &format!("POST /v1/rooms/{help}/posts"), post).await, "room");
    call(&ada, &format!("PATCH /v1/rooms/{post}"), json!({"solved": true})).await;
    let rule = json!({"name": "spam", "enabled": true, "words": ["pills"], "exempt_roles": [mods], "exempt_rooms": [staff]});
    call(&ada, &format!("POST {lab}/automod"), rule).await;
    call(&ada, &format!("PUT {lab}/welcome"), json!({"text": "Hello", "rooms": [help]})).await;
    call(&ada, &format!("PUT {lab}/file-rules"), json!({"denied": ["video/*"]})).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn roles_and_rules_move_with_a_community_and_a_claim_hands_them_over() {
    let (old, new) = (Node::fresh(&[]), Node::fresh(&[]));
    set_up(&old).await;
    let folder = old.folder().join("export");
    let exported = settings(&export(&old, &folder));
    let kinds: Value = exported.iter().map(|line| line["setting"].clone()).collect();
    let all = ["everyone", "role", "member", "category", "room", "room", "thread", "automod", "welcome", "files"];
    assert_eq!(kinds, json!(all));

    let (olga, robert) = (new.person("olga").await, new.person("robert").await);
    let community = olga.rest.create_community("Lab", true).await.expect("a community").id;
    let import = |into| json(new.folder(), &["import", text(&folder), "--community", into, "--yes", "--json"]);
    for _ in 0..2 {
        assert!(!import("Lab").to_string().contains("setting "));
    }
    assert_eq!(settings(&export(&new, &new.folder().join("export"))), exported);

    robert.rest.join(community).await.expect("it is public");
    let rooms = async |of: &Person, community| {
        let mut names: Vec<_> =
            of.rest.rooms(community).await.expect("rooms").into_iter().map(|room| room.name).collect();
        names.sort();
        names
    };
    assert_eq!(rooms(&robert, community).await, ["general", "help"]);
    let people = call(&olga, &format!("GET /v1/communities/{community}/people?q=bob"), Null).await;
    let claim = format!("/v1/communities/{community}/people/{}/claim", field(&people["items"][0]["user"], "id"));
    call(&olga, &format!("PUT {claim}"), json!({"user": robert.signed.user.id})).await;
    assert_eq!(rooms(&robert, community).await, ["general", "staff"]);
    call(&olga, &format!("DELETE {claim}"), Null).await;
    assert_eq!(rooms(&robert, community).await, ["general", "help"]);

    let in_use = olga.rest.create_community("In use", true).await.expect("a community").id;
    robert.rest.join(in_use).await.expect("it is public");
    assert!(import("In use").to_string().contains("has members already"));
    assert_eq!(call(&olga, &format!("GET /v1/communities/{in_use}/roles"), Null).await["items"][1], Null);
    assert!(!rooms(&robert, in_use).await.contains(&"staff".to_owned()));
}
